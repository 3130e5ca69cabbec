import assert from 'node:assert/strict';
import test from 'node:test';
import { decodeWith } from '../../src/wire/schema.ts';
import { GOLD_MAX } from '../../src/wire/calls/calls.ts';
import { holdings } from '../../src/system/holdings.ts';
import { questRules as rules } from '../../src/demo/quests.ts';
import { type Quest, quests } from '../../src/demo/quests.ts';
import { type Reward, rewardOnce, rewardPaid, rewards } from '../../src/stock/rewards.ts';
import { answersOf, AskedCopies } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';

const [ADA, BOB] = [1, 2];
const [lamp] = rules;
assert.ok(lamp !== undefined);
const quest = lamp.name;

const doSteps = (world: AskedCopies, copy: number, steps: readonly string[]): void => {
  for (const step of steps) world.value(copy, ADA, 'quests.step', { quest, step });
};
const seen = (world: AskedCopies, copy: number): unknown => world.value(copy, ADA, 'quests.mine');
const claim = (world: AskedCopies, copy: number): string => reasonOf(world.ask(copy, ADA, 'quests.claim', { quest }));
const wanted = (world: AskedCopies, copy: number): readonly Reward[] => {
  return world.errands(copy).map(({ args }) => decodeWith(rewardOnce.args, args));
};

test('steps that are done on both sides of a cut make one finished quest', () => {
  const world = new AskedCopies([quests]);
  const [first = '', ...others] = lamp.steps;
  doSteps(world, 0, [first]);
  doSteps(world, 1, others);
  for (const copy of [0, 1]) assert.equal(claim(world, copy), 'not-finished');
  world.join();
  for (const copy of [0, 1]) assert.deepEqual(seen(world, copy), [{ quest, steps: lamp.steps, state: 'finished' }]);
  assert.equal(claim(world, 0), 'done');
});

test('a quest that both sides of a cut finish is rewarded once', () => {
  const world = new AskedCopies([quests]);
  const economy = new AskedGroup([holdings, rewards]);
  for (const player of [ADA, BOB]) economy.ask(player, 'holdings.open');
  for (const copy of [0, 1]) {
    doSteps(world, copy, lamp.steps);
    assert.equal(claim(world, copy), 'done');
  }
  world.join();
  const asked = wanted(world, 0);
  assert.deepEqual(
    asked,
    [0, 1].map(() => ({ player: ADA, reward: `quests/${quest}`, gold: lamp.gold, item: lamp.item })),
  );
  for (const reward of asked) economy.serve('rewards.pay', reward);
  const audit = economy.query(0, 'holdings.audit');
  assert.ok(audit.kind === 'done');
  const { goldMinted, itemsMinted } = audit.value as { readonly goldMinted: number; readonly itemsMinted: number };
  assert.deepEqual([goldMinted, itemsMinted], [2_000 + lamp.gold, 7]);
});

test('what was rewarded shows so in all regions, and is not claimed again', () => {
  const world = new AskedCopies([quests]);
  doSteps(world, 0, lamp.steps);
  world.emit(1, rewardPaid, { player: ADA, reward: `quests/${quest}` });
  world.emit(1, rewardPaid, { player: ADA, reward: 'raids/light-the-lamp' });
  world.join();
  const [mine] = seen(world, 0) as readonly Quest[];
  assert.equal(mine?.state, 'rewarded');
  assert.equal(claim(world, 0), 'already-paid');
});

test('calls about quests that there are not are refused', () => {
  const world = new AskedCopies([quests], 1);
  const step = (...[name, which]: readonly string[]): string =>
    reasonOf(world.ask(0, ADA, 'quests.step', { quest: name, step: which }));
  assert.deepEqual([step('slay-the-dragon', 'west'), step(quest, 'west')], ['unknown-quest', 'unknown-step']);
  assert.equal(reasonOf(world.ask(0, ADA, 'quests.claim', { quest: 'slay-the-dragon' })), 'unknown-quest');
  assert.deepEqual(seen(world, 0), []);
  assert.equal(claim(world, 0), 'not-finished');
  doSteps(world, 0, lamp.steps);
  assert.equal(claim(world, 0), 'done');
  world.emit(0, rewardPaid, { player: ADA, reward: `quests/${quest}` });
  assert.equal(claim(world, 0), 'already-paid');
  assert.deepEqual(new Map([...world.reasons].toSorted()), new Map([...answersOf(quests)].toSorted()));
});

test('a reward that finds no room is paid when it is asked for later, once, also after a restart', () => {
  const economy = new AskedGroup([holdings, rewards]);
  const reward = { player: ADA, reward: 'quests/one', gold: 30, item: null };
  const told = (gold: number): readonly unknown[] => {
    economy.serve('rewards.pay', { ...reward, gold });
    return economy.notices.map(({ push, value }) => ({ push, value }));
  };
  const refused = (reason: string): unknown => ({ push: 'rewards.refused', value: { reward: 'quests/one', reason } });
  assert.deepEqual(told(30), [refused('not-open')]);
  economy.ask(ADA, 'holdings.open');
  assert.deepEqual(told(GOLD_MAX), [refused('too-much-gold')]);
  assert.deepEqual(told(30), [{ push: 'rewards.paid', value: { reward: 'quests/one', gold: 30, item: null } }]);
  economy.restart();
  assert.deepEqual(told(30), []);
  const mine = economy.query(ADA, 'holdings.mine');
  assert.ok(mine.kind === 'done');
  assert.equal((mine.value as { readonly gold: number }).gold, 1_030);
});
