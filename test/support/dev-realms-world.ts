// The file of a world with realms, as a studio saves it under `bluemarble dev`, and the type of its calls.
import { feature, tilemaps, world } from '../../src/index.ts';

export const CAMPS_FILE = `import { feature, t, table, tilemaps, world } from 'bluemarble';
const STEP = 1;
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const camp = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  fires: table({ id: t.id, place: t.place }),
}).commands({
  light({ fires, maps }) {
    const place = maps.get('town').spawn;
    fires.insert({ place });
    return STEP * fires.near(place, 10).length;
  },
});
const hero = feature('linearizable', {
  levels: table({ player: t.player.key, level: t.counter }).ownedBy('player'),
}).commands({ train: ({ levels, player }) => levels.add(player, { level: STEP }).level });
export default world({ camp, hero }, { stock: [] });
`;

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ town }, { start: 'town', realms: true });
const camp = feature('regional', { maps }).commands({ light: (): number => 0 });
const hero = feature('linearizable', {}).commands({ train: (): number => 0 });
const _camps = world({ camp, hero }, { stock: [] });

export type Camps = typeof _camps;
