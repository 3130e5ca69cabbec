// The bytes of a context, alone or at the head of a state.
//
// They count changes, not numbers. Most spans of a delta are one dot that it replaces. Such a span is written as the
// gap before it, and every other span begins with a zero.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { Context, NUMBER_MAX, SPANS_PER_SLICE } from './context.ts';
import { Unfit } from './scalars.ts';
import { at } from './span-row.ts';

/** The last change is there without what it replaced. */
const ENDS_IN_DOT = 1;
/** There is more than one change. How many comes behind. */
const IS_LONG = 2;
/** The first change is there without its dot. */
const LACKS_DOT = 4;
/** Many spans with one missing dot between them, as the last piece for a copy has them: only lengths follow. */
const HOLES = 5;
const HOLES_MIN = 4;
const KINDS = 8;
const HOLE: SpanHead = { gap: 0, kind: HOLES };

/** Yields between two slices of work. The context must not change meanwhile. */
export function* writeRows(writer: ByteWriter, context: Context): Generator<undefined, void> {
  let before = 0;
  let written = 0;
  for (const { replica, pages } of context.pagedRows) {
    let count = 0;
    for (const { length } of pages) count += length / 2;
    writer.varint(replica - before - 1).varint(count - 1);
    before = replica;
    const spans = new SpanWriter(writer);
    for (const page of pages) {
      for (let i = 0; i < page.length; i += 2) spans.add(at(page, i), at(page, i + 1));
      written += page.length / 2;
      if (written < SPANS_PER_SLICE) continue;
      written = 0;
      yield undefined;
    }
    spans.endHoles();
  }
}

/** Writes the spans of one replica. It holds a run of holes back, because their count comes first. */
class SpanWriter {
  readonly #writer: ByteWriter;
  /** The last number that was added. */
  #last = 0;
  /** The last change that was written. */
  #end = 0;
  #holes = 0;
  /** The spans of a run that is still too short to be written as one. */
  #short: number[] | undefined;
  /** The lengths in a run that is long enough. */
  #lengths: ByteWriter | undefined;

  constructor(writer: ByteWriter) {
    this.#writer = writer;
  }

  add(from: number, to: number): void {
    if (from === this.#last + 2 && to % 2 === 0) {
      this.#addHole(from, to);
    } else {
      this.endHoles();
      this.#write(from, to);
    }
    this.#last = to;
  }

  endHoles(): void {
    const short = this.#short;
    if (short === undefined) return;
    if (this.#lengths === undefined) {
      for (let i = 0; i < short.length; i += 2) this.#write(at(short, i), at(short, i + 1));
    } else {
      this.#writer.varint(0).varint(HOLES).varint(this.#holes).raw(this.#lengths.finish());
      this.#end = this.#last / 2;
    }
    this.#short = undefined;
    this.#lengths = undefined;
    this.#holes = 0;
  }

  #addHole(from: number, to: number): void {
    const short = (this.#short ??= []);
    if (++this.#holes < HOLES_MIN) return void short.push(from, to);
    if (this.#lengths === undefined) {
      this.#lengths = new ByteWriter();
      for (let i = 0; i < short.length; i += 2) this.#lengths.varint((at(short, i + 1) - at(short, i)) / 2);
    }
    this.#lengths.varint((to - from) / 2);
  }

  #write(from: number, to: number): void {
    const writer = this.#writer;
    const [first, last] = [changeOf(from), changeOf(to)];
    const gap = first - this.#end - 1;
    this.#end = last;
    if (from === to && from % 2 === 1) writer.varint(gap + 1);
    else {
      const kind = (to % 2) * ENDS_IN_DOT + (last > first ? IS_LONG : 0) + (from % 2 === 1 ? 0 : LACKS_DOT);
      writer.varint(0).varint(gap * KINDS + kind);
      if (last > first) writer.varint(last - first - 1);
    }
  }
}

/** What `codec.ts` knows before the rows begin. */
interface Head {
  readonly version: number;
  readonly count: number;
  readonly knows?: ((replica: number) => boolean) | undefined;
}

/** Yields between two slices of work. */
export function* readRows(reader: ByteReader, { version, count, knows }: Head): Generator<undefined, Context> {
  const context = new Context();
  let replica = 0;
  for (let row = 0; row < count; row++) {
    replica += reader.varint() + 1;
    if (!Number.isSafeInteger(replica)) throw new Unfit('malformed', 'a replica beyond 2^53');
    if (knows?.(replica) === false) throw new Unfit('unknown-replica', `replica ${replica}`);
    let end = 0;
    let holes = 0;
    for (let rest = reader.varint() + 1; rest > 0; rest--) {
      const { gap, kind } = holes > 0 ? HOLE : version === 1 ? readHead1(reader) : readHead(reader);
      if (kind === HOLES && holes === 0) holes = reader.varint();
      const first = end + gap + 1;
      const last = first + (kind === HOLES ? reader.varint() : (kind & IS_LONG) === 0 ? 0 : reader.varint() + 1);
      if (last * 2 > NUMBER_MAX) throw new Unfit('too-high', `change ${last} of replica ${replica}`);
      const from = first * 2 - ((kind & LACKS_DOT) === 0 ? 1 : 0);
      const to = last * 2 - (kind === HOLES ? 0 : kind & ENDS_IN_DOT);
      if (from > to || context.has(replica, from - 1)) throw new Unfit('malformed', 'spans that are empty, or touch');
      context.add(replica, from, to);
      end = last;
      holes = Math.max(0, holes - 1);
      if (rest % SPANS_PER_SLICE === 0) yield undefined;
    }
  }
  return context;
}

/** How a span begins. */
interface SpanHead {
  readonly gap: number;
  readonly kind: number;
}

function readHead(reader: ByteReader): SpanHead {
  const single = reader.varint();
  if (single > 0) return { gap: single - 1, kind: ENDS_IN_DOT };
  const code = reader.varint();
  return { gap: Math.floor(code / KINDS), kind: code % KINDS };
}

/** Version 1: one dot, one change, changes, changes and a dot. */
function readHead1(reader: ByteReader): SpanHead {
  const code = reader.varint();
  return { gap: Math.floor(code / 4), kind: [ENDS_IN_DOT, 0, IS_LONG, IS_LONG + ENDS_IN_DOT][code % 4] ?? 0 };
}

/** Which change of its replica a number belongs to, from 1. */
export function changeOf(number: number): number {
  return Math.ceil(number / 2);
}
