// One service line continues a world or restores it, and never creates an empty one by accident.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { DRAFT, WHOLE } from '../../../src/host/backup/contents.ts';
import { type ServiceLine, serviceStart } from '../../../src/host/backup/service-start.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

/** Nothing listens there, and nothing asks. */
const address = 's3://backups/game?endpoint=http://127.0.0.1:1';

function emptyDisk(t: TestContext): ServiceLine {
  const folder = mkdtempSync(join(tmpdir(), 'bm-service-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return { folder, address: undefined, isExisting: false, goesBack: false, joins: false, only: undefined };
}

function diskWithWorld(t: TestContext): ServiceLine {
  const line = emptyDisk(t);
  const topology = { ...seedTopology({ world: 'test' }), backup: { to: address, keepMs: 60_000 }, backupId: 'a' };
  saveWorld({ folder: line.folder, basePort: 7_400, topology });
  mkdirSync(join(line.folder, 'global-1'));
  return line;
}

test('an empty disk gets a new world only if the line has neither --existing nor --backup', (t) => {
  const line = emptyDisk(t);
  assert.equal(serviceStart(line).kind, 'create');
  assert.throws(() => serviceStart({ ...line, isExisting: true }), /has no world.*--backup ADDRESS/);
  assert.deepEqual(serviceStart({ ...line, address, isExisting: true }), { kind: 'restore', address });
  assert.throws(() => serviceStart({ ...line, address: join(line.folder, 'unmounted') }), /no continuous backup/);
  assert.equal(serviceStart({ ...line, isExisting: true, joins: true }).kind, 'join');
});

test('a world on its disk continues, with a warning if the line would restore something else', (t) => {
  const line = { ...diskWithWorld(t), address };
  assert.deepEqual(serviceStart(line), { kind: 'continue', wasRestored: false, warnings: [] });
  assert.match(JSON.stringify(serviceStart({ ...line, address: '/other' })), /continue.*doesn't back up to \/other/);
  assert.match(JSON.stringify(serviceStart({ ...line, goesBack: true })), /continue.*Take --at/);
});

test('--trial never continues a real world', (t) => {
  assert.throws(() => serviceStart({ ...diskWithWorld(t), address, isSealed: true }), /calls your real services/);
});

test('a machine that joins restores nothing', (t) => {
  assert.equal(serviceStart({ ...emptyDisk(t), address, joins: true }).kind, 'join');
});

test('a forgotten --at never takes an empty disk back in time', (t) => {
  assert.throws(() => serviceStart({ ...emptyDisk(t), address, goesBack: true }), /only the newest moment/);
});

test('an interrupted restore is finished, and no new world takes its folder', (t) => {
  for (const left of [[DRAFT], [WHOLE, 'global-1']]) {
    const line = emptyDisk(t);
    for (const name of left) mkdirSync(join(line.folder, name));
    assert.equal(serviceStart({ ...line, address }).kind, 'restore');
    assert.throws(() => serviceStart(line), /hasn't finished/);
  }
});

test("a folder without its nodes' data continues only as an interrupted first start", (t) => {
  const line = diskWithWorld(t);
  rmSync(join(line.folder, 'global-1'), { recursive: true });
  assert.equal(serviceStart(line).kind, 'continue');
  for (const more of [{ isExisting: true }, { address }])
    assert.throws(() => serviceStart({ ...line, ...more }), /no node's data/);
});
