// A stunned player gets away by no rule of their own, and loses no move that they have paid for.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const pit = { rows: ['....'], objects: [{ type: 'spawn', x: 1.5, y: 0.5 }] };
const goods = holdings.with({ kinds: [{ kind: 'rune', stack: 9 }] });
const STUN = { times: 0, forMs: 10_000 };

const ferry = feature('linearizable', { goods, booked: event({ player: t.player, fare: t.int }) })
  .requests({ pay: takes({}, (it) => (it.goods.spend(it.player, 10) ? reject('poor') : undefined)) })
  .commands({
    book: takes({ fare: t.int }, ({ send, player }, { fare }) => send('booked', { player, fare }, { player })),
  });

const duel = feature('regional', {
  maps: tilemaps({ pit, moor: pit, jail: pit, vault: pit }, { start: 'pit', instanced: ['vault'] }),
  goods,
  recalls: table({ player: t.player.key, at: t.time, fare: t.int }),
  hawks: table({ id: t.id, place: t.place, prey: t.player, turnsAt: t.time.optional }),
})
  .commands({
    stun: takes({ foe: t.player }, ({ maps }, { foe }) => maps.boost(foe, STUN)),
    free: takes({ foe: t.player }, ({ maps }, { foe }) => maps.boost(foe, { times: 1, forMs: 0 })),
    jail: takes({ foe: t.player }, ({ maps, move }, { foe }) => move(foe, maps.get('jail').spawn)),
    ask: ({ ask }) => ask(ferry, 'pay', {}),
    order: ({ goods, player }) => goods.take(player, { gold: 10 }).reportTo('paid', { player }),
    recall: takes(
      { fare: t.int },
      ({ recalls, player, now }, { fare }) => void recalls.put({ player, fare, at: now + 500 }),
    ),
    hunt: takes({ foe: t.player }, ({ hawks, maps, now }, { foe }) => {
      hawks.insert({ place: maps.get('pit').spawn, prey: foe, turnsAt: now });
    }),
    surrender({ maps, move, goods, player }) {
      maps.boost(player, STUN);
      move(player, maps.get('jail').spawn);
      return goods.take(player, { gold: 10 });
    },
    descend: ({ maps, move, player }) => move(player, maps.open('vault')?.spawn ?? maps.get('pit').spawn),
    leave: takes({ inMs: t.int }, ({ maps, player }, { inMs }) => maps.close(maps.of(player), { inMs })),
    faint({ maps, move, player }) {
      maps.boost(player, STUN);
      move(player, maps.get('moor').spawn);
    },
  })
  .queries({ map: ({ maps, player }) => maps.of(player).name })
  .replied(ferry, 'pay', ({ maps, move, player }) => {
    if (maps.of(player).isInstance) maps.close(maps.of(player));
    else move(player, maps.get('moor').spawn);
  })
  .reported('paid', { player: t.player }, ({ maps, move }, _, { player }) => move(player, maps.get('moor').spawn))
  .on(ferry, 'booked', ({ maps, move, goods }, { player, fare }) => {
    move(player, maps.get('moor').spawn);
    if (fare > 0) goods.take(player, { gold: fare });
  })
  .at('recalls.at', ({ maps, move, recalls, goods }, { player, fare }) => {
    recalls.delete(player);
    move(player, maps.get('moor').spawn);
    if (fare > 0) goods.take(player, { gold: fare });
  })
  .at(
    'hawks.turnsAt',
    ({ maps, move, hawks }, { id, prey }) => {
      hawks.delete(id);
      move(prey, maps.get('moor').spawn);
    },
    { sees: 10 },
  );

async function begin() {
  const game = await simulate(world({ ferry, duel }, { topology: 'small', newPlayers: { gold: 100 } }));
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter();
  const mapAfter = async (seconds: number) => {
    await game.pass(`${seconds} s`);
    const name = await bob.duel.map().orThrow();
    assert.equal(bob.position.map?.name, name);
    return name;
  };
  return { game, ann, bob, foe: { foe: bob.session.player }, mapAfter };
}

test('a move by a reply, a report, a timer or an event waits for the end of the stun, also if it costs gold', async () => {
  const { game, ann, bob, foe, mapAfter } = await begin();
  const others = [0, 1].flatMap((fare) => [() => bob.duel.recall({ fare }), () => bob.ferry.book({ fare })]);
  for (const flee of [() => bob.duel.ask(), () => bob.duel.order(), ...others]) {
    await ann.duel.jail(foe).orThrow();
    await ann.duel.stun(foe).orThrow();
    assert.equal((await flee()).kind, 'done');
    assert.deepEqual([await mapAfter(8), await mapAfter(3)], ['jail', 'moor']);
  }
  assert.equal((await bob.holdings.mine().orThrow()).gold, 78);
  game.check();
});

test('a waiting move survives a split and a failover, and happens when a rule ends the stun', async () => {
  const { game, ann, bob, foe, mapAfter } = await begin();
  await ann.duel.stun(foe).orThrow();
  await bob.duel.ask().orThrow();
  const splitting = game.split('eu', { map: 'pit' });
  for (let stuns = 0; stuns < 3; stuns++) await ann.duel.stun(foe).orThrow();
  await splitting;
  await ann.duel.stun(foe).orThrow();
  game.kill('primary of eu');
  assert.equal(await mapAfter(5), 'pit');
  await ann.duel.free(foe).orThrow();
  assert.equal(await mapAfter(3), 'moor');
  game.check();
});

test('a jailer overrides a waiting move, and a rule may move the player whom it has just stunned', async () => {
  const { ann, bob, foe, mapAfter } = await begin();
  await ann.duel.stun(foe).orThrow();
  await bob.duel.ask().orThrow();
  await ann.duel.jail(foe).orThrow();
  assert.equal(await mapAfter(11), 'jail');
  await bob.duel.faint().orThrow();
  assert.equal(await mapAfter(1), 'moor');
  assert.partialDeepStrictEqual(await bob.duel.faint(), { reason: 'stunned' });
});

test('a creature carries its stunned prey off at once', async () => {
  const { ann, foe, mapAfter } = await begin();
  await ann.duel.stun(foe).orThrow();
  await ann.duel.hunt(foe).orThrow();
  assert.equal(await mapAfter(2), 'moor');
});

test('a command that costs gold may stun its player, and then move them', async () => {
  const { bob, mapAfter } = await begin();
  await bob.duel.surrender().orThrow();
  assert.equal(await mapAfter(1), 'jail');
});

test("a stunned player can't close their instance before the stun ends", async () => {
  const { ann, bob, foe, mapAfter } = await begin();
  await bob.duel.descend().orThrow();
  await ann.duel.stun(foe).orThrow();
  for (const inMs of [0, 100]) assert.partialDeepStrictEqual(await bob.duel.leave({ inMs }), { reason: 'stunned' });
  await bob.duel.leave({ inMs: 60_000 }).orThrow();
  await bob.duel.ask().orThrow();
  assert.deepEqual([await mapAfter(8), await mapAfter(3)], ['vault', 'pit']);
});
