// A file that can't be a level is refused with its likely cause.
import assert from 'node:assert/strict';
import test from 'node:test';
import { encode } from 'fast-png';
import { requirePackages } from '../../../src/adapters/gltf/level-packages.ts';
import { InvalidInputError } from '../../../src/base/errors.ts';
import { cube, GROUND, read, TestGltf, type TestNode } from '../../support/gltf.ts';

const POINTER = 'version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12345\n';
const WALLS = [-4, 4].flatMap((by) => [cube('A', [by, 1.5, 0], [0.2, 3, 8]), cube('B', [0, 1.5, by], [8, 3, 0.2])]);

const room = (more: TestNode): TestGltf => new TestGltf({ children: [GROUND, ...WALLS], ...more });

function refuses(message: RegExp, ...given: Parameters<typeof read>): Promise<void> {
  return assert.rejects(read(...given), (cause) => {
    assert.ok(cause instanceof InvalidInputError, String(cause));
    assert.match(cause.message, message);
    return true;
  });
}

test('a level at the wrong scale, or on its side, is refused', async () => {
  await refuses(/in centimetres: it's 1000 by 1000 m.*Scale it by 0\.01/, room({ scale: [100, 100, 100] }));
  await refuses(/10,000 m across\. If its unit is the centimetre/, room({ scale: [1000, 1000, 1000] }));
  await refuses(/only 0\.1 by 0\.1 m.*Scale it up/, room({ scale: [0.01, 0.01, 0.01] }));
  await refuses(/on its side.*"\+Y Up"/, room({ rotation: [Math.SQRT1_2, 0, 0, Math.SQRT1_2] }));
});

test('a node of the type body overrules a guess', async () => {
  const cliff = new TestGltf(GROUND, cube('Cliff', [0, 20, 5], [40, 40, 1]));
  await refuses(/on its side/, cliff);
  assert.ok((await read(cliff.add({ extras: { type: 'body' } }))).floor.corners.length > 0);
});

test('a level too far from the origin is refused, and a far backdrop is named', async () => {
  await refuses(/5,005 m from the origin.*Move it closer, or the whole level/, room({ translation: [5_000, 0, 0] }));
  const sky = cube('Sky', [0, 0, 0], [9_000, 9_000, 9_000]);
  await refuses(/"Sky" lies up to 4,500 m.*solid: false/, room({}).add(...WALLS, sky));
});

test('a level without a floor is refused', async () => {
  await refuses(/no floor, because it has no meshes/, new TestGltf({ name: 'Spawn' }));
  await refuses(/no floor, because no triangle/, room({ extras: { solid: false } }));
  await refuses(
    /no floor\. It marks colliders, such as "Post-col"/,
    room({}).add(cube('Post-col', [0, 2, 0], [0.2, 4, 0.2])),
  );
  await refuses(/no floor\..*0\.8 m wide.*can stand nowhere/, new TestGltf(cube('Beam', [0, 0, 0], [9, 0.1, 0.3])));
  const tent = new TestGltf();
  await refuses(/steeper than 45/, tent.add({ mesh: tent.mesh([0, 0, 0, 0, 0, 9, 2, 9, 0]) }));
});

test('too many triangles are refused before they are placed', async () => {
  const level = new TestGltf(GROUND);
  const mesh = level.mesh([0, 0, 0], { indices: level.accessor(new Uint16Array(30_000), 'SCALAR') });
  level.add(...Array.from({ length: 300 }, (_, at) => ({ name: `Tree.${at}`, mesh })));
  await refuses(/3,000,012 solid triangles, 3,000,000 of them in "Tree"/, level);
});

test('a number that is none is refused with its node', async () => {
  const level = new TestGltf(GROUND);
  await refuses(
    /"Spike" has a point that isn't a number/,
    level.add({ name: 'Spike', mesh: level.mesh([0, 0, 0, 1, Number.NaN, 0, 0, 0, 1]) }),
  );
  await refuses(/"Lost" has a position, rotation or scale/, room({ name: 'Lost', translation: [0, Number.NaN, 0] }));
});

test('a file that is cut off anywhere is refused', async () => {
  for (const whole of [room({}).glb(), Buffer.from(room({}).text())]) {
    for (let length = 0; length < whole.length; length += 7)
      await refuses(/half written|isn't a glTF/, whole.subarray(0, length));
  }
});

test('a buffer that is missing, short, remote or a pointer is refused', async () => {
  const level = room({});
  const text = level.text('my%20keep.bin');
  await refuses(/buffer my keep\.bin doesn't exist/, text);
  await refuses(/half written: its buffer my keep\.bin has 50 of 168 bytes/, text, {
    'my keep.bin': level.binary.subarray(0, 50),
  });
  await refuses(/buffer my keep\.bin is a Git LFS pointer.*git lfs pull/, text, {
    'my keep.bin': Buffer.from(POINTER),
  });
  await refuses(/is a URL, and imports fetch nothing/, level.text('http://127.0.0.1:1/keep.bin'));
});

test('another kind of file is refused', async () => {
  await refuses(/It is a Git LFS pointer/, POINTER);
  for (const text of ['Kaydara FBX Binary', '{"layers":[]}']) await refuses(/isn't a glTF file/, text);
  await refuses(/version 1\.0 of glTF/, '{"asset":{"version":"1.0"}}');
});

test('numbers that lead nowhere are refused', async () => {
  const changes: readonly (readonly [RegExp, list: 'nodes' | 'accessors' | 'bufferViews', object])[] = [
    [/no mesh 9/, 'nodes', { mesh: 9 }],
    [/no node 99/, 'nodes', { children: [99] }],
    [/node 0 has two parents/, 'nodes', { children: [0] }],
    [/accessor 0 lies outside/, 'accessors', { count: 39 }],
    [/buffer view 0 lies outside/, 'bufferViews', { byteOffset: 160 }],
    [/a triangle lacks a point/, 'bufferViews', { byteOffset: 72 }],
  ];
  for (const [message, list, change] of changes) {
    const level = room({});
    Object.assign(level.json[list][0] ?? {}, change);
    await refuses(message, level);
  }
});

test('an unknown compression is refused', async () => {
  const level = room({}).with({ extensionsRequired: ['STUDIO_squeeze'] });
  level.mesh([0, 0, 0], { extensions: { STUDIO_squeeze: {} } });
  await refuses(/need the extension STUDIO_squeeze/, level);
});

test("a heightmap that can't be read is refused", async () => {
  const png = encode({ width: 2, height: 2, channels: 3, data: Uint8Array.from({ length: 12 }, (_, at) => 9 * at) });
  const slope = Buffer.from(Uint16Array.from({ length: 400 }, (_, at) => 37 * at).buffer);
  const cases: readonly (readonly [RegExp, string, Uint8Array?])[] = [
    [/heightmap a\.png doesn't exist/, 'a.png'],
    [/isn't a \.png, \.r16 or \.raw/, 'a.exr', png],
    [/has colours/, 'a.png', png],
    [/damaged or half written/, 'a.png', png.subarray(0, -20)],
    [/make no square/, 'a.r16', new Uint8Array(9)],
    [/2049 by 2049 samples/, 'a.raw', new Uint8Array(2049 * 2049)],
    [/byte order of a Mac/, 'a.raw', slope.swap16()],
  ];
  for (const [message, heightmap, bytes] of cases) {
    const level = new TestGltf({ ...GROUND, extras: { type: 'terrain', heightmap } });
    await refuses(message, level, bytes && { [heightmap]: bytes });
  }
});

test('one command installs all missing packages', () => {
  assert.throws(
    () => requirePackages(['@absent/one', 'fast-png', '@absent/two']),
    /`npm install @absent\/one @absent\/two`/,
  );
});
