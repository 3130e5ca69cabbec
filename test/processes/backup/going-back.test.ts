// An operator follows the runbook through a bad publish and the loss of all disks, in a world with shards and a zone.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { timeText } from '../../../src/host/core/past-time.ts';
import { noteOwedErasures } from '../../../src/host/backup/owed-erasures.ts';
import { withBackupAt } from '../../../src/host/backup/past-world.ts';
import { findWorld, nodeCommand } from '../../../src/host/core/world-folder.ts';
import { listBackup } from '../../../src/services/backup/reader.ts';
import { northOfEdge } from '../../support/edge-world.ts';
import type harvestWorld from '../../support/harvest-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, order, pidsOf, until, type Up } from '../../support/real-world.ts';
import { RunbookCommands } from '../../support/runbook-commands.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const GOOD = readFileSync(join(import.meta.dirname, '../../support/harvest-world.ts'), 'utf8');
const BAD = GOOD.replace('harvests: fields', 'harvests: 100').replace(
  'const refused = holdings.earn(player, 50);',
  "if (fields === 9) throw new Error('too many fields');\nconst refused = holdings.earn(player, 500);",
);
const IN_ZONE = northOfEdge(1_300);
const patient = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };

/** Runs commands in a studio's project. */
class Studio {
  readonly runbook = new RunbookCommands('going-back');
  readonly project: string;
  readonly bucket: string;
  /** Replaces the runbook's examples. */
  readonly names: Record<string, string>;
  /** Counts the outside calls of all worlds. */
  rings = 0;
  #bell = '';
  readonly #t: TestContext;

  constructor(t: TestContext) {
    this.#t = t;
    this.project = studioFolder(t);
    this.bucket = join(this.project, 'bucket');
    this.names = { 's3://my-bucket/my-game': this.bucket };
  }

  async openBell(): Promise<void> {
    const server = createServer((_request, response) => response.end(String(++this.rings))).listen(0, '127.0.0.1');
    this.#t.after(() => server.close().closeAllConnections());
    await once(server, 'listening');
    this.#bell = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  words(command: string): readonly string[] {
    return this.runbook.words(command, this.names);
  }

  start(words: readonly string[], folder = '.bluemarble'): Up {
    const env = { ...process.env, BELL: this.#bell, BLUEMARBLE_LAUNCHER: String(process.pid) };
    const child = spawn(process.execPath, [...PROGRAM, ...words], {
      cwd: this.project,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#t.after(() => child.kill('SIGKILL'));
    return { process: child, folder: join(this.project, folder), out: text(child.stdout), err: text(child.stderr) };
  }

  async run(words: readonly string[], code = 0): Promise<string> {
    const ran = this.start(words);
    const [out, err] = await Promise.all([ran.out, ran.err, once(ran.process, 'exit')]);
    assert.equal(ran.process.exitCode, code, `${words.join(' ')}: ${out}${err}`);
    return `${out}${err}`;
  }

  save(code: string): void {
    writeFileSync(join(this.project, 'world.ts'), code);
  }

  async player(world: Up, name: string) {
    const me = await connect<typeof harvestWorld>(urlOf(portOf(world)), patient).enter({
      name,
      password: 'long enough',
    });
    this.#t.after(() => me.session.close());
    return me;
  }

  /** A second person confirms the call that a command's output names. */
  async confirm(world: Up, output: string): Promise<void> {
    const [, call] = /confirm (\d+)/.exec(output) ?? assert.fail(output);
    const key = (await this.start(['access', 'service-key', 'ole', '--all', '--data', world.folder]).out).trim();
    const url = `http://127.0.0.1:${portOf(world)}/v1/call/staff.confirm?confirms=${call}`;
    assert.ok((await fetch(url, { method: 'POST', headers: { authorization: `Bearer ${key}` } })).ok);
  }

  /** Returns a time whose moment has everything so far, once the bucket has that moment. */
  async backedUp(): Promise<string> {
    const moment = 2 * Math.ceil((Date.now() + 1_000) / 2_000);
    await waitUntil('the bucket has the moment', async () => {
      const timelines = await withBackupAt(this.bucket, listBackup);
      return timelines.some(({ spans }) => spans.some(({ to }) => to >= moment));
    });
    return timeText(moment * 1_000);
  }
}

function portOf({ folder }: Up): number {
  return findWorld(folder)?.topology.nodes[0]?.httpPort ?? assert.fail('the folder has a world');
}

async function playUntilBadPublish(studio: Studio): Promise<Up> {
  studio.save(GOOD);
  const port = String(await freeBasePort());
  const live = studio.start(['up', '--world', 'world.ts', '--topology', 'small', '--shards', '2', '--port', port]);
  await until(live, allUp);
  await studio.run(['backup', '--to', studio.bucket]);
  const at = `${IN_ZONE.lat / 1e7},${IN_ZONE.lon / 1e7}`;
  await studio.run(['node', 'add', 'eu-2', '--kind', 'region']);
  await studio.run(['region', 'zone', 'split', 'eu', '--at', at, '--km', '1', '--no-simulation']);
  const [ann, bob] = [await studio.player(live, 'ann'), await studio.player(live, 'bob')];
  for (const [me, motto] of [
    [ann, 'ann was here'],
    [bob, 'bob was here'],
  ] as const) {
    await me.farm.harvest({ fields: 2 }).orThrow();
    await me.position.enter(IN_ZONE).orThrow();
    await me.signs.put({ place: IN_ZONE, motto }).orThrow();
    await me.cards.write({ motto }).orThrow();
  }
  studio.names['14:05'] = await studio.backedUp();
  studio.save(BAD);
  await studio.run(['publish', 'world.ts', '--no-simulation']);
  assert.equal(await ann.farm.harvest({ fields: 1 }).orThrow(), 102);
  await assert.rejects(ann.farm.harvest({ fields: 9 }).orThrow(), { reason: 'faulty-call' });
  for (const me of [ann, bob]) me.session.close();
  await studio.confirm(live, await studio.run(['player', 'erase', 'bob', '--in', '0', '--why', 'asked']));
  await studio.backedUp();
  return live;
}

/** Checks the data from the first answer on. Then Ann harvests once more, by the good code. */
async function assertRestored(studio: Studio, world: Up, harvests: number): Promise<void> {
  await until(world, allUp);
  const ann = await studio.player(world, 'ann');
  assert.equal(await ann.cards.of({ owner: 2 }).orThrow(), '-');
  await ann.bell.pull().orThrow();
  const mottoes = async (player: string) =>
    (await studio.run(['player', 'export', player, '--why', 'a test', '--data', world.folder])).match(
      /\w+ was here/g,
    ) ?? [];
  assert.deepEqual(await mottoes('2'), []);
  assert.ok((await mottoes('1')).length >= 2);
  assert.equal(await ann.farm.harvest({ fields: 1 }).orThrow(), harvests + 1);
  ann.session.close();
}

async function lookAtCopy(studio: Studio, live: Up): Promise<void> {
  const notes = join(studio.project, '.bluemarble-past/notes');
  mkdirSync(notes, { recursive: true });
  assert.match(await studio.run(studio.words('dev --at 14:05'), 2), /holds "notes" and no world/);
  rmSync(notes, { recursive: true });
  const copy = studio.start(studio.words('dev --at 14:05'), '.bluemarble-past');
  await assertRestored(studio, copy, 2);
  const [ofCopy, ofLive] = [copy, live].map(({ folder }) => readFileSync(join(folder, 'world.key')));
  assert.notDeepEqual(ofCopy, ofLive);
  await until(copy, ({ troubles }) => troubles.some(({ about }) => about === 'copy'));
  assert.equal(await end(copy, 'SIGTERM'), 0, await copy.out);
  assert.deepEqual([existsSync(copy.folder), studio.rings], [false, 0]);
  assert.equal((await withBackupAt(studio.bucket, listBackup)).length, 1);
}

async function repair(studio: Studio, live: Up): Promise<void> {
  const { names } = studio;
  const status = await studio.start(studio.words('status')).out;
  names['economy:812'] = /replay\s+([\w-]+:\d+)/.exec(status)?.[1] ?? assert.fail(status);
  assert.match(await studio.run(studio.words('world audit player 1')), /farm\.harvest/);
  await studio.run(studio.words('feature close farm.harvest --why "bad publish"'));
  assert.equal((await studio.run(studio.words('backup --list'))).match(/PUBLISH/g)?.length, 1);
  assert.match(await studio.run(studio.words('replay economy:812'), 1), /too many fields/);
  studio.save(GOOD);
  assert.match(await studio.run(studio.words('replay economy:812 --world world.ts')), /done: 111/);
  await studio.run([...studio.words('publish world.ts'), '--no-simulation']);
  assert.match(await studio.run(studio.words('world undo farm.harvest --from 14:05 --rightful 50')), /450/);
  const preview = await studio.run(studio.words('rows restore farm.crops --at 14:05'));
  names['5f3a9c01'] = /--do (\w+)/.exec(preview)?.[1] ?? assert.fail(preview);
  await studio.run(studio.words('rows restore farm.crops --do 5f3a9c01 --why "bad publish"'));
  await studio.run(studio.words('feature open farm.harvest --why corrected'));
  const ann = await studio.player(live, 'ann');
  assert.equal(await ann.farm.mine().orThrow(), 2);
  ann.session.close();
}

async function assertRefusals(studio: Studio): Promise<void> {
  const refused = (...words: string[]) => studio.run(['up', '--data', 'restored', '--backup', ...words], 2);
  assert.match(await refused(studio.bucket), /add --trial.*add --replace/);
  assert.match(await refused(studio.bucket, '--replace'), /A world still writes to this backup/);
  assert.match(await refused(studio.bucket, '--trial', '--at', '3d ago'), /outside the retention/);
  const damaged = join(studio.project, 'damaged');
  cpSync(studio.bucket, damaged, { recursive: true, filter: (file) => !/\/\.[^/]*$/.test(file) });
  for (const file of globSync(`${damaged}/logs/**`)) if (statSync(file).isFile()) truncateSync(file, 20);
  assert.match(await refused(damaged, '--trial', '--at', studio.names['14:05'] ?? ''), /damaged.*--at/);
  assert.equal(existsSync(join(studio.project, 'restored')), false);
  mkdirSync(join(studio.project, 'used/node-1'), { recursive: true });
  const intoUsed = ['up', '--data', 'used', '--backup', studio.bucket, '--trial'];
  assert.match(await studio.run(intoUsed, 2), /holds "node-1" and no world/);
}

async function goBackWholly(studio: Studio): Promise<Up> {
  await studio.run(studio.words('down'));
  // A service file names the bad code, and repeats the command at each start.
  studio.save(BAD);
  const words = [
    ...studio.words('up --backup s3://my-bucket/my-game --at 14:05 --replace --data restored'),
    '--world',
    'world.ts',
  ];
  const killed = studio.start(words, 'restored');
  await waitUntil(
    'the restore has begun',
    () => globSync(`${killed.folder}/{.from-backup.partial,world.json}`).length > 0,
  );
  await end(killed, 'SIGKILL');
  const first = studio.start(words, 'restored');
  await assertRestored(studio, first, 2);
  await waitUntil('the restored world calls outside', () => studio.rings > 0);
  assert.equal(await end(first, 'SIGTERM'), 0, await first.out);
  const withoutTime = ['up', '--backup', studio.bucket, '--data', 'restored', '--world', 'world.ts'];
  assert.match(await studio.run([...withoutTime, '--at', '1s ago'], 2), /has a world already/);
  // No log will ever have so many erasures.
  noteOwedErasures(first.folder, 99);
  const again = studio.start(withoutTime, 'restored');
  await waitUntil('a node reports its wait', () =>
    readFileSync(`${again.folder}/node-1/log.jsonl`, 'utf8').includes('"count":99'),
  );
  const status = await studio.run(['status', '--data', 'restored'], 1);
  rmSync(/erasures are done in auth\..* delete (\S+json)/.exec(status)?.[1] ?? assert.fail(status));
  await assertRestored(studio, again, 3);
  await assertOldNodeRefused(studio, again);
  return again;
}

/** The old node has the same ID, address and `world.key` as the new one. */
async function assertOldNodeRefused(studio: Studio, world: Up): Promise<void> {
  await order(world, { kind: 'kill', nodes: ['eu-2'] });
  const old = studio.start(nodeCommand(findWorld(join(studio.project, '.bluemarble')) ?? assert.fail(), 'eu-2'));
  const logs = [world.folder + '/node-1', old.folder + '/eu-2'].map((folder) => `${folder}/log.jsonl`);
  await waitUntil('the old node is refused', () =>
    logs.some((log) => readFileSync(log, 'utf8').includes('from another restore')),
  );
  await end(old, 'SIGKILL');
  await order(world, { kind: 'restart', nodes: ['eu-2'] });
}

async function loseAllDisks(studio: Studio, world: Up): Promise<void> {
  await studio.backedUp();
  const pids = pidsOf(await until(world, allUp));
  world.process.kill('SIGSTOP');
  for (const pid of pids) process.kill(pid, 'SIGKILL');
  await end(world, 'SIGKILL');
  for (const name of ['restored', '.bluemarble', 'world.ts']) rmSync(join(studio.project, name), { recursive: true });
  const forgotten = studio.words('up --backup s3://my-bucket/my-game --at 14:05 --replace --data restored');
  assert.match(await studio.run(forgotten, 2), /already restored with --at .* add --again \d+-\w+/);
  const back = studio.start(studio.words('up --backup s3://my-bucket/my-game --replace --data restored'), 'restored');
  await assertRestored(studio, back, 4);
  const history = await studio.run(['world', 'audit', 'player', '1', '--data', 'restored']);
  assert.equal(history.match(/farm\.harvest/g)?.length, 4, history);
  await undoAfterRestore(studio, back);
  await studio.run(['backup', 'once', '--data', 'restored']);
  // The exit code says that all goods add up, and that all copies agree.
  assert.equal(await end(back, 'SIGTERM'), 0, await back.out);
}

/** Ann has harvested four times, in three timelines. The harvest by the bad code was left behind. */
async function undoAfterRestore(studio: Studio, world: Up): Promise<void> {
  const data = ['--data', world.folder];
  const gold = async (): Promise<number> =>
    Number(
      /"gold":\s*(\d+)/.exec(
        await studio.run(['feature', 'call', 'holdings.of', '{"player":1}', '--json', ...data]),
      )?.[1],
    );
  const before = await gold();
  const found = await studio.run(['world', 'undo', 'farm.harvest', '--from', '1h ago', '--rightful', '40', ...data]);
  const plan = /bluemarble world undo (\d+) --do/.exec(found)?.[1] ?? assert.fail(found);
  const carryOut = ['world', 'undo', plan, '--do', '--why', 'paid too much', ...data];
  const asked = studio.start(carryOut);
  await studio.confirm(world, (await asked.out) + (await asked.err));
  const report = await studio.run(carryOut);
  assert.equal(before - (await gold()), 40, report);
  const preview = await studio.run([...studio.words('rows restore farm.crops --at 14:05'), ...data]);
  assert.match(preview, /harvests 5 → 2/);
}

test('the runbook takes a bad publish back, and brings a lost world back', { skip: untilNight }, async (t) => {
  const studio = new Studio(t);
  await studio.openBell();
  const live = await playUntilBadPublish(studio);
  await lookAtCopy(studio, live);
  await repair(studio, live);
  await assertRefusals(studio);
  await loseAllDisks(studio, await goBackWholly(studio));
  assert.deepEqual(studio.runbook.unused, []);
  // A world from a one-time copy must stay out of the real world's bucket.
  assert.match(
    await studio.run(['up', '--replace', '--backup', 'once', '--data', 'staging', '--for', '5s']),
    /NO continuous backup/,
  );
  assert.equal(findWorld(join(studio.project, 'staging'))?.topology.backup, undefined);
  assert.equal((await withBackupAt(studio.bucket, listBackup)).length, 3);
});
