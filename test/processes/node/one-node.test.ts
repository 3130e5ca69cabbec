// A world on one real node: it keeps all that it has confirmed through a kill, and needs its backup after damage.
import assert from 'node:assert/strict';
import { cpSync, globSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { isBalanced } from '../../../src/wire/status/troubles.ts';
import { run, untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, exitOf, folderOf, pidsOf, reportOf, traded, until, up } from '../../support/real-world.ts';
import { RunbookCommands } from '../../support/runbook-commands.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

function journalsIn(folder: string): readonly string[] {
  return readdirSync(folder)
    .filter((name) => name.startsWith('journal-'))
    .map((name) => join(folder, name))
    .toSorted();
}

/** Each gets the node's folder. */
const DAMAGE: Readonly<Record<string, (node: string) => void>> = {
  'a missing folder': (node) => rmSync(node, { recursive: true }),
  'a missing store': (node) => rmSync(join(node, 'store'), { recursive: true }),
  'a shortened journal': (node) => truncateSync(journalsIn(node).at(-1) ?? '', 512),
  "a region's overwritten journal": (node) => writeFileSync(journalsIn(join(node, 'regions/eu'))[0] ?? '', 'noise'),
};

test('one node survives a kill, refuses a damaged disk, and returns from its backup', async (t) => {
  const [folder, bucket, port] = [folderOf(t), folderOf(t), String(await freeBasePort())];
  const world = up(t, folder, '--topology', 'one', '--port', port, '--players', '8', '--json');
  const before = await until(world, traded(2));
  assert.match(await statusOf(folder), /This world has one copy\. A damaged disk needs the backup/);
  assert.match((await runCommand(['node', 'replace', 'node-1', '--data', folder])).err, /has the only copy/);
  await run(folder, 'backup', '--to', bucket);

  const [pid = 0] = pidsOf(before);
  process.kill(pid, 'SIGKILL');
  const back = await until(world, (view) => allUp(view) && !pidsOf(view).includes(pid));
  await until(world, traded((back.crowd?.trades ?? 0) + 2));
  await untilBackedUp(world);
  assert.equal(await end(world, 'SIGINT'), 0, await world.err);
  assert.ok((await reportOf(world)).ok);

  for (const [name, damage] of Object.entries(DAMAGE)) {
    const copy = folderOf(t);
    cpSync(folder, copy, { recursive: true });
    damage(join(copy, 'node-1'));
    const refused = up(t, copy);
    assert.notEqual(await exitOf(refused), 0, name);
    const said = await refused.err;
    assert.ok(said.includes(`needs its backup`) && said.includes(`bluemarble up --backup ${bucket} --replace`), said);
    assert.doesNotMatch(said, /node replace/);
  }

  const keyless = folderOf(t);
  cpSync(folder, keyless, { recursive: true });
  rmSync(join(keyless, 'world.key'));
  const refused = up(t, keyless);
  assert.equal(await exitOf(refused), 2);
  assert.match(await refused.err, /has lost its world\.key/);
  await run(keyless, 'access', 'replace-key');
  assert.ok(readdirSync(keyless).includes('world.key'));

  const runbook = new RunbookCommands('only-copy');
  const restore = runbook.words('up --backup ADDRESS --replace --data NEW_FOLDER', { ADDRESS: bucket });
  assert.deepEqual(runbook.unused, []);
  // `up` adds the first word and the folder.
  const restored = up(t, folderOf(t), ...restore.slice(1, -2));
  const { nodes, holdings } = await until(restored, (view) => allUp(view) && (view.holdings?.items.counted ?? 0) > 0);
  assert.equal(nodes.length, 1);
  assert.ok(holdings !== undefined && isBalanced(holdings));
  assert.equal(await end(restored, 'SIGINT'), 0);
});

test('neither status nor a restarting node replaces a key that was lost during play', async (t) => {
  const world = up(t, folderOf(t), '--topology', 'one', '--port', String(await freeBasePort()));
  const [pid = 0] = pidsOf(await until(world, allUp));
  const hasKey = (): boolean => readdirSync(world.folder).includes('world.key');
  rmSync(join(world.folder, 'world.key'));
  await statusOf(world.folder);
  assert.ok(!hasKey(), 'status has made a key');

  process.kill(pid, 'SIGKILL');
  const said = (): string => readFileSync(join(world.folder, 'node-1.stderr'), 'utf8');
  await waitUntil('the node has started again', () => hasKey() || said().includes('has lost its world.key'));
  assert.ok(!hasKey(), 'the node has made a key');
});

test('one node notices a lost audit file, and writes again what its logs still have', async (t) => {
  const [folder, bucket, port] = [folderOf(t), folderOf(t), String(await freeBasePort())];
  const newestIn = (data: string): string => globSync(`${data}/node-1/books-economy-*.bin`).toSorted().at(-1) ?? '';
  const audit = (data: string) => runCommand(['world', 'audit', 'player', '1', '--data', data]);
  const world = up(t, folder, '--topology', 'one', '--port', port, '--players', '4', '--json');
  const [pid = 0] = pidsOf(await until(world, traded(2)));
  const [first] = (await audit(folder)).out.split('\n');
  rmSync(newestIn(folder));
  await until(world, (view) => allUp(view) && !pidsOf(view).includes(pid));
  const healed = await audit(folder);
  assert.deepEqual([healed.code, healed.out.split('\n')[0]], [0, first], healed.err);
  await run(folder, 'backup', '--to', bucket);
  await untilBackedUp(world);
  await end(world, 'SIGINT');
  truncateSync(newestIn(folder), 100);
  const cut = await audit(folder);
  assert.equal(cut.code, 1);
  assert.match(cut.err, /An audit file of node-1 was cut or deleted/);

  // A restored world begins at a checkpoint, so no replay brings its earlier lines back.
  const restored = up(t, folderOf(t), '--backup', bucket, '--replace');
  await until(restored, allUp);
  assert.equal((await audit(restored.folder)).code, 0);
  assert.doesNotMatch(await statusOf(restored.folder), /has lost a part/);
  assert.equal(await end(restored, 'SIGINT'), 0);
  for (const file of globSync(`${restored.folder}/node-1/books-economy-*.bin`)) rmSync(file);
  const damaged = up(t, restored.folder);
  await until(damaged, ({ troubles }) => JSON.stringify(troubles).includes('lost a part of the audit log of economy'));
  const gap = await audit(restored.folder);
  assert.equal(gap.code, 1);
  assert.match(gap.err, /This history is incomplete/);
  await end(damaged, 'SIGINT');
});

test('one node refuses to divide at once, and the trial before a publish finds no fault in its restart', async (t) => {
  const file = join(studioFolder(t), 'world.ts');
  const write = (step: number): void =>
    writeFileSync(
      file,
      `import { feature, t, table, world } from 'bluemarble';
      const tally = feature('regional', { counts: table({ player: t.player.key, count: t.counter }) })
        .commands({ up: ({ counts, player }) => void counts.add(player, { count: ${step} }) });
      export default world({ tally }, { stock: [], topology: 'one' });`,
    );
  write(1);
  const world = up(t, folderOf(t), '--world', file, '--port', String(await freeBasePort()));
  assert.equal((await until(world, allUp)).nodes.length, 1);
  for (const command of ['shard add', 'region zone split eu', 'realm add asia']) {
    const { code, err } = await runCommand([...command.split(' '), '--data', world.folder]);
    assert.equal(code, 1);
    assert.match(err, /^This world has one copy, and [\w ]+ need three\. Grow to three machines first.*$/);
  }
  write(2);
  const said = await run(world.folder, 'publish', file, '--no-tests');
  assert.match(said, /found no new fault/);
  assert.doesNotMatch(said, /have this fault/);
  assert.equal(await end(world, 'SIGINT'), 0);
});
