// The contract of replicated state: what a log of commands is fed to.
//
// `protocols/sessions` wraps one state machine in another, `world/group-machine` is the one that holds
// features, `runtime/raft-group` drives it. Deterministic: the same entries in the same order give the
// same state, replies and hash on every replica, whatever the machine, clock or version of Node.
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

export interface AppliedEntry {
  /** The entry's place in the log. */
  readonly index: number;
  /** The entry's term or epoch. It only names the entry in reports, and no decision may use it. */
  readonly term?: number;
  /** This process appended the entry, so it logs what the entry's rules print. No decision may use it. */
  readonly isOwn?: boolean;
  /** Stamped once by the leader that appended it; never runs backwards within a log. Unix ms. */
  readonly timeMs: number;
  readonly command: Uint8Array;
}

/** Something to tell a player outside of any call. Executed by the leader only, at most once. */
export interface Notice {
  /** 0 for everybody in `region`. */
  readonly player: number;
  /** The number of the region that it is said to, when it is for everybody there. */
  readonly region?: number;
  readonly push: string;
  readonly value: unknown;
}

/** The answer to a session's command of an earlier entry, which was told that it comes later. */
export interface LateAnswer {
  readonly session: number;
  readonly number: number;
  readonly reply: Uint8Array;
  /** It was not applied: the same number may be asked again. */
  readonly isUndone: boolean;
}

export interface Applied {
  /** The answer to whoever proposed the command; empty bytes when nobody can be waiting. */
  readonly reply: Uint8Array;
  readonly notices: readonly Notice[];
  readonly late?: readonly LateAnswer[];
  /** The command was not applied: its number may be asked again. */
  readonly isUndone?: boolean;
  /** Other code decides from here on. A replay must load it, so a checkpoint is due sooner. */
  readonly hasNewCode?: boolean;
}

export interface StateMachine {
  /** Never throws for what a command contains: an unreadable command is itself a decided refusal. */
  apply(entry: AppliedEntry): Applied;
  /**
   * When the log's time brings work that no command has to ask for; `undefined` while none can come. Any
   * entry that bears a time as late does it. `lastMs` is the time of the last applied entry.
   */
  dueMs?(lastMs: number): number | undefined;
  /** A command that must be applied before others are answered; `undefined` when none must, or it was. */
  opening?(): Uint8Array | undefined;
  /** Whether what is asked was made for a state that this one has not become yet: it must not be answered. */
  mustWait?(request: Uint8Array, kind: 'command' | 'query'): boolean;
  /**
   * Reads without changing anything. `index` is that of the last applied entry; `timeMs` the log's time of
   * this moment, never behind that entry's.
   */
  query(request: Uint8Array, index: number, timeMs: number): Uint8Array;
  /** The whole state as bytes; equal states give equal bytes. */
  snapshot(): Uint8Array;
  /**
   * The same bit by bit, for large states. A machine without it is asked for the whole at once: right
   * where that takes a few milliseconds.
   */
  slices?(): Slices;
  /** Replaces the whole state. Throws `InvalidInputError` or `CorruptionError` when it can't. */
  restore(snapshot: Uint8Array): void;
  /**
   * The same bit by bit: until the last step the state is the old one, and asked as ever. A machine
   * without it is handed the whole at once.
   */
  restoreInSlices?(snapshot: Uint8Array): Loading<undefined>;
}

/** The slices of any machine. */
export function* slicesOf(machine: StateMachine): Slices {
  if (machine.slices === undefined) return [machine.snapshot()];
  return yield* machine.slices();
}

/** Replaces the state of any machine bit by bit. */
export function* restoredInSlices(machine: StateMachine, snapshot: Uint8Array): Loading<undefined> {
  if (machine.restoreInSlices === undefined) machine.restore(snapshot);
  else yield* machine.restoreInSlices(snapshot);
}
