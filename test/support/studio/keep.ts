// A studio's world with a town, a pond, a door, a walking wolf and a dungeon. The dashboard's test watches it.
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';

const town = {
  rows: [
    '################',
    '#.......#......#',
    '#.......#......#',
    '#..............#',
    '#.......#......#',
    '#.~~....########',
    '#.~~~..........#',
    '#..............#',
    '################',
  ],
  objects: [
    { type: 'spawn', x: 1.5, y: 1.5 },
    { type: 'door', x: 8.5, y: 3.5 },
    { type: 'mob', name: 'wolf', x: 13.5, y: 1.5 },
  ],
};
const vault = {
  rows: ['######', '#....#', '######'],
  objects: [
    { type: 'spawn', x: 1.5, y: 1.5 },
    { type: 'mob', name: 'warden', x: 4.5, y: 1.5 },
  ],
};
const maps = tilemaps({ town, vault }, { start: 'town', instanced: ['vault'], metresPerTile: 2, speed: 8 });

export const keep = feature('regional', {
  maps,
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
  monsters: table({ id: t.int.key, place: t.place, kind: t.text(32).seen, secret: t.int }),
  heroes: table({ player: t.player.key, title: t.text(32).seen }),
})
  .opened(({ doors, monsters }, map) => {
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    for (const { id, place, name } of map.objects('mob')) monsters.put({ id, place, kind: name, secret: 4711 });
  })
  .commands({
    boast: takes({ title: t.text(32) }, ({ heroes, player }, { title }) => void heroes.put({ player, title })),
    unlock({ doors }) {
      for (const { id } of doors.all()) doors.update(id, { isClosed: false });
    },
    lure({ maps, monsters }) {
      const map = maps.get('town');
      for (const { id, place } of map.objects('mob'))
        monsters.update(id, { place: maps.walk(place, map.placeOf({ x: 13.5, y: 4.5 }), 4) ?? place });
    },
    dig: takes({ count: t.int }, ({ maps }, { count }) => {
      for (let made = 0; made < count; made++) maps.open('vault');
    }),
    descend({ maps, move, player }) {
      const run = maps.open('vault');
      if (run) move(player, run.spawn);
    },
    collapse: ({ maps, player }) => void maps.close(maps.of(player)),
  });

export default world({ keep }, { stock: [] });
