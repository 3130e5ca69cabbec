// Runs work that may never end in a thread, so that the caller can stop it.
//
// `host/publish/change-trial` runs a studio's code this way. The calling module starts itself again as the thread,
// which dies with its process.
import { Console } from 'node:console';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';

export interface ThreadListener {
  said(message: unknown): void;
  /** Called once; `cause` is what it threw outside of its work, or what it lacked. */
  ended(cause: unknown): void;
}

export interface StartedThread {
  /** Heard by whatever the work listens with. */
  notify(message: unknown): void;
  /** Says whether the process waits for the thread's end. At first it does. */
  keepProcess(isKept: boolean): void;
  end(): Promise<unknown>;
}

interface Work {
  readonly module: string;
  readonly task: unknown;
}

/**
 * `module` is the caller's own `import.meta.url`, and `task` anything that can be cloned. A thread that needs more than
 * `memoryMb` is ended.
 */
export function startThread(module: string, task: unknown, listener: ThreadListener, memoryMb?: number): StartedThread {
  const work: Work = { module, task };
  const resourceLimits = memoryMb === undefined ? {} : { maxOldGenerationSizeMb: memoryMb };
  const worker = new Worker(new URL(module), { workerData: work, resourceLimits });
  let failure: unknown;
  worker.on('message', (message) => listener.said(message));
  worker.on('error', (cause) => (failure = cause));
  worker.on('exit', () => listener.ended(failure));
  return {
    notify: (message) => worker.postMessage(message),
    keepProcess: (isKept) => (isKept ? worker.ref() : worker.unref()),
    end: () => worker.terminate(),
  };
}

/** Runs a thread to its end. Resolves with its last message, and rejects with what it threw. */
export function resultOfThread(module: string, task: unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    let last: unknown;
    const ended = (cause: unknown): void => (cause === undefined ? resolve(last) : reject(cause));
    startThread(module, task, { said: (message) => (last = message), ended });
  });
}

/** Keeps a studio's `console.log` in this thread out of a command's JSON. */
export function logToStderr(): void {
  globalThis.console = new Console(process.stderr);
}

/** The other end: does the work where this module was started as a thread, and nothing elsewhere. */
export function workInThread(
  module: string,
  work: (
    task: unknown,
    say: (message: unknown) => void,
    hear: (listener: (message: unknown) => void) => void,
  ) => Promise<void>,
): void {
  const given = workerData as Work | null | undefined;
  const port = parentPort;
  if (isMainThread || port === null || given?.module !== module) return;
  // What it throws ends the thread, and is heard there.
  void work(
    given.task,
    (message) => port.postMessage(message),
    (listener) => port.on('message', listener),
  );
}
