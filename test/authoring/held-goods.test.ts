// A studio removes a feature that has set gold and items aside: the log names them, and an operator gives them back.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { RELEASE_GOODS, releaseGoods } from '../../src/wire/economy/held-goods.ts';
import { RELEASED_MAX } from '../../src/world/changes/removed-goods.ts';
import { ChangingLog } from '../support/changing-log.ts';
import { withoutLockChecks } from '../support/kept-code.ts';
import type { Feature } from '../../src/world/core/feature.ts';

const [ANN, BOB] = [1, 2];
const stake = { gold: t.int, items: t.items(5) };

function pawnshop() {
  return feature('linearizable', { holdings, pledges: table({ id: t.id, gold: t.int }) })
    .commands({
      make: ({ holdings: goods, player }) => goods.make(player, 'lamp'),
      hold: takes(stake, ({ holdings: goods, pledges, player }, given) => {
        const refused = goods.hold(player, given);
        return refused ? reject(refused) : pledges.insert({ gold: given.gold }).id;
      }),
      regret: takes(stake, ({ holdings: goods, player }, given) => reject(goods.hold(player, given) ?? 'regretted')),
      free: takes(stake, ({ holdings: goods, player }, given) => goods.free(player, given)),
      pass: takes(stake, ({ holdings: goods, player }, given) => {
        const refused = goods.pass(player, BOB, given);
        return refused ? reject(refused) : null;
      }),
    })
    .queries({
      count: ({ pledges }) => pledges.count,
      spendable: ({ holdings: goods, player }) => goods.of(player),
    });
}

const both = () => world({ pawn: pawnshop(), bank: pawnshop() });
const bankAlone = () => world({ bank: pawnshop() });

const older = withoutLockChecks('older', pawnshop());

function opened(file: readonly Feature[] = both()): ChangingLog {
  const log = new ChangingLog(file);
  for (const player of [ANN, BOB]) log.ask(player, 'holdings.open');
  return log;
}

function spendable(log: ChangingLog): { readonly gold: number; readonly items: readonly { readonly id: number }[] } {
  return log.ask(ANN, 'bank.spendable') as ReturnType<typeof spendable>;
}

test('a release frees exactly what the removed feature holds, once, and deletes its rows', () => {
  const log = opened();
  const [lamp, sold, banked] = [0, 1, 2].map(() => log.ask(ANN, 'pawn.make'));
  log.ask(ANN, 'pawn.hold', { gold: 300, items: [lamp, sold] });
  log.ask(ANN, 'pawn.free', { gold: 50, items: [] });
  log.ask(ANN, 'pawn.pass', { gold: 20, items: [sold] });
  log.ask(ANN, 'pawn.regret', { gold: 7, items: [] });
  log.ask(ANN, 'bank.hold', { gold: 100, items: [banked] });
  assert.equal(log.release('pawn'), 'not-removed');
  log.publish(both());
  log.publish(bankAlone());
  assert.deepEqual(log.heldGoods(), [{ feature: 'pawn', gold: 230, items: 1 }]);
  log.restart();
  assert.deepEqual(log.heldGoods(), [{ feature: 'pawn', gold: 230, items: 1 }]);
  assert.equal(log.release('pawn', ANN), 'not-allowed');
  assert.deepEqual(log.release('pawn'), { gold: 230, items: 1, isDone: true });
  assert.deepEqual(log.release('pawn'), { gold: 0, items: 0, isDone: true });
  assert.deepEqual(log.heldGoods(), []);
  const { gold, items } = spendable(log);
  assert.equal(gold, 880);
  assert.deepEqual(
    [lamp, banked].map((id) => items.some((item) => item.id === id)),
    [true, false],
  );
  log.restart();
  assert.equal(log.publish(both()), undefined);
  assert.equal(log.ask(ANN, 'pawn.count'), 0);
});

test('a feature that returns without a release has its rows and its goods', () => {
  const log = opened();
  log.ask(ANN, 'pawn.hold', { gold: 300, items: [] });
  log.publish(bankAlone());
  log.publish(both());
  assert.deepEqual(log.heldGoods(), []);
  assert.equal(log.ask(ANN, 'pawn.count'), 1);
  log.publish(bankAlone());
  assert.deepEqual(log.heldGoods(), [{ feature: 'pawn', gold: 300, items: 0 }]);
});

test('goods that another feature has freed and set aside again stay locked', () => {
  const log = opened([...both(), older]);
  const goods = { gold: 300, items: [log.ask(ANN, 'pawn.make')] };
  // Code of 0.2.0 could free the pawnshop's gold from the bank. These calls leave the same records.
  log.ask(ANN, 'older.hold', { gold: 300, items: [] });
  log.ask(ANN, 'bank.free', { gold: 300, items: [] });
  log.ask(ANN, 'pawn.hold', goods);
  log.ask(ANN, 'older.free', goods);
  log.ask(ANN, 'bank.hold', goods);
  log.publish(bankAlone());
  assert.deepEqual(log.release('pawn'), { gold: 0, items: 0, isDone: true });
  assert.equal(spendable(log).gold, 700);
});

test("gold that may be another feature's stays on record, until an operator forces its release", () => {
  const log = opened([...both(), older]);
  // The bank once freed more than it had on record.
  log.ask(ANN, 'older.hold', { gold: 100, items: [] });
  log.ask(ANN, 'bank.free', { gold: 100, items: [] });
  log.ask(ANN, 'pawn.hold', { gold: 300, items: [] });
  log.ask(ANN, 'bank.hold', { gold: 50, items: [] });
  log.publish(bankAlone());
  assert.deepEqual(log.release('pawn'), { gold: 200, items: 0, isDone: true });
  log.restart();
  assert.deepEqual(log.release('pawn'), { gold: 0, items: 0, isDone: true });
  assert.deepEqual(log.heldGoods(), [{ feature: 'pawn', gold: 100, items: 0 }]);
  const forced = log.serve(RELEASE_GOODS, releaseGoods, { feature: 'pawn', force: true });
  assert.deepEqual(forced, { gold: 100, items: 0, isDone: true });
  assert.deepEqual([log.heldGoods(), spendable(log).gold], [[], 950]);
  log.restart();
});

test('a feature that holds goods must free them before it drops holdings', () => {
  const without = () =>
    world({ pawn: feature('linearizable', { pledges: table({ id: t.id, gold: t.int }) }), bank: pawnshop() });
  const log = opened();
  log.ask(ANN, 'pawn.hold', { gold: 300, items: [] });
  assert.match(log.publish(without()) ?? '', /"pawn" still holds gold or items/);
  log.ask(ANN, 'pawn.free', { gold: 300, items: [] });
  assert.equal(log.publish(without()), undefined);
  assert.equal(spendable(log).gold, 1_000);
  log.restart();
});

test('one release frees a limited number of balances, and says when to call again', () => {
  const log = new ChangingLog(both());
  for (let player = 1; player <= RELEASED_MAX + 1; player++) {
    log.ask(player, 'holdings.open');
    log.ask(player, 'pawn.hold', { gold: 1, items: [] });
  }
  log.publish(bankAlone());
  assert.deepEqual(log.release('pawn'), { gold: RELEASED_MAX, items: 0, isDone: false });
  log.publish(both());
  log.ask(ANN, 'pawn.hold', { gold: 1, items: [] });
  log.publish(bankAlone());
  const checkpoint = log.beginCheckpoint();
  assert.deepEqual(log.release('pawn'), { gold: 2, items: 0, isDone: true });
  checkpoint.mustBeAsBegun();
  log.restart();
});
