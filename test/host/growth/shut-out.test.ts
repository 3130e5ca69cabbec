// A drained machine stops by itself, even if it never gets the topology without it.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { HUNG_UP } from '../../../src/adapters/node/http/machine-server.ts';
import { nodeId } from '../../../src/base/id.ts';
import { LocalWorld } from '../../../src/host/growth/local-world.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

async function stops(isDraining: boolean, why: string): Promise<boolean> {
  const seed = seedTopology({ world: 'test' });
  const spare = {
    ...(seed.nodes[0] ?? assert.fail()),
    id: nodeId(99),
    name: 'spare',
    ...(isDraining && { isDraining }),
  };
  const folder = mkdtempSync(join(tmpdir(), 'bm-shut-out-'));
  mkdirSync(join(folder, 'spare'));
  writeFileSync(join(folder, 'spare', 'node.json'), '{ "node": 99 }');
  const world = { folder, basePort: 0, here: ['spare'], topology: { ...seed, nodes: [...seed.nodes, spare] } };
  let hasStopped = false;
  const ports = { supervisor: () => ({ keepOnly() {} }) as never, event() {}, changed: assert.fail };
  new LocalWorld(world, { ...ports, emptied: () => (hasStopped = true) }).endIfShutOut({ whySilent: () => why });
  await setImmediate();
  const names = readdirSync(folder);
  rmSync(folder, { recursive: true });
  assert.deepEqual(names, [hasStopped ? 'spare.retired-99' : 'spare']);
  return hasStopped;
}

test('a machine renames its folders and stops if the others hang up on it, but only once its nodes are drained', async () => {
  assert.equal(await stops(true, HUNG_UP), true);
  assert.equal(await stops(false, HUNG_UP), false);
  assert.equal(await stops(true, 'no answer in time'), false);
});
