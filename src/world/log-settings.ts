// Keeps the settings that decide a log's entries: its revision, memory budget, players' shares, rewinds and secret.
//
// `feature-machine.ts` has one. Only an entry or a snapshot changes a setting, so all copies agree. If the world wants
// another value, this file makes the command that the leader appends.
import { done, InvalidInputError } from '../base/errors.ts';
import { KEY_BYTES } from '../base/keyed-hash.ts';
import { type SessionLimits, WIDE_LIMITS } from '../protocols/sessions.ts';
import { unlessUnsaved } from '../base/slices.ts';
import { type CommandEnvelope, decodeCommand } from '../wire/calls/command.ts';
import type { AuditLine } from '../wire/staff/audit-log.ts';
import { nothing } from '../wire/schema.ts';
import { changeRules, type FeatureRegistry, type KnownRewind } from './core/feature-versions.ts';
import type { Surroundings } from './core/feature.ts';
import { type LogSecret, newSecret, SecretOffer } from './core/chance.ts';
import { LogScopes } from './core/log-scopes.ts';
import { RunningFeatures } from './core/running-features.ts';
import {
  FIRST_KEPT_REVISION,
  NOT_RAISED,
  type RaisedRevision,
  reviseTo,
  REVISION,
  revisionHas,
  revisionRaisedBy,
} from './core/revision.ts';
import { argsOf, mayCommand, readable, refusal, valueReply } from './core/replies.ts';
import type { Step } from './core/rollback-scope.ts';
import { limitsBy } from './built-in/rule-marks.ts';
import { BYTES_MAX } from '../base/rule-memory.ts';
import {
  memoryBudgetCommand,
  memoryBudgetIn,
  SET_MEMORY_BUDGET,
  SET_SHORTAGE,
  shortageCommand,
  shortageIn,
} from './core/memory-budget.ts';
import { longAnswerBytesMax } from './core/long-answers.ts';
import { SkippedRules, TOGGLE_RULES } from './core/skipped-rules.ts';
import type { HomeRegistry } from './homes/home-rules.ts';
import {
  afterRewind,
  givesNumbers,
  NO_REWINDS,
  rewindCommand,
  rewindIn,
  skipLostEvents,
  REWOUND,
  skipsRowIds,
} from './rewinds/lost-numbers.ts';
import { LogDivision } from './log-division.ts';
import { PlayerShares } from './tables/player-shares.ts';
import type { LogHead } from './snapshot-head.ts';

export interface LogSettingsOptions {
  readonly rules: FeatureRegistry;
  readonly here: Surroundings;
  readonly division: LogDivision;
  readonly skipped: SkippedRules;
  readonly parts: () => RunningFeatures;
  readonly scopes: () => LogScopes;
  /** Hears that an entry has raised the revision. */
  readonly raised: () => void;
}

type SavedSettings = Omit<LogHead, 'faults' | 'moves'>;

/** Other classes read its fields for each entry, but only this class writes them. */
export class LogSettings {
  /** The higher of the founding revision and the raised one. */
  revision: number;
  ruleBytesMax: number = BYTES_MAX;
  shares: PlayerShares = new PlayerShares();
  rewinds: LogHead['rewinds'] = NO_REWINDS;
  secret: LogSecret | undefined;
  /** `settle` and `#setRevision` keep it up to date. */
  sessionLimits: SessionLimits = WIDE_LIMITS;
  readonly #o: LogSettingsOptions;
  readonly #foundingRevision: number;
  #raised: RaisedRevision = NOT_RAISED;
  readonly #offer: SecretOffer;
  /** Whether any feature draws chance. */
  #drawsChance = false;

  constructor(options: LogSettingsOptions, { foundingRevision = REVISION, entropy }: HomeRegistry) {
    this.#o = options;
    this.#foundingRevision = foundingRevision;
    this.revision = foundingRevision;
    this.#offer = new SecretOffer(entropy);
  }

  /** Call it when the log has other features. */
  settle(): void {
    const { all } = this.#o.parts();
    this.sessionLimits = limitsBy(all, this.revision);
    this.#drawsChance = all.some(({ feature }) => feature.drawsChance === true);
  }

  saved(): SavedSettings {
    const { ruleBytesMax, rewinds, secret, shares } = this;
    return { raised: this.#raised, ruleBytesMax, rewinds, secret, shares };
  }

  restore({ raised, ruleBytesMax, rewinds, secret, shares }: SavedSettings): void {
    this.#setRevision(raised);
    this.ruleBytesMax = ruleBytesMax;
    this.rewinds = rewinds;
    this.secret = secret;
    this.shares = shares;
  }

  get boundsRules(): boolean {
    return revisionHas(this.revision, 'bounded-rules');
  }

  get hasShares(): boolean {
    return revisionHas(this.revision, 'player-shares');
  }

  get longAnswerBytesMax(): number {
    return this.hasShares ? longAnswerBytesMax(this.ruleBytesMax, this.shares.shortage) : Infinity;
  }

  get #skipsLostKeys(): boolean {
    return revisionHas(this.revision, 'unused-keys');
  }

  /** The time of the entry that brought the log to `FIRST_KEPT_REVISION`, or `Infinity` before it. */
  get crossedAtMs(): number {
    return this.revision < FIRST_KEPT_REVISION ? Infinity : this.#raised.crossedAtMs;
  }

  /** Any entry may run the rule that hangs. So the log takes no other command, and no time, before this one. */
  get dueToggle(): Uint8Array | undefined {
    return this.#o.skipped.dueCommand();
  }

  /** The entry that must come before any other command, if there is one. */
  firstEntry(): Uint8Array | undefined {
    return this.dueToggle ?? this.#dueRevision() ?? this.#lossOpening() ?? this.#dueBudget() ?? this.#dueShortage();
  }

  #dueRevision(): Uint8Array | undefined {
    if (this.revision === REVISION || this.#o.rules.commonRevision === undefined) return undefined;
    const due = this.#o.rules.commonRevision();
    return due > this.revision ? reviseTo(due) : undefined;
  }

  /** The log takes no other command before this one, because it may have lost entries. */
  #lossOpening(): Uint8Array | undefined {
    const [ofWorld, here] = [this.#o.rules.rewind?.(), this.#o.here];
    const isDue = (rewind: KnownRewind | undefined): rewind is KnownRewind =>
      this.#isNews(rewind) && (givesNumbers(this.#o.parts().all, here) || (rewind.isLoss && skipsRowIds(here)));
    if (isDue(ofWorld)) return rewindCommand(ofWorld);
    const forced = this.#o.rules.forcedRewind?.();
    if (isDue(forced) && this.#skipsLostKeys) return rewindCommand(forced);
    return this.#o.division.lossOpening();
  }

  #isNews(rewind: KnownRewind | undefined): rewind is KnownRewind {
    return rewind !== undefined && !this.rewinds.ids.includes(rewind.id);
  }

  #dueBudget(): Uint8Array | undefined {
    const bytes = this.#o.rules.ruleBytesMax?.(this.ruleBytesMax) ?? this.ruleBytesMax;
    return bytes === this.ruleBytesMax || !this.boundsRules ? undefined : memoryBudgetCommand(bytes);
  }

  #dueShortage(): Uint8Array | undefined {
    const shortage = this.#o.rules.shortage?.() ?? this.shares.shortage;
    return shortage === this.shares.shortage || !this.hasShares ? undefined : shortageCommand(shortage);
  }

  /** Returns the command that gives the log a new secret, if one is due. */
  dueSecret(timeMs: number): Uint8Array | undefined {
    return this.#drawsChance ? this.#offer.commandFor(this.secret, timeMs) : undefined;
  }

  /** Players could predict what a command draws before the log has a secret. */
  awaitsSecret(request: Uint8Array): boolean {
    if (!this.#drawsChance || this.secret !== undefined || !this.#offer.isMade) return false;
    const call = readable(request, decodeCommand)?.call ?? '';
    return this.#o.parts().command(call)?.part.feature.drawsChance === true;
  }

  /** Applies a command that changes how later entries are decided. Returns `undefined` for any other command. */
  apply(
    command: CommandEnvelope | undefined,
    bytes: Uint8Array,
    order: number,
    timeMs: number,
  ): Uint8Array | undefined {
    if (command?.call === TOGGLE_RULES) return this.#toggleRules(command, order, timeMs);
    if (command?.call === SET_MEMORY_BUDGET && this.boundsRules) return this.#setBudget(command, order);
    if (command?.call === SET_SHORTAGE && this.hasShares) return this.#setShortage(command, order, timeMs);
    // A former engine may have worked in this entry already, so no timer runs in it.
    const isRaise = this.revision < REVISION && revisionRaisedBy(bytes) === REVISION;
    return isRaise ? this.revise(REVISION, order, timeMs) : undefined;
  }

  /** No timer runs in this entry, because it may precede the record of a rewind. */
  #toggleRules(command: CommandEnvelope, order: number, timeMs: number): Uint8Array {
    return this.#o.skipped.apply(command, timeMs)
      ? valueReply(nothing, done(null), order)
      : refusal('not-allowed', order);
  }

  #setBudget(command: CommandEnvelope, order: number): Uint8Array {
    const bytes = memoryBudgetIn(command);
    if (bytes === undefined) return refusal('not-allowed', order);
    this.ruleBytesMax = bytes;
    // After an exception, a scope would repeat its earlier steps with the new budget.
    this.#restartScopes();
    return valueReply(nothing, done(null), order);
  }

  #setShortage(command: CommandEnvelope, order: number, timeMs: number): Uint8Array {
    const shortage = shortageIn(command);
    if (shortage === undefined) return refusal('not-allowed', order);
    this.shares.setShortage(shortage, timeMs);
    return valueReply(nothing, done(null), order);
  }

  /** Records a rewind, and returns the entry's further work. */
  takeRewind(command: CommandEnvelope | undefined): Step['asked'] {
    const rewind = command?.call === REWOUND ? rewindIn(command) : undefined;
    if (!this.#isNews(rewind)) return undefined;
    this.rewinds = afterRewind(this.rewinds, rewind);
    if (this.#skipsLostKeys) {
      skipLostEvents(this.#o.parts().all, rewind.atMs);
      // After an exception, a scope would repeat its earlier steps without the skip.
      this.#restartScopes();
    }
    return (this.#o.here.shard ?? 0) === 0 ? this.#o.division.workAtRewind(rewind) : undefined;
  }

  /** A log that draws no chance refuses a secret. */
  takeSecret(command: CommandEnvelope, { order, atMs: sinceMs }: Pick<AuditLine, 'order' | 'atMs'>): Uint8Array {
    if (!this.#drawsChance) return refusal('unknown-call', order);
    if (!mayCommand('service', command)) return refusal('not-allowed', order);
    const bytes = argsOf(newSecret.args, command.args);
    if (bytes instanceof InvalidInputError) return refusal('invalid-input', order, bytes.message);
    if (bytes.length !== KEY_BYTES) return refusal('invalid-input', order, `a secret has ${KEY_BYTES} bytes`);
    this.secret = { bytes, sinceMs };
    return valueReply(newSecret.value, done(null), order);
  }

  revise(revision: number, order: number, timeMs: number): Uint8Array {
    const isChanged = revision > this.revision;
    if (isChanged) {
      const { crossedAtMs } = this.#raised;
      this.#setRevision({ revision, crossedAtMs: this.revision < FIRST_KEPT_REVISION ? timeMs : crossedAtMs });
      this.#o.raised();
      // A scope that can't save keeps its older steps. After an exception, it repeats each at its own revision.
      this.#restartScopes();
    }
    return valueReply(changeRules.value, done({ isChanged }), order);
  }

  #setRevision(raised: RaisedRevision): void {
    const { revision } = raised;
    this.#raised = raised;
    this.revision = Math.max(this.#foundingRevision, revision);
    this.sessionLimits = limitsBy(this.#o.parts().all, this.revision);
    this.#o.rules.revised?.(revision);
  }

  #restartScopes(): void {
    for (const scope of this.#o.scopes().all) unlessUnsaved(() => scope.replaced());
  }
}
