// Lists what the simulator can't check in a world, because the world lacks the features for it.
//
// `bluemarble sim` prints the list with its verdict, so that a pass claims no more than the runs have shown.
import { includesStock } from '../../world/stock-mark.ts';
import { startingGoodsOf } from '../../system/holdings.ts';
import type { WorldUnderTest } from '../play/worlds.ts';

/** Describes what the simulator checks with each of these stock features. */
const CHECKED_WITH: Readonly<Record<string, string>> = {
  chat: 'chat channels',
  crafting: 'workshops and rare items',
  guilds: 'guild membership',
};

/** Each entry names a check, and says why it's left out. */
export function uncheckedIn(world: WorldUnderTest): readonly string[] {
  const versions = [world, ...world.later].map(({ features }) => features);
  const who = world.later.length === 0 ? 'this world' : 'one of the files';
  const unchecked = Object.entries(CHECKED_WITH)
    .filter(([name]) => !versions.every((features) => includesStock(features, name)))
    .map(([name, what]) => `${what}, because ${who} lacks the stock feature ${name}`);
  const called = ['chat', 'crafting', ...world.asked];
  if (!versions.flat().some(({ name, promise }) => promise === 'regional' && called.includes(name))) {
    unchecked.push('writes and reads in regions, because players call no regional feature of yours');
  }
  if (world.stores === 'never') {
    unchecked.push('the CRDT store, because none of your features is convergent or tunable');
  }
  if (!world.hasOwnMint && versions.map(startingGoodsOf).every(({ gold, items }) => gold === 0 && items.length === 0)) {
    unchecked.push('moves of gold and items, because new players have none and none of your features makes any');
  }
  return unchecked;
}
