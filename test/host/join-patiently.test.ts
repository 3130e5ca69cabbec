// A cut in the middle of `up --join` only delays the machine.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { openMachineServer } from '../../src/adapters/node/http/machine-server.ts';
import { Certificates } from '../../src/adapters/node/keys/certificates.ts';
import { systemEntropy } from '../../src/adapters/node/keys/secrets.ts';
import { gatewayKeyOf, loadOrCreateWorldKey, writeWorldKey } from '../../src/adapters/node/keys/world-key.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';
import type { Terminal } from '../../src/adapters/node/terminal.ts';
import { keepCode, remembered } from '../../src/host/core/kept-code.ts';
import { readWorldFile } from '../../src/host/core/world-file.ts';
import { askPatiently } from '../../src/host/growth/join-patiently.ts';
import type { KnownWorld } from '../../src/host/joining/joining.ts';
import { makeCertificates } from '../../src/host/machines/certs.ts';
import { runUp, type UpOptions } from '../../src/host/up.ts';
import { freeBasePort } from '../support/free-base-port.ts';
import { whyNoLoopbackMachines as skip } from '../support/loopback-machines.ts';
import { smallTopology } from '../support/small-topology.ts';
import { studioFolder } from '../support/studio-folder.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

type Attempt = () => KnownWorld | undefined;

/** The machine has a gateway's key and no code, as after `certs --add`. */
async function newMachine(t: TestContext) {
  const folder = studioFolder(t);
  const [keyFile, worldFile] = [join(folder, 'world.key'), join(folder, 'world.ts')];
  const key = loadOrCreateWorldKey(keyFile);
  writeWorldKey(keyFile, gatewayKeyOf(key));
  writeFileSync(worldFile, readFileSync(new URL('../support/harvest-world.ts', import.meta.url)));
  const file = await readWorldFile(worldFile);
  const small = smallTopology({ basePort: 7_400, gateways: 0 });
  const nodes = small.nodes.map((node) => (node.name === 'spare' ? { ...node, isGateway: true as const } : node));
  const topology = { ...small, nodes };
  const shared = { topology, own: remembered(file) };
  const world = { folder, basePort: 7_400, ...shared, others: [shared] } as unknown as KnownWorld;
  const notes: string[] = [];
  const terminal = { note: (line: string) => void notes.push(line) } as Terminal;
  const clock = new VirtualClock();
  const joinWith = async (node: string, attempts: Attempt[], found?: KnownWorld) => {
    const ask = async () => (attempts.shift() ?? assert.fail('the machine asks too often'))();
    const asking = askPatiently(ask, { clock, terminal });
    const [known] = await Promise.all([asking({ found, given: topology, here: [node] }), clock.live(9_000)]);
    assert.deepEqual([known, attempts.length], [world, 0]);
  };
  const after = (change: () => void) => () => {
    change();
    return world;
  };
  const [withCode, withKey] = [after(() => keepCode(folder, file)), after(() => writeWorldKey(keyFile, key))];
  return { world, notes, joinWith, withCode, withKey };
}

function failing(cause: Error): Attempt {
  return () => {
    throw cause;
  };
}

test('a joining machine asks until it has an answer, the code and the whole key', async (t) => {
  const { world, notes, joinWith, withCode, withKey } = await newMachine(t);
  const unsent = failing(new StartError('It was not sent.', { mayPass: true }));
  await joinWith('global-1', [() => undefined, unsent, () => world, withCode, withKey]);
  assert.equal(notes.length, 4);
  assert.match(notes.join(''), /stopped answering.*\n.*not sent.*\n.*features yet.*\n.*world\.key yet.*keeps asking/);
});

test('a gateway waits for no key', async (t) => {
  const { notes, joinWith, withCode } = await newMachine(t);
  await joinWith('spare', [withCode]);
  assert.deepEqual(notes, []);
});

test('a fault that only an operator can fix ends the join', async (t) => {
  const { joinWith } = await newMachine(t);
  await assert.rejects(joinWith('global-1', [failing(new StartError('The key is wrong.'))]), /key is wrong/);
});

test('a returning machine waits for an answer, and not for code that it had before', async (t) => {
  const { world, notes, joinWith } = await newMachine(t);
  const { others: _, ...found } = world;
  await joinWith('spare', [() => found, () => world], found);
  assert.match(notes.join(''), /^The world stopped answering.*\n$/);
});

test('`up --join` keeps asking if the world answers only once', { skip }, async (t) => {
  const [out, basePort] = [studioFolder(t), await freeBasePort()];
  const small = smallTopology({ basePort, gateways: 0 });
  const nodes = small.nodes.map((node, place) => ({ ...node, host: `127.0.0.${1 + (place % 2)}` }));
  const topology = { ...small, nodes, operatorPort: basePort + 49 };
  const topologyFile = join(out, 'my.json');
  writeFileSync(topologyFile, JSON.stringify(topology));
  // The first note ends the start, which would otherwise ask for ever.
  const terminal = { print() {}, note: (line: string) => assert.fail(line) } as unknown as Terminal;
  await makeCertificates({ topologyFile, out, days: 1, renewsAll: false, isJson: true }, terminal);
  const certificates = new Certificates({ folder: join(out, '127.0.0.1'), name: 'global-1', world: topology.world });
  const answers = [{ kind: 'machine', topology, apiLevel: 4 }];
  const plan = { hosts: ['127.0.0.1'], port: topology.operatorPort, certificates };
  const server = await openMachineServer(plan, async () => answers.shift());
  t.after(() => server.close());
  const options: Partial<UpOptions> = {
    folder: join(out, '127.0.0.2'),
    join: [`127.0.0.1:${plan.port}`],
    servePage: () => assert.fail('the machine starts without the world'),
  };
  const ports = { terminal, clock: systemClock, entropy: systemEntropy, script: '' };
  await assert.rejects(runUp(options as UpOptions, ports), /stopped answering.*keeps asking/);
});
