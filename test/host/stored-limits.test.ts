// A world can read again whatever it writes. It refuses a change beyond a reader's limit before it writes anything.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test, { type TestContext } from 'node:test';
import { feature, holdings, t, table, world } from 'bluemarble';
import { systemEntropy } from '../../src/adapters/node/keys/secrets.ts';
import { planChange } from '../../src/host/core/world-change.ts';
import { findWorld, planWorld, saveWorld } from '../../src/host/core/world-folder.ts';
import { exportedFeatures } from '../../src/presets/exported-features.ts';
import { changedParts } from '../../src/services/changes/topology-parts.ts';
import { topologyPart } from '../../src/wire/topology/topology-calls.ts';
import { LOG_FEATURES_MAX } from '../../src/world/core/feature-versions.ts';

const KINDS = {
  linearizable: () => feature('linearizable', { holdings, rows: table({ id: t.id }) }),
  regional: () => feature('regional', { rows: table({ id: t.id }) }),
};

function newFolder(context: TestContext): string {
  const folder = mkdtempSync(`${tmpdir()}/stored-limits-`);
  context.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Each feature has a name of the greatest length. */
function fileWith(kind: keyof typeof KINDS, count: number) {
  const named = Array.from({ length: count }, (_, at) => [`f${at}`.padEnd(32, 'x'), KINDS[kind]()] as const);
  const features = exportedFeatures(world(Object.fromEntries(named), { stock: [] }), false);
  return { file: 'world.ts', features, retired: [], logIns: {}, digest: String(count).padEnd(64, '0') };
}

function plan(folder: string, kind: keyof typeof KINDS, count: number) {
  return planWorld({ folder, file: fileWith(kind, count), basePort: undefined, entropy: systemEntropy });
}

for (const kind of ['linearizable', 'regional'] as const) {
  test(`a world with 200 ${kind} features starts again, and takes a change`, (context) => {
    const folder = newFolder(context);
    saveWorld(plan(folder, kind, 200));
    const stored = findWorld(folder) ?? assert.fail();
    const { topology } = planChange(stored, fileWith(kind, 210));
    saveWorld({ ...stored, topology });
    assert.deepEqual(findWorld(folder)?.topology, topology);
    for (const part of changedParts(topology)) topologyPart.parse(part, 'part');
  });

  test(`a file with too many ${kind} features is refused, as a first file and as a change`, (context) => {
    const folder = newFolder(context);
    assert.throws(() => plan(folder, kind, LOG_FEATURES_MAX + 1), /a log holds 240/);
    saveWorld(plan(folder, kind, 1));
    assert.throws(() => plan(folder, kind, LOG_FEATURES_MAX + 1), /a log holds 240/);
  });
}

test('a world writes no topology that its next start would call damaged', (context) => {
  const folder = newFolder(context);
  const planned = plan(folder, 'regional', 1);
  const topology = { ...planned.topology, drained: Array.from({ length: 257 }, (_, at) => `node-${at}`) };
  assert.throws(() => saveWorld({ ...planned, topology }), /drained must be a list.*Nothing was written/);
  assert.deepEqual(readdirSync(folder), []);
});
