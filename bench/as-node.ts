// Runs a benchmark with the flags of a node. They size the heap, and so decide how long the garbage collector pauses.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { FRUGAL, HEAP_FLAGS } from '../src/adapters/node/processes/children.ts';

type Run = (rounds: number, words: readonly string[]) => Promise<void>;

/** For benchmarks that do a node's work in their own process. That process starts again, with the flags. */
export function asNode(run: Run): Run {
  if (HEAP_FLAGS.every((flag) => process.execArgv.includes(flag))) return run;
  return async () => {
    const words = [...HEAP_FLAGS, ...process.execArgv, ...process.argv.slice(1)];
    const child = spawn(process.execPath, words, { stdio: 'inherit', env: { ...FRUGAL, ...process.env } });
    const [code] = (await once(child, 'exit')) as [number | null];
    process.exitCode = code ?? 1;
  };
}
