// Keeps a stream of orders from holding up a rule that can't give up, such as a report or `left`.
//
// `pending-rule.ts` calls it. Until the waiting rule's next try, no other rule locks what it has met. So those locks end
// within one round trip to the economy.
import type { Use } from './changes.ts';
import type { PendingRows } from './pending-rows.ts';
import type { Obstacle } from './unsettled-reads.ts';

/** An older lock waits for a log that is down. That must not stop the orders that other logs decide. */
const LOCK_AGE_MS_MAX = 2_000;

const nameOf = (rowOrTable: string): string => `way to ${rowOrTable}`;

export function keepClear(
  [keeper]: readonly PendingRows[],
  obstacles: readonly Obstacle[],
  { nowMs, untilMs }: { readonly nowMs: number; readonly untilMs: number },
): void {
  if (obstacles.some(({ lock }) => nowMs - lock.sinceMs > LOCK_AGE_MS_MAX)) return;
  for (const { by } of obstacles) keeper?.pause(nameOf(by), 0, Math.max(untilMs, keeper.pausedUntilMs(nameOf(by))));
}

/** Returns whether a waiting rule must run before another one locks this. */
export function isKeptClear([keeper]: readonly PendingRows[], { subject, table }: Use, nowMs: number): boolean {
  const isKept = (name: string): boolean => (keeper?.pausedUntilMs(nameOf(name)) ?? 0) > nowMs;
  return isKept(subject) || (table !== undefined && isKept(table));
}
