// Who has looked at players: written down, and forgotten after 90 days.
import assert from 'node:assert/strict';
import test from 'node:test';
import { accounts } from '../../src/system/accounts.ts';
import { looks } from '../../src/system/looks.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup } from '../support/asked-group.ts';

test('each look stands there with its reason, until it is forgotten', () => {
  const group = new AskedGroup([accounts, looks] as readonly Feature[]);
  const count = (): unknown => (group.query(0, 'looks.row-counts') as { readonly value: unknown }).value;
  for (const by of ['mara', 'ole']) group.serve('looks.note', { player: 12, by, why: 'ticket 812' });
  group.restart();
  assert.deepEqual(count(), { looks: 2 });
  group.timeMs += 90 * 86_400_000;
  // Any entry of that time will do.
  group.apply(new Uint8Array(1));
  assert.deepEqual(count(), { looks: 0 });
  for (const [call, answers] of answersOf(looks, 'service')) assert.deepEqual(group.reasons.get(call), answers);
});
