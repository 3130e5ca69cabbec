// Declares the state machine, to which a log feeds its commands.
//
// `runtime/applied-state.ts` drives one for each copy of a log. `world/group-machine.ts` makes the one that runs the
// features, and `sessions.ts` wraps it.
// Invariant: the same entries in the same order give the same state and replies on every copy, on any machine.
import type { Loading, Slices } from '../base/slices.ts';

/**
 * The kind of a log entry. A `command` is yours, and a `configuration` changes the members. A `noop` starts a term, or
 * marks a position.
 */
export type EntryKind = 'noop' | 'command' | 'configuration';

/** One entry of a replicated log. Its `term` and `index` together identify it. */
export interface Entry {
  /** The entry's position in the log, from 1. */
  readonly index: number;
  /** The term in which the entry was made. In a region's log, it's the epoch. */
  readonly term: number;
  /** What the entry does. Apply only commands to your state machine. */
  readonly kind: EntryKind;
  /** The leader's timestamp in Unix milliseconds. It's never lower than that of the previous entry. */
  readonly timeMs: number;
  /** The bytes of the command, or the encoded members of a configuration. */
  readonly data: Uint8Array;
}

/** A committed command, as the state machine gets it. */
export interface AppliedEntry {
  /** The entry's position in the log. It's higher than that of each entry before it. */
  readonly index: number;
  /** The entry's term or epoch. It only names the entry in reports, and no decision may use it. */
  readonly term?: number;
  /** Whether this process appended the entry, and so logs what its rules print. No decision may use it. */
  readonly isOwn?: boolean;
  /** The leader's timestamp in Unix milliseconds. It's never lower than that of the previous entry. */
  readonly timeMs: number;
  /** The bytes of the command. They may be unreadable. */
  readonly command: Uint8Array;
}

/** A push that an entry sends to players. Only the leader delivers it, at most once. */
export interface Notice {
  /** The player who gets the push. It's 0 for everybody in `region`. */
  readonly player: number;
  /** The number of the region whose players all get the push. It's absent for a push to one player. */
  readonly region?: number;
  /** The name of the push. */
  readonly push: string;
  readonly value: unknown;
}

/** Answers a command of an earlier entry, whose caller was told to wait. */
export interface LateAnswer {
  /** The caller's session. */
  readonly session: number;
  /** The command's number in that session. */
  readonly number: number;
  readonly reply: Uint8Array;
  /** Whether the command had no effect. Its caller may then send the same number again. */
  readonly isUndone: boolean;
}

/** The outcome of one entry. */
export interface Applied {
  /** The answer to the command's caller. It's empty if nobody can be waiting. */
  readonly reply: Uint8Array;
  /** The pushes that the entry sends, in order. */
  readonly notices: readonly Notice[];
  /** The answers that the entry gives to earlier commands. */
  readonly late?: readonly LateAnswer[];
  /** Whether the command had no effect. Its caller may then send the same number again. */
  readonly isUndone?: boolean;
  /** Whether other code decides from here on. A replay must load that code, so a checkpoint is due sooner. */
  readonly hasNewCode?: boolean;
  /** Whether a replay up to this entry is costly. A checkpoint is then due at once. */
  readonly needsCheckpoint?: boolean;
}

export interface StateMachine {
  /** Decides one command. It never throws for a command's contents: an unreadable command gets a refusal. */
  apply(entry: AppliedEntry): Applied;
  /**
   * Returns the time at which work is due without a command, or `undefined` if none is waiting. Any entry with that
   * time or a later one does the work. `lastMs` is the time of the last applied entry.
   */
  dueMs?(lastMs: number): number | undefined;
  /** Returns a command that the leader must append by itself, such as a change of rules. Most of the time there is none. */
  opening?(): Uint8Array | undefined;
  /** Returns true while the log isn't ready for this request, such as during a change of rules. */
  mustWait?(request: Uint8Array, kind: 'command' | 'query'): boolean;
  /**
   * Answers a query, and changes nothing. `index` is the position of the last applied entry. `timeMs` is the log's
   * present time, which is never before that entry's.
   */
  query(request: Uint8Array, index: number, timeMs: number): Uint8Array;
  /** Returns the whole state as bytes. Equal states give equal bytes. */
  snapshot(): Uint8Array;
  /** Returns the bytes of `snapshot` in small steps. A machine needs it if saving takes more than a few milliseconds. */
  slices?(): Slices;
  /** Replaces the whole state. Throws `InvalidInputError` or `CorruptionError` for bytes that it can't load. */
  restore(snapshot: Uint8Array): void;
  /** Works like `restore`, in small steps. Until the last step, the machine answers from its former state. */
  restoreInSlices?(snapshot: Uint8Array): Loading<undefined>;
}

/** Saves a machine in slices, or in one step if it has no `slices`. */
export function* slicesOf(machine: StateMachine): Slices {
  if (machine.slices === undefined) return [machine.snapshot()];
  return yield* machine.slices();
}

/** Restores a machine in slices, or in one step if it has no `restoreInSlices`. */
export function* restoredInSlices(machine: StateMachine, snapshot: Uint8Array): Loading<undefined> {
  if (machine.restoreInSlices === undefined) machine.restore(snapshot);
  else yield* machine.restoreInSlices(snapshot);
}
