// Runs a module in a process of its own for one answer. A thread would share this process's ID, time zone and locale.
import { fork } from 'node:child_process';

interface AskedProcess {
  readonly module: URL;
  /** These variables join those of this process. */
  readonly env: Readonly<Record<string, string>>;
  readonly limitMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Resolves to `undefined` if the process ends without an answer, or takes too long. It prints nothing. */
export function askProcess<Answer>(
  { module, env, limitMs, signal }: AskedProcess,
  task: object,
): Promise<Answer | undefined> {
  const child = fork(module, [JSON.stringify(task)], {
    env: { ...process.env, ...env },
    execArgv: process.execArgv.filter((word) => !word.startsWith('--inspect')),
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    signal,
    timeout: limitMs,
    killSignal: 'SIGKILL',
  });
  return new Promise((resolve) => {
    child.on('message', (message) => {
      // The code that it runs may send messages of its own.
      if (!Object.hasOwn(Object(message), 'answer')) return;
      resolve((message as { readonly answer: Answer }).answer);
      child.kill('SIGKILL');
    });
    child.once('error', () => resolve(undefined)).once('close', () => resolve(undefined));
  });
}

/** The other end. The process ends with its parent. */
export async function answerParent<Task>(work: (task: Task) => Promise<unknown>): Promise<void> {
  process.once('disconnect', () => process.exit());
  const answer = await work(JSON.parse(process.argv.pop() ?? '') as Task);
  process.send?.({ answer });
}
