// A world of three combined nodes, as real processes: failover, and the operator's repairs.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { readHang } from '../../../src/adapters/node/processes/watchdog.ts';
import { auditCopiesIn } from '../../../src/host/audit/audit-lines.ts';
import { onThreeNodes } from '../../../src/services/topology/small-topology.ts';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import type { WorldView } from '../../../src/wire/status/world-view.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import {
  CORRECTED,
  FAULTY,
  hangingStore,
  hangingWorld,
  POISON,
  type Speaker,
  speaker,
} from '../../support/hanging-world.ts';
import { loopbackWorld, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM, runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, folderOf, order, pidsOf, until, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const NODES = ['node-1', 'node-2', 'node-3'];

async function begin(
  t: TestContext,
  source: string = hangingWorld(FAULTY),
): Promise<{ world: Up; file: string; ann: Speaker }> {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, source);
  const world = up(t, folderOf(t), '--topology', 'small', '--world', file, '--port', String(await freeBasePort()));
  return { world, file, ann: await speaker(t, await untilWhole(world)) };
}

/** Returns the addresses of the gateways. */
async function untilWhole(world: Up): Promise<readonly string[]> {
  const { nodes } = await until(world, (view) => allUp(view) && view.spareNodes === 1 && view.inHand === undefined);
  return nodes.flatMap(({ playersAt }) => playersAt ?? []);
}

async function run({ folder }: Up, ...words: string[]): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  assert.equal(code, 0, `${words.join(' ')}: ${out}${err}`);
  return out;
}

test('a small world survives the loss of any one node, and status says so', async (t) => {
  const source = hangingWorld("{ if (word !== 'a') throw new Error('Ann is ill'); }");
  const { world, ann } = await begin(t, source);
  assert.match(await statusOf(world.folder), /SURVIVES +the loss of any one node, but not of its only machine/);
  assert.equal(await ann('shared.say'), 1);
  for (const [at, node] of NODES.entries()) {
    await order(world, { kind: 'kill', nodes: [node] });
    assert.equal(await ann('shared.say'), at + 2);
    await until(
      world,
      ({ regions, spareNodes }) =>
        spareNodes === 0 && regions.every(({ primary, isSought }) => primary !== node && !isSought),
    );
    assert.equal(typeof (await ann('local.say')), 'number');
    await order(world, { kind: 'restart', nodes: [node] });
    await untilWhole(world);
  }
  // Only the supervisor's token shows a rule's message.
  assert.equal(await ann('shared.say', 'b'), 'faulty-call');
  const view = await until(world, (each) => troublesOf(each).join().includes('failed in shared.say'));
  assert.match(troublesOf(view).join(), /Ann is ill/);
  const address = `http://${new URL(view.nodes[0]?.playersAt ?? '').host}/v1/status`;
  const keyless = await waitUntil('the node reports the rule', async () => {
    const text = await (await fetch(address)).text();
    return text.includes('failed in shared.say') && text;
  });
  assert.doesNotMatch(keyless, /Ann is ill/);
  assert.equal(await end(world, 'SIGTERM'), 0);
  const logsOf = (kind: 'global' | 'region'): readonly string[] =>
    auditCopiesIn(world.folder, kind).map(([log]) => log);
  assert.ok(logsOf('global').includes('economy') && !logsOf('region').includes('economy'));
});

test(
  'a small world skips a hanging rule, publishes, replaces a node and restores a backup',
  { skip: untilNight },
  async (t) => {
    const { world, file, ann } = await begin(t);
    for (const call of ['local.say', 'shared.say']) {
      assert.equal(await ann(call, POISON), 'faulty-call');
      await untilWhole(world);
    }
    writeFileSync(file, hangingWorld(CORRECTED));
    await run(world, 'publish', file, '--no-simulation');
    await run(world, 'fault', 'kill', 'node-2');
    await run(world, 'node', 'replace', 'node-2');
    await untilWhole(world);
    assert.equal(await ann('shared.say', POISON), 1);
    const backup = folderOf(t);
    await run(world, 'backup', backup);
    await end(world, 'SIGTERM');
    const restored = up(t, folderOf(t), '--replace', '--backup', backup);
    const bob = await speaker(t, await untilWhole(restored));
    assert.deepEqual([await bob('shared.say', POISON), await bob('local.say')], [1, 1]);
    await end(restored, 'SIGTERM');
  },
);

test('a hanging query of the CRDT store stops one node, and needs no operator', { skip: untilNight }, async (t) => {
  const { world, ann } = await begin(t, hangingStore(FAULTY));
  const urls = await untilWhole(world);
  const [bob, eve] = [await speaker(t, urls[0] ?? ''), await speaker(t, urls[1] ?? '')];
  const hanging = (): readonly string[] =>
    NODES.filter((name) => (readHang(join(world.folder, name))?.forMs ?? 0) >= 2_000);
  const pids = pidsOf(await until(world, allUp));
  const first = bob('notes.find', POISON);
  await waitUntil('one node hangs', () => hanging().length > 0);
  assert.deepEqual(await Promise.all([first, eve('notes.find', POISON)]), ['faulty-call', 'faulty-call']);
  await until(world, (view) => troublesOf(view).some((text) => /notes\.find \(a query of store.* hung/.test(text)));
  await untilWhole(world);
  // A node that hangs for good needs a restart. On a busy machine, the second one may still pause for seconds.
  assert.deepEqual(pidsOf(await until(world, allUp)).slice(1), pids.slice(1));
  // The query hung for two players, so a node may still reject it for all.
  await waitUntil('other players can run the query', async () => (await ann('notes.find')) === true);
  assert.deepEqual([await bob('notes.find', POISON), await ann('shared.say')], ['faulty-call', 1]);
  await end(world, 'SIGTERM');
});

test('a hanging command of the CRDT store needs no operator', { skip: untilNight }, async (t) => {
  const { world, ann } = await begin(t, hangingStore(FAULTY));
  assert.equal(await ann('notes.note', POISON), 'faulty-call');
  const bob = await speaker(t, await untilWhole(world));
  assert.deepEqual([await bob('notes.note'), await ann('shared.say')], [true, 1]);
  await end(world, 'SIGTERM');
});

/** The hand-written feature `board` answers with the previous word. Its `save` writes the expression `saved`. */
const boardWorld = (saved: string): string => `
import { world } from 'bluemarble';
import { command, done, object, text } from 'bluemarble/feature';
const shape = { args: object({ word: text(0, 9) }), value: text(0, 9), refusals: [] };
const write = command('player', shape, (words, { word }) => done(words.splice(0, 1, word)[0]));
export default world({}, {
  name: 'board', promise: 'linearizable', version: 1, needs: [], commands: { write }, queries: {},
  create: () => ['a'],
  advance() {},
  save: ([word], writer) => void writer.text(${saved}),
  *load(reader) { return [reader.text()]; },
});`;

test(
  'a save that throws ends no node, and a publish that waits for nodes repairs it',
  { skip: untilNight },
  async (t) => {
    const { world, file, ann } = await begin(t, boardWorld('word.match(/.+/)[0]'));
    assert.equal(await ann('board.write', ''), 'a');
    const isReported = (view: WorldView): boolean =>
      troublesOf(view).some((text) => /board\.save.*without checkpoints/.test(text));
    await until(world, (view) => allUp(view) && isReported(view));
    writeFileSync(file, boardWorld('word'));
    await order(world, { kind: 'kill', nodes: NODES.slice(1) });
    const publish = spawn(process.execPath, [...PROGRAM, 'publish', file, '--no-simulation', '--data', world.folder]);
    t.after(() => publish.kill());
    let said = '';
    for (const stream of [publish.stdout, publish.stderr]) stream.on('data', (text) => (said += String(text)));
    await waitUntil('publish says why it waits', () => said.includes('goes on trying') || publish.exitCode !== null);
    await order(world, { kind: 'restart', nodes: NODES.slice(1) });
    await waitUntil('publish ends', () => publish.exitCode !== null);
    assert.deepEqual([publish.exitCode, said.includes('goes on trying')], [0, true], said);
    await until(world, (view) => allUp(view) && !isReported(view));
    assert.equal(await ann('board.write'), '');
    await end(world, 'SIGTERM');
  },
);

test('a small world that lost two nodes goes on with the data of the third', { skip: untilNight }, async (t) => {
  const { world: first, ann } = await begin(t);
  assert.equal(await ann('shared.say'), 1);
  await end(first, 'SIGTERM');
  const lost = NODES.slice(1);
  for (const name of lost) rmSync(join(first.folder, name), { recursive: true });
  const world = up(t, first.folder, '--accept-loss', lost.join());
  const { regions } = await until(world, ({ groups }) => groups.every(({ leader }) => leader === 'node-1'));
  for (const { region } of regions) await order(world, { kind: 'promote', region, node: 'node-1', acceptLoss: true });
  for (const name of lost) await run(world, 'node', 'replace', name);
  const bob = await speaker(t, await untilWhole(world));
  assert.deepEqual([await bob('shared.say'), await bob('local.say')], [1, 1]);
  await end(world, 'SIGTERM');
});

test(
  'a region of a small world on three machines goes back, although all witnesses restart',
  { skip: whyNoLoopbackMachines || untilNight },
  async (t) => {
    const source = hangingWorld(CORRECTED).replace(', { stock: [] }', '');
    const { machines, start } = await loopbackWorld(t, source, TODAY, onThreeNodes);
    machines.forEach(start);
    const [first] = machines;
    const urls = await untilWhole(first.world);
    // Each region has another primary, so the restored copy is the primary's at most once.
    for (const region of ['west', 'east']) {
      const say = await speaker(t, urls, { region });
      assert.equal(await say('local.say'), 1);
      await run(first.world, 'region', 'checkpoint', region);
      const { regions } = await until(first.world, allUp);
      const place = String(regions.find((each) => each.region === region)?.heard);
      assert.deepEqual([await say('local.say'), await say('shared.say')], [2, 1]);
      assert.match((await first.run('region', 'restore', region, '--to', place)).err, /the whole world may stop/);
      await run(first.world, 'region', 'restore', region, '--to', place, '--force');
      await untilWhole(first.world);
      assert.deepEqual([await say('local.count'), await say('shared.count')], [1, 1]);
    }
    await Promise.all(machines.map((machine) => machine.stop()));
  },
);
