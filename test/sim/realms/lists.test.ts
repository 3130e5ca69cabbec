// Players meet the lists of their realm through real gateways.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { playTwin } from '../../../src/sim/simulate/twin-play.ts';
import { RealmLists } from '../../../src/authoring/homes/realm-lists.ts';
import type { Residents } from '../../../src/world/partitions/slot-part.ts';
import type { DrawDeed } from '../../../src/world/test-players/deed.ts';
import { rejected } from '../../../src/base/errors.ts';
import { encodeReply } from '../../../src/wire/calls/command.ts';
import { LATER } from '../../../src/wire/economy/journeys.ts';
import { HomeLog } from '../../../src/world/homes/home-log.ts';
import { market } from '../../support/realm-market.ts';

const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const OPTIONS = { topology: 'small', stock: [], newPlayers: { gold: 100 } } as const;
const game = world({ market, field }, OPTIONS);
const BAN = { reason: 'Cheating.', note: '', report: null, by: 'mia', forMs: 60_000 };

for (const [shape, options] of Object.entries({ founded: { realms: ['eu', 'asia'] }, grown: {} })) {
  test(`live lists of a ${shape} world follow sales, a cut, a journey and a ban`, async () => {
    const played = await simulate(game, { ...options, pingMs: 150 });
    await played.addRealm('asia');
    const ann = await played.player('ann', 'eu');
    const [bao, chen] = [await played.player('bao', 'asia'), await played.player('chen', 'asia')];
    const [a, b, c] = [ann.session.player, bao.session.player, chen.session.player];
    const shown: unknown[] = [];
    for (const [at, player] of [ann, bao, chen].entries()) {
      player.market.sellers.watch((sellers) => (shown[at] = sellers));
      await player.market.open({ price: at + 1 }).orThrow();
    }
    const mustShow = async (...lists: readonly (readonly number[])[]) => {
      await played.pass('5 s');
      assert.deepEqual(shown, lists);
    };
    await ann.market.bid({ seller: b }).orThrow();
    await mustShow([a], [b, c], [b, c]);
    // The hub deletes this row while it has the slot.
    await bao.market.close().orThrow();
    await mustShow([a], [c], [c]);

    played.cut('asia');
    await bao.market.bid({ seller: c }).orThrow();
    await chen.market.close().orThrow();
    await bao.market.open({ price: 2 }).orThrow();
    await mustShow([a], [b], [b]);
    await played.heal();

    await bao.session.travel('eu').orThrow();
    await mustShow([a, b], [a, b], []);
    await chen.market.open({ price: 3 }).orThrow();
    const dan = await played.player('dan', 'asia');
    await played.call('moderation.ban', { player: c, ...BAN }).orThrow();
    // A long span is skipped, and the gateway would report the banned player's leaving only afterwards.
    for (let left = 8; left > 0; left--) await played.pass('1 s');
    assert.deepEqual(await dan.market.notes().orThrow(), ['left 1']);
    await played.pass('55 s');
    assert.deepEqual(await dan.market.notes().orThrow(), ['active 1']);
    played.check();
  });
}

test('a world with perRealm refuses shards whose players its lists would miss', async () => {
  const advice = /has perRealm, so its lists would miss the players in economy-2.*realm add.*shard drain economy-2/;
  await assert.rejects(simulate(game, { shards: 2 }), advice);
  const played = await simulate(world({ field }, OPTIONS), { shards: 2 });
  await assert.rejects(played.publish(game), advice);
  await played.drainShard('economy-2');
  await played.publish(game);
  await assert.rejects(played.drainShard('economy-2', { cancel: true }), advice);
  await assert.rejects(played.addShard({ name: 'economy-3' }), /would miss the players in economy-3/);
});

const nextAction: DrawDeed = (random, player, { players }) => {
  const other = random.pick(players) ?? player;
  const [price, seller] = [{ price: random.integer(1, 9) }, { seller: other }];
  const calls = {
    open: price,
    bid: seller,
    priceOf: seller,
    poke: { player: other },
    close: null,
    sellers: null,
    check: null,
  };
  const [call, args] = random.pick(Object.entries(calls)) ?? [];
  return { call: `market.${call}`, args };
};

test('the twin test agrees on lists, bids and sales in two realms', async () => {
  for (const seed of [13, 2]) {
    const { difference, rules } = await playTwin({ features: game, nextAction, seed, zones: 0 });
    assert.deepEqual({ seed, difference }, { seed, difference: null });
    for (const call of ['bid', 'close', 'sellers'])
      assert.ok(
        rules.some(({ rule, succeeded }) => rule === `market.${call}` && succeeded > 0),
        call,
      );
  }
});

test('the twin test finds a home that leaves a resident out of its lists', async ({ mock }) => {
  const { rowsOf } = RealmLists.prototype;
  mock.method(RealmLists.prototype, 'rowsOf', function (this: RealmLists, residents: Residents) {
    // Only a shard watches its owned tables.
    const guests: Residents['guests'] = (table) => (table.onUse === undefined ? residents.guests(table) : [1]);
    return rowsOf.call(this, { ...residents, guests });
  });
  const { difference } = await playTwin({ features: game, nextAction, seed: 1, zones: 0, calls: 100 });
  assert.match(difference?.rule ?? '', /^market/);
});

test('the twin test lets a list pass a due timer, but no read by key', async ({ mock }) => {
  const played = await simulate(game, { realms: ['eu', 'asia'], zones: 0, twin: { accept: ['market.priceOf'] } });
  const [bao, chen] = [await played.player('bao', 'asia'), await played.player('chen', 'asia')];
  await bao.market.open({ price: 1 }).orThrow();
  await bao.market.check().orThrow();
  const dueMs = (await bao.market.mine().orThrow())?.checkAt ?? 0;
  mock.method(HomeLog.prototype, 'isPaused', function (this: HomeLog, { name }: { name: string }) {
    return name === 'market' && this.shard.nowMs >= dueMs && this.shard.nowMs < dueMs + 2_000;
  });
  await played.pass('2 s');
  assert.equal(await chen.market.cheapest().orThrow(), 1);
  await chen.market.priceOf({ seller: bao.session.player }).orThrow();
  await played.pass('2 s');
  await chen.market.cheapest().orThrow();
  assert.partialDeepStrictEqual(await played.twin(), {
    difference: null,
    accepted: [{ rule: 'market.priceOf', kind: 'order' }],
  });
});

test("the twin test finds a traveller's call that no log answers", async ({ mock }) => {
  const firstHomes = new Map<number, number>();
  const { answer } = HomeLog.prototype;
  mock.method(HomeLog.prototype, 'answer', function (this: HomeLog, ...[asked, command]: Parameters<typeof answer>) {
    const [{ player, call }, { number }] = [command, this.shard];
    if (call === 'market.close' && !firstHomes.has(player)) firstHomes.set(player, number);
    if (call !== 'market.close' || firstHomes.get(player) === number) return answer.call(this, asked, command);
    return encodeReply({ ...rejected(LATER, '$homes'), order: this.shard.step.index });
  });
  const closing: DrawDeed = () => ({ call: 'market.close', args: null });
  const { difference } = await playTwin({ features: game, nextAction: closing, seed: 1, zones: 0, calls: 30 });
  assert.equal(difference?.divided, 'no answer');
});
