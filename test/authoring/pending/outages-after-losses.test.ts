// After a loss, an unpaid row stays locked while its outcome waits in any log. It unlocks once no log has the outcome.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { REVISE } from '../../../src/world/core/revision.ts';
import { LinkedHomes, type WatchedLog } from '../../support/linked-homes.ts';
import { untilNight } from '../../support/nightly.ts';

const goods = holdings.with({ kinds: [{ kind: 'deed' }] });
const maps = tilemaps(
  { town: { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } },
  { start: 'town', realms: true },
);
const land = feature('regional', { goods, maps, houses: table({ plot: t.int.key }) }).commands({
  buy: takes({ payer: t.player }, ({ houses, goods }, { payer }) => {
    houses.insert({ plot: 1 });
    return goods.take(payer, { gold: 1_000 });
  }),
  sell: ({ houses, goods, player }) => (houses.delete(1) ? goods.earn(player, 1_000) : reject('no-house')),
});

const reasonOf = (outcome: { kind: string; reason?: string }): string => outcome.reason ?? outcome.kind;

test(
  "nobody sells an unpaid house after a loss, while a cut realm's order waits for the hub",
  { skip: untilNight },
  async () => {
    const own = world({ land }, { stock: [], newPlayers: { gold: 100 } });
    const game = await simulate(own, { seed: 1, realms: ['eu', 'asia'] });
    const ann = await game.player('ann', 'eu');
    const [bao, cho] = [await game.player('bao', 'asia'), await game.player('cho', 'asia')];
    game.cut('asia');
    assert.equal((await bao.land.buy({ payer: ann.session.player })).kind, 'uncertain');
    await game.call('$orders.wentBack', null, 'asia').orThrow();
    await game.pass('11 min');
    assert.notEqual((await cho.land.sell()).kind, 'done');
    await game.heal();
    await game.pass('30 s');
    assert.equal(reasonOf(await cho.land.sell()), 'no-house');
    assert.equal((await cho.holdings.mine().orThrow()).gold, 100);
  },
);

const [ANN, CID] = [1, 2];
const MINUTE_MS = 60_000;
const shop = feature('linearizable', { goods }).requests({
  pay: takes({}, () => reject('sold-out'), { spends: () => ({ gold: 1 }) }),
});
const estate = feature('regional', { goods, houses: table({ plot: t.int.key }) }).commands({
  order: ({ houses, goods }) => (houses.insert({ plot: 1 }), goods.take(CID as never, { gold: 1_000 })),
  request: ({ houses, ask }) => (houses.insert({ plot: 1 }), ask(shop, 'pay', {})),
});

/** Ann lives in the second shard, and Cid in the third. */
class Town extends LinkedHomes {
  constructor(options: ConstructorParameters<typeof LinkedHomes>[2]) {
    super(world({ shop, estate }, { stock: [], newPlayers: { gold: 100 } }), 3, options);
    for (const log of this.logs) log.apply(REVISE);
    if (options?.isOlder !== true) this.teachRoutes();
    for (const player of [ANN, CID]) {
      this.enter(player, this.shards[player === CID ? 2 : 1]);
      // Older shards open holdings in the hub.
      if (options?.isOlder === true) this.play(player, 'holdings.open', null, this.hub);
    }
  }

  acceptLoss(): void {
    for (const call of ['$orders.wentBack', '$replies.restored']) this.region.serve(call, null);
  }

  /** Lets several probes start and end, and then returns the state of the house. */
  houseLater(...away: readonly WatchedLog[]): string {
    this.stopped = new Set(away);
    for (let probes = 0; probes < 3; probes++) {
      this.wait(10 * MINUTE_MS);
      this.pass(70_000);
    }
    assert.deepEqual(this.faults, []);
    const { houses } = this.region.stateOf('estate').reading;
    const isLocked = ['$orders', '$replies'].some((name) => this.region.stateOf(name).pending.hasLocks);
    return isLocked ? 'locked' : houses.get(1) === undefined ? 'gone' : 'stays';
  }
}

for (const [where, options, away] of [
  ["in the hub for a player's shard", {}, 2],
  ["in a realm's shard for the hub", { isRealm: true }, 0],
  ["in the hub for another realm's shard", { isRealm: true }, 2],
] as const)
  test(`a loss ends no lock whose order waits ${where}`, () => {
    const town = new Town(options);
    town.stopped.add(town.shards[away]);
    town.play(ANN, 'estate.order', null, town.region);
    town.acceptLoss();
    assert.deepEqual([town.houseLater(town.shards[away]), town.houseLater()], ['locked', 'gone']);
  });

for (const options of [{}, { isRealm: true }, { isOlder: true }]) {
  /** Takes a request to the first shard beyond the hub, and returns that shard. */
  const leave = (town: Town): WatchedLog => {
    town.pass(61_000);
    town.ask(ANN, 'estate.request', null, town.region);
    const first = town.shards.find(({ number }) => town.pending(town.region.number, number)) ?? assert.fail();
    town.send(town.region.number, first.number);
    if (first === town.hub) town.send(first.number, town.shards[1].number);
    return first === town.hub ? town.shards[1] : first;
  };

  test(`a loss ends no lock whose request a shard has taken before its outage, with ${JSON.stringify(options)}`, () => {
    const town = new Town(options);
    const shard = leave(town);
    town.acceptLoss();
    assert.deepEqual([town.houseLater(shard), town.houseLater()], ['locked', 'gone']);
  });

  for (const work of ['order', 'request'])
    test(`a lock ends if the economy has lost its ${work}, with ${JSON.stringify(options)}`, () => {
      const town = new Town(options);
      const from = town.region.number;
      town.ask(ANN, `estate.${work}`, null, town.region);
      for (const { number: to } of town.shards) {
        const upTo = town.pending(from, to)?.events.at(-1)?.number;
        if (upTo !== undefined) town.acknowledge(from, to, { upTo });
      }
      assert.equal(town.houseLater(), 'locked');
      town.acceptLoss();
      assert.equal(town.houseLater(), 'stays');
    });
}
