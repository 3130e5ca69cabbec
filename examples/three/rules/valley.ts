// The rules of the valley: heroes open doors, strike monsters, and pick up their loot.
import { type ContextOf, reject, type Spot, t, takes } from 'bluemarble';
import { takeTurn, WAKE_METRES, wound } from './monsters.ts';
import { parts } from './parts.ts';
import { HEALTH, REACH, STRIKE_REST_MS } from './tuning.ts';

/** Jitter brings two calls closer together than the player made them. */
const JITTER_MS = 150;
const DOOR_OPEN_MS = 20_000;

/** Nobody reaches through a wall or a floor. */
const reaches = ({ maps, isNear, standsAt }: ContextOf<typeof parts>, place: Spot) =>
  isNear(place, REACH) && maps.canSee(standsAt, place);

export const valley = parts
  // The level's marked nodes become rows. After an edit, this runs again for the new and changed nodes.
  .opened(({ doors, portals, monsters }, map) => {
    for (const { id, place, name } of map.objects('door')) doors.put({ id, place, name, isClosed: true });
    for (const { id, place } of map.objects('portal')) portals.put({ id, place });
    for (const { id, place, name, properties } of map.objects('monster')) {
      const health = Number(properties['health'] ?? 3);
      monsters.put({ id, place, name, health, fullHealth: health });
    }
  })
  // The row outlives a log-out, so leaving heals nobody.
  .joined(({ heroes, names, player }) => {
    heroes.put({ player, health: HEALTH, struckAt: 0, ...heroes.get(player), name: names.of(player) ?? '' });
  })
  .changed('names', ({ heroes, names, player }) => {
    if (heroes.get(player)) heroes.update(player, { name: names.of(player) ?? '' });
  })
  .met('portals.place', 1, ({ maps, move }, { place }, player) => move(player, maps.at(place).spawn))
  .met('monsters.place', WAKE_METRES, ({ monsters, now }, { id, turnsAt }) => {
    if (turnsAt === null) monsters.update(id, { turnsAt: now });
  })
  .at('monsters.turnsAt', takeTurn, { sees: WAKE_METRES })
  .at('drops.goneAt', ({ drops }, { id }) => void drops.delete(id))
  .at(
    'doors.closesAt',
    ({ doors, near, now }, { id, place }) => {
      const isClosed = near(place, 2 * REACH).length === 0;
      doors.update(id, { isClosed, closesAt: isClosed ? null : now + DOOR_OPEN_MS });
    },
    { sees: 2 * REACH },
  )
  .commands({
    open: takes({ door: t.int }, ({ doors, isNear, now }, { door: id }) => {
      const door = doors.get(id);
      if (!door || !isNear(door.place, REACH)) return reject('too-far');
      doors.update(id, { isClosed: false, closesAt: now + DOOR_OPEN_MS });
    }),
    strike(command) {
      const { heroes, monsters, standsAt, player, now } = command;
      const hero = heroes.get(player);
      if (!hero || !standsAt) return reject('not-here');
      if (now + JITTER_MS < hero.struckAt + STRIKE_REST_MS) return reject('tired');
      heroes.update(player, { struckAt: Math.max(now, hero.struckAt + STRIKE_REST_MS) });
      const monster = monsters.near(standsAt, REACH).find(({ health, place }) => health > 0 && reaches(command, place));
      if (monster) wound(command, monster);
      return monster ? 'hit' : 'missed';
    },
    // The drop goes and the item comes together, and only once. If the bag is full, the drop lies there again.
    pick: takes({ drop: t.int }, (command, { drop: id }) => {
      const { drops, goods, player } = command;
      const drop = drops.get(id);
      if (!drop) return reject('gone');
      if (!reaches(command, drop.place)) return reject('too-far');
      drops.delete(id);
      return goods.give(player, drop.kind);
    }),
  });
