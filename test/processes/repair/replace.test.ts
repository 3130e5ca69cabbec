// Nodes that lost their disk: replaced for good, or refused when they come back without their memory.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { RegionView, WorldView } from '../../../src/host/status/view.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, ask, end, order, promote, reportOf, traded } from '../../support/real-world.ts';
import { until, up, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** Where machines can be had, `machines.test.ts` has one replaced each time. */
const skip = whyNoMachines() === false && untilNight;

function topologyOf({ folder }: Up): Topology {
  return parseTopology(JSON.parse(readFileSync(join(folder, 'topology.json'), 'utf8')));
}

/** Every copy of every group and region is reached by its leader and has all that it has. */
function isWhole(view: WorldView): boolean {
  const lags = view.groups.flatMap(({ members }) => members.map(({ lag }) => lag));
  const areLevel = view.regions.every((region) => {
    return !region.isSought && region.copies.every(({ isHealthy }) => isHealthy);
  });
  return allUp(view) && areLevel && lags.every((lag) => lag !== undefined && lag < 50);
}

const west = ({ regions }: WorldView): RegionView =>
  regions.find(({ region }) => region === 'west') ?? assert.fail('there is a region west');

/** Says it in `west` until a majority of its copies has it. */
async function say(client: Client, text: string): Promise<void> {
  valueOf(await client.call('chat.say', { channel: 'region', text }, { region: 'west' }));
}

async function saidIn(client: Client): Promise<readonly string[]> {
  const options = { region: 'west', bound: { msOld: 0 } };
  const said = valueOf(await client.call('chat.history', { channel: 'region' }, options));
  return said.filter(({ player: speaker }) => speaker === client.player).map(({ text }) => text);
}

/** The place of this name has a new identity, and every group that had the old one has exchanged it. */
async function replace(world: Up, name: string): Promise<void> {
  const before = topologyOf(world).nodes.find((node) => node.name === name);
  await order(world, { kind: 'replace', node: name });
  await until(world, () => {
    const topology = topologyOf(world);
    return topology.retired?.includes(before?.id ?? (0 as never)) === true;
  });
  await until(world, (view) => isWhole(view) && view.inHand === undefined);
}

interface Former {
  readonly name: string;
  readonly id: number;
  readonly topology: Topology;
  /** One whom it dials, and who therefore says that it turned it away. */
  readonly refusedBy: string;
}

/** The old node starts once more, with its disk and the topology that it knew; nobody lets it in. */
async function comesBack(t: TestContext, world: Up, former: Former): Promise<void> {
  const { name, id, topology: before } = former;
  const free = await freeBasePort();
  const nodes = before.nodes.map((node) => {
    return node.name === name ? { ...node, httpPort: free + 1, peerPort: free + 2 } : node;
  });
  const folder = join(world.folder, '..', 'former');
  cpSync(join(world.folder, 'world.key'), join(folder, 'world.key'));
  const topology = join(folder, 'topology.json');
  writeFileSync(topology, JSON.stringify({ ...before, nodes }));
  const words = ['node', '--topology', topology, '--name', name];
  const data = ['--data', join(world.folder, `${name}.retired-${id}`)];
  const old = spawn(process.execPath, [...PROGRAM, ...words, ...data], { stdio: 'ignore' });
  t.after(() => old.kill('SIGKILL'));
  await waitUntil('it is refused', () => hasRefused(world, former.refusedBy));
  const reported = await fetch(`http://127.0.0.1:${free + 1}/v1/status`);
  const status = (await reported.json()) as NodeStatus;
  assert.equal(status.node, id);
  assert.deepEqual(status.peersConnected, []);
  old.kill('SIGKILL');
}

/** Whether the node's log says that it turned away one whom its topology does not hold. */
function hasRefused({ folder }: Up, name: string): boolean {
  const lines = readFileSync(join(folder, name, 'log.jsonl'), 'utf8')
    .trim()
    .split('\n');
  return lines.some((line) => {
    const { event, facts } = JSON.parse(line);
    return event === 'peer-refused' && facts.cause === 'wrong-node';
  });
}

test('a dead node is replaced for good, and its old identity is refused', { skip: untilNight }, async (t) => {
  const { world } = await upSixNodes(t, '--json', '--players', '6');
  await until(world, traded(3));
  const before = topologyOf(world);
  assert.equal((await ask(world, { kind: 'replace', node: 'global-2' }))?.kind, 'refused');
  await order(world, { kind: 'kill', nodes: ['global-2'] });
  await replace(world, 'global-2');
  const { nodes, groups, retired } = topologyOf(world);
  assert.equal(nodes.find(({ name }) => name === 'global-2')?.id, 7);
  assert.deepEqual([retired, groups[0]?.members], [[2], [1, 7, 3]]);
  const view = await until(world, allUp);
  const seen = view.crowd?.trades ?? 0;
  await until(world, traded(seen + 3));

  await comesBack(t, world, { name: 'global-2', id: 2, topology: before, refusedBy: 'global-1' });
  const code = await end(world, 'SIGTERM');
  const report = await reportOf(world);
  assert.deepEqual(
    report.invariants.filter(({ held }) => !held),
    [],
  );
  assert.deepEqual(report.gold?.counted, report.gold?.expected);
  assert.equal(code, 0);
});

test('a dead region node is replaced, its copies are filled, and one of them can lead', { skip }, async (t) => {
  const { world, basePort } = await upSixNodes(t, '--json', '--players', '6');
  await until(world, isWhole);
  const ada = await player(t, { name: 'ada', ports: [basePort + 5] });
  await say(ada, 'before');
  const before = topologyOf(world);
  assert.equal((await ask(world, { kind: 'replace', node: 'west' }))?.kind, 'refused');
  await order(world, { kind: 'kill', nodes: ['west', 'spare'] });
  await until(world, (view) => west(view).isSought);
  const refused = await ask(world, { kind: 'replace', node: 'west' });
  assert.ok(refused?.kind === 'refused');
  assert.match(refused.sentence, /(west|east) has no primary.*Start spare/);
  await order(world, { kind: 'restart', nodes: ['spare'] });
  await until(world, (view) => !west(view).isSought && west(view).primary !== 'west');
  await say(ada, 'between');

  await replace(world, 'west');
  const copies = topologyOf(world).regions.map((region) => region.copies);
  assert.deepEqual(copies, [
    [7, 5, 6],
    [5, 6, 7],
  ]);
  await say(ada, 'after');
  await promote(world, 'west', 'west');
  await until(world, (view) => west(view).primary === 'west' && !west(view).isSought);
  assert.deepEqual(await saidIn(ada), ['before', 'between', 'after']);
  ada.close();

  await comesBack(t, world, { name: 'west', id: 4, topology: before, refusedBy: 'global-1' });
  const code = await end(world, 'SIGTERM');
  const report = await reportOf(world);
  assert.deepEqual(
    report.invariants.filter(({ held }) => !held),
    [],
  );
  assert.deepEqual(report.gold?.counted, report.gold?.expected);
  assert.equal(code, 0);
});

test(
  'a region goes on with its last copy at a word, and a replaced node is filled by it',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    await until(world, isWhole);
    const ada = await player(t, { name: 'ada', ports: [basePort + 5] });
    await say(ada, 'before');
    await order(world, { kind: 'kill', nodes: ['west', 'spare'] });
    await until(world, (view) => west(view).isSought);
    const alone = { kind: 'promote', region: 'west', node: 'east' } as const;
    const refused = await ask(world, { ...alone, acceptLoss: false });
    assert.ok(refused?.kind === 'refused');
    assert.match(refused.sentence, /^Refused: only 1 of 3 copies of west run, and 2 are needed\. .*--accept-loss/);
    await order(world, { ...alone, acceptLoss: true }, (view) => !west(view).isSought);
    await until(world, (view) => !west(view).isSought);
    const options = { region: 'west', ack: 'one' } as const;
    valueOf(await ada.call('chat.say', { channel: 'region', text: 'alone' }, options));

    await order(world, { kind: 'restart', nodes: ['spare'] });
    await replace(world, 'west');
    assert.deepEqual(await saidIn(ada), ['before', 'alone']);
    ada.close();
    assert.equal(await end(world, 'SIGTERM'), 0);
  },
);

test(
  'a wiped folder is refused under its old id, and its place can be given a new one',
  { skip: untilNight },
  async (t) => {
    const { world: first } = await upSixNodes(t, '--json', '--players', '6');
    const isWithout = ({ nodes }: WorldView): boolean =>
      nodes.every(({ name, condition }) => condition === (name === 'global-3' ? 'failed' : 'up'));
    await until(first, traded(3));
    await order(first, { kind: 'kill', nodes: ['global-3'] });
    rmSync(join(first.folder, 'global-3'), { recursive: true });
    await ask(first, { kind: 'restart', nodes: ['global-3'] });
    await until(first, isWithout);
    const words = readFileSync(join(first.folder, 'global-3.stderr'), 'utf8');
    assert.match(words, /has lost the data of its folder.*bluemarble node replace global-3/);
    await end(first, 'SIGTERM');
    const { invariants, gold } = await reportOf(first);
    const broken = invariants.filter(({ held }) => !held).map((invariant) => invariant.name);
    assert.deepEqual(broken, ['no node ended by itself']);
    assert.deepEqual(gold?.counted, gold?.expected);

    // It starts without that node too, so that it can be replaced.
    const second = up(t, first.folder);
    await until(second, isWithout);
    await replace(second, 'global-3');
    await end(second, 'SIGTERM');
  },
);
