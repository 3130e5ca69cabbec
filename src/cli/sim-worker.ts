// Runs seeds on all cores: worker threads that are handed one task after the other.
//
// The same file is what the workers of `seedsOnAllCores` run. The search for planted faults brings its own.
import { isMainThread, parentPort } from 'node:worker_threads';
import type { Verdict } from '../sim/run.ts';
import { onAllCores, troubleOf } from './all-cores.ts';
import { ignoreKilledPromises } from './killed-promises.ts';
import { loadWorld, planOf, type WorldFiles } from './world-file.ts';

export interface SeedTask extends WorldFiles {
  readonly seed: number;
  readonly chaosMs: number | undefined;
}

export type Result =
  | { readonly kind: 'verdict'; readonly seed: number; readonly verdict: Verdict }
  | { readonly kind: 'trouble'; readonly sentence: string };

/** As `onAllCores`, for seeds. */
export function seedsOnAllCores(next: () => SeedTask | undefined, done: (result: Result) => void): Promise<void> {
  return onAllCores<SeedTask, Result>(new URL(import.meta.url), next, (_task, result) => done(result));
}

async function perform(task: SeedTask): Promise<Result> {
  try {
    return await runSeed(task);
  } catch (cause) {
    return { kind: 'trouble', sentence: troubleOf(task.seed, cause) };
  }
}

async function runSeed(task: SeedTask): Promise<Result> {
  const { runPlan } = await import('../sim/run.ts');
  const world = await loadWorld(task);
  return { kind: 'verdict', seed: task.seed, verdict: await runPlan(planOf(task, world), world) };
}

if (!isMainThread && parentPort !== null) {
  const port = parentPort;
  ignoreKilledPromises();
  port.on('message', (task: SeedTask) => void perform(task).then((result) => port.postMessage(result)));
}
