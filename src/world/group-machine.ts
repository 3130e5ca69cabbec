// Assembles the state machine of one log, a group's or a region's: its sessions, its features and their events.
//
// A node makes one for each copy of a log, and the log drives it. Every command gets an answer. The machine refuses
// one that is unreadable, unknown or from the wrong caller, and one whose feature throws.
// A snapshot has the sessions, then the head of `snapshot-head.ts`, then the features of `running-features.ts`.
import { ByteWriter } from '../base/bytes.ts';
import { done, InvalidInputError, rejected } from '../base/errors.ts';
import { KEY_BYTES } from '../base/keyed-hash.ts';
import {
  exactlyOnce,
  OUTSTANDING_MAX,
  type SessionLimits,
  type SessionMachine,
  WIDE_LIMITS,
} from '../protocols/sessions.ts';
import { atOnce, type Loading, type Slices, unlessUnsaved, UnsavedError } from '../base/slices.ts';
import type { Applied, AppliedEntry, StateMachine } from '../protocols/state-machine.ts';
import {
  type CommandEnvelope,
  type CommandHead,
  decodeCommand,
  decodeCommandHead,
  decodeReply,
  SERVICE_OUTSTANDING_MAX,
  SERVICE_SESSIONS,
} from '../wire/calls/command.ts';
import type { AuditLine, Fact } from '../wire/staff/audit-log.ts';
import { RELEASE_GOODS } from '../wire/economy/held-goods.ts';
import { LATE_PUSH } from '../wire/economy/journeys.ts';
import { editRows } from '../wire/personal.ts';
import { SANCTIONS } from '../wire/staff/sanction-calls.ts';
import { isTextOfJson, nothing } from '../wire/schema.ts';
import {
  areSameVersions,
  changeRules,
  type FeatureRegistry,
  type FeatureVersions,
  type KnownRewind,
  isSameRule,
  isStudiosCode,
  onlyThese,
  RULES_CHANGE,
  studioCodeOf,
  RULES_JOIN,
  RULES_STEP,
} from './core/feature-versions.ts';
import { isOwnFeature } from './core/stock-mark.ts';
import { EntryWork, type EntryWorkOptions, type Fault } from './core/entry-work.ts';
import { Faults, throwIfStock } from './core/faults.ts';
import { FeatureReads } from './feature-reads.ts';
import type { Feature, Surroundings } from './core/feature.ts';
import { type LogSecret, NEW_SECRET, newSecret, SecretOffer } from './core/chance.ts';
import { rulesAskedBy, wantedOf } from './built-in/joined-features.ts';
import type { FeaturesService } from './core/log-features.ts';
import { LogScopes } from './core/log-scopes.ts';
import { checkMapEdits, noteMapEdits } from './maps/map-edits.ts';
import { type RunningFeature, RunningFeatures, RulesRefused } from './core/running-features.ts';
import { editsIn, editRow, holderOf } from './personal/edit-rows.ts';
import { finishEdits } from './personal/retired-rows.ts';
import { releaseIn } from './changes/removed-goods.ts';
import { checkStockChange, takenOverBy } from './changes/removed-stock.ts';
import {
  FIRST_KEPT_REVISION,
  NOT_RAISED,
  type RaisedRevision,
  reviseTo,
  REVISION,
  revisionHas,
  revisionIn,
  revisionRaisedBy,
  type RevisionService,
} from './core/revision.ts';
import { Crossing } from './crossing.ts';
import type { LogEngines } from './former-log.ts';
import type { VersionedMachine } from './versioned-machine.ts';
import { SagaStates } from './sagas/saga-states.ts';
import type { SanctionList } from './core/sanctions.ts';
import { argsOf, mayCommand, readable, refusal, valueReply } from './core/replies.ts';
import { waitsForRows } from '../wire/calls/under-way.ts';
import { SpaceRules } from './space-rules.ts';
import { shownNotice } from './hooks/shown-rows.ts';
import { statesOf, type Step } from './core/rollback-scope.ts';
import { limitsBy, withMarkFeatures, withWideLimits } from './built-in/rule-marks.ts';
import { beginRun, endRun, enterCall, markCode } from '../base/running-rule.ts';
import { BYTES_MAX, enterLogBudget, leaveLogBudget } from '../base/rule-memory.ts';
import {
  memoryBudgetCommand,
  memoryBudgetIn,
  SET_MEMORY_BUDGET,
  SET_SHORTAGE,
  shortageCommand,
  shortageIn,
} from './core/memory-budget.ts';
import { longAnswerBytesMax, orderOfReply, withoutValue } from './core/long-answers.ts';
import { SkippedRules, TOGGLE_RULES } from './core/skipped-rules.ts';
import type { HomeRegistry } from './homes/home-rules.ts';
import { savedHead, headOf } from './snapshot-head.ts';
import type { SanctionsService } from './core/player-status.ts';
import { noteAllFacts, savedWhole, takeFacts } from './core/hand-written-bytes.ts';
import { ARRIVED } from '../wire/space/moves.ts';
import type { MovesService } from './core/entry-moves.ts';
import type { LastMoves } from './space/last-moves.ts';
import {
  afterRewind,
  givesNumbers,
  NO_REWINDS,
  rewindCommand,
  rewindIn,
  skipLostEvents,
  REWOUND,
  skipsRowIds,
  type RewindService,
} from './rewinds/lost-numbers.ts';
import { checkReachableBags } from './changes/reachable-bags.ts';
import { LogDivision } from './log-division.ts';
import { foundedFeatures, NextFeatures } from './changes/next-features.ts';
import { RulesGoal } from './rules-goal.ts';
import type { DivisionService } from './core/event-division.ts';
import type { ZonesService } from './division/zone-guard.ts';
import type { HomesService } from './division/home-hooks.ts';
import type { SharesService } from './core/share-service.ts';
import { PlayerShares } from './tables/player-shares.ts';
import { withServices } from './core/engine-services.ts';

export type { VersionedMachine } from './versioned-machine.ts';

const NO_EVENTS: ReadonlySet<number> = new Set();
const NO_FACTS: readonly Fact[] = [];
const NO_NOTICES: Applied['notices'] = [];

/** The surroundings of a log that no other log can reach. Its events go nowhere. */
const ALONE: Surroundings = {
  number: 0,
  name: 'alone',
  otherRegions: [],
  homeOf: () => undefined,
};

/**
 * List each feature after those that it needs. `failed` hears of each exception of a feature, and again in a
 * replay. Without `failed`, a bug in BlueMarble is thrown to the caller.
 */
export function createGroupMachine(
  features: readonly Feature[],
  here: Surroundings = ALONE,
  failed: (fault: Fault) => void = throwIfStock,
): StateMachine {
  return createVersionedMachine(onlyThese(features), here, failed).machine;
}

/** Makes the machine of a log whose features may change. `auditLog` hears of each entry's moves, and again in a replay. */
export function createVersionedMachine(
  rules: LogRegistry,
  here: Surroundings,
  failed: (fault: Fault) => void = () => {},
  auditLog: (line: AuditLine) => void = () => {},
): VersionedMachine {
  const { engines, commonRevision, awaitsNodes } = rules;
  const create = (loading?: FeatureMachineOptions['loading']): VersionedMachine =>
    createOwnMachine({ rules, here, failed, auditLog, loading });
  if (engines === undefined) return create();
  return new Crossing({ engines, commonRevision, awaitsNodes, create, log: here.number, failed, auditLog }).versioned;
}

export interface LogRegistry extends HomeRegistry {
  /** It's absent in a world without a folder. This engine then decides all entries. */
  readonly engines?: LogEngines | undefined;
  /** See `CrossingOptions`. */
  readonly awaitsNodes?: () => void;
}

function createOwnMachine(options: Omit<FeatureMachineOptions, 'sessions'>): VersionedMachine {
  const { rules } = options;
  const inner: FeatureMachine = new FeatureMachine({ ...options, sessions: () => machine });
  const machine = exactlyOnce(inner, {
    head: (command) => inner.headOf(command),
    recall: (reply, entry) => inner.recall(reply, entry),
    refuse: (reason, entry) => refusal(reason, entry.index),
    outstandingMax: (session) => (session < SERVICE_SESSIONS ? OUTSTANDING_MAX : SERVICE_OUTSTANDING_MAX),
    limits: () => inner.sessionLimits,
    hasShares: () => inner.hasShares,
    longAnswers: { bytesMax: () => inner.longAnswerBytesMax, withoutValue, orderOf: orderOfReply },
    widening() {
      const isWide = inner.sessionLimits === WIDE_LIMITS;
      rules.crowded?.(!isWide && rules.mayChange?.() === false);
      return isWide ? undefined : inner.goal.changeTo(withWideLimits(inner.featureVersions));
    },
  });
  return {
    machine,
    featureVersions: () => inner.featureVersions,
    features: () => inner.features,
    revision: () => inner.revision,
    parts: () => inner.parts,
    states: () => inner.states,
    former: () => undefined,
    *firstCommands() {
      for (let command = inner.dueToggle; command !== undefined; command = inner.dueToggle) yield command;
    },
    facts: () => inner.allFacts(),
    space: inner.space,
    moves: inner.moves,
    chores: () => inner.goal.chores(),
  };
}

interface FeatureMachineOptions {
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

class FeatureMachine implements StateMachine {
  readonly #here: Surroundings;
  readonly #rules: FeatureRegistry;
  readonly #auditLog: (line: AuditLine) => void;
  readonly #sessions: () => SessionMachine;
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
  #shares = new PlayerShares();
  #secret: LogSecret | undefined;
  readonly #foundingRevision: number;
  #raised: RaisedRevision = NOT_RAISED;
  /** The higher of the two. */
  #revision: number;
  #ruleBytesMax = BYTES_MAX;
  readonly #offer: SecretOffer;
  /** The digest of the studio's code that decides here. It's empty if none does. */
  #code = '';
  /** Lists all features of that code, also those of other logs. It's `undefined` if no studio's code decides here. */
  #own: readonly Feature[] | undefined;
  /** Whether any feature draws chance. */
  #drawsChance = false;
  readonly space: SpaceRules;
  readonly moves: LastMoves;
  /** `#settle` and `#setRevision` keep it up to date. */
  sessionLimits: SessionLimits = WIDE_LIMITS;
  /** The feature that lists the players' sanctions, if the log has it. */
  #sanctions: RunningFeature | undefined;
  /** The time of the last entry. */
  #timeMs = 0;
  /** The position of the last entry that this process has applied. */
  #index = 0;
  #rewinds = NO_REWINDS;
  readonly goal: RulesGoal;
  /** The facts that the entry reports before those of its features, such as rows that former rules have changed. */
  #factsBefore = NO_FACTS;
  /** The command that `headOf` has decoded last. `apply` needs it again. */
  #read: { readonly bytes: Uint8Array; readonly command: CommandEnvelope | undefined } | undefined;

  constructor({ rules, here, failed, auditLog, sessions, loading }: FeatureMachineOptions) {
    this.#loading = loading;
    this.#sessions = sessions;
    this.#failed = failed;
    this.#skipped = new SkippedRules(here.number, rules.skips?.() ?? [], () => this.#faults);
    this.#auditLog = auditLog;
    this.#division = new LogDivision(rules, () => this.#parts);
    this.space = new SpaceRules(() => this.#parts, this.#division.zones, this.#division);
    const [events, faults] = [() => this.#parts.events, () => this.#faults];
    const command: EntryWorkOptions['command'] = (name) => this.#parts.command(name);
    // What the world has by now, copies learn at different entries.
    const homeOf: Surroundings['homeOf'] = (feature, own = this.#own) => here.homeOf(feature, own);
    this.#foundingRevision = rules.foundingRevision ?? REVISION;
    this.#revision = this.#foundingRevision;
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
    this.goal = new RulesGoal({
      rules: this.#rules,
      parts,
      division: this.#division,
      skipped: this.#skipped,
      revision: () => this.#revision,
    });
    this.#offer = new SecretOffer(rules.entropy);
    this.#parts = foundedFeatures(this.#rules, here.number);
    this.#scopes = LogScopes.founded(this.#parts.all);
    this.#settle();
    let { wanted } = rules;
    rules.watchSkips?.(() => this.#skipped.learn(rules.skips?.() ?? []));
    rules.watch?.(() => {
      if (this.goal.isRefused && rules.wanted !== wanted) this.goal.offers += 1;
      ({ wanted } = rules);
      this.#settle();
    });
  }

  #services(): EngineServices {
    return {
      revision: () => this.#work.repeatedRevision ?? this.#revision,
      features: () => this.#parts.all,
      sanctions: () => this.#work.sanctions(),
      moves: () => this.#work.moves,
      shares: () => this.#work.shares,
      rewoundMs: () => this.#work.repeatedRewindMs ?? this.#rewinds.atMs,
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

  get revision(): number {
    return this.#revision;
  }

  /** Any entry may run the rule that hangs. So the log takes no other command, and no time, before this one. */
  get dueToggle(): Uint8Array | undefined {
    return this.#skipped.dueCommand();
  }

  /** The entry that must come before any other command, if there is one. */
  #firstEntry(): Uint8Array | undefined {
    return this.dueToggle ?? this.#dueRevision() ?? this.#lossOpening() ?? this.#dueBudget() ?? this.#dueShortage();
  }

  get #boundsRules(): boolean {
    return revisionHas(this.#revision, 'bounded-rules');
  }

  #dueBudget(): Uint8Array | undefined {
    const bytes = this.#rules.ruleBytesMax?.(this.#ruleBytesMax) ?? this.#ruleBytesMax;
    return bytes === this.#ruleBytesMax || !this.#boundsRules ? undefined : memoryBudgetCommand(bytes);
  }

  #dueShortage(): Uint8Array | undefined {
    const shortage = this.#rules.shortage?.() ?? this.#shares.shortage;
    return shortage === this.#shares.shortage || !this.hasShares ? undefined : shortageCommand(shortage);
  }

  get hasShares(): boolean {
    return revisionHas(this.#revision, 'player-shares');
  }

  get longAnswerBytesMax(): number {
    return this.hasShares ? longAnswerBytesMax(this.#ruleBytesMax, this.#shares.shortage) : Infinity;
  }

  #dueRevision(): Uint8Array | undefined {
    if (this.#revision === REVISION || this.#rules.commonRevision === undefined) return undefined;
    const due = this.#rules.commonRevision();
    return due > this.#revision ? reviseTo(due) : undefined;
  }

  /** The log takes no other command before this one, because it may have lost entries. */
  #lossOpening(): Uint8Array | undefined {
    const [ofWorld, here] = [this.#rules.rewind?.(), this.#here];
    const isDue = (rewind: KnownRewind | undefined): rewind is KnownRewind =>
      this.#isNews(rewind) && (givesNumbers(this.#parts.all, here) || (rewind.isLoss && skipsRowIds(here)));
    if (isDue(ofWorld)) return rewindCommand(ofWorld);
    const forced = this.#rules.forcedRewind?.();
    if (isDue(forced) && this.#skipsLostKeys) return rewindCommand(forced);
    return this.#division.lossOpening();
  }

  get #skipsLostKeys(): boolean {
    return revisionHas(this.#revision, 'unused-keys');
  }

  #isNews(rewind: KnownRewind | undefined): rewind is KnownRewind {
    return rewind !== undefined && !this.#rewinds.ids.includes(rewind.id);
  }

  /** Records a rewind, and returns the entry's further work. */
  #takeRewind(command: CommandEnvelope | undefined): Step['asked'] {
    const rewind = command?.call === REWOUND ? rewindIn(command) : undefined;
    if (!this.#isNews(rewind)) return undefined;
    this.#rewinds = afterRewind(this.#rewinds, rewind);
    if (this.#skipsLostKeys) {
      skipLostEvents(this.#parts.all, rewind.atMs);
      // After an exception, a scope would repeat its earlier steps without the skip.
      for (const scope of this.#scopes.all) unlessUnsaved(() => scope.replaced());
    }
    return (this.#here.shard ?? 0) === 0 ? this.#division.workAtRewind(rewind) : undefined;
  }

  opening(): Uint8Array | undefined {
    const first = this.#firstEntry();
    if (first !== undefined) return first;
    const ofDivision = this.#division.opening();
    const ofRules = this.goal.nextChange();
    // The wanted rules come first, because the former ones may not fit the division.
    const change = this.goal.isRefused ? (ofDivision ?? ofRules) : (ofRules ?? ofDivision);
    return change ?? (this.#drawsChance ? this.#offer.commandFor(this.#secret, this.#timeMs) : undefined);
  }

  /** Returns whether a request must wait until the log is ready for it. */
  mustWait(request: Uint8Array, kind: 'command' | 'query'): boolean {
    if (kind === 'command' && this.#firstEntry() !== undefined) return true;
    if (kind === 'command' && this.#division.lacksNumbers(this.#index) && (this.#commandIn(request)?.player ?? 0) > 0)
      return true;
    if (this.#division.isPreparing(this.goal.wanted !== undefined && !this.goal.isRefused)) return true;
    if (kind === 'command' && this.#division.isPaused && this.#division.holdsBack(this.#commandIn(request)))
      return true;
    if (this.#drawsChance && this.#secret === undefined && this.#offer.isMade && this.#mayDraw(request, kind))
      return true;
    return this.goal.wanted !== undefined && this.goal.holdsBack(request, kind);
  }

  /** Returns the session of a command that is about to be applied. It decodes the whole command, which `apply` reuses. */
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
    enterLogBudget(this.#ruleBytesMax, !this.#boundsRules);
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
    this.#shares.settle(timeMs);
    if (timeMs >= this.moves.expiresAtMs) this.moves.expire(timeMs);
    const command = this.#commandIn(bytes);
    const setting = this.#changeSetting(command, bytes, index);
    if (setting !== undefined) return { reply: setting, notices: NO_NOTICES };
    const release = command?.call === RELEASE_GOODS ? releaseIn(command, this.#parts, this.#rules) : undefined;
    const wanted = command && editsIn(command);
    const gathering = wanted && this.#division.inPlaceOf(wanted);
    const special = release ?? gathering ?? this.#takeRewind(command);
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
      revision: this.#revision,
      reduced: this.#faults.reducedRules(timeMs),
      spent: this.#shares.spent,
      rewoundMs: this.#rewinds.atMs,
      secret: this.#secret?.bytes,
      lost: NO_EVENTS,
      unfinished: undefined,
    };
    if (this.#division.stopped !== undefined) step.idle = step.idle.union(this.#division.stopped);
    let reply = this.#scopes.apply(this.#work, step, edits) ?? elsewhere;
    enterCall('', 0, 0);
    if (edits !== undefined) {
      const rest = finishEdits(edits, this.#parts, this.#rules, this.#revision);
      [this.#parts, this.#factsBefore] = [rest.parts, rest.facts];
      reply = valueReply(editRows.value, done({ edited: this.#scopes.edited + rest.edited }), index);
    }
    reply ??= this.#answerItself(command, { order: index, atMs: timeMs });
    this.#keepBooks(step);
    const { notices, late, taken, isUndone } = this.#work.effects;
    for (const each of taken) this.#shares.charge(each, timeMs);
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
    return (this.dueToggle ?? this.#division.lossOpening()) === undefined ? this.#reads.dueMs(lastMs) : undefined;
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
    const moves = [...this.moves.all.values()];
    return savedHead({
      raised: this.#raised,
      ruleBytesMax: this.#ruleBytesMax,
      rewinds: this.#rewinds,
      secret: this.#secret,
      faults: this.#faults,
      moves,
      shares: this.#shares,
    });
  }

  restore(snapshot: Uint8Array): void {
    atOnce(this.restoreInSlices(snapshot));
  }

  *restoreInSlices(snapshot: Uint8Array): Loading<undefined> {
    const { raised, ruleBytesMax, rewinds, secret, faults, moves, shares, bytes } = headOf(snapshot);
    this.#loading?.(raised.revision);
    const places = new Map<RunningFeature, readonly [number, number]>();
    const parts = yield* RunningFeatures.load(bytes, this.#rules, this.#here.number, (part, ...place) => {
      places.set(part, place);
    });
    this.#setRevision(raised);
    this.#ruleBytesMax = ruleBytesMax;
    this.#rewinds = rewinds;
    this.#secret = secret;
    this.#faults = faults;
    this.#shares = shares;
    this.moves.replace(moves);
    this.#parts = parts;
    this.#scopes = new LogScopes(parts.all);
    for (const scope of this.#scopes.all) scope.replaced(statesOf(scope, bytes, places));
    this.#settle();
    return undefined;
  }

  /** Players could predict what a command draws before the log has a secret. */
  #mayDraw(request: Uint8Array, kind: 'command' | 'query'): boolean {
    if (kind === 'query') return false;
    const call = readable(request, decodeCommand)?.call ?? '';
    return this.#parts.command(call)?.part.feature.drawsChance === true;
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
    if (command.call === NEW_SECRET) return this.#takeSecret(command, { order, atMs });
    if (command.call === ARRIVED.name) return this.#takeArrivals(command, order);
    if (command.call === REWOUND && this.#rewinds.atMs > 0) return valueReply(nothing, done(null), order);
    const isChange = [RULES_CHANGE, RULES_STEP, RULES_JOIN].includes(command.call);
    return isChange ? this.#change(command, order) : refusal('unknown-call', order);
  }

  /** Applies a command that changes how later entries are decided. Returns `undefined` for any other command. */
  #changeSetting(command: CommandEnvelope | undefined, bytes: Uint8Array, order: number): Uint8Array | undefined {
    if (command?.call === TOGGLE_RULES) return this.#toggleRules(command, order);
    if (command?.call === SET_MEMORY_BUDGET && this.#boundsRules) return this.#setBudget(command, order);
    if (command?.call === SET_SHORTAGE && this.hasShares) return this.#setShortage(command, order);
    // A former engine may have worked in this entry already, so no timer runs in it.
    const isRaise = this.#revision < REVISION && revisionRaisedBy(bytes) === REVISION;
    return isRaise ? this.#revise(REVISION, order) : undefined;
  }

  /** No timer runs in this entry, because it may precede the record of a rewind. */
  #toggleRules(command: CommandEnvelope, order: number): Uint8Array {
    return this.#skipped.apply(command, this.#timeMs)
      ? valueReply(nothing, done(null), order)
      : refusal('not-allowed', order);
  }

  #setBudget(command: CommandEnvelope, order: number): Uint8Array {
    const bytes = memoryBudgetIn(command);
    if (bytes === undefined) return refusal('not-allowed', order);
    this.#ruleBytesMax = bytes;
    // After an exception, a scope would repeat its earlier steps with the new budget.
    for (const scope of this.#scopes.all) unlessUnsaved(() => scope.replaced());
    return valueReply(nothing, done(null), order);
  }

  #setShortage(command: CommandEnvelope, order: number): Uint8Array {
    const shortage = shortageIn(command);
    if (shortage === undefined) return refusal('not-allowed', order);
    this.#shares.setShortage(shortage, this.#timeMs);
    return valueReply(nothing, done(null), order);
  }

  #takeArrivals(command: CommandEnvelope, order: number): Uint8Array {
    if (!mayCommand('service', command)) return refusal('not-allowed', order);
    const arrived = argsOf(ARRIVED.shape.args, command.args);
    if (arrived instanceof InvalidInputError) return refusal('invalid-input', order, arrived.message);
    this.moves.arrived(arrived);
    return valueReply(ARRIVED.shape.value, done(null), order);
  }

  /** A log that draws no chance refuses a secret. */
  #takeSecret(command: CommandEnvelope, { order, atMs: sinceMs }: Pick<AuditLine, 'order' | 'atMs'>): Uint8Array {
    if (!this.#drawsChance) return refusal('unknown-call', order);
    if (!mayCommand('service', command)) return refusal('not-allowed', order);
    const bytes = argsOf(newSecret.args, command.args);
    if (bytes instanceof InvalidInputError) return refusal('invalid-input', order, bytes.message);
    if (bytes.length !== KEY_BYTES) return refusal('invalid-input', order, `a secret has ${KEY_BYTES} bytes`);
    this.#secret = { bytes, sinceMs };
    return valueReply(newSecret.value, done(null), order);
  }

  /** Changes the rules from this entry on. If the log refuses the new rules, those in force stay. */
  #change(command: CommandEnvelope, order: number): Uint8Array {
    if (!mayCommand('service', command)) return refusal('not-allowed', order);
    const to = rulesAskedBy(command, this.featureVersions);
    if (to instanceof InvalidInputError) return refusal('invalid-input', order, to.message);
    const revision = revisionIn(to);
    if (revision !== undefined) return this.#revise(revision, order);
    if (areSameVersions(to, this.featureVersions) || this.#isOutdated(to))
      return valueReply(changeRules.value, done({ isChanged: false }), order);
    const before = this.#parts;
    const change = new NextFeatures(before, to, this.#rules);
    this.#factsBefore = before.factsOfRows();
    try {
      checkStockChange(to, before, this.#rules, this.#here);
      const next = change.build(order, { number: this.#here.number, here: this.#here, revision: this.#revision });
      this.#division.checkChange(before, next);
      checkMapEdits(before, next, this.#rules);
      checkReachableBags(before, next);
      this.#parts = next;
      this.#scopes.close();
      if (revisionHas(this.#revision, 'lasting-places')) noteMapEdits(before, next, this.#rules);
      this.#division.takeChange(before, next, {
        here: this.#here,
        order,
        atMs: this.#timeMs,
        sessions: this.#sessions(),
      });
      this.#scopes = new LogScopes(this.#parts.all);
      this.#scopes.listAll();
      this.#scopes.inheritMoves(before.all);
      for (const scope of this.#scopes.all) scope.replaced();
    } catch (cause) {
      if (!(cause instanceof RulesRefused)) throw cause;
      this.goal.refuse();
      this.#rules.refused?.(cause.message, to);
      // A replay refuses earlier code again, which says nothing about the code that is wanted now.
      if (studioCodeOf(to) !== studioCodeOf(this.goal.next ?? this.featureVersions)) this.#settle();
      return valueReply(changeRules.value, rejected('rules-refused', cause.message), order);
    }
    // The former rules may not have reported these rows to the archive.
    for (const { feature, featureVersion, state } of this.#parts.all) {
      const isKnown =
        before.featureVersions.some((known) => isSameRule(known, featureVersion)) || change.handsOver(feature);
      if (!isKnown && !this.#division.isSummed(feature)) noteAllFacts({ feature, state }, this.#factsFailed);
    }
    const formerCodes = before.featureVersions.filter(isStudiosCode).map(({ code }) => code);
    if (to.some((each) => isStudiosCode(each) && !formerCodes.includes(each.code))) this.#faults.turnAllOn();
    this.#rules.changed?.(order);
    this.#settle();
    const all = this.space.shown();
    if (all !== undefined) this.#work.effects.notices.push(shownNotice(all, true));
    return valueReply(changeRules.value, done({ isChanged: true }), order);
  }

  /**
   * A leader that still replays its log may write a change for an earlier state. Such a change lacks the features that came
   * later, and would delete their states. The leader writes another once it has caught up.
   */
  #isOutdated(to: FeatureVersions): boolean {
    const whole = wantedOf(to, takenOverBy(to, this.#parts, this.#rules), this.featureVersions);
    return whole.slice(to.length).some(({ isAsleep }) => isAsleep);
  }

  #revise(revision: number, order: number): Uint8Array {
    const isChanged = revision > this.#revision;
    if (isChanged) {
      const { crossedAtMs } = this.#raised;
      this.#setRevision({ revision, crossedAtMs: this.#revision < FIRST_KEPT_REVISION ? this.#timeMs : crossedAtMs });
      this.#settle();
      // A scope that can't save keeps its older steps. After an exception, it repeats each at its own revision.
      for (const scope of this.#scopes.all) unlessUnsaved(() => scope.replaced());
    }
    return valueReply(changeRules.value, done({ isChanged }), order);
  }

  #setRevision(raised: RaisedRevision): void {
    const { revision } = raised;
    this.#raised = raised;
    this.#revision = Math.max(this.#foundingRevision, revision);
    this.sessionLimits = limitsBy(this.#parts.all, this.#revision);
    this.#rules.revised?.(revision);
  }

  #knownSanctions(): SanctionList | undefined {
    const list = this.#sanctions?.state as SanctionList | undefined;
    return list === undefined || list.count() === 0 ? undefined : list;
  }

  #settle(): void {
    this.sessionLimits = limitsBy(this.#parts.all, this.#revision);
    this.#sanctions = this.#parts.all.find(({ feature }) => feature.name === SANCTIONS && !isOwnFeature(feature));
    this.#drawsChance = this.#parts.all.some(({ feature }) => feature.drawsChance === true);
    this.space.settle();
    this.#division.settle(this.#work.means);
    this.#code = studioCodeOf(this.featureVersions);
    this.#own = this.#code === '' ? undefined : this.#rules.allBy?.(this.#code);
    const crossedAtMs = this.#revision < FIRST_KEPT_REVISION ? Infinity : this.#raised.crossedAtMs;
    for (const { state } of this.#parts.all) if (state instanceof SagaStates) state.knows(this.#rules, crossedAtMs);
    this.goal.settle();
  }

  #commandIn(bytes: Uint8Array): CommandEnvelope | undefined {
    return this.#read?.bytes === bytes ? this.#read.command : readable(bytes, decodeCommand);
  }
}
