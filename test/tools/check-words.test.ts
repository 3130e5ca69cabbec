// Each word keeps its one meaning in the sources.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { checkWords } from '../../tools/check-words.ts';

const root = join(import.meta.dirname, '../..');

test('no source uses a word in a retired meaning', () => {
  const paths = globSync('src/**/*.{ts,tsx}', { cwd: root });
  assert.ok(paths.includes('src/services/node.ts'));
  assert.deepEqual(
    paths.flatMap((path) => checkWords(path, readFileSync(join(root, path), 'utf8'))),
    [],
  );
});

test('each retired meaning is found, also beside a name that may stay', () => {
  for (const [path, line, instead] of [
    ['cli/a.ts', "// Reads the world's map.", 'topology'],
    ['host/growth/a.ts', "'Delete its map.json, and it fetches the map.'", 'topology'],
    ['host/a.ts', 'interface BackupWish {', 'options'],
    ['host/a.ts', "const ask = (wish: Change) => send('wish');", 'options'],
    ['services/a.ts', 'const { clock } = setting.doors;', 'ports'],
    ['world/zones/a.ts', 'function takeSlot() {', 'partition'],
    ['runtime/a.ts', '// The catalogue has all features.', 'registry'],
    ['world/a.ts', 'export interface Part {', 'RunningFeature'],
  ] as const)
    assert.match(checkWords(`src/${path}`, `\n${line}`).join(), new RegExp(`:2 says .*: write ${instead}`), line);
});

test("a game's maps, doors and slots pass, and so do stored names", () => {
  assert.deepEqual(checkWords('src/services/space/a.ts', "// The world's maps have doors. A map has no slot."), []);
  assert.deepEqual(checkWords('src/host/growth/a.ts', "ask({ kind: 'wish', wish: change }, '$map');"), []);
});
