// The game of `level-game.ts`: hounds chase the nearest player, and players throw stones at them.
//
// The same rules run on tiles and on a level. The benchmark replaces `field.ts` with either.
import { feature, placeAt, t, table, tilemaps, world } from 'bluemarble';
import field from './field.ts';
import { SPEED } from './layout.ts';

const [SIGHT_METRES, HOUND_SPEED, TURN_MS] = [20, 4, 500];

const hunt = feature('regional', {
  maps: tilemaps({ field }, { start: 'field', speed: SPEED, metresPerTile: 1 }),
  hounds: table({ id: t.int.key, place: t.place.seen, hits: t.int, turnsAt: t.time }).zonedBy('place'),
})
  .opened(({ hounds, now }, map) => {
    for (const { id, place } of map.objects('hound')) hounds.put({ id, place, hits: 0, turnsAt: now });
  })
  .at(
    'hounds.turnsAt',
    ({ hounds, maps, near, now }, { id, place }) => {
      const [prey] = near(place, SIGHT_METRES);
      const way = prey && maps.walk(place, prey.place, HOUND_SPEED);
      hounds.update(id, { place: way ?? placeAt(place, now), turnsAt: now + TURN_MS });
    },
    { sees: SIGHT_METRES },
  )
  .commands({
    /** Returns whether the stone has hit a hound that runs. */
    stone({ hounds, maps, standsAt }) {
      const hound = standsAt && hounds.near(standsAt, SIGHT_METRES).find(({ place }) => maps.canSee(standsAt, place));
      if (!hound) return false;
      hounds.update(hound.id, { hits: hound.hits + 1 });
      return hound.place.way !== undefined;
    },
  });

export default world({ hunt });
