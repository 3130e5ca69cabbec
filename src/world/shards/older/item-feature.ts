// Version 2 of `shards`, for worlds with a catalogue. It runs the rules of `feature.ts` on `ItemShards`.
//
// `presets/catalogue-versions.ts` puts it in place of version 1. It still takes that version's events, because a publish
// reaches the shards one by one.
import { done } from '../../../base/errors.ts';
import { auditShards } from '../../../wire/economy/shard-calls.ts';
import type { Piece } from '../../../wire/events/wide-events.ts';
import { type EntryContext, type EventTaker, type Feature, query, taker } from '../../core/feature.ts';
import { vouched } from '../../core/idle-promise.ts';
import { Ledger, ledgerOf } from '../../ledger/ledger.ts';
import { auditOf, shards, takePiece } from './feature.ts';
import { itemGone, itemVersionOf, piece } from '../item-events.ts';
import { ItemShards } from '../item-shards.ts';
import { carryLater } from './remote-commands.ts';
import type { Shards } from '../state.ts';
import { returnAll, sendGoods } from './transfers.ts';
import { homeHooksOf } from '../../division/home-hooks.ts';

const plain = shards as unknown as Feature<ItemShards>;
const plainTakers: readonly EventTaker<ItemShards>[] = plain.events ?? [];

export const itemShards: Feature<ItemShards> = vouched<Feature<ItemShards>>({
  ...plain,
  version: 2,
  migrate: { [shards.version]: withItemColumns },
  queries: {
    ...plain.queries,
    audit: query('operator', auditShards, (state: ItemShards, _none, context) =>
      done({ ...auditOf(state, context), stacks: state.traffic() }),
    ),
  },
  events: [
    ...plainTakers,
    ...plainTakers.flatMap((each) => {
      const event = itemVersionOf(each.event);
      return event === each.event ? [] : [{ ...each, event }];
    }),
    taker(itemGone, (state: ItemShards, { player, item }) => state.lent.end(player, item)),
    taker<ItemShards, Piece>(piece, takePiece),
  ],
  create: (needed) => new ItemShards(ledgerOf(needed)),
  after(state, context) {
    if (homeHooksOf(context) !== undefined) return;
    // Goods go home before any are asked for. So an event finds the loot that an earlier event of this entry gave.
    if (state.tables.homes.size > 0 || state.hasVisitors) returnAll(state, context);
    plain.after?.(state, context);
    // Commands go first. Otherwise the blows of a long fight would keep a weapon from its owner.
    if (state.delayedCommands.size > 0) carryDelayed(state, context);
    if (state.delayed.size > 0) serveDelayed(state, context);
    state.endEntry();
  },
  *load(reader, needed) {
    const state = new ItemShards(ledgerOf(needed));
    yield* state.tables.load(reader);
    return state;
  },
});

/** Carries the waiting commands on. One whose item is still lent waits again. */
function carryDelayed(state: ItemShards, context: EntryContext): void {
  for (const { player, commands } of Array.from(state.delayedCommands)) {
    if (commands.every(({ command }) => state.needsLent({ player, items: command.items }))) continue;
    state.delayedCommands.delete(player);
    for (const { command, ...of } of commands) carryLater(state, of, command, context);
  }
}

/** Answers each player's waiting requests in order, up to the first that still needs a lent item. */
function serveDelayed(state: ItemShards, context: EntryContext): void {
  for (const { player, requests } of Array.from(state.delayed)) {
    let served = 0;
    for (const request of requests) {
      if (state.needsLent(request)) break;
      sendGoods(state, request, context);
      served += 1;
    }
    if (served === requests.length) state.delayed.delete(player);
    else if (served > 0) state.delayed.update(player, { requests: requests.slice(served) });
  }
}

/** The log saves the result and loads it again, so only its tables count. */
function withItemColumns(former: Shards): ItemShards {
  // The former ledger stays in use if the log refuses the new rules after all.
  former.detach();
  const next = new ItemShards(new Ledger());
  next.tables.copy(former.tables);
  return next;
}
