// Three machines become five and then three while players trade, with a kill or a cut in the middle of each command.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import type { WorldView } from '../../../src/host/status/view.ts';
import { furnish, type Machines, openMachines, prepare, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Ending } from '../../support/players.ts';
import { end, exitOf, until as untilOn, type Up } from '../../support/real-world.ts';
import type { Traded } from '../../support/recorded-traders.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { isWhole, ONLY } from '../../support/world-on-machines.ts';

const skip = untilNight || whyNoMachines();
/** The operator and the players are on this machine. */
const OUTSIDE = 6;
const isCalm = (view: WorldView): boolean => isWhole(view) && view.unfinished?.length === 0;
const namesIn = ({ nodes }: WorldView): string => nodes.map(({ name }) => name).join();

interface Founded {
  readonly machines: Machines;
  readonly file: string;
  /** Starts a founding machine with the words of its first day. */
  start(machine: 1 | 2 | 3): Up;
  /** Starts a further machine with `--join`. */
  joinFrom(machine: number, ...words: string[]): Up;
  /** From now on, this machine may end by itself. Any other such end fails `done` and `until` at once. */
  mayEnd(machine: Up): Up;
  readonly until: typeof untilOn;
  /** Runs a command on the operator's computer. It must succeed. */
  done(line: string): Promise<string>;
  /** Makes the keys of new nodes. */
  certify(nodes: string): Promise<void>;
}

async function found(t: Ending, ...words: string[]): Promise<Founded> {
  const machines = openMachines(t, OUTSIDE);
  const small = smallTopology({ basePort: 7_400, gateways: 0 });
  const nodes = small.nodes.map((node, place) => ({ ...node, host: machines.hostOf(1 + (place % 3)) }));
  const file = await prepare(machines, { ...small, nodes });
  const keys = join(machines.folder, 'keys');
  const staying = new Set<Up>();
  const lost = new AbortController();
  const loss = once(lost.signal, 'abort');
  const launch = (at: number, ...line: string[]): Up => {
    const machine = machines.start(at, furnish(machines, at), ...line);
    staying.add(machine);
    machine.process.once('exit', async (code, signal) => {
      if (machine.process.killed || !staying.has(machine)) return;
      lost.abort(
        new Error(`machine ${at} has ended with ${signal ?? code}:\n${await machine.out}${await machine.err}`),
      );
    });
    return machine;
  };
  const run = async (...line: string[]): Promise<string> => {
    const running = machines.run(OUTSIDE, ...line);
    await Promise.race([running, loss]);
    lost.signal.throwIfAborted();
    const { code, out, err } = await running;
    assert.equal(code, 0, `${line.join(' ')}: ${err}`);
    return out;
  };
  return {
    machines,
    file,
    start: (at) => launch(at, '--topology', file, '--only', ONLY[at], ...words),
    joinFrom: (at, ...line) => launch(at, '--join', ...line),
    mayEnd(machine) {
      staying.delete(machine);
      return machine;
    },
    until: (machine, wanted) => untilOn(machine, wanted, lost.signal),
    done: (line) => run(...line.split(' '), '--data', join(keys, 'operator')),
    certify: async (added) => void (await run('world', 'certs', '--topology', file, '--out', keys, '--add', added)),
  };
}

test('three machines become five and then three, and every history is linearizable', { skip }, async (t) => {
  const { machines, file, start, joinFrom, mayEnd, until, done, certify } = await found(t);
  const { hostOf } = machines;
  let [one, two] = [start(1), start(2)];
  const three = start(3);
  await until(three, isWhole);
  const traders = await machines.play(OUTSIDE, 'recorded-traders.ts', file, machines.folder);
  await certify([4, 5].map((at) => `global-${at}@${hostOf(at)},region-${at}@${hostOf(at)}`).join());
  const joining = (at: number): Up => joinFrom(at, `${hostOf(1)},${hostOf(3)}`);
  const add = (at: number, kind: string, logs: string): string =>
    `node add ${kind}-${at} --kind ${kind} --host ${hostOf(at)} --join ${logs}`;

  // The new machine is cut off while its node joins. The machine that took the next command dies.
  const four = joining(4);
  await done(`${add(4, 'global', 'economy,world')} --no-wait`);
  machines.cut(4);
  await until(three, ({ unfinished = [] }) => unfinished.includes('economy is adding global-4'));
  machines.join(4);
  await done(add(4, 'global', 'economy,world'));
  await done(`${add(4, 'region', 'west')} --no-wait`);
  await end(one, 'SIGKILL');
  await done(add(4, 'region', 'west'));

  // Machine 1 misses all of this, and returns with an old topology.
  await done(`${add(5, 'global', 'economy,world')} --no-wait`);
  await done(`${add(5, 'region', 'east')} --no-wait`);
  const five = joining(5);
  await until(three, ({ nodes }) => nodes.filter(({ condition }) => condition === 'up').length === 8);
  one = start(1);
  assert.equal((await until(one, isCalm)).nodes.length, 10);

  // A machine is cut off while it's drained, and learns afterwards that a node has left.
  mayEnd(one);
  await done(`node drain ${ONLY[1].replace(',', ' ')} --no-wait`);
  machines.cut(1);
  await until(three, ({ nodes }) => nodes.every(({ name }) => name !== 'global-1'));
  machines.join(1);
  await done(`node drain ${ONLY[1].replace(',', ' ')}`);
  assert.equal(await exitOf(one), 0);
  assert.match(await one.err, /All nodes of this machine have left/);

  // Another machine dies while it's drained. Its copy of the store waits for it, and the drain ends when it returns.
  mayEnd(two);
  await done(`node drain ${ONLY[2].replace(',', ' ')} --no-wait`);
  await end(two, 'SIGKILL');
  await until(three, ({ nodes }) => nodes.every(({ name }) => name !== 'global-2'));
  two = mayEnd(start(2));
  await done(`node drain ${ONLY[2].replace(',', ' ')}`);
  assert.equal(await exitOf(two), 0, await two.err);
  assert.ok(existsSync(join(two.folder, 'global-2.retired-2')));

  // A machine that has left stays out, even with its first command line.
  assert.equal(await exitOf(mayEnd(start(1))), 0);

  assert.equal(namesIn(await until(four, isCalm)), 'global-3,spare,global-4,region-4,global-5,region-5');
  const traded = JSON.parse(await traders.finish()) as Traded;
  t.diagnostic(JSON.stringify(traded));
  assert.deepEqual(traded.verdicts, { gold: 'ok', items: 'ok', names: 'ok' });
  assert.ok(traded.done > 0);
  for (const machine of [three, four, five]) mayEnd(machine);
  assert.match(await done('down --all'), /stops on all machines/);
});

test("a gateway adds itself, fetches the world's features, and drains itself when it stops", { skip }, async (t) => {
  const worldFile = new URL('../../../examples/demo.ts', import.meta.url).pathname;
  const { machines, start, until, certify } = await found(t, '--world', worldFile);
  const [one] = [start(1), start(2), start(3)] as const;
  await until(one, isWhole);
  const gate = `gate@${machines.hostOf(4)}`;
  await certify(gate);
  const home = furnish(machines, 4);
  for (const life of [7, 8]) {
    const gateway = machines.start(4, home, '--join', machines.hostOf(1), '--gateway', gate);
    await until(gateway, (view) => isCalm(view) && view.nodes.length === 7);
    assert.equal(await end(gateway, 'SIGTERM'), 0);
    assert.match(await gateway.out, /the gateway is drained/, `as node ${life}`);
  }
  await until(one, (view) => isCalm(view) && view.nodes.length === 6);
});
