// How gold and items of an exploit are followed: each rule by itself, then whole economies.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Move } from '../../../src/wire/staff/audit-log.ts';
import { type Cause, Taint } from '../../../src/system/taint/taint.ts';
import { findingsOf, type Suspect } from '../../../src/system/taint/verdicts.ts';
import { exploit, outcomeOf, slyExploit } from '../../support/exploit.ts';

const gold = (from: number, to: number, amount: number): Move => ({ from, to, isLocked: false, gold: amount });
const item = (from: number, to: number, id: number, kind = 'rope'): Move => ({
  from,
  to,
  isLocked: false,
  item: id,
  kind,
});
const EXPLOIT_MS = 1_000;

/** Players 1 to 5 have 100 gold; a rope costs 10. Then come these lines, each with its call. */
function followed(
  lines: readonly (readonly [string, ...Move[]])[],
  cause: Partial<Cause> = {},
): { readonly taint: Taint; readonly suspects: readonly Suspect[] } {
  const taint = new Taint({ fromMs: EXPLOIT_MS, toMs: Infinity, call: 'quests.claim', rightful: 0, ...cause });
  let order = 0;
  const take = (call: string, atMs: number, moves: readonly Move[]): void =>
    taint.take({ log: 'economy', order: ++order, atMs, call, moves });
  for (let player = 1; player <= 5; player++) take('holdings.open', 0, [gold(0, player, 100)]);
  for (let sale = 0; sale < 6; sale++) take('trade.accept', 10, [gold(6, 7, 10), item(7, 6, 9_000 + sale)]);
  for (const [call, ...moves] of lines) take(call, EXPLOIT_MS + order, moves);
  return { taint, suspects: findingsOf(taint).suspects };
}

const claims = (player: number, times = 3): (readonly [string, Move])[] =>
  Array.from({ length: times }, () => ['quests.claim', gold(0, player, 1_000)] as const);

test('players spend their own gold first, and a gift carries the rest on', () => {
  const { taint } = followed([
    ...claims(1),
    ['trade.give', gold(1, 2, 90)],
    ['trade.give', gold(1, 3, 500)],
    ['land.claim', gold(1, 0, 200)],
  ]);
  assert.deepEqual(
    [1, 2, 3].map((player) => taint.of(player).tainted),
    [2_310, 0, 490],
  );
  assert.equal(taint.lost, 200);
});

test('who sells at a usual price keeps the gold, and the thing is tainted in its place', () => {
  const { taint, suspects } = followed([
    ...claims(1),
    ['trade.give', gold(1, 2, 100)],
    ['trade.accept', gold(1, 3, 12), item(3, 1, 7)],
  ]);
  assert.equal(taint.of(3).tainted, 0);
  assert.deepEqual(
    suspects.map(({ player, items }) => [player, items]),
    [[1, [7]]],
  );
});

test('a tainted thing is clean once it is sold, and its price is tainted', () => {
  const buys = ['trade.accept', gold(1, 3, 12), item(3, 1, 7)] as const;
  const { taint } = followed([
    ...claims(1),
    ['trade.give', gold(1, 2, 100)],
    buys,
    ['trade.accept', gold(4, 1, 11), item(1, 4, 7)],
  ]);
  assert.deepEqual([taint.items.size, taint.of(1).tainted], [0, 2_988 + 11]);
});

test('what costs far more than usual is a gift for the most part', () => {
  const { taint, suspects } = followed([
    ...claims(1),
    ['trade.give', gold(1, 2, 100)],
    ['trade.accept', gold(1, 3, 2_000), item(3, 1, 7)],
  ]);
  assert.equal(taint.of(3).tainted, 1_990);
  assert.deepEqual(
    suspects.map(({ player, verdict }) => [player, verdict]),
    [
      [1, 'guilty'],
      [3, 'perhaps'],
    ],
  );
});

test('what is made of a tainted thing is tainted', () => {
  const buys = ['trade.accept', gold(1, 3, 12), item(3, 1, 7)] as const;
  const { taint } = followed([
    ...claims(1),
    ['trade.give', gold(1, 2, 100)],
    buys,
    ['forges.make', item(1, 0, 7), item(0, 1, 8, 'ladder')],
  ]);
  assert.deepEqual(
    [...taint.items].map(([id, { owner, gold: worth }]) => [id, owner, worth]),
    [[8, 1, 12]],
  );
});

test('gold that goes through the treasury of a guild stays tainted', () => {
  const taint = new Taint({ fromMs: 0, toMs: Infinity, call: 'quests.claim', rightful: 0 });
  const take = (call: string, moves: readonly Move[], members?: readonly { player: number; guild: number }[]): void =>
    taint.take({ log: 'economy', order: 1, atMs: 1, call, moves, members });
  take(
    'guilds.found',
    [],
    [
      { player: 1, guild: 7 },
      { player: 2, guild: 7 },
      { player: 3, guild: 8 },
    ],
  );
  for (let time = 0; time < 3; time++) take('quests.claim', [gold(0, 1, 1_000)]);
  take('guilds.deposit', [gold(1, 0, 2_500)]);
  take('guilds.withdraw', [gold(0, 2, 2_000)]);
  take('guilds.withdraw', [gold(0, 3, 100)]);
  assert.deepEqual(
    [1, 2, 3].map((player) => taint.of(player).tainted),
    [500, 2_000, 0],
  );
  const { suspects, guilds } = findingsOf(taint);
  assert.deepEqual(
    suspects.map(({ player, verdict }) => [player, verdict]),
    [
      [1, 'guilty'],
      [2, 'perhaps'],
    ],
  );
  assert.deepEqual(guilds, [{ guild: 7, gold: 500 }]);
});

test('the first use can be rightful, and so can a part of each', () => {
  const once = followed(claims(1, 2), { isOnceRight: true });
  assert.deepEqual(
    once.suspects.map(({ verdict, gold: lost }) => [verdict, lost]),
    [['used', 1_000]],
  );
  assert.deepEqual(
    followed(claims(1, 2), { rightful: 990 }).suspects.map(({ gold: lost }) => lost),
    [20],
  );
});

test('items of a kind, and single entries, can be what went wrong', () => {
  const made = ['crafting.collect', item(0, 1, 7, 'crown')] as const;
  const other = ['crafting.collect', item(0, 2, 8, 'rope')] as const;
  const crowns = followed([made, other], { call: undefined, item: 'crown' });
  assert.deepEqual(
    crowns.suspects.map(({ player, items }) => [player, items]),
    [[1, [7]]],
  );
  const entry = followed([made, other], { call: undefined, entries: new Set(['economy/13']) });
  assert.deepEqual(
    entry.suspects.map(({ player, items }) => [player, items]),
    [[2, [8]]],
  );
});

test('the guilty lose nearly all that an exploit made, and innocent players nothing', () => {
  for (const play of [exploit, slyExploit]) {
    for (let seed = 1; seed <= 3; seed++) {
      const { made, taken, innocentHurt, toJudge } = outcomeOf(play(seed));
      assert.ok(taken > 0.9 * made, `${play.name} ${seed}: ${taken} of ${made}`);
      assert.ok(innocentHurt === 0 && toJudge <= 15);
    }
  }
});
