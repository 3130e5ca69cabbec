// Follows a log that others keep: entries of other leaders, who leads, and how far reads must wait.
//
// `external-log-group` owns one. The leader sends the members what it appends, which spares most reads. An entry that is
// not sent, or arrives in another order, is read from the log.
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import { CorruptionError, InvalidInputError } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { readMarkTime, writeMarkTime } from '../base/moment.ts';
import type { Entry, Membership, Snapshot, SnapshotMark } from '../protocols/raft/messages.ts';
import { BUSY, type WaitingAnswers, type WaitingCalls } from './external-log-calls.ts';
import { decodeBatch, type ExternalLogHead } from './external-log.ts';
import { pauseFor } from './in-pieces.ts';
import type { Clock, CommandLog, LogHead, LogPage } from './ports.ts';
import type { EntryQueue } from './state-log.ts';
import type { WakeLoop } from './wake-loop.ts';

const KINDS = ['news', 'stands', 'wants-state', 'state', 'appended', 'save', 'left'] as const;
const PART_BYTES: number = 256 * 1024;
/** Without news a member looks so often. */
const LOOK_MS = 500;
const AGAIN_MS = 50;

export interface ExternalLogReaderOptions {
  readonly group: string;
  readonly answers: WaitingAnswers;
  readonly calls: WaitingCalls;
  readonly clock: Clock;
  readonly entries: EntryQueue;
  readonly head: ExternalLogHead;
  readonly log: Pick<CommandLog, 'read'>;
  readonly loop: WakeLoop;
  /** Whether this node lacks the code that the entry brings into force. */
  readonly isEarly: (entry: Entry) => boolean;
  /** The log has forgotten what comes next here. */
  readonly forgotten: () => void;
  /** This member knows more entries than before, or has looked for them. */
  readonly followed: () => void;
}

export class ExternalLogReader {
  readonly #o: ExternalLogReaderOptions;
  #isLooking = false;
  #isNews = true;
  #awaitsCode = false;
  #dueMs = 0;
  #wantedMs: number = Number.NEGATIVE_INFINITY;

  constructor(options: ExternalLogReaderOptions) {
    this.#o = options;
  }

  /** Whether the log goes on with code that this node lacks. The member then neither reads nor leads. */
  get awaitsCode(): boolean {
    return this.#awaitsCode;
  }

  /** There is more in the log than is known here. */
  news(): void {
    this.#isNews = true;
  }

  lookIfDue(): void {
    const { calls, clock } = this.#o;
    const isDue = this.#isNews || calls.hasReads || clock.monotonicMs() >= this.#dueMs;
    if (isDue && !this.#isLooking) void this.#look();
  }

  /** The leader's word of what is in the log. Throws `CorruptionError` where it is damaged. */
  heard({ head, batch }: Extract<ExternalLogMessage, { kind: 'appended' }>): void {
    const { entries, head: known, loop } = this.#o;
    const reported = decodeBatch(batch);
    if (this.#isBeyond(reported)) return this.news();
    loop.guarded(() => entries.push(reported));
    known.seen(head);
    this.#o.followed();
  }

  /** Reads that were asked before it see all up to the head that it finds. */
  async #look(): Promise<void> {
    this.#isLooking = true;
    this.#isNews = false;
    const { answers, calls, clock, entries, head, log, loop } = this.#o;
    const reads = calls.takeReads();
    const after = entries.last;
    const answer = await answers.of('read', () => log.read(after));
    if (loop.isStopped) return;
    if (answer.kind === 'done') {
      loop.guarded(() => this.#take(answer.value, after));
      head.seen(answer.value.head);
      if (this.#awaitsCode) for (const read of reads) read.answer(BUSY);
      else calls.confirmed(reads, answer.value.head.last);
    } else {
      if (answers.isAway('read')) for (const read of reads) read.answer(BUSY);
      else calls.putBack(reads);
      await pauseFor(clock, AGAIN_MS);
    }
    this.#isLooking = false;
    this.#dueMs = clock.monotonicMs() + LOOK_MS;
    loop.wake();
  }

  #take({ head, batches }: LogPage, after: number): void {
    const { entries, group } = this.#o;
    if (head.last < after) {
      throw new CorruptionError(
        `the log of ${group} ends at ${head.last}, and was at ${after} before: it was put back, or another one stands there`,
      );
    }
    const found = batches.map(decodeBatch);
    const isForgotten = found.length === 0 ? head.last > entries.last : this.#isBeyond(found[0]);
    if (isForgotten) return this.#wantState();
    // No link brings such a batch, because the links of a node that has missed a publish are fenced.
    const early = found.findIndex((batch) => batch.some(this.#o.isEarly));
    this.#awaitsCode = early >= 0;
    for (const each of early < 0 ? found : found.slice(0, early)) entries.push(each);
    if (head.last > entries.last && early < 0) this.news();
    this.#o.followed();
  }

  /** Not with each look: a state is large. */
  #wantState(): void {
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs < this.#wantedMs + LOOK_MS) return;
    this.#wantedMs = nowMs;
    this.#o.forgotten();
  }

  #isBeyond([first]: readonly Entry[] = []): boolean {
    return (first?.index ?? 0) > this.#o.entries.last + 1;
  }
}

// Messages between the members of a group whose log an external service keeps, and the transfer of whole states. None is
// needed for safety: a member that misses one finds its content in the log a little later, except for a state that the
// log has forgotten.

export type ExternalLogMessage =
  /** The log has another leader, or has grown by more than fits a word. */
  | { readonly kind: 'news' }
  | { readonly kind: 'stands'; readonly applied: number; readonly saved: number }
  /** The members are changing, so the receiver must save a state of this place or a later one. */
  | { readonly kind: 'save'; readonly index: number }
  /** The sender has left the group, although the head may still name it. */
  | { readonly kind: 'left' }
  /** From this byte on, of the state of this place; 0: of a new one. */
  | { readonly kind: 'wants-state'; readonly index: number; readonly from: number }
  | {
      readonly kind: 'state';
      readonly mark: Omit<SnapshotMark, 'membership'>;
      readonly from: number;
      readonly bytes: number;
      readonly part: Uint8Array;
    }
  /** The log has grown by this batch. */
  | { readonly kind: 'appended'; readonly head: LogHead; readonly batch: Uint8Array };

export function encodeWord(word: ExternalLogMessage): Uint8Array {
  const writer = new ByteWriter().u8(KINDS.indexOf(word.kind));
  if (word.kind === 'stands') writer.varint(word.applied).varint(word.saved);
  else if (word.kind === 'save') writer.varint(word.index);
  else if (word.kind === 'wants-state') writer.varint(word.index).varint(word.from);
  else if (word.kind === 'state') {
    const { mark, from, bytes, part } = word;
    writeMarkTime(writer.varint(mark.index).varint(mark.term), mark).varint(mark.digest);
    writer.varint(from).varint(bytes).bytes(part);
  } else if (word.kind === 'appended') {
    const { epoch, leader, last } = word.head;
    writer.varint(epoch).varint(leader).varint(last).bytes(word.batch);
  }
  return writer.finish();
}

/** Throws `InvalidInputError`. */
export function decodeWord(body: Uint8Array): ExternalLogMessage {
  const reader = new ByteReader(body);
  const word = readWord(reader);
  reader.end();
  return word;
}

/** Returns the answer of a node that has left the group. Members send `stands` only to the leader in the head. */
export function answerAfterLeaving([kind]: Uint8Array): Uint8Array | undefined {
  return kind === KINDS.indexOf('stands') ? encodeWord({ kind: 'left' }) : undefined;
}

function readWord(reader: ByteReader): ExternalLogMessage {
  const kind = KINDS[reader.u8()];
  switch (kind) {
    case 'news':
    case 'left':
      return { kind };
    case 'stands':
      return { kind, applied: reader.varint(), saved: reader.varint() };
    case 'save':
      return { kind, index: reader.varint() };
    case 'wants-state':
      return { kind, index: reader.varint(), from: reader.varint() };
    case 'state': {
      const mark = { index: reader.varint(), term: reader.varint(), ...readMarkTime(reader), digest: reader.varint() };
      return { kind, mark, from: reader.varint(), bytes: reader.varint(), part: reader.bytes() };
    }
    case 'appended': {
      const head = { epoch: reader.varint(), leader: reader.varint(), last: reader.varint() };
      return { kind, head, batch: reader.bytes() };
    }
    default:
      throw new InvalidInputError('a word that members do not have');
  }
}
type StateRequest = Extract<ExternalLogMessage, { kind: 'wants-state' }>;

type StateAnswer = Extract<ExternalLogMessage, { kind: 'state' }>;

interface StateTransfersOptions {
  readonly membership: Membership;
  readonly say: (to: NodeId, word: ExternalLogMessage) => void;
  /** A state of today is to be handed to `provided`. */
  readonly wanted: () => void;
  readonly arrived: (state: Snapshot) => void;
}

/**
 * Whole states between members of a group whose log, kept by others, has forgotten what one of them lacks.
 * `external-log-group` owns one. A member that lacks entries asks the leader for its state, part by part, so that a lost
 * part costs a repeat and none has to fit a link's queue.
 */
export class StateTransfers {
  readonly #o: StateTransfersOptions;
  /** For others, until a newer one is there. */
  #kept: Snapshot | undefined;
  #waiting = new Set<NodeId>();
  #coming: { readonly index: number; readonly parts: Uint8Array[]; bytes: number } | undefined;

  constructor(options: StateTransfersOptions) {
    this.#o = options;
  }

  /** Asks for what comes next; again each time that the log is found to lack something. */
  want(leader: NodeId | undefined): void {
    if (leader === undefined) return;
    const { index = 0, bytes = 0 } = this.#coming ?? {};
    this.#o.say(leader, { kind: 'wants-state', index, from: bytes });
  }

  provided(state: Snapshot): void {
    this.#kept = state;
    for (const member of this.#waiting) this.#notify(member, { kind: 'wants-state', index: 0, from: 0 }, state);
    this.#waiting.clear();
  }

  heard(from: NodeId, word: StateRequest | StateAnswer): void {
    if (word.kind === 'state') return this.#take(from, word);
    if (word.index > 0 && word.index === this.#kept?.index) return this.#notify(from, word, this.#kept);
    this.#waiting.add(from);
    this.#o.wanted();
  }

  #notify(to: NodeId, { from }: StateRequest, { state, membership: _, ...mark }: Snapshot): void {
    const part = state.subarray(from, from + PART_BYTES);
    this.#o.say(to, { kind: 'state', mark, from, bytes: state.length, part });
  }

  #take(leader: NodeId, { mark, from, bytes, part }: StateAnswer): void {
    if (from === 0) this.#coming = { index: mark.index, parts: [], bytes: 0 };
    const coming = this.#coming;
    if (coming === undefined || coming.index !== mark.index || coming.bytes !== from) return;
    coming.parts.push(part);
    coming.bytes += part.length;
    if (coming.bytes < bytes) return this.want(leader);
    this.#coming = undefined;
    const state = new Uint8Array(bytes);
    let at = 0;
    for (const each of coming.parts) {
      state.set(each, at);
      at += each.length;
    }
    this.#o.arrived({ ...mark, membership: this.#o.membership, state });
  }
}

// All that a log which others keep has behind a place, for whoever wants it whole: a journal, or a trial of new rules.

interface LogRest {
  readonly entries: readonly Entry[];
  /** As it stood when there was no more. */
  readonly head: LogHead;
}

/** `read`: a page behind a place, whatever it takes. Throws `CorruptionError` where the log has forgotten what comes next. */
export async function restOfLog(place: number, read: (after: number) => Promise<LogPage>): Promise<LogRest> {
  const entries: Entry[] = [];
  for (;;) {
    const last = entries.at(-1)?.index ?? place;
    const { batches, head } = await read(last);
    if (head.last <= last) return { entries, head };
    const found = batches.flatMap(decodeBatch).filter(({ index }) => index > last);
    if (found[0]?.index !== last + 1) throw new CorruptionError(`entry ${last + 1} is missing where the log is kept`);
    entries.push(...found);
  }
}
