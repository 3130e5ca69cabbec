// Lets a benchmark ask a real process for its memory. Load it with `--import`, which the process's children inherit.
//
// After SIGUSR2, the process collects its garbage and writes its memory's size to a file named by its PID.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { heapBytes } from './heap.ts';

/** The figures are bytes after a full collection. */
export interface ProbedMemory {
  /** It leaves out compiled code. */
  readonly heap: number;
  readonly compiled: number;
  readonly resident: number;
}

/** These spaces hold machine code and bytecode, which grow for many minutes while V8 optimises the engine. */
const COMPILED_SPACE = /^(?:code|trusted)_/;
const asked = new URL(import.meta.url).searchParams;
const file = join(asked.get('folder') ?? '', String(process.pid));

process.on('SIGUSR2', () => void report());

async function report(): Promise<void> {
  // Finalizers run between two collections, and free more.
  for (let round = 0; round < 3; round++) {
    heapBytes();
    await nextTurn();
  }
  const bytes = heapBytes();
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => COMPILED_SPACE.test(name));
  const compiled = spaces.reduce((sum, space) => sum + space.space_used_size, 0);
  const memory: ProbedMemory = { heap: bytes - compiled, compiled, resident: process.memoryUsage.rss() };
  writeFileSync(`${file}.draft`, JSON.stringify(memory));
  renameSync(`${file}.draft`, file);
}
