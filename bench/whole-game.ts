// The headline: bots play `examples/quest`, by turns with another checkout and with Colyseus.
//
// It measures as `bluemarble world load` does. A run with a problem gives no figures, and makes the benchmark fail.
import { systemClock as clock } from '../src/adapters/node/clock.ts';
import { StartError } from '../src/adapters/node/start-error.ts';
import { freeBasePort } from '../src/host/core/free-base-port.ts';
import { loadLines } from '../src/host/load/load-lines.ts';
import type { LoadStep } from '../src/host/load/load-report.ts';
import { runLoadSteps } from '../src/host/load/load-steps.ts';
import { type Row, spread, table } from './spread.ts';
import { programOf, ROOT, type Side, sideNamed } from './whole-game/sides.ts';

const SETTING = /^(?:players=(?:[1-9]\d*,)*|seconds=|warm-up=|port=)[1-9]\d*$/;
/** Bots that play get about four times as many calls done. */
const DONE_PER_PLAYER_SECOND_MIN = 0.05;

/** A game that bots play on several sides. */
export interface PlayedGame {
  /** These count unless the caller names others. */
  readonly usual: { readonly sides: readonly string[]; readonly players: number; readonly seconds: number };
  /** A run fails unless each of these calls was done. */
  readonly calls: readonly string[];
  sideNamed(word: string): Side;
}

interface Settings {
  readonly players: readonly number[];
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly port: number | undefined;
}

type Figures = Readonly<Record<string, (step: LoadStep) => number | null>>;

const SPEED: Figures = {
  "processor ms for a player's second": ({ perPlayerSecond }) => perPlayerSecond.processorMs,
  'p50 ms': ({ p50Ms }) => p50Ms,
  'p99 ms': ({ p99Ms }) => p99Ms,
  MB: ({ memoryBytes }) => memoryBytes / 1e6,
  'calls done': ({ done }) => done,
  elections: ({ failovers }) => failovers,
  "bots' cores": ({ botCores }) => botCores,
};
const BYTES: Figures = {
  'to disk': ({ perPlayerSecond }) => perPlayerSecond.diskBytes,
  'of audit log': ({ perPlayerSecond }) => perPlayerSecond.auditLogBytes,
  received: ({ perPlayerSecond }) => perPlayerSecond.receivedBytes,
  sent: ({ perPlayerSecond }) => perPlayerSecond.sentBytes,
};

export function benchWholeGame(rounds: number, words: readonly string[]): Promise<void> {
  const usual = { sides: ['small', 'nine', 'colyseus'], players: 300, seconds: 20 };
  return playByTurns({ usual, sideNamed, calls: ['field.attack', 'field.pick'] }, rounds, words);
}

/** Plays the game on each side that the words name, and prints the figures. */
export async function playByTurns(game: PlayedGame, rounds: number, words: readonly string[]): Promise<void> {
  const given = words.filter((word) => word.includes('='));
  const settings = settingsIn(given, game);
  const named = words.filter((word) => !word.includes('='));
  const sides = (named.length === 0 ? game.usual.sides : named).map(game.sideNamed);
  const cases = settings.players.flatMap((players) =>
    sides.map((side) => ({ players, side, steps: new Array<LoadStep>() })),
  );
  for (let round = 1; round <= rounds; round++) {
    for (const { players, side, steps } of cases) {
      progress(`\nround ${round} of ${rounds}: ${side.name}`);
      steps.push(...(await run(game, side, players, settings)));
    }
  }
  const rowsOf = (figures: Figures): Row[] =>
    cases.map(({ players, side, steps }) => ({
      players: String(players),
      side: side.name,
      ...cellsOf(steps, figures),
    }));
  process.stdout.write(`${table(rowsOf(SPEED))}\n${table(rowsOf(BYTES), "bytes for a player's second")}`);
  for (const { players, side, steps } of cases.filter((each) => each.steps.length < rounds)) {
    process.stdout.write(
      `FAILED: ${side.name} with ${players} players, in ${rounds - steps.length} of ${rounds} rounds\n`,
    );
    process.exitCode = 1;
  }
}

function settingsIn(words: readonly string[], { usual }: PlayedGame): Settings {
  const wrong = words.find((word) => !SETTING.test(word));
  if (wrong !== undefined) throw new StartError(`"${wrong}" isn't a setting, such as players=100,300 or seconds=20.`);
  const numbersOf = (name: string): number[] | undefined =>
    words
      .findLast((word) => word.startsWith(`${name}=`))
      ?.match(/\d+/g)
      ?.map(Number);
  return {
    players: numbersOf('players') ?? [usual.players],
    seconds: numbersOf('seconds')?.[0] ?? usual.seconds,
    warmUpSeconds: numbersOf('warm-up')?.[0] ?? 20,
    port: numbersOf('port')?.[0],
  };
}

/** Returns the run's one step, or none if the run had a problem. */
async function run(
  game: PlayedGame,
  side: Side,
  players: number,
  { seconds, warmUpSeconds, port }: Settings,
): Promise<readonly LoadStep[]> {
  const times = { warmUpMs: warmUpSeconds * 1_000, forMs: seconds * 1_000 };
  const plan = { program: programOf(ROOT), bots: side.bots, players: [players], ...times };
  const report = await runLoadSteps(side.start(port ?? (await freeBasePort())), plan, { clock, progress });
  const problems = [...report.problems, ...report.steps.flatMap((step) => missingWork(game, step, seconds))];
  for (const { processes } of report.steps)
    progress(`cores: ${processes.map(({ name, cores }) => `${name} ${cores.toFixed(2)}`).join(', ')}`);
  progress(loadLines({ ...report, problems }).join('\n'));
  return problems.length === 0 ? report.steps : [];
}

/** Idle or refused bots would make a side look cheap. */
function missingWork(game: PlayedGame, step: LoadStep, seconds: number): readonly string[] {
  const { players, done, rejected, calls } = step;
  const missing = game.calls.filter((name) => !calls.some((each) => each.call === name && each.done > 0));
  const isTooLittle = done < Math.max(rejected, players * seconds * DONE_PER_PLAYER_SECOND_MIN);
  return [
    ...missing.map((name) => `No ${name} was done.`),
    ...(isTooLittle ? [`The bots played too little: ${done} calls were done, and ${rejected} rejected.`] : []),
  ];
}

function cellsOf(steps: readonly LoadStep[], figures: Figures): Row {
  return Object.fromEntries(
    Object.entries(figures).map(([name, read]) => {
      const values = steps.flatMap((step) => read(step) ?? []);
      return [name, values.length === 0 ? '' : spread(values)];
    }),
  );
}

function progress(text: string): void {
  process.stderr.write(`${text}\n`);
}
