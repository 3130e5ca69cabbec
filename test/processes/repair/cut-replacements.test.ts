// Replacements that end in the middle of what they write: the next start has the old node whole, or its successor's place free.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

import { systemClock } from '../../../src/adapters/node/clock.ts';
import { claimDataFolder } from '../../../src/adapters/node/files/data-folder.ts';
import { claimWorld } from '../../../src/host/claim.ts';
import { findWorld, openWorld, saveWorld, setNodeAside } from '../../../src/host/core/world-folder.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { EndingDisk } from '../../support/ending-disk.ts';
import { freeBasePort } from '../../support/free-base-port.ts';

test('a replacement that is cut off at any step leaves no node in the folder of another', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'bm-cut-'));
  t.after(() => rmSync(home, { recursive: true }));
  const entropy = { bytes: (count: number) => new Uint8Array(count) };
  const basePort = await freeBasePort();
  const begun = join(home, 'world');
  const world = openWorld({ folder: begun, basePort, entropy });
  saveWorld(world);
  const old = world.topology.nodes[2] ?? assert.fail('there is a third node');
  const claimOf = (folder: string, node: number): { release(): void } =>
    claimDataFolder({ folder: join(folder, old.name), world: world.topology.world, node: node as typeof old.id });
  claimOf(begun, old.id).release();
  const { topology, id } = replaceNode(world.topology, old.id);
  const kept = new Set<number>();
  for (let [steps, isWhole] = [0, false]; !isWhole; steps++) {
    const folder = join(home, `ended after ${steps}`);
    cpSync(begun, folder, { recursive: true });
    const disk = new EndingDisk(steps);
    disk.begin();
    try {
      saveWorld({ ...world, folder, topology });
      setNodeAside({ ...world, folder }, old);
    } catch (cause) {
      if (!disk.hasEnded) throw cause;
    } finally {
      disk.mend();
    }
    isWhole = !disk.hasEnded;
    const next = openWorld({ folder, basePort, entropy });
    const claim = await claimWorld(next, { clock: systemClock, answer: async () => undefined });
    const node = findWorld(folder)?.topology.nodes.find(({ name }) => name === old.name)?.id ?? 0;
    kept.add(node);
    claimOf(folder, node).release();
    assert.equal(existsSync(join(folder, `${old.name}.retired-${old.id}`)), node === id, `after ${steps} steps`);
    await claim.release();
  }
  assert.deepEqual([...kept], [old.id, id]);
});
