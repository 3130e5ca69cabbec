// Packs a level's triangles into a short text, and unpacks them again.
//
// The import packs, and each node unpacks. Worlds keep these texts with their code, so every version must stay readable.
// The text is base64url of: the version, the solids, the floor, perhaps its creatures' size, and a checksum.
// A mesh is its `x`, `y`, `z` and corners.
// Each list stores the difference to an earlier number, and a repeated difference once. So a grid costs only its heights.
// Deflate would be shorter, but this folder has no `node:zlib`, and the web's decompression isn't synchronous.
import { fromBase64Url, toBase64Url } from '../base64url.ts';
import { ByteReader, ByteWriter } from '../bytes.ts';
import { crc32c } from '../crc32c.ts';
import { InvalidInputError } from '../errors.ts';
import { LEVEL_CM_MAX, type LevelMeshes, type Mesh } from './level.ts';

/** Each node holds the unpacked triangles and their index in memory. The limit is for each of the two meshes. */
export const LEVEL_TRIANGLES_MAX = 2_500_000;

const VERSION = 1;
const CHECKSUM_BYTES = 4;
/** How far back the earlier number may lie: one number, one triangle, or one square of a grid. */
const LAGS = [1, 3, 6];
const AXES = [0, 1, 2];

type Numbers = Int32Array | Uint32Array;

/** `unpackLevel` returns exactly these numbers, in the same order. */
export function packLevel({ solids, floor }: LevelMeshes): string {
  const writer = new ByteWriter().u8(VERSION);
  for (const { points, corners } of [solids, floor]) {
    writer.varint(points.length / 3).varint(corners.length / 3);
    for (const axis of AXES) writer.raw(shortestList(points.filter((_, at) => at % 3 === axis)));
    writer.raw(shortestList(corners));
  }
  if (floor.creature !== undefined) writer.varint(floor.creature.heightCm).varint(floor.creature.stepCm);
  return toBase64Url(writer.u32(crc32c(writer.view())).finish());
}

/** Throws `InvalidInputError` for a damaged text. All points lie within `LEVEL_CM_MAX`, and all corners name a point. */
export function unpackLevel(packed: string): LevelMeshes {
  try {
    return levelIn(fromBase64Url(packed));
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new InvalidInputError(`A level's triangles can't be unpacked: ${cause.message}. Import its file again.`);
  }
}

function shortestList(numbers: Numbers): Uint8Array {
  return LAGS.map((lag) => listOf(numbers, lag)).reduce((best, next) => (next.length < best.length ? next : best));
}

/** Each varint has a difference's size, then a bit for its sign, then a bit that says whether a count follows. */
function listOf(numbers: Numbers, lag: number): Uint8Array {
  const writer = new ByteWriter().u8(lag);
  const differenceAt = (at: number): number => (numbers[at] ?? 0) - (at < lag ? 0 : (numbers[at - lag] ?? 0));
  for (let at = 0; at < numbers.length;) {
    const difference = differenceAt(at);
    let count = 1;
    while (at + count < numbers.length && differenceAt(at + count) === difference) count++;
    writer.varint(4 * Math.abs(difference) + (difference < 0 ? 2 : 0) + (count > 1 ? 1 : 0));
    if (count > 1) writer.varint(count);
    at += count;
  }
  return writer.finish();
}

function levelIn(bytes: Uint8Array): LevelMeshes {
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < 1 || new ByteReader(bytes, end).u32() !== crc32c(bytes, 0, end)) {
    throw new InvalidInputError('the checksum is wrong');
  }
  const reader = new ByteReader(bytes, 0, end);
  if (reader.u8() !== VERSION) throw new InvalidInputError('a newer release packed them');
  const [solids, floor] = [readMesh(reader), readMesh(reader)];
  const creature = reader.remaining > 0 ? { heightCm: reader.varint(), stepCm: reader.varint() } : undefined;
  if (reader.remaining > 0) throw new InvalidInputError('the text is too long');
  if (creature !== undefined && Math.max(creature.heightCm, creature.stepCm) > LEVEL_CM_MAX) {
    throw new InvalidInputError('a number is out of range');
  }
  return { solids, floor: creature === undefined ? floor : { ...floor, creature } };
}

function readMesh(reader: ByteReader): Mesh {
  const [pointCount, triangleCount] = [reader.varint(), reader.varint()];
  if (triangleCount > LEVEL_TRIANGLES_MAX || pointCount > 3 * LEVEL_TRIANGLES_MAX) {
    throw new InvalidInputError('there are too many');
  }
  const [points, corners] = [new Int32Array(3 * pointCount), new Uint32Array(3 * triangleCount)];
  for (const first of AXES) readList(reader, { into: points, first, stride: 3, min: -LEVEL_CM_MAX, max: LEVEL_CM_MAX });
  readList(reader, { into: corners, first: 0, stride: 1, min: 0, max: pointCount - 1 });
  return { points, corners };
}

interface ListTarget {
  readonly into: Numbers;
  readonly first: number;
  readonly stride: number;
  readonly min: number;
  readonly max: number;
}

function readList(reader: ByteReader, { into, first, stride, min, max }: ListTarget): void {
  const lag = reader.u8();
  if (!LAGS.includes(lag)) throw new InvalidInputError('a list has an unknown form');
  const back = lag * stride;
  for (let at = first; at < into.length;) {
    const token = reader.varint();
    const difference = Math.floor(token / 4) * (token % 4 >= 2 ? -1 : 1);
    for (let count = token % 2 === 1 ? reader.varint() : 1; count > 0; count--, at += stride) {
      const value = difference + (at < back ? 0 : (into[at - back] ?? 0));
      if (at >= into.length || value < min || value > max) throw new InvalidInputError('a number is out of range');
      into[at] = value;
    }
  }
}
