// A late repeat of a staff call whose record has made room for newer ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import { accounts } from '../../src/system/accounts.ts';
import { CALLS_MAX, REMEMBERED_MS, staff } from '../../src/system/staff.ts';
import { withStamp } from '../../src/wire/staff/rewind-stamp.ts';
import { BUCKET_RECEIPTS_MAX, keepReceipt, bucketAndHashOf, type Receipts } from '../../src/system/staff-receipts.ts';
import { START_MS } from '../support/asked-group.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';

const DAY_MS = 86_400_000;
const wanted = {
  by: 'shop',
  call: 'shop.grant',
  args: Uint8Array.of(7),
  shownArgs: '7',
  why: 'an order',
  log: 2,
  needsSecond: false,
  keyNumber: 0,
  role: 'support',
  gold: 0,
  items: 0,
  players: [],
};

/** The log acts as if it had room for `room` more records. */
function open(room: number) {
  const state = staff.create(new Map([['accounts', accounts.create(new Map())]]));
  const stored = state.reading['calls'] as { readonly count: number };
  Object.defineProperty(state.parts['calls'], 'count', { get: () => CALLS_MAX - room + stored.count });
  const log = { nowMs: START_MS, delivered: 0, entries: 0 };
  const serve = (call: string, args: unknown): Readonly<Record<string, unknown>> => {
    const context = { ...entryContext(++log.entries), nowMs: log.nowMs, player: playerId(0) };
    const decision = staff.commands[call]?.apply(state, args, context) ?? assert.fail(call);
    state.undoLog.commit();
    return decision.kind === 'done' ? (decision.value as Record<string, unknown>) : { state: decision.reason };
  };
  /** Records an order, and has its log answer if it is asked. */
  const order = (key: string, more: object = {}, outcome = 'done', reason = '') => {
    const recorded = serve('record', { ...wanted, key, ...more });
    if (recorded['state'] === 'asked')
      serve('answer', { answers: [{ ticket: ++log.delivered, outcome, value: Uint8Array.of(1), reason }] });
    return recorded;
  };
  const receipts = (): Receipts => ({
    receipts: state.parts['receipts'] as Receipts['receipts'],
    now: log.nowMs,
    here: NOWHERE,
  });
  return { log, order, receipts };
}

test('no repeat within 90 days is delivered again, however many orders came since', () => {
  const { log, order } = open(20);
  const numbers: unknown[] = [];
  for (let day = 0; day < 90; day++, log.nowMs += DAY_MS)
    for (let each = 0; each < 10; each++) numbers.push(order(`order ${numbers.length}`)['staffCall']);
  log.nowMs = START_MS + REMEMBERED_MS - 1;
  for (const [at, number] of numbers.entries()) {
    const { state, staffCall } = order(`order ${at}`);
    assert.deepEqual([state, staffCall], ['done', number]);
  }
  assert.equal(log.delivered, 900);
  log.nowMs += 2 * DAY_MS;
  assert.equal(order('order 0')['state'], 'asked', 'a key ends after its time');
});

test('a receipt refuses other arguments, and keeps a refused order refused', () => {
  const { log, order } = open(2);
  order('paid');
  order('refused', {}, 'refused');
  log.nowMs += DAY_MS;
  for (const key of ['newer', 'newest']) order(key);
  for (const other of [{ args: Uint8Array.of(8) }, { log: 3 }, { call: 'shop.fine' }])
    assert.equal(order('paid', other)['state'], 'key-reused');
  const { state, reason } = order('refused');
  assert.deepEqual([state, reason], ['refused', 'refused-before: the audit log has the reason for call 2']);
  assert.equal(log.delivered, 4);
});

test("a receipt keeps the mark of its call's region", () => {
  const { log, order } = open(1);
  order('old', {}, 'done', withStamp('', { mark: 2 ** 40 }));
  log.nowMs += DAY_MS;
  order('new');
  const { value, reason } = order('old');
  assert.deepEqual([value, reason], [new Uint8Array(0), `done-in 2 ${2 ** 40}`]);
});

test('without room for a receipt, a new order waits and the old key stays known', () => {
  const { log, order, receipts } = open(1);
  order('old');
  log.nowMs += DAY_MS;
  const ended = { key: 'old', call: 'other', log: 1, argsSum: 0, staffCall: 2 ** 52, state: 'done' } as const;
  const keep = (): boolean => keepReceipt(receipts(), { ...ended, reason: '', forgottenAtMs: log.nowMs + DAY_MS });
  for (let count = 0; count < BUCKET_RECEIPTS_MAX; count++) assert.ok(keep());
  assert.deepEqual([keep(), order('new')['state'], order('old')['state']], [false, 'too-many-calls', 'done']);
  log.nowMs += 2 * DAY_MS;
  assert.deepEqual([order('new')['state'], order('old')['state']], ['asked', 'done']);
  const { packed, forgottenAtMs = 0 } = receipts().receipts.get(bucketAndHashOf('old').bucket) ?? {};
  assert.equal(packed?.length, 17, 'the receipts that have ended are gone');
  assert.ok(forgottenAtMs >= START_MS + REMEMBERED_MS);
});
