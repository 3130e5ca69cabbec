// Applies a log's entries to its features, answers their queries, and saves their states.
//
// `group-machine.ts` makes one for each copy of a log. Every command gets an answer. The machine refuses one that is
// unreadable, unknown or from the wrong caller, and one whose feature throws.
import { ByteWriter } from '../base/bytes.ts';
import { done, InvalidInputError } from '../base/errors.ts';
import type { SessionMachine } from '../protocols/sessions.ts';
import { atOnce, type Loading, type Slices, UnsavedError } from '../base/slices.ts';
import type { Applied, AppliedEntry, StateMachine } from '../protocols/state-machine.ts';
import {
  type CommandEnvelope,
  type CommandHead,
  decodeCommand,
  decodeCommandHead,
  decodeReply,
} from '../wire/calls/command.ts';
import type { AuditLine, Fact } from '../wire/staff/audit-log.ts';
import { RELEASE_GOODS } from '../wire/economy/held-goods.ts';
import { LATE_PUSH } from '../wire/economy/journeys.ts';
import { editRows } from '../wire/personal.ts';
import { SANCTIONS } from '../wire/staff/sanction-calls.ts';
import { isTextOfJson, nothing } from '../wire/schema.ts';
import {
  type FeatureRegistry,
  type FeatureVersions,
  RULES_CHANGE,
  studioCodeOf,
  RULES_JOIN,
  RULES_STEP,
} from './core/feature-versions.ts';
import { isOwnFeature } from './core/stock-mark.ts';
import { EntryWork, type EntryWorkOptions, type Fault } from './core/entry-work.ts';
import { Faults } from './core/faults.ts';
import { FeatureReads } from './feature-reads.ts';
import type { Feature, Surroundings } from './core/feature.ts';
import { NEW_SECRET } from './core/chance.ts';
import type { FeaturesService } from './core/log-features.ts';
import { LogScopes } from './core/log-scopes.ts';
import { type RunningFeature, RunningFeatures } from './core/running-features.ts';
import { editsIn, editRow, holderOf } from './personal/edit-rows.ts';
import { finishEdits } from './personal/retired-rows.ts';
import { releaseIn } from './changes/removed-goods.ts';
import type { RevisionService } from './core/revision.ts';
import { SagaStates } from './sagas/saga-states.ts';
import type { SanctionList } from './core/sanctions.ts';
import { argsOf, mayCommand, readable, refusal, valueReply } from './core/replies.ts';
import { waitsForRows } from '../wire/calls/under-way.ts';
import { SpaceRules } from './space-rules.ts';
import { shownNotice } from './hooks/shown-rows.ts';
import { statesOf, type Step } from './core/rollback-scope.ts';
import { withMarkFeatures } from './built-in/rule-marks.ts';
import { beginRun, endRun, enterCall, markCode } from '../base/running-rule.ts';
import { enterLogBudget, leaveLogBudget } from '../base/rule-memory.ts';
import { SkippedRules } from './core/skipped-rules.ts';
import type { HomeRegistry } from './homes/home-rules.ts';
import { savedHead, headOf } from './snapshot-head.ts';
import type { SanctionsService } from './core/player-status.ts';
import { noteAllFacts, savedWhole, takeFacts } from './core/hand-written-bytes.ts';
import { ARRIVED } from '../wire/space/moves.ts';
import type { MovesService } from './core/entry-moves.ts';
import type { LastMoves } from './space/last-moves.ts';
import { REWOUND, type RewindService } from './rewinds/lost-numbers.ts';
import { LogDivision } from './log-division.ts';
import { foundedFeatures } from './changes/next-features.ts';
import { RulesGoal } from './rules-goal.ts';
import type { DivisionService } from './core/event-division.ts';
import type { ZonesService } from './division/zone-guard.ts';
import type { HomesService } from './division/home-hooks.ts';
import type { SharesService } from './core/share-service.ts';
import { withServices } from './core/engine-services.ts';
import { needsLevels } from './maps/plots.ts';
import { LogSettings } from './log-settings.ts';
import { RulesChange } from './rules-change.ts';

const NO_EVENTS: ReadonlySet<number> = new Set();
const NO_FACTS: readonly Fact[] = [];
const NO_NOTICES: Applied['notices'] = [];

export interface FeatureMachineOptions {
  readonly rules: HomeRegistry;
  readonly here: Surroundings;
  readonly failed: (fault: Fault) => void;
  readonly auditLog: (line: AuditLine) => void;
  readonly sessions: () => SessionMachine;
  /** Hears the revision of each snapshot, before its features load. It may throw to end the load. */
  readonly loading: ((revision: number) => void) | undefined;
}

/** The engine's code reaches these through the `here` of any rule. */
interface EngineServices
  extends
    RevisionService,
    FeaturesService,
    SanctionsService,
    MovesService,
    SharesService,
    RewindService,
    DivisionService,
    ZonesService,
    HomesService {}

export class FeatureMachine implements StateMachine {
  readonly #here: Surroundings;
  readonly #rules: FeatureRegistry;
  readonly #auditLog: (line: AuditLine) => void;
  readonly #loading: FeatureMachineOptions['loading'];
  readonly #failed: (fault: Fault) => void;
  readonly #factsFailed = (at: string, cause: unknown): void =>
    this.#failed({ log: this.#here.name, at, cause, consequence: 'The audit log lacks these rows' });
  readonly #division: LogDivision;
  readonly #work: EntryWork;
  readonly #reads: FeatureReads;
  readonly #skipped: SkippedRules;
  #parts: RunningFeatures;
  #scopes: LogScopes;
  #faults = new Faults();
  readonly settings: LogSettings;
  readonly #change: RulesChange;
  /** The digest of the studio's code that decides here. It's empty if none does. */
  #code = '';
  /** Lists all features of that code, also those of other logs. It's `undefined` if no studio's code decides here. */
  #own: readonly Feature[] | undefined;
  readonly space: SpaceRules;
  readonly moves: LastMoves;
  /** The feature that lists the players' sanctions, if the log has it. */
  #sanctions: RunningFeature | undefined;
  /** The time of the last entry. */
  #timeMs = 0;
  /** The position of the last entry that this process has applied. */
  #index = 0;
  readonly goal: RulesGoal;
  /** The facts that the entry reports before those of its features, such as rows that former rules have changed. */
  #factsBefore = NO_FACTS;
  /** The command that `headOf` has decoded last. `apply` needs it again. */
  #read: { readonly bytes: Uint8Array; readonly command: CommandEnvelope | undefined } | undefined;

  constructor({ rules, here, failed, auditLog, sessions, loading }: FeatureMachineOptions) {
    this.#loading = loading;
    this.#failed = failed;
    this.#skipped = new SkippedRules(here.number, rules.skips?.() ?? [], () => this.#faults);
    this.#auditLog = auditLog;
    this.#division = new LogDivision(rules, () => this.#parts);
    this.space = new SpaceRules(() => this.#parts, this.#division.zones, this.#division);
    const [events, faults] = [() => this.#parts.events, () => this.#faults];
    const command: EntryWorkOptions['command'] = (name) => this.#parts.command(name);
    // Copies learn of a changed world at different entries.
    const homeOf: Surroundings['homeOf'] = (feature, own = this.#own) => here.homeOf(feature, own);
    const decided = withServices({ ...here, homeOf }, this.#services());
    this.#here = decided;
    this.#work = new EntryWork({
      here: decided,
      command,
      events,
      faults,
      failed,
      rules,
      sanctions: () => this.#knownSanctions(),
      division: this.#division,
      editor: { holderOf, editRow },
      hasLevels: () => needsLevels(this.#own ?? []) || needsLevels(this.features),
    });
    this.moves = this.#work.moves.last;
    const [parts, scopes] = [() => this.#parts, () => this.#scopes];
    this.#reads = new FeatureReads({
      here: decided,
      work: this.#work,
      division: this.#division,
      rules,
      parts,
      scopes,
      faults,
      failed,
      sessions,
    });
    this.#rules = this.#division.founded(withMarkFeatures(this.#work.taking(rules)), here);
    const shared = {
      rules: this.#rules,
      here: decided,
      division: this.#division,
      skipped: this.#skipped,
      parts,
      scopes,
    };
    this.settings = new LogSettings({ ...shared, raised: () => this.#settle() }, rules);
    this.goal = new RulesGoal({ ...shared, revision: () => this.settings.revision });
    this.#change = this.#openChange(sessions);
    this.#parts = foundedFeatures(this.#rules, here.number);
    this.#scopes = LogScopes.founded(this.#parts.all);
    this.#settle();
    this.#watch(rules);
  }

  #watch(rules: HomeRegistry): void {
    let { wanted } = rules;
    rules.watchSkips?.(() => this.#skipped.learn(rules.skips?.() ?? []));
    rules.watch?.(() => {
      if (this.goal.isRefused && rules.wanted !== wanted) this.goal.offers += 1;
      ({ wanted } = rules);
      this.#settle();
    });
  }

  #openChange(sessions: () => SessionMachine): RulesChange {
    return new RulesChange({
      rules: this.#rules,
      here: this.#here,
      division: this.#division,
      goal: this.goal,
      settings: this.settings,
      parts: () => this.#parts,
      scopes: () => this.#scopes,
      faults: () => this.#faults,
      sessions,
      setParts: (parts) => (this.#parts = parts),
      setScopes: (scopes) => (this.#scopes = scopes),
      reportFirst: (facts) => (this.#factsBefore = facts),
      factsFailed: this.#factsFailed,
      settle: () => this.#settle(),
      changed: () => {
        const all = this.space.shown();
        if (all !== undefined) this.#work.effects.notices.push(shownNotice(all, true));
      },
    });
  }

  #services(): EngineServices {
    return {
      revision: () => this.#work.repeatedRevision ?? this.settings.revision,
      features: () => this.#parts.all,
      sanctions: () => this.#work.sanctions(),
      moves: () => this.#work.moves,
      shares: () => this.#work.shares,
      rewoundMs: () => this.#work.repeatedRewindMs ?? this.settings.rewinds.atMs,
      ...this.#division.services,
    };
  }

  allFacts(): readonly Fact[] {
    for (const part of this.#parts.all) noteAllFacts(part, this.#factsFailed);
    return this.#parts.all.flatMap((part) => takeFacts(part, this.#factsFailed) ?? []);
  }

  get featureVersions(): FeatureVersions {
    return this.#parts.featureVersions;
  }

  get features(): readonly Feature[] {
    return this.#parts.all.map(({ feature }) => feature);
  }

  get parts(): readonly RunningFeature[] {
    return this.#parts.all;
  }

  get states(): ReadonlyMap<string, Uint8Array> {
    return new Map(this.#parts.all.map((part) => [part.featureVersion.name, savedWhole(part)]));
  }

  opening(): Uint8Array | undefined {
    const first = this.settings.firstEntry();
    if (first !== undefined) return first;
    const ofDivision = this.#division.opening();
    const ofRules = this.goal.nextChange();
    // The wanted rules come first, because the former ones may not fit the division.
    const change = this.goal.isRefused ? (ofDivision ?? ofRules) : (ofRules ?? ofDivision);
    return change ?? this.settings.dueSecret(this.#timeMs);
  }

  /** Returns whether a request must wait until the log is ready for it. */
  mustWait(request: Uint8Array, kind: 'command' | 'query'): boolean {
    if (kind === 'command' && this.settings.firstEntry() !== undefined) return true;
    if (kind === 'command' && this.#division.lacksNumbers(this.#index) && (this.#commandIn(request)?.player ?? 0) > 0)
      return true;
    if (this.#division.isPreparing(this.goal.wanted !== undefined && !this.goal.isRefused)) return true;
    if (this.#division.calendarWait?.holdsBack(request, kind) === true) return true;
    if (kind === 'command' && this.#division.isPaused && this.#division.holdsBack(this.#commandIn(request)))
      return true;
    if (kind === 'command' && this.settings.awaitsSecret(request)) return true;
    return this.goal.wanted !== undefined && this.goal.holdsBack(request, kind);
  }

  /** Returns the session of the next command to apply. It decodes the whole command, which `apply` reuses. */
  headOf(bytes: Uint8Array): CommandHead | undefined {
    const command = readable(bytes, decodeCommand);
    this.#read = { bytes, command };
    if (command !== undefined && this.#division.answers?.keepsAnswer(command) === true) return undefined;
    return command ?? readable(bytes, decodeCommandHead);
  }

  /** Returns the answer to a repeated command. Callers can't decode a value of former rules, unless it's JSON text. */
  recall(given: Uint8Array, { index, command }: AppliedEntry): Uint8Array {
    const asked = this.#parts.command(this.#commandIn(command)?.call ?? '');
    const since = asked?.part.since ?? 0;
    if (since === 0) return given;
    const { kind, order } = decodeReply(given);
    const isReadable = asked !== undefined && isTextOfJson(asked.call.value);
    return kind === 'done' && order < since && !isReadable ? refusal('already-answered', index) : given;
  }

  apply(entry: AppliedEntry): Applied {
    this.#index = entry.index;
    const code = this.#code;
    markCode(code);
    beginRun(this.#here.number, entry.index, entry.term ?? 0, entry.timeMs);
    enterLogBudget(this.settings.ruleBytesMax, !this.settings.boundsRules);
    try {
      const applied = this.#apply(entry);
      if (this.#division.follow()) this.#settle();
      const completed = this.#division.answers?.completed(applied, entry.index) ?? applied;
      return this.#code === code ? completed : { ...completed, hasNewCode: true };
    } finally {
      leaveLogBudget();
      endRun();
    }
  }

  #apply({ index, timeMs, command: bytes }: AppliedEntry): Applied {
    // The leader has appended this command before it knew of the pause.
    if (this.#division.isPaused && this.#division.holdsBack(this.#commandIn(bytes)))
      return { reply: refusal('too-many-outstanding', index), notices: NO_NOTICES, isUndone: true };
    this.#timeMs = timeMs;
    this.#work.effects.begin();
    this.#faults.expire(timeMs);
    this.settings.shares.settle(timeMs);
    if (timeMs >= this.moves.expiresAtMs) this.moves.expire(timeMs);
    const command = this.#commandIn(bytes);
    const setting = this.settings.apply(command, bytes, index, timeMs);
    if (setting !== undefined) return { reply: setting, notices: NO_NOTICES };
    const release = command?.call === RELEASE_GOODS ? releaseIn(command, this.#parts, this.#rules) : undefined;
    const wanted = command && editsIn(command);
    const gathering = wanted && this.#division.inPlaceOf(wanted);
    const special = release ?? gathering ?? this.settings.takeRewind(command);
    const asked =
      special ?? (command && (this.#parts.command(command.call) ?? this.#division.relayFor(command.player)));
    const elsewhere = wanted && this.#division.refusalOf(wanted, index);
    const edits = (elsewhere ?? gathering) === undefined ? wanted : undefined;
    const step: Step = {
      index,
      timeMs,
      command,
      asked,
      edits: undefined,
      isFaulty: command !== undefined && this.#faults.isTooOften(command, timeMs),
      idle: this.#skipped.idleAt(index, timeMs),
      revision: this.settings.revision,
      reduced: this.#faults.reducedRules(timeMs),
      spent: this.settings.shares.spent,
      rewoundMs: this.settings.rewinds.atMs,
      secret: this.settings.secret?.bytes,
      lost: NO_EVENTS,
      unfinished: undefined,
    };
    if (this.#division.stopped !== undefined) step.idle = step.idle.union(this.#division.stopped);
    let reply = this.#scopes.apply(this.#work, step, edits) ?? elsewhere;
    enterCall('', 0, 0);
    if (edits !== undefined) {
      const rest = finishEdits(edits, this.#parts, this.#rules, this.settings.revision);
      [this.#parts, this.#factsBefore] = [rest.parts, rest.facts];
      reply = valueReply(editRows.value, done({ edited: this.#scopes.edited + rest.edited }), index);
    }
    reply ??= this.#answerItself(command, { order: index, atMs: timeMs });
    this.#keepBooks(step);
    const { notices, late, taken, isUndone } = this.#work.effects;
    for (const each of taken) this.settings.shares.charge(each, timeMs);
    if (release !== undefined && !isUndone && decodeReply(reply).kind === 'done') this.#parts = release.after();
    if (late.length === 0 && !isUndone) return { reply, notices: notices.length === 0 ? NO_NOTICES : notices };
    const reported = late.map((value) => ({
      player: 0,
      push: LATE_PUSH,
      value: { ...value, group: this.#here.number },
    }));
    const own = isUndone && !waitsForRows(reply) ? refusal('too-many-outstanding', index) : reply;
    return { reply: own, notices: [...notices, ...reported], late: [...late], isUndone };
  }

  dueMs(lastMs: number): number | undefined {
    // A shard that has gone back must run no timer before it knows that.
    return (this.settings.dueToggle ?? this.#division.lossOpening()) === undefined
      ? this.#reads.dueMs(lastMs)
      : undefined;
  }

  query(request: Uint8Array, index: number, timeMs: number): Uint8Array {
    this.#division.follow();
    return this.#reads.answer(request, index, timeMs);
  }

  snapshot(): Uint8Array {
    const parts = this.#parts.save();
    const head = this.#savedHead();
    return head === undefined ? parts : new ByteWriter().raw(head).raw(parts).finish();
  }

  *slices(): Slices {
    const head = this.#savedHead();
    const saved = this.#scopes.all.map((scope) => scope.saving());
    const states = new Map<RunningFeature, readonly Uint8Array[]>();
    try {
      const parts = yield* this.#parts.slices((part, bytes) => states.set(part, bytes));
      for (const notify of saved) notify(states);
      return head === undefined ? parts : [head, ...parts];
    } catch (error) {
      const consequence = 'The log goes on without checkpoints, so its files and memory grow';
      if (error instanceof UnsavedError)
        this.#failed({ log: this.#here.name, at: error.at, cause: error.cause, consequence });
      throw error;
    }
  }

  #savedHead(): Uint8Array | undefined {
    return savedHead({ ...this.settings.saved(), faults: this.#faults, moves: [...this.moves.all.values()] });
  }

  restore(snapshot: Uint8Array): void {
    atOnce(this.restoreInSlices(snapshot));
  }

  *restoreInSlices(snapshot: Uint8Array): Loading<undefined> {
    const { faults, moves, bytes, ...saved } = headOf(snapshot);
    this.#loading?.(saved.raised.revision);
    const places = new Map<RunningFeature, readonly [number, number]>();
    const parts = yield* RunningFeatures.load(bytes, this.#rules, this.#here.number, (part, ...place) => {
      places.set(part, place);
    });
    this.settings.restore(saved);
    this.#faults = faults;
    for (const [at, againMs] of faults.overdue) this.#rules.overdue?.(at, againMs);
    this.moves.replace(moves);
    this.#parts = parts;
    this.#scopes = new LogScopes(parts.all);
    for (const scope of this.#scopes.all) scope.replaced(statesOf(scope, bytes, places));
    this.#settle();
    return undefined;
  }

  #keepBooks({ command, index: order, timeMs }: Step): void {
    this.#scopes.takeReports(this.#factsBefore, this.#factsFailed);
    this.#factsBefore = NO_FACTS;
    const { moves, facts } = this.#scopes;
    if (moves.length === 0 && facts.length === 0) return;
    const atMs = this.#division.bookedMs(timeMs);
    const { call, player, commandId, shares } = this.#work.effects.attribution.of(command, moves.length);
    // Nearly every entry writes a line, so the usual ones are made without spreads.
    const line: AuditLine =
      facts.length === 0
        ? { order, atMs, call, player, commandId, moves }
        : { order, atMs, call, player, commandId, moves, facts };
    this.#auditLog(shares === undefined ? line : { ...line, shares });
  }

  /** Answers a command that no feature has. */
  #answerItself(command: CommandEnvelope | undefined, { order, atMs }: Pick<AuditLine, 'order' | 'atMs'>): Uint8Array {
    if (command === undefined) return refusal('unreadable-command', order);
    if (command.call === NEW_SECRET) return this.settings.takeSecret(command, { order, atMs });
    if (command.call === ARRIVED.name) return this.#takeArrivals(command, order);
    if (command.call === REWOUND && this.settings.rewinds.atMs > 0) return valueReply(nothing, done(null), order);
    const isChange = [RULES_CHANGE, RULES_STEP, RULES_JOIN].includes(command.call);
    return isChange ? this.#change.apply(command, order, atMs) : refusal('unknown-call', order);
  }

  #takeArrivals(command: CommandEnvelope, order: number): Uint8Array {
    if (!mayCommand('service', command)) return refusal('not-allowed', order);
    const arrived = argsOf(ARRIVED.shape.args, command.args);
    if (arrived instanceof InvalidInputError) return refusal('invalid-input', order, arrived.message);
    this.moves.arrived(arrived);
    return valueReply(ARRIVED.shape.value, done(null), order);
  }

  #knownSanctions(): SanctionList | undefined {
    const list = this.#sanctions?.state as SanctionList | undefined;
    return list === undefined || list.count() === 0 ? undefined : list;
  }

  #settle(): void {
    this.settings.settle();
    this.#sanctions = this.#parts.all.find(({ feature }) => feature.name === SANCTIONS && !isOwnFeature(feature));
    this.space.settle();
    this.#division.settle(this.#work.means);
    this.#code = studioCodeOf(this.featureVersions);
    this.#own = this.#code === '' ? undefined : this.#rules.allBy?.(this.#code);
    const { crossedAtMs } = this.settings;
    for (const { state } of this.#parts.all) if (state instanceof SagaStates) state.knows(this.#rules, crossedAtMs);
    this.goal.settle();
  }

  #commandIn(bytes: Uint8Array): CommandEnvelope | undefined {
    return this.#read?.bytes === bytes ? this.#read.command : readable(bytes, decodeCommand);
  }
}
