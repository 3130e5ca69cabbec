// The data of the game. Players who are near see the columns with `.seen`.
import { feature, holdings, mirror, playerNames, t, table, tilemaps } from 'bluemarble';
import level from '../level/valley.glb';
import { BODY } from './tuning.ts';

export const parts = feature('regional', {
  maps: tilemaps({ valley: level }, { start: 'valley', body: BODY, speed: 6 }),
  goods: holdings.with({ kinds: [{ kind: 'jelly' }, { kind: 'gem' }, { kind: 'crown' }], bag: 100 }),
  names: mirror(playerNames),
  heroes: table({ player: t.player.key, name: t.text(20).seen, health: t.int.seen, struckAt: t.time.seen }),
  // These three have the ID of their object in the level.
  doors: table({
    id: t.int.key,
    place: t.place,
    name: t.text(64).seen,
    isClosed: t.flag.blocks.seen,
    closesAt: t.time.optional,
  }).zonedBy('place'),
  portals: table({ id: t.int.key, place: t.place.seen }).zonedBy('place'),
  monsters: table({
    id: t.int.key,
    place: t.place.seen,
    name: t.text(64).seen,
    health: t.int.seen,
    fullHealth: t.int.seen,
    target: t.player.optional,
    turnsAt: t.time.optional,
  }).zonedBy('place'),
  drops: table({ id: t.id, place: t.place, kind: t.text(32).seen, goneAt: t.time }).zonedBy('place'),
});
