// A small sandbox with chests, corpses and costs, for the tests of goods in regions.
import { call } from '../../src/authoring/builder/call.ts';
import { feature, holdings, reject, t, table } from '../../src/authoring/index.ts';
import { takes } from '../../src/authoring/builder/takes.ts';
import { world } from '../../src/authoring/world.ts';

export const wares = holdings.with({
  kinds: [{ kind: 'axe' }, { kind: 'wood', stack: 50 }],
  props: { rune: t.text(16).kept },
  bag: 40,
});
export const ROT_MS = 5_000;
const named = { id: t.int };

export const campOf = (price = 5) =>
  feature('regional', {
    goods: wares,
    chests: table({ id: t.id, place: t.place, rotsAt: t.time.optional, level: t.int.default(0), bag: wares.bag(48) }),
    packs: table({ player: t.player.key, refused: t.counter, bag: wares.bag(4) }),
  })
    .commands({
      spawn: takes({ place: t.place, axes: t.int }, ({ chests, goods }, { place, axes }) => {
        const { id, bag } = chests.insert({ place });
        if (axes > 0) goods.give(bag, 'axe', { count: axes, props: { rune: '🪓'.repeat(8) } });
        return id;
      }),
      take: takes({ ...named, item: t.int }, ({ chests, goods, player }, { id, item }) => {
        const chest = chests.get(id);
        return chest ? goods.move(chest.bag, player, { items: [item] }) : reject('no-chest');
      }),
      put: takes({ ...named, wood: t.int }, ({ chests, goods, player }, { id, wood }) => {
        const chest = chests.get(id);
        return chest ? goods.move(player, chest.bag, { stacks: { wood } }) : reject('no-chest');
      }),
      chop: takes({ count: t.int }, ({ goods, player }, { count }) =>
        goods.give(player, 'wood', { count }).reportTo('chopped', { player }),
      ),
      pack: ({ goods, packs, player }) => goods.give(packs.put({ player }).bag, 'wood').reportTo('chopped', { player }),
      die: takes({ place: t.place }, ({ chests, goods, player, now }, { place }) => {
        const corpse = chests.insert({ place, rotsAt: now + ROT_MS });
        goods.move(player, corpse.bag, 'all', { endOffers: true }).reportTo('died');
        return corpse.id;
      }),
      push: takes(
        { ...named, place: t.place },
        ({ chests }, { id, place }) => void (chests.get(id) && chests.update(id, { place })),
      ),
      raze: takes(named, ({ chests }, { id }) => chests.delete(id)),
      upgrade: takes(
        { ...named, isCursed: t.flag.default(false) },
        ({ chests }, { id, isCursed }) => {
          const chest = chests.get(id);
          if (!chest) return reject('no-chest');
          const { level } = chests.update(id, { level: chest.level + 1 });
          if (isCursed) throw new Error('cursed');
          return level > 2 ? reject('too-high') : level;
        },
        { costs: () => ({ gold: 1, stacks: { wood: price } }) },
      ),
      build: call(
        { takes: { place: t.place }, returns: t.int, refuses: ['too-far'], costs: () => ({ stacks: { wood: price } }) },
        ({ chests, isNear }, { place }) => (isNear(place, 5) ? chests.insert({ place }).id : reject('too-far')),
      ),
      craft: takes({ axes: t.int }, ({ goods, player }, { axes }) => void goods.give(player, 'axe', { count: axes }), {
        costs: ({ axes }) => ({ stacks: { wood: axes } }),
      }),
    })
    .queries({
      look: takes(named, ({ chests, goods }, { id }) => {
        const chest = chests.get(id);
        return chest ? { ...chest, held: goods.of(chest.bag) } : reject('no-chest');
      }),
      packed: ({ packs, goods, player }) => {
        const pack = packs.get(player);
        return pack && { refused: pack.refused, wood: goods.of(pack.bag)?.stacks['wood'] ?? 0 };
      },
    })
    .reported('died', {}, () => {})
    .reported('chopped', { player: t.player }, ({ packs }, outcome, { player }) => {
      if (outcome.kind === 'rejected' && outcome.reason === 'bag-full') packs.add(player, { refused: 1 });
    })
    .at('chests.rotsAt', ({ chests, goods }, { id, bag }) => {
      goods.take(bag, 'all');
      chests.delete(id);
    });

/** It changes a bag in the economy, as staff's undo does. */
const thief = feature('linearizable', { goods: wares }).commandsBy('operator', {
  rob: takes({ bag: t.text(30) }, ({ goods }, { bag }) => void goods.take(bag as never, 'all')),
});

export const CAMP_OPTIONS = { stock: [], newPlayers: { gold: 10, items: [] } } as const;
export const campWorldOf = (price?: number) => world({ camp: campOf(price), thief }, CAMP_OPTIONS);
export const campWorld = campWorldOf();
