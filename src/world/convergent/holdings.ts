// What a copy holds of each convergent feature: the state, and what it takes to bring other copies level.
//
// `states.ts` has one, and changes the states by calls. A feature without code here sleeps: its updates are taken, compared and handed
// on like those of any other, so that nothing is missing when it comes, or returns.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError, ForeignDataError, InvalidInputError } from '../../base/errors.ts';
import type { Slices } from '../../base/slices.ts';
import { decode, decodeContext, encode, encodeContext } from '../../protocols/crdt/codec.ts';
import { Context } from '../../protocols/crdt/context.ts';
import { typeOf } from '../../protocols/crdt/field-types.ts';
import { isSameType, RecentDeltas, State } from '../../protocols/crdt/state.ts';
import { errands } from './outbox-tasks.ts';
import type { ConvergentFeature } from './feature.ts';
import { decodeUpdate, encodeUpdate } from './records.ts';

const FEATURE_NAME_MAX = 64;
/** Of each feature: copies that lack only the last changes get them without a walk over the state. */
const RECENT_BYTES: number = 1024 * 1024;
/** Some 100 KB of small values. */
const DOTS_PER_UPDATE = 5_000;
/** Joining an update of this size takes about a millisecond. */
const SMALL_UPDATE_BYTES: number = 8 * 1024;
/** The version of what sleeps in a saved copy: nobody here has its code. */
const ASLEEP = 0;
/** An empty one. */
const NO_MORE_PARTS: Uint8Array = new Uint8Array(1);

export interface Holding {
  readonly feature: ConvergentFeature;
  readonly state: State;
  readonly view: unknown;
  readonly recent: RecentDeltas;
}

/** What copies compare. Of a feature that sleeps nobody has the last changes at hand. */
type Compared = Pick<Holding, 'state'> & Partial<Pick<Holding, 'recent'>>;
/** A feature's name, what is here of it, and what another copy has seen of it. */
type Comparison = readonly [string, Compared, Context];
const NEVER_HEARD: Compared = { state: new State({ codes: [], holds: 'nothing' }) };

export class Holdings {
  #features: readonly ConvergentFeature[];
  #awake: ReadonlyMap<string, Holding>;
  #asleep = new DisabledFeatures();

  constructor(features: readonly ConvergentFeature[]) {
    this.#features = features;
    this.#awake = heldOf(features);
  }

  /** Those with code, by the names of their features. */
  get awake(): ReadonlyMap<string, Holding> {
    return this.#awake;
  }

  /** What comes wakes with all that copies have heard of it, and what goes falls asleep with all that it has. */
  become(features: readonly ConvergentFeature[]): void {
    const before = this.#awake;
    this.#features = features;
    this.#awake = heldOf(features, before);
    for (const name of this.#asleep.names) {
      const holding = this.#awake.get(name);
      if (holding === undefined) continue;
      const parts = [...this.#asleep.parts(name, DOTS_PER_UPDATE)];
      this.#asleep.forget(name);
      this.#wake(holding, parts);
    }
    for (const [name, { state }] of before) {
      if (this.#awake.get(name)?.state === state) continue;
      for (const piece of piecesOf(state)) this.#asleep.take(name, encode(piece), { isOwn: true });
    }
  }

  /** See `ConvergentStates.take`. */
  take(update: Uint8Array, nowMs?: number): boolean {
    const { feature, delta } = decodeUpdate(update);
    const holding = this.#awake.get(feature);
    const isOwn = nowMs === undefined;
    if (holding === undefined || (isOwn && isOfAnotherType(holding, delta))) {
      return this.#asleep.take(feature, delta, { isOwn });
    }
    return joined(holding, deltaOf(holding, delta, nowMs), delta.length);
  }

  /** See `ConvergentStates.takeInSlices`. */
  *takeInSlices(update: Uint8Array, nowMs: number): Generator<undefined, boolean> {
    if (update.length > SMALL_UPDATE_BYTES) yield undefined;
    const { feature, delta: bytes } = decodeUpdate(update);
    const holding = this.#awake.get(feature);
    if (holding === undefined) return this.take(update, nowMs);
    const delta = deltaOf(holding, bytes, nowMs);
    if (!isLarge(holding.state)) return joined(holding, delta, bytes.length);
    yield* holding.state.listRemovals(delta);
    // The feature may have fallen asleep meanwhile.
    if (this.#awake.get(feature)?.state !== holding.state) return this.take(update, nowMs);
    return joined(holding, delta, bytes.length, true);
  }

  /** All that was seen here of a feature, or of all: others compare it with what they have. */
  seen(only?: string): Uint8Array {
    const all = [...this.#compared];
    return seenOf(only === undefined ? all : all.filter(([name]) => name === only));
  }

  /** What was seen of the features that another copy names. */
  seenLike(seen: Uint8Array): Uint8Array {
    return seenOf(this.#comparedTo(seen));
  }

  /** Whether a copy that has seen so much has all that is here, of the features that it names. */
  isAllIn(seen: Uint8Array): boolean {
    return this.#comparedTo(seen).every(([, { state }, context]) => context.covers(state.context));
  }

  /** The updates that a copy lacks which has seen no more; throws `InvalidInputError` for what `seen` did not make. */
  since(seen: Uint8Array): readonly Uint8Array[] {
    return [...this.sinceInSlices(seen)].filter((update) => update !== undefined);
  }

  /** See `ConvergentStates.sinceInSlices`. */
  sinceInSlices(seen: Uint8Array): Generator<Uint8Array | undefined, void> {
    return missingUpdates(this.#comparedTo(seen));
  }

  /** See `ConvergentStates.isFarBehind`. */
  isFarBehind(seen: Uint8Array): boolean {
    return this.#comparedTo(seen).some(
      ([, { recent, state }, context]) =>
        isLarge(state) && recent?.reaches(context) !== true && !context.covers(state.context),
    );
  }

  /** Updates that make of nothing what is awake. */
  *updates(): Generator<Uint8Array, void> {
    for (const [feature, { state }] of this.#awake) {
      for (const delta of piecesOf(state)) yield encodeUpdate({ feature, delta: encode(delta) });
    }
  }

  /**
   * Each state in parts, since a whole one may be too large to be read. What is changed meanwhile may be in or not: its
   * record comes after this in the journal, and is joined again.
   */
  *saving(): Slices {
    // Features may come and go meanwhile: all is saved as it stands now.
    const asleep = this.#asleep.names.map((name) => [name, this.#asleep.parts(name, DOTS_PER_UPDATE)] as const);
    const awake = [...this.#awake];
    const written = [new ByteWriter().varint(awake.length + asleep.length).finish()];
    for (const [name, { feature, state }] of awake) {
      written.push(new ByteWriter().text(name).varint(feature.version).finish());
      for (const piece of state.slicesSince(new Context(), DOTS_PER_UPDATE)) {
        if (piece !== undefined) written.push(new ByteWriter().bytes(encode(piece)).finish());
        yield undefined;
      }
      written.push(NO_MORE_PARTS);
    }
    for (const [name, parts] of asleep) {
      written.push(new ByteWriter().text(name).varint(ASLEEP).finish());
      for (const part of parts) {
        written.push(new ByteWriter().bytes(part).finish());
        yield undefined;
      }
      written.push(NO_MORE_PARTS);
    }
    return written;
  }

  /** In place of what is here. */
  load(reader: ByteReader): void {
    this.#awake = heldOf(this.#features);
    this.#asleep = new DisabledFeatures();
    for (let rest = reader.varint(); rest > 0; rest--) {
      const [name, version] = [reader.text(FEATURE_NAME_MAX), reader.varint()];
      const parts: Uint8Array[] = [];
      for (let part = reader.bytes(); part.length > 0; part = reader.bytes()) parts.push(part);
      const holding = this.#awake.get(name);
      if (holding === undefined) for (const part of parts) this.#asleep.take(name, part, { isOwn: true });
      else if (version === ASLEEP || isOfAnotherType(holding, parts[0])) this.#wake(holding, parts);
      else join(holding, version, parts);
    }
  }

  get #compared(): ReadonlyMap<string, Compared> {
    const asleep = Array.from(this.#asleep.states, ([name, state]): [string, Compared] => [name, { state }]);
    return new Map<string, Compared>([...asleep, ...this.#awake]);
  }

  #comparedTo(seen: Uint8Array): readonly Comparison[] {
    const [reader, all] = [new ByteReader(seen), this.#compared];
    const compared = Array.from({ length: reader.varint() }, () => {
      const name = reader.text(FEATURE_NAME_MAX);
      const context = decodeContext(reader.view());
      if (context.kind === 'rejected') throw new InvalidInputError(`what a copy has seen is ${context.reason}`);
      return [name, all.get(name) ?? NEVER_HEARD, context.value] as const;
    });
    reader.end();
    return compared;
  }

  /** What slept of another type, under the same name, sleeps on. */
  #wake(holding: Holding, parts: readonly Uint8Array[]): void {
    const { name, type } = holding.feature;
    for (const part of parts) {
      const read = decode(type, part);
      if (read.kind === 'rejected') this.#asleep.take(name, part, { isOwn: true });
      else joined(holding, read.value, part.length);
    }
  }
}

function* missingUpdates(comparisons: readonly Comparison[]): Generator<Uint8Array | undefined, void> {
  for (const [feature, { recent, state }, context] of comparisons) {
    if (context.covers(state.context)) continue;
    const missing = recent?.since(context);
    for (const delta of missing === undefined ? state.slicesSince(context, DOTS_PER_UPDATE) : [missing]) {
      yield delta && encodeUpdate({ feature, delta: encode(delta) });
    }
  }
}

/** Whether a walk over the whole state is too long for one turn. */
function isLarge({ dots }: State): boolean {
  return dots.peak > DOTS_PER_UPDATE;
}

function deltaOf({ feature }: Holding, bytes: Uint8Array, nowMs: number | undefined): State {
  const read = decode(feature.type, bytes, nowMs === undefined ? {} : { nowMs });
  if (read.kind === 'done') return read.value;
  throw new InvalidInputError(`an update of ${feature.name} is ${read.reason}: ${read.detail ?? ''}`);
}

function piecesOf(state: State): Generator<State, void> {
  return state.piecesSince(new Context(), DOTS_PER_UPDATE);
}

/** Whether it was saved when the name of the feature had another type. */
function isOfAnotherType({ feature }: Holding, saved: Uint8Array | undefined): boolean {
  const type = saved && typeOf(saved);
  return type !== undefined && !isSameType(type.shape, feature.type.shape);
}

/** What was there before goes on under the code of today, if that keeps the same type. */
function heldOf(
  features: readonly ConvergentFeature[],
  before: ReadonlyMap<string, Holding> = new Map(),
): ReadonlyMap<string, Holding> {
  return new Map(
    [errands, ...features].map((feature) => {
      const former = before.get(feature.name);
      const known = former !== undefined && isSameType(former.state.shape, feature.type.shape) ? former : undefined;
      const state = known?.state ?? new State(feature.type.shape);
      const recent = known?.recent ?? new RecentDeltas(state, RECENT_BYTES);
      return [feature.name, { feature, state, view: feature.type.at(state), recent }];
    }),
  );
}

function seenOf(all: readonly (readonly [string, Compared, ...unknown[]])[]): Uint8Array {
  const writer = new ByteWriter().varint(all.length);
  for (const [name, { state }] of all) writer.text(name).bytes(encodeContext(state.context));
  return writer.finish();
}

function joined({ recent, state }: Holding, delta: State, bytes: number, isListed?: boolean): boolean {
  const isNews = state.join(delta, isListed);
  if (isNews) recent.add(delta, bytes);
  return isNews;
}

function join(holding: Holding, version: number, parts: readonly Uint8Array[]): void {
  const { name, type, version: today } = holding.feature;
  if (version !== today)
    throw new ForeignDataError(`${name} is saved in version ${version}, its code has version ${today}`);
  for (const part of parts) {
    const read = decode(type, part);
    if (read.kind === 'rejected') throw new CorruptionError(`the state of ${name} is ${read.reason}`);
    joined(holding, read.value, part.length);
  }
}

/** Of all updates whose type only a later release knows: there is no way to make them fewer. */
const UNREAD_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * What a copy holds of features that its program has no code for: another release changes them, or they were taken out. A state
 * says of itself what type it is, so that its updates are joined like those of any other. Nothing that was acknowledged is dropped.
 */
class DisabledFeatures {
  readonly #states = new Map<string, State>();
  /** In the order in which they came. */
  readonly #unread = new Map<string, Uint8Array[]>();
  #unreadBytes = 0;

  get names(): readonly string[] {
    return [...new Set([...this.#states.keys(), ...this.#unread.keys()])];
  }

  /** By feature; those whose type only a later release knows are not among them. */
  get states(): ReadonlyMap<string, State> {
    return this.#states;
  }

  /**
   * False when all of it was known. Throws `InvalidInputError`, and keeps nothing, for what no copy tells honestly, and for
   * an update that finds no room; `isOwn`: the disk tells it, which had room.
   */
  take(feature: string, delta: Uint8Array, { isOwn }: { readonly isOwn: boolean }): boolean {
    const type = typeOf(delta);
    const read = type && decode(type, delta);
    if (type === undefined || read?.kind !== 'done') return this.#keep(feature, delta, isOwn);
    const state = this.#states.get(feature) ?? new State(type.shape);
    // The name belongs to another feature by now.
    if (!isSameType(state.shape, type.shape)) return this.#keep(feature, delta, isOwn);
    const isNews = state.join(read.value);
    this.#states.set(feature, state);
    return isNews;
  }

  /** What `take` makes of a new one what this one is, as it stands now. */
  parts(feature: string, dotsPerPart: number): Generator<Uint8Array> {
    return partsOf(this.#states.get(feature), [...(this.#unread.get(feature) ?? [])], dotsPerPart);
  }

  /** The feature is there again: nothing of it sleeps any more. */
  forget(feature: string): void {
    this.#states.delete(feature);
    for (const { length } of this.#unread.get(feature) ?? []) this.#unreadBytes -= length;
    this.#unread.delete(feature);
  }

  #keep(feature: string, delta: Uint8Array, isOwn: boolean): boolean {
    if (!isOwn && this.#unreadBytes + delta.length > UNREAD_BYTES_MAX) {
      throw new InvalidInputError(
        `${feature} is of a later release, and too many of its updates wait here: upgrade this node`,
      );
    }
    this.#unreadBytes += delta.length;
    this.#unread.set(feature, [...(this.#unread.get(feature) ?? []), delta.slice()]);
    return true;
  }
}

function* partsOf(state: State | undefined, unread: readonly Uint8Array[], dotsPerPart: number): Generator<Uint8Array> {
  if (state !== undefined) for (const piece of state.piecesSince(new Context(), dotsPerPart)) yield encode(piece);
  yield* unread;
}
