// The console finds in a history what a player has lost, and whether staff have returned it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { giftOf, lastMoves, lastProps, lossIn, returnId, returnsIn } from '../../src/console/players/losses.ts';
import type { StaffLogLine } from '../../src/wire/console/call-questions.ts';
import type { Move } from '../../src/wire/staff/audit-log.ts';

const sword = { item: 77, kind: 'sword', isLocked: false };
const lineOf = (order: number, ...moves: Move[]) => ({
  log: 'economy',
  order,
  atMs: order,
  call: 'shop.buy',
  commandId: '',
  moves,
  facts: [],
});
const gift = (why: string, state: string, call = 'holdings.give') => ({
  ...lineOf(9),
  staff: { call, why, state } as StaffLogLine,
});

test('only goods that left the player are a loss, and its return gives the same goods', () => {
  const line = lineOf(
    4,
    { from: 2, to: 0, isLocked: false, gold: 10 },
    { from: 2, to: 3, isLocked: false, kind: 'gems', count: 5 },
    { ...sword, from: 2, to: 0 },
    { ...sword, from: 0, to: 2 },
    { ...sword, from: 2, to: 2, isLocked: true },
    // These are on their way to another shard.
    { ...sword, from: 2, to: 0, isLocked: true },
    { from: 2, to: 0, isLocked: true, gold: 10 },
  );
  const losses = line.moves.flatMap((_, place) => lossIn(line, place, 2) ?? []);
  assert.deepEqual(
    losses.map((loss) => [loss.mark, giftOf(loss)]),
    [
      ['(returns economy:4.0)', { player: 2, gold: 10 }],
      ['(returns economy:4.1)', { player: 2, stacks: [{ kind: 'gems', count: 5 }] }],
      ['(returns item 77)', { player: 2, items: ['sword'] }],
    ],
  );
});

test('a return counts once it is asked for, unless it was refused', () => {
  const lines = [
    gift('a (returns item 1)', 'done'),
    gift('b (returns item 2)', 'waiting'),
    gift('c (returns item 3)', 'refused'),
    gift('d (returns item 4)', 'done', 'holdings.take'),
    gift('like (returns item 5) (returns item 6)', 'asked'),
  ];
  assert.deepEqual([...returnsIn(lines).keys()], ['(returns item 1)', '(returns item 2)', '(returns item 6)']);
});

test('each loss has its own ID, which changes only after a refusal', () => {
  const gold = lineOf(4, { from: 2, to: 0, isLocked: false, gold: 10 });
  const [first, second] = [4, 5].map((order) => lineOf(order, { ...sword, from: 2, to: 0 }));
  const idOf = (line = gold, ...later: (typeof gold)[]) => returnId(lossIn(line, 0, 2) ?? assert.fail(), later);
  const ids = [
    ...['8.1', '8.2', '8.3 8.4'].map((commandId) => idOf({ ...gold, commandId })),
    idOf(first),
    idOf(second),
    idOf(first, gift('a (returns item 77)', 'refused')),
  ];
  assert.equal(new Set(ids).size, ids.length);
  for (const id of ids) assert.match(id, /^shared:[!-~]+$/);
  assert.equal(idOf(first, gift('a (returns item 77)', 'done'), gift('b (returns item 7)', 'refused')), idOf(first));
});

test("an item's newest move and properties count", () => {
  const back = { ...sword, from: 3, to: 2 };
  assert.equal(
    lastMoves([lineOf(2, { ...sword, from: 4, to: 3 }, back), lineOf(1, { ...sword, from: 2, to: 4 })]).get(77),
    back,
  );
  const facts = [null, { props: '{"bonus":4}' }, { props: '{"bonus":3}' }].map((row) => ({
    facts: [{ of: 'props', key: 77, row }],
  }));
  assert.deepEqual(lastProps(facts), { bonus: 4 });
});

test('goods that a refund, a debt, staff or an undo took are no loss', () => {
  const line = lineOf(4, { from: 2, to: 0, isLocked: false, gold: 10 });
  for (const call of ['purchases.refund', 'purchases.chargeback', 'purchases.debt', 'holdings.take', 'undo.take'])
    assert.equal(lossIn({ ...line, call }, 0, 2), undefined, call);
});
