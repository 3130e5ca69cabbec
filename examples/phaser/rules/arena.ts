// The fight: players dash and shoot, and drones drift around as targets.
import { event, feature, placeAt, pose, push, reject, t, table, takes } from 'bluemarble';
import { maps } from './maps.ts';
import { shop } from './shop.ts';
import { BODY_RADIUS, DASH, DASH_REST_MS, HEALTH, SHOT_METRES, SHOT_REST_MS } from './tuning.ts';

/** Jitter brings two calls closer together than the player made them. */
const JITTER_MS = 150;
/** A target may have left the weapon's range since the shooter saw it. */
const SEES = SHOT_METRES + 4;

export const arena = feature('regional', {
  maps,
  fighters: table({ player: t.player.key, health: t.int.seen, dashesAt: t.time, shootsAt: t.time }),
  drones: table({ id: t.int.key, place: t.place.seen, turnsAt: t.time.optional }).zonedBy('place'),
  stance: pose({ aim: t.int(0, 359) }),
  fired: push({ player: t.player, end: t.place, isHit: t.flag }),
  scored: event({ player: t.player, gold: t.int }),
})
  .joined(({ fighters, player }) => void fighters.put({ player, health: HEALTH, dashesAt: 0, shootsAt: 0 }))
  .left(({ fighters, player }) => void fighters.delete(player))
  .on(shop, 'healed', ({ fighters }, { player }) => fighters.get(player) && fighters.update(player, { health: HEALTH }))
  .opened(({ drones }, map) => {
    for (const { id, place } of map.objects('drone')) drones.put({ id, place, turnsAt: null });
  })
  // Drones fly only while a player is near, so an empty arena costs nothing.
  .met('drones.place', 30, ({ drones, now }, { id }) => void drones.update(id, { turnsAt: now }))
  .at(
    'drones.turnsAt',
    ({ drones, maps, near, walk, random, now }, { id, place }) => {
      const from = placeAt(place, now);
      const direction = { x: random.int(-9, 9), y: random.int(-9, 9) };
      const end = maps.ray(from, direction, { metres: 4, stops: 'steps' })?.end ?? from;
      drones.update(id, { place: walk(from, end, 2), turnsAt: near(from, 40).length > 0 ? now + 2_000 : null });
    },
    { sees: 40 },
  )
  .commands({
    dash({ fighters, maps, player, now }) {
      const fighter = fighters.get(player);
      if (!fighter || now + JITTER_MS < fighter.dashesAt) return reject('tired');
      fighters.update(player, { dashesAt: Math.max(now, fighter.dashesAt) + DASH_REST_MS });
      maps.allowDash(player, DASH);
    },
    shoot: takes(
      { to: t.place, seenAt: t.time },
      ({ fighters, drones, maps, near, asSeen, standsAt, move, send, tellNear, player, now }, { to }) => {
        const shooter = fighters.get(player);
        if (!shooter || !standsAt) return reject('not-here');
        if (now + JITTER_MS < shooter.shootsAt) return reject('reloading');
        fighters.update(player, { shootsAt: Math.max(now, shooter.shootsAt) + SHOT_REST_MS });

        const map = maps.at(standsAt);
        const [from, aim] = [map.pointOf(standsAt), map.pointOf(to)];
        const direction = { x: aim.x - from.x, y: aim.y - from.y };
        const ray = maps.ray(standsAt, direction, { metres: SHOT_METRES });
        if (!ray) return reject('no-direction');

        // `asSeen` gives the places that the shooter's screen showed. The first body on the ray takes the hit.
        const foes = near(standsAt, SEES).filter((each) => each.player !== player);
        const [hit] = [
          ...foes.map((each) => ({ foe: fighters.get(each.player), place: asSeen(each.player) })),
          ...drones.near(standsAt, SEES).map(({ id }) => ({ foe: undefined, place: asSeen('drones', id) })),
        ]
          .map((target) => ({ ...target, metres: ray.hits(target.place, BODY_RADIUS + 0.1) ?? Infinity }))
          .filter(({ metres }) => metres < Infinity)
          .sort((a, b) => a.metres - b.metres);
        tellNear(player, 30, 'fired', { player, end: hit?.place ?? ray.end, isHit: hit !== undefined });
        if (!hit) return 'missed';

        const { foe } = hit;
        if (!foe) send('scored', { player, gold: 1 });
        else if (foe.health > 1) {
          fighters.update(foe.player, { health: foe.health - 1 });
          maps.shove(foe.player, direction, { metres: 1 });
        } else {
          fighters.update(foe.player, { health: HEALTH });
          move(foe.player, map.spawn);
          send('scored', { player, gold: 10 });
        }
        return 'hit';
      },
      { sees: SEES, rewinds: 'seenAt' },
    ),
  });
