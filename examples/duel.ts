// Players dash, and shoot each other back as their screens showed it.
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const pit = { rows: Array(8).fill('............#...'), objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
export const DASH = { metres: 4, overMs: 250 };

export const duel = feature('regional', {
  maps: tilemaps({ pit }, { start: 'pit', speed: 6, dashes: true }),
  fighters: table({ player: t.player.key, restsUntil: t.time }),
}).commands({
  dash({ fighters, maps, player, now }) {
    if (now < (fighters.get(player)?.restsUntil ?? 0)) return reject('tired');
    fighters.put({ player, restsUntil: now + 1_000 });
    maps.allowDash(player, DASH);
  },
  shoot: takes(
    { to: t.place, seenAt: t.time },
    ({ maps, near, asSeen, standsAt, player }, { to }) => {
      if (!standsAt) return reject('not-here');
      const map = maps.at(standsAt);
      const [from, aim] = [map.pointOf(standsAt), map.pointOf(to)];
      const direction = { x: aim.x - from.x, y: aim.y - from.y };
      const ray = maps.ray(standsAt, direction, { metres: 12 });
      const foe = near(standsAt, 16).find(
        (each) => each.player !== player && ray?.hits(asSeen(each.player), 0.5) !== undefined,
      );
      if (!foe) return 'missed';
      maps.shove(foe.player, direction, { metres: 3 });
      maps.boost(foe.player, { times: 0.5, forMs: 2_000 });
      return 'hit';
    },
    { sees: 16, rewinds: 'seenAt' },
  ),
});

export default world({ duel });
