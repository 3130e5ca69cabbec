// A studio publishes while the machine of a realm is away, and starts machines with files that nobody has published.
import assert from 'node:assert/strict';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from '../../../src/client/index.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { isOfRules } from '../../../src/services/core/open-rules.ts';
import type { NodePlan } from '../../../src/services/topology/topology.ts';
import { untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { Computer, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { allUp, folderOf, until } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const rules = (version: string, name: string, column: string): string => `
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  holes: table({ id: t.id, ${name}: ${column} }),
}).commands({
  dig: takes({ by: t.int(0, 9) }, ({ holes }, { by }) => {
    holes.insert({ ${name}: by });
    return '${version} ' + holes.all().map((hole) => hole.${name}).join();
  }),
});
export default world({ field }, { topology: 'small', stock: [] });`;
const FIRST = rules('a', 'depth', 't.int.default(0)');
const isSettled = (view: WorldView): boolean =>
  allUp(view) && view.regions.every(({ primary }) => primary !== undefined) && !view.troubles.some(isOfRules);

/** Registers a player at these nodes, and returns a function that lets them dig. */
async function digger(t: TestContext, name: string, nodes: readonly NodePlan[]): Promise<() => Promise<unknown>> {
  const urls = nodes.map(({ host, httpPort }) => `ws://${host}:${httpPort}/v1/ws`);
  const calls = { 'field.dig': { kind: 'command', promise: 'regional' } } as const;
  const client = connect({ urls, calls, deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  t.after(() => client.close());
  valueOf(await client.register({ name, password: 'long enough' }));
  return async () => valueOf(await client.ask('field.dig', { by: 7 }));
}

function publish(machine: Computer, source: string, ...words: string[]): ReturnType<Computer['run']> {
  writeFileSync(join(machine.project, 'world.ts'), source);
  return machine.run('publish', 'world.ts', '--no-tests', ...words);
}

/** Each realm has one machine with its keys. Nothing runs yet. */
async function twoMachines(t: TestContext) {
  const [eu, asia, operator] = [
    new Computer(t, { 'world.ts': FIRST }),
    new Computer(t, { 'world.ts': FIRST.replace("'a '", "'stray '") }),
    new Computer(t, {}),
  ];
  const basePort = await freeBasePort();
  const { features } = await readWorldFile(join(eu.project, 'world.ts'));
  const small = withAllFeatures(firstTopology({ world: 'realms', basePort }, features), features);
  const planned = withFirstRealms(small, ['eu', 'asia'], worldFeatures(features));
  const nodes = planned.nodes.map((node) => ({ ...node, host: node.site === 'asia' ? '127.0.0.2' : '127.0.0.1' }));
  const file = join(operator.project, 'my.json');
  writeFileSync(file, JSON.stringify({ ...planned, nodes, operatorPort: basePort + 49 }));
  const certified = await operator.run('world', 'certs', '--topology', file);
  assert.equal(certified.code, 0, certified.err);
  const hostOf = (machine: Computer): string => (machine === eu ? '127.0.0.1' : '127.0.0.2');
  for (const machine of [eu, asia])
    cpSync(join(operator.project, 'keys', hostOf(machine)), machine.data, { recursive: true });
  const start = (machine: Computer) => {
    const only = nodes.flatMap(({ name, host }) => (host === hostOf(machine) ? name : [])).join();
    return machine.up('--world', 'world.ts', '--topology', file, '--only', only, '--start-limit', '5m');
  };

  return { eu, asia, operator, nodes, start };
}

test(
  'a realm misses two publishes, and takes both by itself',
  { skip: whyNoLoopbackMachines || untilNight },
  async (t) => {
    const { eu, asia, operator, nodes, start } = await twoMachines(t);
    let said = '';
    start(asia).process.stderr?.on('data', (chunk) => (said += String(chunk)));
    await waitUntil('the empty machine waits', () => said.includes('the world may exist at 127.0.0.1'));
    await until(start(eu), isSettled);
    const bao = await digger(
      t,
      'bao',
      nodes.filter(({ site }) => site === 'asia'),
    );
    assert.equal(await bao(), 'a 7');

    await asia.stop();
    await until(eu.world, (view) => view.nodes.some(({ condition }) => condition === 'away'));
    const narrow = await publish(eu, rules('narrow', 'depth', 't.int(0, 5).default(0)'));
    assert.match(narrow.err, /the realm asia can't be reached.*\n.*field\.holes\.depth allows fewer values/);
    const renamed = await publish(eu, rules('b', 'size', "t.int.default(0).was('depth')"));
    assert.equal(renamed.code, 0, renamed.err + renamed.out);
    assert.match(renamed.out, /These logs were not reached: .*asia/);
    const words = ['--no-simulation', '--json', '--data', join('keys', 'operator')];
    const last = await publish(operator, rules('c', 'size', 't.int.default(0)'), ...words);
    assert.equal(last.code, 0, last.err + last.out);
    assert.ok(JSON.parse(last.out).published.unreached.includes('realm-asia'));
    assert.equal(await (await digger(t, 'ann', nodes.slice(0, 3)))(), 'c 7');

    await eu.stop();
    await until(start(asia), ({ regions }) => regions.some(({ primary }) => primary !== undefined));
    assert.equal(await bao(), 'a 7,7');
    await until(start(eu), isSettled);
    assert.equal(await bao(), 'c 7,7,7');
    await Promise.all([eu.stop(), asia.stop()]);
  },
);

test(
  'a hub that publishes during a cut and burns down comes back with that code',
  { skip: whyNoLoopbackMachines || untilNight },
  async (t) => {
    const { eu, asia, operator, nodes, start } = await twoMachines(t);
    const must = async (said: ReturnType<Computer['run']>): Promise<void> => {
      const { code, out, err } = await said;
      assert.equal(code, 0, err + out);
    };
    start(asia);
    await until(start(eu), isSettled);
    const [ann, bao] = [
      await digger(t, 'ann', nodes.slice(0, 3)),
      await digger(
        t,
        'bao',
        nodes.filter(({ site }) => site === 'asia'),
      ),
    ];
    assert.deepEqual([await ann(), await bao()], ['a 7', 'a 7']);
    await must(eu.run('backup', '--to', folderOf(t)));
    await untilBackedUp(eu.world);

    await asia.stop();
    await until(eu.world, (view) => view.nodes.some(({ condition }) => condition === 'away'));
    await must(publish(eu, rules('b', 'size', "t.int.default(0).was('depth')"), '--no-simulation'));
    await must(publish(eu, rules('c', 'size', 't.int.default(0)'), '--no-simulation'));
    assert.equal(await ann(), 'c 7,7');
    await untilBackedUp(eu.world);
    await eu.stop();
    rmSync(eu.data, { recursive: true });
    writeFileSync(join(eu.project, 'world.ts'), FIRST);

    await until(start(asia), ({ regions }) => regions.some(({ primary }) => primary !== undefined));
    await must(asia.run('realm', 'restore', 'eu', '--accept-loss', '--no-wait'));
    cpSync(join(operator.project, 'keys', '127.0.0.1'), eu.data, { recursive: true });
    await until(start(eu), isSettled);
    const [cai, dao] = [
      await digger(t, 'cai', nodes.slice(0, 3)),
      await digger(
        t,
        'dao',
        nodes.filter(({ site }) => site === 'asia'),
      ),
    ];
    assert.deepEqual([await cai(), await dao()], ['c 7,7,7', 'c 7,7']);
    await Promise.all([eu.stop(), asia.stop()]);
  },
);

test('a restart on one machine runs no file that a publish has refused', { skip: untilNight }, async (t) => {
  const machine = new Computer(t, { 'world.ts': FIRST });
  const words = ['--world', 'world.ts', '--port', String(await freeBasePort()), '--start-limit', '5m'];
  await until(machine.up(...words), allUp);
  writeFileSync(join(machine.project, 'world.ts'), FIRST.replace("'a '", "'b '"));
  writeFileSync(join(machine.project, 'package.json'), '{ "type": "module", "scripts": { "test": "exit 1" } }');
  assert.match((await machine.run('publish', 'world.ts')).err, /the tests of your project fail/);
  await machine.stop();
  await until(machine.up(...words), allUp);
  const dig = await digger(t, 'ann', findWorld(machine.data)?.topology.nodes ?? []);
  assert.equal(await dig(), 'a 7');
  assert.equal((await machine.run('publish', 'world.ts', '--no-tests', '--no-simulation')).code, 0);
  assert.equal(await dig(), 'b 7,7');
  await machine.stop();
  assert.match(await machine.world.err, /A publish has refused .*world\.ts, so the world keeps its code/);
});
