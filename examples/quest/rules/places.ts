// Scenery, doors and portals. They come from the objects of the maps, and players see them as things.
import { feature, reject, t, table, takes } from 'bluemarble';
import { maps } from './maps.ts';

const REACH_METRES = 5;
const DOOR_OPEN_MS = 8_000;
/** Objects of these types aren't scenery. */
const NOT_DRAWN = ['spawn', 'arrival', 'monster', 'door'];

export const places = feature('regional', {
  maps,
  scenery: table({
    id: t.int.key,
    place: t.place,
    kind: t.slug(32).seen,
    label: t.text(120).seen,
    width: t.int.seen,
    height: t.int.seen,
  }),
  // `.blocks` makes the server stop steps, paths and sight at a closed door.
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks, closesAt: t.time.optional }),
})
  // This rule runs for each map and instance, and again when you change a map.
  .opened(({ maps, scenery, doors }, map) => {
    // The rows of objects that a designer has removed go. An instance takes its rows along when it closes.
    for (const rows of map.isInstance ? [] : [scenery, doors]) {
      for (const { id } of rows.all()) if (!maps.object(id)) rows.delete(id);
    }
    for (const { id, type, name, place, width, height } of map.objects()) {
      if (type === 'door') doors.put({ id, place, isClosed: true });
      if (NOT_DRAWN.includes(type)) continue;
      scenery.put({ id, place, kind: type, label: name, width: Math.round(width), height: Math.round(height) });
    }
  })
  .commands({
    open: takes({ door: t.int }, ({ maps, doors, isNear, now }, { door: id }) => {
      const door = doors.get(id);
      if (!door) return reject('no-such-door');
      if (!isNear(door.place, REACH_METRES)) return reject('too-far');
      const staysOpen = maps.at(door.place).isInstance;
      return void doors.update(id, { isClosed: false, closesAt: staysOpen ? null : now + DOOR_OPEN_MS });
    }),

    /** A portal's property `to` names a map. The player arrives at the `arrival` that is named after the former map. */
    travel: takes({ portal: t.int }, ({ maps, isNear, move, player }, { portal: id }) => {
      const portal = maps.object(id);
      if (portal?.type !== 'portal') return reject('no-such-portal');
      if (!isNear(portal.place, REACH_METRES)) return reject('too-far');
      const from = maps.of(player);
      const to = maps.get(String(portal.properties['to']));
      return move(player, to.objects('arrival').find(({ name }) => name === from.name)?.place ?? to.spawn);
    }),
  })
  .at('doors.closesAt', ({ doors }, { id }) => void doors.update(id, { isClosed: true, closesAt: null }));
