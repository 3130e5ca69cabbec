// Files that are published on a disk that takes only the first bytes of them.
//
// A limit on the size of files does what a disk does that is nearly full: the write that reaches it is cut
// short without an error, and only the next one fails.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

const ADAPTERS: string = new URL('../../../src/adapters/node/', import.meta.url).href;
/** Of at least 512 bytes each, as shells count them. */
const BLOCKS = 4;

test('a file that does not fit on the disk is refused, and the former one is whole', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-publish-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'world.json'), '{"former":true}\n');
  const code = `
    import { publishJson } from '${ADAPTERS}files/process-files.ts';
    try {
      publishJson(${JSON.stringify(folder)}, 'world.json', { text: 'x'.repeat(100_000) });
      process.stdout.write('it was taken');
    } catch (cause) {
      process.stdout.write(cause.message);
    }`;
  const words = ['--input-type=module', '-e', code];
  const limited = ['-c', `ulimit -f ${BLOCKS}; exec "$@"`, 'sh', process.execPath, ...words];
  const { stdout } = spawnSync('sh', limited, { encoding: 'utf8' });
  assert.match(stdout, /world\.json can't be written \(EFBIG\): make room/);
  assert.equal(readFileSync(join(folder, 'world.json'), 'utf8'), '{"former":true}\n');
  assert.deepEqual(readdirSync(folder), ['world.json']);
});
