// Measures what a crowd of figures costs a frame of a Godot game, in the real engine.
//
// clients/godot/tests/figures/crowd.gd plays the frames. Every round plays the same ones, so each frame counts with its
// fastest round. That takes out what other programs cost.
import assert from 'node:assert/strict';
import { type Godot, startGodot } from '../test/support/godot.ts';

interface Round {
  readonly framesUs: readonly number[];
  readonly nodes: number;
  readonly metresOff: number;
  readonly metresOffAtRest: number;
}

const FRAMES = 600;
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
    console.log(`| ${figures} figures | Mean ms | Median | p99 |\n|---|---|---|---|`);
    for (const [name, crowd] of Object.entries(CASES)) {
      const ms = await fastestFrames(godot, { ...crowd, figures }, rounds);
      const mean = ms.reduce((sum, each) => sum + each) / FRAMES;
      const cells = [mean, ms[FRAMES * 0.5], ms[FRAMES * 0.99]].map((each) => each?.toFixed(2));
      console.log(`| ${name} | ${cells.join(' | ')} |`);
    }
  } finally {
    for (const end of endings.toReversed()) await end();
  }
}

/** Returns the frames' milliseconds in ascending order. It fails if a node isn't where its walker is. */
async function fastestFrames(godot: Godot, crowd: { figures: number }, rounds: number): Promise<number[]> {
  let fastest = Array.from({ length: FRAMES }, () => Infinity);
  for (let count = 0; count < rounds; count++) {
    const round = (await godot.ask({ ...crowd, frames: FRAMES })) as Round;
    assert.equal(round.nodes, crowd.figures + 1);
    assert.ok(round.metresOff < METRES_OFF_MAX, `A node was ${round.metresOff} m from its walker.`);
    assert.equal(round.metresOffAtRest, 0);
    fastest = fastest.map((ms, frame) => Math.min(ms, (round.framesUs[frame] ?? Infinity) / 1000));
  }
  return fastest.toSorted((one, other) => one - other);
}
