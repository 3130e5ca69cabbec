// A world on machines of their own: operated from anywhere, cut apart by the kernel, and a machine replaced by another.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';

import type { Topology } from '../../../src/services/topology/topology.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { furnish, type Machines, openMachines, prepare, type Said, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf } from '../../support/page-player.ts';
import { allUp, order, until, type Up } from '../../support/real-world.ts';
import type { Traded } from '../../support/recorded-traders.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { waitUntil } from '../../support/wait-until.ts';

const skip = whyNoMachines();
const BASE_PORT = 7_400;
const ONLY = ['', 'global-1,west', 'global-2,east', 'global-3,spare'];
/** Without nodes: an operator's computer, and then a new machine. */
const ELSEWHERE = 4;

/** Nodes 1 and 4 on the first machine, and so on. */
function spread({ hostOf }: Machines): Topology {
  const topology = smallTopology({ basePort: BASE_PORT, gateways: 0 });
  return { ...topology, nodes: topology.nodes.map((node, place) => ({ ...node, host: hostOf(1 + (place % 3)) })) };
}

async function begin(t: TestContext): Promise<{ machines: Machines; file: string; worlds: readonly Up[] }> {
  const machines = openMachines(t, ELSEWHERE);
  const file = await prepare(machines, spread(machines));
  const worlds = [1, 2, 3].map((machine) => {
    const words = ['--topology', file, '--only', ONLY[machine] ?? ''];
    return machines.start(machine, furnish(machines, machine), ...words);
  });
  for (const world of worlds) await until(world, allUp);
  return { machines, file, worlds };
}

const conditionOf = (view: WorldView, name: string): string | undefined =>
  view.nodes.find((node) => node.name === name)?.condition;

/** An operator's commands from a computer without nodes, each until it is done. */
function operator(machines: Machines): (words: string, said: RegExp) => Promise<void> {
  return async (words, said) => {
    let answer: Said | undefined;
    const done = waitUntil(`this is done: ${words}`, async () => {
      answer = await asked(machines, ...words.split(' '));
      return answer.code === 0 || /already/.test(answer.err);
    });
    await done.catch((cause) => assert.fail(`${String(cause)}: ${answer?.err}`));
    if (answer?.code === 0) assert.match(answer.out, said);
  };
}

function asked(machines: Machines, ...words: string[]): Promise<Said> {
  return machines.run(ELSEWHERE, ...words, '--data', join(machines.folder, 'keys', 'operator'));
}

/** Players on a computer without nodes; what their histories say is asserted when they are told to end. */
async function tradeOnRecord(machines: Machines, file: string): Promise<() => Promise<void>> {
  const traders = await machines.play(ELSEWHERE, 'recorded-traders.ts', file, machines.folder);
  return async () => {
    const { done, verdicts } = JSON.parse(await traders.finish()) as Traded;
    assert.deepEqual(verdicts, { gold: 'ok', items: 'ok', names: 'ok' });
    assert.ok(done > 0);
  };
}

/** By name, of the nodes that run on these machines. */
const processesOf = (
  { nodes }: WorldView,
  ...machines: readonly number[]
): readonly (readonly [string, number | undefined])[] =>
  nodes
    .filter(({ name }) => machines.some((machine) => ONLY[machine]?.includes(name)))
    .map(({ name, pid }) => [name, pid]);

function trade(machines: Machines, { folder }: Up): () => Promise<void> {
  const crowd = machines.run(1, 'world', 'players', '--data', folder, '--players', '6', '--for', '20s');
  return async () => {
    const { code, out, err } = await crowd;
    assert.equal(code, 0, out + err);
  };
}

const isWhole = (view: WorldView): boolean =>
  allUp(view) &&
  view.inHand === undefined &&
  view.groups.every(({ members }) => members.every(({ lag }) => lag !== undefined)) &&
  view.regions.every(({ copies }) => copies.every(({ isHealthy }) => isHealthy));

test(
  'commands work from anywhere, and a machine that is gone is replaced by one at another address',
  { skip },
  async (t) => {
    const { machines, file, worlds } = await begin(t);
    const [first, second, third] = worlds as readonly [Up, Up, Up];
    const does = operator(machines);
    await does('node transfer economy global-3', /global-3 leads economy/);
    await does('node promote west east', /east is primary of west/);
    await does('fault partition global-1 / rest --delay 5ms', /^5 ms: global-1 \/ .*until/);
    await does('fault heal', /^healed: 5 ms/);
    await does('fault kill spare', /spare \(process \d+\) is killed/);
    await until(first, (view) => conditionOf(view, 'spare') === 'down');
    await does('node restart spare', /spare is starting again/);
    await until(second, isWhole);
    await does('region checkpoint', /west has saved its copies/);
    await does('region checkpoints west', /west at west\n.*entry \d+.*whole\n(.*\n)*west at spare/);
    assert.equal((await asked(machines, 'node', 'transfer', 'nothing', 'global-1')).code, 2);

    const before = await until(first, isWhole);
    const traded = await tradeOnRecord(machines, file);
    machines.cut(2);
    second.process.kill('SIGKILL');
    for (const node of ['global-2', 'east']) {
      await until(first, (view) => conditionOf(view, node) === 'away' && view.inHand === undefined);
      await order(first, { kind: 'replace', node, host: machines.hostOf(ELSEWHERE) });
    }
    await machines.run(ELSEWHERE, 'world', 'certs', '--topology', file, '--out', `${machines.folder}/keys`);
    const home = furnish(machines, ELSEWHERE);
    const fourth = machines.start(ELSEWHERE, home, '--topology', file, '--only', 'global-2,east');
    const after = await until(fourth, isWhole);
    await traded();
    assert.deepEqual(processesOf(after, 1, 3), processesOf(before, 1, 3), 'nobody else has started again');
    machines.join(2);
    const late = await machines.run(2, 'up', '--data', second.folder);
    assert.equal(late.code, 0);
    assert.match(late.err, /All nodes of this machine have left the world/);

    await does('world audit player 1', /holdings\.open by player 1/);
    await does('down --all', /The world stops on all machines\./);
    const left = [first, third, fourth];
    for (const { process } of left) await waitUntil('its supervisor has ended', () => process.exitCode !== null);
    assert.deepEqual(
      left.map(({ process }) => process.exitCode),
      [0, 0, 0],
    );
  },
);

test(
  'a replacement is seen through though most members are lost while it lasts',
  { skip: skip || untilNight },
  async (t) => {
    const { machines, file, worlds } = await begin(t);
    const [first, second, third] = worlds as readonly [Up, Up, Up];
    const traded = await tradeOnRecord(machines, file);
    machines.cut(3);
    third.process.kill('SIGKILL');
    for (const node of ['global-3', 'spare']) {
      await until(first, (view) => conditionOf(view, node) === 'away' && view.inHand === undefined);
      await order(first, { kind: 'replace', node, host: machines.hostOf(ELSEWHERE) });
    }
    const names = (view: WorldView): boolean =>
      view.troubles.some(({ about, node }) => about === 'replacement' && node === 'global-3');
    await until(first, names);
    const made = await machines.run(
      ELSEWHERE,
      'world',
      'certs',
      '--topology',
      file,
      '--out',
      join(machines.folder, 'keys'),
    );
    assert.equal(made.code, 0, made.err);
    machines.cut(2);
    const fourth = machines.start(
      ELSEWHERE,
      furnish(machines, ELSEWHERE),
      '--topology',
      file,
      '--only',
      'global-3,spare',
    );
    await until(
      first,
      (view) =>
        conditionOf(view, 'global-3') === 'starting' &&
        view.groups.every(({ leader }) => leader === undefined) &&
        names(view),
    );
    // Whoever began it is gone before it can be done.
    first.process.kill('SIGKILL');
    const again = machines.start(1, first.folder);
    await until(again, (view) => conditionOf(view, 'global-1') === 'starting');
    machines.join(2);
    for (const world of [again, second, fourth]) await until(world, (view) => isWhole(view) && !names(view));
    await traded();
  },
);

test(
  'a machine that was only cut off learns what it missed, and a region on three machines goes back',
  { skip: skip || untilNight },
  async (t) => {
    const { machines, worlds } = await begin(t);
    const [first, second] = worlds as readonly [Up, Up];
    const traded = trade(machines, first);
    machines.cut(2);
    await until(first, (view) => conditionOf(view, 'global-2') === 'away');
    await order(first, { kind: 'replace', node: 'global-2' });
    await until(first, ({ inHand }) => inHand === undefined);
    const missing = await asked(machines, 'world', 'audit', 'player', '1');
    assert.equal(missing.code, 1);
    assert.match(missing.err, /The data on 10\.77\.0\.2 is missing/);
    await traded();
    machines.join(2);
    await until(second, isWhole);
    await until(first, isWhole);
    const topology = JSON.parse(readFileSync(join(second.folder, 'topology.json'), 'utf8')) as Topology;
    assert.equal(topology.nodes.find(({ name }) => name === 'global-2')?.id, 7);

    const does = operator(machines);
    await does('region checkpoint west', /west has saved/);
    const listed = await asked(machines, 'region', 'checkpoints', 'west', '--json');
    const [{ checkpoints }] = JSON.parse(listed.out) as [{ checkpoints: readonly { sequence: number }[] }];
    const place = checkpoints.at(-1)?.sequence ?? 0;
    await trade(machines, first)();
    assert.equal((await asked(machines, 'region', 'restore', 'west', '--to', String(place))).code, 1);
    const restored = await asked(machines, 'region', 'restore', 'west', '--to', String(place), '--force');
    assert.equal(restored.code, 0, restored.err);
    assert.match(restored.out, new RegExp(`^Restored west to entry ${place} `));
    assert.match(restored.out, /Repeats of earlier staff calls to the region get `mayBeLost`/);
    await until(first, isWhole);
    await trade(machines, first)();
  },
);

/** In Pennsylvania, Germany and Japan: in the region of which node. */
const PLACES = [
  { lat: 410_000_000, lon: -760_000_000, region: 'west' },
  { lat: 525_000_000, lon: 134_000_000, region: 'east' },
  { lat: 362_000_000, lon: 1_380_000_000, region: 'east' },
] as const;

test(
  'each machine serves a page that shows the whole world, with the players of all',
  { skip: skip || untilNight },
  async (t) => {
    const { machines, worlds } = await begin(t);
    const seen = await Promise.all(
      worlds.map(async (world, at) => {
        const page = (await addressOf(world)).replace('http', 'ws').replace(/#.*/, 'v1/watch');
        const { lat, lon, region } = PLACES[at] ?? PLACES[0];
        const { nodes } = await until(world, allUp);
        const gateway = nodes.find(({ name }) => name === region)?.playersAt ?? '';
        return machines.hear(
          at + 1,
          'page-watcher.ts',
          page,
          gateway,
          `watcher-${at}`,
          `${lat}`,
          `${lon}`,
          `${worlds.length}`,
        );
      }),
    );
    const nodes = ['global-1', 'global-2', 'global-3', 'west', 'east', 'spare'];
    for (const said of seen) assert.deepEqual(JSON.parse(said), { nodes, players: [1, 2], lives: ['west', 'east'] });
  },
);
