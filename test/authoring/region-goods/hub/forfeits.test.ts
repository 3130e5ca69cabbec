// A cost that is reserved at its player's death saves no goods.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { LinkedHomes } from '../../../support/linked-homes.ts';

const [ANN, BOB] = [1, 2];
const goods = holdings.with({ kinds: [{ kind: 'gem' }, { kind: 'badge', stack: 9 }], untradeable: ['badge'], bag: 2 });
const ALL = { endOffers: 'all' } as const;
const costs = () => ({ gold: 9, stacks: { gem: 1, badge: 1 } });

const field = feature('regional', { goods, corpses: table({ id: t.id, bag: goods.bag(2) }) }).commands({
  stall: takes({}, () => reject('too-far'), { costs }),
  overfill: takes({}, (it) => it.goods.give(it.player, 'gem', { count: 9 }), { costs }),
  build: takes({}, () => {}, { costs }),
  bury: (it) => void it.goods.move(ANN, it.corpses.insert({}).bag, 'all', ALL).alone(),
  burn: (it) => it.goods.take(ANN, 'all', ALL),
  rob: (it) => it.goods.move(ANN, BOB, 'all', ALL),
  fine: (it) => it.goods.take(ANN, { gold: 1 }, ALL),
  botch(it) {
    it.goods.take(ANN, 'all', ALL);
    it.goods.take(ANN, { gold: 1 });
  },
});
const arena = feature('linearizable', { goods, urns: table({ id: t.id, bag: goods.bag(2) }) }).commands({
  kill: (it) => void it.goods.move(ANN, it.urns.insert({}).bag, 'all', ALL),
});
const file = world({ field, arena }, { stock: [], newPlayers: { gold: 10, items: ['gem', 'badge'] } });

/** Bob ends Ann while her cost is reserved. Returns the gold, items and stacks of both, and the filled bags' gold. */
function race(costly: string, death: string, shards: number): string {
  const logs = new LinkedHomes(file, shards);
  const { region, hub } = logs;
  for (const player of [ANN, BOB]) logs.enter(player, logs.shards[player] ?? hub);
  logs.ask(ANN, `field.${costly}`, {}, region);
  if (death !== 'kill') logs.ask(BOB, `field.${death}`, null, region);
  logs.send(region.number, hub.number);
  logs.stopped = new Set([region]);
  logs.pass(500);
  if (death === 'kill') logs.play(BOB, 'arena.kill', null, hub);
  logs.stopped.clear();
  logs.pass(2_000);
  assert.deepEqual(logs.faults, []);
  const held = [ANN, BOB].map((player) => logs.goodsOf(player));
  const bags = hub.query(0, 'holdings.bags', { after: 0 }).value as { gold: number; used: number }[];
  return [
    ...held.map(({ gold, goldLocked, items, stacks }) => `${gold + goldLocked} ${items.length} ${stacks.length}`),
    ...bags.map(({ gold, used }) => `bag ${gold} ${used}`),
  ].join(', ');
}

for (const shards of [1, 3]) {
  test(`a refund follows the goods of its dead player, and untradeable goods stay, in ${shards} logs`, () => {
    assert.equal(race('stall', 'bury', shards), '0 0 1, 10 1 1, bag 10 1');
    assert.equal(race('overfill', 'kill', shards), '0 0 1, 10 1 1, bag 10 1');
    assert.equal(race('stall', 'burn', shards), '0 0 0, 10 1 1');
  });
}

test("a refund overfills the robber's bag, and a cost that is paid reaches no corpse", () => {
  assert.equal(race('stall', 'rob', 1), '0 0 1, 20 2 1');
  assert.equal(race('build', 'bury', 1), '0 0 0, 10 1 1, bag 1 0');
});

test('a fine or a refused death forfeits no cost', () => {
  assert.equal(race('stall', 'fine', 1), '9 1 1, 10 1 1');
  assert.equal(race('stall', 'botch', 1), '10 1 1, 10 1 1');
});
