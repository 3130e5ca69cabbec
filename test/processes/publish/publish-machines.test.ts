// A changed file that is published once, on any machine of a world on three, while machines stop, are killed and come back.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';

import { isOfRules } from '../../../src/services/core/open-rules.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { furnish, type Machines, openMachines, prepare, type Said, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, until, type Up } from '../../support/real-world.ts';
import type { Signed } from '../../support/signer.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const ONLY = ['', 'global-1,west', 'global-2,east', 'global-3,spare'];

/** Whose notes begin so. */
const rules = (beginning: string): string => `
import { feature, t, table, takes, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id, text: t.text(40) }), signed: table({ id: t.id, player: t.player }) })
  .commands({ sign: ({ signed, player }) => signed.insert({ player }) })
  .queries({ signatures: ({ signed }) => signed.count })
  .commandsBy('operator', { write: takes({ text: t.text(20) }, ({ notes }, { text }) => notes.insert({ text: '${beginning} ' + text })) });
export default world({ notes });`;

interface Played {
  readonly machines: Machines;
  readonly worlds: Up[];
  /** The world file of a machine; `source` is written into it. */
  file(machine: number, source?: string): string;
  start(machine: number): Promise<Up>;
  /** What becomes of a note. */
  write(machine: number): Promise<string>;
}

async function play(t: TestContext): Promise<Played> {
  const machines = openMachines(t, 3);
  const topology = smallTopology({ basePort: 7_400, gateways: 0 });
  const nodes = topology.nodes.map((node, place) => ({ ...node, host: machines.hostOf(1 + (place % 3)) }));
  const topologyFile = await prepare(machines, { ...topology, nodes });
  const file = (machine: number, source?: string): string => {
    const studio = join(machines.folder, `studio-${machine}`);
    if (source !== undefined) writeFileSync(join(studio, 'world.ts'), source);
    return join(studio, 'world.ts');
  };
  const start = async (machine: number): Promise<Up> => {
    const words = ['--topology', topologyFile, '--only', ONLY[machine] ?? '', '--world', file(machine)];
    return machines.start(machine, join(machines.folder, `machine-${machine}`), ...words);
  };
  const worlds: Up[] = [];
  for (const machine of [1, 2, 3]) {
    mkdirSync(join(machines.folder, `studio-${machine}`, 'node_modules'), { recursive: true });
    symlinkSync(ROOT, join(machines.folder, `studio-${machine}`, 'node_modules', 'bluemarble'), 'junction');
    file(machine, rules('first'));
    furnish(machines, machine);
    worlds.push(await start(machine));
  }
  for (const world of worlds) await until(world, allUp);
  return {
    machines,
    worlds,
    file,
    start,
    async write(machine) {
      const folder = join(machines.folder, `machine-${machine}`);
      const { code, out, err } = await machines.run(
        machine,
        'feature',
        'call',
        'notes.write',
        '{"text":"note"}',
        '--data',
        folder,
      );
      assert.equal(code, 0, err);
      return JSON.parse(out).text;
    },
  };
}

/** The trials take minutes on a busy machine, and this test is about what follows them. */
const publish = ({ machines, file }: Played, machine: number, source: string): Promise<Said> => {
  const words = ['--no-tests', '--no-simulation', '--data', join(machines.folder, `machine-${machine}`)];
  return machines.run(machine, 'publish', file(machine, source), ...words);
};

/** Fails with the command's own words if it gives up before the awaited state has come. */
function unlessFailed<Value>(command: Promise<Said>, awaited: Promise<Value>): Promise<Value> {
  return Promise.race([awaited, command.then(({ code, err, out }) => (code === 0 ? awaited : assert.fail(err + out)))]);
}

/** All nodes are there, and every log has the rules that it is to have. */
const isSettled = (view: WorldView): boolean =>
  allUp(view) && !view.troubles.some(isOfRules) && view.inHand === undefined;

test(
  'a published file is in force on all machines, whoever is killed meanwhile, and a player plays on',
  { skip: whyNoMachines() || untilNight },
  async (t) => {
    const played = await play(t);
    const { machines, worlds, file, start, write } = played;
    const [first, second, third] = worlds as [Up, Up, Up];
    const { nodes: all } = await until(first, isSettled);
    const gateways = all.flatMap(({ playersAt }) => (playersAt === undefined ? [] : [playersAt]));
    const signing = await machines.play(1, 'signer.ts', ...gateways);
    assert.equal(await write(1), 'first note');
    const done = await publish(played, 2, rules('second'));
    assert.equal(done.code, 0, done.err + done.out);
    assert.equal(await write(1), 'second note');

    // A machine that is dead meanwhile has an old file, of which only the half is left.
    const { nodes } = await until(third, allUp);
    third.process.kill('SIGKILL');
    for (const { name, pid } of nodes) if (pid !== undefined && ONLY[3]?.includes(name)) process.kill(pid, 'SIGKILL');
    const without = await publish(played, 1, rules('third'));
    assert.equal(without.code, 0, without.err + without.out);
    assert.equal(await write(2), 'third note');
    const again = await start(3);
    await until(again, isSettled);
    assert.equal(await write(3), 'third note');

    // The machine of the command is killed in its middle.
    const written = (): string =>
      JSON.parse(readFileSync(join(second.folder, 'world.json'), 'utf8')).published.own.digest;
    const before = written();
    const cutOff = publish(played, 2, rules('fourth'));
    await unlessFailed(
      cutOff,
      waitUntil('it is written down there', () => written() !== before),
    );
    second.process.kill('SIGKILL');
    assert.notEqual((await cutOff).code, 0);
    file(2, 'half a fi');
    const back = machines.start(2, second.folder);
    for (const world of [first, back, again]) await until(world, isSettled);
    assert.equal(await write(1), 'fourth note');
    const former = await publish(played, 3, rules('first'));
    assert.equal(former.code, 0, former.err + former.out);
    assert.equal(await write(1), 'first note');
    const { counted, done: acknowledged, longestMs } = JSON.parse(await signing.finish()) as Signed;
    assert.equal(counted, acknowledged);
    t.diagnostic(`the longest that the player waited: ${longestMs} ms`);
  },
);
