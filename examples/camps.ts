// A world with realms: each has its own fire.
import { feature, t, table, tilemaps, world } from 'bluemarble';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const camp = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  fires: table({ id: t.id, place: t.place }),
}).commands({
  light({ fires, maps }) {
    const place = maps.get('town').spawn;
    fires.insert({ place });
    return fires.near(place, 10).length;
  },
});

export default world({ camp }, { topology: 'small' });
