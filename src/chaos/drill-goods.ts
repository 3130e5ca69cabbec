// Gives a drill's players the gold and items that they need, in a world whose new players start with less.
//
// `drill-players.ts` calls it before the histories begin. It calls `holdings.give` as the world's operator does, so the
// world's books record every piece.
import { inTurns } from '../crowd/insist.ts';
import { callAsOperator } from '../host/staff/calls.ts';
import type { World } from '../host/core/world-folder.ts';
import type { Clock } from '../runtime/ports.ts';
import type { StartingGoods } from '../system/holdings.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';

/** Traders and merchants deal with these. Residents craft with these kinds of items. */
const NEEDED: StartingGoods = { gold: 1_000, items: ['lantern', 'compass', 'rope'] };
const GIFTS_AT_ONCE_MAX = 4;

/** Returns what a new player lacks for a drill, or `undefined` if they have enough. A catalogue supplies the kinds. */
export function missingGoods({ gold, items }: StartingGoods, catalogue?: Catalogue): StartingGoods | undefined {
  const numbered = catalogue?.kinds.filter(({ stack }) => stack === 1).map(({ kind }) => kind);
  const room = Math.max(0, Math.min(NEEDED.items.length, (catalogue?.bag ?? Infinity) - items.length));
  const missing = {
    gold: Math.max(0, NEEDED.gold - gold),
    items: (numbered ?? NEEDED.items).filter((kind) => !items.includes(kind)).slice(0, room),
  };
  return missing.gold === 0 && missing.items.length === 0 ? undefined : missing;
}

/** Gives each player the goods. Returns a sentence if the world didn't do that for all of them. */
export async function giveGoods(
  players: readonly number[],
  goods: StartingGoods,
  { clock, ...world }: Pick<World, 'folder' | 'topology'> & { readonly clock: Clock },
): Promise<string | undefined> {
  let failure: string | undefined;
  await inTurns(players, GIFTS_AT_ONCE_MAX, async (player) => {
    if (failure !== undefined) return;
    const args = JSON.stringify({ player, ...goods });
    const request = { call: 'holdings.give', args, region: undefined, why: 'goods for a fault test' };
    const outcome = await callAsOperator(world, request, clock);
    if (outcome.kind === 'done') return;
    const reason = outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
    failure = `The operator couldn't give player ${player} the goods for this test (${reason}).`;
  });
  return failure;
}
