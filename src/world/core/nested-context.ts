// What an entry offers to a command that it runs within itself: shards of an economy decide commands of other logs so.
//
// `entry-contexts` hands them to every feature with its context; `world/shards` and `world/core/events` use them, and
// features of the stock world that name a command for the audit log.
import { invariant } from '../../base/errors.ts';
import type { LateAnswer } from '../../protocols/state-machine.ts';
import type { CommandId, EventShape } from '../../wire/events/events.ts';
import type { EntryContext, EventContext, Travel } from './feature.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';

export interface NestedCommandHead extends CommandId {
  readonly player: number;
  readonly call: string;
}

export interface NestedCommand extends NestedCommandHead {
  readonly args: Uint8Array;
}

/** With the command that the entry is; zeros without one. */
export interface NestedCommandContext extends CommandId {
  /** Decides a command of this log as its player's own, and gives the reply. */
  decide(command: NestedCommand): Uint8Array;
  /** What it spends, by the state of its feature. */
  travelOf(command: NestedCommand): Travel;
  /** What the entry moves is by this command, though another log decides it: for the audit log. */
  sends(command: NestedCommandHead): void;
  /** Returns how often gold or items have changed hands in this entry. */
  moved(): number;
  /** Names the cause of the moves since that count, for the audit log. A name that was given meanwhile stays. */
  nameMoves(since: number, call: string, commandId?: string): void;
  /** Lets players' debts take what they have gained since that count. Call it between two rules, within their job. */
  collectDebts(since: number): void;
  answerLate(late: LateAnswer): void;
  /** The entry's command counts as not asked: its number may come again. */
  undo(): void;
  /** Emits also where as many events wait as may: for what is on its way already. */
  emitSurely<Args>(event: EventShape<Args>, args: Args, to: number): void;
  /**
   * Marks this moment. The answer takes back all that the entry has done since, in states with an undo log: rows, gold and
   * items, pushes, events. So several events go or none: where one finds no room, what came before it is taken back.
   */
  mark(): () => void;
  /** Returns how many rows the entry has changed. */
  changed(): number;
  /** Has the node report what threw; the entry goes on. `againMs` says when the log runs that work again by itself. */
  failed(at: string, cause: unknown, againMs?: number): void;
  /** Why a player's gold and items may not go to others now. A region answers only for an `order`, and knows only holds. */
  restrictionOf(owner: number, purpose?: 'order'): Restriction | undefined;
  /** The commands of this name among features that can change each other's states, as `feature.command`. */
  commandsNamed(name: string): readonly string[];
}

/** Makes the context of one command. Every command gets one, and a literal costs far less than a spread. */
export function nestedContext(
  means: Omit<NestedCommandContext, keyof CommandId>,
  session: number,
  number: number,
): NestedCommandContext {
  return {
    session,
    number,
    decide: means.decide,
    travelOf: means.travelOf,
    sends: means.sends,
    moved: means.moved,
    nameMoves: means.nameMoves,
    collectDebts: means.collectDebts,
    answerLate: means.answerLate,
    undo: means.undo,
    emitSurely: means.emitSurely,
    mark: means.mark,
    changed: means.changed,
    failed: means.failed,
    restrictionOf: means.restrictionOf,
    commandsNamed: means.commandsNamed,
  };
}

/** Takes an event again, as one of the log `from`. */
export type Redeliver = (event: Uint8Array, from: number) => void;

export function nestedContextOf(context: EntryContext): NestedCommandContext {
  invariant('within' in context, 'an entry hands over its means');
  return context.within as NestedCommandContext;
}

export function redeliverOf(context: EventContext): Redeliver {
  invariant('retake' in context, 'an event can be taken again');
  return context.retake as Redeliver;
}
