// Plays seeds of the twin test in threads, and adds up their results.
//
// `bluemarble test --twin` and `division-trial.ts` call it. A rule that never ends stops only its thread.
import { systemClock } from '../adapters/node/clock.ts';
import { logToStderr, workInThread } from '../adapters/node/processes/thread.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { InvalidInputError } from '../base/errors.ts';
import { readAsDigest } from '../host/code/known-files.ts';
import { isCodeKept, keptFile } from '../host/core/kept-code.ts';
import { readWorldFile } from '../host/core/world-file.ts';
import { spanOf } from '../host/core/duration.ts';
import { featuresToTry, tryInThread } from '../host/publish/change-trial.ts';
import { ChangeError } from '../sim/simulate/change-error.ts';
import { playTwin, type TwinSeed } from '../sim/simulate/twin-play.ts';
import { summedRules, type TwinDifference, type TwinReport, type TwinRule } from '../sim/twin/twin-report.ts';

/** A thread may take this long between two calls of simulated players. */
const SILENCE_MS_MAX = 60_000;
const ALIVE_EVERY_MS = 1_000;
const MEMORY_MB = 2_048;

export interface TwinSeeds extends Pick<TwinSeed, 'shards' | 'zones' | 'calls' | 'accept'> {
  readonly file: string;
  /** With it, the test runs the copy of the file that this world keeps, if there is one. */
  readonly kept?: { readonly folder: string; readonly digest: string };
  readonly from: number;
  readonly seeds: number;
  readonly threads: number;
  /** A seed fails after this time. Without it, only a seed that makes no progress does. */
  readonly seedMsMax?: number;
}

type WithSeed<Finding> = Finding & { readonly seed: number };

export interface TwinResult {
  /** Counts the seeds that were played. */
  seeds: number;
  /** Counts the seeds whose comparison ended at an accepted difference. */
  cutShort: number;
  /** The first difference of the lowest seed that has one. */
  difference: WithSeed<TwinDifference> | null;
  /** Says why a seed couldn't be played. With `isUsage`, the file or an option is wrong. */
  error: WithSeed<{ readonly text: string; readonly isUsage: boolean }> | null;
  accepted: WithSeed<TwinDifference>[];
  rules: readonly TwinRule[];
}

type Message =
  | { readonly kind: 'alive' | 'over' }
  | { readonly kind: 'played'; readonly report: TwinReport }
  | { readonly kind: 'failed'; readonly text: string; readonly isUsage: boolean };

/** Stops at the first difference or error. `progress` gets the number of seeds so far. */
export async function playTwinSeeds(task: TwinSeeds, progress?: (seeds: number) => void): Promise<TwinResult> {
  const { threads, seedMsMax: limitMs = SILENCE_MS_MAX } = task;
  const lateness = task.seedMsMax === undefined ? 'has made no progress for' : "hasn't finished within";
  const result: TwinResult = {
    seeds: 0,
    cutShort: 0,
    difference: null,
    error: null,
    accepted: [],
    rules: [],
  };
  const play = (offset: number): Promise<unknown> => {
    let seed = task.from + offset;
    let isOver = false;
    const fail = (text: string, isUsage = false): true => {
      if (!isOver) result.error ??= { seed, text, isUsage };
      return (isOver = true);
    };
    return tryInThread<Message, true>(
      import.meta.url,
      { ...task, from: seed, seeds: task.seeds - offset },
      {
        clock: systemClock,
        limitMs,
        memoryMb: MEMORY_MB,
        heard(said) {
          if (isOver) return true;
          if (said.kind === 'failed') return fail(said.text, said.isUsage);
          if (said.kind === 'played') {
            add(result, said.report, seed);
            progress?.(result.seeds);
            seed += threads;
          }
          isOver = said.kind === 'over' || seed > ((result.difference ?? result.error)?.seed ?? Infinity);
          return isOver || undefined;
        },
        late: () => fail(`the simulator ${lateness} ${spanOf(limitMs)}. A rule may never end, or this machine is busy`),
        ended: (cause) => fail(`the simulator has stopped: ${String(cause)}`),
      },
    );
  };
  await Promise.all(Array.from({ length: Math.min(threads, task.seeds) }, (_, offset) => play(offset)));
  return result;
}

/** Returns the line that tells how to play one seed again. */
export function repeatCommand(
  {
    world,
    shards,
    zones,
    calls,
    accept = [],
  }: Pick<TwinSeeds, 'shards' | 'zones' | 'calls' | 'accept'> & { readonly world: string },
  seed: number,
): string {
  const given = Object.entries({
    world,
    shards,
    zones,
    calls,
    accept: accept.join() || undefined,
    from: seed,
    seeds: 1,
  });
  const quoted = (word: string): string => (word.includes(' ') ? `"${word}"` : word);
  const flags = given.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${quoted(String(value))}`]));
  return `To repeat it: bluemarble test --twin ${flags.join(' ')}`;
}

function add(result: TwinResult, { difference, accepted, isComplete, rules }: TwinReport, seed: number): void {
  result.seeds += 1;
  result.rules = summedRules([...result.rules, ...rules]);
  if (difference === null) result.cutShort += Number(!isComplete);
  else if (seed < (result.difference?.seed ?? Infinity)) result.difference = { seed, ...difference };
  for (const each of accepted)
    if (result.accepted.every(({ rule }) => rule !== each.rule)) result.accepted.push({ seed, ...each });
}

async function playInThread(task: TwinSeeds, say: (said: Message) => void): Promise<void> {
  logToStderr();
  const alive = (): void => (task.seedMsMax === undefined ? say({ kind: 'alive' }) : undefined);
  try {
    const { features, nextAction } = await load(task);
    for (let seed = task.from; seed < task.from + task.seeds; seed += task.threads) {
      // A world starts without calls, and slowly on a busy machine. A rule that never ends also stops this timer.
      using starting = setInterval(alive, ALIVE_EVERY_MS);
      const called = (): void => {
        clearInterval(starting);
        alive();
      };
      const report = await playTwin({ ...task, features, nextAction, seed, alive: called });
      say({ kind: 'played', report });
    }
    say({ kind: 'over' });
  } catch (cause) {
    const isRefused = cause instanceof ChangeError && cause.reason === 'refused';
    const isUsage = isRefused || cause instanceof StartError || cause instanceof InvalidInputError;
    say({
      kind: 'failed',
      isUsage,
      text: cause instanceof Error ? `${isUsage ? cause.message : cause.stack}` : String(cause),
    });
  }
}

async function load({ file, kept }: TwinSeeds): Promise<Pick<TwinSeed, 'features' | 'nextAction'>> {
  if (kept === undefined) return readWorldFile(file);
  const own = { file, digest: kept.digest };
  const features = await featuresToTry(kept.folder, own);
  const { nextAction } = isCodeKept(kept.folder, own.digest)
    ? keptFile(kept.folder, own)
    : await readAsDigest(file, own.digest);
  return { features, nextAction };
}

workInThread(import.meta.url, (task, say) => playInThread(task as TwinSeeds, say));
