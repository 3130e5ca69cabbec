// What features without one order want of a log, and hear of it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { Dispatcher } from '../../../src/services/core/dispatcher.ts';
import { decodeCommand, decodeReply, encodeCommand, serviceCommand } from '../../../src/wire/calls/command.ts';
import { StoreOutbox } from '../../../src/services/store/store-outbox.ts';
import { deliverEvents, encodeEvent } from '../../../src/wire/events/events.ts';
import type { GroupAnswer } from '../../../src/wire/peers/peer.ts';
import { decodeWith } from '../../../src/wire/schema.ts';
import { settleTasks } from '../../../src/world/convergent/outbox-tasks.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { Stores } from '../../support/stores.ts';
import { payTask, stepGiven, tasksFeature } from '../../support/tasks-feature.ts';

const [EU, ASIA] = [nodeId(8), nodeId(9)];
const PAID = { kind: 'answered', reply: new Uint8Array() } as const;

/** A copy's dispatcher; what it asks is answered by the test. */
function runner(stores: Stores, node: typeof EU) {
  const asks: Ask[] = [];
  const copy = stores.copy(node);
  const route = { ask: (ask: Ask): void => void asks.push(ask) };
  const targets = { groupOf: () => 2, unlisted: () => undefined, isStock: () => false };
  const errands = new StoreOutbox({ clock: stores.clock, copy, route, targets, unknown: assert.fail });
  const dispatcher = new Dispatcher(stores.clock, [errands]);
  stores.onChanged.set(node, () => dispatcher.changed(errands.log.number));
  dispatcher.start();
  return { asks, errands, dispatcher };
}

function asked({ body }: Ask): unknown {
  const { call, args, session } = decodeCommand(body);
  return { call, session, args: decodeWith(payTask.args, args) };
}

test('an errand is asked until it is answered, and then by nobody', () => {
  const stores = new Stores({ features: [tasksFeature] });
  const [eu, asia] = [runner(stores, EU), runner(stores, ASIA)];
  stores.now([EU, 7], 'tasks.finish', null);
  stores.clock.advance(100);
  assert.deepEqual(eu.asks.map(asked), [{ call: 'holdings.pay', session: 0, args: { player: 7 } }]);
  eu.asks[0]?.answer({ kind: 'unavailable', retryAfterMs: 50 });
  stores.clock.advance(100);
  assert.equal(eu.asks.length, 2);
  eu.asks[1]?.answer(PAID);
  stores.clock.advance(60_000);
  assert.deepEqual([eu.asks.length, asia.asks.length], [2, 0]);
  stores.healthy();
});

test('another copy does the errand of one that is gone', () => {
  const stores = new Stores({ features: [tasksFeature] });
  const [eu, asia] = [runner(stores, EU), runner(stores, ASIA)];
  stores.now([EU, 7], 'tasks.finish', null);
  eu.dispatcher.stop();
  stores.kill(EU);
  stores.clock.advance(5_000);
  assert.equal(asia.asks.length, 0);
  stores.clock.advance(10_000);
  assert.deepEqual(asia.asks.map(asked), [{ call: 'holdings.pay', session: 0, args: { player: 7 } }]);
});

test('an event of a log is taken when a quorum of copies has it, and a second time to no effect', () => {
  const stores = new Stores({ features: [tasksFeature] });
  const events = [{ number: 5, body: encodeEvent(stepGiven, { player: 7, step: 3 }) }];
  const deliver = serviceCommand({ name: 'events.deliver', shape: deliverEvents }, { origin: 2, events });
  const answers: GroupAnswer[] = [];
  for (const node of [EU, ASIA]) {
    stores.copy(node).propose(deliver, (answer) => answers.push(answer));
    stores.clock.advance(100);
  }
  assert.deepEqual(
    answers.map(({ kind }) => kind),
    ['answered', 'answered'],
  );
  for (const node of [EU, ASIA]) assert.deepEqual(stores.list([node, 7], 'tasks.given', null), [3]);
  stores.healthy();
});

test('errands for a log that does not answer hold up no others', () => {
  const stores = new Stores({ features: [tasksFeature] });
  const eu = runner(stores, EU);
  const COUNT = 150;
  for (let player = 1; player <= COUNT; player++) stores.now([EU, player], 'tasks.finish', null);
  stores.clock.advance(1_000);
  const players = eu.asks.map((ask) => (asked(ask) as { readonly args: { readonly player: number } }).args.player);
  assert.deepEqual(
    players,
    Array.from({ length: COUNT }, (_, place) => place + 1),
    'in the order in which they came',
  );
  assert.equal(eu.errands.pending, COUNT);
  for (const ask of eu.asks) ask.answer(PAID);
  stores.clock.advance(1_000);
  assert.deepEqual([eu.asks.length, eu.errands.pending], [COUNT, 0]);
  stores.healthy();
});

test('what a player wants again and again of a log that is away waits once, and is asked after the last time', () => {
  const stores = new Stores({ features: [tasksFeature] });
  const eu = runner(stores, EU);
  for (let time = 0; time < 200; time++) stores.now([EU, 7], 'tasks.finish', null);
  stores.clock.advance(100);
  assert.equal(eu.errands.pending, 1);
  const before = eu.asks.length;
  stores.now([EU, 7], 'tasks.finish', null);
  for (const ask of eu.asks.splice(0, before)) ask.answer(PAID);
  stores.clock.advance(100);
  assert.equal(eu.asks.length, 1, 'an answer from before the last time settles nothing');
  eu.asks[0]?.answer(PAID);
  stores.clock.advance(100);
  assert.equal(eu.errands.pending, 0);
  stores.healthy();
});

test('a copy with too much to ask of logs refuses what wants more, undone, until it has room', () => {
  const here = { number: 1_001, name: 'store', otherRegions: [], homeOf: () => undefined };
  const states = new ConvergentStates({ features: [tasksFeature], here, failed: () => assert.fail(), tasksMax: 2 });
  states.did({ kind: 'life', replica: 7 });
  let index = 0;
  const decide = (command: Uint8Array): string => {
    const reply = decodeReply(states.decide(command, { index: ++index, timeMs: 1_000 }).reply);
    return reply.kind === 'done' ? 'done' : reply.reason;
  };
  const finish = (player: number): string => {
    const head = { session: player, sessionExpiresAtMs: 9_000, number: 1, answeredBelow: 1, player };
    return decide(encodeCommand({ ...head, call: 'tasks.finish', args: new Uint8Array() }));
  };
  assert.deepEqual([1, 2, 3, 3].map(finish), ['done', 'done', 'too-many-outstanding', 'too-many-outstanding']);
  const settle = { name: 'errands.settle', shape: settleTasks };
  assert.equal(decide(serviceCommand(settle, ['7.000000000001.0'])), 'done');
  assert.equal(finish(3), 'done', 'the very same command');
});
