// `bluemarble test --twin`: plays seeds of the twin test, and prints the first difference.
import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import type { Terminal } from '../adapters/node/terminal.ts';
import { playTwinSeeds, repeatCommand, type TwinResult } from '../dev/twin-seeds.ts';
import { EXIT_NOT_DONE, EXIT_USAGE } from '../host/core/commands.ts';
import { count, printResult } from '../host/core/lines.ts';
import { describeDifference, describeRules, neverSucceeded } from '../sim/twin/twin-report.ts';

const SEEDS_PER_NOTE = 50;

export interface TwinTestOptions {
  readonly world: string;
  readonly seeds: number;
  readonly from: number;
  readonly calls?: number;
  readonly shards?: number;
  readonly zones?: number;
  readonly accept?: readonly string[];
  readonly json: boolean;
}

/** Returns the exit code. */
export async function runTwinTest(options: TwinTestOptions, terminal: Terminal): Promise<number> {
  const result = await playTwinSeeds({ ...options, file: options.world, threads: availableParallelism() }, (seeds) => {
    if (seeds % SEEDS_PER_NOTE === 0) terminal.note(`${seeds} of ${options.seeds} seeds played\n`);
  });
  const { difference, error, rules } = result;
  if (error?.isUsage === true) {
    terminal.note(`${error.text}\n`);
    return EXIT_USAGE;
  }
  const untried = neverSucceeded(rules);
  printResult(terminal, options.json, { ...result, neverSucceeded: untried }, [
    ...describeRules(rules),
    ...(untried.length === 0
      ? []
      : ['', `These rules never succeeded, so the test says little about them: ${untried.join(', ')}`]),
    '',
    ...verdictOf(result, options),
  ]);
  return difference === null && error === null ? 0 : EXIT_NOT_DONE;
}

function verdictOf({ seeds, cutShort, difference, error, accepted }: TwinResult, options: TwinTestOptions): string[] {
  const lines = accepted.map((each) => `Accepted, seed ${each.seed}: ${describeDifference(each)}`);
  if (cutShort > 0) lines.push(`In ${count(cutShort, 'seed')}, the comparison ended at an accepted difference.`);
  const failed = difference ?? error;
  if (failed === null)
    return [...lines, `No ${accepted.length > 0 ? 'other ' : ''}difference in ${count(seeds, 'seed')}.`];
  return [
    ...lines,
    `Seed ${failed.seed}: ${'text' in failed ? failed.text : describeDifference(failed)}`,
    repeatCommand({ ...options, world: relative('.', options.world) }, failed.seed),
  ];
}
