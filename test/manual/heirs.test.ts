// The manual's bags with an owner or an heir.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, playerStatus, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const goods = holdings.with({ kinds: [{ kind: 'medal' }], untradeable: ['medal'] });
const OPTIONS = { stock: [], newPlayers: { gold: 100, items: ['medal'] } } as const;
const room = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const bank = feature('linearizable', {
  goods,
  status: playerStatus,
  vaults: table({ player: t.player.key, bag: goods.bag(24, { owner: 'player' }) }),
})
  .changed('status', ({ goods, vaults, status, player, now }) => {
    const vault = vaults.get(player);
    if (!vault || status.of(player, now) !== 'erased') return;
    goods.take(vault.bag, 'all');
    vaults.delete(player);
  })
  .commands({ store: ({ goods, vaults, player }) => void goods.move(player, vaults.put({ player }).bag, 'all') });

const crypt = feature('regional', {
  goods,
  maps: tilemaps({ yard: room, crypt: room }, { start: 'yard', instanced: ['crypt'] }),
  corpses: table({ id: t.id, place: t.place, owner: t.player, bag: goods.bag(24, { heir: 'owner' }) }),
  treasures: table({ id: t.id, place: t.place, bag: goods.bag(8, { heir: null }) }),
})
  .commands({
    slay: takes({ victim: t.player }, ({ goods, maps, corpses, treasures }, { victim }) => {
      const place = maps.open('crypt', { lastsMs: 3_000 })?.spawn;
      if (!place) return reject('no-room');
      goods.earn(treasures.insert({ place }).bag, 7);
      const corpse = corpses.insert({ place, owner: victim });
      goods.move(victim, corpse.bag, 'all').alone().reportTo('died', { victim });
      return corpse.id;
    }),
  })
  .reported('died', { victim: t.player }, () => {});

test("a closed dungeon returns a corpse's gold, and an erasure empties the vault", () =>
  simulate(world({ bank, crypt }, OPTIONS), {}, async (game) => {
    const ann = await game.player('ann');
    const { player } = ann.session;
    const goldInBagsAfter = async (span: '1 s' | '5 s') => {
      await game.pass(span);
      const bags = (await game.call('holdings.bags', {}).orThrow()) as { gold: number }[];
      return bags.map(({ gold }) => gold).sort((one, other) => one - other);
    };
    await ann.position.enter();
    await ann.crypt.slay({ victim: player }).orThrow();
    assert.deepEqual([await goldInBagsAfter('1 s'), await goldInBagsAfter('5 s')], [[7, 100], []]);
    await ann.bank.store().orThrow();
    assert.deepEqual(await goldInBagsAfter('1 s'), [100]);
    await game.call('erasures.erase', { player, by: 'mia', days: 0 }).orThrow();
    assert.deepEqual(await goldInBagsAfter('5 s'), []);
  }));
