// Runs a packed engine in a thread, and waits for each of its answers.
//
// `host/core/former-engines.ts` calls it. A log applies an entry in one step, so these calls block.
// The thread starts with its first user, and ends soon after its last.
import { extname } from 'node:path';
import { clearTimeout, setTimeout } from 'node:timers';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { ForeignDataError } from '../../../base/errors.ts';
import { errorOfKind } from './engine-errors.ts';
import type { ThreadAnswer, ThreadSetting } from './engine-thread.ts';
import { OURS } from './import-trace.ts';

/** A thread that has run out of memory can't say so. Converting the largest state takes far less time. */
const SILENT_MS_MAX: number = 10 * 60_000;
/** A node's logs use the thread in turn, and each start of it blocks the node for about 0.4 s. */
const IDLE_MS_MAX = 5_000;

const running = new Map<string, PackedEngine>();

export class PackedEngine {
  readonly #pack: string;
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #answered = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  #asked = 0;
  #users = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  private constructor(pack: string) {
    const { port1, port2 } = new MessageChannel();
    const workerData: ThreadSetting = { pack, ours: OURS, port: port2, answered: this.#answered };
    const thread = new URL(`./engine-thread${extname(import.meta.url)}`, import.meta.url);
    [this.#pack, this.#port] = [pack, port1];
    this.#worker = new Worker(thread, { workerData, transferList: [port2] });
    this.#worker.unref();
  }

  /** Returns the engine in this pack. Call `release` once for each call. */
  static use(pack: string): PackedEngine {
    const known = running.get(pack);
    // A time limit may have cut off a call that hangs. That thread answers nobody again.
    if (known !== undefined && known.#isBusy) known.#end();
    const engine = running.get(pack) ?? new PackedEngine(pack);
    running.set(pack, engine);
    engine.#users += 1;
    clearTimeout(engine.#idleTimer);
    return engine;
  }

  /** Returns the call's value, or throws its error. Arguments and values are cloned. */
  ask(call: string, ...args: readonly unknown[]): unknown {
    this.#port.postMessage([call, ...args]);
    const before = this.#asked++;
    // The wake-up of the previous answer may come only now.
    while (Atomics.load(this.#answered, 0) === before) {
      if (Atomics.wait(this.#answered, 0, before, SILENT_MS_MAX) === 'timed-out')
        throw new ForeignDataError(`the engine in ${this.#pack} doesn't answer. It may need more memory`);
    }
    const answer = receiveMessageOnPort(this.#port)?.message as ThreadAnswer;
    if ('error' in answer) throw errorOfKind(answer.kind, answer.error);
    return answer.value;
  }

  /** The thread first gets the last call of this user, unless it hangs. */
  release(lastCall?: string, ...args: readonly unknown[]): void {
    if (lastCall !== undefined && !this.#isBusy) this.ask(lastCall, ...args);
    if (--this.#users > 0) return;
    if (this.#isBusy) this.#end();
    else this.#idleTimer = setTimeout(() => this.#end(), IDLE_MS_MAX).unref();
  }

  get #isBusy(): boolean {
    return Atomics.load(this.#answered, 0) !== this.#asked;
  }

  #end(): void {
    if (running.get(this.#pack) === this) running.delete(this.#pack);
    void this.#worker.terminate();
  }
}
