// The latest moment at which a world lost a part of its history: it began from a backup, or gave up members.
//
// The topology holds it, so every node and every machine that joins later knows it. Gateways then refuse lost tokens,
// and have the numbers of players jump ahead (`gateway/rewind-guard.ts`).
import { boolean, integer, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';

export interface Rewind {
  readonly cause: 'backup' | 'loss';
  /** The same on all machines. Two restores of one backup have the same one, since machines restore independently. */
  readonly id: string;
  /** Unix ms. Each machine has its own after a restore. */
  readonly atMs: number;
  /** The sessions that the backup has. Their tokens stay valid. `null` after a loss, when nobody knows which are left. */
  readonly kept: KeptSessions | null;
  /** Whether the keys of staff and programs go on. A release before 0.2.0 promised that for its backups. */
  readonly keepsKeys: boolean;
}

export interface KeptSessions {
  /** The rewind that their tokens were signed for. `null` if the world had none. */
  readonly signedFor: string | null;
  /** They were opened between these times, in Unix ms. */
  readonly fromMs: number;
  readonly toMs: number;
}

const id = text(1, 64);
const time = integer(0, Number.MAX_SAFE_INTEGER);

export const rewind: Schema<Rewind> = object({
  cause: oneOf(['backup', 'loss']),
  id,
  atMs: time,
  kept: nullable(object({ signedFor: nullable(id), fromMs: time, toMs: time })),
  keepsKeys: boolean(),
});

/** `before` is the rewind that the backup itself has. */
export function rewindToBackup(takenAtMs: number, nowMs: number, before?: Rewind): Rewind {
  const kept = { signedFor: before?.id ?? null, fromMs: firstSessionMs(before), toMs: takenAtMs };
  return { cause: 'backup', id: `backup-${takenAtMs}`, atMs: nowMs, kept, keepsKeys: false };
}

/** An earlier restore of the same backup has signed alike, so only the time tells its tokens apart. */
export function firstSessionMs(rewind: Rewind | undefined): number {
  return rewind?.cause === 'backup' ? rewind.atMs : 0;
}

/** It's later than `before`, whatever the clock says. */
export function rewindByLoss(before: Rewind | undefined, nowMs: number): Rewind {
  const atMs = Math.max(nowMs, (before?.atMs ?? 0) + 1);
  return { cause: 'loss', id: `loss-${atMs}`, atMs, kept: null, keepsKeys: false };
}

interface Rewound {
  readonly lost?: readonly unknown[] | undefined;
  readonly rewind?: Rewind | undefined;
}

/**
 * Returns the later rewind of two topologies, and that of `own` if both are the same one. The topology that has lost
 * more members decides: a machine may restore its backup after the others have gone on and accepted a loss.
 */
export function laterRewind(own: Rewound, other: Rewound): Rewind | undefined {
  const [mine, theirs] = [own.rewind, other.rewind];
  if (mine === undefined || theirs === undefined || mine.id === theirs.id) return mine ?? theirs;
  const ahead = (other.lost?.length ?? 0) - (own.lost?.length ?? 0) || theirs.atMs - mine.atMs;
  return ahead > 0 ? theirs : mine;
}
