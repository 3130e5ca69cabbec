// A hunt on a map earns experience in the economy, and a mirror brings it back. The manual lists it.
import { event, feature, holdings, mirror, t, table, tilemaps, world } from 'bluemarble';

const glade = { rows: ['........'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
export const maps = tilemaps({ glade }, { start: 'glade', realms: true });
export const goods = holdings.with({ kinds: [{ kind: 'bow', slot: 'weapon' }, { kind: 'pelt' }] });

const heroParts = feature('linearizable', {
  goods,
  levels: table({ player: t.player.key, xp: t.counter }).ownedBy('player'),
});

export const forest = feature('regional', {
  maps,
  gear: mirror(goods),
  levels: mirror(heroParts, 'levels'),
  slain: event({ player: t.player, xp: t.int }),
}).commands({
  hunt({ gear, levels, player, send }) {
    send('slain', { player, xp: 10 });
    const level = 1 + Math.floor((levels.get(player)?.xp ?? 0) / 100);
    return { damage: gear.equipped(player).weapon ? 3 * level : level };
  },
});

export const heroes = heroParts.on(forest, 'slain', ({ levels }, { player, xp }) => levels.add(player, { xp }), {
  owner: 'player',
});

export default world({ heroes, forest }, { topology: 'small' });
