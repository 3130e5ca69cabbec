// A studio's world on three machines is upgraded as the manual says: from 0.3.0 one by one, from 0.2.0 together.
//
// Both releases are real, with their own `up`: `test/released/nodes/` has their sources.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../../src/client/index.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { packageOf } from '../../released/archive.ts';
import { type Computer, loopbackWorld, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { until } from '../../support/real-world.ts';
import { TIPS_CALLS, TIPS_WORLD } from '../../support/tips-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const skip = whyNoLoopbackMachines || untilNight;
const TIP_EVERY_MS = 50;
const GOLD = 1_000;

const isWell = (view: WorldView): boolean => isWhole(view) && view.troubles.length === 0;
const onlyWaits = (view: WorldView): boolean =>
  isWhole(view) && view.troubles.every(({ text }) => text.includes('upgrade in progress'));

const hasTopologyInLog = ({ data }: Computer): boolean => findWorld(data)?.topology.revision !== undefined;

interface Tipping {
  /** How many tips each player has given. */
  rounds: number;
  isOver: boolean;
}

/** Two players tip each other in turn. Each reply must count exactly one more tip. */
async function tip(ann: Client, bob: Client, tipping: Tipping): Promise<void> {
  while (!tipping.isOver) {
    assert.equal(valueOf(await ann.ask('tips.give', { to: bob.player })), tipping.rounds + 1);
    assert.equal(valueOf(await bob.ask('tips.give', { to: ann.player })), tipping.rounds + 1);
    tipping.rounds += 1;
    await sleep(TIP_EVERY_MS);
  }
}

test('machines go back to 0.3.0 under play until the last one is upgraded', { skip }, async (t) => {
  const former = packageOf('4922014');
  const { machines, player, start } = await loopbackWorld(t, TIPS_WORLD, former);
  const [first, second, third] = machines;
  for (const world of machines.map(start)) await until(world, isWell);
  const [ann, bob] = [await player('ann', TIPS_CALLS), await player('bob', TIPS_CALLS)];
  for (const each of [ann, bob]) valueOf(await each.call('holdings.open', null));
  const tipping = { rounds: 0, isOver: false };
  t.after(() => (tipping.isOver = true));
  const tipped = tip(ann, bob, tipping);
  const change = async (machine: Computer, release: string, isReady: (view: WorldView) => boolean): Promise<void> => {
    await machine.stop();
    machine.install(release);
    await until(start(machine), isReady);
    const { rounds } = tipping;
    await Promise.race([tipped, waitUntil('players tip again', () => tipping.rounds > rounds + 2)]);
  };

  await change(first, TODAY, onlyWaits);
  const history = await first.run('audit', 'player', String(ann.player));
  assert.match(history.out, /tips\.give/, history.err);
  assert.doesNotMatch(history.err, /Resume or restart/);
  await change(second, TODAY, onlyWaits);
  // New leaders write entries and new nodes write checkpoints, which the former release must read.
  for (const group of ['auth', 'economy', 'guild', 'world']) {
    await waitUntil(`global-1 leads ${group}`, async () => {
      const { out, err } = await first.run('transfer', group, 'global-1');
      return `${out}${err}`.includes(`global-1 leads ${group}`);
    });
  }
  const cid = await player('cid', TIPS_CALLS);
  valueOf(await cid.call('holdings.open', null));
  await waitUntil('all copies have saved', async () => (await first.run('checkpoint')).code === 0);
  await change(first, former, onlyWaits);
  await change(second, former, isWell);
  await change(third, former, isWell);
  assert.equal((await player('cid', TIPS_CALLS)).player, cid.player);

  await change(first, TODAY, onlyWaits);
  await change(second, TODAY, onlyWaits);
  await change(third, TODAY, isWell);
  // The way back is closed now, and trying it does no harm.
  await first.stop();
  first.install(former);
  assert.match(await start(first).err, /has format 3|of a newer release of BlueMarble/);
  await change(first, TODAY, isWell);
  tipping.isOver = true;
  await tipped;
  for (const each of [ann, bob]) {
    assert.equal(valueOf(await each.ask('tips.mine', null)), tipping.rounds);
    assert.equal(valueOf(await each.call('holdings.mine', null)).gold, GOLD);
  }
});

test(
  'a machine of 0.2.0 is refused, and its world is upgraded all at once',
  { skip: untilNight || whyNoLoopbackMachines },
  async (t) => {
    const advice = /runs a release before 0\.3\.0.* upgrade them together, or upgrade each to 0\.3\.0 first/;
    const former = packageOf('a7ee562');
    const { machines, player, start } = await loopbackWorld(t, TIPS_WORLD, former);
    const [first, second, third] = machines;
    for (const world of machines.map(start)) await until(world, isWell);
    const [ann, bob] = [await player('ann', TIPS_CALLS), await player('bob', TIPS_CALLS)];
    for (const each of [ann, bob]) valueOf(await each.call('holdings.open', null));
    const give = async (): Promise<unknown> => valueOf(await ann.ask('tips.give', { to: bob.player }));

    await first.stop();
    first.install(TODAY);
    const stored = (): string => readFileSync(join(first.data, 'world.json'), 'utf8');
    const before = stored();
    assert.match(await start(first).err, advice);
    assert.equal(stored(), before);
    assert.equal(await give(), 1);

    // The operator forgets the third machine, and starts it last.
    await Promise.all(machines.map((machine) => machine.stop()));
    second.install(TODAY);
    for (const world of [first, second].map(start))
      await until(world, ({ groups }) => groups.every(({ leader }) => leader !== undefined));
    start(third);
    await until(first.world, ({ troubles }) =>
      troubles.some(({ text }) => text.includes('global-3') && advice.test(text)),
    );
    const { out } = await first.run('status');
    assert.match(out.replaceAll(/\s+/g, ' '), advice);
    assert.equal(await give(), 2);

    await third.stop();
    third.install(TODAY);
    await until(start(third), isWell);
    assert.equal(await give(), 3);
    await waitUntil('the log has the topology', () => machines.every(hasTopologyInLog));
    await Promise.all(machines.map((machine) => machine.stop()));
  },
);

test('a world that 0.3.0 has given a second shard is upgraded, with a step back', { skip }, async (t) => {
  const former = packageOf('4922014');
  const { machines, player, start } = await loopbackWorld(t, TIPS_WORLD, former);
  const [first, second, third] = machines;
  for (const world of machines.map(start)) await until(world, isWell);
  const [ann, bob] = [await player('ann', TIPS_CALLS), await player('bob', TIPS_CALLS)];
  for (const each of [ann, bob]) valueOf(await each.call('holdings.open', null));
  await waitUntil('a shard is added', async () => (await first.run('shard', 'add', 'economy-2')).code === 0);
  const steps = [
    [first, TODAY],
    [second, TODAY],
    [first, former],
    [first, TODAY],
    [third, TODAY],
  ] as const;
  for (const [at, [machine, release]] of steps.entries()) {
    await machine.stop();
    machine.install(release);
    await until(start(machine), machine === third ? isWell : onlyWaits);
    assert.equal(valueOf(await ann.ask('tips.give', { to: bob.player })), at + 1);
  }
  await Promise.all(machines.map((machine) => machine.stop()));
});
