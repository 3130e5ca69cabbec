// The hunt of the examples, and who earned most by it: a feature that reads the tables of another one in its log.
import { feature, world } from 'bluemarble';
import { bounty, hunt } from '../../examples/hunt.ts';
import { DEMO_OPTIONS } from './demo-options.ts';

const ranks = feature('linearizable', { bounty }).queries({
  best: ({ bounty: hunters }) => [...hunters.paid].sort((a, b) => b.gold - a.gold || a.player - b.player).slice(0, 10),
});

export default world({ hunt, bounty, ranks }, DEMO_OPTIONS);
