// Before a publish, the operator learns which maps change, and whether the previous file can return.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock as clock } from '../../../src/adapters/node/clock.ts';
import { systemEntropy as entropy } from '../../../src/adapters/node/keys/secrets.ts';
import { mapChanges } from '../../../src/host/code/map-changes.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { tryChange } from '../../../src/host/publish/change-trial.ts';
import { changeInPlace } from '../../../src/host/publish/publishing.ts';
import { planRollback, rollbackLines, triedRollback } from '../../../src/host/publish/rollback.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const HEAD = `import { feature, holdings, t, table, tilemaps, world } from 'bluemarble';
const grid = (row) => ({ rows: ['...', row], objects: [{ id: 1, name: 'spawn', type: 'spawn', x: 0, y: 0 }] });`;
const land = (maps: string): string => `land: feature('regional', { maps: tilemaps({ ${maps} }, { start: 'town' }) })`;

async function tried(t: TestContext, before: string, after: string, ends = new Map<string, number>()) {
  const project = studioFolder(t);
  const read = (name: string, features: string) => {
    writeFileSync(join(project, name), `${HEAD}\nexport default world({ ${features} }, { stock: [] });`);
    return readWorldFile(join(project, name));
  };
  const [file, next] = [await read('first.ts', before), await read('next.ts', after)];
  const world = openWorld({ folder: join(project, 'data'), file, basePort: undefined, entropy });
  saveWorld(world);
  const change = changeInPlace(world, next, false);
  const planned = planRollback(world, next, change.topology);
  const own = { file: next.file, digest: next.digest };
  const { logs, refusal } = await tryChange(
    { ...change, folder: world.folder, own, ends, back: planned.toTry },
    { clock },
  );
  const warning = rollbackLines(triedRollback(planned, logs)).join('\n');
  return { world, next, refusal, warning, maps: mapChanges(file.features, next.features) };
}

test('renames, a new column and a new feature need no warning', async (t) => {
  const { refusal, warning } = await tried(
    t,
    "shop: feature('linearizable', { lots: table({ id: t.id, price: t.int }) })",
    `store: feature('linearizable', {
      offers: table({ id: t.id, gold: t.int.was('price'), note: t.text(9).optional }).was('lots') }).was('shop'),
    pets: feature('regional', { pets: table({ id: t.id }) })`,
  );
  assert.deepEqual([refusal, warning], [undefined, '']);
});

test("a first catalogue can't be rolled back", async (t) => {
  const { warning } = await tried(t, '', "shop: feature('linearizable', { goods: holdings.with({ kinds: [] }) })");
  assert.match(warning, /can't roll this change back.*\n.*has a catalogue/);
});

test('changed maps are listed, and a new one keeps the previous file out', async (t) => {
  const { maps, warning } = await tried(t, land("town: grid('...')"), land("town: grid('..#'), cave: grid('...')"));
  assert.deepEqual(maps, { added: ['cave'], changed: ['town'], renamed: [], removed: [] });
  assert.match(warning, /can't roll this change back.*\n.*"cave"/);
});

test("a trial that can't read a log's entries refuses the change", async (t) => {
  const { refusal } = await tried(t, '', "shop: feature('linearizable', {})", new Map([['economy', 1]]));
  assert.match(refusal ?? '', /^economy: no copy of its rows could be read/);
});

test('a larger map warns that a row on a new tile prevents the rollback', async (t) => {
  const town = (more: string) => land(`town: { ...grid(''), rows: ['...${more}', '...${more}'] }`);
  const { warning } = await tried(t, town(''), town('##'));
  assert.match(warning, /but not while:\n.*a row stands on a new tile of the map "town"/);
});
