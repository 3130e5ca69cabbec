// Keeps one process running: starts it, starts it again when it ends by itself, and obeys the operator.
//
// `supervisor.ts` has one for each node. A process that ended by itself comes back after a delay that
// doubles, and so does one that could not be started; one that said why it can't run (exit code 2) does
// not, since nothing would change; one that an operator killed stays down until they restart it. The delay
// is forgotten once it ran well. What keeps a node from running is its `cause`, for as long as it lasts.
// Invariant: at most one process at a time; nothing is started after `stop` or `abort`.
import type { Child, ChildListener, ChildExit } from '../../adapters/node/processes/children.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { NodeCondition, NodeFacts } from '../status/view.ts';

/** Ends the `cause` of a node whose data is whole, but needs other code. */
export const FOREIGN_DATA_ADVICE = 'Nothing is lost. See "Data of another version" in docs/operate/runbook.md.';
export const RESTART_MS_MIN = 200;
export const RESTART_MS_MAX = 5_000;
/** A process that was ready for so long has nothing to do with the failures before. */
export const RAN_WELL_MS = 10_000;
/** How long a process may take to end in order. */
export const GRACE_MS = 5_000;
/** How long a process may take to say that it has heard a word. */
const HEARD_MS_MAX = 1_000;
/** The exit code of a process that was asked to stop. */
const EXIT_TOLD = 0;
/** The exit code of a process that said why it can't run on this machine or configuration. */
const EXIT_CONFIGURATION = 2;

export interface NodeProcessOptions {
  readonly name: string;
  readonly clock: Clock;
  start(listener: ChildListener): Child;
  /** Something happened that an operator wants to read. */
  notify(event: ProcessEvent): void;
}

export interface ProcessEvent {
  readonly node: string;
  readonly kind: 'waiting' | 'ready' | 'restarting' | 'failed' | 'killed' | 'paused' | 'resumed' | 'ended';
  /** One sentence, or the last words of the process; empty when the kind says it all. */
  readonly words: string;
}

interface LastWord {
  readonly sentence: string;
  /** Whether the same start may succeed in a moment. */
  readonly mayPass: boolean;
}

export const NODE_ACTIONS = ['kill', 'pause', 'resume', 'restart'] as const;
export type NodeAction = (typeof NODE_ACTIONS)[number];

/** How commands control a node, whichever machine it runs on: `machines.ts` has them for those of the others. */
export interface NodeControl {
  readonly facts: NodeFacts;
  /** Whether it was in a state for that, as for `pause` and `resume`. */
  kill(): Promise<boolean>;
  pause(): boolean | Promise<boolean>;
  resume(): boolean | Promise<boolean>;
  restart(): Promise<void>;
  /** Sends its process a message; lost when there is none. */
  notify(message: object): void;
}

export class NodeProcess implements NodeControl {
  readonly name: string;
  readonly #options: NodeProcessOptions;
  #child: Child | undefined;
  #condition: NodeCondition = 'down';
  /** What the process should do: `run` brings it back when it ends. */
  #intent: 'run' | 'end' = 'end';
  /** How often it was ended by order. */
  #ends = 0;
  #selfExits = 0;
  #lastExit: string | undefined;
  #outsideEnds = 0;
  #failuresInRow = 0;
  #readyAtMs: number | undefined;
  /** Whether the present process got as far as our own code. */
  #hasBegun = false;
  /** What the present process said of its end. */
  #lastWord: LastWord | undefined;
  #cause: string | undefined;
  #cancelRestart: () => void = () => {};
  #whenEnded: (() => void)[] = [];
  #whenForewarned: () => void = () => {};
  #questions = 0;
  readonly #answers = new Map<number, (answer: unknown) => void>();

  constructor(options: NodeProcessOptions) {
    this.name = options.name;
    this.#options = options;
  }

  get facts(): NodeFacts {
    return {
      name: this.name,
      condition: this.#condition,
      pid: this.#child?.pid,
      selfExits: this.#selfExits,
      lastExit: this.#lastExit,
      outsideEnds: this.#outsideEnds,
      cause: this.#cause,
    };
  }

  /** How often it ended or could not be started since it last ran well. */
  get failuresInRow(): number {
    return this.#failuresInRow;
  }

  start(): void {
    this.#cancelRestart();
    this.#intent = 'run';
    this.#launch();
  }

  /** Ends it at once and leaves it down. Resolves when it is gone; false when it was not there. */
  async kill(): Promise<boolean> {
    this.#endFromNowOn();
    if (this.#child === undefined) return false;
    this.#child.signal('SIGKILL');
    await this.#ended();
    this.#notify('killed');
    return true;
  }

  /** Stops its execution where it stands; false when there is nothing that runs. */
  pause(): boolean {
    if (this.#child === undefined || this.#condition === 'paused') return false;
    this.#child.signal('SIGSTOP');
    this.#condition = 'paused';
    this.#notify('paused');
    return true;
  }

  /** Lets it go on; false when it was not paused. */
  resume(): boolean {
    if (this.#child === undefined || this.#condition !== 'paused') return false;
    this.#child.signal('SIGCONT');
    this.#condition = this.#readyAtMs === undefined ? 'starting' : 'up';
    this.#notify('resumed');
    return true;
  }

  /** Ends it in order when it runs, paused or not, and starts it again. */
  async restart(): Promise<void> {
    const stopped = this.stop();
    const ends = this.#ends;
    await stopped;
    // Meanwhile it may have been ended for good.
    if (this.#ends !== ends) return;
    this.#failuresInRow = 0;
    this.start();
  }

  /** Ends it in order, or at once after `GRACE_MS`. Resolves when it is gone. */
  async stop(): Promise<void> {
    this.#endFromNowOn();
    const child = this.#child;
    if (child === undefined) return;
    child.signal('SIGTERM');
    // A paused process can't hear the first signal.
    child.signal('SIGCONT');
    const { clock } = this.#options;
    const cancel = clock.wakeAt(clock.monotonicMs() + GRACE_MS, () => child.signal('SIGKILL'));
    await this.#ended();
    cancel();
  }

  /**
   * Lets it know that the whole world ends. Resolves when it has heard, when it is gone, or after a
   * while; at once where nobody can hear.
   */
  async forewarn(): Promise<void> {
    if (this.#condition !== 'up') return;
    const { clock } = this.#options;
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = clock.wakeAt(clock.monotonicMs() + HEARD_MS_MAX, resolve);
    this.#whenForewarned = resolve;
    this.#whenEnded.push(resolve);
    this.notify({ kind: 'world-ends' });
    await promise;
    cancel();
  }

  /** Tells the process something; lost when there is none. */
  notify(message: object): void {
    this.#child?.notify(message);
  }

  /** Tells the process something that it answers; `undefined` where it ends before, or there is none. */
  ask(message: object): Promise<unknown> {
    const number = (this.#questions += 1);
    const { promise, resolve } = Promise.withResolvers<unknown>();
    if (this.#child === undefined) return Promise.resolve(undefined);
    this.#answers.set(number, resolve);
    this.notify({ ...message, number });
    return promise;
  }

  /** Ends it at once, without waiting. */
  abort(): void {
    this.#endFromNowOn();
    this.#child?.signal('SIGKILL');
  }

  #launch(): void {
    if (this.#child !== undefined) return;
    this.#condition = 'starting';
    this.#readyAtMs = undefined;
    this.#hasBegun = false;
    this.#lastWord = undefined;
    this.#child = this.#options.start({
      message: (message) => this.#heard(message),
      ended: (how) => this.#wasEnded(how),
    });
  }

  #heard(message: unknown): void {
    if (typeof message !== 'object' || message === null || !('kind' in message)) return;
    if (message.kind === 'ready' && this.#readyAtMs === undefined) {
      this.#readyAtMs = this.#options.clock.monotonicMs();
      if (this.#condition === 'starting') this.#condition = 'up';
      this.#cause = undefined;
      this.#notify('ready');
    } else if (message.kind === 'waiting' && 'sentence' in message) {
      this.#notify('waiting', String(message.sentence));
    } else if (message.kind === 'begun') {
      this.#hasBegun = true;
    } else if (message.kind === 'failed' && 'sentence' in message) {
      const mayPass = 'mayPass' in message && message.mayPass === true;
      this.#lastWord = { sentence: String(message.sentence), mayPass };
    } else if (message.kind === 'forewarned') {
      this.#whenForewarned();
    } else if (message.kind === 'answer' && 'number' in message && 'answer' in message) {
      this.#answers.get(Number(message.number))?.(message.answer);
      this.#answers.delete(Number(message.number));
    }
  }

  #wasEnded(how: ChildExit): void {
    this.#child = undefined;
    const waiting = [...this.#whenEnded, ...this.#answers.values()];
    this.#whenEnded = [];
    this.#answers.clear();
    if (this.#intent === 'end') this.#condition = 'down';
    else if (how.code === EXIT_CONFIGURATION && this.#lastWord?.mayPass !== true) this.#fail(how);
    else this.#comeBack(how);
    for (const resolve of waiting) resolve(undefined);
  }

  #fail(how: ChildExit): void {
    this.#intent = 'end';
    this.#condition = 'failed';
    this.#cause = this.#lastWord?.sentence ?? (lastLine(how.tail) || 'it ended without saying why');
    this.#endedItself(this.#cause);
    this.#notify('failed', this.#cause);
  }

  #comeBack(how: ChildExit): void {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#readyAtMs !== undefined && nowMs - this.#readyAtMs >= RAN_WELL_MS) {
      this.#failuresInRow = 0;
    }
    const delayMs = restartDelayMs(this.#failuresInRow);
    this.#failuresInRow += 1;
    this.#condition = 'restarting';
    this.#cause = describeEnd(how, this.#lastWord?.sentence ?? lastLine(how.tail));
    if (isFromOutside(how)) this.#outsideEnds += 1;
    // What never got to our code (a package that is being installed) did not end, but never ran.
    else if (this.#hasBegun) this.#endedItself(this.#cause);
    this.#cancelRestart = clock.wakeAt(nowMs + delayMs, () => this.#launch());
    this.#notify('restarting', this.#cause);
  }

  #endedItself(cause: string): void {
    this.#selfExits += 1;
    this.#lastExit = cause;
  }

  #endFromNowOn(): void {
    this.#cancelRestart();
    this.#ends += 1;
    this.#intent = 'end';
    this.#cause = undefined;
    if (this.#child === undefined && this.#condition !== 'failed') this.#condition = 'down';
  }

  #ended(): Promise<void> {
    return new Promise((resolve) => this.#whenEnded.push(resolve));
  }

  #notify(kind: ProcessEvent['kind'], words: string = ''): void {
    this.#options.notify({ node: this.name, kind, words });
  }
}

/** The pause before another start; it grows with the failures. */
export function restartDelayMs(failuresInRow: number): number {
  return Math.min(RESTART_MS_MAX, RESTART_MS_MIN * 2 ** failuresInRow);
}

function describeEnd({ code, signal }: ChildExit, words: string): string {
  const how = signal ?? (code === undefined ? "can't be started" : `exit code ${code}`);
  return words === '' ? how : `${how}: ${words}`;
}

/** No process kills itself so, nor ends in order unless it is asked to. */
function isFromOutside({ code, signal }: ChildExit): boolean {
  return signal === 'SIGKILL' || code === EXIT_TOLD;
}

/** The line that names the error, where there is one, else the last one with anything on it. */
function lastLine(tail: string): string {
  const lines = tail.split('\n').map((line) => line.trim());
  const error = lines.findLast((line) => /^(?:[A-Za-z]*Error\b|error:)/.test(line));
  return error ?? lines.findLast((line) => line !== '' && !/^Node\.js v/.test(line)) ?? '';
}
