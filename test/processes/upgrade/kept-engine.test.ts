// A world keeps its engine, so a later release replays today's entries without a gate.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { REVISION } from '../../../src/world/core/revision.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, pidsOf, until, upBy } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
const WORLD = `import { feature, t, table, world } from 'bluemarble';
const bell = feature('linearizable', { rings: table({ player: t.player.key, count: t.counter }) })
  .commands({ ring: ({ rings, player }) => rings.add(player, { count: 1 }).count });
export default world({ bell });
`;

/** Builds a release with the next revision. Its `add` counts tenfold, and it has no gate for that. */
function nextRelease(t: TestContext): readonly string[] {
  const home = dirname(folderOf(t));
  for (const name of ['src', 'tools', 'earth', 'package.json'])
    cpSync(join(ROOT, name), join(home, name), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(home, 'node_modules'));
  const replace = (path: string, old: string, changed: string): void => {
    const text = readFileSync(join(home, path), 'utf8');
    assert.ok(text.includes(old), old);
    writeFileSync(join(home, path), text.replace(old, changed));
  };
  replace('src/world/core/revision.ts', `REVISION: number = ${REVISION};`, `REVISION: number = ${REVISION + 1};`);
  replace('src/authoring/core/rows.ts', 'begun[name], more[name])', "begun[name], name === 'count' ? 10 : more[name])");
  execFileSync(process.execPath, [join(home, 'tools/build-program.ts')]);
  return [join(home, 'dist/cli/main.js')];
}

async function started(t: TestContext, program: readonly string[], folder: string, ...words: string[]) {
  const port = await freeBasePort();
  const world = upBy(program, t, folder, ['--port', String(port), ...words]);
  const view = await until(world, allUp);
  const { topology } = JSON.parse(readFileSync(join(folder, 'world.json'), 'utf8'));
  const urls = topology.nodes.map(({ httpPort }: { httpPort: number }) => `ws://127.0.0.1:${httpPort}`);
  const entrance = connect(urls, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  const me = await entrance.enter({ name: 'ann', password: 'long enough' });
  t.after(() => me.session.close());
  return { world, view, ring: (): Promise<number> => Object(me).bell.ring().orThrow() };
}

test('a later release with a changed rule opens a killed world and its backup, and changes no old result', async (t) => {
  const [file, folder] = [join(studioFolder(t), 'world.ts'), folderOf(t)];
  const bucket = join(dirname(folder), 'bucket');
  writeFileSync(file, WORLD);
  const today = await started(t, PROGRAM, folder, '--world', file, '--topology', 'small');
  assert.equal((await runCommand(['backup', '--to', bucket, '--data', folder])).code, 0);
  assert.deepEqual([await today.ring(), await today.ring(), await today.ring()], [1, 2, 3]);
  const rungAtMs = Date.now();
  await waitUntil('the backup has the rings', async () => {
    await today.ring();
    const { timelines } = JSON.parse((await runCommand(['backup', '--list', bucket, '--json'])).out || '{}');
    return timelines?.[0]?.spans.at(-1)?.toMs > rungAtMs;
  });
  const rung = await today.ring();
  await end(today.world, 'SIGKILL');
  for (const pid of pidsOf(today.view)) execFileSync('sh', ['-c', `kill -9 ${pid} || true`], { stdio: 'ignore' });
  assert.ok(existsSync(join(folder, `code/engine.${REVISION}`)));
  cpSync(bucket, `${bucket}-then`, { recursive: true });

  const next = nextRelease(t);
  const opened = await started(t, next, folder, '--service');
  assert.equal(await opened.ring(), rung + 10);
  assert.equal(await end(opened.world, 'SIGTERM'), 0, await opened.world.err);

  const restored = await started(t, next, folderOf(t), '--replace', '--backup', `${bucket}-then`);
  const count = (await restored.ring()) - 10;
  assert.ok(count >= 3 && count <= rung, `the backup has ${count} of ${rung} rings`);
  assert.equal(await end(restored.world, 'SIGTERM'), 0, await restored.world.err);
});
