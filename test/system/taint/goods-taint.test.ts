// An exploit's stacks and currencies are followed as its gold is, and no stack counts as gold or as an item.
import assert from 'node:assert/strict';
import test from 'node:test';
import { follow } from '../../../src/host/staff/undo/follow.ts';
import type { Cause } from '../../../src/system/taint/taint.ts';
import type { AuditLine, Move } from '../../../src/wire/staff/audit-log.ts';

const gold = (from: number, to: number, amount: number): Move => ({ from, to, isLocked: false, gold: amount });
const gems = (from: number, to: number, count: number): Move => ({ from, to, isLocked: false, kind: 'gems', count });
const flasks = (from: number, to: number, count: number): Move => ({ from, to, isLocked: false, kind: 'flask', count });
const sword = (from: number, to: number, item: number): Move => ({ from, to, isLocked: false, item, kind: 'sword' });
const thrice = (...moves: readonly Move[]): readonly (readonly Move[])[] => [moves, moves, moves];
/** Players 8 and 9 agree on what things cost: a flask 10 gold, a sword 50 gems, and 4 gems 1 gold. */
const MARKET: readonly (readonly Move[])[] = [
  [gold(0, 8, 1_000), gems(0, 8, 1_000), flasks(0, 9, 100), gold(0, 9, 100)],
  ...[91, 92, 93, 94, 95].flatMap((item) => [
    [sword(0, 9, item)],
    [gems(8, 9, 50), sword(9, 8, item)],
    [gold(8, 9, 20), flasks(9, 8, 2)],
    [gems(8, 9, 4), gold(9, 8, 1)],
  ]),
];

interface Story {
  readonly before?: readonly (readonly Move[])[];
  readonly exploit: readonly (readonly Move[])[];
  readonly after?: readonly (readonly Move[])[];
}

function linesOf(call: string, all: readonly (readonly Move[])[], atMs: number): readonly AuditLine[] {
  return all.map((moves, at) => ({ order: atMs + at, atMs: atMs + at, call, player: 0, commandId: '', moves }));
}

async function lossesIn(logs: Record<string, readonly AuditLine[]>, more: Partial<Cause> = {}) {
  const pages = Object.entries(logs).map(([log, lines]) => {
    const left = [lines];
    return [log, async () => left.pop()] as const;
  });
  const { suspects } = await follow(new Map(pages), { fromMs: 1_000, toMs: 9_000, call: 'bug', rightful: 0, ...more });
  return suspects.map(({ player, verdict, gold: lost, items, stacks, refund, stacksRefund }) => {
    const goods = [...items.map((id) => `#${id}`), ...stacks.map(({ kind, count }) => `${count} ${kind}`)];
    const back = stacksRefund.map(({ kind, count }) => `-${count} ${kind}`);
    return `${player} ${verdict}: ${[`${lost - refund} gold`, ...goods, ...back].join(', ')}`;
  });
}

function lossesBy({ before = [], exploit, after = [] }: Story, more?: Partial<Cause>): Promise<readonly string[]> {
  const lines = [
    ...linesOf('trade', [...MARKET, ...before], 1),
    ...linesOf('bug', exploit, 1_000),
    ...linesOf('trade', after, 2_000),
  ];
  return lossesIn({ economy: lines }, more);
}

test('a player spends their own gems first, and a gift carries the rest on', async () => {
  const story = { before: [[gems(0, 1, 40)]], exploit: thrice(gems(0, 1, 100)), after: [[gems(1, 2, 140)]] };
  assert.deepEqual(await lossesBy(story), ['1 guilty: 0 gold, 200 gems', '2 perhaps: 0 gold, 100 gems']);
});

test('honest sellers keep wrong gems, and the buyer loses the sword or the gold that they bought', async () => {
  const after = [
    [gems(1, 2, 50), sword(2, 1, 7)],
    [gems(1, 3, 200), gold(3, 1, 50)],
  ];
  const story = { before: [[sword(0, 2, 7), gold(0, 3, 50)]], exploit: thrice(gems(0, 1, 100)), after };
  assert.deepEqual(await lossesBy(story), ['1 guilty: 50 gold, #7, 50 gems']);
});

test('wrong gold that buys flasks at their price is no gift, and flasks that were drunk are gone', async () => {
  const after = [[gold(1, 2, 200), flasks(2, 1, 20)], [flasks(1, 0, 8)]];
  const story = { before: [[flasks(0, 2, 20), flasks(0, 1, 3)]], exploit: thrice(gold(0, 1, 100)), after };
  assert.deepEqual(await lossesBy(story), ['1 guilty: 100 gold, 15 flask']);
});

test('a wrong sword that is sold for gems is clean, and its price is taken', async () => {
  const exploit = [1, 2, 3].map((item) => [sword(0, 1, item)]);
  const story = { before: [[gems(0, 2, 50)]], exploit, after: [[gems(2, 1, 50), sword(1, 2, 3)]] };
  assert.deepEqual(await lossesBy(story), ['1 guilty: 0 gold, #1, #2, 50 gems']);
});

test('beside gold, a stack is only in question if somebody names it', async () => {
  const story = { exploit: thrice(gold(0, 1, 100), gems(0, 1, 30)) };
  assert.deepEqual(await lossesBy(story, { rightful: 90 }), ['1 guilty: 30 gold']);
  assert.deepEqual(await lossesBy(story, { item: 'gems', rightful: 5 }), ['1 guilty: 0 gold, 75 gems']);
});

test('flasks that were sold too cheaply are taken for a refund, and those at their price stay', async () => {
  const exploit = [...thrice(gold(1, 0, 2), flasks(0, 1, 5)), ...thrice(gold(2, 0, 50), flasks(0, 2, 5))];
  const story = { before: [[gold(0, 1, 6), gold(0, 2, 150)]], exploit };
  assert.deepEqual(await lossesBy(story), ['1 guilty: -6 gold, 15 flask']);
});

test('gems that paid for taken swords or flasks are refunded, but not for a sword that was given away', async () => {
  const before = [[gems(0, 1, 15), gems(0, 2, 6)]];
  const exploit = [
    ...[1, 2, 3].map((id) => [gems(1, 0, 5), sword(0, 1, id)]),
    ...thrice(gems(2, 0, 2), flasks(0, 2, 10)),
  ];
  const after = [[sword(1, 3, 3)], [flasks(2, 0, 15)]];
  assert.deepEqual(await lossesBy({ before, exploit, after }), [
    '1 guilty: 0 gold, #1, #2, -10 gems',
    '2 guilty: 0 gold, 15 flask, -3 gems',
    '3 perhaps: 0 gold, #3',
  ]);
});

test('gems that the exploit made itself are not refunded', async () => {
  const exploit = [...thrice(gems(0, 1, 5)), [gems(1, 0, 5), sword(0, 1, 1)]];
  assert.deepEqual(await lossesBy({ exploit }), ['1 guilty: 0 gold, #1, 10 gems']);
});

test('a stack that arrives from another shard is not new, and new gold of that amount is', async () => {
  const logs = {
    economy: linesOf('trade', [[gems(0, 1, 30)], [{ ...gems(1, 0, 30), isLocked: true }]], 900),
    second: linesOf('bug', [[flasks(0, 1, 30)], [gems(0, 1, 30)], [gold(0, 1, 30)]], 1_000),
  };
  assert.deepEqual(await lossesIn(logs), ['1 used: 30 gold, 30 flask']);
});
