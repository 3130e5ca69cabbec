// Every lock has an owner: a rule can't free the goods of an offer, a letter, a lot or another feature.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, takes, world } from '../../src/index.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { reasonOf } from '../support/asked-group.ts';
import { ChangingLog } from '../support/changing-log.ts';
import { LinkedShards } from '../support/linked-shards.ts';
import { DEMO_OPTIONS } from '../support/demo-options.ts';
import { withoutLockChecks } from '../support/kept-code.ts';

const [ANN, BOB] = [1, 2];
const stake = { gold: t.int, items: t.items(5) };
const coins = (gold: number) => ({ gold, items: [] });
const LANTERN = { gold: 0, items: [1] };
const unless = (refused: string | undefined) => (refused === undefined ? null : reject(refused));

function pawnshop(listed: object = {}) {
  return feature('linearizable', { holdings, ...listed }).commands({
    hold: takes(stake, (c, given) => unless(c.holdings.hold(c.player, given))),
    free: takes(stake, (c, given) => c.holdings.free(c.player, given)),
    pass: takes(stake, (c, given) => unless(c.holdings.pass(c.player, BOB, given))),
  });
}

/** The economy also has the feature `older`, which frees and locks goods as code of 0.1.0 did. */
function stored() {
  const file = world({ pawn: pawnshop() }, DEMO_OPTIONS, withoutLockChecks('older', pawnshop()));
  const shards = new LinkedShards(file);
  for (const player of [ANN, BOB]) shards.hub.ask(player, 'holdings.open');
  const { hub } = shards;
  const ask = (call: string, args: unknown, player = ANN): string => reasonOf(hub.ask(player, call, args));
  return { hub, ask };
}

for (const holder of ['pawn', 'older']) {
  test(`a rule frees the goods that ${holder} has locked, and none of a stock feature`, () => {
    const { hub, ask } = stored();
    const lot = hub.ask(BOB, 'auctions.open', { items: [4], gold: 1, forMs: 600_000 }).order;
    const locking = [
      ask('trade.offer', { to: BOB, give: { gold: 10, items: [1] }, want: coins(1) }),
      ask('mail.send', { to: BOB, text: 'hi', gold: 20, items: [2] }),
      ask('auctions.bid', { lot, gold: 40 }),
      ask('freight.store', { item: 5, region: 'eu' }, BOB),
      ask(`${holder}.hold`, { gold: 5, items: [3] }),
    ];
    assert.deepEqual(new Set(locking), new Set(['done']));
    hub.restart();
    for (const call of ['pawn.free', 'pawn.pass']) {
      for (const goods of [coins(6), LANTERN, { gold: 0, items: [2] }]) assert.equal(ask(call, goods), 'faulty-call');
      for (const item of [4, 5]) assert.equal(ask(call, { gold: 0, items: [item] }, BOB), 'faulty-call');
    }
    hub.timeMs += 30_000;
    assert.equal(ask('pawn.free', { gold: 5, items: [3] }), 'done');
    assert.partialDeepStrictEqual(hub.query(ANN, 'holdings.mine'), { value: { goldLocked: 70 } });
  });
}

test('offers, letters and lots whose goods an older rule has freed end, and sell nothing twice', () => {
  const { hub, ask } = stored();
  const give = { gold: 10, items: [1] };
  const offer = hub.ask(ANN, 'trade.offer', { to: BOB, give, want: coins(50) }).order;
  assert.equal(ask('older.free', give), 'done');
  const letter = hub.ask(ANN, 'mail.send', { to: BOB, text: 'hi', ...give }).order;
  ask('older.free', give);
  const lot = hub.ask(ANN, 'auctions.open', { items: [1], gold: 1, forMs: 60_000 }).order;
  assert.equal(ask('auctions.bid', { lot, gold: 40 }, BOB), 'done');
  ask('older.free', LANTERN);
  ask('pawn.hold', LANTERN);
  assert.equal(ask('trade.accept', { offer }, BOB), 'no-such-offer');
  assert.partialDeepStrictEqual(hub.ask(BOB, 'mail.take', { letter }), { value: { gold: 0 } });
  ask('trade.offer', { to: ANN, give: coins(10), want: coins(1) }, BOB);
  hub.timeMs += 200_000;
  assert.equal(ask('pawn.free', LANTERN), 'done');
  for (const player of [ANN, BOB])
    assert.partialDeepStrictEqual(hub.query(player, 'holdings.mine'), { value: { gold: 1_000, goldLocked: 0 } });
});

test("a rule can't free the stacks of an offer, and its error names the owner", () => {
  const goods = holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'] });
  const pawn = feature('linearizable', { goods }).commands({
    begin: (c) =>
      unless(c.goods.give(c.player, 'gems', { count: 9 }) ?? c.goods.hold(c.player, { stacks: { gems: 2 } })),
    free: takes({ gems: t.int }, (c, stacks) => c.goods.free(c.player, { stacks })),
  });
  return simulate(world({ pawn }, { stock: [] }), {}, async (game) => {
    const [ann] = [await game.player('ann'), await game.player('bob')];
    await ann.pawn.begin().orThrow();
    await ann.trade
      .offer({ to: BOB, give: { ...coins(0), stacks: [{ kind: 'gems', count: 5 }] }, want: coins(0) })
      .orThrow();
    await assert.rejects(
      async () => ann.pawn.free({ gems: 3 }),
      /"pawn" can't free or pass 3 of "gems".*belongs to "trade"/,
    );
    await ann.pawn.free({ gems: 2 }).orThrow();
  });
});

test("a feature frees another one's goods only if it lists that feature", () => {
  const pawn = pawnshop();
  const features = { pawn, bank: pawnshop(), clerk: pawnshop({ pawn }) };
  const log = new ChangingLog(world(features, DEMO_OPTIONS, withoutLockChecks('older', pawnshop())));
  log.ask(ANN, 'holdings.open');
  log.ask(ANN, 'older.hold', coins(7));
  log.ask(ANN, 'pawn.hold', { gold: 30, items: [1] });
  assert.deepEqual(
    [coins(8), LANTERN].map((goods) => log.ask(ANN, 'bank.free', goods)),
    ['faulty-call', 'faulty-call'],
  );
  assert.equal(log.ask(ANN, 'bank.free', coins(7)), null, 'no feature has this on record');
  assert.equal(log.ask(ANN, 'clerk.free', { gold: 30, items: [1] }), null);
  log.ask(ANN, 'bank.hold', coins(30));
  assert.equal(log.ask(ANN, 'pawn.free', coins(30)), 'faulty-call');
  log.restart();
});
