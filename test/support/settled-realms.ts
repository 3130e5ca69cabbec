// A game with realms in which players leave things behind: chests with goods, signs, walls, and mines that pay by the second.
import { feature, holdings, layer, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const field = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ town: field, hills: field }, { start: 'town', realms: true });
const goods = holdings.with({ kinds: [{ kind: 'ore', stack: 1_000 }] });
const owned = { id: t.id, place: t.place.seen, owner: t.player };

const camp = feature('regional', {
  maps,
  goods,
  land: layer({ isWall: t.flag.default(false).seen }, { on: ['town'] }),
  chests: table({ ...owned, bag: goods.bag(4, { heir: 'owner' }) }).zonedBy('place'),
  signs: table({ ...owned, words: t.text(40).personal }).zonedBy('place'),
  mines: table({ ...owned, paysAt: t.time }).zonedBy('place'),
  moles: table({ ...owned, turnsAt: t.time }).zonedBy('place'),
})
  .commands({
    settle({ chests, signs, land, standsAt: place, player: owner }) {
      if (!place) return reject('away');
      for (const x of [2, 3]) land.set({ x, y: 1, map: 'town' }, { isWall: true });
      signs.insert({ place, owner, words: 'my own words' });
      return chests.insert({ place, owner }).id;
    },
    store: takes({ id: t.int, gold: t.int }, (call, { id, gold }) => {
      const chest = call.chests.get(id);
      return chest ? call.goods.move(call.player, chest.bag, { gold }) : reject('no-chest');
    }),
    loot: (call) => call.goods.earn(call.player, 1),
    dig({ mines, moles, standsAt: place, player: owner, now }) {
      if (!place) return reject('away');
      moles.insert({ place, owner, turnsAt: now + 1_000 });
      return mines.insert({ place, owner, paysAt: now + 1_000 }).id;
    },
    wander: (call) => void call.move(call.player, call.maps.get('hills').placeOf({ x: 0.5, y: 0.5 })),
  })
  .at('mines.paysAt', (call, { id, owner }) => {
    call.mines.update(id, { paysAt: call.now + 1_000 });
    call.goods.give(owner, 'ore');
  })
  .at(
    'moles.turnsAt',
    (call, { id, owner }) => {
      call.moles.update(id, { turnsAt: call.now + 1_000 });
      call.goods.give(owner, 'ore');
    },
    { sees: 5 },
  );

const purse = feature('linearizable', { goods }).queries({
  mine(call) {
    const { gold = 0, stacks } = call.goods.of(call.player) ?? {};
    return { gold, ore: stacks?.['ore'] ?? 0 };
  },
});

export default world({ camp, purse }, { topology: 'small', stock: [], newPlayers: { gold: 100 } });
