// `npm run bench -- [NAME] [ROUNDS] [WORDS]` runs one benchmark on this machine and prints the figures.
//
// Without a name it runs `whole-game`, the headline. `--help` lists the names.
import { chmodSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { StartError } from '../src/adapters/node/start-error.ts';
import { endLeft, markStarted } from '../tools/end-left.ts';
import { type Benchmark, BENCHMARKS } from './benchmarks.ts';

const USAGE = `Usage: npm run bench -- [NAME] [NUMBER] [WORDS]

Runs one benchmark and prints its figures. The default is whole-game. Without words, a benchmark runs its usual cases.
`;

await main(process.argv.slice(2));

async function main(given: readonly string[]): Promise<void> {
  const [name = 'whole-game', rounds, ...words] = given;
  const benchmark = BENCHMARKS.get(name);
  if (given.includes('--help') || given.includes('-h')) {
    const shown = [...BENCHMARKS].filter(([each]) => benchmark === undefined || each === name);
    process.stdout.write([USAGE, ...shown.map(([each, its]) => helpFor(each, its))].join('\n'));
  } else if (benchmark === undefined) refuse(`There is no benchmark "${name}".`);
  else if (rounds !== undefined && !/^[1-9]\d*$/.test(rounds)) refuse(`"${rounds}" isn't a whole number above 0.`);
  else if (words.length > 0 && benchmark.words === undefined) refuse(`${name} takes a number, but no words.`);
  else await run(benchmark, Number(rounds ?? benchmark.rounds), words);
}

function helpFor(name: string, { measures, rounds, unit = 'rounds', words }: Benchmark): string {
  const further = words === undefined ? '' : `  WORDS: ${words}\n`;
  return `${name}: ${measures}\n  NUMBER: ${unit}, ${rounds} by default\n${further}`;
}

function refuse(why: string): void {
  process.stderr.write(`${why} \`npm run bench -- --help\` lists the benchmarks and their arguments.\n`);
  process.exitCode = 2;
}

async function run(benchmark: Benchmark, rounds: number, words: readonly string[]): Promise<void> {
  // Real worlds run the built program, which must not be older than the sources.
  const launcher = createRequire(import.meta.url)('../tools/launch.cjs') as { buildProgram(): boolean };
  if (!launcher.buildProgram()) throw new Error("The program can't be built. `npm run check` shows why.");
  const home = markStarted('bm-bench-');
  // Under root, PostgreSQL runs as another user, who must be able to reach its folder.
  chmodSync(home, 0o711);
  const clearAway = async (): Promise<void> => {
    await endLeft(home);
    rmSync(home, { recursive: true, force: true });
  };
  // A benchmark doesn't always notice that its world has ended.
  const stop = (): void => void clearAway().then(() => process.exit(130));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, stop);
  // The reader of the output has closed the pipe.
  process.stdout.once('error', stop);
  try {
    await benchmark.run(rounds, words);
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    refuse(cause.message);
  } finally {
    await clearAway();
  }
}
