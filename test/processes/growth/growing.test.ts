// A world of real processes gets other nodes by an operator's commands, while test players trade.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import type { WorldView } from '../../../src/host/status/view.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, order, reportOf, traded, until, up, type Up, upSharded } from '../../support/real-world.ts';

/** Runs a command that must succeed, and returns what it prints. */
async function done({ folder }: Up, line: string): Promise<string> {
  const { code, out, err } = await runCommand([...line.split(' '), '--data', folder]);
  assert.equal(code, 0, `${line}: ${err}`);
  return out;
}

async function refused({ folder }: Up, line: string, sentence: RegExp): Promise<void> {
  const { code, err } = await runCommand([...line.split(' '), '--data', folder]);
  assert.match(err, sentence);
  assert.equal(code, 1);
}

const namesIn = ({ nodes }: WorldView): readonly string[] => nodes.map(({ name }) => name).toSorted();
const membersOf = ({ groups }: WorldView, name: string): readonly string[] | undefined =>
  groups.find(({ group }) => group === name)?.members.map((member) => member.name);
const isCalm = (view: WorldView): boolean => allUp(view) && view.unfinished?.length === 0;

async function killAndRestart(world: Up, node: string): Promise<void> {
  const before = await until(world, () => true);
  await order(world, { kind: 'kill', nodes: [node] });
  const { nodes } = await until(world, (view) => !allUp(view));
  const killed = nodes.filter(({ name, pid }) => pid === undefined && namesIn(before).includes(name));
  await order(world, { kind: 'restart', nodes: killed.map(({ name }) => name) });
}

test('a running world gets a site, which replaces a primary that stands still', { skip: untilNight }, async (t) => {
  const { world } = await upSharded(t, 1, '--players', '2', '--json');
  await until(world, traded(0));
  await refused(world, 'world site add here global-1,west', /needs 3 running global nodes/);
  await done(world, 'world site add here global-1,global-2,global-3,west,east,spare');
  const sited = await until(world, isCalm);
  assert.equal(membersOf(sited, 'site-here')?.length, 3);
  await order(world, { kind: 'pause', nodes: ['west'] });
  await until(world, ({ regions }) => regions.every(({ primary }) => primary !== undefined && primary !== 'west'));
  await order(world, { kind: 'resume', nodes: ['west'] });
  await until(world, traded((await until(world, allUp)).crowd?.trades ?? 0));
  await end(world, 'SIGTERM');
  const report = await reportOf(world);
  assert.ok(report.ok, JSON.stringify(report));
});

test('a world grows and shrinks under players, and starts again by its first file', { skip: untilNight }, async (t) => {
  const { world } = await upSharded(t, 1, '--players', '4', '--json');
  await until(world, traded(0));
  await refused(world, 'node drain global-1', /auth needs global-1.*node add/);
  assert.equal(
    (await until(world, (view) => view.revision !== undefined)).revision,
    1,
    'a refusal changes no topology',
  );

  assert.equal(await done(world, 'node add gate --kind gateway'), 'gate runs.');
  assert.equal(JSON.parse(await done(world, 'node add gate --kind gateway --json')).isChanged, false);
  await done(world, 'node add more --kind global --count 2 --join economy --no-wait');
  await killAndRestart(world, 'leader:economy');
  await done(world, 'node add more --kind global --count 2 --join economy');
  assert.equal(membersOf(await until(world, isCalm), 'economy')?.length, 5);
  await done(world, 'world members economy global-1,global-2,more-1');

  await done(world, 'node add north --kind region');
  await order(world, { kind: 'kill', nodes: ['north'] });
  await done(world, 'world members west west,east,north --no-wait');
  await refused(world, 'world members west west,east,spare,north', /west is adding north and removing spare/);
  assert.match(await statusOf(world.folder), /CHANGE +west is adding north/);
  await done(world, 'node restart north');
  await done(world, 'world members west west,east,north');
  await done(world, 'shard add economy-2');
  await done(world, 'shard move 1-4 economy-2');
  assert.equal(await done(world, 'shard drain economy-2'), 'economy-2 has no players, and gets none.');
  await refused(world, 'shard move 1-4 economy-2', /is drained/);
  await done(world, 'shard drain economy-2 --cancel');

  await done(world, 'node drain global-1 spare gate --no-wait');
  await killAndRestart(world, 'leader:world');
  const names = ['east', 'global-2', 'global-3', 'more-1', 'more-2', 'north', 'west'];
  const drained = await until(world, isCalm);
  assert.deepEqual(namesIn(drained), names);
  assert.equal(await done(world, 'node drain spare'), 'spare has left the world.');
  await until(world, () => existsSync(join(world.folder, 'spare.retired-6')));
  await until(world, traded(drained.crowd?.trades ?? 0));
  await done(world, `backup ${join(world.folder, '..', 'backup')}`);
  await end(world, 'SIGTERM');
  const report = await reportOf(world);
  assert.ok(report.ok, JSON.stringify(report));

  const again = up(t, world.folder, '--topology', join(world.folder, '..', 'small.json'), '--shards', '1');
  assert.deepEqual(namesIn(await until(again, isCalm)), names);
  await order(again, { kind: 'kill', nodes: ['more-1'] });
  await order(again, { kind: 'replace', node: 'more-1' });
  await until(again, (view) => isCalm(view) && view.inHand === undefined && view.troubles.length === 0);
  await end(again, 'SIGTERM');
  assert.match(await again.err, /small\.json lacks\. You needn't update the file/);

  const restored = up(
    t,
    join(world.folder, '..', 'restored'),
    '--replace',
    '--backup',
    join(world.folder, '..', 'backup'),
  );
  await until(restored, isCalm);
  await done(restored, 'node add gate --kind gateway');
  await end(restored, 'SIGTERM');
});
