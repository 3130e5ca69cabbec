// Calls that wait for an answer of a group whose log an external service keeps. Commands wait until they are applied. Reads
// wait until the state is as far as the log was when they were asked.
//
// `external-log-group` owns one. Everybody is answered once.
import type { Entry } from '../protocols/raft/messages.ts';
import type { GroupAnswer } from '../wire/peers/peer.ts';
import type { Clock, EngineAnswer } from './ports.ts';
import type { Troubles } from './troubles.ts';

/** Who waits here; more are refused, since their answers would be late. */
const WAITING_MAX = 65_536;
/** Of commands that have no place yet, as an embedded log has it. */
const WAITING_BYTES_MAX: number = 16 * 1024 * 1024;
/** Of one append: engines take 1.5 MB at most, a third more on the way. */
const BATCH_BYTES_MAX: number = 512 * 1024;
const BATCH_ENTRIES_MAX = 4_096;

export const BUSY: GroupAnswer = { kind: 'unavailable', retryAfterMs: 50 };

export interface PendingCall {
  readonly body: Uint8Array;
  readonly answer: (answer: GroupAnswer) => void;
}

export class WaitingCalls {
  /** By the place that each was given, and the epoch: another leader's entry there says nothing of them. */
  readonly #placed = new Map<number, { readonly epoch: number; readonly answer: PendingCall['answer'] }>();
  #commands: PendingCall[] = [];
  #commandBytes = 0;
  #reads: PendingCall[] = [];
  #confirmed: (PendingCall & { readonly index: number })[] = [];

  get waiting(): number {
    return this.#commands.length + this.#placed.size + this.#reads.length + this.#confirmed.length;
  }

  get hasCommands(): boolean {
    return this.#commands.length > 0;
  }

  get hasReads(): boolean {
    return this.#reads.length > 0;
  }

  command(asked: PendingCall): void {
    const bytes = this.#commandBytes + asked.body.length;
    if (this.waiting >= WAITING_MAX || bytes > WAITING_BYTES_MAX) return asked.answer(BUSY);
    this.#commands.push(asked);
    this.#commandBytes = bytes;
  }

  read(asked: PendingCall): void {
    if (this.waiting >= WAITING_MAX) asked.answer(BUSY);
    else this.#reads.push(asked);
  }

  /** The commands of the next append, which get the places after this one. */
  place(after: number, epoch: number): readonly Uint8Array[] {
    let [count, bytes] = [0, 0];
    for (const { body } of this.#commands) {
      bytes += body.length;
      if (count > 0 && (bytes > BATCH_BYTES_MAX || count >= BATCH_ENTRIES_MAX)) break;
      count += 1;
    }
    return this.#commands.splice(0, count).map(({ body, answer }, at) => {
      this.#placed.set(after + at + 1, { epoch, answer });
      this.#commandBytes -= body.length;
      return body;
    });
  }

  applied({ index, term }: Entry, reply: Uint8Array | undefined): void {
    const placed = this.#placed.get(index);
    this.#placed.delete(index);
    const isOurs = placed?.epoch === term && reply !== undefined;
    placed?.answer(isOurs ? { kind: 'answered', reply } : { kind: 'uncertain' });
  }

  /** The log takes nothing: who waits is told so, but for those whose place, up to this one, may be in it. */
  refuse(uncertain: number): void {
    for (const [index, { answer }] of this.#placed) {
      if (index <= uncertain) continue;
      this.#placed.delete(index);
      answer(BUSY);
    }
    for (const { answer } of this.#takeCommands()) answer(BUSY);
  }

  /** Another leads. What has a place beyond `known` may be in the log; the others up to there are answered once applied. */
  deposed(known: number, moved: GroupAnswer): void {
    for (const [index, { answer }] of this.#placed) {
      if (index <= known) continue;
      this.#placed.delete(index);
      answer({ kind: 'uncertain' });
    }
    for (const { answer } of this.#takeCommands()) answer(moved);
  }

  #takeCommands(): readonly PendingCall[] {
    const commands = this.#commands;
    this.#commands = [];
    this.#commandBytes = 0;
    return commands;
  }

  /** Reads that were asked by now: for a look at the log that begins after this. */
  takeReads(): readonly PendingCall[] {
    const reads = this.#reads;
    this.#reads = [];
    return reads;
  }

  /** The log was not seen: they wait for the next look. */
  putBack(reads: readonly PendingCall[]): void {
    this.#reads.unshift(...reads);
  }

  /** They see everything that they must once so much is applied. */
  confirmed(reads: readonly PendingCall[], index: number): void {
    for (const read of reads) this.#confirmed.push({ ...read, index });
  }

  ready(applied: number): readonly PendingCall[] {
    if (this.#confirmed.length === 0) return this.#confirmed;
    const ready = this.#confirmed.filter(({ index }) => index <= applied);
    this.#confirmed = this.#confirmed.filter(({ index }) => index > applied);
    return ready;
  }
}

/** etcd elects within two seconds, as it is set by default. */
const ELECTION_MS = 2_500;

type LogWork = 'read' | 'write';
const FAULTS: Readonly<Record<LogWork, string>> = { read: "doesn't answer for", write: 'rejects writes for' };

/**
 * Whether an engine that keeps a group's log answers: for reads and for writes, since one with a full disk still
 * reads.
 * All who ask the engine hand in what they were told. For as long as an election of the engine may take, callers
 * wait; then they are refused at once, until it answers again.
 */
export class WaitingAnswers {
  readonly #group: string;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #troubles: Pick<Troubles, 'report' | 'end'>;
  /** Since when it has not answered. */
  readonly #failingSinceMs = new Map<LogWork, number>();

  constructor(group: string, clock: Pick<Clock, 'monotonicMs'>, troubles: Pick<Troubles, 'report' | 'end'>) {
    this.#group = group;
    this.#clock = clock;
    this.#troubles = troubles;
  }

  /** Asks, and remembers whether there was an answer. */
  async of<Value>(work: LogWork, ask: () => Promise<EngineAnswer<Value>>): Promise<EngineAnswer<Value>> {
    const askedMs = this.#clock.monotonicMs();
    const answer = await ask();
    const about = `log ${this.#group}`;
    if (answer.kind !== 'done') {
      if (!this.#failingSinceMs.has(work)) this.#failingSinceMs.set(work, askedMs);
      this.#troubles.report(about, `etcd ${FAULTS[work]} ${this.#group}: ${answer.why}`);
    } else if (this.#failingSinceMs.delete(work) && this.#failingSinceMs.size === 0) {
      this.#troubles.end(about);
    }
    return answer;
  }

  /** Nobody shall wait for it. */
  isAway(work: LogWork): boolean {
    const sinceMs = this.#failingSinceMs.get(work);
    return sinceMs !== undefined && this.#clock.monotonicMs() - sinceMs >= ELECTION_MS;
  }
}
