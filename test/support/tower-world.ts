// A tower with two storeys, and a studio's feature that plays on it and on a town of tiles.
//
// The tests of rules, stays and edits on levels share it. Each storey is a closed room, and their doors lie above each other.
import { feature, type LevelData, reject, t, table, takes, tilemaps, type TilemapsOptions } from 'bluemarble';
import { box, type LevelPlan, levelOf, ramp } from './levels.ts';

export const TOWER_POINTS = {
  spawn: { x: -8, y: 0, z: 0 },
  yard: { x: -2, y: 0, z: 0 },
  balcony: { x: -2, y: 3, z: 0 },
  downstairs: { x: 4, y: 0, z: 0 },
  upstairs: { x: 4, y: 3, z: 0 },
  /** Only a jump leads onto this crate in the lower room. */
  onCrate: { x: 6, y: 1, z: -2.5 },
  /** A kerb of 30 cm lies between it and the spawn point. */
  garden: { x: -8, y: 0, z: -7 },
} as const;

export const TOWER_GROUND = box({ x: [-12, 12], y: [-1, 0], z: [-12, 12] });
export const TOWER_PLAN = {
  file: 'tower.glb',
  solids: [
    TOWER_GROUND,
    box({ x: [-12, -5], y: [0, 0.3], z: [-4, -3.5] }),
    ramp({ x: [-3, 0], y: [0, 3], z: [4, 10] }, '-z'),
    box({ x: [-3, 8], y: [2.8, 3], z: [-4, 4] }),
    box({ x: [0, 8], y: [6, 6.3], z: [-4, 4] }),
    box({ x: [0, 0.3], y: [0, 6], z: [-4, -1] }),
    box({ x: [0, 0.3], y: [0, 6], z: [1, 4] }),
    box({ x: [8, 8.3], y: [0, 6], z: [-4, 4] }),
    box({ x: [0, 8], y: [0, 6], z: [-4.3, -4] }),
    box({ x: [0, 8], y: [0, 6], z: [4, 4.3] }),
    box({ x: [5, 7], y: [0, 1], z: [-3.5, -1.5] }),
  ],
  objects: [
    { type: 'spawn', at: { ...TOWER_POINTS.spawn, y: 1 } },
    { type: 'door', name: 'lower', at: { x: [0, 0.3], y: [0, 2.8], z: [-1, 1] } },
    { type: 'door', name: 'upper', at: { x: [0, 0.3], y: [3, 6], z: [-1, 1] } },
    { type: 'monster', at: TOWER_POINTS.garden },
  ],
} as const satisfies LevelPlan;

let baked: Promise<LevelData> | undefined;

export function towerLevel(): Promise<LevelData> {
  return (baked ??= levelOf(TOWER_PLAN));
}

const town = { rows: ['....', '..#.'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const point = { x: t.decimal(2, -99, 99), y: t.decimal(2, -99, 99), z: t.decimal(2, -99, 99) };

/** `crypt` is the same level, for instances. */
export function towerMaps(
  tower: LevelData,
  options: Partial<TilemapsOptions<'tower' | 'crypt' | 'town', 'crypt'>> = {},
) {
  return tilemaps(
    { tower, crypt: tower, town },
    { start: 'tower', instanced: ['crypt'], metresPerTile: 50, ...options },
  );
}

export function towerFeature(maps: ReturnType<typeof towerMaps>) {
  return feature('regional', {
    maps,
    doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
    monsters: table({ id: t.int.key, place: t.place }).zonedBy('place'),
    coins: table({ id: t.id, place: t.place.seen }).zonedBy('place'),
    marks: table({ id: t.id, place: t.place.seen, owner: t.player }).zonedBy('place').shownTo('owner'),
    recalls: table({ player: t.player.key, at: t.time }).zonedBy('player'),
    homes: table({ player: t.player.key, saved: t.object({ at: t.place }) }).zonedBy('player'),
  })
    .opened(({ doors, monsters }, map) => {
      for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
      for (const { id, place } of map.objects('monster')) monsters.put({ id, place });
    })
    .met('monsters.place', 0.5, () => {})
    .at('recalls.at', ({ recalls, maps: all, move }, { player }) => {
      recalls.delete(player);
      move(player, all.get('tower').placeOf(TOWER_POINTS.balcony));
    })
    .commands({
      go: takes(point, (call, to) => call.move(call.player, call.maps.of(call.player).placeOf(to))),
      visit: takes({ map: t.word('tower', 'town') }, (call, { map }) =>
        call.move(call.player, call.maps.get(map).spawn),
      ),
      descend(call) {
        const crypt = call.maps.open('crypt');
        return crypt ? call.move(call.player, crypt.placeOf(TOWER_POINTS.upstairs)) : reject('no-room');
      },
      leave: (call) => call.maps.close(call.maps.of(call.player)),
      unlock: takes({ name: t.text(8) }, (call, { name }) => {
        const doors = call.maps.of(call.player).objects('door');
        for (const { id } of doors.filter((door) => door.name === name)) call.doors.update(id, { isClosed: false });
      }),
      drop: takes(point, (call, at) => void call.coins.insert({ place: call.maps.of(call.player).placeOf(at) })),
      setHome: ({ homes, player, standsAt }) =>
        standsAt ? void homes.put({ player, saved: { at: standsAt } }) : reject('away'),
      goHome({ homes, maps: all, move, player }) {
        const home = homes.get(player)?.saved.at;
        return home && all.isFree(home) ? move(player, home) : reject('gone');
      },
      mark: ({ marks, player, standsAt }) =>
        standsAt ? void marks.insert({ place: standsAt, owner: player }) : reject('away'),
      push: takes(
        { foe: t.player, x: t.int(-1, 1), z: t.int(-1, 1) },
        ({ maps: all }, { foe, x, z }) => void all.shove(foe, { x, y: 0, z }, { metres: 6 }),
        { sees: 30 },
      ),
      dash: ({ maps: all, player }) => all.allowDash(player, { metres: 6 }),
      standsAtX: ({ maps: all, standsAt }) => (standsAt ? all.get('tower').pointOf(standsAt).x : reject('away')),
      stun: takes({ foe: t.player }, ({ maps: all }, { foe }) => all.boost(foe, { times: 0, forMs: 5_000 })),
      recall: ({ recalls, player, now }) => void recalls.put({ player, at: now + 1_000 }),
      allow: takes({ movement: t.word('walk', 'swim', 'fly') }, (call, { movement }) =>
        call.maps.setMovement(call.player, movement),
      ),
    })
    .queries({ movement: (call) => call.maps.movementOf(call.player) });
}
