// Sagas as they stand in their log: what is asked next, and what each answer makes of it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Bank, buySword, shopOf } from '../../../src/sim/play/shop.ts';
import type { SagaHistory, SagaView, StepAnswer, StepToDo } from '../../../src/wire/calls/saga-calls.ts';
import { encodeWith, integer, nothing, object } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { PLAYER_SAGAS_MAX, type SagaFeatureDescription, sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';

const HOMES: Readonly<Record<string, number>> = { shop: 1, swords: 2, titles: 3 };
const here = { ...NOWHERE, number: 1, homeOf: (feature: string) => HOMES[feature] };
const stock = object({ now: integer(0, 1_000) });
const HOUR_MS = 3_600_000;

class ShopLog extends AskedGroup {
  constructor(sagas?: SagaFeatureDescription['sagas']) {
    super([shopOf(new Bank(), sagas) as Feature], here);
  }

  buy(player: number): number {
    const answer = this.ask(player, 'shop.buySword', { cents: 300 });
    assert.equal(answer.kind, 'done', reasonOf(answer));
    return answer.order;
  }

  toDo(after: number = 0): readonly StepToDo[] {
    const answer = this.query(0, 'shop.steps', { after });
    return answer.kind === 'done' ? (answer.value as readonly StepToDo[]) : assert.fail(answer.reason);
  }

  /** The oldest step without an answer gets one. */
  notify(outcome: StepAnswer['outcome'], reason: string = ''): void {
    const [step] = this.toDo();
    assert.ok(step, 'something is asked');
    const value = outcome === 'done' && !step.key.endsWith('/undo') ? encodeWith(stock, { now: 1 }) : new Uint8Array(0);
    this.serve('shop.answer', [{ ticket: step.ticket, outcome, value, reason }]);
  }

  /** So much later, with whatever is due by then. */
  wait(ms: number): void {
    this.timeMs += ms;
    this.serve('shop.answer', []);
  }

  see(number: number, player: number = 1): SagaView {
    const answer = this.query(player, 'shop.saga', { saga: number });
    return answer.kind === 'done' ? (answer.value as SagaView) : assert.fail(answer.reason);
  }
}

const asked = ({ call, key }: StepToDo): string => `${call} ${key}`;

test('one player runs only a share of the sagas, and one that ends makes room', () => {
  const log = new ShopLog();
  for (let count = 0; count < PLAYER_SAGAS_MAX; count++) log.buy(1);
  log.machine.restore(log.machine.snapshot());
  assert.equal(reasonOf(log.ask(1, 'shop.buySword', { cents: 300 })), 'too-many-sagas');
  log.buy(2);
  log.notify('refused', 'none-left');
  log.buy(1);
});

test('what was done is taken back from the end, and the saga tells why', () => {
  const log = new ShopLog();
  const number = log.buy(1);
  assert.deepEqual(log.toDo().map(asked), [`swords.give shop/${number}/sword`]);
  log.notify('done');
  log.notify('done');
  log.notify('refused', 'none-left');
  assert.deepEqual(log.toDo().map(asked), [`refund shop/${number}/payment/undo`]);
  log.notify('done');
  assert.deepEqual(log.toDo().map(asked), [`swords.back shop/${number}/sword/undo`]);
  log.notify('done');
  const { state, reason, steps } = log.see(number);
  assert.deepEqual(
    [state, reason, steps.map((step) => step.state)],
    ['undone', 'none-left', ['undone', 'undone', 'refused']],
  );
  assert.deepEqual(
    log.notices.map(({ push, value }) => [push, value]),
    [['shop.ended', { saga: number, state: 'undone', reason: 'none-left' }]],
  );
});

test("what can't be taken back is tried again and again, shown as stuck, and holds nobody up", () => {
  const log = new ShopLog();
  const stuck = log.buy(1);
  log.notify('done');
  log.notify('refused', 'card-declined');
  for (let tries = 1; tries <= 20; tries++) {
    log.notify('refused', 'none-left');
    assert.deepEqual(log.toDo(), [], 'there is a pause after each failure');
    if (tries < 20) log.wait(60_000);
  }
  assert.deepEqual([log.see(stuck).state, log.see(stuck).steps[0]?.reason], ['stuck', 'none-left']);
  // Many times as many as a log may be asked at once.
  for (let other = 0; other < 600; other++) {
    log.buy(2);
    const last = log.toDo().at(-1) ?? assert.fail();
    assert.ok(last.number < last.answeredBelow + 256, 'the other log takes it');
    log.notify('refused', 'sold');
  }
  log.wait(60_000);
  log.notify('done');
  assert.deepEqual([log.see(stuck).state, log.see(stuck).reason], ['undone', 'card-declined']);
});

test('an operator ends what is stuck, and his word is in the log', () => {
  const log = new ShopLog();
  const number = log.buy(1);
  log.notify('done');
  log.notify('refused');
  assert.equal(reasonOf(log.serve('shop.skip', { saga: number, why: 'too early' })), 'not-stuck');
  for (let tries = 1; tries <= 20; tries++) {
    log.notify('refused', 'none-left');
    if (tries < 20) log.wait(60_000);
  }
  assert.equal(reasonOf(log.serve('shop.skip', { saga: number, why: 'sword melted' })), 'done');
  const { state, steps } = log.see(number);
  assert.deepEqual([state, steps[0]?.reason], ['undone', 'by an operator: sword melted']);
  log.restart();
  const reported = log.query(0, 'shop.story', { saga: number });
  assert.ok(reported.kind === 'done', reasonOf(reported));
  const { history } = reported.value as SagaHistory;
  assert.deepEqual(
    history.map(({ step, what, times, reason }) => [step, what, times, reason]),
    [
      ['sword', 'done', 1, ''],
      ['payment', 'refused', 1, ''],
      ['sword', 'not-undone', 20, 'none-left'],
      ['sword', 'skipped', 1, 'sword melted'],
    ],
  );
  const [, , undo] = history;
  assert.ok(undo !== undefined && undo.lastAtMs > undo.atMs);
  log.wait(HOUR_MS);
  assert.deepEqual(log.toDo(), []);
});

test('a saga whose code is gone is undone by what was written down before it was asked', () => {
  const log = new ShopLog();
  const number = log.buy(1);
  log.notify('done');
  const later = saga('buySword', 2, object({ cents: integer(0, 1_000) }));
  const other = new ShopLog([later]);
  Object.assign(other, { index: log.index, timeMs: log.timeMs });
  other.machine.restore(log.machine.snapshot());
  other.notify('done');
  assert.deepEqual(other.toDo().map(asked), [`refund shop/${number}/payment/undo`]);
  other.notify('done');
  other.notify('done');
  assert.deepEqual([other.see(number).state, other.see(number).reason], ['undone', 'code-gone']);
});

test("a saga all of whose steps are done is done, though its code is gone or can't read the last answer", () => {
  const log = new ShopLog();
  const number = log.buy(1);
  log.notify('done');
  log.notify('done');
  const other = new ShopLog([saga('buySword', 2, object({ cents: integer(0, 1_000) }))]);
  Object.assign(other, { index: log.index, timeMs: log.timeMs });
  other.machine.restore(log.machine.snapshot());
  for (const each of [log, other]) {
    each.notify('failed', 'already-answered');
    assert.deepEqual([each.see(number).state, each.see(number).reason, each.toDo()], ['done', '', []]);
  }
});

test('a saga keeps its version, and new ones begin with the highest', () => {
  const second = saga('buySword', 2, object({ cents: integer(0, 1_000) }));
  const log = new ShopLog();
  const first = log.buy(1);
  const both = new ShopLog([buySword, second]);
  Object.assign(both, { index: log.index, timeMs: log.timeMs });
  both.machine.restore(log.machine.snapshot());
  for (let step = 0; step < 3; step++) both.notify('done');
  assert.deepEqual([both.see(first).version, both.see(first).steps.length], [1, 3]);
  const next = both.buy(2);
  assert.deepEqual([both.see(next, 2).version, both.see(next, 2).state], [2, 'done']);
});

test("a log that did a step for former code, and can't say what came of it, has it taken back", () => {
  const log = new ShopLog();
  const number = log.buy(1);
  log.notify('failed', 'already-answered');
  assert.deepEqual(log.toDo().map(asked), [`swords.back shop/${number}/sword/undo`]);
  log.notify('failed', 'already-answered');
  assert.equal(log.see(number).state, 'undone');
});

test('a saga whose time is over goes no further, also while it waits to ask the outside again', () => {
  const charge = { name: 'charge', args: nothing, value: nothing, isOutside: true };
  const hasty = saga('buySword', 1, object({ cents: integer(0, 1_000) }), { withinMs: 500 }).step(
    'payment',
    charge,
    () => null,
    { undo: { name: 'refund', isOutside: true } },
  );
  const log = new ShopLog([hasty]);
  const number = log.buy(1);
  log.notify('failed', 'no answer');
  log.wait(400);
  log.notify('failed', 'no answer');
  assert.deepEqual(
    log.see(number).steps.map(({ state }) => state),
    ['waiting'],
  );
  log.wait(100);
  assert.deepEqual([log.see(number).reason, log.toDo().map(({ call }) => call)], ['too-late', ['refund']]);
  log.notify('done');
  assert.equal(log.see(number).state, 'undone');
});

test('steps whose descriptions are faulty refuse before anything is asked', () => {
  const faulty = saga('buySword', 1, object({ cents: integer(0, 1_000) }))
    .step('one', { name: 'swords.give', args: nothing, value: stock }, () => null, { undo: { name: 'swords.back' } })
    .step('two', { name: 'swords.give', args: stock, value: stock }, () => {
      throw new Error('nobody has tried this');
    });
  const log = new ShopLog([faulty]);
  const number = log.buy(1);
  log.notify('done');
  assert.match(log.see(number).reason, /^faulty-step: nobody has tried this/);
  assert.deepEqual(
    log.toDo().map(({ call }) => call),
    ['swords.back'],
  );
  const nowhere = saga('buySword', 1, object({ cents: integer(0, 1_000) })).step(
    'one',
    { name: 'shields.give', args: nothing, value: stock },
    () => null,
  );
  const lost = new ShopLog([nowhere]);
  assert.deepEqual(lost.see(lost.buy(1)).reason, 'no-such-call');
});

test('names that a log could not keep are refused when a saga is described', () => {
  const none = object({});
  const call = { name: 'swords.give', args: nothing, value: stock };
  const begun = saga('buy', 1, none);
  assert.throws(() => begun.step('x'.repeat(65), call, () => null), /a step's name has 1 to 64 characters/);
  assert.throws(() => begun.step('sword', call, () => null).step('sword', call, () => null), /two steps are named/);
  for (const name of ['answer', 'skip', 'steps', 'saga', 'sagas']) {
    assert.throws(
      () => sagaFeature({ name: 'shop', version: 1, sagas: [saga(name, 1, none)] }),
      /means something else/,
    );
  }
  assert.throws(() => sagaFeature({ name: 'shop', version: 1, sagas: [begun, begun] }), /"buy" has two versions 1/);
});
