// Test players in a real world that chooses its stock features.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { ALL_CALLS } from '../../../src/crowd/tally.ts';
import { untilNight } from '../../support/nightly.ts';
import { end, reportOf, traded, until, upSmall } from '../../support/real-world.ts';

const OWN_CHAT = fileURLToPath(new URL('../../sim/worlds/own-chat.ts', import.meta.url));

test(
  'test players call neither a missing stock feature nor a studio’s feature of its name',
  { skip: untilNight },
  async (t) => {
    const { world } = await upSmall(t, '--json', '--world', OWN_CHAT, '--players', '8');
    await until(world, traded(20));
    assert.equal(await end(world, 'SIGTERM'), 0);
    const { calls } = await reportOf(world);
    const features = new Set(calls.filter(({ call }) => call !== ALL_CALLS).map(({ call }) => call.split('.')[0]));
    assert.deepEqual([...features].toSorted(), ['account', 'holdings', 'names', 'position', 'trade']);
  },
);
