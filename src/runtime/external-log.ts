// A group's log that an external service keeps, such as etcd: its head, its batches of entries, and the appends to it.
//
// `external-log-group` owns one of each class. The head says which member leads the group, and how long the log is. Only the
// member that wrote itself into the head appends. Each change compares the whole head, so a deposed leader changes nothing,
// whatever the clocks say.
// Invariant: one change at a time, since each is made of the head that was known before.
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import { crc32c } from '../base/crc32c.ts';
import { CorruptionError, InvalidInputError } from '../base/errors.ts';
import { type NodeId, nodeId } from '../base/id.ts';
import { encodeMarker, momentOfEntry } from '../base/moment.ts';
import type { Entry } from '../protocols/state-machine.ts';
import type { GroupAnswer } from '../wire/peers/peer.ts';
import type { WaitingAnswers, WaitingCalls } from './external-log-calls.ts';
import { pauseFor } from './in-pieces.ts';
import { LogMarkers, type NodeMoment } from './log-markers.ts';
import type { Clock, CommandLog, EngineAnswer, LogHead } from './ports.ts';

/** Nobody takes the lead from who is only slow; the members try one after the other. */
const MISSED_MS = 250;
const RANK_MS = 150;
/** Where two can't see each other, and both the log, they do not take turns all the time. */
const CALM_MS = 3_000;
const POLL_MS = 5;

export interface ExternalLogHeadOptions {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  readonly log: CommandLog;
  readonly answers: WaitingAnswers;
  readonly clock: Clock;
  readonly connected: (member: NodeId) => boolean;
  readonly isStopped: () => boolean;
  /** Somebody else has written to the log. */
  readonly overtaken: () => void;
  readonly elected: (epoch: number) => void;
  readonly handedOver: () => void;
  readonly deposed: () => void;
}

export class ExternalLogHead {
  readonly #o: ExternalLogHeadOptions;
  #known: LogHead = { epoch: 0, leader: 0, last: 0 };
  #leads = 0;
  #isSeen = false;
  #isChanging = false;
  /** Nobody else is to begin a change, nor this member to lead. */
  #isHandedOver = false;
  #missedSinceMs: number | undefined;
  #calmUntilMs = 0;
  /** The leader of this epoch has left the group. */
  #leftEpoch: number | undefined;

  constructor(options: ExternalLogHeadOptions) {
    this.#o = options;
  }

  get known(): LogHead {
    return this.#known;
  }

  /** The epoch in which this member leads; 0 when it does not. */
  get leads(): number {
    return this.#leads;
  }

  get leader(): NodeId | undefined {
    return this.#known.leader === 0 ? undefined : nodeId(this.#known.leader);
  }

  get mayChange(): boolean {
    return !this.#isChanging && !this.#isHandedOver;
  }

  /** This member itself is named only where it leads: before, it has yet to take over what it was given. */
  get moved(): GroupAnswer {
    const { leader } = this;
    return { kind: 'moved', leader: leader === this.#o.self ? undefined : leader, term: this.#known.epoch };
  }

  /** What stands in the log, or stood there a moment ago. */
  seen(head: LogHead): void {
    this.#isSeen = true;
    if (!this.#isChanging) this.know(head);
  }

  know(head: LogHead): void {
    const { epoch, last } = this.#known;
    if (head.epoch < epoch || (head.epoch === epoch && head.last < last)) return;
    const isDeposed = this.#leads > 0 && head.epoch !== this.#leads;
    this.#known = head;
    if (!isDeposed) return;
    this.#leads = 0;
    this.#calmUntilMs = this.#o.clock.monotonicMs() + CALM_MS;
    this.#o.deposed();
  }

  /** A topology here may still have that node. If this group keeps the topology, only a new leader can correct it. */
  leftBy(node: NodeId): void {
    if (node === this.#known.leader) this.#leftEpoch = this.#known.epoch;
  }

  /** For as long as the work lasts, nobody else changes the head. */
  async changing(work: () => Promise<void>): Promise<void> {
    this.#isChanging = true;
    await work();
    this.#isChanging = false;
  }

  /** Answers the head that stands then. The same again is harmless: it finds what was written, or another's. */
  async write(next: LogHead, batch?: Uint8Array): Promise<EngineAnswer<LogHead>> {
    const { answers, log, overtaken } = this.#o;
    const answer = await answers.of('write', () => log.advance(this.#known, next, batch));
    if (answer.kind === 'done' && !isSame(answer.value, next)) overtaken();
    return answer;
  }

  /** Takes the lead where it is this member's turn; `applied`: nobody leads with a state that is behind. */
  leadIfDue(applied: number): void {
    if (this.#isSeen && this.mayChange && applied === this.#known.last && this.#isTurn()) void this.#lead();
  }

  /** Lets a member lead at once, or 0: whoever is first. Resolves when that is written down, or can't be. */
  async handOver(to: number, isLeaving: boolean): Promise<void> {
    this.#isHandedOver = true;
    while (this.#isChanging && !this.#o.isStopped()) await pauseFor(this.#o.clock, POLL_MS);
    if (this.#leads > 0) {
      await this.changing(async () => {
        const written = await this.write({ epoch: this.#leads + 1, leader: to, last: this.#known.last });
        if (written.kind === 'done') this.know(written.value);
        this.#o.handedOver();
      });
    }
    this.#isHandedOver = isLeaving;
  }

  #isTurn(): boolean {
    const { clock, connected, members, self } = this.#o;
    const { epoch, leader } = this.#known;
    const nowMs = clock.monotonicMs();
    if (leader === self) return true;
    // A node that has left the group may never have handed it over.
    if (epoch !== this.#leftEpoch && members.some((member) => member === leader && connected(member))) {
      this.#missedSinceMs = undefined;
      return false;
    }
    this.#missedSinceMs ??= nowMs;
    const patienceMs = (leader === 0 ? 0 : MISSED_MS) + RANK_MS * members.indexOf(self);
    return nowMs >= this.#calmUntilMs && nowMs - this.#missedSinceMs >= patienceMs;
  }

  async #lead(): Promise<void> {
    const { epoch, last } = this.#known;
    const next = { epoch: epoch + 1, leader: this.#o.self, last };
    let written: EngineAnswer<LogHead> | undefined;
    await this.changing(async () => void (written = await this.write(next)));
    if (written?.kind !== 'done' || this.#o.isStopped()) return;
    this.#missedSinceMs = undefined;
    this.know(written.value);
    if (!isSame(written.value, next)) return;
    this.#leads = next.epoch;
    this.#o.elected(next.epoch);
  }
}

export function isSame(a: LogHead, b: LogHead): boolean {
  return a.epoch === b.epoch && a.leader === b.leader && a.last === b.last;
}

const SUM_BYTES = 4;
const NO_COMMAND: Uint8Array = new Uint8Array(0);

/**
 * Entries of a log that is kept outside of the world, some together: as bytes, with a sum over them.
 * `external-log-group` writes and reads them. Layout: the place before the first entry and the epoch as varints, how many
 * there are, then for each its time and its command behind its length; then the place and the moment of each marker; last
 * a CRC-32C over all of that. An entry without a command is a marker, or what another log entered for itself before it
 * was moved here. A batch is of one epoch.
 */
export function encodeBatch(entries: readonly Entry[]): Uint8Array {
  const [first] = entries;
  const writer = new ByteWriter(1_024)
    .varint((first?.index ?? 1) - 1)
    .varint(first?.term ?? 0)
    .varint(entries.length);
  for (const { kind, timeMs, data } of entries) writer.varint(timeMs).bytes(kind === 'command' ? data : NO_COMMAND);
  for (const [place, moment] of entries.map(momentOfEntry).entries())
    if (moment > 0) writer.varint(place).varint(moment);
  const bytes = writer.finish();
  return new ByteWriter(bytes.length + SUM_BYTES).raw(bytes).u32(crc32c(bytes)).finish();
}

/** Throws `CorruptionError` for bytes that `encodeBatch` did not make, or that are not as it made them. */
export function decodeBatch(bytes: Uint8Array): readonly Entry[] {
  try {
    const body = bytes.subarray(0, Math.max(0, bytes.length - SUM_BYTES));
    const sum = new ByteReader(bytes, body.length).u32();
    if (sum !== crc32c(body)) throw new InvalidInputError('its sum is another');
    const reader = new ByteReader(body);
    const [before, term, count] = [reader.varint(), reader.varint(), reader.varint()];
    if (count > reader.remaining || !Number.isSafeInteger(before + count))
      throw new InvalidInputError(`it can't have ${count} entries after entry ${before}`);
    const entries = Array.from({ length: count }, (_, place): Entry => {
      const [timeMs, data] = [reader.varint(), reader.bytes()];
      return { index: before + place + 1, term, kind: data.length === 0 ? 'noop' : 'command', timeMs, data };
    });
    while (reader.remaining > 0) {
      const place = reader.varint();
      const entry = entries[place];
      if (entry?.kind !== 'noop') throw new InvalidInputError('a marker has no entry');
      entries[place] = { ...entry, data: encodeMarker(reader.varint()) };
    }
    return entries;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new CorruptionError(`a batch of a log is damaged where it is kept: ${cause.message}`);
  }
}

const AGAIN_MS = 50;
/** While the engine is away, it is tried so often. */
const PROBE_MS = 250;

interface ExternalLogAppendsOptions {
  readonly answers: WaitingAnswers;
  readonly calls: WaitingCalls;
  readonly clock: Clock;
  readonly head: ExternalLogHead;
  readonly isStopped: () => boolean;
  readonly moment: NodeMoment | undefined;
  /** The log's time, which never runs back. */
  readonly timeMs: () => number;
  /** They are in the log. */
  readonly appended: (entries: readonly Entry[], head: LogHead, batch: Uint8Array) => void;
}

/**
 * Takes what waits in a group to the log that others keep: many commands in one append, one append at a time.
 * `external-log-group` owns one, and calls it in its turn while this member leads. An append without an answer may be in
 * the log: it is asked again as it is, which is harmless, until the log tells. Whose command surely never reached it
 * is refused once the engine is away, and so is everybody behind them.
 */
export class ExternalLogAppends {
  readonly #o: ExternalLogAppendsOptions;
  readonly #markers: LogMarkers | undefined;
  /** It begins each batch until one is in the log, because the engine may refuse a batch. */
  #marker: Uint8Array | undefined;

  constructor(options: ExternalLogAppendsOptions) {
    this.#o = options;
    const { moment } = options;
    const takeMarker = (marker: Uint8Array): boolean => {
      this.#marker = marker;
      return true;
    };
    this.#markers = moment && new LogMarkers(moment, takeMarker);
  }

  /** Whether a command or a marker waits. */
  get isDue(): boolean {
    return this.#o.calls.hasCommands || this.#marker !== undefined;
  }

  /** Gives the next batch a marker, if the moment has risen. This member leads. */
  markIfDue(): void {
    this.#markers?.tick(this.#o.head.leads);
  }

  /** One batch of the marker and the commands that wait now; this member leads. */
  append(): Promise<void> {
    const { calls, head } = this.#o;
    const { epoch, leader, last } = head.known;
    if (calls.hasCommands) this.#markers?.appendIfDue(epoch);
    const [timeMs, marker] = [this.#o.timeMs(), this.#marker];
    const first = marker === undefined ? [] : [marker];
    const entries = [...first, ...calls.place(last + first.length, epoch)].map((data, place): Entry => {
      return { index: last + place + 1, term: epoch, kind: place < first.length ? 'noop' : 'command', timeMs, data };
    });
    const next = { epoch, leader, last: last + entries.length };
    const batch = encodeBatch(entries);
    return head.changing(async () => {
      const stands = await this.#written(next, batch);
      if (stands === undefined) return;
      if (isSame(stands, next)) {
        if (this.#marker === marker) this.#marker = undefined;
        this.#o.appended(entries, next, batch);
      }
      head.know(stands);
    });
  }

  /** The head that stands then; `undefined` where surely nothing was written, or this member ends. */
  async #written(next: LogHead, batch: Uint8Array): Promise<LogHead | undefined> {
    const { answers, calls, clock, head, isStopped } = this.#o;
    for (let mayBeThere = false; !isStopped();) {
      const answer = await head.write(next, batch);
      if (answer.kind === 'done') return answer.value;
      mayBeThere ||= answer.kind === 'uncertain';
      const isAway = answers.isAway('write');
      if (isAway) calls.refuse(mayBeThere ? next.last : head.known.last);
      await pauseFor(clock, isAway ? PROBE_MS : AGAIN_MS);
      if (isAway && !mayBeThere) return undefined;
    }
    return undefined;
  }
}
