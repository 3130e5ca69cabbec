// The built program starts some modules as threads, by their own paths. The bundler must keep these paths.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, globSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { startThread } from '../../../src/adapters/node/processes/thread.ts';

const ROOT = new URL('../../../', import.meta.url);
const builtOf = (source: string): URL => new URL(source.replace(/^src/, 'dist').replace(/\.ts$/, '.js'), ROOT);

test('the built program has a file for each module that runs as a thread', () => {
  const threads = globSync('src/**/*.ts', { cwd: ROOT }).filter((path) =>
    readFileSync(new URL(path, ROOT), 'utf8').includes('workInThread(import.meta.url'),
  );
  assert.ok(threads.length > 0);
  assert.deepEqual(
    threads.filter((path) => !existsSync(builtOf(path))),
    [],
  );
});

test('the built program can run the thread that erases players from old audit logs', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-built-thread-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const failure = await new Promise((ended) => {
    startThread(
      builtOf('src/host/audit/forgetting.ts').href,
      { kind: 'erase', folder },
      { said: () => undefined, ended },
    );
  });
  assert.equal(failure, undefined);
});
