// A running world gets its certificates node by node, as the manual's page on security says.
//
// Its nodes run without supervisors, because `up --only` needs certificates from the start.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { makeFolder } from '../../../src/adapters/node/files/process-files.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { loadOrCreateWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { makeCertificates } from '../../../src/host/machines/certs.ts';
import type { NodePlan } from '../../../src/services/topology/topology.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { folderOf } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { waitUntil } from '../../support/wait-until.ts';

function isReady({ httpPort }: NodePlan): Promise<boolean> {
  return fetch(`http://127.0.0.1:${httpPort}/readyz`).then(
    ({ ok }) => ok,
    () => false,
  );
}

test(
  'nodes restart one by one with --open-links, then without it, and players play on',
  { skip: untilNight },
  async (t) => {
    const running = new Map<string, ChildProcess>();
    t.after(() => running.forEach((child) => child.kill('SIGKILL')));
    const [folder, topology] = [folderOf(t), smallTopology({ basePort: await freeBasePort(), gateways: 0 })];
    const { nodes } = topology;
    const keys = makeFolder(join(folder, 'keys'));
    loadOrCreateWorldKey(join(keys, 'world.key'));
    const fileOf = (name: string): string => join(folder, name, 'topology.json');
    const start = (name: string, flags: readonly string[]): void => {
      const words = [
        'node',
        '--topology',
        fileOf(name),
        '--name',
        name,
        '--data',
        join(folder, name, 'data'),
        ...flags,
      ];
      running.set(name, spawn(process.execPath, [...PROGRAM, ...words], { stdio: ['ignore', 'ignore', 'inherit'] }));
    };
    for (const { name } of nodes) {
      cpSync(keys, join(folder, name), { recursive: true });
      writeFileSync(fileOf(name), JSON.stringify(topology));
      start(name, []);
    }
    const allReady = () =>
      waitUntil('all nodes are ready', async () => (await Promise.all(nodes.map(isReady))).every(Boolean));
    await allReady();
    const ports = nodes.filter(({ kind }) => kind === 'region').map(({ httpPort }) => httpPort);
    const [ann, bob] = [await player(t, { name: 'ann', ports }), await player(t, { name: 'bob', ports })];
    for (const each of [ann, bob]) valueOf(await each.call('holdings.open', null));

    const request = { topologyFile: fileOf('global-1'), out: keys, days: 30, renewsAll: false, isJson: true };
    await makeCertificates(request, { ...openTerminal(), print: () => {}, note: () => {} });
    for (const flags of [['--open-links'], []]) {
      for (const { name } of nodes) {
        const child = running.get(name) ?? assert.fail(name);
        child.kill('SIGTERM');
        await once(child, 'exit');
        cpSync(join(keys, '127.0.0.1', 'certs'), join(folder, name, 'certs'), { recursive: true });
        start(name, flags);
        await allReady();
        valueOf(await ann.ask('trade.give', { to: bob.player, gold: 1, items: [] }));
      }
    }
    assert.equal(valueOf(await bob.call('holdings.mine', null)).gold, 1_000 + 2 * nodes.length);
  },
);
