// A project of `bluemarble new` is played on one machine, and then on three: with its data, and without a changed line.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'node:test';

import type { Topology } from '../../../src/services/topology/topology.ts';
import { openMachines, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, until, type Up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const MACHINES = [1, 2, 3];

test(
  'a new project that was played on one machine goes on with its data on three, and is published to there',
  { skip: whyNoMachines() || untilNight },
  async (t) => {
    const machines = openMachines(t, MACHINES.length, [], () => [
      join(game, 'node_modules/bluemarble/bin/bluemarble.js'),
    ]);
    const { folder, hostOf } = machines;
    const game = join(folder, 'game');
    const made = spawnSync(process.execPath, [...PROGRAM, 'new', 'game'], { cwd: folder, encoding: 'utf8' });
    assert.equal(made.status, 0, made.stderr);
    const wave = async (machine: number, { host, httpPort }: Topology['nodes'][number]): Promise<number> => {
      return Number(await machines.hear(machine, 'waver.ts', `ws://${host}:${httpPort}/v1/ws`));
    };
    const gatewayIn = ({ nodes }: Topology, host: string): Topology['nodes'][number] =>
      nodes.find((node) => node.kind === 'region' && node.host === host) ?? assert.fail(`${host} has no gateway`);

    const data = join(game, '.bluemarble');
    const alone = machines.start(1, data, '--world', join(game, 'world.ts'));
    await until(alone, allUp);
    const before = JSON.parse(readFileSync(join(data, 'topology.json'), 'utf8')) as Topology;
    for (const count of [1, 2]) assert.equal(await wave(1, gatewayIn(before, '127.0.0.1')), count);
    const down = await machines.run(1, 'down', '--data', data);
    assert.equal(down.code, 0, down.err);

    const nodes = before.nodes.map((node, place) => ({ ...node, host: hostOf(1 + (place % MACHINES.length)) }));
    const [file, keys] = [join(folder, 'my.json'), join(folder, 'keys')];
    writeFileSync(file, JSON.stringify({ ...before, nodes }));
    mkdirSync(keys);
    cpSync(join(data, 'world.key'), join(keys, 'world.key'));
    const certified = await machines.run(1, 'world', 'certs', '--topology', file, '--out', keys);
    assert.equal(certified.code, 0, certified.err);
    const projectOf = (machine: number): string => join(folder, `machine-${machine}`, 'game');
    const worlds: Up[] = MACHINES.map((machine) => {
      const project = projectOf(machine);
      cpSync(game, project, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
      symlinkSync(join(game, 'node_modules'), join(project, 'node_modules'), 'junction');
      cpSync(join(keys, hostOf(machine)), join(project, '.bluemarble'), { recursive: true });
      const only = nodes
        .filter(({ host }) => host === hostOf(machine))
        .map(({ name }) => name)
        .join();
      const words = ['--world', join(project, 'world.ts'), '--topology', file, '--only', only];
      return machines.start(machine, join(project, '.bluemarble'), ...words);
    });
    for (const world of worlds) await until(world, allUp);
    assert.equal(await wave(2, gatewayIn({ ...before, nodes }, hostOf(2))), 3, 'what was played before is still there');

    const rules = join(projectOf(3), 'waves.ts');
    // The project's own test is run before, and holds for the first waves.
    writeFileSync(
      rules,
      readFileSync(rules, 'utf8').replace('+ 1 })', '+ ((counts.get(player)?.count ?? 0) < 3 ? 1 : 10) })'),
    );
    const done = await machines.run(
      3,
      'publish',
      join(projectOf(3), 'world.ts'),
      '--data',
      join(projectOf(3), '.bluemarble'),
    );
    assert.equal(done.code, 0, done.err + done.out);
    assert.equal(await wave(1, gatewayIn({ ...before, nodes }, hostOf(1))), 13);
    const ended = await machines.run(2, 'down', '--all', '--data', join(projectOf(2), '.bluemarble'));
    assert.equal(ended.code, 0, ended.err);
    for (const { process } of worlds) await waitUntil('its supervisor has ended', () => process.exitCode !== null);
  },
);
