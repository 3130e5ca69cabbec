// The Godot add-on has what a project needs of a copied folder.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { GODOT_ADDON, staleUids } from '../../tools/godot-uids.ts';

const read = (path: string): string => readFileSync(join(GODOT_ADDON, path), 'utf8');

test('each script of the Godot add-on has its .uid: `npm run uids` writes them', () => {
  assert.deepEqual([...staleUids(GODOT_ADDON).keys()], []);
});

test("each global class of the Godot add-on begins with BlueMarble, so that it can't clash with a game's", () => {
  const names = globSync('**/*.gd', { cwd: GODOT_ADDON }).flatMap(
    (path) => /^class_name (\w+)/m.exec(read(path))?.[1] ?? [],
  );
  assert.ok(names.includes('BlueMarbleClient'));
  assert.deepEqual(
    names.filter((name) => !name.startsWith('BlueMarble')),
    [],
  );
});

test('the npm package ships the Godot add-on, with the licence of BlueMarble', () => {
  const { files }: { files: string[] } = JSON.parse(read('../../../../package.json'));
  assert.ok(files.includes('clients/godot/addons/bluemarble'));
  assert.equal(read('LICENSE.md'), read('../../../../LICENSE'));
});
