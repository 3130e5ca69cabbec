// Builds levels by code, and has one sample level that the tests of all subjects share.
//
// All measures are metres, with `y` up. The sample is asymmetric, so a mirrored or swapped axis fails a test.
import { bakeFloor, type FloorMeasures } from '../../src/adapters/recast/bake-floor.ts';
import {
  type At,
  type Box,
  type LevelData,
  type LevelMeshes,
  type LevelObjectData,
  type Mesh,
  type Point3,
  USUAL_BODY,
} from '../../src/base/levels/level.ts';
import { packLevel } from '../../src/base/levels/packed-level.ts';

type Span = readonly [from: number, to: number];
type Corner = readonly [x: number, y: number, z: number];
/** Triangles, each with its corners counter-clockwise as seen from outside. */
export type Shape = readonly (readonly [Corner, Corner, Corner])[];

export interface Extent {
  readonly x: Span;
  readonly y: Span;
  readonly z: Span;
}

/** The direction in which a ramp or stairs lead up. */
export type Towards = '+x' | '-x' | '+z' | '-z';

export interface PlannedObject {
  readonly type: string;
  readonly name?: string;
  /** A point, or the space that a door, a portal or water fills. */
  readonly at: Point3 | Extent;
  readonly properties?: LevelObjectData['properties'];
}

export interface LevelPlan {
  readonly solids: readonly Shape[];
  readonly objects?: readonly PlannedObject[];
  readonly measures?: FloorMeasures;
  readonly file?: string;
}

export function box(extent: Extent): Shape {
  return block(extent, () => extent.y[1]);
}

/** A wedge that rises from the extent's bottom to its top. */
export function ramp(extent: Extent, towards: Towards): Shape {
  const end = towards.startsWith('+') ? 1 : 0;
  return block(extent, (xEnd, zEnd) => extent.y[(towards.endsWith('x') ? xEnd : zEnd) === end ? 1 : 0]);
}

/** Solid steps of about `riser` metres each. The last one is level with the extent's top. */
export function stairs(extent: Extent, towards: Towards, riser: number = 0.2): Shape {
  const [bottom, top] = extent.y;
  const count = Math.round((top - bottom) / riser);
  const axis = towards.endsWith('x') ? 'x' : 'z';
  const [low, high] = towards.startsWith('+') ? extent[axis] : [extent[axis][1], extent[axis][0]];
  return Array.from({ length: count }, (_, step) => {
    const [one, other] = [low + ((high - low) * step) / count, low + ((high - low) * (step + 1)) / count];
    const y: Span = [bottom, bottom + ((top - bottom) * (step + 1)) / count];
    return box({ ...extent, y, [axis]: [Math.min(one, other), Math.max(one, other)] });
  }).flat();
}

/** A sheet of terrain, with a point every `spacing` metres. */
export function hills(
  area: Pick<Extent, 'x' | 'z'>,
  heightAt: (x: number, z: number) => number,
  spacing: number = 2,
): Shape {
  const cornerAt = (x: number, z: number): Corner => [x, heightAt(x, z), z];
  const triangles: Shape[number][] = [];
  for (let z = area.z[0]; z < area.z[1]; z += spacing) {
    for (let x = area.x[0]; x < area.x[1]; x += spacing) {
      const [east, south] = [x + spacing, z + spacing];
      triangles.push(...quad(cornerAt(x, z), cornerAt(x, south), cornerAt(east, south), cornerAt(east, z)));
    }
  }
  return triangles;
}

/** Turns a shape around the origin's vertical axis. */
export function turned(shape: Shape, degrees: number): Shape {
  const turn = ([x, y, z]: Corner): Corner => {
    const point = turnedPoint({ x, y, z }, degrees);
    return [point.x, y, point.z];
  };
  return shape.map(([a, b, c]) => [turn(a), turn(b), turn(c)]);
}

export function turnedPoint({ x, y, z }: Point3, degrees: number): Point3 {
  const [cos, sin] = [Math.cos((degrees * Math.PI) / 180), Math.sin((degrees * Math.PI) / 180)];
  return { x: x * cos + z * sin, y, z: z * cos - x * sin };
}

export function meshOf(shapes: readonly Shape[]): Mesh {
  const numbers = new Map<string, number>();
  const points: number[] = [];
  const corners: number[] = [];
  for (const triangle of shapes.flat()) {
    const own = triangle.map((corner) => {
      const point = corner.map(cmOf);
      const key = point.join();
      if (!numbers.has(key)) numbers.set(key, points.push(...point) / 3 - 1);
      return numbers.get(key) ?? 0;
    });
    if (new Set(own).size === 3) corners.push(...own);
  }
  return { points: Int32Array.from(points), corners: Uint32Array.from(corners) };
}

/** Converts metres to the centimetres that queries take. */
export function atOf({ x, y, z }: Point3): At {
  return { x: cmOf(x), y: cmOf(y), z: cmOf(z) };
}

export function boxOf({ x, y, z }: Extent): Box {
  return {
    foot: atOf({ x: (x[0] + x[1]) / 2, y: y[0], z: (z[0] + z[1]) / 2 }),
    across: [cmOf((x[1] - x[0]) / 2), 0],
    along: [0, cmOf((z[1] - z[0]) / 2)],
    height: cmOf(y[1] - y[0]),
  };
}

export async function meshesOf({ solids, objects = [], measures = USUAL_BODY }: LevelPlan): Promise<LevelMeshes> {
  const mesh = meshOf(solids);
  return { solids: mesh, floor: await bakeFloor(mesh, measures, objects.map(objectOf)) };
}

/** Returns the level as an import of its file would. Objects get the ids 1, 2 and so on. */
export async function levelOf(plan: LevelPlan): Promise<LevelData> {
  const { objects = [], file = 'level.glb' } = plan;
  return { kind: 'level', file, packed: packLevel(await meshesOf(plan)), objects: objects.map(objectOf) };
}

function objectOf({ type, name = type, at, properties = {} }: PlannedObject, index: number): LevelObjectData {
  const named = { id: index + 1, name, type, properties };
  if (isPoint(at)) return { ...named, ...at };
  const space = boxOf(at);
  return { ...named, x: space.foot.x / 100, y: space.foot.y / 100, z: space.foot.z / 100, box: space };
}

function isPoint(at: Point3 | Extent): at is Point3 {
  return typeof at.x === 'number';
}

function block({ x, y, z }: Extent, topAt: (xEnd: 0 | 1, zEnd: 0 | 1) => number): Shape {
  const low = (xEnd: 0 | 1, zEnd: 0 | 1): Corner => [x[xEnd], y[0], z[zEnd]];
  const high = (xEnd: 0 | 1, zEnd: 0 | 1): Corner => [x[xEnd], topAt(xEnd, zEnd), z[zEnd]];
  return [
    ...quad(high(0, 0), high(0, 1), high(1, 1), high(1, 0)),
    ...quad(low(0, 0), low(1, 0), low(1, 1), low(0, 1)),
    ...quad(low(0, 0), high(0, 0), high(1, 0), low(1, 0)),
    ...quad(low(0, 1), low(1, 1), high(1, 1), high(0, 1)),
    ...quad(low(0, 0), low(0, 1), high(0, 1), high(0, 0)),
    ...quad(low(1, 0), high(1, 0), high(1, 1), low(1, 1)),
  ];
}

function quad(a: Corner, b: Corner, c: Corner, d: Corner): Shape {
  return [
    [a, b, c],
    [a, c, d],
  ];
}

function cmOf(metres: number): number {
  return Math.round(metres * 100) + 0;
}

/** Places of the sample level, at the feet. */
export const SAMPLE_POINTS = {
  spawn: { x: 2, y: 0, z: 3 },
  /** Nothing stands between the spawn point and here. */
  field: { x: 10, y: 0, z: 6 },
  /** The bridge runs along `x`, from 14 to 22. Its ramps begin at 6 and at 30. */
  onBridge: { x: 18, y: 4, z: -8 },
  underBridge: { x: 18, y: 0, z: -8 },
  westOfRamp: { x: 4, y: 0, z: -8 },
  eastOfRamp: { x: 31, y: 0, z: -8 },
  /** The house's doorway is 1 m wide, and has no door. */
  beforeHouse: { x: -4, y: 0, z: 6.5 },
  downstairs: { x: -9, y: 0, z: 6.5 },
  upstairs: { x: -9, y: 3, z: 6.5 },
  /** The stairs lead straight from here to `stairsTop`. */
  stairsFoot: { x: -8, y: 0, z: 11 },
  stairsTop: { x: -14.5, y: 3, z: 11 },
  /** The room has a roof. Its only opening is the door, between these two. */
  beforeDoor: { x: 23, y: 0, z: 10 },
  inRoom: { x: 23, y: 0, z: 15 },
  /** The crate is 1 m high and wide. */
  onCrate: { x: 6.5, y: 1, z: 12.5 },
  /** No way leads up here. */
  onRoof: { x: 23, y: 3.3, z: 15 },
  /** The water is 3 m deep, and stands on the ground. */
  inWater: { x: -12, y: 1.5, z: -10 },
} as const satisfies Record<string, Point3>;

export const SAMPLE_DOOR: Extent = { x: [22, 24], y: [0, 2.4], z: [12, 12.3] };
export const SAMPLE_WATER: Extent = { x: [-16, -8], y: [0, 3], z: [-13, -7] };

const BRIDGE = [
  ramp({ x: [6, 14], y: [0, 4], z: [-10, -6] }, '+x'),
  box({ x: [14, 22], y: [3.6, 4], z: [-10, -6] }),
  ramp({ x: [22, 30], y: [0, 4], z: [-10, -6] }, '-x'),
];

const HOUSE = [
  box({ x: [-16, -6], y: [0, 6], z: [3.7, 4] }),
  box({ x: [-16, -6], y: [0, 6], z: [12, 12.3] }),
  box({ x: [-16.3, -16], y: [0, 6], z: [3.7, 12.3] }),
  box({ x: [-6, -5.7], y: [0, 6], z: [3.7, 6] }),
  box({ x: [-6, -5.7], y: [2.2, 6], z: [6, 7] }),
  box({ x: [-6, -5.7], y: [0, 6], z: [7, 12.3] }),
  stairs({ x: [-13.5, -9], y: [0, 3], z: [10, 12] }, '-x'),
  box({ x: [-16, -6], y: [2.8, 3], z: [4, 10] }),
  box({ x: [-16, -13.5], y: [2.8, 3], z: [10, 12] }),
  box({ x: [-16.3, -5.7], y: [6, 6.3], z: [3.7, 12.3] }),
];

const ROOM = [
  box({ x: [20, 22], y: [0, 3], z: [12, 12.3] }),
  box({ x: [22, 24], y: [2.4, 3], z: [12, 12.3] }),
  box({ x: [24, 27], y: [0, 3], z: [12, 12.3] }),
  box({ x: [20, 27], y: [0, 3], z: [18, 18.3] }),
  box({ x: [19.7, 20], y: [0, 3], z: [12, 18.3] }),
  box({ x: [27, 27.3], y: [0, 3], z: [12, 18.3] }),
  box({ x: [19.7, 27.3], y: [3, 3.3], z: [12, 18.3] }),
];

/** Spread it to add solids or objects of your own. The ground reaches from -20 to 34 in `x`, and -16 to 22 in `z`. */
export const SAMPLE_PLAN = {
  file: 'sample.glb',
  solids: [
    box({ x: [-20, 34], y: [-1, 0], z: [-16, 22] }),
    box({ x: [6, 7], y: [0, 1], z: [12, 13] }),
    ...BRIDGE,
    ...HOUSE,
    ...ROOM,
  ],
  objects: [
    { type: 'spawn', at: SAMPLE_POINTS.spawn },
    { type: 'door', at: SAMPLE_DOOR },
    { type: 'water', at: SAMPLE_WATER },
  ],
} as const satisfies LevelPlan;

let sample: Promise<LevelData> | undefined;

/** Bakes the sample once for each process. */
export function sampleLevel(): Promise<LevelData> {
  return (sample ??= levelOf(SAMPLE_PLAN));
}
