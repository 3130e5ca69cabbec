// Monsters chase players over the hills and stairs of a level, and a door opens for those who knock.
import { feature, placeAt, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import valley from './three/level/valley.glb';

export const maps = tilemaps({ valley }, { start: 'valley', speed: 6, body: { jump: 1.25, gravity: 20 } });

export const hunt = feature('regional', {
  maps,
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
  monsters: table({ id: t.int.key, place: t.place.seen, turnsAt: t.time }).zonedBy('place'),
})
  .opened(({ doors, monsters, now }, map) => {
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    for (const { id, place } of map.objects('monster')) monsters.put({ id, place, turnsAt: now });
  })
  .at(
    'monsters.turnsAt',
    ({ monsters, maps, near, now }, { id, place }) => {
      const prey = near(place, 15).find((each) => maps.canSee(place, each.place));
      const way = prey && maps.walk(place, prey.place, 3);
      monsters.update(id, { place: way ?? placeAt(place, now), turnsAt: now + 400 });
    },
    { sees: 15 },
  )
  .commands({
    knock: takes({ door: t.int }, ({ doors, maps, isNear, standsAt }, { door: id }) => {
      const door = doors.get(id);
      if (!door || !isNear(door.place, 3) || !maps.canSee(standsAt, door.place)) return reject('too-far');
      doors.update(id, { isClosed: false });
    }),
  });

export default world({ hunt });
