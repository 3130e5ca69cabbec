// Declares how an entry's work reaches the protocol that spreads a log's rows over several logs.
//
// Each log has one `Division`, which `log-division.ts` chooses. In a whole log, it simply runs each rule. In a divided
// log, a rule may need rows that another log has. The division then undoes the rule, fetches them, and runs it again.
// Every entry passes through here, so callers hand over functions that exist already, and never a new closure.
import type { CommandEnvelope, QueryEnvelope } from '../../wire/calls/command.ts';
import type { EntryChance, Seed } from './chance.ts';
import type { Command, CommandContext, Feature, Surroundings, Tell } from './feature.ts';
import type { NestedCommand, NestedCommandContext } from './nested-context.ts';
import type { LocatedCall, RollbackScope, Step } from './rollback-scope.ts';
import type { RunningFeature } from './running-features.ts';
import type { EventDivision } from './event-division.ts';

/** Decides a command, and returns its encoded reply. */
export type Decide = (asked: LocatedCall<Command>, command: CommandEnvelope) => Uint8Array;

/** Notes a session of the player in `context`. */
export type NoteSession = (session: number, context: CommandContext) => void;

export interface QueryGuard {
  /** Whether the query under way has lacked rows. Its exception is then no fault of its feature. */
  readonly isLacking: boolean;
  /** Returns the reply of `read`, or the refusal that says where to ask. */
  read(query: QueryEnvelope, read: () => Uint8Array, index: number, timeMs: number): Uint8Array;
}

export interface Division extends EventDivision {
  /** The division's own feature, if it has work in the scope that was entered last. */
  readonly feature: Feature | undefined;
  /** Whether the rule under way has lacked rows, and the division will undo it by itself. */
  readonly undoesRule: boolean;
  /** Names the rule that the division tries as a job. The entry must undo a job that throws, and keep its step. */
  readonly job: string | undefined;
  /** Whether the job under way has lacked rows. Its exception is then no fault of its feature. */
  readonly isJobLacking: boolean;

  /** Begins an attempt at a step. `advance`, `answer`, `finish` and `after` follow, in this order. */
  enter(scope: RollbackScope, step: Step): void;
  /** Runs a feature's due work. */
  advance(part: RunningFeature, nowMs: number, context: CommandContext | undefined): void;
  /** Returns the reply to the entry's command. It may say that the answer comes later, or from another log. */
  answer(asked: LocatedCall<Command>, command: CommandEnvelope, decide: Decide): Uint8Array;
  /** Does the work of `feature`, such as sending rows away. */
  finish(): void;
  /** Runs a feature's `after`. */
  after(part: RunningFeature, context: CommandContext): void;

  /** Calls `note` if this log has the player's rows. The command doesn't come to need them by that. */
  noteIfHere(session: number, context: CommandContext, note: NoteSession): void;
  /** Returns whether a command that spends goods must wait until another log has sent them. */
  waitsForGoods(asked: LocatedCall<Command>, command: NestedCommand, args: unknown): boolean;
  /** Returns whether this call or event only carries another log's command. That command's name then stands in reports. */
  carriesCommand(work: string): boolean;

  /** It's set if a query may need rows that another log has. */
  readonly queryGuard: QueryGuard | undefined;
  /** It's set if a feature's due work may wait for rows. Such work needs no entry, though it's overdue. */
  readonly dueGuard: { isPaused(feature: Feature): boolean } | undefined;
  /** Returns the log to ask for a query about this player, if it's another one and no `queryGuard` finds it. */
  logOf(player: number, parts: readonly RunningFeature[]): number | undefined;
}

/** `entry-work.ts` offers these to a division, for the entry under way. */
export interface EntryMeans extends Pick<NestedCommandContext, 'mark' | 'changed' | 'failed' | 'answerLate' | 'undo'> {
  readonly here: Surroundings;
  readonly tell: Tell;
  step(): Step;
  /** Returns the features of the current rollback scope. */
  parts(): readonly RunningFeature[];
  context(): CommandContext;
  chance(): EntryChance;
  seeded<Result>(seed: Seed, run: () => Result): Result;
  /** Decides a job's command as if it were the entry's own. Without `asked`, it finds the call by its name. */
  answer(command: NestedCommand, asked?: LocatedCall<Command>): Uint8Array;
  /** Counts a call that threw against its player. */
  countFault(command: Pick<NestedCommand, 'player' | 'call'>): void;
  /** Returns how many commands the entry has decided. */
  decided(): number;
  /** Tells the audit log that the last moves belong to a timer. */
  timePassed(): void;
}
