// Mutates glTF files, their heightmaps, and the packed levels that a world keeps.
//
// A bake has its own process and limits, and is slow. So only a few small levels get their floor here.
import assert from 'node:assert/strict';
import { crc32 } from 'node:zlib';
import { encode } from 'fast-png';
import { readUnbaked } from '../../../src/adapters/gltf/read-level.ts';
import { fromBase64Url, toBase64Url } from '../../../src/base/base64url.ts';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import { LEVEL_CM_MAX, type Mesh } from '../../../src/base/levels/level.ts';
import { packLevel, unpackLevel } from '../../../src/base/levels/packed-level.ts';
import type { Random } from '../../../src/base/random.ts';
import { prepareLevel } from '../../../src/world/terrain/known-level.ts';
import { cube, GROUND, read, TestGltf } from '../../support/gltf.ts';
import { anyOf, spoiledBytes } from '../../support/odd-values.ts';
import { damaged } from '../byte-sample.ts';
import { drawGltf, terrainWith } from '../gltf-files.ts';
import { mutatedText } from '../mutated-text.ts';
import { type Draw, judge, judgeLater, type Verdict } from '../target.ts';

const BAKED_CM_MAX = 2_000;
const BAKED_TRIANGLES_MAX = 2_000;
const HEIGHTS = Uint16Array.from({ length: 16 }, (_, at) => 1_000 * at);
const PNG = Buffer.from(encode({ width: 4, height: 4, depth: 16, channels: 1, data: HEIGHTS }));
const { solids: PNG_SOLIDS } = await readUnbaked(terrainWith('a.png'), () => PNG);
const PACKED = packLevel(await read(new TestGltf(GROUND, cube('Wall', [0, 1, 0], [1, 2, 3]))));
const PACKED_BYTES = fromBase64Url(PACKED);

export const draw: Draw = (random) => () =>
  anyOf(random, [readText, readText, readText, readText, readBinary, readPng, readRaw, readPacked])(random);

function readText(random: Random): Promise<Verdict> {
  const level = drawGltf(random);
  return judgeLevel(Buffer.from(mutatedText(level.text('a.bin'), random)), level.binary, random);
}

function readBinary(random: Random): Promise<Verdict> {
  const level = drawGltf(random);
  const spoil = (bytes: Buffer): Buffer => Buffer.from(anyOf(random, [damaged, spoiledBytes])(bytes, random));
  if (random.chance(1, 2)) return judgeLevel(spoil(level.glb()), undefined, random);
  return judgeLevel(Buffer.from(level.text('a.bin')), spoil(level.binary), random);
}

function readRaw(random: Random): Promise<Verdict> {
  const bytes = Buffer.from(damaged(new Uint8Array(HEIGHTS.buffer), random));
  return judgeLevel(terrainWith(anyOf(random, ['a.raw', 'a.r16'])), bytes, random);
}

/** Each chunk has a checksum, so damage gives the same heights or a refusal. */
function readPng(random: Random): Promise<Verdict> {
  const png = Buffer.from(damaged(PNG, random));
  if (random.chance(2, 3)) return judgeLevel(terrainWith('a.png'), withChecksums(png), random);
  return judgeLater(
    () => readUnbaked(terrainWith('a.png'), () => png),
    ({ solids }) => assert.deepEqual(solids, PNG_SOLIDS),
  );
}

function withChecksums(png: Buffer): Buffer {
  for (let at = 8; at + 12 <= png.length;) {
    const end = at + 8 + png.readUInt32BE(at);
    if (end + 4 <= png.length) png.writeUInt32BE(crc32(png.subarray(at + 4, end)), end);
    at = end + 4;
  }
  return png;
}

function judgeLevel(bytes: Buffer, linked: Buffer | undefined, random: Random): Promise<Verdict> {
  return judgeLater(
    async () => {
      const level = await readUnbaked(bytes, () => linked);
      const { points, corners } = level.solids;
      const isSmall = corners.length <= 3 * BAKED_TRIANGLES_MAX && points.every((cm) => Math.abs(cm) <= BAKED_CM_MAX);
      const isBaked = random.chance(1, 30) && isSmall;
      return { ...level, floor: isBaked ? await level.bake() : level.solids };
    },
    ({ solids, floor, objects }) => {
      for (const mesh of [solids, floor]) checkMesh(mesh);
      assert.deepEqual(unpackLevel(packLevel({ solids, floor })).solids, solids);
      assert.equal(new Set(objects.map(({ id }) => id)).size, objects.length);
      assert.ok(objects.every(({ x, y, z }) => [x, y, z].every((metres) => 100 * Math.abs(metres) <= LEVEL_CM_MAX)));
      // The bake's process hands them over as JSON, in which a number that is none becomes `null`.
      assert.doesNotMatch(
        JSON.stringify(objects.map(({ box = 0, properties }) => [box, properties])),
        /[:[,]null[,\]}]/,
      );
    },
  );
}

/** Damage must show. With a repaired checksum, a node must be able to index the triangles. */
function readPacked(random: Random): Verdict {
  if (random.chance(1, 4)) {
    const text = random.chance(1, 2) ? mutatedText(PACKED, random) : toBase64Url(damaged(PACKED_BYTES, random));
    return judge(
      () => unpackLevel(text),
      (level) => assert.equal(packLevel(level), PACKED),
    );
  }
  const body = spoiledBytes(PACKED_BYTES.subarray(0, -4), random);
  const text = toBase64Url(new ByteWriter().raw(body).u32(crc32c(body)).finish());
  return judge(
    () => unpackLevel(text),
    ({ solids, floor }) => {
      for (const mesh of [solids, floor]) checkMesh(mesh);
      prepareLevel(text, 'fuzzed');
    },
  );
}

function checkMesh({ points, corners }: Mesh): void {
  assert.ok(points.every((cm) => Math.abs(cm) <= LEVEL_CM_MAX));
  assert.ok(corners.length % 3 === 0 && corners.every((corner) => 3 * corner < points.length));
}
