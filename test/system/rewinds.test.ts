// Numbers that staff write down don't name another player's report or appeal after a restore.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { moderation } from '../../src/system/moderation.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { ANN, BEN, insult, ReportedWorld, valueOf } from '../support/reported-world.ts';

/** Returns the numbers of the first case and the first appeal in a world that was restored after so many hours. */
function firstNumbers(hours: number): readonly number[] {
  const world = new ReportedWorld();
  const { auth, eu } = world;
  auth.timeMs += hours * 3_600_000;
  if (hours > 0) valueOf(auth.serve('accounts.jumpNumbers', { rewind: 'monday' }));
  eu.ask(ANN, 'reports.player', { player: BEN, ...insult });
  world.settle();
  const moderated = new AskedGroup([accounts as Feature, moderation as Feature]);
  moderated.timeMs = auth.timeMs;
  for (const name of ['ann', 'ben'])
    moderated.serve('accounts.register', { name, credential: new Uint8Array(0), nonce: 'one' });
  if (hours > 0) valueOf(moderated.serve('accounts.jumpNumbers', { rewind: 'monday' }));
  const request = { player: BEN, forMs: 60_000, reason: 'spam', note: '', report: null, by: 'mara' };
  const { number } = valueOf<{ number: number }>(moderated.serve('moderation.mute', request));
  valueOf(moderated.ask(BEN, 'moderation.appeal', { number, text: 'Why?' }));
  const { appeals } = valueOf<{ appeals: { appeal: number }[] }>(
    moderated.query(0, 'moderation.appeals', { player: BEN }),
  );
  return [world.listed().cases[0]?.case ?? 0, appeals[0]?.appeal ?? 0];
}

test('cases and appeals count from 1, and get higher numbers after each restore of one backup', () => {
  const [never, once = [], twice = []] = [0, 1, 2].map(firstNumbers);
  assert.deepEqual(never, [1, 1]);
  for (const [at, number] of once.entries()) assert.ok(number > 100_000_000 && (twice[at] ?? 0) > number + 100_000);
});
