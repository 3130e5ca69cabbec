// Keeps one player from locking rows for good, by commands that the economy refuses again and again.
//
// `outcomes.ts` notes each refusal, and `pending-rule.ts` asks before a command locks rows. Time pays the debt off.
import type { PendingRecord, PendingRows } from './pending-rows.ts';

/** In the long run, a player's refused commands have locks for one of this many parts of the time. */
const REFUSED_TIME_PARTS = 4;
/** A few refusals in a row delay nothing. */
const FREE_DEBT_MS = 1_000;
/** An outage of the economy is no player's fault. */
const DEBT_MS_MAX = 2_000;

const nameOf = (player: number): string => `locks of ${player}`;

export function noteRefusal(pending: PendingRows, record: PendingRecord, nowMs: number): void {
  const { player, owners, sinceMs } = record;
  if (player === 0 || owners.length === 0) return;
  const owedMs = Math.max(0, pending.pausedUntilMs(nameOf(player)) - nowMs);
  const debtMs = owedMs + REFUSED_TIME_PARTS * Math.max(0, nowMs - sinceMs);
  pending.pause(nameOf(player), player, nowMs + Math.min(debtMs, DEBT_MS_MAX));
}

export function mayLock(lockers: readonly PendingRows[], player: number, nowMs: number): boolean {
  return lockers.every((each) => each.pausedUntilMs(nameOf(player)) - nowMs <= FREE_DEBT_MS);
}
