// Declares the division: the protocol that spreads rows over several logs, as an entry's work sees it.
//
// Zones divide a region, and shards divide the economy. `log-division.ts` chooses one `Division` for each log.
// In an undivided log, it simply runs each rule. In a divided log, a rule may need rows that another log has.
// The division then undoes the rule, and runs it again where the rows are, or once they have arrived.
// Every entry passes through here, so callers pass functions that exist already, and never a new closure.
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

/** Watches a query, and finds out whether it needs rows of another log. */
export interface QueryGuard {
  /** Whether the query under way has lacked rows. Its exception is then no fault of its feature. */
  readonly isLacking: boolean;
  /** Returns the reply of `read`, or the refusal that says where to ask. */
  read(query: QueryEnvelope, read: () => Uint8Array, index: number, timeMs: number): Uint8Array;
}

/** `entry-work.ts` runs each rule through this. A job is a rule that a shard tries, and may run again later. */
export interface Division extends EventDivision {
  /** The division's own feature, such as `$zones`. It's `undefined` if the current scope doesn't have it. */
  readonly feature: Feature | undefined;
  /** Whether the rule under way has lacked rows, and the division will undo it by itself. */
  readonly undoesRule: boolean;
  /** The name of the job's rule, or `undefined` outside a job. The entry must undo a job that throws, and keep its step. */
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

  /** Calls `note` if this log has the player's rows. It never makes the command wait for them. */
  noteIfHere(session: number, context: CommandContext, note: NoteSession): void;
  /** Returns whether a command that spends goods must wait until another log has sent them. */
  waitsForGoods(asked: LocatedCall<Command>, command: NestedCommand, args: unknown): boolean;
  /** Returns whether this call or event only carries another log's command. That command's name then stands in reports. */
  carriesCommand(work: string): boolean;

  /** Watches queries. It's `undefined` if this log can answer each query from its own rows. */
  readonly queryGuard: QueryGuard | undefined;
  /** Says whose due work waits for rows, and so needs no entry. It's `undefined` if due work never waits. */
  readonly dueGuard: { isPaused(feature: Feature): boolean } | undefined;
  /** Returns the log to ask for a query about this player, if it's another one and no `queryGuard` finds it. */
  logOf(player: number, parts: readonly RunningFeature[]): number | undefined;
}

/** `entry-work.ts` offers these to a division, for the entry under way. */
export interface EntryMeans extends Pick<
  NestedCommandContext,
  'mark' | 'changed' | 'failed' | 'answerLate' | 'undo' | 'moved' | 'collectDebts'
> {
  readonly here: Surroundings;
  readonly tell: Tell;
  /** Returns the entry's step in the current rollback scope. */
  step(): Step;
  /** Returns the features of the current rollback scope. */
  parts(): readonly RunningFeature[];
  /** Returns a context for work without a caller, such as a timer. */
  context(): CommandContext;
  /** Returns the entry's source of random numbers. */
  chance(): EntryChance;
  /** Makes `run` draw from this seed, so that each try of a rule gets the same numbers. */
  seeded<Result>(seed: Seed, run: () => Result): Result;
  /** Decides a job's command as if it were the entry's own. Without `asked`, it finds the call by its name. */
  answer(command: NestedCommand, asked?: LocatedCall<Command>): Uint8Array;
  /** Counts a call that threw against its player. */
  countFault(command: Pick<NestedCommand, 'player' | 'call'>): void;
  /** Returns how many commands the entry has decided. */
  decided(): number;
  /** Tells the audit log that the last transfers of goods belong to a timer. */
  timePassed(): void;
}
