// The sandbox template stays as small as its README says. Its own tests are in `examples/homestead/tests`.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

const GAME = join(import.meta.dirname, '../../examples/homestead');

test('homestead has under 350 lines of rules, with comments and blank lines', () => {
  const files = globSync(['world.ts', 'rules/**/*.ts'], { cwd: GAME });
  const lines = files.flatMap((file) => readFileSync(join(GAME, file), 'utf8').trimEnd().split('\n'));
  assert.ok(files.length > 1 && lines.length < 350, `${files.length} files have ${lines.length} lines`);
});
