// A world file of sound features: one for the whole world, one for each region, one without one order, and one
// that mints gold.
import type { DrawDeed } from '../../../src/world/test-players/deed.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { bondsFeature } from '../../support/bonds-feature.ts';
import { type Purse, purse } from '../../support/purse-feature.ts';
import quests, { drawDeed as drawQuest } from '../../sim/worlds/quests.ts';

const purses: readonly Feature<Purse>[] = [purse(), purse({ name: 'jar', promise: 'regional', ack: 'one' })];
const features: readonly Feature[] = [
  ...(purses as readonly Feature[]),
  bondsFeature('tunable') as Feature,
  ...(quests as readonly Feature[]),
];
export default features;

export const drawDeed: DrawDeed = (random, player, known) => {
  if (random.chance(1, 4)) return drawQuest(random, player, known);
  if (random.chance(1, 3)) return drawBond(random, player, known);
  const feature = random.pick(['purse', 'jar']);
  if (random.chance(1, 3)) return { call: `${feature}.look`, args: null };
  return { call: `${feature}.add`, args: { amount: random.integer(1, 9) } };
};

const drawBond: DrawDeed = (random, player, known) => {
  const to = random.pick(known.players) ?? player;
  const dice = random.integer(0, 9);
  if (dice < 4) return { call: 'bonds.bind', args: { to, note: random.pick(['friend', 'rival']) } };
  if (dice === 4) return { call: 'bonds.part', args: { to } };
  return { call: 'bonds.of', args: { player: to } };
};
