// Sagas with what runs them: their log, the logs that they ask, the dispatcher, and an outside that is slow, silent or wrong.
// What dies and what is lost on the way is gone through by `sim/steps`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, rejected } from '../../../src/base/errors.ts';
import { isWorkDue, TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { Dispatcher, type LedLog } from '../../../src/services/core/dispatcher.ts';
import { openOutside } from '../../../src/services/sagas/outside.ts';
import { SagaOutbox } from '../../../src/services/sagas/saga-outbox.ts';
import { Bank, shopOf, swords, titles } from '../../../src/sim/play/shop.ts';
import type { GroupAnswer } from '../../../src/wire/peers/peer.ts';
import type { SagaView } from '../../../src/wire/calls/saga-calls.ts';
import { nothing, text } from '../../../src/wire/schema.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { type SagaFeature, sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { AskedGroup, reasonOf, START_MS } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** A log for each feature, and a dispatcher for the first one. */
class Logs {
  readonly clock = new VirtualClock(START_MS);
  term: number | undefined = 1;
  /** How often the other logs were asked. */
  asks = 0;
  /** Whether the world has the sagas at the moment. */
  hasSagas = true;
  /** Whether they answer. */
  isLinked = true;
  readonly #logs: readonly AskedGroup[];

  constructor(sagas: SagaFeature, ...others: readonly Feature[]) {
    const all = [sagas as Feature, ...others];
    const homeOf = (name: string) => all.findIndex((feature) => feature.name === name) + 1 || undefined;
    this.#logs = all.map((feature, place) => new AskedGroup([feature], { ...NOWHERE, number: place + 1, homeOf }));
    const source: LedLog = {
      number: 1,
      leadership: () => (this.term === undefined ? undefined : { term: this.term, committed: 0 }),
      read: (request) => this.log(1).machine.query(request, 0, this.clock.wallMs()),
      propose: (asked, answer) => this.#ask(1, asked, answer),
    };
    const route = {
      ask: ({ group, body, answer }: Ask) => {
        this.asks += 1;
        if (this.isLinked) this.#ask(group, body, answer as (said: GroupAnswer) => void);
      },
    };
    const features = () => (this.hasSagas ? [sagas] : []);
    const outbox = new SagaOutbox(source, { route, outside: openOutside(this.clock), features });
    new Dispatcher(this.clock, [outbox]).start();
  }

  log(number: number): AskedGroup {
    const log = this.#logs[number - 1] ?? assert.fail();
    log.timeMs = this.clock.wallMs();
    return log;
  }

  start(player: number, call: string, args: unknown = null): number {
    const answer = this.log(1).ask(player, call, args);
    assert.equal(answer.kind, 'done', reasonOf(answer));
    return answer.order;
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 50) {
      this.clock.advance(50);
      const { machine, timeMs: lastMs } = this.log(1);
      if (isWorkDue(machine, { lastMs, nowMs: this.clock.wallMs() })) this.log(1).apply(TIME_ENTRY);
      // What is outside answers when the machine comes to it.
      await new Promise(setImmediate);
    }
  }

  see(player: number, number: number): SagaView {
    const [{ name } = assert.fail()] = this.log(1).features;
    const answer = this.log(1).query(player, `${name}.saga`, { saga: number });
    return answer.kind === 'done' ? (answer.value as SagaView) : assert.fail(answer.reason);
  }

  #ask(group: number, asked: Uint8Array, answer: (answer: GroupAnswer) => void): void {
    this.clock.wakeAt(this.clock.monotonicMs() + 1, () =>
      answer({ kind: 'answered', reply: this.log(group).apply(asked) }),
    );
  }
}

function shop(bank: Bank = new Bank()): Logs {
  return new Logs(shopOf(bank), swords as Feature, titles as Feature);
}

const states = ({ state, steps }: SagaView): readonly unknown[] => [state, steps.map((step) => step.state)];

test('all steps of a saga are done, each in its log or outside', async () => {
  const bank = new Bank();
  const logs = shop(bank);
  const number = logs.start(1, 'shop.buySword', { cents: 300 });
  await logs.pass(1_000);
  assert.deepEqual(states(logs.see(1, number)), ['done', ['done', 'done', 'done']]);
  assert.deepEqual(
    [bank.earned, logs.log(2).query(0, 'swords.of', { player: 1 })],
    [300, { kind: 'done', order: 1, value: { now: 1 } }],
  );
  assert.equal(reasonOf(logs.log(1).query(2, 'shop.saga', { saga: number })), 'no-such-saga');
});

test('an outside that does not say is asked again, and in the end taken back though it may not have happened', async () => {
  const bank = new Bank();
  const logs = shop(bank);
  const number = logs.start(1, 'shop.buySword', { cents: 500 });
  await logs.pass(3_000);
  assert.deepEqual(states(logs.see(1, number)), ['undone', ['undone', 'undone']]);
  assert.deepEqual([bank.asks, [...bank.refunded]], [3, [`shop/${number}/payment`]]);
});

test('a function that never ends is given up, and one that says something else than it described', async () => {
  const asked: string[] = [];
  const call = (name: string) => ({ name, args: nothing, value: text(0, 5_000), isOutside: true });
  const undo = { name: 'forget', isOutside: true };
  const one = (name: string) => saga(name, 1, nothing).step('only', call(name), () => null, { undo, tries: 1 });
  const outside = {
    silent: () => new Promise<never>(() => {}),
    wrong: () => done(7),
    long: () => done('x'.repeat(4_100)),
    none: () => undefined as never,
    other: () => ({ status: 200 }) as never,
    forget: ({ key }: { readonly key: string }) => {
      asked.push(key);
      return done(null);
    },
  };
  const names = ['silent', 'wrong', 'long', 'other', 'none', 'absent'];
  const logs = new Logs(sagaFeature({ name: 'desk', version: 1, sagas: names.map(one), outside }));
  const numbers = names.map((name) => logs.start(1, `desk.${name}`));
  await logs.pass(31_000);
  const reasons = numbers.map((number) => logs.see(1, number)).map(({ state, reason }) => [state, reason]);
  assert.deepEqual(reasons.slice(0, 4), [
    ['undone', 'no answer in 30000 ms'],
    ['undone', 'InvalidInputError: a value is not what its description says'],
    ['undone', 'an answer of 4102 bytes'],
    ['undone', '"other" gave neither done(...) nor rejected(...)'],
  ]);
  assert.deepEqual([reasons[4]?.[0], reasons[5]], ['undone', ['undone', 'there is no function "absent"']]);
  assert.equal(asked.length, names.length, 'whatever may have happened is taken back');
});

test('a log may refuse at length and answer much, also to many sagas at once', async () => {
  const wordy: Feature<null> = {
    name: 'wordy',
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {
      refuse: command('service', { args: nothing, value: nothing, refusals: ['no'] }, () =>
        rejected('no', 'because '.repeat(60)),
      ),
      tell: command('service', { args: nothing, value: text(0, 9_000), refusals: [] }, () => done('x'.repeat(4_000))),
      throw: command('service', { args: nothing, value: nothing, refusals: [] }, () => {
        throw new Error('nobody has tried this');
      }),
      flood: command('service', { args: nothing, value: text(0, 9_000), refusals: [] }, () => done('x'.repeat(5_000))),
    },
    queries: {},
    create: () => null,
    advance() {},
    save() {},
    *load() {
      return null;
    },
  };
  const step = { args: nothing, value: text(0, 9_000) };
  const one = (name: string) => saga(name, 1, nothing).step('only', { ...step, name: `wordy.${name}` }, () => null);
  const flood = one('flood').step('next', { ...step, name: 'wordy.tell' }, () => null);
  const sagas = [...['refuse', 'tell', 'throw'].map(one), flood];
  const logs = new Logs(sagaFeature({ name: 'desk', version: 1, sagas }), wordy as Feature);
  const reported = Array.from({ length: 40 }, () => logs.start(1, 'desk.tell'));
  const [refused, thrown, flooded] = ['refuse', 'throw', 'flood'].map((name) => logs.start(1, `desk.${name}`));
  await logs.pass(1_000);
  assert.deepEqual(new Set(reported.map((number) => logs.see(1, number).state)), new Set(['done']));
  assert.match(logs.see(1, refused ?? 0).reason, /^no: because because/);
  assert.equal(logs.see(1, thrown ?? 0).reason, 'faulty-call');
  assert.deepEqual(states(logs.see(1, flooded ?? 0)), ['undone', ['undone']]);
});

test('a node that leads again asks anew for what was asked before', async () => {
  const logs = shop();
  logs.isLinked = false;
  const number = logs.start(1, 'shop.buySword', { cents: 300 });
  await logs.pass(300);
  assert.equal(logs.asks, 1);
  // Between two looks another node has led, and what it did there is over.
  logs.term = 3;
  logs.isLinked = true;
  await logs.pass(1_000);
  assert.equal(logs.see(1, number).state, 'done');
  logs.term = undefined;
  const { asks } = logs;
  logs.start(2, 'shop.buySword', { cents: 300 });
  await logs.pass(1_000);
  assert.equal(logs.asks, asks, 'who does not lead asks nothing');
});

test('sagas that come into a running world are asked for, and those that were taken out go on when they return', async () => {
  const logs = shop();
  logs.hasSagas = false;
  const number = logs.start(1, 'shop.buySword', { cents: 300 });
  await logs.pass(500);
  assert.equal(logs.asks, 0);
  logs.hasSagas = true;
  logs.isLinked = false;
  await logs.pass(500);
  assert.equal(logs.asks, 1);
  logs.hasSagas = false;
  await logs.pass(500);
  logs.hasSagas = true;
  logs.isLinked = true;
  await logs.pass(1_000);
  assert.equal(logs.see(1, number).state, 'done');
});
