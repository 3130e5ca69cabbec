// A world whose economy is read at any member and by a lease, as its topology file says.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { GroupView, WorldView } from '../../../src/host/status/view.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { allUp, end, folderOf, order, reportOf, until, up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';

const GIFTS = 30;

async function owner(t: TestContext, basePort: number, name: string): Promise<Client> {
  const client = await player(t, { name, ports: [basePort + 4] });
  valueOf(await client.call('holdings.open', null));
  return client;
}

/** How many queries of the economy each global node has answered. */
async function readsOf(basePort: number): Promise<readonly number[]> {
  const statuses = [1, 2, 3].map(async (id) => {
    const answer = await fetch(`http://127.0.0.1:${basePort + id}/v1/status`);
    const { groups } = (await answer.json()) as NodeStatus;
    return groups.find(({ group }) => group === 'economy')?.reads ?? 0;
  });
  return Promise.all(statuses);
}

const economy = ({ groups }: WorldView): GroupView =>
  groups.find(({ group }) => group === 'economy') ?? assert.fail('there is an economy');

test(
  'any member serves reads, which see what was answered before, also when the leader dies',
  { skip: untilNight },
  async (t) => {
    const folder = folderOf(t);
    const basePort = await freeBasePort();
    const topology = smallTopology({ basePort, gateways: 0 });
    const groups = topology.groups.map((group) => ({ ...group, reads: 'any', leaseDriftPerMille: 10 }));
    const file = join(folder, '..', 'my.json');
    writeFileSync(file, JSON.stringify({ ...topology, groups }));
    const world = up(t, folder, '--topology', file, '--json');
    await until(world, (view) => allUp(view) && economy(view).leader !== undefined);
    const [giver, taker] = await Promise.all([owner(t, basePort, 'ada'), owner(t, basePort, 'bob')]);
    const goldOf = async (client: Client): Promise<number> => valueOf(await client.call('holdings.mine', null)).gold;
    const give = async (): Promise<void> => {
      valueOf(await giver.call('trade.give', { to: taker.player ?? 0, gold: 1, items: [] }));
    };
    const [givers, takers] = [await goldOf(giver), await goldOf(taker)];
    for (let given = 1; given <= GIFTS; given++) {
      await give();
      assert.deepEqual([await goldOf(giver), await goldOf(taker)], [givers - given, takers + given]);
    }
    const reads = await readsOf(basePort);
    assert.ok(
      reads.every((count) => count > 0),
      `they answered ${reads.join(', ')} queries`,
    );

    const { leader } = economy(await until(world, allUp));
    await order(world, { kind: 'kill', nodes: [leader ?? ''] });
    await give();
    assert.deepEqual([await goldOf(giver), await goldOf(taker)], [givers - GIFTS - 1, takers + GIFTS + 1]);
    await order(world, { kind: 'restart', nodes: [leader ?? ''] });
    await until(world, allUp);
    giver.close();
    taker.close();
    assert.equal(await end(world, 'SIGTERM'), 0);
    const report = await reportOf(world);
    assert.deepEqual(
      report.invariants.filter(({ held }) => !held),
      [],
    );
  },
);
