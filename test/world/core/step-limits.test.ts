// A rule that never ends costs its own call, on every copy alike.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { simulate } from 'bluemarble/test';
import { loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { addReadSteps, countStep, REDUCED_STEPS_MAX, STEPS_MAX } from '../../../src/base/step-budget.ts';
import { parsePlayersArgs } from '../../../src/services/calls/parse-args.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { OVERRUN_PLAYERS_MAX } from '../../../src/world/core/faults.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import type * as Endless from '../../support/endless-world.ts';

async function loaded() {
  const { exports } = await loadModule(join(import.meta.dirname, '../../support/endless-world.ts'), '');
  const { smithy, foundry, seen, default: world } = exports as unknown as typeof Endless;
  const group = new AuthoredGroup(smithy);
  return { world, smithy, foundry, seen, group, ann: group.player(1) };
}

test('an endless command, query or event handler fails alone, also with shards', async () => {
  const game = await simulate((await loaded()).world, { seed: 1, shards: 2 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const overrun = (rule: string) => new RegExp(`${rule} took more than 20000000 steps`);
  await assert.rejects(async () => ann.smith.melt({ ore: 3 }), overrun('smith.melt'));
  await assert.rejects(async () => ann.smith.guess({ ore: 3 }), overrun('smith.guess'));
  await assert.rejects(async () => ann.mine.melt({ ore: 3 }), overrun('mine.melt'));
  await assert.rejects(async () => ann.notes.melt({ ore: 3 }), overrun('notes.melt'));
  await ann.mine.dig({ ore: 3 }).orThrow();
  await assert.rejects(game.pass('2 s'), overrun('depot on .*'));
  await bob.mine.dig({ ore: 8 }).orThrow();
  await game.pass('2 s');
  assert.deepEqual(await bob.depot.list().orThrow(), [4]);
  assert.equal(await bob.smith.melt({ ore: 4 }).orThrow(), 2);
  assert.equal((await ann.holdings.mine().orThrow()).gold, 0);
  await game.check();
});

test("a rule can't catch the end of its budget and keep its changes", async () => {
  const { ann } = await loaded();
  assert.equal(ann('smith.meltQuietly', { ore: 3 }), 'faulty-call');
  assert.deepEqual(ann('smith.stock'), { bars: 0, ovens: 0 });
});

test('an async rule that throws leaves no rejection that would end its node', async () => {
  const { ann } = await loaded();
  assert.equal(ann('smith.meltLater', { ore: 3 }), 'faulty-call');
  await setImmediate();
});

test('a schema that throws or never ends refuses its call, and the gateway goes on', async () => {
  const game = await simulate((await loaded()).world, { seed: 1 });
  const ann = await game.player('ann');
  await assert.rejects(async () => ann.smith.weigh('{'), { reason: 'bad-arguments', message: /threw SyntaxError/ });
  await assert.rejects(async () => ann.smith.weigh('3'), /threw StepLimitError/);
  assert.equal(await ann.smith.weigh('4').orThrow(), true);
});

test('a player who keeps exhausting a schema gets a reduced budget for a while, and no other player does', () => {
  let nowMs = 1;
  const clock = { monotonicMs: () => nowMs };
  const parse = (player: number, steps: number) => () => {
    const schema = { ...nothing, parse: () => (addReadSteps(steps), countStep(), null) };
    return parsePlayersArgs(schema, null, { call: 'smith.weigh', player, clock });
  };
  for (let overruns = 0; overruns < 4; overruns++) assert.throws(parse(1, STEPS_MAX), /StepLimitError/);
  assert.throws(parse(1, REDUCED_STEPS_MAX), /StepLimitError/);
  assert.doesNotThrow(parse(2, REDUCED_STEPS_MAX));
  nowMs += 60_000;
  assert.doesNotThrow(parse(1, REDUCED_STEPS_MAX));
});

test("a saga's endless step fails that saga alone", async () => {
  const game = await simulate((await loaded()).foundry, { seed: 1 });
  type Orders = Record<'order' | 'saga', (args: unknown) => Promise<{ readonly value?: unknown }>>;
  const { orders } = (await game.player('ann')) as unknown as { readonly orders: Orders };
  const started = await Promise.all([3, 8].map((ore) => orders.order(ore)));
  await game.pass('5 s');
  const [step, sound] = await Promise.all(started.map(async (each) => JSON.stringify(await orders.saga(each.value))));
  assert.match(String(step), /the step second of order took more than/);
  assert.match(String(sound), /"state":"done","reason":""/);
});

test("a rule's async helper changes nothing after its entry", async () => {
  const { ann, group } = await loaded();
  assert.equal(ann('smith.addLater'), 'faulty-call');
  await setImmediate();
  assert.deepEqual(ann('smith.stock'), { bars: 0, ovens: 0 });
  assert.match(group.faults.join(), /smith\.addLater waits for something/);
});

test('a recursion without a loop ends too', async () => {
  const { ann, group } = await loaded();
  assert.equal(ann('smith.branch'), 'faulty-call');
  assert.match(group.faults.join(), /smith\.branch took more than/);
});

test('rules end at the same step in every release, and reads of a table count', async () => {
  const { ann, seen } = await loaded();
  ann('smith.stare');
  assert.equal(seen.rounds, 1_818_181);
  seen.rounds = 0;
  ann('smith.melt', { ore: 3 });
  assert.equal(seen.rounds, 19_999_978);
});

test('many players who call an endless rule cost little, and its ordinary calls still work', async () => {
  const { ann, group, seen } = await loaded();
  for (let player = 2; player < 52; player++)
    assert.equal(group.player(player)('smith.melt', { ore: 3 }), 'faulty-call');
  assert.ok(seen.rounds < (OVERRUN_PLAYERS_MAX + 1) * STEPS_MAX + 33 * REDUCED_STEPS_MAX);
  assert.equal(ann('smith.melt', { ore: 4 }), 2);
  group.machine.restore(group.machine.snapshot());
  assert.equal(ann('smith.melt', { ore: 1_000_000 }), 'faulty-call');
  group.timeMs += 10_000;
  assert.equal(ann('smith.melt', { ore: 1_000_000 }), 500_002);
});

for (const call of ['smith.melt', 'smith.guess']) {
  test(`one player's endless calls of \`${call}\` leave the others their budget`, async () => {
    const { ann, group, seen } = await loaded();
    const greedy = group.player(2);
    for (let count = 0; count < 8; count++) assert.equal(greedy(call, { ore: 3 }), 'faulty-call');
    assert.ok(seen.rounds < 3 * STEPS_MAX + 5 * REDUCED_STEPS_MAX);
    assert.equal(ann(call, { ore: 1_000_000 }), 500_000);
  });
}

for (const call of ['melt', 'guess'] as const) {
  test(`many calls of the endless convergent rule \`${call}\` cost little, and only their own player's budget`, async () => {
    const { world, seen } = await loaded();
    const game = await simulate(world, { seed: 1 });
    const greedy = (await game.player('greedy')).notes;
    for (let count = 0; count < 8; count++)
      await assert.rejects(async () => greedy[call]({ ore: 3 }).orThrow(), /took more than|faulty-call/);
    assert.ok(seen.rounds < 3 * STEPS_MAX + 5 * REDUCED_STEPS_MAX, `${seen.rounds} rounds`);
    const { notes } = await game.player('ann');
    assert.equal(await notes[call]({ ore: 4 }).orThrow(), 2);
    assert.ok((await notes[call]({ ore: 1_000_000 }).orThrow()) >= 500_000);
  });
}

test('hundreds of endless timers cost little, and the timers behind them fire', async () => {
  const { ann, group, seen } = await loaded();
  ann('smith.fire', { ore: 3, count: 200 });
  ann('smith.fire', { ore: 4, count: 300 });
  for (let entry = 0; entry < 140; entry++) {
    group.timeMs += 10;
    ann('smith.melt', { ore: 0 });
  }
  assert.deepEqual(ann('smith.stock'), { bars: 0, ovens: 200 });
  assert.ok(seen.rounds < 3 * STEPS_MAX + 200 * REDUCED_STEPS_MAX);
});

test('a long timer behind endless ones gets its full budget later', async () => {
  const { ann, group } = await loaded();
  for (const ore of [3, 3, 400_000]) ann('smith.fire', { ore, count: 1 });
  for (let entry = 0; entry < 150; entry++) {
    group.timeMs += 1_000;
    ann('smith.melt', { ore: 0 });
  }
  assert.deepEqual(ann('smith.stock'), { bars: 0, ovens: 2 });
});
