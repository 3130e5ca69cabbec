// Studios that publish declarations of their features: these name only what the package exports, and stay short.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

/** Of a world with five calls. With contexts in them there were 17,000. */
const CHARACTERS_MAX = 6_000;

test('declarations of a feature have its rows and calls, and nothing of the inside of the package', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-declarations-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const words = [
    'node_modules/typescript/bin/tsc',
    '-p',
    'test/authoring/declarations',
    '--outDir',
    folder,
    '--pretty',
    'false',
  ];
  const { status, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  assert.equal(status, 0, stdout);
  for (const file of [
    'test/support/auction-world.d.ts',
    'examples/dungeon.d.ts',
    'examples/hunt.d.ts',
    'examples/ladder.d.ts',
    'examples/outpost.d.ts',
    'examples/stalls.d.ts',
  ]) {
    const text = readFileSync(join(folder, file), 'utf8');
    assert.doesNotMatch(text, /src\//, file);
    assert.ok(text.length < CHARACTERS_MAX, `${file} has ${text.length} characters`);
  }
});
