// Staff calls in their log: each is recorded before it is made, and done once.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import type { staffSteps } from '../../src/wire/staff/staff-calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { SELF_CONFIRM_AFTER_MS, CALLS_MAX, REMEMBERED_MS, staff, WAITING_MAX } from '../../src/system/staff.ts';
import { CALLERS_MAX, RENEWING_MS } from '../../src/system/staff-callers.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type Answer, AskedGroup, reasonOf, START_MS } from '../support/asked-group.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';
import { erasures } from '../../src/system/erasures.ts';
import { ErasureOutbox } from '../../src/services/erasures/erasure-outbox.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const wanted = {
  key: 'operator/shop.grant/1',
  by: 'mara',
  call: 'shop.grant',
  args: Uint8Array.of(7),
  shownArgs: '7',
  why: 'ticket 812',
  log: 2,
  needsSecond: false,
  keyNumber: 0,
  role: 'support',
  gold: 0,
  items: 0,
  players: [],
};
const done = (ticket: number, value = Uint8Array.of(1)): object => ({
  answers: [{ ticket, outcome: 'done', value, reason: '' }],
});

const DAY_MS = 86_400_000;
const groups: AskedGroup[] = [];

function open(here = NOWHERE) {
  const group = new AskedGroup([accounts as Feature, staff as Feature], here);
  groups.push(group);
  const valueOf = (answer: Answer): Record<string, unknown> =>
    answer.kind === 'done' ? (answer.value as Record<string, unknown>) : assert.fail(answer.reason);
  const steps = (after = 0) => {
    const answer = group.query(0, 'staff.steps', { after });
    return answer.kind === 'done'
      ? (answer.value as ReturnType<typeof staffSteps.value.decode>)
      : assert.fail(answer.reason);
  };
  return { group, valueOf, steps };
}

test("an operator's staff key adds no caller, so it can't make its own second person", () => {
  const { group } = open();
  const limits = { goldADay: 0, itemsADay: 0, callsAMinute: 60, endsAtMs: START_MS + DAY_MS };
  group.serve('staff.addCaller', { name: 'mara', role: 'operator', may: [], players: [], keyNumber: 5, ...limits });
  const record = (call: string, keyNumber: number): string =>
    reasonOf(group.serve('staff.record', { ...wanted, key: call, call, role: 'operator', keyNumber }));
  assert.deepEqual(
    [record('staff.addCaller', 5), record('staff.revokeCaller', 5), record('staff.addCaller', 0)],
    ['not-in-key', 'done', 'done'],
  );
});

test("an operator's staff key revives no colleague's key, and only keeps the current key of a program", () => {
  const { group } = open();
  const { endsAtMs } = shop;
  for (const caller of [shop, { ...mara, role: 'operator' }, { ...mara, name: 'ole', keyNumber: 6 }])
    group.serve('staff.addCaller', caller);
  const renew = (name: string, keyNumber: number, own = 5): string => {
    const call = 'staff.renewCaller';
    const args = group.argsOf(call, { name, keyNumber, endsAtMs });
    return reasonOf(group.serve('staff.record', { ...wanted, key: name + keyNumber, call, args, keyNumber: own }));
  };
  assert.deepEqual(
    [renew('ole', 4), renew('ole', 6), renew('mara', 5), renew('shop', 76), renew('shop', 77), renew('ole', 4, 0)],
    ['not-in-key', 'not-in-key', 'not-in-key', 'not-in-key', 'done', 'done'],
  );
});

test('a call is asked of its log until that has answered, and a repeat gets the first outcome', () => {
  const { group, valueOf, steps } = open();
  const first = valueOf(group.serve('staff.record', wanted));
  assert.equal(first['state'], 'asked');
  const [step] = steps();
  assert.deepEqual(
    [step?.home, step?.call, step?.args, step?.number, step?.answeredBelow],
    [2, 'shop.grant', Uint8Array.of(7), 1, 1],
  );
  group.restart();
  assert.deepEqual(steps(), [step]);
  group.serve('staff.answer', done(step?.ticket ?? 0));
  // An answer may come twice.
  group.serve('staff.answer', done(step?.ticket ?? 0, Uint8Array.of(2)));
  assert.deepEqual(steps(), []);
  const again = valueOf(group.serve('staff.record', wanted));
  assert.deepEqual(
    [again['staffCall'], again['state'], again['value']],
    [first['staffCall'], 'done', Uint8Array.of(1)],
  );
  assert.equal(reasonOf(group.serve('staff.record', { ...wanted, args: Uint8Array.of(8) })), 'key-reused');
});

test('a repeat doubts only a call that another log did before an accepted loss', () => {
  const { group, valueOf, steps } = open({ ...NOWHERE, number: 1 });
  const calls = [wanted, { ...wanted, key: 'own', log: 1 }, { ...wanted, key: 'answered later' }];
  const reasons = () => calls.map((each) => String(valueOf(group.serve('staff.record', each))['reason']).split(' ')[0]);
  const goBack = (rewind: string): void => {
    group.timeMs += 1_000;
    valueOf(group.serve('accounts.jumpNumbers', { rewind }));
  };
  reasons();
  for (const { ticket } of steps().slice(0, 2)) group.serve('staff.answer', done(ticket));
  goBack('backup-1');
  assert.deepEqual(reasons(), ['done-in', '', '']);
  goBack('loss-2');
  for (const { ticket } of steps()) group.serve('staff.answer', done(ticket));
  goBack('backup-3');
  assert.deepEqual(reasons(), ['before-loss', '', 'done-in']);
});

test("a repeat doubts a call before each loss, also while the log's time stands still", () => {
  const { group, valueOf, steps } = open({ ...NOWHERE, number: 1 });
  const { timeMs } = group;
  Object.defineProperty(group, 'timeMs', { get: () => timeMs, set: () => {} });
  const record = (key: string) => String(valueOf(group.serve('staff.record', { ...wanted, key }))['reason']);
  for (const rewind of ['loss-1', 'loss-2']) {
    record(rewind);
    for (const { ticket } of steps()) group.serve('staff.answer', done(ticket));
    assert.match(record(rewind), /^done-in/);
    valueOf(group.serve('accounts.jumpNumbers', { rewind }));
    assert.equal(record(rewind), 'before-loss');
  }
});

test('what needs a second person is asked once that person confirms it', () => {
  const { group, valueOf, steps } = open();
  const { staffCall } = valueOf(group.serve('staff.record', { ...wanted, needsSecond: true }));
  assert.deepEqual(steps(), []);
  const waiting = (): unknown => valueOf(group.query(0, 'staff.waiting', { after: 0 }));
  assert.deepEqual(waiting(), [
    { staffCall, by: 'mara', call: 'shop.grant', shownArgs: '7', why: 'ticket 812', atMs: group.timeMs },
  ]);
  assert.equal(reasonOf(group.serve('staff.confirm', { staffCall, by: 'mara', keyNumber: 0 })), 'same-person');
  assert.equal(reasonOf(group.serve('staff.confirm', { staffCall: 99, by: 'ole', keyNumber: 0 })), 'no-such-call');
  assert.equal(valueOf(group.serve('staff.confirm', { staffCall, by: 'ole', keyNumber: 0 }))['state'], 'asked');
  assert.equal(steps().length, 1);
  assert.deepEqual(waiting(), []);
  // The first answer may have been lost.
  assert.equal(valueOf(group.serve('staff.confirm', { staffCall, by: 'ole', keyNumber: 0 }))['state'], 'asked');
  assert.equal(steps().length, 1);
  assert.equal(reasonOf(group.serve('staff.confirm', { staffCall, by: 'lena', keyNumber: 0 })), 'not-waiting');
  // Nobody else works there.
  const alone = valueOf(group.serve('staff.record', { ...wanted, key: 'another', needsSecond: true }))['staffCall'];
  group.timeMs += SELF_CONFIRM_AFTER_MS;
  assert.equal(reasonOf(group.serve('staff.confirm', { staffCall: alone, by: 'mara', keyNumber: 0 })), 'done');
});

test('a call is forgotten after its time, unless its log has not answered yet', () => {
  const { group, valueOf, steps } = open();
  const { staffCall } = valueOf(group.serve('staff.record', wanted));
  group.timeMs += REMEMBERED_MS;
  assert.equal(reasonOf(group.serve('staff.record', { ...wanted, key: 'another' })), 'done');
  assert.equal(reasonOf(group.query(0, 'staff.outcome', { staffCall })), 'done');
  group.serve('staff.answer', done(steps()[0]?.ticket ?? 0));
  group.timeMs += 60_000;
  group.serve('staff.record', { ...wanted, key: 'a third' });
  assert.equal(reasonOf(group.query(0, 'staff.outcome', { staffCall })), 'no-such-call');
});

test('more calls than a log can have open are refused', () => {
  const { group, valueOf } = open();
  let last: Answer | undefined;
  for (let number = 0; number <= 8_192; number++)
    last = group.serve('staff.record', { ...wanted, key: `key ${number}` });
  assert.equal(last && reasonOf(last), 'too-many-calls');
  assert.equal(valueOf(group.serve('staff.record', { ...wanted, key: 'elsewhere', log: 3 }))['state'], 'asked');
  for (let number = 0; number <= WAITING_MAX; number++)
    last = group.serve('staff.record', { ...wanted, key: `waits ${number}`, log: 3, needsSecond: true });
  assert.equal(last && reasonOf(last), 'too-many-calls');
});

test('where there is no more room, the oldest call with an answer is forgotten, whatever is older', () => {
  const state = staff.create(new Map([['accounts', accounts.create(new Map())]]));
  let [order, nowMs] = [0, START_MS];
  const serve = (call: string, args: unknown): string => {
    const context = { ...entryContext(++order), nowMs, player: playerId(0) };
    const decision = staff.commands[call]?.apply(state, args, context) ?? assert.fail(call);
    state.undoLog.commit();
    return decision.kind === 'done' ? 'done' : decision.reason;
  };
  serve('record', { ...wanted, key: 'waits for somebody', needsSecond: true });
  serve('record', { ...wanted, key: 'is answered' });
  serve('answer', done(1));
  Object.defineProperty(state.parts['calls'], 'count', { value: CALLS_MAX });
  assert.equal(serve('record', { ...wanted, key: 'comes too early' }), 'too-many-calls');
  nowMs += DAY_MS;
  assert.equal(serve('record', { ...wanted, key: 'has room' }), 'done');
  assert.equal(serve('record', { ...wanted, key: 'has none' }), 'too-many-calls');
});

test('the same call of another region is another call', () => {
  const { group } = open();
  group.serve('staff.record', wanted);
  assert.equal(reasonOf(group.serve('staff.record', { ...wanted, log: 3 })), 'key-reused');
});

const shop = {
  name: 'shop',
  role: 'program',
  may: ['shop.grant'],
  keyNumber: 77,
  goldADay: 100,
  itemsADay: 2,
  callsAMinute: 10,
  endsAtMs: START_MS + 90 * DAY_MS,
  players: [],
};
const ordered = (order: number, more: object = {}): object => ({
  ...wanted,
  by: 'shop',
  keyNumber: 77,
  key: `shop/shop.grant/${order}`,
  ...more,
});

test('a program makes the calls that its key names, up to its limit a day', () => {
  const { group, steps } = open();
  assert.equal(reasonOf(group.serve('staff.addCaller', shop)), 'done');
  const record = (order: number, more?: object): string => reasonOf(group.serve('staff.record', ordered(order, more)));
  assert.equal(record(1, { gold: 60 }), 'done');
  assert.equal(record(2, { gold: 41 }), 'over-limit');
  assert.equal(record(2, { gold: 40, items: 2 }), 'done');
  assert.equal(record(3, { items: 1 }), 'over-limit');
  // A repeat gives nothing more.
  assert.equal(record(2, { gold: 40, items: 2 }), 'done');
  assert.equal(record(4, { call: 'shop.fine' }), 'not-in-key');
  assert.equal(
    reasonOf(
      group.query(0, 'staff.mayAsk', {
        by: 'shop',
        call: 'shop.grant',
        keyNumber: 77,
        role: 'operator',
        isForPeople: false,
      }),
    ),
    'done',
  );
  assert.equal(
    reasonOf(
      group.query(0, 'staff.mayAsk', {
        by: 'shop',
        call: 'shop.total',
        keyNumber: 77,
        role: 'operator',
        isForPeople: false,
      }),
    ),
    'not-in-key',
  );
  // What its log refused was not given.
  group.serve('staff.answer', {
    answers: [{ ticket: steps()[1]?.ticket, outcome: 'refused', value: new Uint8Array(0), reason: 'too-many-items' }],
  });
  assert.equal(record(5, { gold: 40, items: 2 }), 'done');
  assert.deepEqual(shownCallers(group), [{ ...shop, isRevoked: false, goldToday: 100, itemsToday: 2, callsToday: 3 }]);
  group.timeMs += DAY_MS;
  assert.equal(record(6, { gold: 100 }), 'done');
  for (let order = 7; order < 16; order++) assert.equal(record(order), 'done');
  assert.equal(record(16), 'too-fast');
  group.timeMs += 6_000;
  assert.equal(record(16), 'done');
});

test('a key that is revoked, replaced or over opens nothing, also what it has opened before', () => {
  const { group } = open();
  const record = (more?: object): string => reasonOf(group.serve('staff.record', ordered(1, more)));
  assert.equal(record(), 'wrong-key');
  group.serve('staff.addCaller', shop);
  assert.equal(record(), 'done');
  assert.equal(reasonOf(group.serve('staff.addCaller', { ...shop, keyNumber: 78 })), 'name-taken');
  assert.equal(reasonOf(group.serve('staff.addCaller', { ...shop, name: 'operator' })), 'name-taken');
  assert.equal(reasonOf(group.serve('staff.revokeCaller', { name: 'shop' })), 'done');
  assert.equal(reasonOf(group.serve('staff.revokeCaller', { name: 'nobody' })), 'no-such-caller');
  assert.equal(record(), 'wrong-key');
  assert.equal(
    reasonOf(
      group.query(0, 'staff.mayAsk', {
        by: 'shop',
        call: 'shop.grant',
        keyNumber: 77,
        role: 'operator',
        isForPeople: false,
      }),
    ),
    'wrong-key',
  );
  group.serve('staff.addCaller', { ...shop, keyNumber: 78 });
  assert.equal(record(), 'wrong-key');
  // The next key of the program knows the orders of the last one.
  assert.equal(record({ keyNumber: 78, args: Uint8Array.of(9) }), 'key-reused');
  group.timeMs = shop.endsAtMs;
  assert.equal(record({ keyNumber: 78 }), 'wrong-key');
});

test('a key is renewed while its program goes on, and orders stay the same orders', () => {
  const { group } = open();
  const record = (keyNumber: number, more?: object): string =>
    reasonOf(group.serve('staff.record', ordered(1, { keyNumber, ...more })));
  const renewed = { name: 'shop', keyNumber: 78, endsAtMs: START_MS + 180 * DAY_MS };
  assert.equal(reasonOf(group.serve('staff.renewCaller', renewed)), 'no-such-caller');
  group.serve('staff.addCaller', shop);
  assert.equal(record(77), 'done');
  assert.equal(reasonOf(group.serve('staff.renewCaller', renewed)), 'done');
  assert.deepEqual([record(77), record(78)], ['done', 'done']);
  // The command that printed it was killed, and is run again and again: the program still has its first key.
  for (let keyNumber = 100; keyNumber < 120; keyNumber++) group.serve('staff.renewCaller', { ...renewed, keyNumber });
  group.serve('staff.renewCaller', renewed);
  assert.deepEqual([record(77), record(78), record(119)], ['done', 'done', 'wrong-key']);
  assert.equal(record(78, { args: Uint8Array.of(9) }), 'key-reused');
  group.timeMs += RENEWING_MS;
  assert.deepEqual([record(77), record(78)], ['wrong-key', 'done']);
  group.serve('staff.renewCaller', { ...renewed, keyNumber: 79 });
  group.serve('staff.revokeCaller', { name: 'shop' });
  assert.deepEqual([record(78), record(79)], ['wrong-key', 'wrong-key']);
});

test('a person who gives more than a number holds breaks nothing', () => {
  const { group } = open();
  group.serve('staff.addCaller', { ...shop, name: 'mara', role: 'lead', may: [] });
  const give = (order: number): object => ({
    ...ordered(order),
    by: 'mara',
    role: 'lead',
    gold: Number.MAX_SAFE_INTEGER,
    items: Number.MAX_SAFE_INTEGER,
  });
  for (const order of [1, 2, 3]) assert.equal(reasonOf(group.serve('staff.record', give(order))), 'done');
});

test('there are as many keys as a log has room for, and those that have ended make room', () => {
  const { group } = open();
  const add = (name: string): string => reasonOf(group.serve('staff.addCaller', { ...shop, name }));
  for (let number = 0; number < CALLERS_MAX; number++) assert.equal(add(`shop-${number}`), 'done');
  assert.equal(add('one-more'), 'too-many-callers');
  group.serve('staff.revokeCaller', { name: 'shop-3' });
  assert.equal(add('one-more'), 'done');
  assert.equal(shownCallers(group).length, CALLERS_MAX);
});

const mara = { ...shop, name: 'mara', role: 'support', may: [], keyNumber: 5, players: [12] };
const lena = { ...mara, name: 'lena', role: 'lead', keyNumber: 6, players: [] };

function openOffice() {
  const office = open();
  for (const person of [mara, lena]) office.group.serve('staff.addCaller', person);
  let order = 0;
  const ask = (more: object): Answer =>
    office.group.serve('staff.record', { ...wanted, keyNumber: 5, key: `key ${++order}`, ...more });
  const confirm = (staffCall: unknown, by: string, keyNumber: number): string =>
    reasonOf(office.group.serve('staff.confirm', { staffCall, by, keyNumber }));
  return { ...office, ask, confirm };
}

test('people make the calls of their role, and learn which role may make the others', () => {
  const { group, ask } = openOffice();
  assert.equal(reasonOf(ask({ role: 'support' })), 'done');
  const refused = ask({ role: 'moderator' });
  assert.deepEqual([reasonOf(refused), refused.kind === 'rejected' && refused.detail], ['role-too-low', 'moderator']);
  assert.equal(reasonOf(ask({ role: 'moderator', by: 'lena', keyNumber: 6 })), 'done');
  // A name is nothing without its key.
  assert.equal(reasonOf(ask({ by: 'lena' })), 'wrong-key');
  const mayAsk = (role: string, isForPeople: boolean, by = 'mara', keyNumber = 5): string =>
    reasonOf(group.query(0, 'staff.mayAsk', { by, keyNumber, call: 'shop.grant', role, isForPeople }));
  assert.deepEqual([mayAsk('support', true), mayAsk('lead', true)], ['done', 'role-too-low']);
  group.serve('staff.addCaller', shop);
  assert.deepEqual([mayAsk('support', false, 'shop', 77), mayAsk('support', true, 'shop', 77)], ['done', 'not-in-key']);
});

test('nobody acts on players of their own, also with the key of the world, and also to confirm', () => {
  const { valueOf, ask, confirm } = openOffice();
  for (const keyNumber of [0, 5]) assert.equal(reasonOf(ask({ players: [11, 12], keyNumber })), 'own-player');
  const { staffCall } = valueOf(ask({ players: [12], by: 'lena', keyNumber: 6, needsSecond: true }));
  for (const keyNumber of [0, 5]) assert.equal(confirm(staffCall, 'mara', keyNumber), 'own-player');
  assert.equal(confirm(staffCall, 'ole', 0), 'done');
});

test('what somebody gives beyond their limit of the day waits for a lead', () => {
  const { group, valueOf, steps, ask, confirm } = openOffice();
  assert.equal(valueOf(ask({ gold: 100 }))['state'], 'asked');
  const { state, staffCall } = valueOf(ask({ gold: 1 }));
  assert.deepEqual([state, steps().length], ['waiting', 1]);
  group.serve('staff.addCaller', { ...mara, name: 'ole', keyNumber: 7 });
  assert.equal(confirm(staffCall, 'ole', 7), 'role-too-low');
  group.timeMs += SELF_CONFIRM_AFTER_MS;
  assert.equal(confirm(staffCall, 'mara', 5), 'role-too-low');
  group.serve('staff.addCaller', shop);
  assert.equal(confirm(staffCall, 'shop', 77), 'not-in-key');
  assert.equal(confirm(staffCall, 'lena', 7), 'wrong-key');
  assert.equal(confirm(staffCall, 'lena', 6), 'done');
  assert.equal(steps().length, 2);
});

test('a call that waits because it exceeds the limit blocks no smaller call, and counts once it is confirmed', () => {
  const { group, valueOf, ask, confirm } = openOffice();
  const stateOf = (gold: number): unknown => valueOf(ask({ gold }))['state'];
  const [first, second] = [550, 600].map((gold) => valueOf(ask({ gold }))['staffCall']);
  assert.equal(stateOf(60), 'asked');
  group.serve('staff.decline', { staffCall: first, by: 'lena' });
  assert.deepEqual([stateOf(41), stateOf(30)], ['waiting', 'asked']);
  assert.equal(confirm(second, 'lena', 6), 'done');
  assert.equal(stateOf(1), 'waiting');
  group.serve('staff.answer', { answers: [{ ticket: 3, outcome: 'refused', value: new Uint8Array(), reason: 'no' }] });
  assert.deepEqual([stateOf(11), stateOf(10)], ['waiting', 'asked']);
});

test('a call within the limit counts while it waits, because its second person need not be a lead', () => {
  const { valueOf, ask } = openOffice();
  ask({ gold: 100, needsSecond: true });
  assert.equal(valueOf(ask({ gold: 1 }))['state'], 'waiting');
});

test('a gateway learns which players belong to the staff', () => {
  const { group, valueOf } = openOffice();
  assert.deepEqual(valueOf(group.query(0, 'staff.owned', { players: [11, 12] })), { players: [12] });
});

test('nobody can confirm a declined call, and its gold no longer counts against its author', () => {
  const { group, valueOf, steps, ask, confirm } = openOffice();
  const decline = (staffCall: unknown): string => reasonOf(group.serve('staff.decline', { staffCall, by: 'lena' }));
  const { staffCall } = valueOf(ask({ gold: 900_000 }));
  assert.deepEqual(valueOf(group.query(0, 'staff.held', { staffCall })), { args: wanted.args });
  assert.deepEqual([decline(staffCall), decline(staffCall), decline(99)], ['done', 'done', 'no-such-call']);
  assert.deepEqual([confirm(staffCall, 'lena', 6), steps()], ['not-waiting', []]);
  assert.equal(reasonOf(group.query(0, 'staff.held', { staffCall })), 'not-waiting');
  assert.equal(valueOf(group.query(0, 'staff.outcome', { staffCall }))['reason'], 'declined: by lena');
  const small = valueOf(ask({ gold: 100 }));
  assert.deepEqual([small['state'], decline(small['staffCall'])], ['asked', 'not-waiting']);
});

test("a waiting call ends with its author's key, and waits on while a restore has paused that key", () => {
  const { group, valueOf, steps, ask, confirm } = openOffice();
  let order = 0;
  const wait = (by = 'mara', keyNumber = 5): unknown =>
    valueOf(ask({ by, keyNumber, key: `${by}/${++order}`, needsSecond: true }))['staffCall'];
  const reason = (staffCall: unknown): string =>
    String(valueOf(group.query(0, 'staff.outcome', { staffCall }))['reason']).split(':')[0] ?? '';
  const [revoked, kept] = [wait(), wait('lena', 6)];
  group.serve('staff.revokeCaller', { name: 'mara' });
  assert.deepEqual([confirm(revoked, 'ole', 0), reason(revoked), reason(kept)], ['not-waiting', 'author-removed', '']);
  const endsAtMs = group.timeMs + DAY_MS;
  group.serve('staff.addCaller', { ...mara, endsAtMs });
  const [expired, replaced] = [wait(), wait()];
  group.timeMs += 1_000;
  group.serve('accounts.jumpNumbers', { rewind: 'monday' });
  assert.equal(confirm(kept, 'ole', 0), 'author-paused');
  group.timeMs = endsAtMs;
  confirm(expired, 'ole', 0);
  group.serve('staff.addCaller', mara);
  assert.deepEqual([reason(expired), reason(replaced), steps()], ['author-removed', 'author-removed', []]);
});

test("a waiting call ends when a full table forgets its author's expired key", () => {
  const { group, valueOf, steps, ask, confirm } = openOffice();
  group.serve('staff.addCaller', { ...lena, name: 'temp', endsAtMs: group.timeMs + 1_000 });
  const wait = (by: string, keyNumber: number, key: string): unknown =>
    valueOf(ask({ by, keyNumber, key, needsSecond: true }))['staffCall'];
  const [expired, operators] = [wait('temp', 6, 'temp/1'), wait('operator', 0, 'operator/1')];
  group.timeMs += 1_000;
  for (let number = 3; number <= CALLERS_MAX; number++)
    group.serve('staff.addCaller', { ...shop, name: `shop-${number}` });
  assert.deepEqual([confirm(expired, 'ole', 0), steps()], ['not-waiting', []]);
  assert.equal(confirm(operators, 'ole', 0), 'done');
});

test('after each restore of one backup, calls and their commands get numbers that no lost call had', () => {
  const lost: number[][] = [];
  for (const hours of [0, 1, 2]) {
    const { group, valueOf, steps } = open();
    group.serve('staff.record', wanted);
    group.timeMs += hours * 3_600_000;
    if (hours > 0) group.serve('accounts.jumpNumbers', { rewind: 'monday' });
    const record = (key: string): number =>
      Number(valueOf(group.serve('staff.record', { ...wanted, key, needsSecond: true }))['staffCall']);
    const confirm = (staffCall = 0): string =>
      reasonOf(group.serve('staff.confirm', { staffCall, by: 'ole', keyNumber: 0 }));
    const staffCall = record('first');
    group.restart();
    assert.equal(record('second'), staffCall + 1);
    for (const [before] of lost) assert.equal(confirm(before), 'no-such-call');
    assert.equal(confirm(staffCall), 'done');
    const command = steps().at(-1)?.number ?? 0;
    for (const [, before = 0] of lost) assert.ok(command > before + 1_000);
    lost.push([staffCall, command]);
  }
});

test('a restore pauses each key until an operator renews it, and the paused key ends with that', () => {
  const { group, valueOf } = open();
  const asks = (keyNumber: number): string =>
    reasonOf(
      group.query(0, 'staff.mayAsk', {
        by: 'shop',
        keyNumber,
        call: 'shop.grant',
        role: 'support',
        isForPeople: false,
      }),
    );
  const paused = (): unknown => valueOf(group.query(0, 'staff.paused', {}));
  const renew = (keyNumber: number): unknown =>
    group.serve('staff.renewCaller', { name: 'shop', keyNumber, endsAtMs: shop.endsAtMs });
  group.serve('staff.addCaller', shop);
  assert.deepEqual([asks(77), paused()], ['done', []]);
  group.timeMs += 1_000;
  group.serve('accounts.jumpNumbers', { rewind: 'of an earlier release', keepsKeys: true });
  assert.deepEqual([asks(77), paused()], ['done', []]);
  for (const next of [77, 78]) {
    group.timeMs += 1_000;
    group.serve('accounts.jumpNumbers', { rewind: `before ${next}` });
    assert.deepEqual([asks(77), paused()], ['wrong-key', ['shop']]);
    assert.deepEqual(valueOf(group.query(0, 'staff.pausedCount', null)), { programs: 1, people: 0 });
    renew(next);
    assert.deepEqual([asks(next), paused()], ['done', []]);
  }
  assert.equal(asks(77), 'wrong-key');
});

test('a restore of rows is refused after an erasure of its player, or else holds that erasure up', async () => {
  const group = new AskedGroup([accounts, staff, erasures] as readonly Feature[]);
  groups.push(group);
  const record = (key: string) =>
    reasonOf(group.serve('staff.record', { ...wanted, key, call: 'farm.$restore', players: [6, 7] }));
  assert.equal(record('before'), 'done');
  group.serve('erasures.erase', { player: 7, by: 'mara', days: 0 });
  assert.deepEqual([record('after'), record('before')], ['already-erased', 'done']);
  const asked: number[] = [];
  const log = { number: 1, read: (query: Uint8Array) => group.machine.query(query, group.index, group.timeMs) };
  const outbox = new ErasureOutbox(log as never, {
    ...{ clock: new VirtualClock(), groups: [2], regions: [], features: () => [] },
    route: { ask: ({ group: to, answer }) => (asked.push(to), answer({ kind: 'uncertain' })) },
  });
  const erase = () => new Promise((end) => outbox.send({ to: 2, upTo: 0, from: 0, last: 1 }, end));
  await erase();
  assert.equal(asked.length, 0);
  group.serve('staff.answer', done(1));
  await erase();
  assert.deepEqual(asked, [2]);
});

function shownCallers(group: AskedGroup): readonly unknown[] {
  const answer = group.query(0, 'staff.callers', { programs: true });
  return answer.kind === 'done' ? (answer.value as readonly unknown[]) : assert.fail(answer.reason);
}

test('the first sign-in binds an account to its person, and no account to two people', () => {
  const { group } = open();
  group.serve('staff.addCaller', { ...mara, may: ['email:m'] });
  group.serve('staff.addCaller', { ...mara, name: 'ole', keyNumber: 6, may: ['email:o'] });
  const bind = (name: string, email: string, account: string): string =>
    reasonOf(group.serve('staff.bindAccount', { name, email: `email:${email}`, account: `account:${account}` }));
  assert.deepEqual([bind('mara', 'o', '1'), bind('mara', 'm', '1')], ['no-such-caller', 'done']);
  assert.deepEqual([bind('mara', 'm', '1'), bind('mara', 'm', '2')], ['done', 'already-bound']);
  assert.deepEqual([bind('ole', 'o', '1'), bind('ole', 'o', '2')], ['same-person', 'done']);
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const [call, answers] of [...answersOf(staff, 'service'), ...answersOf(staff, 'operator')]) {
    if (OF_ALL_TABLES.includes(call.slice('staff.'.length))) continue;
    const reasons = groups.flatMap((group) => [...(group.reasons.get(call) ?? [])]);
    assert.deepEqual(new Set(reasons), answers, call);
  }
});
