// The worlds of `deploy/compose.yaml` and `deploy/kubernetes.yaml`, with each container as a machine of its own.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { parse } from 'yaml';

import { parseTopology } from '../../../src/services/topology/topology.ts';
import type { WorldView } from '../../../src/wire/status/world-view.ts';
import { allowFounding } from '../../support/new-service.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { openMachines, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { Pods } from '../../support/pods.ts';
import { allUp, end, pidsOf, until, type Up } from '../../support/real-world.ts';

const DEPLOY = join(import.meta.dirname, '../../../deploy');

test(
  'the containers of the compose file make a world that plays',
  { skip: whyNoMachines() || untilNight },
  async (t) => {
    const { nodes } = parseTopology(JSON.parse(readFileSync(join(DEPLOY, 'topology.json'), 'utf8')));
    const { services } = parse(readFileSync(join(DEPLOY, 'compose.yaml'), 'utf8'), { merge: true });
    const machines = openMachines(
      t,
      nodes.length,
      nodes.map(({ host }) => host),
    );
    const topology = join(machines.folder, 'topology.json');
    cpSync(join(DEPLOY, 'topology.json'), topology);
    const keys = join(machines.folder, 'keys');
    const made = await machines.run(1, 'world', 'certs', '--topology', topology, '--out', keys);
    assert.equal(made.code, 0, made.err);
    allowFounding(join(keys, nodes[0]?.host ?? ''));
    const worlds = nodes.map(({ name, host }, place) => {
      const [up, data, , ...words] = services[name].command.split(' ') as readonly string[];
      assert.deepEqual([up, data], ['up', '--data']);
      // As the volumes of Kubernetes have it.
      mkdirSync(join(keys, host, 'lost+found'), { mode: 0 });
      return machines.start(
        place + 1,
        join(keys, host),
        ...words.map((word) => (word === '/topology.json' ? topology : word)),
      );
    });
    for (const world of worlds) await until(world, allUp);
    const [first] = worlds;
    const { code, out, err } = await machines.run(
      1,
      'world',
      'players',
      '--data',
      first?.folder ?? '',
      '--players',
      '8',
      '--for',
      '15s',
    );
    assert.equal(code, 0, out + err);
    const down = await machines.run(1, 'down', '--all', '--data', join(keys, 'operator'));
    assert.equal(down.code, 0, down.out + down.err);
  },
);

test(
  "the manifest's gateways come and go with their pods, and get back in after an update or a kill",
  { skip: whyNoMachines() || untilNight },
  async (t) => {
    const { nodes } = parseTopology(JSON.parse(readFileSync(join(DEPLOY, 'topology.json'), 'utf8')));
    const pods = new Pods(t, [...nodes.map(({ name }) => name), 'gateway-0', 'gateway-1']);
    await pods.makeSecrets();
    allowFounding(pods.volumeOf(nodes[0]?.name ?? ''));
    const [world] = nodes.map(({ name }) => pods.start(name));
    assert.ok(world !== undefined);
    const gatewaysAre = (...names: readonly string[]): Promise<WorldView> =>
      until(world, (view) => {
        const gateways = view.nodes.filter(({ isGateway }) => isGateway === true).map(({ name }) => name);
        return allUp(view) && view.unfinished?.length === 0 && gateways.toSorted().join() === names.join();
      });
    const stop = async (pod: Up): Promise<void> => assert.equal(await end(pod, 'SIGTERM'), 0, await pod.err);
    const wipe = (pod: string): void => rmSync(pods.volumeOf(pod), { recursive: true });
    await until(world, allUp);

    const first = pods.start('gateway-0');
    let second = pods.start('gateway-1');
    const ann = await pods.logInAt('gateway-0');
    await gatewaysAre('gateway-0', 'gateway-1');

    // A rolling update makes a new pod at once. After a failed probe, the container restarts on the same volume.
    for (const isNewPod of [true, false]) {
      await stop(second);
      if (isNewPod) wipe('gateway-1');
      second = pods.start('gateway-1');
      assert.equal(await pods.logInAt('gateway-1'), ann);
      await gatewaysAre('gateway-0', 'gateway-1');
    }

    for (const isNewPod of [false, true]) {
      const before = await gatewaysAre('gateway-0', 'gateway-1');
      const pid = before.nodes.find(({ name }) => name === 'gateway-1')?.pid;
      assert.ok(pid !== undefined);
      second.process.kill('SIGSTOP');
      process.kill(pid, 'SIGKILL');
      await end(second, 'SIGKILL');
      if (isNewPod) wipe('gateway-1');
      second = pods.start('gateway-1');
      assert.equal(await pods.logInAt('gateway-1'), ann);
      const after = await gatewaysAre('gateway-0', 'gateway-1');
      assert.equal(after.revision, before.revision, 'it finds itself in the topology');
    }

    await Promise.all([first, second].map(stop));
    await gatewaysAre();
    assert.equal(await pods.logInAt('region-0'), ann);
    const down = await pods.machines.run(1, 'down', '--all', '--data', join(pods.machines.folder, 'keys/operator'));
    assert.equal(down.code, 0, down.err);
  },
);

test(
  "a project's pods run its game, and take renewed certificates without a restart",
  { skip: whyNoMachines() || untilNight },
  async (t) => {
    const project = linkedProject(t);
    const written = deploy(project, 'kubernetes', '--image', 'registry.example/my-game:1');
    assert.equal(written.status, 0, written.stderr);
    const names = ['node-0', 'node-1', 'node-2'];
    const pods = new Pods(t, [...names, 'gateway-0'], join(project, 'deploy'));
    await pods.makeSecrets('--days', '2');
    const [world] = names.map((name) => pods.start(name));
    assert.ok(world !== undefined);
    const endsSoon = (view: WorldView) => / ends on /.test(JSON.stringify(view));
    const before = await until(world, (view) => allUp(view) && endsSoon(view));
    assert.match(readFileSync(join(world.folder, 'topology.json'), 'utf8'), /"waves"/);

    await pods.makeSecrets();
    const after = await until(world, (view) => allUp(view) && !endsSoon(view));
    assert.deepEqual(pidsOf(after), pidsOf(before));
    pods.start('gateway-0');
    assert.equal(await pods.logInAt('gateway-0'), await pods.logInAt('node-1'));
    const down = await pods.machines.run(1, 'down', '--all', '--data', world.folder);
    assert.equal(down.code, 0, down.err);
  },
);
