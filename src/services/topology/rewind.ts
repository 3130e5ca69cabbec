// The latest moment at which a world lost a part of its history: it began from a backup, or gave up members.
//
// The topology holds it, so every node and every machine that joins later knows it. Gateways then refuse older tokens,
// and have the numbers of players jump ahead (`gateway/rewind-guard.ts`).
import { integer, object, oneOf, type Schema, text } from '../../wire/schema.ts';

export interface Rewind {
  readonly cause: 'backup' | 'loss';
  /** The same on all machines. Two restores of one backup have the same one, since machines restore independently. */
  readonly id: string;
  /** Unix ms. Each machine has its own after a restore. */
  readonly atMs: number;
}

export const rewind: Schema<Rewind> = object({
  cause: oneOf(['backup', 'loss']),
  id: text(1, 64),
  atMs: integer(0, Number.MAX_SAFE_INTEGER),
});

export function rewindToBackup(takenAtMs: number, nowMs: number): Rewind {
  return { cause: 'backup', id: `backup-${takenAtMs}`, atMs: nowMs };
}

/** It's later than `before`, whatever the clock says. */
export function rewindByLoss(before: Rewind | undefined, nowMs: number): Rewind {
  const atMs = Math.max(nowMs, (before?.atMs ?? 0) + 1);
  return { cause: 'loss', id: `loss-${atMs}`, atMs };
}

/** Returns the later of two rewinds, and `own` if both are the same one. */
export function laterRewind(own: Rewind | undefined, other: Rewind | undefined): Rewind | undefined {
  if (own === undefined || other === undefined) return own ?? other;
  return other.id !== own.id && other.atMs > own.atMs ? other : own;
}
