// One caller's backlog of staff calls, and what it may not block.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import { SERVICE_OUTSTANDING_MAX } from '../../src/wire/calls/command.ts';
import { accounts } from '../../src/system/accounts.ts';
import { CALLS_MAX, RESERVE_SHARE, staff, WAITING_SHARE } from '../../src/system/staff.ts';
import { START_MS } from '../support/asked-group.ts';
import { entryContext } from '../support/entry-context.ts';

const URGENT = ['moderation.ban', 'moderation.banLonger', 'erasures.erase', 'staff.revokeCaller'];
const wanted = {
  by: 'mara',
  call: 'shop.grant',
  args: Uint8Array.of(7),
  shownArgs: '7',
  why: 'ticket 812',
  log: 1,
  needsSecond: false,
  keyNumber: 0,
  role: 'support',
  gold: 0,
  items: 0,
  players: [],
};

function open() {
  const state = staff.create(new Map([['accounts', accounts.create(new Map())]]));
  let order = 0;
  const serve = (call: string, args: unknown): string => {
    const context = { ...entryContext(++order), nowMs: START_MS, player: playerId(0) };
    const decision = staff.commands[call]?.apply(state, args, context) ?? assert.fail(call);
    state.undoLog.commit();
    return decision.kind === 'done' ? 'done' : decision.reason;
  };
  const record = (more: object = {}): string => serve('record', { ...wanted, key: `key ${order}`, ...more });
  /** Returns how many calls the log took. */
  const fill = (more: object = {}): number => {
    let count = 0;
    while (record(more) === 'done') count += 1;
    return count;
  };
  return { state, serve, record, fill };
}

test('one author fills only a share of the calls that wait, and an erasure always has room', () => {
  const { record, fill } = open();
  assert.equal(fill({ needsSecond: true }), WAITING_SHARE);
  assert.equal(record({ needsSecond: true, by: 'ole' }), 'done');
  for (const by of ['ole', 'lena', 'sam']) fill({ needsSecond: true, by });
  assert.equal(record({ needsSecond: true, by: 'ida' }), 'too-many-calls');
  assert.equal(record({ needsSecond: true, call: 'erasures.erase' }), 'done');
  fill({ needsSecond: true, call: 'erasures.erase' });
  assert.equal(record({ needsSecond: true, call: 'erasures.erase', by: 'ole' }), 'done');
});

test('calls that their log has not answered block no ban, erasure or revocation', () => {
  const { record, fill } = open();
  assert.equal(fill(), SERVICE_OUTSTANDING_MAX / 2);
  for (const call of URGENT) assert.equal(record({ call }), 'done', call);
});

test("a full record blocks no ban, erasure or revocation, and neither do one author's bans", () => {
  const { state, record, fill } = open();
  Object.defineProperty(state.parts['calls'], 'count', { value: CALLS_MAX });
  assert.equal(record(), 'too-many-calls');
  assert.equal(fill({ call: 'moderation.ban' }), RESERVE_SHARE);
  for (const call of URGENT) assert.equal(record({ call, by: 'ole' }), 'done', call);
});
