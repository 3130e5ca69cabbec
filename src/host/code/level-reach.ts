// Finds out which objects of a level the players' spawn point can reach, and says so in lines of text.
//
// `draw-maps.ts` calls it. It counts only the ways that a creature can walk, as if each door were open.
import { NO_BARRIERS } from '../../base/levels/boxes.ts';
import { islandAt } from '../../base/levels/floor-connection.ts';
import { FOOTING_CM_MAX, footingOf } from '../../base/levels/floor-footing.ts';
import { FloorPatches } from '../../base/levels/floor-patches.ts';
import { type FlooredLevel, floorOf } from '../../base/levels/floor.ts';
import type { LevelObjectData, Point3 } from '../../base/levels/level.ts';
import { packLevel } from '../../base/levels/packed-level.ts';
import { objectLabel } from '../../base/tile-grid.ts';
import { type LevelView, type Reach, REACH_WORDS, type ViewedObject } from '../../wire/page/level-view.ts';
import { plainText } from '../core/lines.ts';

/** The text names this many objects. The JSON and the page have all. */
const NAMED_MAX = 50;
/** This far outside its box, a point is clear of an object's own mesh. */
const BESIDE_CM = 5;

export interface SurveyedLevel extends FlooredLevel {
  readonly name: string;
  /** In centimetres. */
  readonly size: Point3;
  readonly spawn: Point3 | undefined;
  readonly objects: readonly LevelObjectData[];
}

export interface LevelReport {
  readonly name: string;
  readonly kind: 'level';
  readonly metres: Point3;
  readonly triangles: { readonly solids: number; readonly floor: number };
  readonly spawn: Point3 | null;
  readonly objects: readonly ViewedObject[];
}

export function reportOn(level: SurveyedLevel): LevelReport {
  const { name, size, solids, floor, spawn } = level;
  const home = homeOf(level);
  const patches = new FloorPatches(level, NO_BARRIERS);
  // Players start on the ground under a spawn point. Any other object that high up hangs in the air.
  const islandOf = ({ type }: LevelObjectData, at: Point3): number | undefined => {
    const footing = footingOf(patches, at);
    const hangs = footing === undefined || (type !== 'spawn' && at.y - footing.at.y > FOOTING_CM_MAX);
    return hangs ? undefined : patches.floor.islandOf(footing.patch.triangle);
  };
  const reachOf = (object: LevelObjectData): Reach => {
    // Nobody walks to the bottom of a lake or a terrain.
    if (object.type === 'water' || object.type === 'terrain') return 'reached';
    const islands = [inCentimetres(object), ...pointsBeside(object)].flatMap((at) => islandOf(object, at) ?? []);
    return islands.length === 0 ? 'no-floor' : islands.some((island) => island === home) ? 'reached' : 'cut-off';
  };
  return {
    name,
    kind: 'level',
    metres: { x: size.x / 100, y: size.y / 100, z: size.z / 100 },
    triangles: { solids: solids.mesh.corners.length / 3, floor: floor.corners.length / 3 },
    spawn: spawn ?? null,
    objects: level.objects.map((object) => ({ ...object, reach: reachOf(object) })),
  };
}

export function viewOf(level: SurveyedLevel): LevelView {
  const { name, solids, floor } = level;
  const home = homeOf(level);
  const reached = islandsOf(level).map((island) => Number(island === home));
  const { objects } = reportOn(level);
  return { name, packed: packLevel({ solids: solids.mesh, floor }), reached: reached.join(''), objects };
}

export function levelLines({ name, metres, triangles, spawn, objects }: LevelReport): readonly string[] {
  const start = spawn === null ? 'the largest floor' : `the spawn point at ${pointText(spawn)}`;
  const unreached = objects.filter(({ reach }) => reach !== 'reached');
  const lineOf = (object: ViewedObject): string =>
    `  ${plainText(objectLabel(object))} at ${pointText(object)}: ${REACH_WORDS[object.reach]}`;
  const size = `${Math.round(metres.x)} by ${Math.round(metres.z)} metres, and ${Math.round(metres.y)} high`;
  return [
    `${plainText(name)}: a level of ${size}, with ${triangles.solids} triangles of solids and ${triangles.floor} of floor`,
    `From ${start}, a creature reaches ${objects.length - unreached.length} of ${objects.length} objects.`,
    ...unreached.slice(0, NAMED_MAX).map(lineOf),
    ...(unreached.length > NAMED_MAX ? [`  and ${unreached.length - NAMED_MAX} more`] : []),
    '',
  ];
}

/** Returns the island of the spawn point. Without one, it's the island with the most triangles. */
function homeOf(level: SurveyedLevel): number | undefined {
  if (level.spawn !== undefined) return islandAt(level, inCentimetres(level.spawn));
  const islands = Map.groupBy(islandsOf(level), (island) => island);
  return [...islands.values()].toSorted((one, other) => other.length - one.length)[0]?.[0];
}

/** A chest's own mesh parts its position from the floor. */
function pointsBeside({ box }: LevelObjectData): readonly Point3[] {
  if (box === undefined) return [];
  const { foot, across, along } = box;
  return [across, along].flatMap(([x, z]) => {
    const share = 1 + BESIDE_CM / Math.hypot(x, z);
    return [share, -share].map((by) => ({ ...foot, x: foot.x + Math.round(by * x), z: foot.z + Math.round(by * z) }));
  });
}

function islandsOf({ floor }: FlooredLevel): readonly number[] {
  return Array.from({ length: floor.corners.length / 3 }, (_, triangle) => floorOf(floor).islandOf(triangle));
}

function inCentimetres({ x, y, z }: Point3): Point3 {
  return { x: Math.round(x * 100), y: Math.round(y * 100), z: Math.round(z * 100) };
}

function pointText({ x, y, z }: Point3): string {
  return [x, y, z].map((metres) => Math.round(metres * 10) / 10).join(', ');
}
