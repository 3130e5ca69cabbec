// What a gateway's folder can do in a world on several machines: while it runs, after it has left, and after a drain.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { openSecrets } from '../../src/adapters/node/secrets.ts';
import { loadWorldKey } from '../../src/adapters/node/world-key.ts';
import { connect } from '../../src/client/index.ts';
import { askRemoteSupervisor } from '../../src/host/machines/far-world.ts';
import { findWorld } from '../../src/host/world-folder.ts';
import { issueKey } from '../../src/services/outside/service-key.ts';
import { loopbackWorld, NODES, whyNoLoopbackMachines as skip } from '../support/loopback-machines.ts';
import { valueOf } from '../support/players.ts';
import { until } from '../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../support/wait-until.ts';
import { isWhole } from '../support/world-on-machines.ts';

const SOURCE = "import { world } from 'bluemarble';\nexport default world({}, { stock: [] });";
const GATE = 'gate@127.0.0.4';

async function give(node: string, key: string): Promise<unknown> {
  const headers = { authorization: `Bearer ${key}`, 'idempotency-key': 'first' };
  const body = JSON.stringify({ player: 1, gold: 5, items: [] });
  const answer = await fetch(`http://${node}/v1/call/holdings.give?why=test`, { method: 'POST', headers, body });
  const { kind, reason = kind } = (await answer.json()) as { kind: string; reason?: string };
  return reason;
}

test("a gateway's folder serves players, can't operate the world, and is revoked by a drain", { skip }, async (t) => {
  const { operator, machines, start, another } = await loopbackWorld(t, SOURCE);
  const [first, gateway] = [machines[0], another()];
  const done = async (line: string): Promise<string> => {
    const { code, out, err } = await operator.run(...line.split(' '), '--data', 'keys/operator');
    assert.equal(code, 0, `${line}: ${err}`);
    return out.trim();
  };
  const planned = () => findWorld(first.data)?.topology;
  const addressOf = (name: string) =>
    planned()?.nodes.flatMap((n) => (n.name === name ? `${n.host}:${n.httpPort}` : []))[0] ?? '';
  const certify = async (): Promise<void> => {
    await operator.run('certs', '--topology', 'my.json', '--add', GATE);
    cpSync(join(operator.project, 'keys/127.0.0.4'), gateway.data, { recursive: true });
  };
  const words = () => ['--join', `127.0.0.1:${planned()?.operatorPort}`, '--gateway', GATE];
  const joined = () => until(gateway.up(...words()), (view) => isWhole(view) && view.nodes.length === 7);
  const askForKey = async (folder: string) =>
    JSON.stringify(await askRemoteSupervisor(folder, { kind: 'relay-caller-key', name: 'me' }));
  for (const machine of machines) start(machine);
  await until(first.world, isWhole);
  await certify();
  await joined();

  const client = connect({ urls: [`ws://${addressOf('gate')}/v1/ws`], deadlineMs: PATIENCE_MS });
  t.after(() => client.close());
  valueOf(await client.register({ name: 'ann', password: 'long enough' }));
  valueOf(await client.call('holdings.open', null));
  assert.equal(await give(addressOf('gate'), await done('key shop --all')), 'done');
  const secrets = openSecrets(loadWorldKey(join(gateway.data, 'world.key')));
  const own = issueKey(secrets, { name: 'me', endsAtMs: 2 ** 50, calls: undefined });
  for (const node of ['gate', 'west']) assert.equal(await give(addressOf(node), own), 'wrong-key');
  assert.match((await gateway.run('key', 'me', '--all')).err, /is a gateway's key/);
  assert.match((await gateway.run('node', 'set', 'west', '--url', 'ws://127.0.0.4')).err, /only lets a gateway/);
  assert.match(await askForKey(gateway.data), /only lets a gateway/);
  const saved = JSON.parse(await done('backup saved --json')) as { nodes: string[]; away: string[] };
  assert.deepEqual([saved.nodes.includes('gate'), saved.away], [false, []]);

  // A gateway that stops by itself may come back.
  await gateway.stop();
  assert.match(await gateway.world.out, /the gateway is drained/);
  await joined();
  const [drained] = await Promise.all([done('node drain gate --json'), once(gateway.world.process, 'exit')]);
  assert.match(drained, /"warnings":.*replace-key/s);
  assert.match((await gateway.run('up', ...words())).err, /certificate of gate was revoked/);

  // A new certificate doesn't bring the old one back.
  const kept = another().data;
  cpSync(gateway.data, kept, { recursive: true });
  await certify();
  await joined();
  assert.match(await askForKey(kept), /was revoked/);
  await waitUntil('the drain is in the audit log', async () => /"revoked gate"/.test(await done('audit topology')));
  assert.match(await done('audit staff'), /topology.add-nodes by gate: .*127.0.0.4/);

  // The gateway joins a restored world from a new folder.
  await gateway.stop();
  await Promise.all(machines.map((machine) => machine.stop()));
  for (const [at, { data }] of [...machines, gateway].entries()) {
    rmSync(data, { recursive: true });
    cpSync(join(operator.project, `keys/127.0.0.${at + 1}`), data, { recursive: true });
  }
  const restored = ['--world', 'world.ts', '--topology', 'my.json', '--backup', join(operator.project, 'saved')];
  for (const [at, machine] of machines.entries()) machine.up(...restored, '--only', NODES[at] ?? '');
  await until(first.world, ({ nodes }) => nodes.filter(({ condition }) => condition === 'up').length === 6);
  await joined();
});
