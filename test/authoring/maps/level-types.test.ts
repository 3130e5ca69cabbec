// The types of maps in worlds with only levels, with both kinds, and with only tiles. The compiler checks these lines.
import { test } from 'node:test';
import {
  feature,
  type GameLevel,
  type GameMap,
  type LevelData,
  type PlainGrid,
  type Point3,
  type Tilemaps,
  tilemaps,
  world,
} from 'bluemarble';
import type { Point } from '../../../src/base/tile-grid.ts';
import type { MapKindsOf } from '../../../src/wire/calls/offer.ts';

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;
const holds = <_Held extends true>(): void => {};
const nameOf = (map: GameMap): string => map.name;

function onlyLevels(keep: LevelData) {
  const maps = tilemaps({ keep, crypt: keep }, { start: 'keep', instanced: ['crypt'], body: { jump: 2 } });
  const play = feature('regional', { maps })
    .opened((_, map) => holds<Same<typeof map, GameLevel<'keep' | 'crypt'>>>())
    .commands({
      go(call) {
        const map = call.maps.of(call.player);
        const point = map.pointOf(map.spawn);
        holds<Same<typeof point, Point3>>();
        // @ts-expect-error -- Property 'z' is missing
        map.placeOf({ x: 1, y: 1 });
        // @ts-expect-error -- Property 'z' is missing
        call.maps.ray(map.spawn, { x: 1, y: 0 }, { metres: 1 });
        call.maps.setMovement(call.player, 'fly');
        return [nameOf(map), (call.maps.open('crypt')?.objects()[0]?.z ?? 0) + (call.maps.object(1)?.depth ?? 0)];
      },
    })
    .queries({ movement: (call) => call.maps.movementOf(call.player) });
  return world({ play });
}

function mixed(keep: LevelData, town: PlainGrid) {
  const maps = tilemaps({ keep, town }, { start: 'town' });
  const play = feature('regional', { maps }).commands({
    go(call) {
      const [level, tiles, map] = [call.maps.get('keep'), call.maps.get('town'), call.maps.of(call.player)];
      const { z } = map.pointOf(map.spawn);
      holds<Same<typeof level, GameLevel<'keep'>>>();
      holds<Same<typeof z, number | undefined>>();
      call.maps.ray(tiles.placeOf({ x: 1, y: 1 }), { x: 1, y: 0 }, { metres: 1 });
      return map.name === 'keep' ? map.pointOf(map.spawn).z + 1 : nameOf(map);
    },
  });
  return world({ play });
}

function onlyTiles<Name extends string>(grids: Record<Name, PlainGrid>, start: Name, text: string) {
  const maps: Tilemaps<Name, never> = tilemaps(grids, { start });
  const parsed = tilemaps({ town: JSON.parse(text) }, { start: 'town' });
  holds<Same<typeof parsed, Tilemaps<'town', never>>>();
  // @ts-expect-error -- 'object' does not exist in type
  tilemaps({ town: { rows: ['.'], object: [] } }, { start: 'town' });
  return feature('regional', { maps }).opened((_, map) => {
    const point = map.pointOf(map.spawn);
    holds<Same<typeof point, Point>>();
  });
}

test('a point has a z on levels, and a world of tiles keeps its types', () => {
  holds<Same<MapKindsOf<ReturnType<typeof onlyLevels>>, 'level'>>();
  holds<Same<MapKindsOf<ReturnType<typeof mixed>>, 'level' | 'tiles'>>();
  holds<ReturnType<typeof onlyTiles> extends object ? true : false>();
});
