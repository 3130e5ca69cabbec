// What a gateway's folder can do in a world on several machines: while it runs, after it has left, and after a drain.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { openSecrets, systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import { loadWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { connect } from '../../../src/client/index.ts';
import { askRemoteSupervisor } from '../../../src/host/machines/far-world.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { issueToken } from '../../../src/services/log-ins/token.ts';
import { logInSecrets } from '../../../src/services/topology/salts.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { loopbackWorld, NODES, whyNoLoopbackMachines as skip } from '../../support/loopback-machines.ts';
import { valueOf } from '../../support/players.ts';
import { until } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const SOURCE = "import { world } from 'bluemarble';\nexport default world({}, { stock: [] });";
const GATE = 'gate@127.0.0.4';

async function give(node: string, key: string): Promise<unknown> {
  const headers = { authorization: `Bearer ${key}`, 'idempotency-key': 'first' };
  const args = { player: 1, gold: 5, items: [] };
  const isOfProgram = key.startsWith('bm_');
  const path = isOfProgram ? 'calls/holdings.give' : 'call/holdings.give?why=test';
  const body = JSON.stringify(isOfProgram ? { args, why: 'test' } : args);
  const answer = await fetch(`http://${node}/v1/${path}`, { method: 'POST', headers, body });
  const { kind, reason = kind } = (await answer.json()) as { kind: string; reason?: string };
  return reason;
}

async function resume(node: string, token: string): Promise<unknown> {
  const socket = new WebSocket(`ws://${node}/v1/ws`);
  await once(socket, 'open');
  socket.send(JSON.stringify({ id: 1, call: 'account.resume', args: { token } }));
  const [{ data }] = (await once(socket, 'message')) as [{ data: string }];
  socket.close();
  const { kind, reason = kind } = (JSON.parse(data) as { outcome: { kind: string; reason?: string } }).outcome;
  return reason;
}

/** Signs with all that a folder has. */
function signedIn(folder: string): { readonly token: string; readonly key: string } {
  const secrets = openSecrets(loadWorldKey(join(folder, 'world.key')));
  const salts = findWorld(folder)?.topology.salts;
  return {
    token: issueToken(
      logInSecrets(secrets, () => salts),
      { player: 1, session: 9_000, expiresAtMs: Date.now() + 3_600_000 },
    ),
    key: issueKey(secrets, { name: 'me', endsAtMs: 2 ** 50, calls: undefined }, salts, systemEntropy),
  };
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
    await operator.run('world', 'certs', '--topology', 'my.json', '--add', GATE);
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
  const shop = await done('access service-key shop --all');
  assert.equal(await give(addressOf('gate'), shop), 'done');
  const { key: own, token } = signedIn(gateway.data);
  for (const node of ['gate', 'west']) assert.equal(await give(addressOf(node), own), 'wrong-key');
  assert.match((await gateway.run('access', 'service-key', 'me', '--all')).err, /is a gateway's key/);
  assert.match((await gateway.run('node', 'set', 'west', '--url', 'ws://127.0.0.4')).err, /only lets a gateway/);
  assert.match(await askForKey(gateway.data), /only lets a gateway/);
  const saved = JSON.parse(await done('backup saved --json')) as { nodes: string[]; away: string[] };
  assert.deepEqual([saved.nodes.includes('gate'), saved.away], [false, []]);

  // A gateway that stops by itself may come back.
  await gateway.stop();
  assert.match(await gateway.world.out, /the gateway is drained/);
  await joined();
  assert.equal(await resume(addressOf('west'), token), 'done');
  const [drained] = await Promise.all([gateway.run('node', 'drain', 'gate'), once(gateway.world.process, 'exit')]);
  assert.equal(drained.code, 0, drained.err);
  for (const each of [token, signedIn(gateway.data).token])
    assert.equal(await resume(addressOf('west'), each), 'token-invalid');
  assert.equal(await give(addressOf('west'), shop), 'done');
  assert.match((await gateway.run('up', ...words())).err, /certificate of gate was revoked/);

  // A new certificate doesn't bring the old one back.
  const kept = another().data;
  cpSync(gateway.data, kept, { recursive: true });
  await certify();
  await joined();
  assert.match(await askForKey(kept), /was revoked/);
  valueOf(await client.call('holdings.mine', null));
  // This takes over ann's session, so it comes after her last call.
  assert.equal(await resume(addressOf('gate'), signedIn(first.data).token), 'done');

  // A machine that stored data could make keys too. Issued keys outlast its drain.
  const program = await done('access keys add store --may holdings.give --gold-a-day 100');
  const extra = another();
  const made = await operator.run('world', 'certs', '--topology', 'my.json', '--add', 'extra@127.0.0.5');
  assert.equal(made.code, 0, made.err);
  cpSync(join(operator.project, 'keys/127.0.0.5'), extra.data, { recursive: true });
  await done('node add extra --host 127.0.0.5 --kind global --no-wait');
  await until(
    extra.up('--join', `127.0.0.1:${planned()?.operatorPort}`),
    (view) => isWhole(view) && view.nodes.length === 8,
  );
  const { key: before } = signedIn(extra.data);
  assert.equal(await give(addressOf('west'), before), 'done');
  const [left] = await Promise.all([done('node drain extra --json'), once(extra.world.process, 'exit')]);
  assert.match(left, /from before 0.3.0/);
  for (const key of [before, signedIn(extra.data).key]) assert.equal(await give(addressOf('gate'), key), 'wrong-key');
  for (const key of [program, shop, await done('access service-key shop --all')])
    assert.equal(await give(addressOf('gate'), key), 'done');
  await done('feature call accounts.count');
  assert.ok(!(await done('world audit topology')).includes(planned()?.salts?.tokens ?? ''));
  await waitUntil('the drain is in the audit log', async () =>
    /"revoked gate"/.test(await done('world audit topology')),
  );
  assert.match(await done('world audit staff'), /topology.add-nodes by gate: .*127.0.0.4/);

  // The gateway joins a restored world from a new folder.
  await done('backup later');
  await gateway.stop();
  await Promise.all(machines.map((machine) => machine.stop()));
  for (const [at, { data }] of [...machines, gateway].entries()) {
    rmSync(data, { recursive: true });
    cpSync(join(operator.project, `keys/127.0.0.${at + 1}`), data, { recursive: true });
  }
  const restored = [
    '--world',
    'world.ts',
    '--topology',
    'my.json',
    '--replace',
    '--backup',
    join(operator.project, 'later'),
  ];
  for (const [at, machine] of machines.entries()) machine.up(...restored, '--only', NODES[at] ?? '');
  await until(first.world, ({ nodes }) => nodes.filter(({ condition }) => condition === 'up').length === 6);
  await joined();
  assert.deepEqual([await give(addressOf('west'), before), await give(addressOf('west'), shop)], ['wrong-key', 'done']);
});
