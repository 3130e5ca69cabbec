// A small sandbox for C# players: walls with a cost, a chest, and traps and cloaks that only a clan sees.
import { feature, holdings, layer, mirror, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const goods = holdings.with({ kinds: [{ kind: 'axe' }, { kind: 'wood', stack: 50 }] });
const isle = { width: 16_384, height: 16_384, objects: [{ type: 'spawn', x: 8_000.5, y: 8_000.5 }] };
const maps = tilemaps({ isle }, { start: 'isle' });
const land = layer(
  { kind: t.word('grass', 'tree', 'wall').seen, hp: t.int(0, 100).default(0).seen },
  {
    generate: ({ x }) => (x === 7_990 ? { kind: 'tree', hp: 30 } : { kind: 'grass' }),
    blocks: { steps: { kind: ['tree', 'wall'] }, sight: { kind: ['wall'] } },
  },
);

const clans = feature('linearizable', { members: table({ player: t.player.key, clan: t.text(32) }) }).commands({
  join: takes({ clan: t.text(32) }, ({ members, player }, { clan }) => void members.put({ player, clan })),
});

const fort = feature('regional', {
  goods,
  maps,
  land,
  members: mirror(clans, 'members'),
  chests: table({ id: t.id, place: t.place, look: t.word('oak', 'iron').seen, bag: goods.bag(24) }),
  traps: table({ id: t.id, place: t.place, damage: t.int.seen, clan: t.text(32) }).shownTo('clan'),
  cloaks: table({ player: t.player.key }),
})
  .sight(({ members, cloaks, player }) => {
    const member = members.get(player);
    const groups = member ? [member.clan] : [];
    return { groups, shownTo: cloaks.get(player) ? groups : null };
  })
  .commands({
    chop: (call) => call.goods.give(call.player, 'wood', { count: 12 }),
    build: takes(
      { x: t.int, y: t.int },
      (call, at) =>
        call.land.get(at)?.kind === 'grass' ? call.land.set(at, { kind: 'wall', hp: 100 }) : reject('no-room'),
      { costs: () => ({ stacks: { wood: 5 } }) },
    ),
    place: ({ chests, standsAt }) => (standsAt ? chests.insert({ place: standsAt, look: 'iron' }) : reject('nowhere')),
    store: takes({ id: t.int, wood: t.int, items: t.items(8) }, (call, { id, wood, items }) => {
      const chest = call.chests.get(id);
      return chest ? call.goods.move(call.player, chest.bag, { items, stacks: { wood } }) : reject('no-chest');
    }),
    empty: takes({ id: t.int }, (call, { id }) => {
      const chest = call.chests.get(id);
      return chest ? call.goods.move(chest.bag, call.player, 'all') : reject('no-chest');
    }),
    raze: takes({ id: t.int }, ({ chests }, { id }) => void chests.delete(id)),
    hide: ({ cloaks, player }) => void cloaks.put({ player }),
    lay: takes({ clan: t.text(32) }, ({ traps, standsAt }, { clan }) =>
      standsAt ? traps.insert({ place: standsAt, damage: 7, clan }).id : reject('nowhere'),
    ),
  })
  .queries({
    look: takes({ id: t.int }, (call, { id }) => {
      const chest = call.chests.get(id);
      return chest ? call.goods.of(chest.bag) : reject('no-chest');
    }),
  });

export default world({ clans, fort }, { stock: [], newPlayers: { items: ['axe'] } });
