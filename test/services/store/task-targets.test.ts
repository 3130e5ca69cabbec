// Errands and events for a stock feature that the world doesn't list: none is lost after a `done`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { rewardOnce } from '../../../src/feature.ts';
import { waitingErrands } from '../../../src/host/status/waiting-errands.ts';
import { crdt, eventTo, feature, t, table, takes, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { rewards } from '../../../src/presets/stock.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { mapOf, type ORMap } from '../../../src/protocols/crdt/or-map.ts';
import { ORSet } from '../../../src/protocols/crdt/or-set.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { Dispatcher } from '../../../src/services/core/dispatcher.ts';
import { StoreOutbox } from '../../../src/services/store/store-outbox.ts';
import { storeFeatures } from '../../../src/services/topology/store-plan.ts';
import { TaskTargets } from '../../../src/services/store/task-targets.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import {
  decodeCommand,
  decodeReply,
  encodeCommand,
  serviceQuery,
  serviceValue,
} from '../../../src/wire/calls/command.ts';
import { integer, object } from '../../../src/wire/schema.ts';
import { pendingTasks } from '../../../src/world/convergent/outbox-tasks.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { refusal } from '../../../src/world/core/replies.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';
import { Stores } from '../../support/stores.ts';
import { tasksFeature } from '../../support/tasks-feature.ts';

const NODE = nodeId(8);
const raids = feature('convergent', { wins: crdt<ORMap<ORSet<string>, number>>(mapOf(ORSet)) }).commands({
  win: ({ errand, player }) => errand(rewardOnce, { player, reward: 'raids/first', gold: 10, item: null }),
});
const [LISTING, LACKING] = [world({ raids }, { stock: [rewards] }), world({ raids }, { stock: [] })];

/** Returns a node that started with this file. A test publishes another one by setting `live.features`. */
function nodeOf(own: typeof LISTING) {
  const live = { features: worldFeatures(own) };
  const topology = withAllFeatures(seedTopology({ world: 'mine' }), own);
  return { live, targets: new TaskTargets({ topology: () => topology, features: () => live.features }) };
}

function commandOf(call: string, number: number): Uint8Array {
  const head = { session: 7, sessionExpiresAtMs: 2_000_000_000_000, number, answeredBelow: 1, player: 7 };
  return encodeCommand({ ...head, call, args: new Uint8Array() });
}

function sending(targets: TaskTargets) {
  const stores = new Stores({ features: [...storeFeatures(LISTING), tasksFeature] });
  const asks: Ask[] = [];
  const route = { ask: (ask: Ask): void => void asks.push(ask) };
  const outbox = new StoreOutbox({
    clock: stores.clock,
    copy: stores.copy(NODE),
    route,
    targets,
    unknown: assert.fail,
  });
  const dispatcher = new Dispatcher(stores.clock, [outbox]);
  stores.onChanged.set(NODE, () => dispatcher.changed(outbox.log.number));
  dispatcher.start();
  return { stores, asks, outbox };
}

function copyOf(own: typeof LISTING) {
  const { live, targets } = nodeOf(own);
  const states = new ConvergentStates({
    features: storeFeatures(own),
    here: { number: 1_001, name: 'store', otherRegions: [], homeOf: () => undefined },
    failed: () => {},
    unlisted: (call) => targets.unlisted(call),
    takesDecimals: (call) => targets.takesDecimals(call),
  });
  states.did({ kind: 'life', replica: 7 });
  const win = (index: number) =>
    decodeReply(states.decide(commandOf('raids.win', index), { index, timeMs: 1_000 }).reply);
  const pending = { name: 'errands.pending', shape: pendingTasks };
  const count = () => serviceValue(pending, states.query(serviceQuery(pending, { after: '' }), 0, 1_000))?.count;
  return { live, win, count };
}

test('an errand to a command with a decimal is refused, since it would read 15 as 0.15', () => {
  const pay = { name: 'bank.pay', args: object({ price: integer(0, 99) }) };
  const paying = feature('convergent', { wins: crdt<ORSet<string>>(ORSet) }).commands({
    win: ({ errand }) => errand(pay, { price: 15 }),
  });
  const outcomes = [t.int, t.decimal(2), t.decimal(2).optional, t.list(t.decimal(1), 4)].map((price) => {
    const bank = feature('linearizable', {}).commandsBy('service', { pay: takes({ price }, () => null) });
    const { win, count } = copyOf(world({ raids: paying, bank }, { stock: [] }) as never);
    const reply = win(1);
    return [reply.kind === 'rejected' && reply.detail?.startsWith('bank.pay takes a t.decimal'), count()];
  });
  assert.deepEqual(outcomes, [
    [false, 1],
    [true, 0],
    [true, 0],
    [true, 0],
  ]);
});

test('a call that asks for a reward is refused until the world lists rewards', () => {
  const { live, win, count } = copyOf(LACKING);
  const refused = win(1);
  assert.match(refused.kind === 'rejected' ? (refused.detail ?? '') : 'done', /add `rewards` to `stock`/);
  assert.equal(count(), 0);
  live.features = worldFeatures(LISTING);
  assert.deepEqual([win(2).kind, count()], ['done', 1]);
});

test('errands wait for an unlisted feature, hold up no others, and are sent once the world lists it', () => {
  const { live, targets } = nodeOf(LACKING);
  const { stores, asks, outbox } = sending(targets);
  for (let player = 1; player <= 70; player++) stores.now([NODE, player], 'raids.win', null);
  stores.now([NODE, 7], 'tasks.finish', null);
  stores.clock.advance(2_000);
  assert.deepEqual(
    asks.splice(0).map(({ body }) => decodeCommand(body).call),
    ['holdings.pay'],
  );
  const [trouble] = waitingErrands([{ unlisted: outbox.unlisted }, { unlisted: outbox.unlisted }]);
  assert.match(trouble?.text ?? '', /holds 70 errands for the stock feature "rewards".*Add `rewards` to `stock`/);
  live.features = worldFeatures(LISTING);
  stores.clock.advance(2_000);
  assert.deepEqual(
    [asks.length, new Set(asks.map(({ group }) => group)), outbox.unlisted],
    [70, new Set([ECONOMY]), {}],
  );
});

test('an errand stays if its log has removed the stock feature before this node heard of it', () => {
  const { stores, asks, outbox } = sending(nodeOf(LISTING).targets);
  stores.now([NODE, 7], 'raids.win', null);
  stores.clock.advance(100);
  asks[0]?.answer({ kind: 'answered', reply: refusal('unknown-call', 1) });
  stores.clock.advance(2_000);
  assert.deepEqual([asks.length, outbox.pending], [2, 1]);
});

test("a logged feature's call is refused if it sends an event to an unlisted stock feature", () => {
  const parts = { sent: table({ player: t.player.key }), note: eventTo({ name: 'mail.note', args: object({}) }) };
  const post = feature('regional', parts).commands({ note: ({ send }) => send('note', {}) });
  const game = new StoredWorld(world({ post }, { stock: [] }));
  const reply = decodeReply(game.log(EU).apply(commandOf('post.note', 1)));
  assert.equal(reply.kind === 'rejected' ? reply.reason : 'done', 'too-many-events-wait');
});
