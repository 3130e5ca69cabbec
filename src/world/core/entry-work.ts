// Does the work of one entry: first due work, then the command, then each feature's `after`.
//
// `log-scopes.ts` hands it the entry as one step for each rollback scope. Each rule runs through the log's `Division`.
// 1. Work that throws has no effect. `blame.ts` takes it out of the step, `faults.ts` counts it, and the node reports it.
// 2. The undo logs roll that work back. If it could reach a state without one, the scope reloads its states instead.
//    Both ways end in the same states.
// A studio's rule gets its own rollback mark. Stock features rarely throw, so a scope with only those has one for the entry.
import { type Decision, InvalidInputError, invariant, rejected } from '../../base/errors.ts';
import { withoutHeights } from '../../base/height.ts';
import { useStepLimits, withinBudget } from '../../base/step-budget.ts';
import { encodeReply } from '../../wire/calls/command.ts';
import { LATER } from '../../wire/economy/journeys.ts';
import type { RowEdit } from '../../wire/personal.ts';
import { AWAITS_REPLY } from '../../wire/events/requests.ts';
import { Blame } from './blame.ts';
import { isOwnFeature } from './stock-mark.ts';
import type { Duties } from './duties.ts';
import { EntryEffects, EntryMarks, type Mark } from './entry-marks.ts';
import type { FeatureVersion, FeatureRegistry } from './feature-versions.ts';
import type { EventState, TakerFailure } from './events.ts';
import { RejectedEvent } from './skipped-events.ts';
import type { Faults } from './faults.ts';
import type { Command, CommandContext, EventTaker, Feature, Surroundings } from './feature.ts';
import type { LocatedCall, RollbackScope, Step } from './rollback-scope.ts';
import { argsOf, refusal, replyOf, sendable } from './replies.ts';
import { isRevised, REVISION } from './revision.ts';
import { OwnerRestrictions } from './owner-restrictions.ts';
import type { RunningFeature } from './running-features.ts';
import type { SanctionList } from './sanctions.ts';
import type { NestedCommand, NestedCommandContext } from './nested-context.ts';
import type { EntryShares } from './share-service.ts';
import { ReducingLimits } from './step-limits.ts';
import { welcomeOwner } from './visit-handler.ts';
import { type GoodsAsked, mayHaveToStay, refusedAfter, refusedBefore } from './taken-goods.ts';
import { enterCall, enterMessage, NO_CALLER, skipInEntry } from '../../base/running-rule.ts';
import { failedCall, noteCall, noted, type RuleCall } from '../../base/rule-call.ts';
import { keepOutputOfCall, outputMark, undoOutput } from '../../base/rule-output.ts';
import type { CallPlace } from '../../wire/status/call-place.ts';
import { type TriedOut, type TriedCommand, unhindered, triedOut, triedInVain } from './tried-command.ts';
import { isAllowed, isForOthers, refusalBySanctions } from './command-rights.ts';
import { applyCall } from './budgeted-calls.ts';
import { StepSanctions } from './step-sanctions.ts';
import type { WantedRules } from './hand-written-bytes.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';
import { EntryMoves } from './entry-moves.ts';
import type { Decide, Division, EntryMeans, NoteSession } from './division.ts';
import { EntryContexts } from './entry-contexts.ts';

/** Names a feature's exception and where it happened, such as `feature.call`, an event or `advance`. */
export interface Fault {
  /** The log's name. */
  readonly log: string;
  /** The name of the work that threw. */
  readonly at: string;
  readonly cause: unknown;
  /** Whether no studio's code can have caused it. It's then a bug in BlueMarble. */
  readonly isStock?: boolean;
  /** Says what follows for the log, unless a call was rolled back. */
  readonly consequence?: string;
  /** When the log runs this work again, in Unix milliseconds. It's absent unless the log started the work itself. */
  readonly againMs?: number | undefined;
  /** The call that failed. The node adds it. */
  readonly call?: RuleCall | undefined;
  /** The call's place in its log. The node adds it. */
  readonly place?: CallPlace | undefined;
}

export interface EntryWorkOptions {
  readonly here: Surroundings;
  /** Finds a command among the features in force. */
  readonly command: (name: string) => LocatedCall<Command> | undefined;
  /** Returns the log's events. Throws if none of its features emits or takes any. */
  readonly events: () => EventState;
  /** Returns the log's count of recent exceptions, which is part of its state. */
  readonly faults: () => Faults;
  readonly rules: WantedRules;
  /** Reports an exception to the node. No decision depends on it. */
  readonly failed: (fault: Fault) => void;
  /** Returns the sanctions that the log knows, or `undefined` while there are none. */
  readonly sanctions: () => SanctionList | undefined;
  readonly division: { readonly current: Division };
  readonly editor: RowEditor;
  /** Returns whether the deciding code has a level. No node of the previous release can run such code. */
  readonly hasLevels: () => boolean;
}

/** Applies the edits of erasures and of staff's corrections. */
export interface RowEditor {
  /** Returns the feature that has the edit's table, if one of `parts` does. */
  holderOf(parts: readonly RunningFeature[], edit: RowEdit): RunningFeature | undefined;
  /** Returns whether the row has changed. `log` is the log's name. */
  editRow(part: RunningFeature, edit: RowEdit, log: string): boolean;
}

const OPEN_HOLDINGS = `${HOLDINGS}.open`;
const NO_REPLY: Uint8Array = new Uint8Array(0);
const NO_COMMAND = { player: 0, session: 0, number: 0 } as const;

export class EntryWork {
  readonly #o: EntryWorkOptions;
  /** The pushes and late answers of the entry under way. */
  readonly effects: EntryEffects = new EntryEffects();
  /** The players whom rules have moved to other places. */
  readonly moves: EntryMoves;
  readonly editor: RowEditor;
  /** The log's division reaches the entry through this. */
  readonly means: EntryMeans;
  /** How many rows the last scope with edits has changed. */
  edited = 0;
  readonly shares: EntryShares = {
    spent: () => (this.#step as Step).spent,
    took: (taken) => void this.effects.taken.push(taken),
  };
  readonly #blame: Blame;
  readonly #restrictions = new OwnerRestrictions(() => this.sanctions());
  readonly #stepSanctions = new StepSanctions(() => this.#o.sanctions());
  readonly #marks: EntryMarks;
  readonly #limits = new ReducingLimits();
  /** The step under way. It's `undefined` only before the first one. */
  #step: Step | undefined;
  #scope: RollbackScope | undefined;
  /** `#begin` sets it before any rule runs. */
  #division!: Division;
  /** Counts the event handlers of this attempt. `Step.lost` names failed ones by that count. */
  #eventsTaken = 0;
  /** The last exception of a command that came inside another command or an event. */
  #nestedFault: Pick<Fault, 'at' | 'cause'> | undefined;
  /** Whether earlier entries run again, or a preview runs. The log counts no exceptions then. */
  #isRepeating = false;
  /** The revision of the step that a scope repeats, which may be below the log's. It's `undefined` at other times. */
  repeatedRevision: number | undefined;
  /** The last rewind that the repeated step knew, so that it gives out the same IDs again. */
  repeatedRewindMs: number | undefined;
  readonly #contexts: EntryContexts;

  /** The engine's own features use these to decide commands inside the entry. */
  readonly #nestedContext: Omit<NestedCommandContext, 'session' | 'number'> = {
    decide: (command) => this.#decideWithin(command),
    travelOf: ({ call: name, args: bytes, player }) => {
      const { part, call } = this.#o.command(name) ?? {};
      const args = call && argsOf(call.args, bytes);
      if (part === undefined || args instanceof InvalidInputError) return {};
      return this.#runNested(name, () => {
        this.#announce(part.feature, name, player);
        noteCall(name, player, args, call?.args);
        return call?.travels?.(args, part.state) ?? {};
      });
    },
    commandsNamed: (name) =>
      this.#parts().flatMap(({ feature }) =>
        Object.hasOwn(feature.commands, name) ? [`${feature.name}.${name}`] : [],
      ),
    sends: (head) => this.effects.attribution.add(head),
    moved: () => this.#countTransfers(),
    nameMoves: (since, call, commandId = '') => {
      // A history merges the lines of all members by their causes, so all members must write the same names.
      if (isRevised(this.#o.here, 'named-timers'))
        this.effects.attribution.name({ call, commandId }, since, this.#countTransfers());
    },
    collectDebts: (since) => this.#scope?.debts?.collect(since, this.means.context),
    answerLate: (late) => void this.effects.late.push(late),
    undo: () => void (this.effects.isUndone = true),
    emitSurely: (event, args, to) =>
      invariant(
        this.#contexts.queueEvent(event, args, { to, keep: 'always', isAnswer: true }),
        'an answer always finds room',
      ),
    mark: () => this.#marks.mark().takeBack,
    changed: () => this.#scope?.changeCount ?? 0,
    failed: (at, cause, againMs) => {
      if (this.#isRepeating || this.#division.isJobLacking) return;
      this.#noteOverdue(at, againMs);
      this.#o.failed({ log: this.#o.here.name, at, cause, againMs });
    },
    restrictionOf: (owner, purpose) =>
      purpose === 'order'
        ? this.#restrictions.holdOn(owner, this.#step?.timeMs ?? 0)
        : this.#restrictions.of(this.#parts(), owner, this.#step?.timeMs ?? 0),
  };

  readonly #noteSession: NoteSession = (session, context) =>
    this.#restrictions.note(this.#scope?.parts ?? [], session, context);

  /** Decides the entry's own command. */
  readonly #answer: Decide = (asked, command) => {
    const step = this.#step as Step;
    if (step.isFaulty) return refusal('faulty-call', step.index);
    if (!isAllowed(asked, command)) return refusal('not-allowed', step.index);
    // Every command passes here, so it does without the closure that `#runOrRollBack` needs.
    const mark = this.#markIfNeeded();
    try {
      const reply = this.#decide(step, asked, command);
      if (mark !== undefined) this.#throwIfTorn();
      return reply;
    } catch (cause) {
      this.#leaveOut(mark, cause);
      return refusal('faulty-call', step.index);
    }
  };

  constructor(options: EntryWorkOptions) {
    this.#o = options;
    this.editor = options.editor;
    this.moves = new EntryMoves(options.here, () => ({
      step: this.#step as Step,
      run: this.#isRepeating ? 'repeated' : this.#scope?.isReloaded === true ? 'first' : 'only',
    }));
    this.#marks = new EntryMarks(this.effects, this.moves);
    const { here, events } = options;
    const { effects, moves } = this;
    this.#contexts = new EntryContexts({
      here,
      events,
      within: this.#nestedContext,
      effects,
      marks: this.#marks,
      moves,
    });
    this.means = this.#newMeans();
    this.#limits.isLacking = () => this.#division.isJobLacking;
    this.#limits.player = () => (isRevised(here, 'player-shares') ? noted.player : 0);
    this.#blame = new Blame({ faults: options.faults, report: (...failure) => this.#report(...failure) });
  }

  #newMeans(): EntryMeans {
    return {
      ...this.#nestedContext,
      here: this.#o.here,
      tell: this.#contexts.tell,
      step: () => this.#step as Step,
      parts: () => this.#parts(),
      context: () => this.#contexts.of(this.#step as Step, NO_COMMAND),
      chance: () => this.#contexts.chanceOf(this.#step as Step),
      seeded: (seed, run) => this.#contexts.chanceOf(this.#step as Step).seeded(seed, run),
      answer: (command, asked) => this.#answerJob(command, asked),
      countFault: (command) =>
        this.#isRepeating ? undefined : this.#o.faults().callFailed(command, this.#step?.timeMs ?? 0),
      decided: () => this.#marks.decidedWithin,
      timePassed: () => this.effects.attribution.timePassed(this.#countTransfers()),
    };
  }

  /** Returns the sanctions as the step under way has found them. Queries must not ask here. */
  sanctions(): SanctionList | undefined {
    return this.#scope?.isReloaded === true ? this.#stepSanctions.of(this.#step as Step) : this.#o.sanctions();
  }

  /** Does one step in a scope, and commits it. Returns the reply, which is empty if the command isn't for this scope. */
  do(scope: RollbackScope, step: Step): Uint8Array {
    this.#scope = scope;
    this.#marks.enter(scope);
    const outerLimits = useStepLimits(this.#limits);
    try {
      const reply = this.#attemptUntilDone(scope, step);
      this.#blame.end(step);
      scope.did(step);
      if (this.moves.changes.length > 0) this.moves.commit();
      return reply;
    } finally {
      useStepLimits(outerLimits);
    }
  }

  /** Runs a command and takes it back. Returns what it did, or `undefined` if a state has no undo log. */
  tryOut(scope: RollbackScope, tried: TriedCommand): TriedOut | undefined {
    const { asked, command } = tried;
    if (asked === undefined || command === undefined || !scope.parts.every(({ feature }) => scope.isUndone(feature)))
      return undefined;
    const step = unhindered(tried);
    this.effects.begin();
    this.#scope = scope;
    this.#marks.enter(scope);
    this.#begin(step);
    const mark = this.#marks.mark();
    // An exception in a preview must not count as a fault of the log.
    this.#isRepeating = true;
    try {
      return triedOut(scope, this.#answer(asked, command));
    } catch (cause) {
      return triedInVain(step, cause);
    } finally {
      this.#isRepeating = false;
      mark.takeBack();
      this.effects.begin();
      undoOutput(0);
    }
  }

  #attemptUntilDone(scope: RollbackScope, step: Step): Uint8Array {
    // Retry without the work that threw, until the entry succeeds.
    for (;;) {
      const printed = outputMark;
      const mark = this.#marks.mark();
      try {
        return step.revision === REVISION ? this.#attempt(scope, step) : this.#attemptAtRevision(scope, step);
      } catch (cause) {
        this.#blame.leaveOut(step, cause);
        if (!this.#marks.undo(mark)) this.#reload(scope, mark);
        undoOutput(printed);
      }
    }
  }

  /** Rebuilds the states as they were before this entry, from their last saved bytes. */
  #reload(scope: RollbackScope, { undoEffects }: Mark): void {
    this.#isRepeating = true;
    scope.goBack(this.#o.rules, (before) => {
      this.moves.undo(0);
      this.repeatedRevision = before.revision;
      this.repeatedRewindMs = before.rewoundMs;
      this.#attemptAtRevision(scope, before);
      // Some features look at all moves of an entry, and would take these for moves of the next one.
      scope.dropReports();
    });
    // Tables report the rows of the last step only after its commit.
    scope.dropReports();
    this.moves.undo(0);
    this.#isRepeating = false;
    this.repeatedRevision = undefined;
    this.repeatedRewindMs = undefined;
    undoEffects();
  }

  /** Whether the scope has a studio's code, which may throw anywhere. */
  #hasStudioCode(): boolean {
    return this.#scope?.hasStudioCode === true;
  }

  #parts(): RollbackScope['parts'] {
    return this.#scope?.parts ?? [];
  }

  /** Wraps the event handlers of these rules. A handler that throws then has no effect, and `events.ts` hears of it. */
  taking(rules: FeatureRegistry): FeatureRegistry {
    // A log outlives many publishes, and must not keep their code.
    const known = new WeakMap<Feature, Feature>();
    const find = (featureVersion: FeatureVersion): Feature | undefined => {
      const feature = rules.find(featureVersion);
      if (feature?.events === undefined) return feature;
      const events = feature.events.map((taker) => this.#guardedTaker(taker, feature));
      // Its own methods may stand in its prototype.
      const found: Feature = known.get(feature) ?? Object.create(feature, { events: { value: events } });
      known.set(feature, found);
      return found;
    };
    return Object.create(rules, { find: { value: find } }) as FeatureRegistry;
  }

  #guardedTaker(taker: EventTaker, feature: Feature): EventTaker {
    const { event, take, spoiled, dropped, ownerOf, keptFor, inRealm } = taker;
    const name = isOwnFeature(feature) ? event.name : '';
    const handler = `${feature.name} on ${event.name}`;
    const failed = (...words: Parameters<typeof take>): TakerFailure | undefined => {
      if (spoiled === undefined) return this.#hasStudioCode() ? 'threw' : 'stock-threw';
      spoiled(...words);
      return undefined;
    };
    return {
      event,
      ...(dropped === undefined ? {} : { dropped }),
      ...(ownerOf === undefined ? {} : { ownerOf }),
      ...(keptFor === undefined ? {} : { keptFor }),
      ...(inRealm === undefined ? {} : { inRealm }),
      take: (...words) => {
        this.#eventsTaken += 1;
        const [place, outer] = [this.#eventsTaken, this.#blame.taking];
        if (this.#step?.lost.has(place) === true) return failed(...words);
        this.#blame.taking = { event: event.name, place };
        let result: unknown;
        const isTaken = this.#runOrRollBack(() => {
          this.#noteReach(feature);
          this.#announce(feature, handler, 0);
          noteCall(event.name, 0, words[1], event.args);
          const debts = this.#scope?.debts;
          const moved = debts?.moved ?? 0;
          result = withinBudget(event.name, () => take(...words));
          debts?.collect(moved, this.means.context);
        });
        this.#blame.taking = outer;
        if (!isTaken) return failed(...words);
        this.effects.attribution.eventTaken(this.#countTransfers(), name);
        return result instanceof RejectedEvent ? result : undefined;
      },
    };
  }

  #begin(step: Step): void {
    this.#step = step;
    this.#division = this.#o.division.current;
    skipInEntry(step.idle);
    enterMessage(step.command?.session ?? 0, step.command?.number ?? 0);
    this.#limits.begin(step.reduced, this.#isRepeating ? undefined : this.#o.faults, step.timeMs);
    this.#blame.begin();
    this.#eventsTaken = 0;
    this.#marks.decidedWithin = 0;
    this.#marks.chance = undefined;
    this.#contexts.step = step;
    // A command that threw has left it.
    this.#contexts.emittedTo = undefined;
  }

  /** Nodes of the previous release may decide this step too, and they know no heights. */
  #attemptAtRevision(scope: RollbackScope, step: Step): Uint8Array {
    if (isRevised(this.#o.here, 'heights') || this.#o.hasLevels()) return this.#attempt(scope, step);
    return withoutHeights(() => this.#attempt(scope, step));
  }

  /** Runs the step once. It throws if work fails that has no rollback mark of its own. */
  #attempt(scope: RollbackScope, step: Step): Uint8Array {
    this.#begin(step);
    this.#division.enter(scope, step);
    if (scope.wakeMs <= step.timeMs || scope.changedCount > 0) this.#advanceAll(scope, step);
    const { asked, command } = step;
    const reply =
      asked === undefined || command === undefined ? NO_REPLY : this.#division.answer(asked, command, this.#answer);
    if (step.edits !== undefined) this.#applyEdits(step.edits);
    const divider = this.#division.feature;
    if (divider !== undefined && step.unfinished?.has(divider.name) !== true) {
      this.#blame.finishing = divider;
      this.#division.finish();
    }
    for (let at = 0; at < scope.finishing.length; at++) {
      const { part, wakeMs, watched } = scope.finishing[at] as Duties;
      if ((wakeMs > step.timeMs && watched?.changedAt === -1) || step.unfinished?.has(part.feature.name) === true)
        continue;
      this.#blame.finishing = part.feature;
      this.#announce(part.feature, part.feature.name, NO_CALLER);
      const moved = scope.debts?.moved ?? 0;
      this.#division.after(part, this.#contexts.of(step, NO_COMMAND));
      scope.debts?.collect(moved, this.means.context);
    }
    return reply;
  }

  #advanceAll({ advanced }: RollbackScope, step: Step): void {
    for (let at = 0; at < advanced.length; at++) {
      const duties = advanced[at] as Duties;
      const { feature } = duties.part;
      // Due work of an earlier feature may have changed this one, which is then due in the same entry.
      if ((duties.wakeMs > step.timeMs && duties.watched?.changedAt === -1) || step.idle.has(feature.name)) continue;
      this.#blame.advancing = feature;
      // Stock features rarely throw, so they run without a mark of their own.
      if (duties.isOfStudio)
        this.#runOrRollBack(() => withinBudget(`${feature.name}.advance`, () => this.#advance(duties, step)));
      else if (!duties.takesContext || isDue(duties.part, step)) this.#advance(duties, step);
    }
    this.#blame.advancing = undefined;
    this.effects.attribution.timePassed(this.#countTransfers());
  }

  #applyEdits(edits: readonly RowEdit[]): void {
    this.edited = 0;
    for (const edit of edits) {
      const part = this.editor.holderOf(this.#parts(), edit);
      if (part === undefined) continue;
      this.#blame.editing = edit;
      this.#runOrRollBack(() => {
        this.#noteReach(part.feature);
        if (this.editor.editRow(part, edit, this.#o.here.name)) this.edited += 1;
      });
    }
    this.#blame.editing = undefined;
  }

  #advance({ part, isRolledBack, takesContext }: Duties, step: Step): void {
    this.#announce(part.feature, part.feature.name, NO_CALLER);
    if (!isRolledBack) this.#marks.notUndone += 1;
    const debts = this.#scope?.debts;
    const moved = debts?.moved ?? 0;
    this.#division.advance(part, step.timeMs, takesContext ? this.#contexts.of(step, NO_COMMAND) : undefined);
    debts?.collect(moved, this.means.context);
  }

  /** Names the work for the watchdog. Throws if the world has skipped it. */
  #announce(feature: Feature, name: string, player: number): void {
    enterCall(isOwnFeature(feature) ? name : '', player, this.#blame.taking?.place ?? 0);
  }

  /** Call it before a feature's own code runs. If that code can reach a state without an undo log, only a reload undoes it. */
  #noteReach(feature: Feature): void {
    if (this.#scope?.isRolledBack(feature) !== true) this.#marks.notUndone += 1;
  }

  /** Returns `false` if the work threw, and undoes it. Throws again if the undo logs can't do that. */
  #runOrRollBack(work: () => void): boolean {
    const mark = this.#markIfNeeded();
    try {
      work();
      if (mark !== undefined) this.#throwIfTorn();
      return true;
    } catch (cause) {
      this.#leaveOut(mark, cause);
      return false;
    }
  }

  /** Returns a rollback mark for a division's job, and for the first run in a scope with a studio's code. */
  #markIfNeeded(): Mark | undefined {
    return (this.#hasStudioCode() && !this.#isRepeating) || this.#division.job !== undefined
      ? this.#marks.mark()
      : undefined;
  }

  /** Rolls back work that threw, and takes it out of the step. Throws `cause` again if only a new attempt can do that. */
  #leaveOut(mark: Mark | undefined, cause: unknown): void {
    const { undoesRule, job } = this.#division;
    if (undoesRule) return;
    if (job !== undefined) return this.#dropJob(job, mark, cause);
    if (this.#step === undefined || mark === undefined || !this.#marks.undo(mark)) throw cause;
    this.#blame.leaveOut(this.#step, cause);
  }

  /** A job that throws stays in its step, because the rows that it has touched count in a repeat too. */
  #dropJob(job: string, mark: Mark | undefined, cause: unknown): void {
    const { isJobLacking } = this.#division;
    mark?.takeBack();
    if (!isJobLacking && !this.#isRepeating) this.#report(this.#blame.taking?.event ?? job, cause);
  }

  /** Throws if a rule has caught an exception in the middle of a change, such as a stack overflow. */
  #throwIfTorn(): void {
    if (this.#scope?.isTorn !== true) return;
    throw new InvalidInputError('it caught an exception in the middle of a change: let such exceptions through');
  }

  /** Returns how often gold or items have changed hands in this entry. */
  #countTransfers(): number {
    let moves = 0;
    for (const { feature, state } of this.#scope?.moving ?? []) moves += feature.moved?.(state) ?? 0;
    return moves;
  }

  /** Decides the command of a job. One entry may decide many, and the audit log names each. */
  #answerJob(command: NestedCommand, asked = this.#o.command(command.call)): Uint8Array {
    const step = this.#step as Step;
    if (asked === undefined) return refusal('unknown-call', step.index);
    if (!isAllowed(asked, command)) return refusal('not-allowed', step.index);
    let reply = NO_REPLY;
    const isDecided = this.#runOrRollBack(() => {
      const changed = this.#nestedContext.changed();
      reply = this.#decide(step, asked, command, this.#marks.decidedWithin++);
      this.effects.attribution.jobDecided(
        this.#countTransfers(),
        this.#nestedContext.changed() > changed ? command : undefined,
      );
    });
    return isDecided ? reply : refusal('faulty-call', step.index);
  }

  /** Decides a command that came inside another command, or inside an event. */
  #decideWithin(command: NestedCommand): Uint8Array {
    const step = this.#step;
    const asked = this.#o.command(command.call);
    invariant(step !== undefined, 'commands are decided by entries');
    if (asked === undefined || !this.#parts().includes(asked.part)) return refusal('unknown-call', step.index);
    const { by } = asked.call;
    if (command.player > 0 ? by !== 'player' : !isForOthers(by)) return refusal('not-allowed', step.index);
    const place = this.#marks.decidedWithin;
    this.#marks.decidedWithin += 1;
    this.#nestedContext.sends(command);
    return this.#runNested(command.call, () => this.#decide(step, asked, command, place));
  }

  /** Runs code of a command that came with another, and notes its name if it throws. */
  #runNested<Result>(call: string, work: () => Result): Result {
    try {
      return work();
    } catch (cause) {
      if (this.#o.command(call)?.call.isRequest !== true) this.#nestedFault = { at: call, cause };
      throw cause;
    }
  }

  /** Checks and runs one command. `place` counts the commands that the entry has decided before it. */
  #decide(step: Step, asked: LocatedCall<Command>, command: NestedCommand, place = 0): Uint8Array {
    const { part, call } = asked;
    this.#announce(part.feature, command.call, command.player);
    this.#noteReach(part.feature);
    const args = argsOf(call.args, command.args);
    if (args instanceof InvalidInputError) return refusal('invalid-input', step.index, args.message);
    const { player, session } = command;
    noteCall(command.call, player, args, call.args);
    const list = player > 0 ? this.sanctions() : undefined;
    const barred = list && refusalBySanctions(list, asked, { ...command, nowMs: step.timeMs }, args);
    if (barred !== undefined) return refusal(barred.reason, step.index, barred.detail);
    if (call.travels !== undefined && isForOthers(call.by) && this.#division.waitsForGoods(asked, command, args))
      return encodeReply({ ...rejected(LATER), order: step.index });
    const context = this.#contexts.of(step, command, place);
    const debts = this.#scope?.debts;
    const moved = debts?.moved ?? 0;
    if (call.by !== 'player') {
      const reply = sendable(replyOf(asked, applyCall(asked, command.call, args, context), step.index));
      debts?.collect(moved, this.means.context);
      return reply;
    }
    const goods: GoodsAsked = { list, player, session, call: command.call, nowMs: step.timeMs };
    const isWatched = mayHaveToStay(goods);
    // The command may be judged by its player's newest session. It may also open their holdings, and only owners are noted.
    this.#division.noteIfHere(session, context, this.#noteSession);
    const decision = isWatched
      ? this.#applyUnlessGoodsAreFrozen(goods, part, applyCall.bind(undefined, asked, command.call, args, context))
      : applyCall(asked, command.call, args, context);
    this.#division.noteIfHere(session, context, this.#noteSession);
    if (command.call === OPEN_HOLDINGS && decision.kind === 'done') this.#welcome(command, context);
    const reply = sendable(replyOf(asked, decision, step.index));
    debts?.collect(moved, this.means.context);
    return reply;
  }

  #welcome(opening: NestedCommand, context: CommandContext): void {
    this.effects.attribution.movedBy(opening, this.#countTransfers());
    welcomeOwner(this.#parts(), opening.player, context);
  }

  /** Takes a command back if it gives away a held player's or a guest's goods, or sends an event that could. */
  #applyUnlessGoodsAreFrozen(
    goods: GoodsAsked,
    { feature }: RunningFeature,
    apply: () => Decision<unknown>,
  ): Decision<unknown> {
    const isUndone = this.#scope?.isUndone(feature) === true;
    const refused = refusedBefore(goods, feature, isUndone);
    if (refused !== undefined) return refused;
    if (!isUndone) return apply();
    const [mark, moved, emitted] = [this.#marks.mark(), this.#countTransfers(), new Array<number>()];
    this.#contexts.emittedTo = emitted;
    const decision = apply();
    this.#contexts.emittedTo = undefined;
    if (decision === AWAITS_REPLY) emitted.pop(); // The other log judges the request by the goods that it moves.
    else if (decision.kind === 'rejected') return decision;
    if (emitted.length === 0 && this.#scope?.moving.length === 0) return decision;
    const moves = (this.#scope?.moving ?? [])
      .flatMap(({ feature: each, state }) => each.movesSoFar?.(state) ?? [])
      .slice(moved);
    const taken = refusedAfter(
      goods,
      moves,
      emitted.length > 0 && emitted.includes(this.#o.here.homeOf(HOLDINGS) ?? 0),
    );
    if (taken !== undefined) mark.takeBack();
    return taken ?? decision;
  }

  /** Reports an exception to the node. A command from another log fails under its own name. */
  #report(work: string, cause: unknown, againMs?: number): void {
    const nested = this.#division.carriesCommand(work) ? this.#nestedFault : undefined;
    const at = nested !== undefined && nested.cause === cause ? nested.at : work;
    const command = this.#step?.command;
    // A job that throws runs again if its entry does.
    if (this.#division.job === undefined) keepOutputOfCall();
    // An `after` may fail the command when other work has run since.
    if (at === command?.call && failedCall(at, cause) === undefined) noteCall(at, command.player);
    if (!this.#isRepeating) this.#noteOverdue(at, againMs);
    this.#o.failed({ log: this.#o.here.name, at, cause, isStock: !this.#hasStudioCode(), againMs });
  }

  #noteOverdue(at: string, againMs: number | undefined): void {
    if (againMs !== undefined && isRevised(this.#o.here, 'overdue-kept')) this.#o.faults().workFailed(at, againMs);
  }
}

/** A stock feature that takes a context only does due work. So most entries needn't make that context. */
function isDue({ feature, state }: RunningFeature, { timeMs }: Step): boolean {
  return (feature.due?.(state) ?? Infinity) <= timeMs;
}
