// `bluemarble test` names the files that test nothing, and outlasts the reader of its report.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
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

test("if the report's reader leaves early, the command prints no trace, and exits with the tests' result", async (t) => {
  const cwd = studioFolder(t);
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  for (const [expected, body] of ['', 'throw 1'].entries()) {
    writeFileSync(join(cwd, 'one.test.ts'), `${IMPORT} test('it', () => { console.log('x'.repeat(2e5)); ${body} });`);
    const child = spawn(process.execPath, [...PROGRAM, 'test'], { cwd, env });
    child.stdout.destroy();
    const [stderr, [code]] = await Promise.all([textOf(child.stderr), once(child, 'close')]);
    assert.deepEqual([code, stderr], [expected, '']);
  }
});
