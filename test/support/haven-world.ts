// A small sandbox with chests, corpses, costs and a bank, for the tests of bags in realms.
import { event, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { mail } from 'bluemarble/stock';

const goods = holdings.with({ kinds: [{ kind: 'axe' }, { kind: 'wood', stack: 50 }], bag: 8 });
const load = { id: t.int, gold: t.int };

const parts = feature('regional', {
  goods,
  chests: table({ id: t.id, place: t.place, owner: t.player.optional, bag: goods.bag(16, { heir: 'owner' }) }),
  banked: event({ player: t.player, bag: goods.bag(16) }),
});

const haven = parts
  .commands({
    build: takes(
      { place: t.place, isAllowed: t.flag },
      ({ chests, player }, { place, isAllowed }) =>
        isAllowed ? chests.insert({ place, owner: player }).id : reject('forbidden'),
      { costs: () => ({ gold: 1, stacks: { wood: 2 } }) },
    ),
    hide: takes({ place: t.place, owner: t.player.optional, axes: t.int }, (it, { axes, ...row }) => {
      const { id, bag } = it.chests.insert(row);
      it.goods.give(bag, 'axe', { count: axes });
      return id;
    }),
    chop: (it) => it.goods.give(it.player, 'wood', { count: 10 }),
    burn: takes({ isAllowed: t.flag }, (_, { isAllowed }) => (isAllowed ? null : reject('forbidden')), {
      costs: () => ({ stacks: { axe: 1 } }),
    }),
    put: takes(load, (it, { id, gold }) => {
      const chest = it.chests.get(id);
      return chest ? it.goods.move(it.player, chest.bag, { gold }) : reject('no-chest');
    }),
    pay: takes({ ...load, to: t.player }, (it, { id, gold, to }) => {
      const chest = it.chests.get(id);
      return chest ? it.goods.move(chest.bag, to, { gold }) : reject('no-chest');
    }),
    slay: takes({ place: t.place, victim: t.player }, (it, { place, victim }) => {
      const { id, bag } = it.chests.insert({ place, owner: victim });
      it.goods.move(victim, bag, 'all', { endOffers: 'all' }).alone();
      return id;
    }),
    bank: takes({ id: t.int }, ({ chests, send, player }, { id }) => {
      const chest = chests.get(id);
      return chest ? void send('banked', { player, bag: chest.bag }) : reject('no-chest');
    }),
  })
  .queries({
    look: takes({ id: t.int }, (it, { id }) => {
      const chest = it.chests.get(id);
      const held = chest && it.goods.of(chest.bag);
      if (!chest || !held) return reject('no-chest');
      return { gold: held.gold, axes: held.items.length, wood: held.stacks['wood'] ?? 0 };
    }),
  });

const bank = feature('linearizable', { goods, vaults: table({ player: t.player.key, bag: goods.bag(24) }) })
  .on(parts, 'banked', (it, { player, bag }) => void it.goods.try.move(bag, it.vaults.put({ player }).bag, 'all'))
  .commandsBy('operator', { stock: takes({ bag: t.text(30) }, (it, { bag }) => it.goods.give(bag as never, 'axe')) })
  .commands({ withdraw: (it) => void it.goods.try.move(it.vaults.put({ player: it.player }).bag, it.player, 'all') });

const town = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) }).queries({
  spawn: ({ maps }) => maps.get('town').spawn,
});

const options = { topology: 'small', stock: [mail], newPlayers: { gold: 100, items: ['axe'] } } as const;
export const havenWorld = world({ haven, bank }, options);
export const havenOnMaps = world({ haven, bank, land }, options);
export const emptyHaven = world({ bank: feature('linearizable', { goods }) }, options);
