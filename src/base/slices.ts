// Saving and loading a large state slice by slice: some of it at a time, then whoever waits has a turn.
//
// State machines and features use it for what may grow large; the drivers of `runtime` take the steps.
// The bytes are those that a plain loop would write, and what is loaded is what one would load.
import type { ByteReader, ByteWriter } from './bytes.ts';
import type { CowMap } from './cow-map.ts';

/** About half a millisecond of small entries. */
const SLICE_BYTES: number = 32 * 1024;
/** About a millisecond of them. */
const CHANGES_PER_SLICE = 2_000;

/**
 * A generator that saves a large state in steps of a few milliseconds. Its last step returns the bytes in parts. They
 * show the state at the first step, even if it changes in between. Run only one at a time, and always to its end.
 */
export type Slices = Generator<undefined, readonly Uint8Array[]>;

/**
 * A generator that loads a large value in steps of a few milliseconds. Its last step returns the value. To cancel, stop
 * calling `next`.
 */
export type Loading<Loaded> = Generator<undefined, Loaded>;

/** Thrown if a studio's own `save` fails. The state is intact, and a later save may succeed. */
export class UnsavedError extends Error {
  override readonly name = 'UnsavedError';
  readonly at: string;

  constructor(at: string, cause: unknown) {
    super(`${at} failed: ${String(cause)}`, { cause });
    this.at = at;
  }
}

/** Returns `undefined` if the state can't be saved. */
export function unlessUnsaved<Saved>(save: () => Saved): Saved | undefined {
  try {
    return save();
  } catch (cause) {
    if (cause instanceof UnsavedError) return undefined;
    throw cause;
  }
}

/** All that is left to do, in one go. */
export function atOnce<Result>(work: Generator<undefined, Result>): Result {
  let step = work.next();
  while (step.done !== true) step = work.next();
  return step.value;
}

/**
 * Appends each item to `writer` with `write`, and yields about every 32 KiB. Returns all of the writer's bytes. The
 * items must not change after the first step.
 */
export function* savedInSlices<Item>(
  writer: ByteWriter,
  items: Iterable<Item>,
  write: (writer: ByteWriter, item: Item) => void,
): Slices {
  const parts: Uint8Array[] = [];
  for (const item of items) {
    write(writer, item);
    if (writer.length < SLICE_BYTES) continue;
    // A view would keep the writer's spare room, which doubles the memory of a save.
    parts.push(writer.view().slice());
    writer.reset();
    yield undefined;
  }
  parts.push(writer.finish());
  return parts;
}

/**
 * Appends a `CowMap`'s size and entries to `writer`, in slices. The map may change meanwhile, as long as you don't
 * change values in place.
 */
export function* savedMap<Key, Value>(
  writer: ByteWriter,
  map: CowMap<Key, Value>,
  write: (writer: ByteWriter, entry: readonly [Key, Value]) => void,
): Slices {
  const frozen = map.freeze();
  const parts = yield* savedInSlices(writer.varint(frozen.size), frozen, write);
  while (!map.thaw(CHANGES_PER_SLICE)) yield undefined;
  return parts;
}

/** Several, one behind the other, all as they are at the first `next`. */
export function* savedTogether(works: readonly Slices[]): Slices {
  const begun = works.map((work) => ({ work, first: work.next() }));
  const parts: Uint8Array[] = [];
  for (const { work, first } of begun) {
    let step = first;
    for (; step.done !== true; step = work.next()) yield undefined;
    // A large state has more parts than a call may have arguments.
    for (const part of step.value) parts.push(part);
  }
  return parts;
}

/**
 * Calls `load` `count` times to read one item each, and yields about every 32 KiB. Use it with `yield*` in a feature's
 * `load`.
 */
export function* loadedInSlices(reader: ByteReader, count: number, load: () => void): Loading<undefined> {
  let sliceEnd = reader.offset + SLICE_BYTES;
  for (let i = 0; i < count; i++) {
    load();
    if (reader.offset < sliceEnd) continue;
    sliceEnd = reader.offset + SLICE_BYTES;
    yield undefined;
  }
}

/** Yields the first `count` items, even if more are appended meanwhile. */
export function* firstOf<Item>(items: Iterable<Item>, count: number): Generator<Item> {
  let left = count;
  if (left === 0) return;
  for (const item of items) {
    yield item;
    left -= 1;
    if (left === 0) return;
  }
}
