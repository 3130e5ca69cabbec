// A studio's feature at version 1 with players in it, then at version 2: on real processes, as a studio does it.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Client } from '../../../src/client/index.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS, player, valueOf } from '../../support/players.ts';
import { allUp, end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import former from '../../support/studio/homes-1.ts';
import today from '../../support/studio/homes-2.ts';

const MAIN = fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url));
/** Kills the process that imports it once the nodes' topology is written, and before the world's own file is. */
const KILLER = `data:text/javascript,
  import fs from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  const rename = fs.renameSync;
  fs.renameSync = (from, to) => {
    rename(from, to);
    if (to.endsWith('topology.json')) process.kill(process.pid, 'SIGKILL');
  };
  syncBuiltinESMExports();`;

const fileOf = (version: number): string => {
  return fileURLToPath(new URL(`../../support/studio/homes-${version}.ts`, import.meta.url));
};

test('a feature gets a new version, and the same players find their things in it', { skip: untilNight }, async (t) => {
  const file = join(studioFolder(t), 'homes.ts');
  copyFileSync(fileOf(1), file);
  const basePort = await freeBasePort();
  const first = up(t, folderOf(t), '--world', file, '--port', String(basePort));
  await until(first, allUp);
  const [ann, bob] = await both(t, basePort, playerCalls(former));
  for (const thing of ['a rope', 'a lamp']) assert.equal(valueOf(await ann.ask('homes.keep', { thing })), null);
  valueOf(await bob.ask('homes.keep', { thing: 'a map' }));
  const full = await ann.ask('homes.keep', { thing: 'a bell' });
  assert.ok(full.kind === 'rejected' && full.reason === 'no-room');
  // The world does not notice: its nodes keep the code that they were started with.
  copyFileSync(fileOf(2), file);
  assert.deepEqual(valueOf(await ann.ask('homes.mine')), ['a rope', 'a lamp']);
  // Or they would come back, each in the place of who logs in under the same name.
  for (const client of [ann, bob]) client.close();
  assert.equal(await end(first, 'SIGTERM'), 0);
  const words = ['--import', KILLER, MAIN, 'up', '--data', first.folder];
  assert.equal(spawnSync(process.execPath, [...process.execArgv, ...words]).signal, 'SIGKILL');

  const second = up(t, first.folder);
  await until(second, (view) => allUp(view) && view.troubles.every(({ about }) => about !== 'rules of economy'));
  const [annAgain, bobAgain] = await both(t, basePort, playerCalls(today));
  assert.deepEqual(valueOf(await bobAgain.ask('homes.mine')), { name: 'a home', things: ['a map'] });
  valueOf(await annAgain.ask('homes.keep', { thing: 'a bell' }));
  valueOf(await annAgain.ask('homes.name', { name: 'the mill' }));
  const mill = { name: 'the mill', things: ['a rope', 'a lamp', 'a bell'] };
  assert.deepEqual(valueOf(await annAgain.ask('homes.mine')), mill);
  assert.equal(await end(second, 'SIGTERM'), 0);
  assert.match(await second.err, /This world changes: "homes" goes from version 1 to 2\./);
  assert.match(await second.out, /all logs have their new rules/);
  assert.match(logOf(second, 'global-1'), /"rules-changed".*"economy"/);
});

function both(
  t: TestContext,
  basePort: number,
  calls: ReturnType<typeof playerCalls>,
): Promise<readonly [Client, Client]> {
  const ports = [basePort + GATEWAYS.eu, basePort + GATEWAYS.asia];
  return Promise.all([player(t, { name: 'ann', ports, calls }), player(t, { name: 'bob', ports, calls })]);
}

function logOf({ folder }: Up, node: string): string {
  return readFileSync(join(folder, node, 'log.jsonl'), 'utf8');
}
