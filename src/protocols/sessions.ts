// Client sessions: a command is applied at most once, and a repeat gets the first answer.
//
// `world/group-machine` wraps the machine that holds the features. The table of sessions is replicated
// state: it is in every snapshot, and sessions end by the log's time, so that all replicas agree on
// what was applied before. A machine without it would apply a command again whose answer was lost.
// 1. A number of a session reaches the inner machine at most once, ever: while its answer is
//    remembered the repeat gets that, later it is refused, and an expired session is always refused.
// 2. Numbers may come in any order within the window; `answeredBelow` only grows.
// 3. What is remembered is bounded per session (window) and altogether (bytes, sessions).
// Source: Ongaro's thesis, section 6.3, with a window instead of one outstanding command.
import { ByteReader, ByteWriter, octetsOf } from '../base/bytes.ts';
import { CorruptionError } from '../base/errors.ts';
import { atOnce, type Loading, type Slices } from '../base/slices.ts';
import { answerTo, readSession, saveSession, type Session, SessionTable } from './session-table.ts';
import { type Applied, type AppliedEntry, restoredInSlices, slicesOf, type StateMachine } from './state-machine.ts';

/** Numbers at or beyond the lowest unanswered one plus this are refused: `too-many-outstanding`. */
export const OUTSTANDING_MAX = 256;
/** How much a log remembers of its sessions. Copies must agree on it: it changes by an entry of the log. */
export interface SessionLimits {
  /** One more is refused as `too-many-sessions` until others end. */
  readonly sessionsMax: number;
  /**
   * Remembered answers of all sessions. Beyond it a session may have one at a time: a client that asks
   * one thing after another notices nothing, one that hoards is refused as `too-many-outstanding`.
   */
  readonly rememberedBytesMax: number;
  /** Each session adds so much to that. */
  readonly bytesPerSession: number;
}

/** Of a log that has had few sessions so far. */
export const FIRST_LIMITS: SessionLimits = {
  sessionsMax: 100_000,
  rememberedBytesMax: 64 * 1024 * 1024,
  bytesPerSession: 0,
};
/** A million players a day, each with four log-ins: some 0.8 GB. The answer that each session may have anyway is free. */
export const WIDE_LIMITS: SessionLimits = { ...FIRST_LIMITS, sessionsMax: 4_000_000, bytesPerSession: 320 };
/** With so many sessions a log asks for wider limits: long before it refuses anybody. */
export const CROWDED_SESSIONS = 50_000;
const FORMAT = 1;

/** Session 0 is no session: such commands pass through and must be harmless when repeated. */
export interface SessionHead {
  readonly session: number;
  readonly sessionExpiresAtMs: number;
  readonly number: number;
  /** Every lower number has had its answer, by the client's word. */
  readonly answeredBelow: number;
}

/**
 * - `session-expired`: the session's time is over by the log's time; it was not applied now.
 * - `session-mismatch`: the session is known with another end than this.
 * - `already-answered`: below `answeredBelow`; the answer was given and is forgotten.
 * - `too-many-outstanding`, `too-many-sessions`: not applied; the same number may be asked again.
 */
export type SessionRefusal =
  | 'session-expired'
  | 'session-mismatch'
  | 'already-answered'
  | 'too-many-outstanding'
  | 'too-many-sessions';

export interface SessionOptions {
  /** `undefined` for bytes that are no command: the inner machine then refuses them. */
  head(command: Uint8Array): SessionHead | undefined;
  /** What a repeat is told of an answer that was given before, where that may be no more what it was. */
  recall?(reply: Uint8Array, entry: AppliedEntry): Uint8Array;
  /** The reply bytes of a refusal. */
  refuse(reason: SessionRefusal, entry: AppliedEntry): Uint8Array;
  /** Numbers at or beyond the lowest unanswered one plus this are refused; `OUTSTANDING_MAX` unless said. */
  outstandingMax?(session: number): number;
  /** `FIRST_LIMITS` unless said. `sessions`: so many there are. */
  limits?(sessions: number): SessionLimits;
  /** The command that brings wider ones; `undefined` where they are in force, or may not be yet. */
  widening?(): Uint8Array | undefined;
}

/** What is known of one session can be carried to a machine that the session goes on with. */
export interface SessionMachine extends StateMachine {
  /** What is remembered of a session; `undefined` where it is not known. */
  remembered(session: number): Uint8Array | undefined;
  /** Learns what another machine remembers; throws `InvalidInputError` for bytes that are no session. */
  learn(session: Uint8Array): void;
  /** Returns a session with only its answer to this command, for `learn`. It's `undefined` if there is none. */
  rememberedAnswer(command: Pick<SessionHead, 'session' | 'number'>): Uint8Array | undefined;
  /** Whether `learn` would add an answer, and there is room for its session. Throws as `learn` does. */
  lacks(session: Uint8Array, nowMs: number): boolean;
  /** Forgets the sessions that have ended, as each command does. */
  expire(nowMs: number): void;
  /** Forgets all sessions, so that `learn` can bring those of a later state. */
  forgetAll(): void;
  /** What is remembered of each session, in the same order on every copy. */
  all(): Iterable<Uint8Array>;
}

/** The inner machine, to which each command of a session comes at most once. */
export function exactlyOnce(inner: StateMachine, options: SessionOptions): SessionMachine {
  return new ExactlyOnce(inner, options);
}

class ExactlyOnce implements SessionMachine {
  readonly #inner: StateMachine;
  readonly #options: SessionOptions;
  #table = new SessionTable();
  #snapshotBytes = 0;

  constructor(inner: StateMachine, options: SessionOptions) {
    this.#inner = inner;
    this.#options = options;
  }

  apply(entry: AppliedEntry): Applied {
    this.#table.expire(entry.timeMs);
    const head = this.#options.head(entry.command);
    if (head === undefined || head.session === 0) return this.#apply(entry);
    const session = this.#admit(head, entry.timeMs);
    if (typeof session === 'string') return this.#refuse(session, entry);
    const remembered = answerTo(session, head.number);
    if (remembered !== undefined) {
      const reply = octetsOf(remembered.reply);
      return { reply: this.#options.recall?.(reply, entry) ?? reply, notices: [] };
    }
    const refusal = this.#place(session, head);
    if (refusal !== undefined) return this.#refuse(refusal, entry);
    const applied = this.#apply(entry);
    if (applied.isUndone === true) return applied;
    this.#table.remember(session, head.number, applied.reply);
    return applied;
  }

  remembered(id: number): Uint8Array | undefined {
    const session = this.#table.find(id);
    if (session === undefined) return undefined;
    const writer = new ByteWriter();
    saveSession(writer, session);
    return writer.finish();
  }

  rememberedAnswer({ session: id, number }: Pick<SessionHead, 'session' | 'number'>): Uint8Array | undefined {
    const session = this.#table.find(id);
    const answer = session && answerTo(session, number);
    if (session === undefined || answer === undefined) return undefined;
    const writer = new ByteWriter(32 + answer.reply.length);
    saveSession(writer, { ...session, answers: { number, reply: answer.reply, next: undefined } });
    return writer.finish();
  }

  lacks(bytes: Uint8Array, nowMs: number): boolean {
    const reader = new ByteReader(bytes);
    const { id, expiresAtMs, answers } = readSession(reader);
    reader.end();
    if (expiresAtMs <= nowMs) return false;
    const session = this.#table.find(id);
    if (session === undefined) return this.#table.size < this.#limits().sessionsMax;
    return answers.some(({ number }) => lacksAnswer(session, number));
  }

  expire(nowMs: number): void {
    this.#table.expire(nowMs);
  }

  forgetAll(): void {
    this.#table = new SessionTable();
  }

  *all(): Iterable<Uint8Array> {
    for (const { id } of this.#table.all()) yield this.remembered(id) as Uint8Array;
  }

  learn(bytes: Uint8Array): void {
    const reader = new ByteReader(bytes);
    const { id, expiresAtMs, answeredBelow, answers } = readSession(reader);
    reader.end();
    const session = this.#table.find(id) ?? this.#table.open(id, expiresAtMs);
    this.#table.forgetBelow(session, answeredBelow);
    for (const { number, reply } of answers) {
      if (lacksAnswer(session, number)) this.#table.remember(session, number, reply);
    }
  }

  opening(): Uint8Array | undefined {
    const opening = this.#inner.opening?.();
    return opening === undefined && this.#table.size >= CROWDED_SESSIONS ? this.#options.widening?.() : opening;
  }

  mustWait(request: Uint8Array, kind: 'command' | 'query'): boolean {
    return this.#inner.mustWait?.(request, kind) ?? false;
  }

  /** Sessions that end need no entry for it: the next command finds them ended. */
  dueMs(lastMs: number): number | undefined {
    return this.#inner.dueMs?.(lastMs);
  }

  query(request: Uint8Array, index: number, timeMs: number): Uint8Array {
    return this.#inner.query(request, index, timeMs);
  }

  snapshot(): Uint8Array {
    const inner = this.#inner.snapshot();
    const writer = new ByteWriter(this.#snapshotBytes + inner.length + 1024).u8(FORMAT);
    this.#table.save(writer);
    this.#snapshotBytes = writer.length;
    return writer.raw(inner).finish();
  }

  *slices(): Slices {
    const inner = slicesOf(this.#inner);
    let step = inner.next();
    const own = yield* this.#table.slices(new ByteWriter().u8(FORMAT));
    for (; step.done !== true; step = inner.next()) yield undefined;
    return [...own, ...step.value];
  }

  restore(snapshot: Uint8Array): void {
    atOnce(this.restoreInSlices(snapshot));
  }

  *restoreInSlices(snapshot: Uint8Array): Loading<undefined> {
    const reader = new ByteReader(snapshot);
    const format = reader.u8();
    if (format !== FORMAT) throw new CorruptionError(`sessions are saved in format ${format}`);
    const table = yield* SessionTable.load(reader);
    // Both change in one step, the inner machine's last one.
    yield* restoredInSlices(this.#inner, reader.rawView(reader.remaining));
    this.#table = table;
  }

  #apply(entry: AppliedEntry): Applied {
    const applied = this.#inner.apply(entry);
    if (applied.late === undefined) return applied;
    for (const { session, number, reply, isUndone } of applied.late) {
      this.#table.answerLate(session, number, isUndone ? undefined : reply);
    }
    return applied;
  }

  #limits(): SessionLimits {
    return this.#options.limits?.(this.#table.size) ?? FIRST_LIMITS;
  }

  /** The command's session, made at first sight, or why it may not have one. */
  #admit(head: SessionHead, nowMs: number): Session | SessionRefusal {
    if (head.sessionExpiresAtMs <= nowMs) return 'session-expired';
    const known = this.#table.find(head.session);
    if (known === undefined) {
      if (this.#table.size >= this.#limits().sessionsMax) return 'too-many-sessions';
      return this.#table.open(head.session, head.sessionExpiresAtMs);
    }
    return known.expiresAtMs === head.sessionExpiresAtMs ? known : 'session-mismatch';
  }

  /** Takes the client's word on what was answered, then says whether the number may be applied. */
  #place(session: Session, head: SessionHead): SessionRefusal | undefined {
    // A command that is still asked is not answered, whatever it says about itself.
    this.#table.forgetBelow(session, Math.min(head.answeredBelow, head.number));
    if (head.number < session.answeredBelow) return 'already-answered';
    const max = this.#options.outstandingMax?.(session.id) ?? OUTSTANDING_MAX;
    if (head.number >= session.answeredBelow + max) return 'too-many-outstanding';
    if (session.answers === undefined) return undefined;
    const { rememberedBytesMax, bytesPerSession } = this.#limits();
    const isFull = this.#table.rememberedBytes >= rememberedBytesMax + bytesPerSession * this.#table.size;
    return isFull ? 'too-many-outstanding' : undefined;
  }

  #refuse(reason: SessionRefusal, entry: AppliedEntry): Applied {
    return { reply: this.#options.refuse(reason, entry), notices: [] };
  }
}

function lacksAnswer(session: Session, number: number): boolean {
  return number >= session.answeredBelow && answerTo(session, number) === undefined;
}
