// The counter and the auction of the examples in one world.
import { world } from 'bluemarble';
import { auction } from '../../examples/auction.ts';
import { waves } from '../../examples/waves.ts';
import { DEMO_OPTIONS } from './demo-options.ts';

export { auction, waves };
export default world({ waves, auction }, DEMO_OPTIONS);
