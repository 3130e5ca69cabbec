// Gifts to many players: nobody has one before it is opened, and everybody takes it once.
import assert from 'node:assert/strict';
import test from 'node:test';
import { GOLD_MAX, type HoldingsView } from '../../src/wire/calls/calls.ts';
import { PlayerSet } from '../../src/wire/player-sets.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ADDRESSED_MS, gifts, GIFTS_MAX, type SentGift } from '../../src/system/gifts.ts';
import { holdings } from '../../src/system/holdings.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { HUB, LinkedShards, SECOND, THIRD } from '../support/linked-shards.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const DAY_MS = 86_400_000;
const content = { text: 'Sorry for the restart.', gold: 100, items: ['lantern'], days: 30 };
const groups: AskedGroup[] = [];

function open(...players: readonly number[]): AskedGroup {
  const group = new AskedGroup([holdings, gifts] as readonly Feature[]);
  groups.push(group);
  for (const player of players) group.ask(player, 'holdings.open');
  return group;
}

function address(
  group: AskedGroup,
  players: Iterable<number>,
  list = 'a list',
): { readonly gift: number; readonly players: number; readonly isOpen: boolean } {
  const answer = group.serve('gifts.address', { list, parts: new PlayerSet(players).parts });
  return answer.kind === 'done' ? (answer.value as never) : assert.fail(answer.reason);
}

function valueOf(group: AskedGroup, player: number, query: string): readonly unknown[] {
  const answer = group.query(player, query);
  return answer.kind === 'done' ? (answer.value as readonly unknown[]) : assert.fail(answer.reason);
}

test('players see a gift once it is open, and take it once', () => {
  const group = open(7, 8, 2_000, 9);
  const { gift } = address(group, [7, 8]);
  assert.deepEqual(address(group, [2_000]), { gift, players: 3, isOpen: false });
  // The same again changes nothing.
  assert.deepEqual(address(group, [7, 8]), { gift, players: 3, isOpen: false });
  assert.deepEqual(valueOf(group, 7, 'gifts.mine'), []);
  assert.equal(reasonOf(group.ask(7, 'gifts.take', { gift })), 'no-such-gift');
  assert.equal(reasonOf(group.serve('gifts.open', { gift, players: 2, ...content })), 'not-complete');
  assert.equal(reasonOf(group.serve('gifts.open', { gift: 99, players: 3, ...content })), 'no-such-gift');
  assert.equal(
    reasonOf(group.serve('gifts.open', { gift, players: 3, days: 1, text: '', gold: 0, items: [] })),
    'nothing-in-it',
  );
  assert.equal(reasonOf(group.serve('gifts.open', { gift, players: 3, ...content })), 'done');
  assert.equal(reasonOf(group.serve('gifts.open', { gift, players: 3, ...content })), 'already-open');
  // Nobody is added to what others were told.
  assert.deepEqual(address(group, [9]), { gift, players: 3, isOpen: true });

  const { days: _, ...shown } = content;
  assert.deepEqual(valueOf(group, 2_000, 'gifts.mine'), [{ gift, ...shown, endsAtMs: group.timeMs + 30 * DAY_MS }]);
  assert.deepEqual(valueOf(group, 9, 'gifts.mine'), []);
  const taken = group.ask(7, 'gifts.take', { gift });
  assert.deepEqual(taken.kind === 'done' && taken.value, { gold: 100, items: [{ id: 13, kind: 'lantern' }] });
  group.restart();
  for (const player of [7, 9]) assert.equal(reasonOf(group.ask(player, 'gifts.take', { gift })), 'no-such-gift');
  const mine = group.query(7, 'holdings.mine');
  assert.equal(mine.kind === 'done' && (mine.value as { gold: number }).gold, 1_100);
  const [sent] = valueOf(group, 0, 'gifts.sent') as readonly SentGift[];
  assert.deepEqual([sent?.players, sent?.left, sent?.isOpen], [3, 2, true]);
});

test('a gift waits for a player who has no room for it', () => {
  const group = open(7);
  const { gift } = address(group, [7, 8]);
  group.serve('gifts.open', { gift, players: 2, ...content, gold: GOLD_MAX });
  assert.equal(reasonOf(group.ask(7, 'gifts.take', { gift })), 'too-much-gold');
  assert.equal(reasonOf(group.ask(8, 'gifts.take', { gift })), 'not-open');
  const { gift: many } = address(group, [7], 'another list');
  group.serve('gifts.open', {
    gift: many,
    players: 1,
    ...content,
    gold: 0,
    items: Array.from({ length: 10 }, () => 'stone'),
  });
  assert.equal(reasonOf(group.ask(7, 'gifts.take', { gift: many })), 'done');
  for (let filled = 0; filled < 100; filled++) {
    const { gift: next } = address(group, [7], `list ${filled}`);
    group.serve('gifts.open', {
      gift: next,
      players: 1,
      ...content,
      gold: 0,
      items: Array.from({ length: 10 }, () => 'stone'),
    });
    const reason = reasonOf(group.ask(7, 'gifts.take', { gift: next }));
    group.serve('gifts.withdraw', { gift: next });
    if (reason === 'too-many-items') return;
  }
  assert.fail('a player has room for everything');
});

test('a gift ends by itself, or when it is withdrawn, and leaves nothing behind', () => {
  const group = open(7, 8);
  // Sessions end within these weeks.
  const later = (player: number) => ({ session: 2_000 + player, sessionExpiresAtMs: group.timeMs + DAY_MS, number: 1 });
  const take = (player: number, gift: number): string =>
    reasonOf(group.answer('gifts.take', group.apply(group.command(player, 'gifts.take', { gift }, later(player)))));
  const empty = group.machine.snapshot().length;
  const { gift } = address(
    group,
    Array.from({ length: 5_000 }, (_, place) => place + 1),
  );
  group.serve('gifts.open', { gift, players: 5_000, ...content });
  group.timeMs += 30 * DAY_MS;
  assert.equal(reasonOf(group.serve('gifts.withdraw', { gift })), 'no-such-gift');
  const draft = address(group, [7, 8]).gift;
  group.timeMs += ADDRESSED_MS;
  assert.equal(reasonOf(group.serve('gifts.open', { gift: draft, players: 2, ...content })), 'no-such-gift');
  const { gift: wrong } = address(group, [7, 8]);
  group.serve('gifts.open', { gift: wrong, players: 2, ...content });
  assert.equal(take(7, wrong), 'done');
  assert.equal(reasonOf(group.serve('gifts.withdraw', { gift: wrong })), 'done');
  assert.equal(reasonOf(group.serve('gifts.withdraw', { gift: wrong })), 'no-such-gift');
  assert.equal(take(8, wrong), 'no-such-gift');
  assert.deepEqual(valueOf(group, 0, 'gifts.sent'), []);
  assert.ok(group.machine.snapshot().length < empty + 500);
});

test('players of all shards take a gift, and what they get goes to where they live', () => {
  const world = new LinkedShards([gifts as Feature]);
  const homes = [HUB, SECOND, THIRD];
  homes.forEach((home, place) => world.enter(place + 1, home));
  const { gift } = address(world.hub, [1, 2, 3]);
  world.hub.serve('gifts.open', { gift, players: 3, ...content });
  for (const player of [1, 2, 3]) {
    assert.equal(reasonOf(world.play(player, 'gifts.take', { gift })), 'done');
    assert.equal(reasonOf(world.play(player, 'gifts.take', { gift })), 'no-such-gift');
    world.settleOnce();
    const held = world.look(player) as { readonly value: HoldingsView };
    assert.deepEqual([held.value.gold, held.value.items.length], [1_100, 4]);
  }
});

test('there are so many gifts at a time, and no more', () => {
  const group = open();
  for (let number = 0; number < GIFTS_MAX; number++) address(group, [7], `list ${number}`);
  assert.equal(reasonOf(group.serve('gifts.address', { list: 'one more', parts: [] })), 'too-many-gifts');
});

test("staff read a gift's receivers in their order, and gateways learn which gift a call would change", () => {
  const group = open();
  const { gift } = address(group, [5_000]);
  address(group, [9, 7]);
  const asked = (query: string, args: object): unknown =>
    (group.query(0, query, args) as { readonly value: unknown }).value;
  assert.deepEqual(asked('gifts.receivers', { gift, max: 2 }), { players: 3, first: [7, 9] });
  assert.deepEqual(asked('gifts.receivers', { gift: 99, max: 2 }), { players: 0, first: [] });
  const changedBy = (players: readonly number[], list = 'a list'): unknown =>
    asked('gifts.changedBy', { list, parts: new PlayerSet(players).parts });
  for (const players of [
    [7, 8],
    [7, 9, 2_000],
  ])
    assert.deepEqual(changedBy(players), { gift });
  for (const same of [changedBy([7, 9]), changedBy([]), changedBy([8], 'another list')])
    assert.deepEqual(same, { gift: 0 });
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const [call, answers] of [...answersOf(gifts), ...answersOf(gifts, 'operator')]) {
    if (OF_ALL_TABLES.includes(call.slice('gifts.'.length))) continue;
    const reasons = groups.flatMap((group) => [...(group.reasons.get(call) ?? [])]);
    assert.deepEqual(new Set(reasons), answers, call);
  }
});
