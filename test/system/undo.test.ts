// Taking back what an exploit has made: as planned and approved, once, and given back exactly.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import { takeReachedLimits } from '../../src/base/reached-limits.ts';
import { GOLD_MAX, HELD_ITEMS_MAX, type HoldingsView } from '../../src/wire/calls/calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { holdings } from '../../src/system/holdings.ts';
import { Ledger } from '../../src/world/ledger/ledger.ts';
import { mail } from '../../src/stock/mail.ts';
import { LOSSES_AT_ONCE, LOSSES_MAX, PLANS_MAX, undo } from '../../src/system/undo.ts';
import type { Table } from '../../src/world/tables/table.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';
import { HUB, LinkedShards, SECOND } from '../support/linked-shards.ts';
import { timesReached } from '../support/reached-limits.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const DAY_MS = 86_400_000;
const groups: AskedGroup[] = [];
/** Of calls that no log has seen. */
const reasons = new Map<string, Set<string>>();
const loss = (player: number, gold: number, items: readonly number[] = [], more: object = {}): object => ({
  player,
  verdict: 'guilty',
  gold,
  items,
  refund: 0,
  evidence: 'used it 9 times',
  ...more,
});

/** Players 1 and 2 have 1,000 gold and three items each. */
function open() {
  const group = new AskedGroup([holdings, mail, undo] as readonly Feature[]);
  groups.push(group);
  for (const player of [1, 2]) group.ask(player, 'holdings.open');
  const has = (player: number): HoldingsView => valueOf(group.query(player, 'holdings.mine'));
  const plans = (): readonly {
    readonly plan: number;
    readonly revision: number;
    readonly left: number;
    readonly unjudged: number;
  }[] => valueOf(group.query(0, 'undo.plans', { after: 0 }));
  const plan = (...losses: readonly object[]): number => {
    const { plan: number } = valueOf<{ plan: number }>(
      group.serve('undo.open', { cause: 'too much gold', planned: losses.length }),
    );
    assert.equal(reasonOf(group.serve('undo.add', { plan: number, losses })), 'done');
    return number;
  };
  const approve = (number: number): string =>
    reasonOf(
      group.serve('undo.approve', {
        plan: number,
        revision: plans()[number - 1]?.revision,
        why: 'ticket 9',
        text: 'An exploit was undone.',
      }),
    );
  const take = (number: number, player: number, gold: number, items: readonly number[] = []): unknown => {
    const answer = group.serve('undo.take', { plan: number, player, goldLeft: gold, itemsLeft: items });
    return answer.kind === 'done' ? answer.value : answer.reason;
  };
  return { group, has, plans, plan, approve, take };
}

function valueOf<Value>(answer: ReturnType<AskedGroup['serve']>): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(answer.reason);
}

test('nothing is taken before the plan is approved as it stands, and each loss once', () => {
  const { group, has, plans, plan, approve, take } = open();
  const [first = 0] = has(1).items.map(({ id }) => id);
  const number = plan(loss(1, 400, [first]), loss(2, 5_000, [first]));
  assert.equal(take(number, 1, 400, [first]), 'not-approved');
  assert.equal(
    reasonOf(group.serve('undo.approve', { plan: number, revision: 1, why: 'x', text: 'x' })),
    'changed-since',
  );
  assert.equal(approve(number), 'done');
  assert.equal(approve(number), 'done');
  assert.deepEqual(take(number, 1, 400, [first]), { gold: 400, items: [first], left: 0 });
  assert.deepEqual(
    group.notices.map(({ player, push, value }) => [player, push, value]),
    [[1, 'undo.taken', { plan: number, gold: 400, items: [first], text: 'An exploit was undone.' }]],
  );
  group.restart();
  assert.deepEqual(take(number, 1, 400, [first]), { gold: 0, items: [], left: 0 });
  // Of gold what there is, and nobody's else items.
  assert.deepEqual(take(number, 2, 5_000, [first]), { gold: 1_000, items: [], left: 0 });
  assert.deepEqual([has(1).gold, has(1).items.length, has(2).gold, has(2).items.length], [600, 2, 0, 3]);
  assert.deepEqual([plans()[0]?.left, valueOf(group.query(0, 'undo.unfinished'))], [0, []]);
  assert.equal(take(number, 3, 1), 'not-in-plan');
});

test('what is locked waits until it is free, and no other gold is taken for it', () => {
  const { group, has, plans, plan, approve, take } = open();
  const [rope = 0, lamp = 0] = has(1).items.map(({ id }) => id);
  const { letter } = valueOf<{ letter: number }>(
    group.ask(1, 'mail.send', { to: 2, text: 'hide this', gold: 900, items: [rope] }),
  );
  const number = plan(loss(1, 950, [rope, lamp]));
  approve(number);
  assert.deepEqual(take(number, 1, 950, [rope, lamp]), { gold: 100, items: [lamp], left: 851 });
  assert.deepEqual(valueOf(group.query(0, 'undo.unfinished')), [{ plan: number, left: 1 }]);
  group.ask(1, 'mail.return', { letter });
  assert.deepEqual(take(number, 1, 850, [rope]), { gold: 850, items: [rope], left: 0 });
  assert.deepEqual([has(1).gold, has(1).items.length, plans()[0]?.left], [50, 1, 0]);
});

test('a player gets back exactly what was taken, once, and reads about both', () => {
  const { group, has, plan, approve, take } = open();
  const before = has(1);
  const ids = before.items.map(({ id }) => id);
  // They had paid 30 gold for the things.
  const number = plan(loss(1, 0, ids, { refund: 30 }), loss(2, 700));
  const back = (player: number): string => reasonOf(group.serve('undo.giveBack', { plan: number, player }));
  approve(number);
  assert.equal(back(1), 'nothing-taken');
  take(number, 1, 0, ids);
  take(number, 2, 700);
  assert.deepEqual([has(1).gold, has(1).items.length], [1_030, 0]);
  assert.equal(back(1), 'done');
  assert.deepEqual([has(1), back(1), back(9)], [before, 'nothing-taken', 'not-in-plan']);
  group.restart();
  const mine = valueOf<readonly { readonly text: string; readonly isGivenBack: boolean }[]>(
    group.query(1, 'undo.mine'),
  );
  assert.deepEqual(
    mine.map(({ text, isGivenBack }) => [text, isGivenBack]),
    [['An exploit was undone.', true]],
  );
  const audit = valueOf<Record<string, number>>(group.query(0, 'holdings.audit'));
  assert.deepEqual([audit['goldMinted'], audit['goldHeld'], audit['itemsHeld']], [1_300, 1_300, 6]);
});

test('players get back what they paid for the things that are taken, and for no others', () => {
  const { group, has, plan, approve, take } = open();
  const [first = 0, ...rest] = has(1).items.map(({ id }) => id);
  const number = plan(loss(1, 0, [first, ...rest], { refund: 30 }));
  approve(number);
  group.ask(1, 'mail.send', { to: 2, text: 'yours now', gold: 0, items: [first] });
  group.ask(2, 'mail.take', { letter: group.index });
  take(number, 1, 0, [first, ...rest]);
  assert.deepEqual([has(1).gold, has(1).items], [1_020, []]);
  group.serve('undo.giveBack', { plan: number, player: 1 });
  assert.deepEqual([has(1).gold, has(1).items.length], [1_000, 2]);
});

test('a plan that was saved in part is not approved', () => {
  const { group, approve } = open();
  group.serve('undo.open', { cause: 'too much gold', planned: 2 });
  group.serve('undo.add', { plan: 1, losses: [loss(1, 10)] });
  assert.equal(approve(1), 'not-complete');
  group.serve('undo.add', { plan: 1, losses: [loss(2, 10)] });
  assert.equal(approve(1), 'done');
});

test('a person judges every possible helper first, and can clear players later', () => {
  const { group, has, plans, plan, approve, take } = open();
  const number = plan(loss(1, 10, [], { verdict: 'perhaps' }), loss(2, 10));
  const judge = (player: number, isGuilty: boolean): string =>
    reasonOf(group.serve('undo.judge', { plan: number, player, isGuilty }));
  assert.equal(approve(number), 'not-judged');
  assert.equal(judge(1, true), 'done');
  assert.equal(plans()[0]?.unjudged, 0);
  assert.equal(approve(number), 'done');
  assert.equal(judge(2, false), 'done');
  assert.equal(judge(2, true), 'already-approved');
  assert.equal(judge(3, true), 'not-in-plan');
  assert.equal(reasonOf(group.serve('undo.add', { plan: number, losses: [] })), 'already-approved');
  take(number, 1, 10);
  assert.equal(take(number, 2, 10), 'not-in-plan');
  assert.deepEqual([has(1).gold, has(2).gold, plans()[0]?.left], [990, 1_000, 0]);
  assert.equal(valueOf<readonly unknown[]>(group.query(0, 'undo.losses', { plan: number, after: 0 })).length, 2);
});

test('a player of another shard loses and gets back the same', () => {
  const shards = new LinkedShards([undo as Feature]);
  for (const [player, home] of [
    [1, SECOND],
    [2, HUB],
  ] as const)
    assert.equal(shards.enter(player, home).kind, 'done');
  const mine = (): HoldingsView => (shards.look(1) as { readonly value: HoldingsView }).value;
  const before = mine();
  const ids = before.items.map(({ id }) => id);
  let number = 0;
  const ask = (call: string, args: object): void => {
    number += 1;
    let answer = shards.step(number, call, args);
    for (let round = 0; round < 12; round++) {
      shards.settleOnce();
      answer ??= shards.step(number, call, args);
    }
    assert.equal(answer?.kind, 'done', JSON.stringify(answer));
  };
  ask('undo.open', { cause: 'too much gold', planned: 1 });
  ask('undo.add', { plan: 1, losses: [loss(1, 5_000, ids)] });
  ask('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: '' });
  ask('undo.take', { plan: 1, player: 1, goldLeft: 5_000, itemsLeft: ids });
  assert.deepEqual([mine().gold, mine().items], [0, []]);
  ask('undo.giveBack', { plan: 1, player: 1 });
  assert.deepEqual(
    [
      mine().gold,
      mine()
        .items.map(({ id }) => id)
        .sort(),
    ],
    [before.gold, ids.toSorted()],
  );
});

test('plans are forgotten after their time, and more than a hundred are refused', () => {
  const { group, plan, plans, approve, take } = open();
  const many = Array.from({ length: LOSSES_AT_ONCE }, (_, place) => loss(10 + place, 10));
  approve(plan(loss(1, 10), ...many.slice(1)));
  approve(plan(...many));
  assert.equal(take(2, 12, 10), 'not-open');
  for (const [call, more] of [
    ['add', { losses: [] }],
    ['approve', { revision: 0, why: '', text: '' }],
  ] as const) {
    assert.equal(reasonOf(group.serve(`undo.${call}`, { plan: 99, ...more })), 'no-such-plan');
  }
  // Drafts make room for each other, plans that were approved don't.
  takeReachedLimits();
  for (let more = 0; more < PLANS_MAX; more++)
    assert.equal(reasonOf(group.serve('undo.open', { cause: '', planned: 0 })), 'done');
  assert.equal(timesReached('undo-drafts'), 2);
  assert.deepEqual(
    [plans().length, valueOf<readonly unknown[]>(group.query(0, 'undo.losses', { plan: 1, after: 0 })).length],
    [PLANS_MAX, LOSSES_AT_ONCE],
  );
  for (const { plan: number, revision } of plans())
    group.serve('undo.approve', { plan: number, revision, why: '', text: '' });
  assert.equal(reasonOf(group.serve('undo.open', { cause: '', planned: 0 })), 'too-many-plans');
  group.timeMs += 400 * DAY_MS;
  group.serve('undo.open', { cause: 'a year later', planned: 0 });
  assert.deepEqual(
    [plans().length, valueOf<readonly unknown[]>(group.query(0, 'undo.losses', { plan: 1, after: 0 }))],
    [1, []],
  );
});

test('nothing is given back to players who have no room for it', () => {
  const ledger = new Ledger();
  const state = undo.create(new Map([['holdings', ledger]]));
  const [plans, losses] = state.tables as readonly [Table, Table];
  const ask = (call: string, args: object): void => {
    const decision = undo.commands[call]?.apply(state, args, {
      ...entryContext(1),
      here: NOWHERE,
      emit: () => true,
      player: playerId(0),
    });
    const known = reasons.get(`undo.${call}`) ?? new Set();
    reasons.set(`undo.${call}`, known.add(decision?.kind === 'rejected' ? decision.reason : 'done'));
  };
  plans.insert({
    plan: 1,
    cause: '',
    planned: 0,
    why: '',
    text: '',
    revision: 0,
    isApproved: false,
    players: 0,
    left: 0,
    unjudged: 0,
    madeAtMs: 0,
    forgottenAtMs: 1,
  });
  const lost = {
    verdict: 'guilty',
    gold: 1,
    items: [],
    refund: 0,
    evidence: '',
    state: 'done',
    tries: 1,
    goldLeft: 0,
    itemsLeft: [],
    goldTaken: 1,
  };
  const itemsTaken = [{ id: 9_000, kind: 'rope' }];
  for (let player = 1; player <= LOSSES_MAX; player++) losses.insert({ plan: 1, player, ...lost, itemsTaken });
  state.undoLog.commit();
  const [rich, laden] = [ledger.open(playerId(2)), ledger.open(playerId(3))];
  ledger.move(ledger.mint, rich.gold, GOLD_MAX);
  while (laden.items.size < HELD_ITEMS_MAX) ledger.mintItem('stone', laden);
  for (const player of [1, 2, 3]) ask('giveBack', { plan: 1, player });
  ask('add', { plan: 1, losses: [loss(LOSSES_MAX + 1, 1)] });
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const caller of ['operator', 'player'] as const) {
    for (const [call, answers] of answersOf(undo, caller)) {
      if (OF_ALL_TABLES.some((each) => call.endsWith(`.${each}`))) continue;
      const found = [reasons, ...groups.map((group) => group.reasons)].flatMap((seen) => [...(seen.get(call) ?? [])]);
      assert.deepEqual(new Set(found), answers, call);
    }
  }
});
