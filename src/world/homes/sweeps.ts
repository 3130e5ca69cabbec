// Sends slots through the hub at a fixed pace: all of them after a switch or a new layout, and those of drained shards.
//
// The hub walks through the players' numbers, and its log keeps the position. So a new leader goes on from there.
import type { Drains } from '../../wire/economy/home-changes.ts';
import type { HomeState } from './home-state.ts';
import { borrow, move } from './loans.ts';
import type { Shard } from './shard.ts';

/** The next batch begins once the last one has arrived, so at most 1,280 slots move in a second. */
export const BATCH_MAX = 128;
const BATCH_MS = 100;
/** One entry looks at this many players. */
const LOOKED_AT_MAX = 4_096;

/** The walk begins again, because it may have passed players of a newly drained shard. */
export function setDrains({ sweep }: HomeState, drains: Drains, nowMs: number): void {
  if (!areSameDrains(sweep.get().drains, drains)) sweep.update({ drains, passed: 0, dueMs: nowMs });
}

export function areSameDrains(one: Drains, other: Drains): boolean {
  const textOf = (drains: Drains): string => drains.map(({ log, among }) => `${log} ${among.join()}`).join(';');
  return textOf(one) === textOf(other);
}

/** Returns 100 only once the walk is over. */
export function sweptPercent({ sweep }: HomeState): number {
  const { passed, highest, dueMs } = sweep.get();
  return dueMs === null ? 100 : Math.floor((100 * passed) / (highest + 1));
}

export function sweepSlots(shard: Shard): void {
  const { state, layout, nowMs, isHub } = shard;
  const { sweep } = state;
  if (isHub && sweep.get().layout !== layout) sweep.update({ layout, isOfAll: true, passed: 0, dueMs: nowMs });
  if ((sweep.get().dueMs ?? Infinity) > nowMs) return;
  const goesOn = isHub ? askForBatch(shard) : forgetGuests(shard);
  sweep.update(goesOn ? { dueMs: nowMs + BATCH_MS } : { dueMs: null, isOfAll: false });
}

function askForBatch(shard: Shard): boolean {
  const { sweep, loans } = shard.state;
  const { drains, isOfAll, highest } = sweep.get();
  const awaited = sweep.get().batch.filter((player) => loans.get(player)?.isHere === false);
  for (const player of awaited) borrow(shard, player);
  let { passed } = sweep.get();
  const last = awaited.length > 0 ? passed : Math.min(highest, passed + LOOKED_AT_MAX);
  let isGap = passed < last;
  while (passed < last && awaited.length < BATCH_MAX) {
    const home = shard.shards.homeOf(++passed);
    isGap &&= home === undefined;
    const isDrained = drains.some(({ log }) => log === home);
    if (home === undefined || !(isDrained || isOfAll)) continue;
    // `move` replaces a drained shard by another. An operator's move keeps its goal.
    if (isDrained) move(shard, passed, shard.shards.tables.leaving.get(passed)?.log ?? home);
    else borrow(shard, passed);
    awaited.push(passed);
  }
  if (isGap) passed = endOfGap(shard, passed, highest);
  sweep.update({ passed, batch: awaited });
  return awaited.length > 0 || passed < highest;
}

/** A restore makes players' numbers jump by hundreds of millions. Walking through those would take hours. */
function endOfGap({ shards }: Shard, passed: number, highest: number): number {
  let end = highest;
  for (const { player } of shards.tables.homes) if (player > passed) end = Math.min(end, player - 1);
  return end;
}

/** The older protocol has left a home with empty holdings of everybody who has traded there. */
function forgetGuests({ shards, ledger }: Shard): boolean {
  const { homes } = shards.tables;
  const empty = Iterator.from(homes).filter(({ player }) => !ledger.hasGoods(player));
  const guests = empty.take(LOOKED_AT_MAX).toArray();
  for (const { player } of guests) {
    ledger.takeSlot(player);
    homes.delete(player);
  }
  return guests.length > 0;
}
