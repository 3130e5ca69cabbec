// A rollback scope: features of one log that can change each other's states, and are rolled back together after an exception.
//
// `log-scopes` sorts a log's features into rollback scopes: those that need each other, and those that emit or take
// events, stand in one. An exception costs the work that threw it and nothing else.
// Undo logs take it back, if all states that it can have changed have one (`entry-work.ts`). Otherwise the rollback scope is built
// anew out of the bytes in which its states were saved last and of what it did since. That is what every copy does at a
// start, so all of them come to the same, wherever they begin. Bounded by what drivers save: each checkpoint, hash and
// received state is the next beginning.
import { ByteReader, ByteWriter, copyOf } from '../../base/bytes.ts';
import { InvariantError } from '../../base/errors.ts';
import { atOnce, unlessUnsaved } from '../../base/slices.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import type { RowEdit } from '../../wire/personal.ts';
import { DebtCollector } from './debt-collector.ts';
import { AWAKE, Duties, hasDuties, isAdvanced, isStudios, type WatchedLog } from './duties.ts';
import type { Command, Feature } from './feature.ts';
import { neededBy, type RunningFeature } from './running-features.ts';
import type { SpentShares } from '../tables/player-shares.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { isHandWritten, loadedByHand, savedWhole, takeFacts, type WantedRules } from './hand-written-bytes.ts';

/** Beyond it the states are saved anew after an exception, so that the next one finds less to do again. */
const STEPS_MAX = 1_000;

/** A call of a feature, with where it is. */
export interface LocatedCall<Call> {
  readonly part: RunningFeature;
  readonly call: Call;
}

/** What one entry does in a rollback scope, without the call that threw. */
export interface Step {
  readonly index: number;
  readonly timeMs: number;
  readonly command: CommandEnvelope | undefined;
  /** `undefined` where the entry asks nothing of this rollback scope. */
  readonly asked: LocatedCall<Command> | undefined;
  /** Rows of this rollback scope that the entry edits; `undefined` in nearly all. */
  edits: readonly RowEdit[] | undefined;
  /** The command is answered as faulty and not run. */
  isFaulty: boolean;
  /** Features that are not advanced, by name. */
  idle: ReadonlySet<string>;
  /** The log's revision at that entry. It's `undefined` for a trial, which uses the current one. */
  readonly revision: number | undefined;
  /** The rules with a reduced budget of steps. */
  readonly reduced: ReadonlySet<string>;
  /** The players who have used up a share. */
  readonly spent: SpentShares;
  /** The time of the last rewind that the log knew at that entry. */
  readonly rewoundMs: number | undefined;
  /** Of the log at that entry: out of it the entry draws its chance. */
  readonly secret: Uint8Array | undefined;
  /** Events of the command that are taken to no effect, counted from 1. */
  lost: ReadonlySet<number>;
  /** Features whose `after` is left out, by name; `undefined` in nearly all. */
  unfinished: ReadonlySet<string> | undefined;
}

/** A scope keeps its log up to date through this. */
export interface ScopeOwner {
  /** How many undo logs of all scopes have changes that aren't committed. */
  changedLogs: number;
  /** The entry has visited this feature, which may have moves and facts now. */
  list(duties: Duties): void;
  /** The `wakeMs` of a scope has changed. */
  rescheduled(): void;
}

export type SavedStates = ReadonlyMap<RunningFeature, readonly Uint8Array[]>;

export class RollbackScope {
  readonly parts: readonly RunningFeature[];
  /** Whether a studio's feature is among the features. Pushes and events are then checked before they leave. */
  readonly hasStudioCode: boolean;
  /** Whether an exception may be undone by reloading the states: a feature can change some without an undo log. */
  readonly isReloaded: boolean;
  readonly duties: readonly Duties[];
  /** The features with due work, with an `after`, and with moves. */
  readonly advanced: readonly Duties[];
  readonly finishing: readonly Duties[];
  readonly moving: readonly RunningFeature[];
  /** It's `undefined` unless a feature keeps debts. */
  readonly debts: DebtCollector | undefined;
  /** The earliest `wakeMs` of its features. */
  wakeMs: number = AWAKE;
  /** How many of its undo logs have changed since the last commit. They stand first in `#changed`. */
  changedCount = 0;
  readonly #changed: WatchedLog[] = [];
  /** The undo logs of its states, each once. Others take their place in `goBack`. */
  #watched: readonly WatchedLog[] = [];
  /** No undo log notes changes of these features, so each step reviews them. */
  #unwatched: readonly Duties[] = [];
  readonly #owner: ScopeOwner;
  readonly #hasDueWork: boolean;
  readonly #undone: ReadonlySet<string>;
  readonly #rolledBack: ReadonlySet<string>;
  /** What was never saved is as it was created. */
  #saved: SavedStates = new Map();
  readonly #since: Step[] = [];

  /** The scope has the `members` among the features of its log. */
  constructor(ofLog: readonly RunningFeature[], members: ReadonlySet<RunningFeature>, owner: ScopeOwner) {
    const parts = ofLog.filter((part) => members.has(part));
    this.parts = parts;
    this.#owner = owner;
    this.hasStudioCode = parts.some(({ feature }) => isStudios(feature));
    this.#hasDueWork = parts.some(({ feature }) => feature.advance.length > 0);
    this.#undone = withUndoLogs(parts, (feature) => feature.undoLog);
    this.#rolledBack = withUndoLogs(parts, anyUndoLog);
    this.isReloaded = parts.some(({ feature }) => !this.#rolledBack.has(feature.name));
    this.duties = parts
      .filter(({ feature }) => hasDuties(feature))
      .map((part) => new Duties(part, ofLog.indexOf(part), this.#rolledBack.has(part.feature.name)));
    this.advanced = this.duties.filter(({ part }) => isAdvanced(part.feature));
    this.finishing = this.duties.filter(({ part }) => part.feature.after !== undefined);
    this.moving = parts.filter(({ feature }) => (feature.moved ?? feature.movesSoFar) !== undefined);
    this.debts = DebtCollector.of(parts);
    this.#watch();
  }

  /** Whether undo logs take back all that this feature can change. Previews and the rule for held goods depend on it. */
  isUndone({ name }: Feature): boolean {
    return this.#undone.has(name);
  }

  /** The same after an exception, where a `faultUndoLog` counts too. */
  isRolledBack({ name }: Feature): boolean {
    return !this.isReloaded || this.#rolledBack.has(name);
  }

  /** It is part of the states from now on. */
  did(step: Step): void {
    const count = this.changedCount;
    this.#commit();
    const wasDue = this.wakeMs <= step.timeMs;
    if (wasDue) this.#reviewDue(step.timeMs);
    let isMoved = wasDue;
    for (let at = 0; at < count; at++) isMoved = this.#review((this.#changed[at] as WatchedLog).duties) || isMoved;
    if (this.#unwatched.length > 0) isMoved = this.#review(this.#unwatched) || isMoved;
    if (isMoved) this.#reschedule();
    if (!this.isReloaded) return;
    // A studio's `advance(...args)` has no length, but may have work.
    const mayHaveAdvanced = this.#hasDueWork || this.advanced.length > 0;
    if (step.asked !== undefined || step.edits !== undefined || mayHaveAdvanced) this.#since.push(step);
  }

  /** Marks this moment in the undo logs that have changed. `undo` takes the others back to their last commit. */
  marks(): readonly number[] {
    const marks = new Array<number>(this.changedCount);
    for (let at = 0; at < marks.length; at++) marks[at] = (this.#changed[at] as WatchedLog).undoLog.mark();
    return marks;
  }

  undo(marks: readonly number[]): void {
    if (this.changedCount === 0) return;
    for (let at = 0; at < this.#watched.length; at++) {
      const { undoLog, changedAt } = this.#watched[at] as WatchedLog;
      if (changedAt >= 0) undoLog.undo(changedAt < marks.length ? marks[changedAt] : 0);
    }
  }

  /** Counts the changes since the last commit. */
  get changeCount(): number {
    let count = 0;
    for (let at = 0; at < this.changedCount; at++) count += (this.#changed[at] as WatchedLog).undoLog.size;
    return count;
  }

  /** Whether an exception has interrupted a change. */
  get isTorn(): boolean {
    for (let at = 0; at < this.changedCount; at++) if ((this.#changed[at] as WatchedLog).undoLog.isTorn) return true;
    return false;
  }

  /** The states are being saved as they are now; the answer is to be called with their bytes. */
  saving(): (states: SavedStates) => void {
    const [before, count] = [this.#saved, this.#since.length];
    return (states) => {
      // Other states may have taken their place meanwhile, or been saved later than these.
      if (this.#saved !== before) return;
      this.#keep(states);
      this.#since.splice(0, count);
    };
  }

  /** The states are others from now on: those of these bytes, or what they are saved as now. */
  replaced(states: SavedStates = this.#savedNow()): void {
    this.#keep(states);
    this.#since.length = 0;
  }

  /** Makes all states what they were after the last step that it did; `again` does one. */
  goBack(rules: WantedRules, again: (step: Step) => void): void {
    const states = new Map<string, unknown>();
    for (const part of this.parts) {
      const { feature } = part;
      const saved = this.#saved.get(part);
      const needed = neededBy(feature, states);
      const load = (code: Feature) => code.load(readerOf(saved ?? []), needed);
      const bytes = (saved ?? []).reduce((sum, piece) => sum + piece.length, 0);
      if (saved === undefined) part.state = feature.create(needed);
      else part.state = atOnce(isHandWritten(feature) ? loadedByHand(feature, rules, bytes, load) : load(feature));
      states.set(feature.name, part.state);
    }
    this.#watch();
    for (const step of this.#since) {
      try {
        again(step);
        this.#commit();
      } catch (cause) {
        throw new InvariantError(`what entry ${step.index} did can be done again`, { cause });
      }
    }
    if (this.#since.length > STEPS_MAX) unlessUnsaved(() => this.replaced());
  }

  /** Discards the moves and rows of repeated steps. The audit log and the checksums have them already. */
  dropReports(): void {
    for (const part of this.parts) {
      part.feature.moves?.(part.state);
      takeFacts(part, () => {});
    }
  }

  /** Stops hearing of changes in the undo logs. */
  unwatch(): void {
    for (const { undoLog } of this.#watched) undoLog.onFirstChange = undefined;
    this.#owner.changedLogs -= this.changedCount;
    this.changedCount = 0;
  }

  /** Commits the undo logs of the present states, and watches them. Every feature is awake until the next step is done. */
  #watch(): void {
    this.unwatch();
    const logs = new Map<UndoLog, WatchedLog>();
    for (const part of this.parts) {
      const undoLog = undoLogOf(part);
      if (undoLog !== undefined && !logs.has(undoLog)) logs.set(undoLog, { undoLog, duties: [], changedAt: -1 });
    }
    this.#watched = [...logs.values()];
    for (const watched of this.#watched) {
      watched.undoLog.commit();
      watched.undoLog.onFirstChange = () => this.#noteChange(watched);
    }
    for (const duties of this.duties) {
      const undoLog = duties.promisesIdle ? undoLogOf(duties.part) : undefined;
      duties.wakeMs = AWAKE;
      duties.watched = undoLog && logs.get(undoLog);
      duties.watched?.duties.push(duties);
    }
    this.#unwatched = this.duties.filter(({ watched }) => watched === undefined);
    this.wakeMs = AWAKE;
  }

  /** It calls nothing, so a full stack can't interrupt it. */
  #noteChange(watched: WatchedLog): void {
    if (watched.changedAt >= 0) return;
    watched.changedAt = this.changedCount++;
    this.#changed[watched.changedAt] = watched;
    this.#owner.changedLogs += 1;
  }

  /** Keeps all changes until now. */
  #commit(): void {
    for (let at = 0; at < this.changedCount; at++) {
      const watched = this.#changed[at] as WatchedLog;
      watched.undoLog.commit();
      watched.changedAt = -1;
    }
    this.#owner.changedLogs -= this.changedCount;
    this.changedCount = 0;
  }

  /** Lists and reviews features that the step has visited. Returns whether a `wakeMs` has changed. */
  #review(visited: readonly Duties[]): boolean {
    let isMoved = false;
    for (let at = 0; at < visited.length; at++) {
      const duties = visited[at] as Duties;
      if (!duties.isListed) this.#owner.list(duties);
      if (duties.review()) isMoved = true;
    }
    return isMoved;
  }

  #reviewDue(timeMs: number): void {
    for (let at = 0; at < this.duties.length; at++) {
      const duties = this.duties[at] as Duties;
      if (duties.wakeMs > timeMs || duties.watched === undefined) continue;
      if (!duties.isListed) this.#owner.list(duties);
      duties.review();
    }
  }

  #reschedule(): void {
    let wakeMs = Infinity;
    for (let at = 0; at < this.duties.length; at++) wakeMs = Math.min(wakeMs, (this.duties[at] as Duties).wakeMs);
    this.wakeMs = wakeMs;
    this.#owner.rescheduled();
  }

  #savedNow(): SavedStates {
    if (!this.isReloaded) return new Map();
    return new Map(this.parts.map((part) => [part, [savedWhole(part)]]));
  }

  /** Nothing of other rollback scopes, and nothing at all where no state is reloaded. */
  #keep(states: SavedStates): void {
    if (this.isReloaded) this.#saved = new Map(this.parts.map((part) => [part, states.get(part) ?? []]));
  }
}

function readerOf(parts: readonly Uint8Array[]): ByteReader {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return new ByteReader(only);
  const writer = new ByteWriter(parts.reduce((sum, { length }) => sum + length, 0));
  for (const part of parts) writer.raw(part);
  return new ByteReader(writer.finish());
}

function undoLogOf({ feature, state }: RunningFeature): UndoLog | undefined {
  return feature.undoLog?.(state) ?? feature.faultUndoLog?.(state);
}

function anyUndoLog(feature: Feature): unknown {
  return feature.undoLog ?? feature.faultUndoLog;
}

/** Features with an undo log, if all that they need have one, too. */
function withUndoLogs(parts: readonly RunningFeature[], hookOf: (feature: Feature) => unknown): ReadonlySet<string> {
  const undone = new Set<string>();
  for (const { feature } of parts) {
    if (hookOf(feature) !== undefined && feature.needs.every((needed) => undone.has(needed))) undone.add(feature.name);
  }
  return undone;
}

/** Copies: views would keep the states of all features. Nothing where nothing is undone. */
export function statesOf(
  { parts, isReloaded }: RollbackScope,
  bytes: Uint8Array,
  places: ReadonlyMap<RunningFeature, readonly [number, number]>,
): SavedStates {
  const states = new Map<RunningFeature, readonly Uint8Array[]>();
  for (const part of isReloaded ? parts : []) {
    const [from, to] = places.get(part) ?? [0, 0];
    states.set(part, [copyOf(bytes, from, to)]);
  }
  return states;
}
