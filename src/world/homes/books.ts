// Keeps the audit logs of all shards in one order, and counts a shard for `status`.
//
// A slot's journey books no goods. Instead, a line has a later time than all lines that its slots have seen elsewhere.
// So every reader gets the order of deciding by sorting by time, however the clocks differ.
import { invariant } from '../../base/errors.ts';
import { countedIn, type Letter } from '../../wire/economy/home-letters.ts';
import { HOMES_FACT, type HomesAudit } from '../../wire/economy/homes.ts';
import { isInForce, SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import type { SanctionList } from '../core/sanctions.ts';
import type { HomeTraffic } from '../division/home-hooks.ts';
import type { Shard } from './shard.ts';
import { playersOf, REPAIRS_MAX } from './doubts.ts';
import { oldestCopyMs } from './moved-slots.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';

const REPORTED_MS: number = 7 * 86_400_000;

/** Returns the time of an entry's line in the audit log. */
export function bookedMs({ state }: Shard, timeMs: number): number {
  return Math.max(timeMs, state.head.get().bookedMs);
}

/** Returns the time that a leaving slot takes along. */
export function bookDeparture(shard: Shard): number {
  if (shard.state.head.get().bookedMs === 0) raiseTime(shard, shard.nowMs);
  shard.hasSentSlot = true;
  return bookedMs(shard, shard.nowMs);
}

/** Returns `false` if the letter's slot must wait for the next entry. */
export function bookArrival(shard: Shard, letter: Letter): boolean {
  const leftMs = countedIn(letter)?.bookedMs;
  if (leftMs === undefined) return true;
  const isEarly = bookedMs(shard, shard.nowMs) <= leftMs;
  if (isEarly && shard.hasSentSlot) return false;
  if (isEarly || shard.state.head.get().bookedMs === 0) raiseTime(shard, leftMs + 1);
  invariant(bookedMs(shard, shard.nowMs) > leftMs, 'a line is later than all lines that its slots have seen');
  return true;
}

function raiseTime({ state: { head, facts }, number, hub }: Shard, toMs: number): void {
  invariant(toMs >= head.get().bookedMs, 'the time of the audit log never goes back');
  if (head.get().bookedMs === 0) facts.note(HOMES_FACT, number, { hub });
  head.update({ bookedMs: toMs });
}

/** A player stays a resident while their slot is away. */
export function trafficOf({ state, shards, knowsOfLoss }: Shard, nowMs: number): HomeTraffic {
  const calls = [...state.jobs].filter(({ sender, work }) => sender === 0 && work.session > 0);
  return {
    residents:
      shards.residents + [...state.away].filter(({ player, copy }) => copy.goods.isOpen && !isBagNumber(player)).length,
    openVisits: calls.length,
    oldestVisitMs: calls.reduce((oldest, { sinceMs }) => Math.max(oldest, nowMs - sinceMs), 0),
    // A loss makes the counts of two shards differ. Their deals then name the players.
    ...(knowsOfLoss && { miscounts: 0 }),
  };
}

export function countsOf(shard: Shard, nowMs: number): Omit<HomesAudit, 'standing'> {
  const { made, arrived } = shard.ledger.slots.counts.get();
  const { repaired, doubts, loss } = shard.state;
  const { unnamed, unnamedMs, oldCopyMs } = loss.get();
  const sanctions = shard.parts.find(({ feature }) => feature.name === SANCTIONS)?.state as SanctionList | undefined;
  // A hold without an end keeps its record after the release. A doubt that nobody could hold has only this report.
  const isReleased = (player: number): boolean => {
    const holds = sanctions?.of(player).filter(({ kind }) => kind === 'hold') ?? [];
    return holds.length > 0 && !holds.some((hold) => isInForce(hold, nowMs));
  };
  const recent = [...repaired].filter(({ atMs }) => nowMs - atMs < REPORTED_MS);
  const held = recent.map(({ player }) => player).filter((player) => !isReleased(player));
  return {
    log: shard.number,
    players: shard.isHub ? playersInAll(shard) : 0,
    itemsMade: made,
    itemsArrived: arrived,
    repaired: [...new Set([...held, ...playersOf([...doubts])])].slice(-REPAIRS_MAX),
    unnamed: nowMs - unnamedMs < REPORTED_MS ? unnamed : 0,
    copiedMs: oldestCopyMs(shard),
    oldCopyMs,
  };
}

function playersInAll({ state, shards }: Shard): number {
  const unopened = [...state.loans].filter(
    ({ player, isHere }) => isHere && !isBagNumber(player) && !shards.hasHoldings(player),
  );
  return shards.residents + shards.tables.homes.size - state.unopened.size - unopened.length;
}
