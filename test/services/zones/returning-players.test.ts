// A split by players gives them time to reconnect after each failover.
import { RETURN_MS_MAX } from '../../../src/services/changes/zone-edits.ts';
import assert from 'node:assert/strict';
import test from 'node:test';

import { ReturningPlayers } from '../../../src/services/zones/returning-players.ts';

const NOBODY = { zone: 104, nonce: 1, players: 0, hasTiles: false };

test('a node that becomes primary again waits the whole time for its players', () => {
  const returning = new ReturningPlayers();
  assert.equal(returning.areBack(NOBODY, 0), false);
  const againMs = 2 * RETURN_MS_MAX;
  returning.areBack({ ...NOBODY, players: undefined }, againMs);
  assert.equal(returning.areBack(NOBODY, againMs + RETURN_MS_MAX - 1), false);
  assert.equal(returning.areBack(NOBODY, againMs + RETURN_MS_MAX), true);
});
