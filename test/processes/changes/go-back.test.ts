// Half way through the upgrade of a studio's feature, a machine goes back to the file that it ran with before.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { furnish, openMachines, prepare, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, until, type Up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ONLY = ['', 'global-1,west', 'global-2,east', 'global-3,spare'];

test(
  'a machine goes back to the former version of a feature until the last one has the new one',
  { skip: whyNoMachines() || untilNight },
  async (t) => {
    const machines = openMachines(t, 3);
    const topology = smallTopology({ basePort: 7_400, gateways: 0 });
    const nodes = topology.nodes.map((node, place) => ({ ...node, host: machines.hostOf(1 + (place % 3)) }));
    const file = await prepare(machines, { ...topology, nodes });
    const studio = studioFolder(t);
    for (const version of [1, 2])
      copyFileSync(
        join(import.meta.dirname, `../../support/studio/homes-${version}.ts`),
        join(studio, `homes-${version}.ts`),
      );
    const worlds = new Map<number, Up>();
    const start = (machine: number, version: number): Up => {
      const home = worlds.get(machine)?.folder ?? furnish(machines, machine);
      const words = ['--topology', file, '--only', ONLY[machine] ?? '', '--world', join(studio, `homes-${version}.ts`)];
      const world = machines.start(machine, home, ...words);
      worlds.set(machine, world);
      return world;
    };
    const change = async (machine: number, version: number): Promise<Up> => {
      const before = worlds.get(machine)?.process;
      before?.kill('SIGTERM');
      if (before?.exitCode === null) await once(before, 'exit');
      return start(machine, version);
    };
    for (const machine of [1, 2, 3]) start(machine, 1);
    for (const world of worlds.values()) await until(world, allUp);

    const upgraded = await change(2, 2);
    await until(
      upgraded,
      (view) =>
        allUp(view) &&
        view.troubles.some(({ text }) => /upgrade in progress, old rules still apply\. Waiting for/.test(text)),
    );
    const back = await change(2, 1);
    await until(back, (view) => allUp(view) && view.troubles.length === 0);

    for (const machine of [1, 2, 3]) await until(await change(machine, 2), allUp);
    const [last] = [...worlds.values()].slice(-1);
    assert.ok(last !== undefined);
    await until(last, (view) => allUp(view) && view.troubles.length === 0);
    const late = await change(1, 1);
    await once(late.process, 'exit');
    assert.equal(late.process.exitCode, 2);
    assert.match(await late.err, /"homes" is at version 2 in the world in .*: put version 2 back/);
  },
);
