// Answers to commands that another log decides: given once that log has decided, or this log has taken the answer.
//
// `group-request-server.ts` hands in what its groups answered, and what arrives for them. An answer with which nothing comes home is
// told when it arrives: the shard that decided it will never say anything else.
import { InvalidInputError } from '../../base/errors.ts';
import type { LateAnswer, Notice } from '../../protocols/state-machine.ts';
import type { Clock } from '../../runtime/ports.ts';
import { decodeCommand, decodeCommandHead, decodeReply } from '../../wire/calls/command.ts';
import { type CommandId, deliverAfter, openEvent } from '../../wire/events/events.ts';
import { carryReply, isDeferred, LATE_PUSH } from '../../wire/economy/journeys.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';
import { awaitsReply } from '../../wire/events/requests.ts';
import { decodeWith } from '../../wire/schema.ts';
import { answered } from '../../world/shards/events.ts';
import { shardsOf } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';
import type { NodeId } from '../../base/id.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { hasHomes } from '../topology/homes.ts';
import { DeferredAsks, unlessUndone } from './deferred-asks.ts';

/** Then whoever asks asks again: the shard may be away, or this node may not lead any more. */
export const WAIT_MS = 150;
/** Longer than most groups need until the next command comes. */
const HOLD_MS = 20;
const DELIVERY = 'events.deliverAfter';

type Answer = (answer: GroupAnswer) => void;

export class LateAnswers {
  /** Holds the commands that wait in logs with homes. */
  readonly deferred: DeferredAsks;
  readonly #clock: Clock;
  #shards: ReadonlySet<number> = new Set();
  #hasHomes = false;
  readonly #waiting = new Map<string, Answer[]>();
  readonly #held: (() => void)[] = [];
  #cancelHold: (() => void) | undefined;

  private constructor(clock: Clock) {
    this.#clock = clock;
    this.deferred = new DeferredAsks(clock, WAIT_MS);
  }

  /** `undefined` where the economy is one log: nobody waits. */
  static open(clock: Clock, topology: Pick<Topology, 'groups'>): LateAnswers | undefined {
    const late = shardsOf(topology).length === 0 ? undefined : new LateAnswers(clock);
    late?.adopt(topology);
    return late;
  }

  /** For the copies of regions, whose commands wait for the replies to their requests. */
  static ofRegions(clock: Clock): LateAnswers {
    return new LateAnswers(clock);
  }

  /** The economy has these shards now. */
  adopt(topology: Pick<Topology, 'groups'>): void {
    this.#shards = new Set(shardsOf(topology));
    this.#hasHomes = hasHomes(topology);
  }

  /** Returns `false` unless a region's command has asked another log. `answer` then gets the reply, or `uncertain`. */
  awaitReply(
    asked: { readonly group: number; readonly body: Uint8Array },
    first: GroupAnswer,
    answer: Answer,
  ): boolean {
    if (first.kind !== 'answered' || !awaitsReply(first.reply)) return false;
    this.#wait(keyOf(asked.group, decodeCommandHead(asked.body)), answer);
    return true;
  }

  /** `answer`, unless the group says that it comes later: it has `sent` the command on then. */
  awaiting(
    from: NodeId,
    { group, body, number }: { readonly group: number; readonly body: Uint8Array; readonly number: number },
    answer: Answer,
    sent: () => void,
  ): Answer {
    if (!this.#shards.has(group)) return answer;
    return (first) => {
      const reply = first.kind === 'answered' ? decodeReply(first.reply) : undefined;
      if (reply?.kind !== 'rejected') return answer(first);
      if (!isDeferred(reply)) return answer(this.#hasHomes ? unlessUndone(first) : first);
      const head = decodeCommandHead(body);
      const id = head.session === 0 ? { session: 0, number: reply.order } : head;
      if (reply.detail === HOMES) this.deferred.add({ from, number, group }, keyOf(group, id), answer);
      // Without homes, only a session gets a late answer.
      else if (head.session === 0) answer(first);
      else this.#wait(keyOf(group, head), answer);
      sent();
    };
  }

  /**
   * A command is on its way to a group here: perhaps it brings what somebody waits for. One that brings nothing else is
   * in no hurry any more, and goes into the log together with the next.
   */
  arriving({ group, body }: { readonly group: number; readonly body: Uint8Array }, propose: () => void): void {
    const answers = this.#waiting.size > 0 && this.#shards.has(group) ? answersIn(body) : [];
    for (const late of answers) {
      if (late?.isAll === true && late.entry === group) this.#notify(group, { ...late, reply: carryReply(late.reply) });
    }
    const isTold = answers.length > 0 && answers.every((late) => late?.isAll === true && late.entry === group);
    this.#held.push(propose);
    if (!isTold) this.#release();
    else this.#cancelHold ??= this.#clock.wakeAt(this.#clock.monotonicMs() + HOLD_MS, () => this.#release());
  }

  #release(): void {
    this.#cancelHold?.();
    this.#cancelHold = undefined;
    for (const propose of this.#held.splice(0)) propose();
  }

  /** A group has taken an answer; false for any other notice. */
  heard({ push, value }: Notice): boolean {
    if (push !== LATE_PUSH) return false;
    const late = value as LateAnswer & { readonly group: number };
    this.#notify(late.group, late);
    return true;
  }

  #notify(group: number, late: LateAnswer): void {
    const key = keyOf(group, late);
    this.deferred.answered(key, late.reply);
    const answers = this.#waiting.get(key) ?? [];
    this.#waiting.delete(key);
    for (const answer of answers) answer({ kind: 'answered', reply: late.reply });
  }

  #wait(key: string, answer: Answer): void {
    let isOver = false;
    const once: Answer = (answered) => {
      if (isOver) return;
      isOver = true;
      cancel();
      answer(answered);
    };
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + WAIT_MS, () => {
      const rest = (this.#waiting.get(key) ?? []).filter((each) => each !== once);
      if (rest.length === 0) this.#waiting.delete(key);
      else this.#waiting.set(key, rest);
      once({ kind: 'uncertain' });
    });
    this.#waiting.set(key, [...(this.#waiting.get(key) ?? []), once]);
  }
}

function keyOf(group: number, { session, number }: CommandId): string {
  return `${group}.${session}.${number}`;
}

/** One for each event of a delivery; `undefined` for those that are no answers. */
function answersIn(command: Uint8Array): readonly (ReturnType<typeof answered.args.decode> | undefined)[] {
  try {
    const { call, args } = decodeCommand(command);
    if (call !== DELIVERY) return [];
    return decodeWith(deliverAfter.args, args).events.map(({ body }) => {
      const { name, args: reader } = openEvent(body);
      return name === answered.name ? answered.args.decode(reader) : undefined;
    });
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return [];
  }
}
