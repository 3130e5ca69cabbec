// A world on several machines gets more shards only while no machine runs without them.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemEntropy } from '../../src/adapters/node/keys/secrets.ts';
import { type AskOthers, knownWorld } from '../../src/host/joining/joining.ts';
import type { MachineReport } from '../../src/host/machines/machine-questions.ts';
import { planUp } from '../../src/host/up.ts';
import { saveWorld, withFolder, type World } from '../../src/host/core/world-folder.ts';
import { hasHomes } from '../../src/services/topology/homes.ts';
import { shardsOf, withOlderShards } from '../../src/services/topology/shards.ts';
import { folderOf } from '../support/real-world.ts';
import { smallTopology } from '../support/small-topology.ts';
import { studioFolder } from '../support/studio-folder.ts';

const ONLY = [
  ['global-1', 'west'],
  ['global-2', 'east'],
] as const;

/** Starts a machine, always with the first topology file. `beside` is the world of a machine that runs. */
type Start = (machine: 0 | 1, options?: { readonly shards?: number; readonly beside?: World }) => Promise<World>;

function machines(t: TestContext): Start {
  const folders = [folderOf(t), folderOf(t)] as const;
  const small = smallTopology({ basePort: 7_400, gateways: 0 });
  const nodes = small.nodes.map((node, place) => ({ ...node, host: `10.0.0.${1 + (place % 3)}` }));
  const topologyFile = join(folders[0], '..', 'my.json');
  writeFileSync(topologyFile, JSON.stringify({ ...small, nodes }));
  return async (machine, { shards, beside } = {}) => {
    const folder = folders[machine];
    const heard = new Map<string, MachineReport>();
    if (beside !== undefined) heard.set('10.0.0.3', { ...beside, kind: 'machine', keyMark: '', nodes: [] });
    const ask: AskOthers = async (known) => knownWorld({ folder, keyMark: '', ...known, heard });
    const options = { folder, topologyFile, worldFile: undefined, basePort: undefined, only: ONLY[machine], shards };
    const { world } = await planUp(options, systemEntropy, ask);
    saveWorld(withFolder(world));
    return world;
  };
}

test('a machine refuses more shards while another one runs without them, and then starts as it was', async (t) => {
  const start = machines(t);
  const beside = await start(0);
  await start(1, { beside });
  await assert.rejects(start(1, { shards: 2, beside }), /would have 2 shards.*Nothing was changed.*down --all/);
  assert.deepEqual((await start(1, { beside })).topology, beside.topology);
});

test('after all have stopped, one machine adds shards and the next takes them over, with the option or without', async (t) => {
  const start = machines(t);
  await start(1, { beside: await start(0) });
  const two = await start(0, { shards: 2 });
  assert.deepEqual((await start(1, { shards: 2, beside: two })).topology, two.topology);
  const three = await start(0, { shards: 3 });
  assert.deepEqual((await start(1, { beside: three })).topology, three.topology);
  assert.equal(shardsOf((await start(1)).topology).length, 3, 'its old topology file still starts it');
});

test('all machines of a new world start with the same --shards', async (t) => {
  const start = machines(t);
  const beside = await start(0, { shards: 2 });
  assert.deepEqual((await start(1, { shards: 2, beside })).topology, beside.topology);
});

test('a machine that added shards alone is told how the others get them', async (t) => {
  const start = machines(t);
  const beside = await start(1, { beside: await start(0) });
  await start(0, { shards: 2 });
  await assert.rejects(start(0, { beside }), /start this one first, with `--shards 2`/);
});

test('rules without `spends` need consent only for further shards of the older protocol', async (t) => {
  const worldFile = join(studioFolder(t), 'bank.ts');
  const bank = readFileSync(join(import.meta.dirname, '../../examples/bank.ts'), 'utf8');
  writeFileSync(worldFile, bank);
  const options = { folder: folderOf(t), topologyFile: undefined, worldFile, basePort: undefined };
  const plan = async (more: { readonly shards?: number; readonly acceptsMissingSpends?: true }): Promise<World> =>
    withFolder((await planUp({ ...options, ...more }, systemEntropy, () => assert.fail('it has one machine'))).world);
  const first = await plan({});
  saveWorld(first);
  assert.ok(hasHomes((await plan({ shards: 2 })).topology));
  saveWorld({ ...first, topology: withOlderShards(first.topology, 2) });
  await assert.rejects(plan({ shards: 3 }), /without `spends`: bank\.deposit\b.*--accept-missing-spends/);
  saveWorld(await plan({ shards: 3, acceptsMissingSpends: true }));
  assert.ok(!hasHomes((await plan({ shards: 3 })).topology));
});
