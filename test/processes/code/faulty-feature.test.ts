// A studio's features that throw, in a group and in the regions, while players trade, log in and talk on.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { type Client, connect } from '../../../src/client/index.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import type { WorldView } from '../../../src/wire/status/world-view.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { fragile } from '../../support/fragile-feature.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { SOURCE_PROGRAM } from '../../support/program.ts';
import { allUp, end, folderOf, order, pidsOf, until, upBy } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WORLD = `import { fragile } from '${import.meta.resolve('../../support/fragile-feature.ts')}';
import { world } from '${import.meta.resolve('../../../src/index.ts')}';
const setup = world({}, { newPlayers: { gold: 10, items: [] } });
export default [...setup, fragile({ needs: true }), { ...fragile({ promise: 'regional' }), name: 'brittle' }];
`;
const features = [fragile({ needs: true }), { ...fragile({ promise: 'regional' }), name: 'brittle' }] as Feature[];

function worldFile(t: TestContext, source = WORLD): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-fragile-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'world.ts'), source);
  return join(folder, 'world.ts');
}

async function player(t: TestContext, port: number, name: string): Promise<Client> {
  const client = connect({ urls: [`ws://127.0.0.1:${port}/v1/ws`], calls: playerCalls(features) });
  t.after(() => client.close());
  assert.equal((await client.register({ name, password: 'correct horse' })).kind, 'done');
  assert.equal((await client.call('holdings.open', null)).kind, 'done');
  return client;
}

test('what throws costs its own call, and everybody else plays on', { skip: untilNight }, async (t) => {
  const basePort = await freeBasePort();
  const { nodes } = seedTopology({ world: 'any', basePort });
  const portOf = (name: string): number => nodes.find((node) => node.name === name)?.httpPort ?? 0;
  const world = upBy(SOURCE_PROGRAM, t, folderOf(t), ['--world', worldFile(t), '--port', String(basePort)]);
  const before = pidsOf(await until(world, allUp));
  const ann = await player(t, portOf('eu'), 'ann');
  for (const call of ['fragile.add', 'brittle.add']) {
    for (const how of ['throw', 'recurse', 'answer-too-much', 'tell-in-circles']) {
      const outcome = await ann.ask(call, { key: 1, how });
      assert.ok(outcome.kind === 'rejected' && outcome.reason === 'faulty-call', JSON.stringify(outcome));
    }
  }
  const bob = await player(t, portOf('asia'), 'bob');
  assert.equal((await bob.call('holdings.mine', null)).kind, 'done');
  for (const call of ['fragile.add', 'brittle.add']) {
    const outcome = await bob.ask(call, { key: 1, how: 'not' });
    assert.deepEqual(outcome.kind === 'done' && outcome.value, { counts: [1] }, JSON.stringify(outcome));
  }
  // Each `fragile.add` takes a coin from the first player, and only the last one has succeeded.
  const mine = await ann.call('holdings.mine', null);
  assert.equal(mine.kind === 'done' && mine.value.gold, 9);
  assert.deepEqual(pidsOf(await until(world, allUp)), before);
  for (const [name, about] of [
    ['global-1', 'fragile.add in economy'],
    ['eu', 'brittle.add in eu'],
  ] as const) {
    const status = (await (await fetch(`http://127.0.0.1:${portOf(name)}/v1/status`)).json()) as NodeStatus;
    assert.ok(
      status.troubles.some((trouble) => trouble.about === about),
      JSON.stringify(status.troubles),
    );
  }
  assert.equal(await end(world, 'SIGTERM'), 0);
});

const TOWER = `import { feature, t, table, world } from '${import.meta.resolve('../../../src/index.ts')}';
const tower = feature('regional', { bells: table({ id: t.id, ringsAt: t.time }) })
  .commands({ wind: ({ bells, now }) => bells.insert({ ringsAt: now + 1 }).id })
  .at('bells.ringsAt', () => { throw new Error('cracked'); });
export default world({ tower }, { newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }, trade: 'gifts' });
`;

test(
  'status names a failed timer after all copies have restarted from a checkpoint',
  { skip: untilNight },
  async (t) => {
    const [folder, basePort] = [folderOf(t), await freeBasePort()];
    const words = ['--world', worldFile(t, TOWER), '--topology', 'small', '--port', String(basePort)];
    const namesTimer = ({ troubles }: WorldView): boolean =>
      troubles.some(({ text }) => text.includes('bells.ringsAt'));
    const first = upBy(SOURCE_PROGRAM, t, folder, words);
    await until(first, allUp);
    const { nodes } = JSON.parse(readFileSync(join(folder, 'topology.json'), 'utf8')) as Topology;
    const entrance = connect(`ws://127.0.0.1:${nodes[0]?.httpPort}/v1/ws`);
    const ann = await waitUntil('ann is in', () =>
      entrance.enter({ name: 'ann', password: 'long enough' }).catch(() => undefined),
    );
    t.after(() => ann.session.close());
    const woundMs = Date.now();
    await (ann as unknown as { tower: { wind(): Promise<unknown> } }).tower.wind();
    await until(first, namesTimer);
    await order(first, { kind: 'checkpoint' });
    await end(first, 'SIGTERM');
    const second = upBy(SOURCE_PROGRAM, t, folder, words);
    await until(second, allUp);
    // On a slow machine, the timer may be due again by now.
    const isLate = Date.now() - woundMs > 45_000;
    const { troubles } = await until(second, namesTimer);
    assert.ok(isLate || troubles.some(({ text }) => text.includes('its work is overdue')), JSON.stringify(troubles));
    await end(second, 'SIGTERM');
  },
);
