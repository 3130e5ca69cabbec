// A guild owns bags in the economy and in regions. When it ends, its last leader gets them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, mirror, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { guilds } from 'bluemarble/stock';
import { type Game, simulate } from 'bluemarble/test';
import treasuries from '../../examples/treasuries.ts';
import { untilNight } from '../support/nightly.ts';

const goods = holdings.with({ kinds: [{ kind: 'ore', stack: 10 }], bag: 2 });
const clans = mirror(guilds);
const options = { topology: 'small', stock: [guilds] } as const;
const maps = tilemaps(
  { yard: { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } },
  { start: 'yard', realms: true },
);

const bankWith = (bag: ReturnType<typeof goods.bag>) =>
  feature('linearizable', { goods, clans, vaults: table({ guild: t.int.key, bag }) })
    .commands({
      fill({ goods, clans, vaults, player }) {
        const guild = clans.of(player)?.guild;
        return guild === undefined ? reject('no-guild') : goods.give(vaults.put({ guild }).bag, 'ore', { count: 30 });
      },
      eat: ({ goods, player }) => goods.take(player, 'all'),
    })
    .queries({
      clan: takes({ of: t.player }, ({ clans }, { of }) => clans.of(of)),
      has: takes({ guild: t.int }, ({ vaults }, { guild }) => vaults.get(guild) !== undefined),
    });
const bank = bankWith(goods.bag(9, { guild: 'guild' }));

const box = { id: t.id, place: t.place, keeper: t.player, bag: goods.bag(9, { guild: 'clan', heir: 'keeper' }) };
const camp = feature('regional', {
  maps,
  goods,
  clans,
  chests: table({ ...box, clan: t.int.optional }),
  halls: table({ ...box, clan: t.int }),
})
  .commands({
    build: takes({ clan: t.int }, ({ goods, chests, halls, player: keeper, standsAt: place }, { clan }) => {
      if (!place) return reject('nowhere');
      const [chest, hall] = [chests.insert({ place, keeper, clan }), halls.insert({ place, keeper, clan })];
      goods.earn(chest.bag, 5);
      goods.earn(hall.bag, 7);
      return { chest: chest.id, hall: hall.id };
    }),
  })
  .queries({
    chest: takes({ chest: t.int }, ({ goods, chests }, { chest }) => {
      const { clan, keeper, bag } = chests.get(chest) ?? assert.fail();
      return { clan, keeper, gold: goods.of(bag)?.gold };
    }),
    hasHall: takes({ hall: t.int }, ({ halls }, { hall }) => halls.get(hall) !== undefined),
  });
const game = world({ bank, camp }, options);

async function founded(played: Game<typeof game>, realm?: string) {
  const [ann, bob] = [await played.player('ann'), await played.player('bob', realm)];
  const { guild } = await ann.guilds.found({ name: 'Otters' }).orThrow();
  await ann.guilds.invite({ player: bob.session.player }).orThrow();
  await bob.guilds.accept({ guild }).orThrow();
  await played.pass('1 s');
  return { ann, bob, guild };
}

for (const how of [{}, { shards: 3, twin: true }]) {
  test(
    `the economy reads guilds, and a full leader gets the vault bit by bit: ${JSON.stringify(how)}`,
    { skip: 'twin' in how && untilNight },
    () =>
      simulate(game, how, async (played) => {
        const { ann, bob, guild } = await founded(played);
        const clanOfBob = () => ann.bank.clan({ of: bob.session.player }).orThrow();
        const ore = async () => (await ann.holdings.mine().orThrow()).stacks[0]?.count;
        assert.deepEqual(await clanOfBob(), { guild, name: 'Otters', rank: 'member' });
        await bob.bank.fill().orThrow();
        await ann.guilds.disband().orThrow();
        played.kill('leader of economy');
        await played.heal();
        await played.pass('3 s');
        assert.deepEqual([await clanOfBob(), await ore(), await ann.bank.has({ guild }).orThrow()], [null, 20, true]);
        await ann.bank.eat().orThrow();
        await played.pass('10 s');
        assert.deepEqual([await ore(), await ann.bank.has({ guild }).orThrow()], [10, false]);
      }),
  );
}

for (const how of ['zones', 'twin', 'realms'] as const) {
  test(
    `a chest passes to the last leader, and so do the goods of a hall, even if built late, in ${how}`,
    { skip: how !== 'zones' && untilNight },
    () =>
      simulate(game, how === 'realms' ? { realms: ['eu', 'asia'] } : { twin: how === 'twin' }, async (played) => {
        const { ann, bob, guild } = await founded(played, how === 'realms' ? 'asia' : undefined);
        bob.position.enter();
        const early = await bob.camp.build({ clan: guild }).orThrow();
        if (how === 'zones') await played.split('eu', { map: 'yard' });
        await ann.guilds.disband().orThrow();
        await played.pass('2 s');
        const late = await bob.camp.build({ clan: guild }).orThrow();
        await played.pass('8 s');
        for (const { chest, hall } of [early, late]) {
          const seen = await bob.camp.chest({ chest }).orThrow();
          assert.deepEqual(seen, { clan: null, keeper: ann.session.player, gold: 5 });
          assert.equal(await bob.camp.hasHall({ hall }).orThrow(), false);
        }
        assert.equal((await ann.holdings.mine().orThrow()).gold, 14);
      }),
  );
}

test(
  'a publish that adds the mirror or the option, also after a rollback, reaches earlier members and rows',
  { skip: untilNight },
  () =>
    simulate(world({ camp }, options) as unknown as typeof game, {}, async (played) => {
      const { ann, bob, guild } = await founded(played);
      await played.publish(world({ bank: bankWith(goods.bag(9, { guild: null })), camp }, options));
      await played.pass('2 s');
      await bob.bank.fill().orThrow();
      await played.publish(game);
      await played.publish(world({ bank: bankWith(goods.bag(9, { guild: null })), camp }, options));
      await played.publish(game);
      await ann.guilds.kick({ player: bob.session.player }).orThrow();
      await ann.guilds.disband().orThrow();
      await played.pass('25 h');
      assert.equal((await ann.holdings.mine().orThrow()).stacks[0]?.count, 20, `the vault of guild ${guild}`);
      await played.publish(
        world(
          { bank: feature('linearizable', { goods, vaults: table({ guild: t.int.key, bag: goods.bag(9) }) }), camp },
          options,
        ),
      );
    }),
);

test("the manual's treasury takes gifts only from members", () =>
  simulate(treasuries, {}, async (played) => {
    const ann = await played.player('ann');
    assert.partialDeepStrictEqual(await ann.hall.donate({ items: [] }), { reason: 'no-guild' });
    await ann.guilds.found({ name: 'Otters' }).orThrow();
    await played.pass('1 s');
    await ann.hall.donate({ items: [] }).orThrow();
  }));

test("a file is refused if a guild's bag could not pass on", () => {
  const bag = goods.bag(9, { guild: 'clan' });
  const faults = [
    [bankWith(goods.bag(9)), /when its guild disbands: add the option guild: 'guild'/],
    [feature('linearizable', { goods, clans, all: table({ clan: t.player.key, bag }) }), /name a t.int column/],
    [feature('linearizable', { goods, all: table({ clan: t.int.key, bag }) }), /add clans: mirror\(guilds\)/],
    [feature('linearizable', { goods, clans, all: table({ clan: t.int.key, bag, other: goods.bag(1) }) }), /all bags/],
    [feature('regional', { goods, clans, all: table({ clan: t.int.key, bag }) }), /heir: 'keeper'/],
  ] as const;
  for (const [faulty, message] of faults) assert.throws(() => world({ faulty }, options), message);
});
