// Runs the cases of one target, while a second thread watches their memory and processor time.
//
// `run-capped.ts` starts it. A case that never returns can't stop that thread, which then ends this process.
import { once } from 'node:events';
import { appendFileSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { Random } from '../../src/base/random.ts';
import { COUNTS, type Counts, type Failure, type Job } from './run-capped.ts';
import type { Draw } from './target.ts';

const LOOK_EVERY_MS = 20;
const FAILURES_MAX = 20;
const MESSAGE_MAX = 600;
const FRAMES_SHOWN = 5;
/** Both threads share the running seed, and the processor time at which it must have ended. */
const [SEED, DEADLINE] = [0, 1];

const [, , jobText = '', folder = ''] = process.argv;
const job = JSON.parse(jobText) as Job;
const shared: Float64Array = isMainThread ? new Float64Array(new SharedArrayBuffer(16)) : workerData;
const failedPlaces = new Set<string>();

if (isMainThread) await runCases();
else watch();

async function runCases(): Promise<void> {
  shared.set([job.from, job.drawMsMax]);
  const watcher = new Worker(import.meta.filename, { workerData: shared, argv: [jobText, folder] });
  await once(watcher, 'message');
  // A case that waits for nothing then ends the process.
  watcher.unref();
  const { draw } = (await import(job.module)) as { readonly draw: Draw };
  const file = openSync(join(folder, 'counts'), 'r+');
  const counts: Counts = { taken: 0, refused: 0, stopped: 0, failed: 0, ...usage() };
  for (let seed = job.from; seed < job.from + job.cases; seed++) {
    shared.set([seed, counts.processorMs + job.drawMsMax]);
    const run = await draw(new Random(seed), seed);
    shared[DEADLINE] = usage().processorMs + job.caseMsMax;
    try {
      counts[await run()] += 1;
    } catch (cause) {
      counts.failed += 1;
      noteException(seed, cause);
    }
    Object.assign(counts, checkedUsage());
    const numbers = Float64Array.from(COUNTS, (name) => counts[name]);
    writeSync(file, numbers, 0, numbers.byteLength, 0);
  }
  process.exit(0);
}

function watch(): void {
  const parent = process.ppid;
  setInterval(() => (process.ppid === parent ? checkedUsage() : process.kill(process.pid, 'SIGKILL')), LOOK_EVERY_MS);
  parentPort?.postMessage('watching');
}

/** The system remembers the peak of memory, so a short peak between two looks counts too. */
function usage(): Pick<Counts, 'processorMs' | 'residentMb'> {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  return { processorMs: Math.round((userCPUTime + systemCPUTime) / 1_000), residentMb: Math.round(maxRSS / 1_024) };
}

function checkedUsage(): ReturnType<typeof usage> {
  const used = usage();
  if (used.residentMb > job.residentMbMax) end('memory', `The process took more than ${job.residentMbMax} MB.`);
  if (used.processorMs > (shared[DEADLINE] ?? 0)) end('time', 'The case took too much processor time.');
  return used;
}

function end(kind: Failure['kind'], text: string): void {
  note({ seed: shared[SEED] ?? 0, kind, text });
  process.kill(process.pid, 'SIGKILL');
}

function noteException(seed: number, cause: unknown): void {
  const frames = (cause instanceof Error && cause.stack?.match(/^ +at .*file:.*$/gm)) || [];
  const place = frames.slice(0, 2).join();
  if (failedPlaces.has(place) || failedPlaces.size >= FAILURES_MAX) return;
  failedPlaces.add(place);
  const text = [String(cause).slice(0, MESSAGE_MAX), ...frames.slice(0, FRAMES_SHOWN)].join('\n');
  note({ seed, kind: 'exception', text });
}

function note(failure: Failure): void {
  appendFileSync(join(folder, 'failures'), `${JSON.stringify(failure)}\n`);
}
