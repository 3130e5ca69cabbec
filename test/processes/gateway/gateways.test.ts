// A world of a file of one's own, with gateways that hold no region's copy: what players notice of them.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ahead } from '../../../src/crowd/great-circle.ts';
import type { NodeView, WorldView } from '../../../src/host/status/view.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, folderOf, order, reportOf, traded, until, up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { waitUntil } from '../../support/wait-until.ts';

const EAST = Math.PI / 2;
const STEP_MS = 50;
/** On land in France, where `west` and `east` meet. */
const EDGE: Place = { lat: 480_000_000, lon: 0 };
const BEYOND: Place = ahead(EDGE, EAST, 15);
const GATE = 7;

const nodeOf = ({ nodes }: WorldView, name: string): NodeView =>
  nodes.find((node) => node.name === name) ?? assert.fail(`there is a node ${name}`);
const epochsOf = ({ regions }: WorldView): readonly number[] => regions.map(({ epoch }) => epoch);

interface Own {
  readonly folder: string;
  readonly file: string;
  readonly basePort: number;
}

async function ownTopology(t: TestContext, gateways: number): Promise<Own> {
  const folder = folderOf(t);
  const file = join(folder, '..', 'my.json');
  const basePort = await freeBasePort();
  writeFileSync(file, JSON.stringify(smallTopology({ basePort, gateways })));
  return { folder, file, basePort };
}

/** By the first gateway without a copy, as long as it lives. */
const portsOf = ({ basePort }: Own): readonly number[] => [GATE, 4].map((id) => basePort + id);

test(
  'players do all through a gateway without a copy, and resume elsewhere when it dies',
  { skip: untilNight },
  async (t) => {
    const own = await ownTopology(t, 1);
    const world = up(t, own.folder, '--topology', own.file, '--players', '8', '--json');
    await until(world, (view) => allUp(view) && traded(3)(view));
    const answer = await fetch(`http://127.0.0.1:${own.basePort + GATE}/v1/status`);
    const status = (await answer.json()) as NodeStatus;
    assert.deepEqual([status.ready, status.copies, status.spaces], [true, [], []]);
    assert.ok((status.gateway?.connections ?? 0) > 0, 'no test player came through the gateway');
    assert.ok(!existsSync(join(own.folder, 'gate-1', 'regions')));

    const [walker, watcher] = await Promise.all([
      player(t, { name: 'walker', ports: portsOf(own) }),
      player(t, { name: 'watcher', ports: portsOf(own) }),
    ]);
    const entered: string[] = [];
    walker.onMotion((motion) => {
      if (motion.kind === 'entered') entered.push(motion.entered.region);
    });
    let at = ahead(EDGE, -EAST, 6);
    assert.equal((await walker.enter(at)).kind, 'done');
    assert.equal((await watcher.enter(ahead(EDGE, EAST, 20))).kind, 'done');
    await waitUntil('he is in the next region', async () => {
      // Well beyond the edge he stands and waits for whoever must let him in.
      if (at.lon < BEYOND.lon) at = ahead(at, EAST, 0.4);
      walker.moveTo(at);
      await sleep(STEP_MS);
      return entered.at(-1) === 'east';
    });
    const say = (text: string) => walker.call('chat.say', { channel: 'region', text }, { ack: 'quorum' });
    const heard = async (): Promise<readonly string[]> => {
      const options = { region: 'east', bound: { msOld: 0 } };
      const said = valueOf(await watcher.call('chat.history', { channel: 'region' }, options));
      return said.filter(({ player }) => player === walker.player).map(({ text }) => text);
    };
    assert.equal((await say('before')).kind, 'done');
    assert.deepEqual(await heard(), ['before']);

    const before = await until(world, allUp);
    await order(world, { kind: 'kill', nodes: ['gate-1'] });
    valueOf(await say('after'));
    assert.deepEqual(await heard(), ['before', 'after']);
    await waitUntil('they see each other again', () => {
      walker.moveTo(at);
      return watcher.others.has(walker.player ?? 0);
    });
    const after = await until(world, (view) => nodeOf(view, 'gate-1').standing === 'failed');
    assert.deepEqual(epochsOf(after), epochsOf(before), 'a region got another primary');
    await order(world, { kind: 'restart', nodes: ['gate-1'] });
    await until(world, (view) => allUp(view) && nodeOf(view, 'gate-1').standing === 'trusted');
    assert.equal(await end(world, 'SIGTERM'), 0);
    const report = await reportOf(world);
    assert.deepEqual(
      report.invariants.filter(({ held }) => !held),
      [],
    );
  },
);

test(
  'a world takes a further gateway from its file at the next start, but no other copies',
  { skip: untilNight },
  async (t) => {
    const own = await ownTopology(t, 0);
    const write = (topology: object): void => writeFileSync(own.file, JSON.stringify(topology));
    const refusal = async (...words: string[]): Promise<string> => {
      const refused = up(t, own.folder, ...words);
      assert.deepEqual(await once(refused.process, 'exit'), [2, null]);
      return refused.err;
    };
    const first = up(t, own.folder, '--topology', own.file, '--players', '4', '--json');
    await until(first, (now) => allUp(now) && traded(2)(now));
    assert.equal(await end(first, 'SIGTERM'), 0);

    const { regions, ...grown } = smallTopology({ basePort: own.basePort, gateways: 1 });
    write({ ...grown, regions: regions.map((region) => ({ ...region, copies: region.copies.toReversed() })) });
    assert.match(
      await refusal('--topology', own.file),
      /has another topology than .*`bluemarble world members west [\w,-]+`.*Leave --topology out/,
    );
    const written = join(own.folder, 'topology.json');
    const asWritten = readFileSync(written);
    writeFileSync(written, JSON.stringify({ ...grown, regions }));
    assert.match(await refusal(), /topology\.json in .* is not as it was written.*--topology/);
    writeFileSync(written, asWritten);

    write({ ...grown, regions });
    const port = String(await freeBasePort());
    const second = up(t, own.folder, '--topology', own.file, '--players', '4', '--json', '--port', port);
    const view = await until(second, (now) => allUp(now) && traded(2)(now));
    assert.equal(nodeOf(view, 'gate-1').standing, 'trusted');
    assert.equal(await end(second, 'SIGTERM'), 0);
  },
);

test('unsupervised nodes take other ports and a gateway from their file', { skip: untilNight }, async (t) => {
  const own = await ownTopology(t, 0);
  const world = up(t, own.folder, '--topology', own.file, '--players', '0', '--json');
  await until(world, (view) => allUp(view) && view.revision === 1);
  assert.equal(await end(world, 'SIGTERM'), 0);
  const file = join(own.folder, 'topology.json');
  const { world: name, groups, regions } = JSON.parse(readFileSync(file, 'utf8'));
  const basePort = await freeBasePort();
  const { nodes } = smallTopology({ basePort, gateways: 1 });
  writeFileSync(file, JSON.stringify({ world: name, nodes, groups, regions }));
  const children = nodes.map((node) => {
    const words = ['node', '--topology', file, '--name', node.name, '--data', join(own.folder, node.name)];
    return spawn(process.execPath, [...PROGRAM, ...words], { stdio: 'ignore' });
  });
  t.after(() => children.forEach((child) => child.kill('SIGKILL')));
  // Each of the six former nodes records its own ports.
  const kept = join(own.folder, 'west', 'map.json');
  await waitUntil('the log has all ports', () => JSON.parse(readFileSync(kept, 'utf8')).revision >= 7);
  const client = await player(t, { name: 'newcomer', ports: portsOf({ ...own, basePort }) });
  await waitUntil('the player has entered', async () => (await client.enter(EDGE)).kind === 'done');
  for (const child of children) child.kill('SIGKILL');
  await Promise.all(children.map((child) => once(child, 'exit')));
});
