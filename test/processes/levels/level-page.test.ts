// A designer asks what the server sees of a level.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { cube, GROUND, TestGltf } from '../../support/gltf.ts';
import { writeLevel } from '../../support/planned-glb.ts';
import { SAMPLE_PLAN, SAMPLE_POINTS } from '../../support/levels.ts';
import type { Ending } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const MARKUP = '</script><b>{script}</b>';
const OBJECTS = [
  ...SAMPLE_PLAN.objects,
  { type: 'monster', name: 'upstairs', at: SAMPLE_POINTS.upstairs },
  { type: 'monster', name: 'locked in', at: SAMPLE_POINTS.inRoom },
  { type: 'monster', name: MARKUP, at: SAMPLE_POINTS.onRoof },
  { type: 'monster', name: 'adrift', at: { x: 60, y: 0, z: 0 } },
];

function studio(t: Ending) {
  const folder = studioFolder(t);
  const [level, world, page] = ['keep.glb', 'world.ts', 'levels.html'].map((name) => join(folder, name));
  assert.ok(level && world && page);
  writeLevel(level, { ...SAMPLE_PLAN, objects: OBJECTS });
  writeFileSync(
    world,
    `import { feature, tilemaps, world } from 'bluemarble';
import keep from './keep.glb';
const maps = tilemaps({ keep, yard: { rows: ['.#'] } }, { start: 'keep' });
export default world({ game: feature('regional', { maps }).queries({ look: () => 1 }) });`,
  );
  return { level, world, page };
}

test('feature maps names the objects that no creature reaches, in a level file and in a world', async (t) => {
  const { level, world } = studio(t);
  const { code, out, err } = await runCommand(['feature', 'maps', level]);
  assert.equal(code, 0, err);
  assert.match(out, /From the spawn point at 2, 0, 3, a creature reaches 5 of 7 objects/);
  assert.match(out, /monster "adrift"\) at 60, 0, 0: no walkable floor is there/);
  assert.match(out, /at 23, 3.3, 15: no way leads there/);
  const { maps } = JSON.parse((await runCommand(['feature', 'maps', world, '--json'])).out);
  const reaches = Object.fromEntries(
    maps[0].objects.map((each: Record<string, string>) => [each['name'], each['reach']]),
  );
  assert.partialDeepStrictEqual(reaches, { 'locked in': 'reached', [MARKUP]: 'cut-off', adrift: 'no-floor' });
  assert.deepEqual(maps[1].rows, ['.#']);
});

test('a creature reaches a solid object if it can stand beside it, and a terrain is no goal', async (t) => {
  const { level } = studio(t);
  const objects = [
    cube('Chest [type=chest]', [3, 0.5, 3], [1, 1, 1]),
    cube('Shrine [type=shrine]', [-2, 2, -2], [4, 4, 4]),
    cube('Lost [type=chest]', [30, 0.5, 3], [1, 1, 1]),
    { ...GROUND, extras: { type: 'terrain' } },
    { name: 'Spawn', translation: [3, 0, -3] },
  ];
  writeFileSync(level, new TestGltf(...objects).glb());
  const { out, err } = await runCommand(['feature', 'maps', level]);
  assert.match(out + err, /reaches 4 of 5 objects.\n.*"Lost"/);
});

test('an object high in the air has no floor, but a spawn point there has', async (t) => {
  const { level } = studio(t);
  const objects = [
    { name: 'Spawn', translation: [3, 8, -3] },
    { name: 'Coin [type=coin]', translation: [3, 1.5, 3] },
    { name: 'Portal', translation: [3, 8, 3] },
  ];
  writeFileSync(level, new TestGltf(GROUND, ...objects).glb());
  const { out, err } = await runCommand(['feature', 'maps', level]);
  assert.match(out + err, /reaches 2 of 3 objects.\n.*"Portal".*no walkable floor/);
});

test('--page overwrites no level, and needs a level and a folder', async (t) => {
  const { level, world, page } = studio(t);
  const before = readFileSync(level);
  for (const [words, refusal] of [
    [[world, '--page', level], /ends in \.html/],
    [[world, '--only', 'yard', '--page', page], /has none/],
    [[level, '--page', join(page, 'lost.html')], /can't be written \(ENOENT\)/],
  ] as const) {
    const { code, err } = await runCommand(['feature', 'maps', ...words]);
    assert.equal(code, 2, err);
    assert.match(err, refusal);
  }
  assert.deepEqual(readFileSync(level), before);
});

test('the page draws the level, and shows names as text', { skip: withoutBrowser }, async (t) => {
  const { world, page: file } = studio(t);
  assert.equal((await runCommand(['feature', 'maps', world, '--page', file])).code, 0);
  const { page, errors } = await openWindow(await openBrowser(t), pathToFileURL(file).href);
  assert.match(readFileSync(file, 'utf8'), /Copyright .* three\.js authors\s+Permission is hereby granted/);
  const withFloor = page.getByLabel('Show the floor');
  await withFloor.waitFor();
  const picture = (): Promise<Buffer> => page.locator('canvas').screenshot();
  const first = await picture();
  await withFloor.uncheck();
  await page.getByRole('button', { name: MARKUP }).click();
  await page.getByText('Cut above 5.5 m').waitFor();
  assert.notDeepEqual(await picture(), first);
  assert.match(await page.locator('section', { hasText: 'Unreachable' }).innerText(), /no way leads there[^]*adrift/);
  assert.deepEqual([await page.locator('b').count(), errors], [0, []]);
});
