// The restore of a one-time backup looks for the old world in its folder, at its nodes, and in its buckets.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from 'bluemarble/client';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { withChecksum } from '../../../src/adapters/node/files/backup-files.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import { loadOrCreateWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { bucketOwner, getJson, OWNER, putJson } from '../../../src/host/backup/bucket-files.ts';
import { beginFromBackup } from '../../../src/host/backup/contents.ts';
import { markLeft } from '../../../src/host/backup/left-backup.ts';
import { replaceOldWorld } from '../../../src/host/backup/old-world.ts';
import { withBackupAt } from '../../../src/host/backup/past-world.ts';
import { findWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { checkRestoredStart } from '../../../src/host/restored-start.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { isSuperseded, mayWrite, worldRankOf } from '../../../src/services/backup/backup-id.ts';
import { rewindToMoment } from '../../../src/services/topology/rewind.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { gatewaysOf, run } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { end, folderOf, up, upSmall } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { waitUntil } from '../../support/wait-until.ts';

const RESTORE = 'backup-5';
const PORTS = { terminal: openTerminal(), clock: systemClock, entropy: systemEntropy };
const backupTo = (to: string, backupId: string = 'a') => ({ backup: { to, keepMs: 60_000 }, backupId });
const ownerOf = (address: string) =>
  withBackupAt(address, async (bucket) => (await getJson(bucket, OWNER, bucketOwner))?.id ?? '');

async function bucketOf(t: TestContext, id: string, left?: string | null): Promise<string> {
  const address = folderOf(t);
  mkdirSync(address, { recursive: true });
  await withBackupAt(address, async (bucket) => {
    await putJson(bucket, OWNER, { id, world: 'small', probe: 'p' });
    if (left !== undefined) await markLeft(bucket, left, Date.now());
  });
  return address;
}

async function worldOf(t: TestContext, fields: Partial<Topology>) {
  const [folder, basePort] = [folderOf(t), await freeBasePort()];
  const topology = { ...parseTopology(smallTopology({ basePort, gateways: 0 })), ...fields };
  const world = { folder, basePort, topology };
  mkdirSync(folder, { recursive: true });
  saveWorld(world);
  return world;
}

async function replace(copy: Awaited<ReturnType<typeof worldOf>>, takenIn?: string) {
  let said = '';
  const terminal = { ...PORTS.terminal, note: (text: string) => void (said += text) };
  const ports = { ...PORTS, terminal };
  return { outranked: await replaceOldWorld({ copy, takenIn, restore: RESTORE }, ports), said };
}

test('a copy closes the old world through the bucket that its backup has moved to', async (t) => {
  const later = await bucketOf(t, 'a.1.b.900');
  const { outranked, said } = await replace(await worldOf(t, backupTo(await bucketOf(t, 'a', later))));
  assert.ok(isSuperseded('a.1.b.900', await ownerOf(later)));
  assert.equal(outranked, 'a.1.b.900');
  assert.ok(said.includes(`closes once it reads ${later}`), said);
});

test("a copy goes on without its bucket, says that nothing closes, and leaves a stranger's bucket alone", async (t) => {
  const [gone, strangers, stopped] = [folderOf(t), await bucketOf(t, 'z'), await bucketOf(t, 'a', null)];
  for (const address of [gone, strangers, stopped]) {
    const { outranked, said } = await replace(await worldOf(t, backupTo(address)));
    assert.match(said, /Nothing closes the old world/);
    assert.deepEqual([outranked, said.includes(`can't be reached through ${address}`)], ['a', address !== stopped]);
  }
  assert.deepEqual([existsSync(join(gone, 'files')), await ownerOf(strangers)], [false, 'z']);
});

test("the old folder names a backup that began after the copy, unless it has another world's key", async (t) => {
  const address = await bucketOf(t, 'a');
  const [copy, old] = [await worldOf(t, {}), await worldOf(t, backupTo(address))];
  for (const { folder } of [copy, old]) loadOrCreateWorldKey(join(folder, 'world.key'));
  await replace(copy, old.folder);
  assert.equal(await ownerOf(address), 'a');
  writeFileSync(join(old.folder, 'world.key'), readFileSync(join(copy.folder, 'world.key')));
  await replace(copy, old.folder);
  assert.ok(isSuperseded('a', await ownerOf(address)));
  writeFileSync(join(old.folder, 'world.json'), '{');
  assert.match((await replace(copy, old.folder)).said, /Nothing closes/);
});

test("only a node of the old world refuses a restore, and that restore doesn't touch the bucket", async (t) => {
  const address = await bucketOf(t, 'a');
  const copy = await worldOf(t, backupTo(address));
  const { name, host, httpPort } = copy.topology.nodes[1] ?? assert.fail();
  const old = { world: copy.topology.world, name };
  let status: object = old;
  const node = createServer((_, answer) => answer.end(JSON.stringify(status))).listen(httpPort, host);
  t.after(() => node.close().closeAllConnections());
  await once(node, 'listening');
  for (status of [old, { ...old, restore: 'backup-4' }])
    await assert.rejects(replace(copy), new RegExp(`still runs on ${name} .*--trial`));
  const rewind = rewindToMoment({ id: 'b', isSealed: true, toMs: 1, nowMs: 2 }, undefined);
  const trial = { ...copy.topology, rewind };
  assert.deepEqual(
    [(await replace({ ...copy, topology: trial })).outranked, worldRankOf(trial)],
    [undefined, undefined],
  );
  assert.equal(await ownerOf(address), 'a');
  for (status of [
    { ...old, restore: RESTORE },
    { ...old, world: 'other' },
  ])
    await replace(copy);
});

test('only a copy on one machine outranks the old world for clients, and none may use its bucket', async (t) => {
  for (const only of [undefined, ['west']]) {
    const address = await bucketOf(t, 'a.1.b.9000000000');
    const { folder: backup, topology } = await worldOf(t, backupTo(address));
    const files = [withChecksum(backup, 'world.json')];
    const contents = { format: 1, world: topology.world, takenAtMs: 5, heldMs: 0, nodes: [], away: [], files };
    writeFileSync(join(backup, 'backup.json'), JSON.stringify(contents));
    const folder = folderOf(t);
    await beginFromBackup({ backup, folder, only }, { ...PORTS, terminal: { ...PORTS.terminal, note: () => {} } });
    const restored = findWorld(folder)?.topology ?? assert.fail();
    assert.deepEqual(worldRankOf(restored), only ? undefined : { origin: 'a', rank: 9_000_000_001 });
    assert.deepEqual([restored.backup, mayWrite(restored.backupId, await ownerOf(address))], [undefined, false]);
  }
});

/** Returns a copy without logs, and a check that its restore is refused with the bucket and the folder as they were. */
async function unstartable(t: TestContext) {
  const [address, basePort, folder] = [await bucketOf(t, 'a'), await freeBasePort(), folderOf(t)];
  const whole = withAllFeatures(parseTopology(smallTopology({ basePort, gateways: 0 })), []);
  const { folder: backup, topology } = await worldOf(t, { ...whole, operatorPort: basePort, ...backupTo(address) });
  const files = [withChecksum(backup, 'world.json')];
  const contents = { format: 1, world: topology.world, takenAtMs: 5, heldMs: 0, nodes: [], away: [], files };
  writeFileSync(join(backup, 'backup.json'), JSON.stringify(contents));
  const refuses = async (why: RegExp, ...words: string[]): Promise<void> => {
    const before = readdirSync(address, { recursive: true });
    const { code, err } = await runCommand(['up', '--backup', backup, '--replace', '--data', folder, ...words]);
    assert.deepEqual([code, await ownerOf(address), readdirSync(address, { recursive: true })], [2, 'a', before], err);
    assert.match(err, why);
    assert.ok(!existsSync(join(folder, 'world.json')), 'the same command can be repeated');
  };
  const occupy = async (port: number): Promise<void> => {
    const server = createServer((_, answer) => answer.end('{}')).listen(port, '127.0.0.1');
    t.after(() => server.close().closeAllConnections());
    await once(server, 'listening');
  };
  return { basePort, folder, refuses, occupy };
}

test("a copy that can't start on its machine is refused before it closes the old world", async (t) => {
  const { basePort, folder, refuses, occupy } = await unstartable(t);
  await refuses(/nowhere/, '--only', 'nowhere');
  await refuses(/nowhere/, '--accept-loss', 'nowhere');
  await refuses(/missing\.ts/, '--world', `${folder}-missing.ts`);
  await refuses(/missing-page/, '--page', `${folder}-missing-page`);
  await refuses(/doesn't have the world's key/, '--only', 'west');
  await occupy(basePort + 21);
  await refuses(/east can't let players in .*--players-port/, '--players-port', String(basePort + 20));
  await occupy(basePort + 54);
  await refuses(new RegExp(`Port ${basePort + 54} is in use`));
});

test("a machine of several is refused before it closes the old world, if the supervisor's port is taken", async (t) => {
  const { basePort, folder, refuses, occupy } = await unstartable(t);
  mkdirSync(folder, { recursive: true });
  loadOrCreateWorldKey(join(folder, 'world.key'));
  await occupy(basePort);
  await refuses(/supervisor can't listen/, '--only', 'west');
});

test('a copy with nodes on other machines names --only, and the continuous backup', async (t) => {
  // The check only tries to listen at this address, which is reserved for documents.
  const { folder, topology } = await worldOf(t, backupTo('/backups/live'));
  const nodes = topology.nodes.map((node) => ({ ...node, host: '192.0.2.1' }));
  saveWorld({ folder, basePort: 7400, topology: withAllFeatures({ ...topology, nodes }, []) });
  const unset = { topologyFile: undefined, worldFile: undefined, basePort: undefined, trialMs: undefined };
  await assert.rejects(
    checkRestoredStart(folder, { ...unset, folder: folderOf(t), tryPage: async () => {} }, PORTS),
    /other machines: 192\.0\.2\.1.*--only global-1,.*up --backup \/backups\/live --replace/,
  );
});

test(
  'a copy never starts beside its old world, and that world then lets nobody in',
  { skip: untilNight },
  async (t) => {
    const [bucket, copy, next] = [folderOf(t), folderOf(t), folderOf(t)];
    const { world } = await upSmall(t);
    const stored = new Map<string, string>();
    const device = { getItem: (key: string) => stored.get(key) ?? null, setItem: stored.set.bind(stored) };
    await gatewaysOf(world);
    await run(world.folder, 'backup', '--to', bucket);
    await run(world.folder, 'backup', copy);
    const refusal = async (): Promise<string> => {
      const { code, err } = await runCommand(['up', '--backup', copy, '--replace', '--data', next]);
      assert.deepEqual([code, existsSync(next)], [2, false], err);
      return err;
    };
    assert.ok((await refusal()).includes(`still runs in ${world.folder}`));
    const { takenIn: _, ...elsewhere } = JSON.parse(readFileSync(join(copy, 'backup.json'), 'utf8'));
    writeFileSync(join(copy, 'backup.json'), JSON.stringify(elsewhere));
    assert.match(await refusal(), /still runs on west /);
    await end(world, 'SIGTERM');
    const moved = up(t, world.folder, '--port', String(await freeBasePort()));
    await gatewaysOf(moved);
    assert.match(await refusal(), /A world still writes to this backup/);
    await end(moved, 'SIGTERM');

    const restored = up(t, next, '--backup', copy, '--replace');
    const client = connect([...(await gatewaysOf(restored))], { device });
    (await client.enter({ name: 'ann', password: 'a long password' })).session.close();
    assert.match([...stored.values()].join(), /"rank":[1-9]/);
    const returned = up(t, world.folder);
    await waitUntil('the old world has closed', async () =>
      /lets nobody play/.test((await runCommand(['status', '--data', world.folder])).out),
    );
    await Promise.all([returned, restored].map((each) => end(each, 'SIGTERM')));
  },
);
