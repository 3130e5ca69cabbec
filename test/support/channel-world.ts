// A town and a meadow whose channels hold two players. Each player can leave a mark on their channel.
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';

const town = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const field = feature('regional', {
  maps: tilemaps({ town, meadow: town }, { start: 'town', channels: { town: 2, meadow: 2 } }),
  marks: table({ id: t.id, place: t.place.seen }),
}).commands({
  go: takes({ to: t.word('town', 'meadow') }, ({ maps, move, player }, { to }) => move(player, maps.get(to).spawn)),
  // A new row's ID names the log that has made it.
  mark: ({ maps, marks, player }) => Math.floor(marks.insert({ place: maps.of(player).spawn }).id / 2 ** 40),
});

export default world({ field }, { topology: 'small', stock: [parties({ max: 2 })] });
