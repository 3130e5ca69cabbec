// A world with a wall, a door and a dungeon, for the tests of walking in a real world.
import { feature, reject, t, table, tilemaps, world } from 'bluemarble';

const town = {
  rows: ['##########', '#...#....#', '#........#', '#~~.#....#', '##########'],
  objects: [
    { type: 'spawn', x: 1.5, y: 1.5 },
    { type: 'door', x: 4.5, y: 2.5 },
  ],
};
const vault = { rows: ['########', '#......#', '########'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
const maps = tilemaps({ town, vault }, { start: 'town', instanced: ['vault'], speed: 8 });

const keep = feature('regional', { maps, doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }) })
  .opened(({ doors }, map) => {
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
  })
  .commands({
    unlock({ doors }) {
      for (const { id } of doors.all()) doors.update(id, { isClosed: false });
    },
    descend({ maps: { open }, move, player }) {
      const run = open('vault', { lastsMs: 600_000 });
      if (!run) return reject('no-room');
      move(player, run.spawn);
      return null;
    },
    where({ maps: { at }, standsAt }) {
      if (!standsAt) return reject('nowhere');
      const map = at(standsAt);
      return `${map.name} ${Math.floor(map.pointOf(standsAt).x)}`;
    },
  });

export default world({ keep }, { stock: [] });
