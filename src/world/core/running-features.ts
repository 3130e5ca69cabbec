// Holds the running features of one log: their code and their states at one position.
//
// `feature-machine.ts` has one set in force. After a change of rules, it goes on with the set that `next-features.ts`
// builds. The saved bytes have one of two formats:
// 1. `FOUNDED`, until the first change of rules: each feature's name, version, length and state, in the log's order.
// 2. `CHANGED` adds each feature's code and `since`, and ends with the disabled features.
import { ByteReader, ByteWriter, readList } from '../../base/bytes.ts';
import { CorruptionError, ForeignDataError, invariant } from '../../base/errors.ts';
import { atOnce, type Loading, type Slices, UnsavedError } from '../../base/slices.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import {
  type FeatureRegistry,
  type FeatureVersion,
  type FeatureVersions,
  keepsSkippedEvents,
  versionOfFeature,
} from './feature-versions.ts';
import { EVENTS, eventsFeature, type EventState } from './events.ts';
import type { Command, Feature, Query } from './feature.ts';
import { DisabledFeature } from './disabled-feature.ts';
import { callName } from './named-calls.ts';
import { isHandWritten, loadedByHand, savedSlices, saving } from './hand-written-bytes.ts';

const NAME_MAX = 64;
const CODE_MAX = 64;

const FOUNDED = 1;
const CHANGED = 2;

/** One feature in its log. The engine calls it a part. */
export interface RunningFeature {
  /** The feature's code. */
  readonly feature: Feature;
  /** Names that code, so that another process can find it. */
  readonly featureVersion: FeatureVersion;
  /** The log's position from which these rules decide. It's 0 for the rules that the log began with. */
  readonly since: number;
  /** The value that the feature's rules change. A rollback may replace it, so don't keep it between entries. */
  state: unknown;
}

/** Background work in small steps. No entry waits for it, and its caller may drop it at any time. */
export type Chore = Generator<undefined, undefined>;

/** Tells the author of new rules why a log keeps its old ones. */
export class RulesRefused extends Error {}

export class RunningFeatures {
  /** The enabled features. Each comes after those that it needs, and `events` comes last. */
  readonly all: readonly RunningFeature[];
  readonly #disabled: readonly DisabledFeature[];
  readonly #commands: ReadonlyMap<string, { readonly part: RunningFeature; readonly call: Command }>;
  readonly #queries: ReadonlyMap<string, { readonly part: RunningFeature; readonly call: Query }>;
  readonly #events: RunningFeature | undefined;
  /** Whether the log still has the rules that it began with. */
  readonly #isFounded: boolean;
  /** The size of the last save. It only sizes the next buffer. */
  #savedBytes = 0;

  private constructor(all: readonly RunningFeature[], disabled: readonly DisabledFeature[], isFounded: boolean) {
    this.all = all;
    this.#disabled = disabled;
    this.#isFounded = isFounded;
    this.#events = all.find(({ featureVersion }) => featureVersion.name === EVENTS);
    this.#commands = callsByName(all, ({ commands }) => commands);
    this.#queries = callsByName(all, ({ queries }) => queries);
  }

  /** Returns the set that a log begins with. `number` is the log's. */
  static first(parts: readonly RunningFeature[], number: number): RunningFeatures {
    return new RunningFeatures(withEvents(parts, number, undefined), [], true);
  }

  /** Returns the set after a change of rules. It keeps the log's events. */
  followedBy(parts: readonly RunningFeature[], disabled: readonly DisabledFeature[], number: number): RunningFeatures {
    return new RunningFeatures(withEvents(parts, number, this.#events), disabled, false);
  }

  /** Lists the rules in force, enabled or not. It leaves out `events`, which the log adds by itself. */
  get featureVersions(): FeatureVersions {
    const enabled = this.all
      .filter(({ featureVersion }) => featureVersion.name !== EVENTS)
      .map(({ featureVersion }) => featureVersion);
    return [...enabled, ...this.#disabled.map(({ featureVersion }) => featureVersion)];
  }

  /** The removed features, whose states wait for their return. */
  get disabled(): readonly DisabledFeature[] {
    return this.#disabled;
  }

  /** Returns the same set, with another state of one disabled feature. */
  withDisabled(next: DisabledFeature): RunningFeatures {
    const disabled = this.#disabled.map((each) =>
      each.featureVersion.name === next.featureVersion.name ? next : each,
    );
    return new RunningFeatures(this.all, disabled, this.#isFounded);
  }

  /** The state of the log's events. Only a log with a feature that emits or takes events has one. */
  get events(): EventState {
    invariant(this.#events !== undefined, 'a feature that emits events says so');
    return this.#events.state as EventState;
  }

  /** Finds a command by its full name, such as `trade.offer`. A renamed feature's former name works too. */
  command(name: string): { readonly part: RunningFeature; readonly call: Command } | undefined {
    return this.#commands.get(name);
  }

  /** Finds a query in the same way. */
  query(name: string): { readonly part: RunningFeature; readonly call: Query } | undefined {
    return this.#queries.get(name);
  }

  /** Returns the current name of a feature that was renamed from `name`, unless another feature has that name now. */
  heirOf(name: string): string | undefined {
    const isHere = [...this.all, ...this.#disabled].some(({ featureVersion }) => featureVersion.name === name);
    return isHere ? undefined : this.all.find(({ feature }) => feature.formerly === name)?.featureVersion.name;
  }

  /** Takes the changed rows of all features with tables, before a change of rules hands those rows over. */
  factsOfRows(): readonly Fact[] {
    return this.all.flatMap(({ feature, state }) =>
      feature.tables === undefined ? [] : (feature.facts?.(state) ?? []),
    );
  }

  /** Returns the bytes of all features in one step. */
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
    for (const part of atOnce(this.#disabledSlices())) writer.raw(part);
    return writer.finish();
  }

  /** Saves in small steps. `each` gets every state's bytes. Throws `UnsavedError` only after all features have finished. */
  *slices(each: (part: RunningFeature, state: readonly Uint8Array[]) => void = () => {}): Slices {
    const errors: UnsavedError[] = [];
    // Each feature saves or freezes its state in the first step. So all bytes belong to one position of the log.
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
    return parts.concat(yield* this.#disabledSlices());
  }

  /** Loads a saved set in small steps. `each` gets the offsets of every feature's state in `bytes`. */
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
      const { featureVersion, since } = isFounded ? readFoundedHead(reader, rules) : readChangedHead(reader);
      if (states.has(featureVersion.name)) throw new CorruptionError(`the state lists ${featureVersion.name} twice`);
      const length = reader.u32();
      const from = reader.offset;
      const feature = featureVersion.name === EVENTS ? eventsFeatureFor(parts, number) : codeOf(featureVersion, rules);
      const own = isHandWritten(feature) ? reader.rawView(length) : undefined;
      const state = yield* own === undefined
        ? loadState(reader, length, { feature, states })
        : loadedByHand(feature, rules, length, (code) =>
            loadState(new ByteReader(own), length, { feature: code, states }),
          );
      states.set(featureVersion.name, state);
      const part: RunningFeature = { feature, featureVersion, since, state };
      parts.push(part);
      each(part, from, reader.offset);
      yield undefined;
    }
    const disabled = isFounded ? [] : readList(reader, () => DisabledFeature.read(reader));
    reader.end();
    if (isFounded) mustMatchFounding(parts, rules);
    return new RunningFeatures(parts, disabled, isFounded);
  }

  #saveHead(writer: ByteWriter): void {
    writer.u8(this.#isFounded ? FOUNDED : CHANGED).varint(this.all.length);
  }

  #savePartHead({ featureVersion, since }: RunningFeature, writer: ByteWriter): void {
    writer.text(featureVersion.name).varint(featureVersion.version);
    if (!this.#isFounded) writer.text(featureVersion.code).varint(since);
  }

  *#disabledSlices(): Slices {
    if (this.#isFounded) return [];
    const parts = [new ByteWriter().varint(this.#disabled.length).finish()];
    for (const each of this.#disabled) {
      for (const piece of yield* each.slices()) parts.push(piece);
    }
    return parts;
  }
}

/** Returns the code of a feature's version. Throws `ForeignDataError` if this process lacks it. */
export function codeOf(featureVersion: FeatureVersion, rules: FeatureRegistry): Feature {
  const feature = rules.find(featureVersion);
  if (feature !== undefined) return feature;
  const { name, version, code } = featureVersion;
  const of = code === '' ? 'of another release of BlueMarble' : `of the code ${code}, which is not kept here`;
  // A process with that code can go on, so the node must not set this copy aside as damaged.
  throw new ForeignDataError(`the log has "${name}" version ${version} ${of}`);
}

/** Returns only the states that a feature lists in `needs`, so it can't change any other. */
export function neededBy(feature: Feature, states: ReadonlyMap<string, unknown>): ReadonlyMap<string, unknown> {
  const unmet = feature.needs.find((needed) => !states.has(needed));
  invariant(unmet === undefined, `${feature.name} comes after ${unmet} in its log`);
  return new Map(feature.needs.map((needed) => [needed, states.get(needed)]));
}

/** Adds the feature `events` if any feature emits or takes events, or ever did. */
function withEvents(
  parts: readonly RunningFeature[],
  number: number,
  former: RunningFeature | undefined,
): readonly RunningFeature[] {
  const isNeeded = former !== undefined || parts.some(({ feature }) => feature.events !== undefined);
  if (!isNeeded) return parts;
  const feature = eventsFeatureFor(parts, number);
  const state = former?.state ?? feature.create(new Map());
  return [...parts, { feature, featureVersion: versionOfFeature(feature), since: former?.since ?? 0, state }];
}

function eventsFeatureFor(parts: readonly RunningFeature[], number: number): Feature {
  const takers = parts.flatMap((part) =>
    (part.feature.events ?? []).map((taker) => ({ taker, feature: part.feature, state: () => part.state })),
  );
  const keepsSkipped = parts.some(({ feature }) => keepsSkippedEvents(feature));
  return eventsFeature(number, takers, keepsSkipped) as Feature;
}

function callsByName<Call>(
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
  // Calls under a feature's former name still work, unless another feature has taken that name.
  for (const part of parts) if (part.feature.formerly !== undefined) add(part, part.feature.formerly);
  return calls;
}

function* loadState(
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

function readFoundedHead(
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

function readChangedHead(reader: ByteReader): { featureVersion: FeatureVersion; since: number } {
  const featureVersion = { name: reader.text(NAME_MAX), version: reader.varint(), code: reader.text(CODE_MAX) };
  return { featureVersion: { ...featureVersion, isAsleep: false }, since: reader.varint() };
}

/** Throws unless the saved features are exactly those that the log began with. */
function mustMatchFounding(
  parts: readonly { readonly feature: Feature; readonly featureVersion: FeatureVersion }[],
  rules: FeatureRegistry,
): void {
  const hasEvents = parts.some(({ feature }) => feature.events !== undefined);
  const expected = [...rules.founding.map(({ name }) => name), ...(hasEvents ? [EVENTS] : [])];
  const found = parts.map(({ featureVersion }) => featureVersion.name);
  if (found.join() === expected.join()) return;
  throw new CorruptionError(`the features ${found.join(', ')} are saved, ${expected.join(', ')} are expected`);
}
