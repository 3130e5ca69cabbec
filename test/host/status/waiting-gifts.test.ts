// Gifts that nobody has opened, as `status` names them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { waitingGifts } from '../../../src/host/status/waiting-gifts.ts';
import type { GroupAudit } from '../../../src/wire/status/status.ts';

const gift = {
  gift: 7,
  text: '',
  gold: 0,
  items: [],
  endsAtMs: 9,
  isOpen: false,
  players: 1_000_000,
  left: 1_000_000,
  waitsMs: 600_000,
};

test('a gift that waits for more than ten minutes is named, with the command that ends it', () => {
  const sent = [gift, { ...gift, gift: 8, waitsMs: 599_999 }, { ...gift, gift: 9, isOpen: true, waitsMs: 0 }];
  const copy: GroupAudit = { group: 'economy', applied: 5, stateHash: 0, facts: { 'gifts.sent': sent } };
  const behind: GroupAudit = { ...copy, applied: 4, facts: { 'gifts.sent': [] } };
  const [trouble, ...others] = waitingGifts([behind, copy]);
  assert.equal(others.length, 0);
  assert.match(
    trouble?.text ?? '',
    /gift to 1,000,000 players isn't open yet: .*`bluemarble player gift --withdraw 7 --why …`/,
  );
  // Nodes of an earlier release know no gifts.
  assert.deepEqual(
    waitingGifts([
      { ...copy, facts: { 'gifts.sent': 'something else' } },
      { ...copy, facts: {} },
    ]),
    [],
  );
});
