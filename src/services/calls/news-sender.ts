// Tells gateways of changes that their watched queries may have read, so that they needn't poll.
//
// `group-request-server.ts` and the store hand in the queries that they have answered. After a gateway's `$news`, this
// node repeats that question whenever its copy has moved on, and sends each answer that has changes.
// 1. It reads its own copy, without a quorum. News only makes a gateway run queries, and those are ordinary reads.
// 2. Each message says which entries and topics it covers, so a gateway notices a gap.
// 3. A copy that stands still costs nothing. A busy one is asked once in `NEWS_EVERY_MS` which features have changed, and
//    only their questions are repeated.
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Group } from '../../runtime/group.ts';
import type { Clock } from '../../runtime/ports.ts';
import { decodeQuery, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { isFromPlayer } from '../../wire/calls/senders.ts';
import {
  hasChanges,
  LAST_CHANGES,
  LAST_CHANGES_MAX,
  type LastChange,
  NEWS,
  news,
  NEWS_EVERY_MS,
  RENEW_MS,
} from '../../wire/clients/live-news.ts';
import { encodePeerMessage, type GroupAnswer } from '../../wire/peers/peer.ts';
import { readable } from '../../world/core/replies.ts';
import type { BatchedSender } from './batched-sender.ts';
import { outcomeOf } from './group-calls.ts';

/** A question ends when its gateway has missed two renewals. */
const KEPT_MS: number = 3 * RENEW_MS;
/** A log keeps at most this many questions. Further ones get no promise, so their gateways poll. */
const QUESTIONS_MAX = 16_384;

type Copy = Pick<Group, 'read' | 'onAdvance'>;

export interface NewsSenderOptions {
  readonly clock: Clock;
  readonly sender: Pick<BatchedSender, 'send'>;
  copyOf(log: number): Copy | undefined;
}

interface Question {
  readonly gateway: NodeId;
  readonly call: string;
  readonly topics: readonly string[];
  readonly beganAt: number;
  readonly endsAtMs: number;
  /** Asks for the changes since the last message. */
  request: Uint8Array;
  /** The last read saw the entries up to here. */
  readAt: number;
}

interface WatchedCopy {
  readonly log: number;
  readonly copy: Copy;
  /** By gateway and call. */
  readonly questions: Map<string, Question>;
  restsUntilMs: number;
  isDue: boolean;
}

export class NewsSender {
  readonly #o: NewsSenderOptions;
  readonly #watched = new WeakMap<Copy, WatchedCopy>();

  constructor(options: NewsSenderOptions) {
    this.#o = options;
  }

  /** Call it before the answer leaves. It ignores all queries but `$news`. */
  answered(gateway: NodeId, asked: { readonly group: number; readonly body: Uint8Array }, answer: GroupAnswer): void {
    const { group: log, body } = asked;
    if (answer.kind !== 'answered' || isFromPlayer('query', body)) return;
    const call = readable(body, decodeQuery)?.call;
    if (call?.endsWith(`.${NEWS}`) !== true) return;
    const [reply, copy] = [outcomeOf(answer, news.value), this.#o.copyOf(log)];
    if (reply.kind !== 'done' || copy?.onAdvance === undefined) return;
    const watched = this.#watched.get(copy) ?? { log, copy, questions: new Map(), restsUntilMs: 0, isDue: false };
    this.#watched.set(copy, watched);
    const key = `${gateway} ${call}`;
    // A read drops the questions that have ended.
    if (watched.questions.size >= QUESTIONS_MAX && !watched.questions.has(key)) return this.#readSoon(watched);
    const { value: told, order = 0 } = reply;
    const topics = told.topics.map(({ topic }) => topic);
    const request = requestAfter(order, { call, topics });
    const endsAtMs = this.#o.clock.monotonicMs() + KEPT_MS;
    const question = { gateway, call, topics, beganAt: told.beganAt, endsAtMs, request, readAt: order };
    watched.questions.set(key, question);
    this.#o.sender.send(gateway, encodePeerMessage({ kind: 'news', log, call, isFirst: true, reply: answer.reply }));
    // The store holds an answer back until its state is on disk, and may have moved on by then.
    if (log === STORE && !this.#tell(watched, question)) watched.questions.delete(key);
    copy.onAdvance(() => this.#readSoon(watched));
  }

  #readSoon(watched: WatchedCopy): void {
    if (watched.isDue) return;
    const { clock } = this.#o;
    watched.isDue = true;
    watched.copy.onAdvance?.(undefined);
    clock.wakeAt(Math.max(clock.monotonicMs(), watched.restsUntilMs), () => this.#read(watched));
  }

  #read(watched: WatchedCopy): void {
    const { log, copy, questions } = watched;
    const nowMs = this.#o.clock.monotonicMs();
    watched.isDue = false;
    watched.restsUntilMs = nextTickMs(Math.max(nowMs, watched.restsUntilMs), NEWS_EVERY_MS);
    if (this.#o.copyOf(log) !== copy) questions.clear();
    const changes = lastChangesIn(watched);
    for (const [key, question] of questions) {
      const last = changes.get(question.call);
      const isQuiet = last?.beganAt === question.beganAt && last.changedAt <= question.readAt;
      if (question.endsAtMs <= nowMs || !(isQuiet || this.#tell(watched, question))) questions.delete(key);
    }
    if (questions.size > 0) copy.onAdvance?.(() => this.#readSoon(watched));
  }

  /** Returns `false` if the question has ended. The gateway then asks again. */
  #tell({ log, copy }: WatchedCopy, question: Question): boolean {
    const { gateway, call } = question;
    const bytes = copy.read(question.request);
    const reply = outcomeOf({ kind: 'answered', reply: bytes }, news.value);
    const isSameState = reply.kind === 'done' && reply.value.beganAt === question.beganAt;
    if (isSameState) question.readAt = reply.order ?? 0;
    if (isSameState && !hasChanges(reply.value)) return true;
    if (isSameState) question.request = requestAfter(reply.order ?? 0, question);
    const frame = encodePeerMessage({ kind: 'news', log, call, isFirst: false, reply: bytes });
    return this.#o.sender.send(gateway, frame) && isSameState;
  }
}

/** The result is by call. It's empty for the store, which has no such query, and where one read would spare nothing. */
function lastChangesIn({ log, copy, questions }: WatchedCopy): ReadonlyMap<string, LastChange | null | undefined> {
  if (log === STORE || questions.size < 2) return new Map();
  const calls = [...new Set(questions.values().map(({ call }) => call))].slice(0, LAST_CHANGES_MAX);
  const changes = serviceValue(LAST_CHANGES, copy.read(serviceQuery(LAST_CHANGES, calls)));
  return new Map(calls.map((call, place) => [call, changes?.[place]]));
}

function requestAfter(after: number, { call, topics }: Pick<Question, 'call' | 'topics'>): Uint8Array {
  return serviceQuery({ name: call, shape: news }, { after, topics });
}
