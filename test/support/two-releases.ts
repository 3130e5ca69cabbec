// Checks that the nodes of a real world decide alike, whichever release each of them runs.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodePlan } from '../../src/services/topology/topology.ts';
import type { NodeAudit } from '../../src/wire/status/status.ts';
import { until, type Up } from './real-world.ts';
import { waitUntil } from './wait-until.ts';

/** Waits until it has seen all copies of each log at one entry, and compares their states. Players must rest meanwhile. */
export async function assertSameStates(nodes: readonly NodePlan[]): Promise<void> {
  const compared = new Set<string>();
  await waitUntil('the copies of each log are equally far', async () => {
    const audits = await Promise.all(
      nodes.map(async ({ host, httpPort }) => {
        const answer = await fetch(`http://${host}:${httpPort}/v1/audit?fresh`);
        return (await answer.json()) as NodeAudit;
      }),
    );
    const copies = audits.flatMap(({ name, groups }) => groups.map((copy) => ({ ...copy, name })));
    const logs = Map.groupBy(copies, ({ group }) => group);
    for (const [log, all] of logs) {
      if (new Set(all.map(({ applied, epoch }) => `${epoch} ${applied}`)).size > 1) continue;
      const hashes = all.map(({ name, stateHash }) => `${name} ${stateHash}`).join(', ');
      assert.equal(new Set(all.map(({ stateHash }) => stateHash)).size, 1, `the copies of ${log} differ: ${hashes}`);
      compared.add(log);
    }
    return logs.size > 0 && logs.keys().every((log) => compared.has(log));
  });
}

/** A node ends itself if its state or an outcome differs, and its supervisor then starts it again. */
export async function assertNoNodeFailed(world: Up): Promise<void> {
  const lines = globSync(join(world.folder, '*/log.jsonl')).flatMap((file) => readFileSync(file, 'utf8').split('\n'));
  assert.ok(lines.length > 0, 'the nodes have written logs');
  assert.deepEqual(
    lines.filter((line) => line.includes('"level":"error"')),
    [],
  );
  const { nodes } = await until(world, () => true);
  assert.deepEqual(
    nodes.filter(({ selfExits }) => selfExits > 0),
    [],
  );
}
