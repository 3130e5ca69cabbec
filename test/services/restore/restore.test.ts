// A moment of a backup becomes a topology and disks, and gets the erasures that followed it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CorruptionError } from '../../../src/base/errors.ts';
import { nodeId } from '../../../src/base/id.ts';
import { momentOf } from '../../../src/host/core/past-time.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import { recoverJournal } from '../../../src/runtime/journal-recovery.ts';
import { newestStates, type StoredState } from '../../../src/runtime/stored-log.ts';
import { erasuresIn, repeatErasures } from '../../../src/services/restore/later-erasures.ts';
import { openPastLog } from '../../../src/services/restore/past-log.ts';
import { onOneMachine, restoredTopology } from '../../../src/services/restore/restored-topology.ts';
import { writeDisks } from '../../../src/services/restore/write-disks.ts';
import { isSealed, rewindByLoss, rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { parseTopology, seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';

const DAY_MS = 86_400_000;
const world = 'past';
const topology = withAllFeatures(seedTopology({ world }), []);
const restore = { id: 'abc', isSealed: false, toMs: 1_000, nowMs: 2_000 };

function entry(index: number, bytes = 1): Entry {
  return { index, term: 3, timeMs: index, kind: 'command', data: new Uint8Array(bytes).fill(index) };
}

async function written(of: Topology, logs: Readonly<Record<string, StoredState>>) {
  const disks = new Map<string, VirtualDisk>();
  const diskAt = (key: string): VirtualDisk => {
    const disk = disks.get(key) ?? new VirtualDisk();
    disks.set(key, disk);
    return disk;
  };
  await writeDisks(
    of,
    { log: async ({ name }) => logs[name], store: async (node) => logs[`store ${node}`] },
    { world, diskOf: (node, { kind, name }) => diskAt(kind === 'group' ? `${node}` : `${node} ${name}`) },
  );
  return diskAt;
}

test('every holder of a log gets its cut, also a member that is still joining', async () => {
  const snapshot = { ...MARK_NONE, index: 4, term: 2, state: Uint8Array.of(7) };
  const logs = { auth: { snapshot, entries: [entry(5)] }, economy: { snapshot: undefined, entries: [entry(1)] } };
  const groups = topology.groups.map((plan) => (plan.number === 1 ? { ...plan, wanted: [2, 3, 4].map(nodeId) } : plan));
  const diskAt = await written({ ...topology, groups }, logs);
  const statesAt = (node: number) => [...newestStates([diskAt(`${node}`)], groups, world).values()];
  for (const node of [1, 2, 3, 4]) assert.deepEqual(statesAt(node), [logs.auth, logs.economy]);
  assert.deepEqual(statesAt(5), [logs.economy]);
});

test("an empty region isn't blank, a store copy without a log is, and a long log takes several segments", async () => {
  const entries = Array.from({ length: 65 }, (_, at) => entry(at + 1, 2 ** 18));
  const diskAt = await written(topology, { 'store 6': { snapshot: undefined, entries } });
  assert.deepEqual(recoverJournal(diskAt('8 eu')).recovered.get(103)?.entries, []);
  assert.deepEqual(diskAt('7 store').names(), []);
  const { segments, recovered } = recoverJournal(diskAt('6 store'));
  assert.deepEqual([segments, [...recovered.values()][0]?.entries], [[1, 2], entries]);
});

test('a log with a gap is refused', async () => {
  await assert.rejects(written(topology, { auth: { snapshot: undefined, entries: [entry(2)] } }), CorruptionError);
});

test('a world of many machines comes back on one, without its gateways and its lost members', () => {
  const place = { httpPort: 7401, peerPort: 7451, url: 'wss://old.example.com' };
  const gate = { id: nodeId(70), name: 'gate', kind: 'region', isGateway: true } as const;
  const nodes = [...topology.nodes, gate].map((node) => ({ ...node, ...place, host: `10.0.0.${node.id}` }));
  const back = onOneMachine(restoredTopology({ ...topology, nodes, lost: [nodeId(5)] }, restore), 8000);
  assert.deepEqual(validateTopology(back, stockFeatures), []);
  assert.deepEqual(
    back.nodes.map(({ id }) => id),
    [1, 2, 3, 4, 71, 6, 7, 8, 9],
  );
  assert.ok(back.nodes.every(({ host, url }) => host === '127.0.0.1' && url === undefined));
});

test('a sealed copy has no backup and no external service, and stays sealed after later rewinds', () => {
  const live = { ...topology, backup: { to: '/b', keepMs: DAY_MS }, engines: { cache: 'redis://127.0.0.1:1' } };
  assert.deepEqual(restoredTopology(live, restore).backup, live.backup);
  const copy = restoredTopology(live, { ...restore, isSealed: true });
  assert.deepEqual([copy.backup, copy.engines], [undefined, undefined]);
  assert.ok(isSealed(parseTopology({ ...copy, rewind: rewindToBackup(4, 5, rewindByLoss(copy.rewind, 3)) })));
});

test('a loss keeps the fields that earlier releases read', () => {
  const [loss, first] = [rewindByLoss(undefined, 1), rewindToBackup(1, 2)];
  assert.deepEqual(Object.keys(loss), ['cause', 'id', 'atMs', 'kept', 'keepsKeys']);
  for (const rewind of [loss, first]) assert.deepEqual(parseTopology({ ...topology, rewind }).rewind, rewind);
});

test('a cut gets later erasures and requests, and a cancelled erasure never begins', () => {
  const open = (entries: readonly Entry[]) =>
    openPastLog({ topology, code: { features: stockFeatures } }, 1, { snapshot: undefined, entries });
  const waiting = new Map([2, 3].map((player) => [player, 2 * DAY_MS]));
  const cut = repeatErasures(open([]), { begun: new Set([1]), waiting }, DAY_MS).entries;
  assert.deepEqual(erasuresIn(open(cut)), { begun: new Set([1]), waiting });

  const latest = { begun: new Set([1, 3, 4]), waiting: new Map([[5, 11 * DAY_MS]]) };
  const { entries, due, added } = repeatErasures(open(cut), latest, 9 * DAY_MS);
  assert.deepEqual([erasuresIn(open([...cut, ...entries])), due, added], [latest, 3, 2]);
  assert.deepEqual(repeatErasures(open([...cut, ...entries]), latest, 9 * DAY_MS).entries, []);
});

test('a time may have days, a zone or the word UTC', () => {
  const nowMs = Date.parse('2026-05-03T12:00Z');
  for (const text of ['2d ago', '48h', '2026-05-01 12:00 UTC', '2026-05-01T14:00+02:00'])
    assert.equal(momentOf(text, nowMs), nowMs - 2 * DAY_MS, text);
  for (const text of ['', 'soon', '25:00', '2026-13-01', '2026-02-30'])
    assert.equal(momentOf(text, nowMs), undefined, text);
});
