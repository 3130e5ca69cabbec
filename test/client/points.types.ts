// What the compiler knows of points on tiles and on levels: a wrong line here fails the type check.
import { feature, type LevelData, t, table, tilemaps, world } from 'bluemarble';
import type { Figure, Player, PlayerLevel, PlayerMap, Point, Point3, Position } from '../../src/client/index.ts';
import type onTiles from '../support/arena-world.ts';
import type { courseWorld } from '../support/course-world.ts';

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;
/** Compiles only for `true`. */
function holds<Claim extends true>(): Claim | undefined {
  return undefined;
}

declare const keep: LevelData;
const castle = feature('regional', {
  maps: tilemaps({ keep }, { start: 'keep' }),
  bats: table({ id: t.id, place: t.place, health: t.int.seen }),
});
const onLevels = world({ castle });

export function tilesHaveNoZ({ position }: Player<typeof onTiles>): void {
  holds<Same<typeof position.point, Point | undefined>>();
  holds<Same<typeof position.map, PlayerMap | undefined>>();
  holds<Same<typeof position.figures, readonly Figure[]>>();
  // @ts-expect-error: a figure on tiles has no z.
  void position.figuresOf('arena.crates')[0]?.z;
  // @ts-expect-error: nor has a step.
  position.moveTo({ x: 1, y: 2, z: 3 });
}

export function levelsHaveZ({ position }: Player<typeof onLevels>): Position {
  holds<Same<typeof position.point, Point3 | undefined>>();
  holds<Same<typeof position.map, PlayerLevel | undefined>>();
  // @ts-expect-error: a step on a level needs its z.
  position.moveTo({ x: 1, y: 2 });
  position.track('castle.bats', () => ({ draw: ({ z, facing, row }) => void (z + facing.z + row.health) }));
  for (const { z, velocity } of position.map?.others.values() ?? []) void (z + velocity.z);
  for (const { point } of position.thingsOf('castle.bats')) holds<Same<typeof point, Point3 | undefined>>();
  position.on((motion) => void (motion.kind === 'map' && motion.map.body.jump));
  position.onThing(({ point }) => point && point.z + 1);
  // Code for any world takes this player too.
  return position;
}

export function bothKindsAreToldApart({ position }: Player<typeof courseWorld>): void {
  const { point, map } = position;
  // @ts-expect-error: the player may be on tiles.
  void (point && point.z + 1);
  if (point?.z !== undefined) position.moveTo({ ...point, z: point.z + 1 });
  if (map?.body !== undefined) void (map.pointOf(map.placeOf({ x: 1, y: 2, z: 3 })).z + map.body.jump);
  else void map?.placeOf({ x: 1, y: 2 });
  for (const dog of position.figuresOf('race.dogs')) if (dog.z !== undefined) void (dog.facing.z + dog.row.name.length);
}
