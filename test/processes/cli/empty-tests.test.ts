// `bluemarble test` names the files that test nothing.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { PROGRAM } from '../../support/program.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const IMPORT = "import { describe, test } from 'node:test';";
const FILES = {
  'empty.test.ts': '',
  'unused.test.ts': IMPORT,
  'tested.test.ts': `${IMPORT} test('it works', () => {});`,
  'late.test.ts': `${IMPORT} await new Promise((go) => setImmediate(go)); describe('all', () => test.skip('later'));`,
};

test('a file without tests is named, and still passes', (t) => {
  const cwd = studioFolder(t);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, [...PROGRAM, 'test'], { cwd, env, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
  assert.deepEqual((stdout + stderr).match(/\S+(?= has no tests)/g)?.toSorted(), ['empty.test.ts', 'unused.test.ts']);
});
