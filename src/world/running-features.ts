// Holds the running features of one log: their code and their states at one position.
//
// `group-machine` has one set of them in force. When the rules change, it goes on
// with the set that `changed` gives. Bytes, format 1: each feature's name, version, length and state, in the
// log's order. Format 2, from the first change of rules on, says of each also whose code decides, since when,
// and whether it is disabled.
import { ByteReader, ByteWriter, readList } from '../base/bytes.ts';
import { CorruptionError, ForeignDataError, InvalidInputError, invariant } from '../base/errors.ts';
import { atOnce, type Loading, type Slices, UnsavedError } from '../base/slices.ts';
import type { Fact } from '../wire/staff/audit-log.ts';
import {
  type FeatureRegistry,
  type FeatureVersion,
  type FeatureVersions,
  isSameRule,
  keepsSkippedEvents,
  RENAMES_FOLLOW,
  SAGAS_KEEP_CODE,
  versionOfFeature,
} from './feature-versions.ts';
import { EVENTS, eventsFeature, type EventState } from './events.ts';
import type { Command, Feature, NeededStates, Query, Surroundings } from './feature.ts';
import { handedOver, isHandedOver, preparations, renewals } from './handed-over.ts';
import { catalogueRefusal, recordCatalogue } from './ledger/catalogue-change.ts';
import { isRevised } from './revision.ts';
import { SagaStates } from './sagas/saga-states.ts';
import { DisabledFeature } from './disabled-feature.ts';
import { callName } from './named-calls.ts';
import { continueBags } from './ledger/bag-changes.ts';
import { isHandWritten, loadedByHand, savedFor, savedSlices, savedWhole, saving } from './hand-written-bytes.ts';
import { hasUniqueKeys } from './sagas/feature.ts';

const NAME_MAX = 64;
const CODE_MAX = 64;

const FOUNDED = 1;
const CHANGED = 2;

/** One feature in its log; a restore replaces the state. */
export interface RunningFeature {
  readonly feature: Feature;
  readonly featureVersion: FeatureVersion;
  /** The place of the log from which on these rules decide; 0: since it began. */
  readonly since: number;
  state: unknown;
}

interface Successor {
  readonly feature: Feature;
  readonly featureVersion: FeatureVersion;
  readonly former: RunningFeature | undefined;
  /** Whether it, or what it works on, has other rules than before. */
  readonly isRenewed: boolean;
}

/** Work that no entry waits for, bit by bit; it may be given up at any time. */
export type Chore = Generator<undefined, undefined>;

/** Why a log keeps the rules that it has: a sentence for whoever wrote the new ones. */
export class RulesRefused extends Error {}

export class RunningFeatures {
  readonly all: readonly RunningFeature[];
  readonly #disabled: readonly DisabledFeature[];
  readonly #commands: ReadonlyMap<string, { readonly part: RunningFeature; readonly call: Command }>;
  readonly #queries: ReadonlyMap<string, { readonly part: RunningFeature; readonly call: Query }>;
  readonly #events: RunningFeature | undefined;
  readonly #isFounded: boolean;
  #savedBytes = 0;

  private constructor(all: readonly RunningFeature[], disabled: readonly DisabledFeature[], isFounded: boolean) {
    this.all = all;
    this.#disabled = disabled;
    this.#isFounded = isFounded;
    this.#events = all.find(({ featureVersion }) => featureVersion.name === EVENTS);
    this.#commands = byName(all, ({ commands }) => commands);
    this.#queries = byName(all, ({ queries }) => queries);
  }

  /** As the log begins. */
  static founded(rules: FeatureRegistry, number: number): RunningFeatures {
    const states = new Map<string, unknown>();
    const parts = rules.founding.map((featureVersion): RunningFeature => {
      const feature = codeOf(featureVersion, rules);
      const state = feature.create(neededBy(feature, states));
      states.set(featureVersion.name, state);
      return { feature, featureVersion, since: 0, state };
    });
    recordCatalogue(parts);
    return new RunningFeatures(withEvents(parts, number, undefined), [], true);
  }

  /** What is in force, enabled or not; the log's own events are no feature of anybody's. */
  get featureVersions(): FeatureVersions {
    const awake = this.all
      .filter(({ featureVersion }) => featureVersion.name !== EVENTS)
      .map(({ featureVersion }) => featureVersion);
    return [...awake, ...this.#disabled.map(({ featureVersion }) => featureVersion)];
  }

  get disabled(): readonly DisabledFeature[] {
    return this.#disabled;
  }

  /** The same features, with another state of one disabled feature. */
  withDisabled(next: DisabledFeature): RunningFeatures {
    const disabled = this.#disabled.map((each) =>
      each.featureVersion.name === next.featureVersion.name ? next : each,
    );
    return new RunningFeatures(this.all, disabled, this.#isFounded);
  }

  /** What the log has emitted and taken. */
  get events(): EventState {
    invariant(this.#events !== undefined, 'a feature that emits events says so');
    return this.#events.state as EventState;
  }

  command(name: string): { readonly part: RunningFeature; readonly call: Command } | undefined {
    return this.#commands.get(name);
  }

  query(name: string): { readonly part: RunningFeature; readonly call: Query } | undefined {
    return this.#queries.get(name);
  }

  /**
   * Returns the features under other rules, from the position `since` on. Both sets share the unchanged features.
   * Throws `RulesRefused`, and then changes nothing.
   */
  changed(
    to: FeatureVersions,
    since: number,
    o: { readonly rules: FeatureRegistry; readonly number: number; readonly here?: Surroundings },
  ): RunningFeatures {
    const states = new Map<string, unknown>();
    const keepsSagas = to.some(({ name }) => name === SAGAS_KEEP_CODE);
    const followsRenames = to.some(({ name }) => name === RENAMES_FOLLOW);
    const successors = this.#successors(to, o.rules);
    const refusal = catalogueRefusal(this.all, successors, o.here);
    if (refusal !== undefined) throw new RulesRefused(refusal);
    const parts = successors.map(({ feature, featureVersion, former, isRenewed }): RunningFeature => {
      const part =
        former === undefined || isRenewed
          ? {
              feature,
              featureVersion,
              since,
              state: this.#stateFor(feature, { former, states, rules: o.rules, keepsSagas, followsRenames }),
            }
          : former;
      states.set(featureVersion.name, part.state);
      return part;
    });
    // The log saves these states right after the change, when it can't refuse any more.
    // Release 0.2.0 took a change without saving a state with an undo log, and its entries must replay.
    for (const part of parts.filter(({ feature }) => isHandWritten(feature)))
      if (part.feature.undoLog === undefined || isRevised(o.here, 'tried-saves')) refusing(() => savedWhole(part));
    const disabled = to.filter(({ isAsleep }) => isAsleep).map((featureVersion) => this.#putToSleep(featureVersion));
    recordCatalogue(parts);
    continueBags(this.all, parts);
    return new RunningFeatures(withEvents(parts, o.number, this.#events), disabled, false);
  }

  /** What can be built before the rules become those, so that the entry that changes them need not. */
  preparations(to: FeatureVersions, rules: FeatureRegistry): readonly Chore[] {
    const states = new Map<string, unknown>();
    const followsRenames = to.some(({ name }) => name === RENAMES_FOLLOW);
    return this.#successors(to, rules).flatMap(({ feature, featureVersion, former, isRenewed }) => {
      const needed = neededBy(feature, states);
      states.set(featureVersion.name, former === undefined || isRenewed ? feature.create(needed) : former.state);
      if (former === undefined) return this.#waking(feature, { needed, states, rules, followsRenames });
      return isRenewed && isHandedOver(former.feature, feature)
        ? preparations(feature, { needed, former, followsRenames })
        : [];
    });
  }

  /** What can be done before a feature returns that was taken out. */
  #waking(
    feature: Feature,
    o: {
      readonly needed: NeededStates;
      readonly states: NeededStates;
      readonly rules: FeatureRegistry;
      readonly followsRenames: boolean;
    },
  ): readonly Chore[] {
    const slept = this.#sleeperOf(feature);
    const before = slept?.codeIn(o.rules);
    if (slept === undefined || before === undefined || !isHandedOver(before, feature)) return [];
    const waking = function* (): Chore {
      const state = yield* slept.load(before, o.states);
      for (const chore of preparations(feature, { ...o, former: { feature: before, state } })) yield* chore;
      return undefined;
    };
    return [waking()];
  }

  /** The feature that has the state of one which had this name, and isn't here any more: it may get its name back. */
  heirOf(name: string): string | undefined {
    const isHere = [...this.all, ...this.#disabled].some(({ featureVersion }) => featureVersion.name === name);
    return isHere ? undefined : this.all.find(({ feature }) => feature.formerly === name)?.featureVersion.name;
  }

  /** Whether a feature of other rules takes over rows from here, also those that waited for its return. */
  handsOver(feature: Feature, to: FeatureVersions, rules: FeatureRegistry): boolean {
    const former =
      this.#successors(to, rules).find((each) => each.feature.name === feature.name)?.former?.feature ??
      this.#sleeperOf(feature)?.codeIn(rules);
    return former !== undefined && isHandedOver(former, feature);
  }

  /** Of features whose rows may go over to others: what has become of them since this was asked last. */
  factsOfRows(): readonly Fact[] {
    return this.all.flatMap(({ feature, state }) =>
      feature.tables === undefined ? [] : (feature.facts?.(state) ?? []),
    );
  }

  /** What a change of rules has left to do. */
  renewals(): readonly Chore[] {
    return this.all.flatMap(renewals);
  }

  save(): Uint8Array {
    const writer = new ByteWriter(this.#savedBytes + 1024);
    this.#saveHead(writer);
    for (const part of this.all) {
      this.#savePartHead(part, writer);
      const lengthAt = writer.length;
      writer.u32(0);
      saving(part.feature, () => part.feature.save(part.state, writer));
      writer.patchU32(lengthAt, writer.length - lengthAt - 4);
    }
    this.#savedBytes = writer.length;
    for (const part of atOnce(this.#sleeping())) writer.raw(part);
    return writer.finish();
  }

  /** `each` gets the bytes of each state. Throws `UnsavedError` only once all other features have thawed their rows. */
  *slices(each: (part: RunningFeature, state: readonly Uint8Array[]) => void = () => {}): Slices {
    const errors: UnsavedError[] = [];
    // All features are frozen, or saved, before anything else happens; then those that are large go on.
    const begun = this.all.map((part) => {
      const work = savedSlices(part, (error) => errors.push(error));
      return { part, work, first: work.next() };
    });
    const head = new ByteWriter();
    this.#saveHead(head);
    const parts = [head.finish()];
    for (const { part, work, first } of begun) {
      let step = first;
      for (; step.done !== true; step = work.next()) yield undefined;
      const bytes = step.value.reduce((sum, each) => sum + each.length, 0);
      const partHead = new ByteWriter();
      this.#savePartHead(part, partHead);
      parts.push(partHead.u32(bytes).finish());
      for (const piece of step.value) parts.push(piece);
      each(part, step.value);
    }
    if (errors[0] !== undefined) throw errors[0];
    return parts.concat(yield* this.#sleeping());
  }

  /** `each` is told where in the bytes the state of each stands. */
  static *load(
    bytes: Uint8Array,
    rules: FeatureRegistry,
    number: number,
    each: (part: RunningFeature, from: number, to: number) => void = () => {},
  ): Loading<RunningFeatures> {
    const reader = new ByteReader(bytes);
    const format = reader.u8();
    if (format !== FOUNDED && format !== CHANGED) {
      throw new CorruptionError(`the group is saved in format ${format}: a newer BlueMarble wrote it`);
    }
    const isFounded = format === FOUNDED;
    const count = reader.varint();
    const states = new Map<string, unknown>();
    const parts: RunningFeature[] = [];
    for (let place = 0; place < count; place++) {
      const { featureVersion, since } = isFounded ? foundedHead(reader, rules) : changedHead(reader);
      if (states.has(featureVersion.name)) throw new CorruptionError(`the state lists ${featureVersion.name} twice`);
      const length = reader.u32();
      const from = reader.offset;
      const feature = featureVersion.name === EVENTS ? eventsOf(parts, number) : codeOf(featureVersion, rules);
      const own = isHandWritten(feature) ? reader.rawView(length) : undefined;
      const state = yield* own === undefined
        ? stateIn(reader, length, { feature, states })
        : loadedByHand(feature, rules, length, (code) =>
            stateIn(new ByteReader(own), length, { feature: code, states }),
          );
      states.set(featureVersion.name, state);
      const part: RunningFeature = { feature, featureVersion, since, state };
      parts.push(part);
      each(part, from, reader.offset);
      yield undefined;
    }
    const disabled = isFounded ? [] : readList(reader, () => DisabledFeature.read(reader));
    reader.end();
    if (isFounded) mustBeWhole(parts, rules);
    return new RunningFeatures(parts, disabled, isFounded);
  }

  /** The enabled features of a list of versions, each with the part that it comes after. */
  #successors(to: FeatureVersions, rules: FeatureRegistry): readonly Successor[] {
    const renewed = new Set<string>();
    const awake = to
      .filter(({ isAsleep }) => !isAsleep)
      .map((featureVersion) => ({ featureVersion, feature: codeOf(featureVersion, rules) }));
    const kept = [...to.map(({ name }) => name), ...awake.map(({ feature }) => feature.formerly)];
    return awake.map(({ featureVersion, feature }) => {
      const former = this.#former(feature, kept);
      const isRenewed =
        !isSameRule(featureVersion, former?.featureVersion) || feature.needs.some((need) => renewed.has(need));
      if (isRenewed) renewed.add(featureVersion.name);
      return { feature, featureVersion, former, isRenewed };
    });
  }

  /**
   * `kept`: the names whose states the next rules name themselves. What they pass over got another name, and has the
   * former one again.
   */
  #former({ name, formerly }: Feature, kept: readonly (string | undefined)[]): RunningFeature | undefined {
    const heir = this.heirOf(name);
    const names = [name, formerly, kept.includes(heir) ? undefined : heir].filter((each) => each !== undefined);
    return names
      .map((each) => this.all.find(({ featureVersion }) => featureVersion.name === each))
      .find((part) => part !== undefined);
  }

  #sleeperOf({ name, formerly }: Feature): DisabledFeature | undefined {
    return this.#disabled.find(
      ({ featureVersion }) => featureVersion.name === name || featureVersion.name === formerly,
    );
  }

  #stateFor(
    feature: Feature,
    o: {
      readonly former: RunningFeature | undefined;
      readonly states: ReadonlyMap<string, unknown>;
      readonly rules: FeatureRegistry;
      readonly keepsSagas: boolean;
      readonly followsRenames: boolean;
    },
  ): unknown {
    const needed = neededBy(feature, o.states);
    const former = o.former ?? this.#sleeperOf(feature);
    if (former === undefined) return feature.create(needed);
    const before = codeOf({ ...former.featureVersion, isAsleep: false }, o.rules);
    const own =
      'bytes' in former ? o.states : new Map(this.all.map(({ featureVersion, state }) => [featureVersion.name, state]));
    if (isHandedOver(before, feature)) {
      const state = 'bytes' in former ? former.wake(before, own) : former.state;
      const handOver = { needed, former: { feature: before, state }, followsRenames: o.followsRenames };
      const next = refusing(() => handedOver(feature, handOver));
      o.rules.loses?.(next.lost);
      return next.state;
    }
    const bytes = 'bytes' in former ? former.bytes : refusing(() => savedFor(feature, former));
    const state = carried(feature, needed, {
      bytes,
      featureVersion: former.featureVersion,
      feature: before,
      needed: own,
    });
    const keepsSagas = o.keepsSagas || hasUniqueKeys(before) !== hasUniqueKeys(feature);
    if (keepsSagas && state instanceof SagaStates) state.keepCode(former.featureVersion);
    return state;
  }

  #putToSleep(featureVersion: FeatureVersion): DisabledFeature {
    const slept = this.#disabled.find((each) => each.featureVersion.name === featureVersion.name);
    if (slept !== undefined) return slept;
    const part = this.all.find((each) => each.featureVersion.name === featureVersion.name);
    if (part === undefined)
      throw new RulesRefused(`"${featureVersion.name}" is not in this log: nothing can be taken out`);
    if (part.feature.isCache !== true) return refusing(() => DisabledFeature.of(part));
    const states = new Map(this.all.map(({ feature, state }) => [feature.name, state]));
    return DisabledFeature.of({ ...part, state: part.feature.create(neededBy(part.feature, states)) });
  }

  #saveHead(writer: ByteWriter): void {
    writer.u8(this.#isFounded ? FOUNDED : CHANGED).varint(this.all.length);
  }

  #savePartHead({ featureVersion, since }: RunningFeature, writer: ByteWriter): void {
    writer.text(featureVersion.name).varint(featureVersion.version);
    if (!this.#isFounded) writer.text(featureVersion.code).varint(since);
  }

  *#sleeping(): Slices {
    if (this.#isFounded) return [];
    const parts = [new ByteWriter().varint(this.#disabled.length).finish()];
    for (const sleeper of this.#disabled) {
      for (const piece of yield* sleeper.slices()) parts.push(piece);
    }
    return parts;
  }
}

/** A state that other rules left, as one of today's. The former one is read anew, so that nothing touches it. */
function carried(
  feature: Feature,
  needed: ReadonlyMap<string, unknown>,
  former: {
    readonly bytes: Uint8Array;
    readonly featureVersion: FeatureVersion;
    readonly feature: Feature;
    readonly needed: ReadonlyMap<string, unknown>;
  },
): unknown {
  const { name, version } = feature;
  const from = former.featureVersion.version;
  const migrate = feature.migrate?.[from];
  if (migrate === undefined && from !== version) {
    throw new RulesRefused(`"${name}" is at version ${from} in this world: add migrate[${from}]`);
  }
  try {
    if (migrate === undefined) return loadWhole(feature, former.bytes, needed);
    const migrated = migrate as (state: unknown) => unknown;
    const next = migrated(loadWhole(former.feature, former.bytes, former.needed));
    const writer = new ByteWriter();
    feature.save(next, writer);
    return loadWhole(feature, writer.finish(), needed);
  } catch (cause) {
    const what = migrate === undefined ? "the state that it had can't be loaded" : `migrate[${from}]`;
    throw new RulesRefused(`${name}, ${what}: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  }
}

/** Turns rows that don't fit, and a state that can't be saved, into a refusal. */
function refusing<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof UnsavedError)
      throw new RulesRefused(`${cause.message}. First publish a corrected \`save\` under the same version`, { cause });
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new RulesRefused(cause.message, { cause });
  }
}

function codeOf(featureVersion: FeatureVersion, rules: FeatureRegistry): Feature {
  const feature = rules.find(featureVersion);
  if (feature !== undefined) return feature;
  const { name, version, code } = featureVersion;
  const of = code === '' ? 'of another release of BlueMarble' : `of the code ${code}, which is not kept here`;
  // Nothing is damaged: whoever has the code can go on, so that no copy may be set aside for it.
  throw new ForeignDataError(`the log has "${name}" version ${version} ${of}`);
}

/** Nothing besides: what a feature does not name it can't have changed. */
export function neededBy(feature: Feature, states: ReadonlyMap<string, unknown>): ReadonlyMap<string, unknown> {
  const unmet = feature.needs.find((needed) => !states.has(needed));
  invariant(unmet === undefined, `${feature.name} comes after ${unmet} in its log`);
  return new Map(feature.needs.map((needed) => [needed, states.get(needed)]));
}

/** The log's own part, where any feature emits or takes events, or ever did. */
function withEvents(
  parts: readonly RunningFeature[],
  number: number,
  former: RunningFeature | undefined,
): readonly RunningFeature[] {
  const isNeeded = former !== undefined || parts.some(({ feature }) => feature.events !== undefined);
  if (!isNeeded) return parts;
  const feature = eventsOf(parts, number);
  const state = former?.state ?? feature.create(new Map());
  return [...parts, { feature, featureVersion: versionOfFeature(feature), since: former?.since ?? 0, state }];
}

function eventsOf(parts: readonly RunningFeature[], number: number): Feature {
  const takers = parts.flatMap((part) =>
    (part.feature.events ?? []).map((taker) => ({ taker, feature: part.feature, state: () => part.state })),
  );
  const keepsSkipped = parts.some(({ feature }) => keepsSkippedEvents(feature));
  return eventsFeature(number, takers, keepsSkipped) as Feature;
}

function byName<Call>(
  parts: readonly RunningFeature[],
  callsOf: (feature: Feature) => Readonly<Record<string, Call>>,
): ReadonlyMap<string, { readonly part: RunningFeature; readonly call: Call }> {
  const calls = new Map<string, { readonly part: RunningFeature; readonly call: Call }>();
  const add = (part: RunningFeature, of: string): void => {
    for (const [name, call] of Object.entries(callsOf(part.feature))) {
      const full = callName({ name: of }, name);
      if (!calls.has(full)) calls.set(full, { part, call });
    }
  };
  for (const part of parts) add(part, part.feature.name);
  // Whoever asks by a former name goes on, unless another feature has taken it.
  for (const part of parts) if (part.feature.formerly !== undefined) add(part, part.feature.formerly);
  return calls;
}

function loadWhole(feature: Feature, bytes: Uint8Array, needed: ReadonlyMap<string, unknown>): unknown {
  const reader = new ByteReader(bytes);
  const state = atOnce(feature.load(reader, needed));
  reader.end();
  return state;
}

function* stateIn(
  reader: ByteReader,
  length: number,
  { feature, states }: { readonly feature: Feature; readonly states: ReadonlyMap<string, unknown> },
): Loading<unknown> {
  const unmet = feature.needs.find((needed) => !states.has(needed));
  if (unmet !== undefined) throw new CorruptionError(`${feature.name} is saved without ${unmet}, which it needs`);
  const after = reader.remaining - length;
  const state = yield* feature.load(reader, neededBy(feature, states));
  // The saved length has 32 bits. A state that has outgrown them must still load.
  if ((reader.remaining - after) % 2 ** 32 !== 0) {
    throw new CorruptionError(`the state of ${feature.name} is not ${length} bytes long`);
  }
  return state;
}

function foundedHead(
  reader: ByteReader,
  { founding }: FeatureRegistry,
): { featureVersion: FeatureVersion; since: number } {
  const name = reader.text(NAME_MAX);
  const version = reader.varint();
  const founder = founding.find((each) => each.name === name);
  const featureVersion = founder ?? { name, version, code: '', isAsleep: false };
  if (featureVersion.version !== version) {
    const expected = `${name} version ${featureVersion.version}`;
    throw new CorruptionError(`${name} version ${version} is saved where ${expected} must be`);
  }
  return { featureVersion, since: 0 };
}

function changedHead(reader: ByteReader): { featureVersion: FeatureVersion; since: number } {
  const featureVersion = { name: reader.text(NAME_MAX), version: reader.varint(), code: reader.text(CODE_MAX) };
  return { featureVersion: { ...featureVersion, isAsleep: false }, since: reader.varint() };
}

/** Nothing of what the log began with is missing, and nothing stands there besides. */
function mustBeWhole(
  parts: readonly { readonly feature: Feature; readonly featureVersion: FeatureVersion }[],
  rules: FeatureRegistry,
): void {
  const hasEvents = parts.some(({ feature }) => feature.events !== undefined);
  const expected = [...rules.founding.map(({ name }) => name), ...(hasEvents ? [EVENTS] : [])];
  const found = parts.map(({ featureVersion }) => featureVersion.name);
  if (found.join() === expected.join()) return;
  throw new CorruptionError(`the features ${found.join(', ')} are saved, ${expected.join(', ')} are expected`);
}
