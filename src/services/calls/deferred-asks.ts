// Keeps the asks whose commands wait in a log with homes, so that their repeats take no entry.
//
// `late-answers.ts` owns it. A route repeats an ask under the same number, also if the command has no session.
// Invariant: an asker hears something before its patience ends. After `uncertain`, its route asks again.
import type { NodeId } from '../../base/id.ts';
import type { Group } from '../../runtime/group.ts';
import type { Clock } from '../../runtime/ports.ts';
import { decodeReply, type GroupRefusal } from '../../wire/calls/command.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';
import { ASK_DEADLINE_MS } from './route.ts';

const UNDONE: GroupRefusal = 'too-many-outstanding';
const UNDONE_RETRY_MS = 250;

type Answer = (answer: GroupAnswer) => void;

interface DeferredAsk {
  readonly name: string;
  readonly group: number;
  readonly command: string;
  readonly untilMs: number;
  /** Answers the attempt that waits here. */
  attempt?: Answer | undefined;
  /** Holds the log's answer, once it has come. */
  late?: GroupAnswer;
}

export class DeferredAsks {
  readonly #clock: Clock;
  readonly #waitMs: number;
  /** The oldest comes first. It holds only the asks of three seconds, in which routes may repeat them. */
  readonly #asks = new Map<string, DeferredAsk>();
  readonly #byCommand = new Map<string, Set<DeferredAsk>>();

  constructor(clock: Clock, waitMs: number) {
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  /** The log will answer later, under the name `command`. */
  add(
    o: { readonly from: NodeId; readonly number: number; readonly group: number },
    command: string,
    answer: Answer,
  ): void {
    const nowMs = this.#clock.monotonicMs();
    for (const old of this.#asks.values()) {
      if (old.untilMs > nowMs) break;
      this.#remove(old);
    }
    const name = `${o.from} ${o.number}`;
    const ask = { name, group: o.group, command, untilMs: nowMs + ASK_DEADLINE_MS };
    this.#remove(this.#asks.get(name));
    this.#asks.set(name, ask);
    this.#byCommand.set(command, (this.#byCommand.get(command) ?? new Set()).add(ask));
    this.#wait(ask, answer);
  }

  /** Returns `false` if the ask must go to the log. Only a leader hears late answers. */
  takesRepeat(from: NodeId, number: number, group: Pick<Group, 'status'>, answer: Answer): boolean {
    const ask = this.#asks.size === 0 ? undefined : this.#asks.get(`${from} ${number}`);
    if (ask === undefined || group.status().role !== 'leader') return false;
    this.#wait(ask, answer);
    this.#tell(ask);
    return true;
  }

  answered(command: string, reply: Uint8Array): void {
    for (const ask of this.#byCommand.get(command) ?? []) {
      ask.late = unlessUndone({ kind: 'answered', reply });
      this.#tell(ask);
    }
  }

  /** This node leads the group again, and may have missed answers. */
  forget(group: number): void {
    for (const ask of this.#asks.values()) if (ask.group === group) this.#remove(ask);
  }

  #tell(ask: DeferredAsk): void {
    if (ask.late === undefined || ask.attempt === undefined) return;
    // A far asker's repeat may cross the answer. Only an undone command goes to the log again.
    if (ask.late.kind !== 'answered') this.#remove(ask);
    ask.attempt(ask.late);
  }

  #wait(ask: DeferredAsk, answer: Answer): void {
    const giveUp = (): void => ask.attempt?.({ kind: 'uncertain' });
    giveUp();
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + this.#waitMs, giveUp);
    ask.attempt = (said) => {
      ask.attempt = undefined;
      cancel();
      answer(said);
    };
  }

  #remove(ask: DeferredAsk | undefined): void {
    if (ask === undefined) return;
    this.#asks.delete(ask.name);
    const others = this.#byCommand.get(ask.command);
    if (others?.delete(ask) === true && others.size === 0) this.#byCommand.delete(ask.command);
  }
}

/** An undone command has had no effect, and may be repeated. So it's no rejection. */
export function unlessUndone(answer: GroupAnswer): GroupAnswer {
  const reply = answer.kind === 'answered' ? decodeReply(answer.reply) : undefined;
  const isUndone = reply?.kind === 'rejected' && reply.reason === UNDONE;
  return isUndone ? { kind: 'unavailable', retryAfterMs: UNDONE_RETRY_MS } : answer;
}
