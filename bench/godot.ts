// Measures what a crowd of figures costs a frame of a Godot game, in the real engine.
//
// clients/godot/tests/figures/crowd.gd plays the frames. Every round plays the same ones, so each frame counts with its
// fastest round. The web build also gives its thread's processor time, which other programs hardly change.
import assert from 'node:assert/strict';
import { type Godot, startGodot } from '../test/support/godot.ts';

interface Round {
  readonly framesMs: readonly number[];
  readonly processorMs: number;
}

const SECONDS = 5;
/** A walker who turns in every tick leaves their smooth figure behind, by less than this. */
const METRES_OFF_MAX = 1;
const CASES = {
  'players on tiles, 2D': { turnsPerSecond: 2 },
  'players on a level, 3D': { turnsPerSecond: 2, isLevel: true },
  'things on tiles, 2D': { turnsPerSecond: 2, areThings: true },
  'players on tiles, all turn in every tick': { turnsPerSecond: 10 },
};

export async function benchGodot(rounds: number, words: readonly string[]): Promise<void> {
  const figures = Number(words[0] ?? 200);
  assert.ok(Number.isInteger(figures) && figures > 0, `"${words[0]}" isn't a number of figures.`);
  const endings: (() => void)[] = [];
  try {
    const godot = await startGodot({ after: (end) => endings.push(end) }, { main: 'tests/figures/crowd.gd' });
    const processorMs = await processorClock(godot);
    console.log(`| ${figures} figures | Processor ms a frame | Elapsed: mean / median / longest |\n|---|---|---|`);
    for (const [name, crowd] of Object.entries(CASES)) {
      const played: Round[] = [];
      while (played.length < rounds) played.push(await play(godot, { ...crowd, figures }, processorMs));
      console.log(`| ${name} | ${summary(played)} |`);
    }
  } finally {
    for (const end of endings.toReversed()) await end();
  }
}

/** A native engine has no such clock, and gives NaN. */
async function processorClock({ page }: Godot): Promise<() => Promise<number>> {
  const tools = await page?.context().newCDPSession(page);
  await tools?.send('Performance.enable', { timeDomain: 'threadTicks' });
  return async () => {
    const answer = await tools?.send('Performance.getMetrics');
    return 1000 * (answer?.metrics.find(({ name }) => name === 'ThreadTime')?.value ?? NaN);
  };
}

/** It fails if a node isn't where its walker is. */
async function play(godot: Godot, crowd: { figures: number }, clock: () => Promise<number>): Promise<Round> {
  const framesMs: number[] = [];
  let processorMs = 0;
  await godot.ask({ do: 'start', ...crowd });
  for (let second = 0; second < SECONDS; second++) {
    await godot.ask({ do: 'plan' });
    const fromMs = await clock();
    const framesUs = (await godot.ask({ do: 'play' })) as readonly number[];
    processorMs += (await clock()) - fromMs;
    framesMs.push(...framesUs.map((us) => us / 1000));
    const metresOff = Number(await godot.ask({ do: 'check' }));
    assert.ok(metresOff < METRES_OFF_MAX, `A node was ${metresOff} m from its walker.`);
  }
  assert.deepEqual(await godot.ask({ do: 'end' }), { nodes: crowd.figures + 1, metresOff: 0 });
  return { framesMs, processorMs };
}

function summary(rounds: readonly Round[]): string {
  const frames = rounds[0]?.framesMs ?? [];
  const fastest = frames
    .map((_, frame) => Math.min(...rounds.map(({ framesMs }) => framesMs[frame] ?? Infinity)))
    .toSorted((one, other) => one - other);
  const mean = fastest.reduce((sum, ms) => sum + ms) / frames.length;
  const elapsed = [mean, fastest[frames.length >> 1], fastest.at(-1)].map((ms) => ms?.toFixed(1));
  const processorMs = Math.min(...rounds.map((round) => round.processorMs)) / frames.length;
  return `${processorMs.toFixed(2)} | ${elapsed.join(' / ')}`;
}
