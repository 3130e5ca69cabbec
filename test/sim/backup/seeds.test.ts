// Worlds go back to random moments. `BACKUP_SEEDS=17` repeats a seed, and `BACKUP_SEEDS=1-200` plays a range.
// `npm run release` plays new seeds that the commit picks.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type PlayedSeed, playSeed, restoreSeed } from './restore-seed.ts';
import { byClocks, TrueCuts } from './true-cuts.ts';

const range = process.env['BACKUP_SEEDS'] ?? '1-2';
const [first = 1, last = first] = range.split('-').map(Number);
assert.ok(first <= last, `BACKUP_SEEDS=${range} names no seed`);

/** The last test cuts the first worlds again. */
const firstWorlds: PlayedSeed[] = [];

for (let seed = first; seed <= last; seed++) {
  test(`a world with faults goes back to a moment, its goods add up, and play goes on: seed ${seed}`, async (t) => {
    const played = await playSeed(seed);
    if (seed <= 2) firstWorlds.push(played);
    const { kept, dropped } = await restoreSeed(played);
    t.diagnostic(`seed ${seed}: ${kept} calls kept, ${dropped} dropped`);
  });
}

test("logs that are cut by their entries' times don't fit together", async () => {
  // Not every seed has an event on its way at a moment, so this takes seeds until one does.
  await assert.rejects(async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { play, moments } = firstWorlds.pop() ?? (await playSeed(seed));
      const cuts = new TrueCuts(play.game.judged, byClocks);
      for (const moment of moments) cuts.moveTo(moment);
    }
  }, /the logs don't fit together/);
  firstWorlds.length = 0;
});
