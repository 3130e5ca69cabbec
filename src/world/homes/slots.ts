// Takes a player's slot out of a shard's tables, and puts an arriving one in.
//
// 1. A slot is in one log's tables, in one letter, or kept as unfit by one log. Copies count only after a loss.
// 2. Rows keep their order, and the audit log books no move of goods.
// 3. Rows that a log still has of an arriving player join the slot. So older locks and newly owned rows find their home.
import { InvalidInputError } from '../../base/errors.ts';
import type { CountedSlot, Deal, Slot } from '../../wire/economy/home-letters.ts';
import { isLockOfHome } from '../ledger/home-locks.ts';
import type { Purse } from '../goods/stake.ts';
import type { Transfer } from '../shards/events.ts';
import type { Shard } from './shard.ts';
import { bookDeparture } from './books.ts';
import { SENDER_PREFIX } from '../../wire/events/mirrors.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import { VISITS } from '../../wire/accounts/visit-calls.ts';

type Owning = Shard['owning'];

/** A feature's row takes at least about this many bytes in a slot. */
const ROW_BYTES = 32;

/** Takes all goods, and the rows of the features in `owning`. */
export function takeSlot(shard: Shard, player: number, ticket: number, owning: Owning = shard.owning): Slot {
  // The hub's features may show items that they have set aside.
  if (shard.isHub) shard.ledger.copyLocked(player, (item) => isLockOfHome(shard.owning, item));
  const parts = carriersOf(owning, player).flatMap(({ feature, state }) => {
    const bytes = feature.slots?.take?.(state, player, shard.isHub);
    return bytes === undefined ? [] : [{ feature: feature.name, bytes }];
  });
  shard.shards.tables.standings.delete(player);
  shard.shards.tables.reported.delete(player);
  const slot = { player, layout: shard.layout, ticket, goods: shard.ledger.takeSlot(player), parts };
  shard.effort += rowsIn(slot);
  return slot;
}

/** Puts all of a slot or nothing. Returns the exception if the slot doesn't fit. */
export function putSlot(
  shard: Shard,
  slot: Slot,
  owning: Owning = shard.owning,
): { readonly cause: unknown } | undefined {
  const takeBack = shard.means.mark();
  shard.effort += rowsIn(slot);
  try {
    putRows(shard, slot, owning);
    return undefined;
  } catch (cause) {
    takeBack();
    return { cause };
  }
}

function putRows({ ledger }: Shard, { player, goods, parts }: Slot, owning: Owning): void {
  ledger.putSlot(player, goods);
  const rest = new Map(parts.map(({ feature, bytes }) => [feature, bytes]));
  for (const { feature, state } of carriersOf(owning, player)) {
    const name = rest.has(feature.name) ? feature.name : (feature.formerly ?? '');
    feature.slots?.put?.(state, player, rest.get(name));
    rest.delete(name);
  }
  // A removed mirror needs no subscriptions, and a world without `joined` or `left` no marks.
  const unknown = rest.keys().find((name) => !name.startsWith(SENDER_PREFIX) && name !== VISITS);
  if (unknown === undefined) return;
  throw new InvalidInputError(`player ${player} has rows of "${unknown}", which this shard lacks: publish it again`);
}

/** Returns the features whose owned rows may be due, because slots have arrived since the entry began. */
export function dueOwners({ owning, nowMs, step }: Shard): Owning {
  return owning.filter(({ feature, state }) => {
    // A mirror's sender does its due work in `after`, and no rule has to wait for that.
    if (feature.timers === undefined && feature.after !== undefined) return false;
    return !step.idle.has(feature.name) && (feature.due?.(state) ?? Infinity) <= nowMs;
  });
}

function carriersOf(owning: Owning, owner: number): Owning {
  return isBagNumber(owner) ? owning.filter(({ feature }) => feature.slots?.hasBagRows === true) : owning;
}

/** Counts a slot's goods as under way to a log. Call it right before the letter is posted. */
export function countSent(shard: Shard, to: number, slot: Slot, deal: Deal | null = null): CountedSlot {
  const { shards } = shard;
  const purse = purseOf(slot);
  const { goldBefore, itemsBefore, stacks = [] }: Transfer = shards.loaded(to, purse);
  shards.sent(to, purse);
  return {
    slot,
    goldBefore,
    itemsBefore,
    stacksBefore: stacks.map(({ before = 0 }) => before),
    bookedMs: bookDeparture(shard),
    deal,
  };
}

export function countTaken({ shards }: Shard, origin: number, { slot, stacksBefore, ...before }: CountedSlot): Slot {
  const purse = purseOf(slot);
  const stacks = purse.stacks?.map((stack, at) => ({ ...stack, before: stacksBefore[at] ?? 0 }));
  shards.taken(origin, { ...purse, ...before, stacks });
  return slot;
}

function purseOf({ goods: { gold, goldLocked, items, stacks } }: Slot): Purse {
  const all = stacks.map(({ kind, count, locked }) => ({ kind, count: count + locked }));
  return { gold: gold + goldLocked, items, stacks: all };
}

function rowsIn({ goods, parts }: Slot): number {
  const ofLedger = goods.items.length + goods.stacks.length;
  return parts.reduce((sum, { bytes }) => sum + Math.ceil(bytes.length / ROW_BYTES), ofLedger);
}
