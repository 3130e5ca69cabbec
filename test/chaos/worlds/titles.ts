// Titles that cost gold and a lantern: sagas whose steps spend what players of any shard have.
//
// Most lanterns that are drawn are somebody else's, so that gold is given back as often as it is kept.
import { done } from '../../../src/base/errors.ts';
import { integer, nothing } from '../../../src/wire/schema.ts';
import { type Shelf, titles } from '../../../src/sim/play/shop.ts';
import { buyTitle, stall } from '../../sim/worlds/stall.ts';
import type { DrawDeed } from '../../../src/world/test-players/deed.ts';
import { type Feature, query } from '../../../src/world/core/feature.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';

const mine = { args: nothing, value: integer(0, Number.MAX_SAFE_INTEGER), refusals: [] };
const features = [
  { ...stall, queries: { swords: query('player', mine, () => done(0)) } },
  {
    ...titles,
    queries: {
      ...titles.queries,
      mine: query('player', mine, (all: Shelf, _none, { player }) => done(all.get(player) ?? 0)),
    },
  },
  sagaFeature({ name: 'office', version: 1, sagas: [buyTitle] }),
] as readonly Feature[];
export default features;

const ITEMS = 150;

export const drawDeed: DrawDeed = (random) => {
  const dice = random.integer(0, 11);
  if (dice === 0) return { call: 'stall.swords', args: null };
  if (dice === 1) return { call: 'titles.mine', args: null };
  if (dice === 2) return { call: 'holdings.mine', args: null };
  if (dice <= 4) return { call: 'holdings.open', args: null };
  return { call: 'office.buyTitle', args: { gold: random.integer(0, 40), item: random.integer(1, ITEMS) } };
};
