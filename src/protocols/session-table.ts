// What a log remembers of its sessions: all that have not ended, with the answers that may be asked for again.
//
// `sessions.ts` has one and decides by it. A session with one short answer takes some 200 bytes.
// Bytes: a count, then by end and id each session's id, end, lowest unanswered number and answers, the newest first.
import { type ByteReader, ByteWriter, octetsOf, octetText } from '../base/bytes.ts';
import { CorruptionError } from '../base/errors.ts';
import { NumberMap } from '../base/segmented-map.ts';
import { loadedInSlices, type Loading, savedInSlices, type Slices } from '../base/slices.ts';

/** Copying one takes less than a microsecond. */
const RUN_ITEMS_MAX = 128;
/** What a remembered answer counts besides its bytes: rules of logs depend on it. */
const ANSWER_OVERHEAD_BYTES = 256;
/** An answer is long from this size on. */
export const LONG_BYTES_MIN = 1_024;
/** Shortening sorts all long answers, so it makes room for many more. */
const KEPT_PART = 0.75;
/** Commands are numbered from 1. */
const NO_MORE_ANSWERS = 0;

/** A chain: most sessions have one answer, and an array around each would be dear to save. */
interface Answer {
  readonly number: number;
  /** As `octetText` makes it: as an array a few bytes take two hundred. */
  reply: string;
  next: Answer | undefined;
}

export interface Session {
  readonly id: number;
  readonly expiresAtMs: number;
  answeredBelow: number;
  /** The first of the remembered answers; their order is state like they are. */
  answers: Answer | undefined;
  /** No answer has a higher number, so a new command needs no search. It isn't saved. */
  highest: number;
}

export interface LongAnswers {
  bytesMax(): number;
  /** Returns the short reply that a repeat gets instead. */
  withoutValue(reply: Uint8Array): Uint8Array;
  /** Returns a number that grows with time. Without it, copies may shorten different answers. */
  orderOf?(reply: Uint8Array): number;
}

export class SessionTable {
  readonly #byId = new NumberMap<Session>();
  readonly #byExpiry = new SortedRuns<Session>(endsBefore);
  readonly #before = new BeforeImages<Session>(copyOfSession);
  /** Of all answers, each with what it costs besides. */
  rememberedBytes = 0;
  /** The part of `rememberedBytes` that long answers take. */
  longBytes = 0;
  /** Has each long answer with its session, in the order in which this copy got them. */
  readonly #long = new Map<Answer, { readonly session: Session; order?: number }>();

  get size(): number {
    return this.#byId.size;
  }

  find(id: number): Session | undefined {
    return this.#byId.get(id);
  }

  all(): Iterable<Session> {
    return this.#byExpiry.all();
  }

  open(id: number, expiresAtMs: number): Session {
    const session: Session = { id, expiresAtMs, answeredBelow: 1, answers: undefined, highest: 0 };
    this.#byExpiry.add(session);
    this.#byId.set(id, session);
    return session;
  }

  expire(nowMs: number): void {
    const { first } = this.#byExpiry;
    if (first !== undefined && first.expiresAtMs <= nowMs) this.#removeExpired(nowMs);
  }

  #removeExpired(nowMs: number): void {
    for (const session of this.#byExpiry.takeWhile(({ expiresAtMs }) => expiresAtMs <= nowMs)) {
      for (let { answers } = session; answers !== undefined; answers = answers.next) this.#uncount(answers);
      this.#byId.delete(session.id);
    }
  }

  remember(session: Session, number: number, reply: Uint8Array): void {
    this.#before.keep(session);
    session.answers = { number, reply: octetText(reply), next: session.answers };
    if (number > session.highest) session.highest = number;
    this.rememberedBytes += reply.length + ANSWER_OVERHEAD_BYTES;
    if (reply.length < LONG_BYTES_MIN) return;
    this.longBytes += reply.length + ANSWER_OVERHEAD_BYTES;
    this.#long.set(session.answers, { session });
  }

  /** Takes the values from the oldest long answers, if all of them are over their limit. */
  shorten(rules: LongAnswers): void {
    const bytesMax = rules.bytesMax();
    if (this.longBytes <= bytesMax) return;
    const all = [...this.#long].map(([answer, known]) => {
      known.order ??= rules.orderOf?.(octetsOf(answer.reply)) ?? 0;
      return { answer, session: known.session, order: known.order };
    });
    // A copy that has loaded a snapshot got them in another order.
    if (rules.orderOf !== undefined)
      all.sort((a, b) => a.order - b.order || a.session.id - b.session.id || a.answer.number - b.answer.number);
    for (const { answer, session } of all) {
      if (this.longBytes <= bytesMax * KEPT_PART) return;
      this.#before.keep(session);
      this.#uncount(answer);
      answer.reply = octetText(rules.withoutValue(octetsOf(answer.reply)));
      this.rememberedBytes += costOf(answer.reply);
    }
  }

  #uncount(answer: Answer): void {
    this.rememberedBytes -= costOf(answer.reply);
    if (answer.reply.length < LONG_BYTES_MIN) return;
    this.longBytes -= costOf(answer.reply);
    this.#long.delete(answer);
  }

  /** Puts the answer in place of the one that said that it comes later; `undefined`: it never was asked. */
  answerLate(id: number, number: number, reply: Uint8Array | undefined): void {
    const session = this.#byId.get(id);
    const former = session === undefined ? undefined : answerTo(session, number);
    if (session === undefined || former === undefined) return;
    this.#before.keep(session);
    if (session.answers === former) session.answers = former.next;
    for (let answer = session.answers; answer !== undefined; answer = answer.next) {
      if (answer.next === former) answer.next = former.next;
    }
    this.#uncount(former);
    if (reply !== undefined) this.remember(session, number, reply);
  }

  forgetBelow(session: Session, number: number): void {
    if (number <= session.answeredBelow) return;
    this.#before.keep(session);
    session.answeredBelow = number;
    // This reverses the chain. Saved states and their hashes depend on that.
    let kept: Answer | undefined;
    let answer = session.answers;
    while (answer !== undefined) {
      const { next } = answer;
      if (answer.number < number) {
        this.#uncount(answer);
      } else {
        answer.next = kept;
        kept = answer;
      }
      answer = next;
    }
    session.answers = kept;
  }

  save(writer: ByteWriter): void {
    writer.varint(this.size);
    for (const session of this.#byExpiry.all()) saveSession(writer, session);
  }

  /** Behind what `head` holds. */
  *slices(head: ByteWriter): Slices {
    const all = this.#byExpiry.all();
    this.#before.begin();
    const parts = yield* savedInSlices(head.varint(this.size), all, (writer, session) => {
      saveSession(writer, this.#before.of(session));
    });
    this.#before.end();
    return parts;
  }

  static *load(reader: ByteReader): Loading<SessionTable> {
    const table = new SessionTable();
    yield* loadedInSlices(reader, reader.varint(), () => {
      const { size } = table;
      const { id, expiresAtMs, answeredBelow, answers } = readSession(reader);
      const session = table.open(id, expiresAtMs);
      if (table.size === size) throw new CorruptionError(`session ${id} is saved twice`);
      session.answeredBelow = answeredBelow;
      for (const { number, reply } of answers) table.remember(session, number, reply);
    });
    return table;
  }
}

export function saveSession(writer: ByteWriter, session: Session): void {
  const { id, expiresAtMs, answeredBelow, answers } = session;
  writer.varint(id).varint(expiresAtMs).varint(answeredBelow);
  for (let answer = answers; answer !== undefined; answer = answer.next) {
    // These are the bytes of `octetsOf`. An array for each answer would cost more than writing them.
    const { reply } = answer;
    writer.varint(answer.number).varint(reply.length);
    for (let at = 0; at < reply.length; at++) writer.u8(reply.charCodeAt(at));
  }
  writer.varint(NO_MORE_ANSWERS);
}

/** The answers in the order in which they were remembered. */
export function readSession(reader: ByteReader): Omit<Session, 'answers' | 'highest'> & {
  readonly answers: readonly { readonly number: number; readonly reply: Uint8Array }[];
} {
  const [id, expiresAtMs, answeredBelow] = [reader.varint(), reader.varint(), reader.varint()];
  const answers: { readonly number: number; readonly reply: Uint8Array }[] = [];
  for (let number = reader.varint(); number !== NO_MORE_ANSWERS; number = reader.varint()) {
    answers.push({ number, reply: reader.bytes() });
  }
  return { id, expiresAtMs, answeredBelow, answers: answers.reverse() };
}

/** Copies the answers too, because the table relinks them in place. */
function copyOfSession(session: Session): Session {
  const copy = { ...session };
  let last: Answer | undefined;
  for (let answer = session.answers; answer !== undefined; answer = answer.next) {
    const own = { number: answer.number, reply: answer.reply, next: undefined };
    if (last === undefined) copy.answers = own;
    else last.next = own;
    last = own;
  }
  return copy;
}

function endsBefore(one: Session, other: Session): boolean {
  if (one.expiresAtMs !== other.expiresAtMs) return one.expiresAtMs < other.expiresAtMs;
  return one.id < other.id;
}

export function answerTo(session: Session, number: number): Answer | undefined {
  if (number > session.highest) return undefined;
  let answer = session.answers;
  while (answer !== undefined && answer.number !== number) answer = answer.next;
  return answer;
}

/** Whether the session's answers count for fewer than these bytes. */
export function remembersUnder(session: Session, bytes: number): boolean {
  let left = bytes;
  for (let answer = session.answers; answer !== undefined && left > 0; answer = answer.next)
    left -= costOf(answer.reply);
  return left > 0;
}

function costOf(reply: string): number {
  return reply.length + ANSWER_OVERHEAD_BYTES;
}

/**
 * What things that are changed in place looked like when a walk over them began.
 * For what a `CowMap` can't hold, since others keep references to the things themselves: the table of sessions.
 * Whoever changes a thing says so before; the walk asks what it was. Invariant: costs nothing while no walk is on,
 * and during one a copy of each thing that changes. Source: before-images as databases keep them for consistent
 * reads.
 */
class BeforeImages<Thing> {
  readonly #copyOf: (thing: Thing) => Thing;
  #images: Map<Thing, Thing> | undefined;

  constructor(copyOf: (thing: Thing) => Thing) {
    this.#copyOf = copyOf;
  }

  /** One walk at a time: another one forgets what the one before still wanted to know. */
  begin(): void {
    this.#images = new Map();
  }

  end(): void {
    this.#images = undefined;
  }

  /** To be called before each change of the thing. */
  keep(thing: Thing): void {
    const images = this.#images;
    if (images !== undefined && !images.has(thing)) images.set(thing, this.#copyOf(thing));
  }

  /** The thing as it was when the walk began; to be read at once, for it may be the thing itself. */
  of(thing: Thing): Thing {
    return this.#images?.get(thing) ?? thing;
  }
}

// A sorted list of any length in which no call takes long. One array would move a million places whenever the first of
// them goes; here they lie in short runs, one behind the other. Invariant: a run is never changed, only replaced, so that
// a walk sees the moment at which it began.

export class SortedRuns<Item> {
  readonly #isBefore: (one: Item, other: Item) => boolean;
  #runs: (readonly Item[])[] = [];

  /** Of two different items one must be before the other. */
  constructor(isBefore: (one: Item, other: Item) => boolean) {
    this.#isBefore = isBefore;
  }

  get first(): Item | undefined {
    return this.#runs[0]?.[0];
  }

  add(item: Item): void {
    const isBehind = (known: Item | undefined): boolean => known !== undefined && this.#isBefore(known, item);
    // Behind all others an item belongs to the last run; mostly it does.
    const at = Math.max(
      0,
      Math.min(
        firstNot(this.#runs, (run) => isBehind(run.at(-1))),
        this.#runs.length - 1,
      ),
    );
    const run = this.#runs[at] ?? [];
    const place = firstNot(run, isBehind);
    if (run.length < RUN_ITEMS_MAX) {
      this.#runs[at] = run.toSpliced(place, 0, item);
    } else if (place === run.length) {
      this.#runs.push([item]);
    } else {
      this.#runs.splice(at, 1, run.slice(0, RUN_ITEMS_MAX / 2), run.slice(RUN_ITEMS_MAX / 2));
      this.add(item);
    }
  }

  /** Takes out those at the beginning for which it holds. */
  takeWhile(holds: (item: Item) => boolean): readonly Item[] {
    const taken: Item[] = [];
    let whole = 0;
    for (const run of this.#runs) {
      const stays = run.findIndex((item) => !holds(item));
      for (const item of stays < 0 ? run : run.slice(0, stays)) taken.push(item);
      if (stays >= 0) {
        this.#runs[whole] = run.slice(stays);
        break;
      }
      whole += 1;
    }
    this.#runs.splice(0, whole);
    return taken;
  }

  /** All as they are now, however slowly they are read. */
  all(): Iterable<Item> {
    const runs = [...this.#runs];
    return (function* () {
      for (const run of runs) yield* run;
    })();
  }
}

/** Where in the list the first item stands for which it does not hold; it holds for all before that one. */
function firstNot<Item>(list: readonly Item[], holds: (item: Item) => boolean): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(list[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
