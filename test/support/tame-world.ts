// A world file in which nothing grows by itself, because a studio's feature has places. Tests plant what they need.
import { feature, t, table, world } from 'bluemarble';
import { DEMO_OPTIONS } from './demo-options.ts';

export default world({ tame: feature('regional', { signs: table({ id: t.id, place: t.place }) }) }, DEMO_OPTIONS);
