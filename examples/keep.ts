// A town with a door, and a dungeon for each player who descends.
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const town = {
  rows: ['########', '#...#..#', '#......#', '#~~.#..#', '########'],
  objects: [
    { type: 'spawn', x: 1.5, y: 1.5 },
    { type: 'door', x: 4.5, y: 2.5 },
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
  monsters: table({ id: t.int.key, place: t.place, kind: t.text(32).seen }),
})
  .opened(({ maps, doors, monsters }, map) => {
    // Delete the rows of objects that you have removed from a map.
    for (const rows of [doors, monsters]) for (const { id } of rows.all()) if (!maps.object(id)) rows.delete(id);
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    for (const { id, place, name } of map.objects('mob')) monsters.put({ id, place, kind: name });
  })
  .commands({
    unlock: takes({ door: t.int }, ({ doors, isNear }, { door: id }) => {
      const door = doors.get(id);
      if (!door || !isNear(door.place, 3)) return reject('too-far');
      doors.update(id, { isClosed: false });
    }),
    descend: ({ maps, move, player }) => {
      const run = maps.open('vault', { lastsMs: 600_000 });
      if (!run) return reject('no-room');
      move(player, run.spawn);
    },
  });

export default world({ keep }, { stock: [] });
