// Keeps a thread for a while after it has answered, because loading its code costs more than most answers.
//
// The charts use it. The thread's module answers with `workInThread`: it says one message for each that it hears.
// A resting thread keeps no process alive.
import { type StartedThread, startThread } from './thread.ts';

export class RestingThread {
  readonly #module: string;
  readonly #restMs: number;
  #thread: StartedThread | undefined;
  #asked: PromiseWithResolvers<unknown> | undefined;
  #rest: NodeJS.Timeout | undefined;

  /** `module` is the caller's own `import.meta.url`. The thread ends `restMs` after its last answer. */
  constructor(module: string, restMs: number) {
    this.#module = module;
    this.#restMs = restMs;
  }

  /** Ask one question at a time. If the thread throws, this rejects, and the next question starts a new one. */
  async ask(question: unknown): Promise<unknown> {
    clearTimeout(this.#rest);
    const thread = (this.#thread ??= this.#start());
    this.#asked = Promise.withResolvers();
    thread.keepProcess(true);
    thread.notify(question);
    const answer = await this.#asked.promise;
    thread.keepProcess(false);
    this.#rest = setTimeout(() => {
      this.#thread = undefined;
      void thread.end();
    }, this.#restMs).unref();
    return answer;
  }

  #start(): StartedThread {
    const started: StartedThread = startThread(this.#module, undefined, {
      said: (answer) => this.#asked?.resolve(answer),
      ended: (cause) => {
        if (this.#thread !== started) return;
        this.#thread = undefined;
        this.#asked?.reject(cause ?? new Error('the thread has ended without an answer'));
      },
    });
    return started;
  }
}
