// What a log waits for before it answers everybody: the command by which its rules change.
//
// `raft-group.ts`, `external-log-group.ts` and `replica-set.ts` have one each. The leader appends the command as soon as the log
// may change, once in each of its terms. Calls that need the new rules wait until it is applied, and are asked again then. Until
// then they are in no log, so nothing is decided twice. Everything else goes on.
import { isEqual } from '../base/bytes.ts';
import type { StateMachine } from '../protocols/state-machine.ts';
import type { GroupAnswer } from '../wire/peers/peer.ts';

/** Calls that wait; more are refused, since their answers would be late. */
const WAITING_MAX = 65_536;
/** Of all calls that wait, as for commands that wait for a majority. */
const WAITING_BYTES_MAX: number = 16 * 1024 * 1024;
const RETRY_AFTER_MS = 50;

export interface WaitingCall {
  readonly request: Uint8Array;
  readonly answer: (answer: GroupAnswer) => void;
  /** As if it came only now. */
  readonly askAgain: () => void;
}

export class RulesBarrier {
  readonly #machine: Pick<StateMachine, 'opening' | 'mustWait'>;
  #appended: { readonly term: number; readonly command: Uint8Array; isOver: boolean } | undefined;
  #waiting: WaitingCall[] = [];
  #waitingBytes = 0;

  constructor(machine: Pick<StateMachine, 'opening' | 'mustWait'>) {
    this.#machine = machine;
  }

  /**
   * For the leader, in its term or epoch. `append` returns whether the log takes the command, and calls `answer` as for any other
   * call. Returns whether the command is under way.
   */
  appendIn(term: number, append: (command: Uint8Array, answer: WaitingCall['answer']) => boolean): boolean {
    const command = this.#machine.opening?.();
    if (command === undefined) return false;
    // A log may want more than one change in a term.
    if (this.#appended?.term === term && isEqual(this.#appended.command, command)) return !this.#appended.isOver;
    const appended = { term, command, isOver: false };
    this.#appended = appended;
    const isTaken = append(command, ({ kind }) => {
      appended.isOver = true;
      // It never reached the log.
      if (kind === 'unavailable' && this.#appended === appended) this.#appended = undefined;
    });
    if (!isTaken) this.#appended = undefined;
    return isTaken && !appended.isOver;
  }

  holdsBack(request: Uint8Array, kind: 'command' | 'query'): boolean {
    return this.#machine.mustWait?.(request, kind) === true;
  }

  /** `isUnderWay`: the command is. Otherwise nobody knows how long the call would wait, and it's refused. */
  wait(call: WaitingCall, isUnderWay: boolean): void {
    const bytes = this.#waitingBytes + call.request.length;
    if (!isUnderWay || this.#waiting.length >= WAITING_MAX || bytes > WAITING_BYTES_MAX) return refuse(call);
    this.#waiting.push(call);
    this.#waitingBytes = bytes;
  }

  /** At the end of each turn. Returns whether anything was asked. */
  askAgain(): boolean {
    if (this.#waiting.length === 0 || this.#appended?.isOver === false) return false;
    for (const { askAgain } of this.#takeWaiting()) askAgain();
    return true;
  }

  /** The log is closed, or nobody knows when it takes the command. */
  refuseAll(): void {
    this.#takeWaiting().forEach(refuse);
  }

  #takeWaiting(): readonly WaitingCall[] {
    this.#waitingBytes = 0;
    return this.#waiting.splice(0);
  }
}

function refuse({ answer }: WaitingCall): void {
  answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
}
