// Applies each command of a client's session at most once, and gives a repeat the first answer.
//
// A client repeats a command whose answer was lost. So `world/group-machine.ts` wraps the features' machine in this one.
// Sessions are replicated state: each snapshot has them, and they end by the log's time. So all copies agree on them.
// 1. A session's command number reaches the inner machine at most once. A repeat gets the remembered answer, or else
//    a refusal. An expired session always gets a refusal.
// 2. Numbers may come in any order within a session's window. `answeredBelow`, the start of the window, only grows.
// 3. The window bounds the answers of one session, and `SessionLimits` bounds those of all sessions.
// 4. Long answers have a limit of their own. Beyond it, the oldest ones lose their values.
// Source: Ongaro's thesis, section 6.3, with a window instead of one outstanding command.
import { ByteReader, ByteWriter, octetsOf } from '../base/bytes.ts';
import { CorruptionError } from '../base/errors.ts';
import { atOnce, type Loading, type Slices } from '../base/slices.ts';
import {
  answerTo,
  type LongAnswers,
  readSession,
  remembersUnder,
  saveSession,
  type Session,
  SessionTable,
} from './session-table.ts';
import { type Applied, type AppliedEntry, restoredInSlices, slicesOf, type StateMachine } from './state-machine.ts';

/** The size of a session's window. A number this far past `answeredBelow` gets `too-many-outstanding`. */
export const OUTSTANDING_MAX = 256;
/** Says how much a log remembers of its sessions. All copies must agree on it, so only an entry may change it. */
export interface SessionLimits {
  /** The most sessions that a log keeps. A further one gets `too-many-sessions` until others end. */
  readonly sessionsMax: number;
  /**
   * The most bytes that the remembered answers of all sessions may take. Beyond it, each session may have only one
   * answer. A client that waits for each answer notices nothing, and others get `too-many-outstanding`.
   */
  readonly rememberedBytesMax: number;
  /** Each session raises `rememberedBytesMax` by this many bytes. */
  readonly bytesPerSession: number;
}

/** A log has these limits before revision 3, until it has `CROWDED_SESSIONS`. */
export const FIRST_LIMITS: SessionLimits = {
  sessionsMax: 100_000,
  rememberedBytesMax: 64 * 1024 * 1024,
  bytesPerSession: 0,
};
/** These fit a million players a day, each with four log-ins, in about 0.8 GB. */
export const WIDE_LIMITS: SessionLimits = { ...FIRST_LIMITS, sessionsMax: 4_000_000, bytesPerSession: 320 };
/** With this many sessions, a leader asks for `WIDE_LIMITS`. That is long before the log refuses anybody. */
export const CROWDED_SESSIONS = 50_000;
/** A session may remember this much however full the log is, so that one hoarder costs the others no call. */
export const SESSION_SHARE_BYTES = 4_096;
const FORMAT = 1;

/** The fields of a command that name its session. */
export interface SessionHead {
  /** The session's ID. A command with 0 has no session: it runs each time, so a repeat must be harmless. */
  readonly session: number;
  /** The session's end by the log's time, in Unix milliseconds. All commands of a session name the same one. */
  readonly sessionExpiresAtMs: number;
  /** The command's number in its session. A repeat has the same number. */
  readonly number: number;
  /** The client has the answers to all lower numbers, so the log may forget them. It counts up to `number` at most. */
  readonly answeredBelow: number;
}

/**
 * - `session-expired`: the session has ended by the log's time. This entry hasn't applied the command.
 * - `session-mismatch`: the log knows the session with another end.
 * - `already-answered`: the number is below `answeredBelow`, so the log has forgotten its answer.
 * - `too-many-outstanding`, `too-many-sessions`: the command had no effect. The client may send its number again.
 */
export type SessionRefusal =
  | 'session-expired'
  | 'session-mismatch'
  | 'already-answered'
  | 'too-many-outstanding'
  | 'too-many-sessions';

export interface SessionOptions {
  /** Reads a command's session. If it returns `undefined`, the command goes straight to the inner machine. */
  head(command: Uint8Array): SessionHead | undefined;
  /** Returns the reply to a repeat, given the first reply. It may differ if the rules have changed since. */
  recall?(reply: Uint8Array, entry: AppliedEntry): Uint8Array;
  /** Encodes a refusal as a reply. */
  refuse(reason: SessionRefusal, entry: AppliedEntry): Uint8Array;
  /** Returns the size of a session's window. The default is `OUTSTANDING_MAX`. */
  outstandingMax?(session: number): number;
  /** Returns the limits of a log with this many sessions. The default is `FIRST_LIMITS`. */
  limits?(sessions: number): SessionLimits;
  /** Returns whether each session has `SESSION_SHARE_BYTES` beyond the limits. */
  hasShares?(): boolean;
  /** Without it, long answers stay whole until their sessions end. */
  readonly longAnswers?: LongAnswers;
  /** Returns the command that widens the limits, or `undefined` if they're wide or can't change yet. */
  widening?(): Uint8Array | undefined;
}

/** A state machine whose sessions can be copied to another log, or into a restored state. */
export interface SessionMachine extends StateMachine {
  /** Returns a session with its answers as bytes, for `learn`. It's `undefined` for an unknown session. */
  remembered(session: number): Uint8Array | undefined;
  /** Adds a session's answers from another machine. Throws `InvalidInputError` for bytes that aren't a session. */
  learn(session: Uint8Array): void;
  /** Returns a session with only its answer to this command, for `learn`. It's `undefined` if there is none. */
  rememberedAnswer(command: Pick<SessionHead, 'session' | 'number'>): Uint8Array | undefined;
  /** Whether `learn` would add an answer, and there is room for its session. Throws as `learn` does. */
  lacks(session: Uint8Array, nowMs: number): boolean;
  /** Forgets the sessions that have ended, and shortens long answers, as each command does. */
  expire(nowMs: number): void;
  /** Forgets all sessions, so that `learn` can bring those of a later state. */
  forgetAll(): void;
  /** Yields the bytes of each session, in the same order on every copy. */
  all(): Iterable<Uint8Array>;
}

/** Wraps a machine, so that each command of a session reaches it at most once. */
export function exactlyOnce(inner: StateMachine, options: SessionOptions): SessionMachine {
  return new ExactlyOnce(inner, options);
}

class ExactlyOnce implements SessionMachine {
  readonly #inner: StateMachine;
  readonly #options: SessionOptions;
  #table = new SessionTable();
  /** The size of the sessions in the last snapshot. It only sizes the next buffer. */
  #snapshotBytes = 0;

  constructor(inner: StateMachine, options: SessionOptions) {
    this.#inner = inner;
    this.#options = options;
  }

  apply(entry: AppliedEntry): Applied {
    this.#table.expire(entry.timeMs);
    const head = this.#options.head(entry.command);
    if (head === undefined || head.session === 0) return this.#applyInner(entry);
    const session = this.#findOrOpen(head, entry.timeMs);
    if (typeof session === 'string') return this.#refuse(session, entry);
    const remembered = answerTo(session, head.number);
    if (remembered !== undefined) {
      const reply = octetsOf(remembered.reply);
      return { reply: this.#options.recall?.(reply, entry) ?? reply, notices: [] };
    }
    const refusal = this.#moveWindow(session, head);
    if (refusal !== undefined) return this.#refuse(refusal, entry);
    const applied = this.#applyInner(entry);
    if (applied.isUndone === true) return applied;
    this.#table.remember(session, head.number, applied.reply);
    if (this.#table.longBytes > 0) this.#shortenAnswers();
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
    this.#shortenAnswers();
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

  /** The end of a session needs no entry, because the next command finds it ended. */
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
    // The sessions change in the inner machine's last step, so no caller sees a mix of two states.
    yield* restoredInSlices(this.#inner, reader.rawView(reader.remaining));
    this.#table = table;
  }

  #applyInner(entry: AppliedEntry): Applied {
    const applied = this.#inner.apply(entry);
    if (applied.late === undefined) return applied;
    for (const { session, number, reply, isUndone } of applied.late) {
      this.#table.answerLate(session, number, isUndone ? undefined : reply);
    }
    return applied;
  }

  #shortenAnswers(): void {
    const { longAnswers } = this.#options;
    if (longAnswers !== undefined) this.#table.shorten(longAnswers);
  }

  #limits(): SessionLimits {
    return this.#options.limits?.(this.#table.size) ?? FIRST_LIMITS;
  }

  /** Returns the command's session, or a refusal. The first command of a session opens it. */
  #findOrOpen(head: SessionHead, nowMs: number): Session | SessionRefusal {
    if (head.sessionExpiresAtMs <= nowMs) return 'session-expired';
    const known = this.#table.find(head.session);
    if (known === undefined) {
      if (this.#table.size >= this.#limits().sessionsMax) return 'too-many-sessions';
      return this.#table.open(head.session, head.sessionExpiresAtMs);
    }
    return known.expiresAtMs === head.sessionExpiresAtMs ? known : 'session-mismatch';
  }

  /** Forgets the answers that the client has confirmed. Then returns a refusal if the number doesn't fit the window. */
  #moveWindow(session: Session, head: SessionHead): SessionRefusal | undefined {
    // A command can't confirm its own answer, or a later one.
    this.#table.forgetBelow(session, Math.min(head.answeredBelow, head.number));
    if (head.number < session.answeredBelow) return 'already-answered';
    const max = this.#options.outstandingMax?.(session.id) ?? OUTSTANDING_MAX;
    if (head.number >= session.answeredBelow + max) return 'too-many-outstanding';
    if (session.answers === undefined) return undefined;
    const { rememberedBytesMax, bytesPerSession } = this.#limits();
    const isFull = this.#table.rememberedBytes >= rememberedBytesMax + bytesPerSession * this.#table.size;
    if (!isFull) return undefined;
    const isWithinShare = this.#options.hasShares?.() === true && remembersUnder(session, SESSION_SHARE_BYTES);
    return isWithinShare ? undefined : 'too-many-outstanding';
  }

  #refuse(reason: SessionRefusal, entry: AppliedEntry): Applied {
    return { reply: this.#options.refuse(reason, entry), notices: [] };
  }
}

function lacksAnswer(session: Session, number: number): boolean {
  return number >= session.answeredBelow && answerTo(session, number) === undefined;
}
