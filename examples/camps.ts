// A world with realms: each has its own fire.
import { feature, t, table, tilemaps, world } from 'bluemarble';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const camp = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  fires: table({ id: t.int.key, wood: t.counter }),
}).commands({ stoke: ({ fires }) => fires.add(1, { wood: 1 }).wood });

export default world({ camp }, { apiLevel: 4, topology: 'small', stock: [] });
