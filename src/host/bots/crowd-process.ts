// The crowd as `up` sees it: a child process that reports every second and leaves a result.
//
// It is not brought back when it ends by itself: its books would be gone, so nobody could tell any more
// whether the world kept its word. Where it could not be started at all, it is tried again.
import type { Child, ChildListener, ChildExit } from '../../adapters/node/processes/children.ts';
import type { CrowdResult, CrowdStats, FromCrowd, ToCrowd } from '../../crowd/messages.ts';
import type { Clock } from '../../runtime/ports.ts';
import { restartDelayMs } from '../supervisor/node-process.ts';

/** Open calls may take 15 s to settle, and counting as long again. */
const FINISH_MS_MAX = 40_000;
/** A world that lets nobody in must not run forever. */
const GATHER_MS_MAX: number = 2 * 60_000;

export class CrowdProcess {
  readonly #clock: Clock;
  readonly #start: (listener: ChildListener) => Child;
  readonly #end: (how: ChildExit) => void;
  readonly #gathered = Promise.withResolvers<boolean>();
  #child: Child | undefined;
  #cancelRestart: () => void = () => {};
  #isWanted = true;
  /** Resolves when the process is gone, whatever it left. */
  readonly ended: Promise<ChildExit>;
  #stats: CrowdStats | undefined;
  #result: CrowdResult | undefined;

  constructor(clock: Clock, start: (listener: ChildListener) => Child) {
    this.#clock = clock;
    this.#start = start;
    const { promise, resolve } = Promise.withResolvers<ChildExit>();
    this.ended = promise;
    this.#end = resolve;
    const cancel = clock.wakeAt(clock.monotonicMs() + GATHER_MS_MAX, () => this.#gathered.resolve(false));
    void this.ended.then(() => this.#gathered.resolve(false));
    void this.gathered.then(cancel);
    this.#launch(0);
  }

  /** The latest that it reported; none of a process that ended without a result. */
  get stats(): CrowdStats | undefined {
    return this.#result?.stats ?? this.#stats;
  }

  /** Resolves with true once every player has joined or given up, with false where that takes too long. */
  get gathered(): Promise<boolean> {
    return this.#gathered.promise;
  }

  /** Has it settle and count; `undefined` when it ended without a result, or took too long. */
  async finish(): Promise<CrowdResult | undefined> {
    const word: ToCrowd = { kind: 'finish' };
    this.#child?.notify(word);
    this.#giveUp();
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + FINISH_MS_MAX, () => this.abort());
    await this.ended;
    cancel();
    return this.#result;
  }

  abort(): void {
    this.#child?.signal('SIGKILL');
    this.#giveUp();
  }

  #launch(failures: number): void {
    this.#child = this.#start({
      message: (message) => this.#heard(message),
      ended: (how) => {
        this.#child = undefined;
        this.#stats = undefined;
        const ran = how.code !== undefined || how.signal !== undefined;
        if (ran || !this.#isWanted) return this.#end(how);
        const atMs = this.#clock.monotonicMs() + restartDelayMs(failures);
        this.#cancelRestart = this.#clock.wakeAt(atMs, () => this.#launch(failures + 1));
      },
    });
  }

  /** Nothing is started from now on. */
  #giveUp(): void {
    this.#isWanted = false;
    this.#cancelRestart();
    if (this.#child === undefined) this.#end({ code: undefined, signal: undefined, tail: 'it never ran' });
  }

  /** Our own process, running our own code: its messages are what their types say. */
  #heard(message: unknown): void {
    const said = message as FromCrowd;
    if (said.kind === 'stats') this.#stats = said.stats;
    else if (said.kind === 'gathered') this.#gathered.resolve(true);
    else if (said.kind === 'result') this.#result = said.result;
  }
}
