// The control socket between real processes' ends: asked, refused, left behind, and taken over.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { askControl, type ControlServer, serveControl } from '../../../src/adapters/node/processes/control.ts';
import { makeFolder, readJson } from '../../../src/adapters/node/files/process-files.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { openTerminal, type Terminal } from '../../../src/adapters/node/terminal.ts';
import { Crowd } from '../../../src/crowd/crowd.ts';
import { askAndShow } from '../../../src/host/control/operator-commands.ts';
import type { Answer, Question } from '../../../src/host/supervisor/questions.ts';
import { viewOf } from '../../../src/host/status/view.ts';
import { factsOf, sampleOf, topology } from '../../support/world-views.ts';

function freshFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-control-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const echo = (question: unknown): Promise<unknown> => Promise.resolve({ asked: question });

function serve(folder: string, name: string = 'control'): Promise<ControlServer> {
  return serveControl({ folder, name, inUse: 'It is in use.' }, echo);
}

function socketOf(folder: string): string {
  const pointer = readJson(folder, 'control.json');
  assert.ok(pointer.kind === 'json');
  return (pointer.value as { socket: string }).socket;
}

test('a question is answered, and nobody answers once the server is closed', async (t) => {
  const folder = freshFolder(t);
  const server = await serve(folder);
  assert.deepEqual(await askControl(folder, { kind: 'status' }), {
    kind: 'answered',
    answer: { asked: { kind: 'status' } },
  });
  await server.close();
  assert.deepEqual(await askControl(folder, { kind: 'status' }), { kind: 'nobody' });
});

const hasFullDisk = existsSync('/dev/full');

test(
  'a server that finds no room on the disk listens no longer',
  { skip: !hasFullDisk && 'no /dev/full here' },
  async (t) => {
    const folder = freshFolder(t);
    // What is written beside its place first goes to a disk that is full.
    symlinkSync('/dev/full', join(folder, 'control.json.tmp'));
    await assert.rejects(serve(folder), /control\.json can't be written \(ENOSPC\): make room on its disk/);
    assert.deepEqual(readdirSync(folder), []);
    await (await serve(folder)).close();
  },
);

test('a folder that never had a world has nobody to answer', async (t) => {
  assert.deepEqual(await askControl(freshFolder(t), {}), { kind: 'nobody' });
  assert.deepEqual(await askControl('/no/such/folder', {}), { kind: 'nobody' });
});

test("a command ends with 2 where it names what is not there, with 1 where it can't be done", async (t) => {
  let answer: Answer = { kind: 'refused', sentence: 'There is no region "mars".', isUsage: true };
  const folder = freshFolder(t);
  const answering = (): Promise<Answer> => Promise.resolve(answer);
  const server = await serveControl({ folder, name: 'control', inUse: 'It is in use.' }, answering);
  const notes: string[] = [];
  const terminal: Terminal = { ...openTerminal(), note: (text) => notes.push(text) };
  const request = { folder, isJson: false };
  const questions: readonly Question[] = [
    { kind: 'checkpoint', region: 'mars' },
    { kind: 'promote', region: 'mars', node: 'eu', acceptLoss: false },
    { kind: 'kill', nodes: ['primary:mars'] },
    { kind: 'heal' },
  ];
  const codes = (): Promise<readonly number[]> =>
    Promise.all(questions.map((question) => askAndShow(question, request, terminal)));
  assert.deepEqual(await codes(), [2, 2, 2, 2]);
  assert.deepEqual(
    notes,
    Array.from({ length: 4 }, () => 'There is no region "mars".\n'),
  );
  answer = { kind: 'refused', sentence: 'Nobody leads guild.' };
  assert.deepEqual(await codes(), [1, 1, 1, 1]);
  await server.close();
});

test('the status of a world that an old release still runs gives the way forward', async (t) => {
  const around = { upMs: 9, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const { troubles: _, ...view } = viewOf(topology, sampleOf({}), undefined, around);
  const folder = freshFolder(t);
  const server = await serveControl({ folder, inUse: '' }, () => Promise.resolve({ kind: 'status', view }));
  const shown: string[] = [];
  const terminal: Terminal = { ...openTerminal(), note: (text) => shown.push(text) };
  assert.equal(await askAndShow({ kind: 'status' }, { folder, isJson: false }, terminal), 2);
  assert.match(shown.join(''), /old release\. Stop it with `bluemarble down`/);
  await server.close();
});

test('only the owner can connect', async (t) => {
  const folder = freshFolder(t);
  const server = await serve(folder);
  assert.equal(statSync(socketOf(folder)).mode & 0o777, 0o600);
  await server.close();
});

test('a second server is refused while the first one lives', async (t) => {
  const folder = freshFolder(t);
  const server = await serve(folder);
  await assert.rejects(serve(folder), new StartError('It is in use.'));
  assert.equal((await askControl(folder, {})).kind, 'answered');
  await server.close();
});

test('sockets of different names do not know each other', async (t) => {
  const folder = freshFolder(t);
  const players = await serve(folder, 'players-1');
  assert.deepEqual(await askControl(folder, {}), { kind: 'nobody' });
  const control = await serve(folder);
  await assert.rejects(serve(folder, 'players-1'), StartError);
  await Promise.all([players.close(), control.close()]);
});

test('a socket that a dead server left behind is taken over', async (t) => {
  const folder = freshFolder(t);
  writeFileSync(join(folder, 'control.sock'), '');
  writeFileSync(join(folder, 'control.json'), '{"socket":"/gone","pid":1}');
  const server = await serve(folder);
  assert.equal((await askControl(folder, {})).kind, 'answered');
  await server.close();
});

test('a folder whose path is too long for a socket is served all the same', async (t) => {
  const folder = makeFolder(join(freshFolder(t), 'long'.repeat(30)));
  const server = await serve(folder);
  assert.equal((await askControl(folder, {})).kind, 'answered');
  assert.ok(socketOf(folder).length < 104);
  await server.close();
});

test('a link that says nonsense is closed, and others are served on', async (t) => {
  const folder = freshFolder(t);
  const server = await serve(folder);
  for (const nonsense of ['not json\n', 'x'.repeat(2 * 1024 * 1024)]) {
    const link = createConnection(socketOf(folder));
    link.on('error', () => {});
    const closed = new Promise<void>((resolve) => link.once('close', () => resolve()));
    link.write(nonsense);
    link.resume();
    await closed;
  }
  assert.equal((await askControl(folder, {})).kind, 'answered');
  await server.close();
});

test('players who are told to end do not wait for a world that has gone', async () => {
  const deaf = createServer((socket) => socket.unref()).listen(0, '127.0.0.1');
  await once(deaf, 'listening');
  const { port: httpPort } = deaf.address() as AddressInfo;
  const town = { name: 'Berlin', country: 'DE', population: 1, lat: 525_000_000, lon: 134_000_000 };
  const crowd = new Crowd({
    topology: { ...topology, nodes: topology.nodes.map((node) => ({ ...node, host: '127.0.0.1', httpPort })) },
    players: 1,
    seed: 1,
    known: 0,
    cities: [{ town, population: 1 }],
    isLand: () => true,
    hasStock: () => true,
  });
  const played = crowd.run();
  await once(deaf, 'connection');
  crowd.abandon();
  const { comparison, stats } = await played;
  assert.deepEqual([comparison, stats.joined], [undefined, 0]);
  deaf.close();
});
