// A world from a backup meets a topology from before the restore. That topology has a higher revision, and describes
// other logs.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

import { systemClock } from '../../../src/adapters/node/clock.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { nodeId } from '../../../src/base/id.ts';
import { TopologyAdopter } from '../../../src/host/joining/catching-up.ts';
import { knownWorld } from '../../../src/host/joining/joining.ts';
import { withKeptTopology } from '../../../src/host/core/topology-file.ts';
import { mayWrite, rankForClients } from '../../../src/services/backup/backup-id.ts';
import { KnownTopology } from '../../../src/services/topology/lineage.ts';
import { isSealed, rewindByLoss, rewindToBackup, rewindToMoment } from '../../../src/services/topology/rewind.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { noteRewind } from '../../../src/host/backup/backup-rewind.ts';
import { beginFromBackup } from '../../../src/host/backup/contents.ts';
import { findWorld, saveWorld } from '../../../src/host/core/world-folder.ts';

const PORTS = { terminal: openTerminal(), clock: systemClock, entropy: systemEntropy };
const FOUNDED = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));
const OLD: Topology = { ...FOUNDED, revision: 9 };
/** The backups are from before the first change, and from after it. The last world was restored on other machines. */
const RESTORED = [{}, { revision: 4 }, { revision: 1_004 }].map((topology) => ({
  ...FOUNDED,
  ...topology,
  rewind: rewindToBackup(5, 100),
}));

function started(found: Topology, topology: Topology): Topology | undefined {
  const heard = new Map([['m2', { kind: 'machine', keyMark: '', nodes: [], topology } as const]]);
  const world = { folder: '/w', basePort: 7_400, topology: found };
  return knownWorld({ folder: '/w', keyMark: '', found: world, given: undefined, heard })?.topology;
}

async function learned(first: Topology, reported: Topology): Promise<Topology> {
  let now = first;
  await new TopologyAdopter({ topology: () => now, adopt: async (later) => void (now = later) }).learn(reported);
  return now;
}

test('machines from before and after a restore do not start beside each other', () => {
  for (const restored of RESTORED) {
    assert.throws(() => started(restored, OLD), /m2 still runs the world from before the restore/);
    assert.throws(() => started(OLD, restored), /m2 runs this world from a backup, and \/w is older/);
  }
});

test('running supervisors and nodes take no topology across a restore', async () => {
  for (const [mine, theirs] of RESTORED.flatMap((each) => [[each, OLD] as const, [OLD, each] as const])) {
    assert.equal(await learned(mine, theirs), mine);
    assert.equal(new KnownTopology(mine, nodeId(1)).learn(theirs), undefined);
  }
});

test("a node's folder from before a restore does not bring its topology back", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-restored-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'map.json'), JSON.stringify(OLD));
  for (const restored of RESTORED) assert.equal(withKeptTopology(restored, folder), restored);
});

test('a machine that restores late takes the topology of the others, and keeps its own engines', async () => {
  const others = { ...OLD, rewind: rewindToBackup(5, 100), engines: { cache: 'redis://former:1' } };
  const late = { ...OLD, revision: 4, rewind: rewindToBackup(5, 300), engines: { cache: 'redis://own:1' } };
  for (const now of [started(late, others), await learned(late, others)])
    assert.deepEqual([now?.revision, now?.engines], [9, late.engines]);
});

test('an accepted loss on either side does not hide a restore', async () => {
  const restored = { ...FOUNDED, revision: 4, rewind: rewindToBackup(5, 100) };
  const afterLoss = (topology: Topology, atMs: number): Topology => {
    return { ...topology, lost: [nodeId(3)], rewind: rewindByLoss(topology.rewind, atMs) };
  };
  for (const [old, now] of [[afterLoss(OLD, 50), restored] as const, [OLD, afterLoss(restored, 200)] as const]) {
    assert.throws(() => started(now, old), /m2 still runs the world from before the restore/);
    assert.throws(() => started(old, now), /m2 runs this world from a backup/);
    assert.equal(await learned(now, old), now);
    assert.equal(await learned(old, now), old);
  }
  const late = { ...restored, rewind: rewindToBackup(5, 300) };
  assert.equal(started(late, afterLoss(restored, 200))?.rewind?.cause, 'loss', 'a late machine still follows');
  const released = { ...afterLoss(restored, 200), rewind: { ...rewindByLoss(undefined, 200), id: 'loss-200' } };
  assert.equal(started(late, released)?.rewind?.id, 'loss-200', 'also if 0.2.0 has accepted the loss');
});

test('two restores of one backup refuse each other, unless several machines restore without a name', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'bm-rewind-'));
  t.after(() => rmSync(root, { recursive: true }));
  const [backup, node] = [join(root, 'backup'), FOUNDED.nodes[0]?.name ?? ''];
  mkdirSync(join(backup, node), { recursive: true });
  saveWorld({ folder: backup, basePort: 7_400, topology: FOUNDED });
  const known = `${node}/incarnations.json`;
  writeFileSync(join(backup, known), JSON.stringify([{ node: 1, incarnation: 'a'.repeat(32), isSettled: true }]));
  const files = ['world.json', known].map((path) => {
    const bytes = readFileSync(join(backup, path));
    return { path, bytes: bytes.length, sha256: hash('sha256', bytes) };
  });
  const contents = { format: 1, world: FOUNDED.world, takenAtMs: 5, heldMs: 0, nodes: [node], away: [], files };
  writeFileSync(join(backup, 'backup.json'), JSON.stringify(contents));
  const restore = async (only?: readonly string[], again?: string) => {
    const folder = mkdtempSync(join(root, 'world-'));
    const warnings = await beginFromBackup({ backup, folder, only, again, replace: async () => undefined }, PORTS);
    const { topology } = findWorld(folder) ?? assert.fail();
    return { warnings, topology, identity: readFileSync(join(folder, known), 'utf8') };
  };
  const [unnamed, named, itsPeer] = [await restore([node]), await restore([node], 'b'), await restore([node], 'b')];
  for (const [old, now] of [[unnamed, named] as const, [await restore(), await restore()] as const]) {
    assert.throws(() => started(old.topology, now.topology), /m2 runs this world from a backup/);
    assert.notEqual(old.identity, now.identity);
    assert.doesNotMatch(now.warnings, /--again/);
  }
  assert.ok(started(itsPeer.topology, named.topology) && itsPeer.identity === named.identity);
  assert.match(unnamed.warnings, /--again NAME/);
  assert.equal(unnamed.topology.rewind?.id, 'backup-5');
});

test('a restore records its time, also on several machines', (t) => {
  const fieldsOn = (machines: number): readonly string[] => {
    const folder = mkdtempSync(join(tmpdir(), 'bm-rewind-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const nodes = FOUNDED.nodes.map((node, at) => ({ ...node, host: `127.0.0.${1 + (at % machines)}` }));
    saveWorld({ folder, basePort: 7_400, topology: { ...FOUNDED, nodes } });
    noteRewind(folder, 5, '');
    return Object.keys(findWorld(folder)?.topology.rewind ?? {});
  };
  for (const machines of [1, 3]) assert.ok(fieldsOn(machines).includes('restoredMs'));
});

test('a one-time copy of a trial stays sealed, and a copy takes neither the rank nor the bucket of its original', (t) => {
  for (const wasSealed of [true, false]) {
    const folder = mkdtempSync(join(tmpdir(), 'bm-rewind-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const rewind = rewindToMoment({ id: 'a', isSealed: wasSealed, toMs: 1, nowMs: 2 }, undefined);
    saveWorld({ folder, basePort: 7_400, topology: { ...FOUNDED, rewind, backupId: 'origin.1.a.100' } });
    noteRewind(folder, 5, '', { branch: 'b' });
    const { topology } = findWorld(folder) ?? assert.fail();
    const { backupId = '' } = topology;
    assert.equal(isSealed(topology), wasSealed);
    assert.deepEqual([rankForClients(backupId), mayWrite(backupId, 'origin')], [undefined, false]);
  }
});
