// How well the check of steps on a level tells honest players from cheats.
//
// Honest players run on Rapier's character controller and the client's motion lane, against a real primary, at a ping
// of 150 ms with jitter and stalls. All of it runs on a virtual clock, so each run gives the same figures.
import type { LevelMeshes } from '../src/base/levels/level.ts';
import { Random } from '../src/base/random.ts';
import { tryToClimb, tryToEscape } from '../test/sim/steps/cheat-scenario.ts';
import { newTally, playHonestly } from '../test/sim/steps/level-scenario.ts';
import { LevelTerrain } from '../test/support/level-terrain.ts';
import { levelsIn } from './level-files.ts';
import { median, type Row, table } from './spread.ts';

export async function benchLevelSteps(runs: number, files: readonly string[]): Promise<void> {
  const rows: Row[] = [];
  for await (const [level, meshes] of levelsIn(files)) rows.push({ level, ...(await honestly(meshes, runs)) });
  process.stdout.write(table(rows, `${runs} runs of 30 s on each level`));
  if (files.length > 0) return;
  const cheats = [
    { aim: 'out of a closed room', ...(await tryToEscape(new Random('room'), 1_000 * runs)) },
    { aim: 'into the air', ...(await tryToClimb(new Random('air'), 1_000 * runs)) },
  ];
  for (const { aim, tries, taken, successes } of cheats) {
    process.stdout.write(`${tries} tries ${aim}, with ${taken} accepted updates: ${successes.length} successes.\n`);
    for (const success of successes) process.stdout.write(`  ${success}\n`);
  }
}

async function honestly(meshes: LevelMeshes, runs: number): Promise<Row> {
  // Other benchmarks shouldn't wait for Rapier.
  const { RapierBody } = await import('../test/support/rapier-body.ts');
  const [terrain, body, tally] = [
    new LevelTerrain(meshes, { x: 0, y: 0, z: 0 }),
    new RapierBody(meshes.solids),
    newTally(),
  ];
  for (let run = 0; run < runs; run++) playHonestly({ terrain, body }, new Random(`run ${run}`), tally);
  body.free();
  return {
    triangles: `${meshes.solids.corners.length / 3}`,
    updates: `${tally.updates}`,
    corrections: `${tally.corrections.length}`,
    'falls off the level': `${tally.falls}`,
    'median cm behind, for viewers': median(tally.shownCm).toFixed(0),
    'for rules': median(tally.seenCm).toFixed(0),
    'ticks in a solid, for viewers': `${tally.shownInSolid}`,
    'and for rules': `${tally.seenInSolid}`,
  };
}
