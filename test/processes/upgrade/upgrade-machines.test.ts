// A studio's world on three machines is upgraded as the manual says: from 0.4.0 one by one, or together.
//
// Both releases are real, with their own `up`: `test/released/nodes/` has the sources of 0.4.0.
import assert from 'node:assert/strict';
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import type { Client, OwnCalls } from '../../../src/client/index.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { isMarkedUpgraded } from '../../../src/host/core/world-format.ts';
import { packageOf, PREVIOUS } from '../../released/archive.ts';
import { type Computer, loopbackWorld, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { exitOf, until, type Up } from '../../support/real-world.ts';
import { TIPS_AT_LEVEL_2, TIPS_AT_LEVEL_4, TIPS_CALLS } from '../../support/tips-world.ts';
import { assertNoNodeFailed, assertSameStates } from '../../support/two-releases.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const skip = whyNoLoopbackMachines || untilNight;
const TIP_EVERY_MS = 50;
const GOLD = 1_000;
/** Its table has another column, so each copy converts the rows. */
const WITH_COLUMN = TIPS_AT_LEVEL_4.replace('count: t.int', 'count: t.int, last: t.player.optional').replace(
  'player, count }',
  'player, count, last: to }',
);
const WITH_QUERY = WITH_COLUMN.replace(
  '.queries({',
  '.queries({ last: ({ given, player }) => given.get(player)?.last ?? 0,',
);
const CALLS: OwnCalls = { ...TIPS_CALLS, 'tips.last': { kind: 'query', promise: 'linearizable' } };

const isWell = (view: WorldView): boolean => isWhole(view) && view.troubles.length === 0;
const onlyWaits = (view: WorldView): boolean =>
  isWhole(view) && view.troubles.every(({ text }) => text.includes('upgrade in progress'));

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

/** Starts a world with 0.4.0. Two players tip each other until `end`. */
async function playedWorld(t: TestContext, source: string) {
  const former = packageOf(PREVIOUS);
  const world = await loopbackWorld(t, source, former);
  const { machines, player, start, nodes } = world;
  for (const each of machines.map(start)) await until(each, isWell);
  const [ann, bob] = [await player('ann', CALLS), await player('bob', CALLS)];
  for (const each of [ann, bob]) valueOf(await each.call('holdings.open', null));
  const tipping = { rounds: 0, isOver: false };
  t.after(() => (tipping.isOver = true));
  let tipped = tip(ann, bob, tipping);
  const goOn = async (): Promise<void> => {
    const { rounds } = tipping;
    await Promise.race([tipped, waitUntil('players tip again', () => tipping.rounds > rounds + 2)]);
  };
  const pause = async (): Promise<void> => {
    tipping.isOver = true;
    await tipped;
    await assertSameStates(nodes);
    for (const machine of machines) await assertNoNodeFailed(machine.world);
  };
  const install = async (machine: Computer, release: string): Promise<void> => {
    if (machine.world.process.exitCode === null) await assertNoNodeFailed(machine.world);
    await machine.stop();
    machine.install(release);
  };
  return {
    ...world,
    former,
    ann,
    bob,
    goOn,
    install,
    async change(machine: Computer, release: string, isReady: (view: WorldView) => boolean): Promise<void> {
      await install(machine, release);
      await until(start(machine), isReady);
      await goOn();
    },
    async compareStates(): Promise<void> {
      await pause();
      tipping.isOver = false;
      tipped = tip(ann, bob, tipping);
    },
    async end(): Promise<void> {
      await pause();
      for (const each of [ann, bob]) {
        assert.equal(valueOf(await each.ask('tips.mine', null)), tipping.rounds);
        assert.equal(valueOf(await each.call('holdings.mine', null)).gold, GOLD);
      }
      await Promise.all(machines.map((machine) => machine.stop()));
    },
  };
}

async function publish(machine: Computer, source: string): Promise<{ code: number | null; said: string }> {
  writeFileSync(join(machine.project, 'next.ts'), source);
  const { code, out, err } = await machine.run('publish', 'next.ts', '--no-tests', '--no-simulation');
  return { code, said: out + err };
}

async function assertPublishes(machine: Computer, source: string): Promise<void> {
  const { code, said } = await publish(machine, source);
  assert.equal(code, 0, said);
}

/** `start` must end with this sentence, and leave every file of the machine as it was. */
async function assertRefused(machine: Computer, start: (machine: Computer) => Up, sentence: RegExp): Promise<void> {
  const files = (): ReadonlyMap<string, number> => {
    const paths = globSync(join(machine.data, '**')).filter((path) => statSync(path).isFile());
    return new Map(paths.map((path) => [path, crc32(readFileSync(path))]));
  };
  const before = files();
  const world = start(machine);
  assert.equal(await exitOf(world), 2);
  assert.match(await world.err, sentence);
  assert.deepEqual(files(), before);
}

/** Gives all groups a leader on the first machine, and makes all copies write a checkpoint. */
async function leadAndSave(first: Computer): Promise<void> {
  for (const group of ['auth', 'economy', 'guild', 'world']) {
    await waitUntil(`global-1 leads ${group}`, async () => {
      const { out, err } = await first.run('node', 'transfer', group, 'global-1');
      return `${out}${err}`.includes(`global-1 leads ${group}`);
    });
  }
  await waitUntil('all copies have saved', async () => (await first.run('region', 'checkpoint')).code === 0);
}

test('machines go back to 0.4.0 under play until the last one is upgraded', { skip }, async (t) => {
  const world = await playedWorld(t, TIPS_AT_LEVEL_4);
  const { machines, former, ann, player, start, install, change, compareStates } = world;
  const [first, second, third] = machines;

  await change(first, TODAY, onlyWaits);
  const history = await first.run('world', 'audit', 'player', String(ann.player));
  assert.match(history.out, /tips\.give/, history.err);
  assert.doesNotMatch(history.err, /Resume or restart/);
  await change(second, TODAY, onlyWaits);
  // New leaders write entries and new nodes write checkpoints, which the former release must read.
  await leadAndSave(first);
  const cid = await player('cid', CALLS);
  valueOf(await cid.call('holdings.open', null));
  await compareStates();
  await change(first, former, onlyWaits);
  await change(second, former, isWell);
  await change(third, former, isWell);
  assert.equal((await player('cid', CALLS)).player, cid.player);

  await change(first, TODAY, onlyWaits);
  await change(second, TODAY, onlyWaits);
  assert.ok(!machines.some(({ data }) => isMarkedUpgraded(data)));
  await change(third, TODAY, isWell);
  await waitUntil('all folders are marked', () => machines.every(({ data }) => isMarkedUpgraded(data)));
  // The way back is closed now, and trying it does no harm.
  await install(first, former);
  await assertRefused(first, start, /has format 4 .* start it with a newer BlueMarble/);
  await change(first, TODAY, isWell);
  await world.end();
});

test('halfway through an upgrade, the rules change only in ways that 0.4.0 knows', { skip }, async (t) => {
  const world = await playedWorld(t, TIPS_AT_LEVEL_4);
  const { machines, former, ann, bob, change, compareStates, goOn } = world;
  const [first, second, third] = machines;

  // A start ignores the edit.
  writeFileSync(join(first.project, 'world.ts'), WITH_COLUMN);
  await change(first, TODAY, onlyWaits);
  writeFileSync(join(first.project, 'world.ts'), TIPS_AT_LEVEL_4);
  await change(second, TODAY, onlyWaits);
  await leadAndSave(first);
  const refused = await publish(first, WITH_COLUMN);
  assert.equal(refused.code, 2);
  assert.match(refused.said, /Nothing was published: the world hasn't finished its upgrade/);

  await assertPublishes(third, WITH_COLUMN);
  await goOn();
  // The first service key makes a feature join the group `world`.
  const key = await first.run('access', 'service-key', 'shop', '--all');
  assert.equal(key.code, 0, key.err);
  await compareStates();
  // Each release replays both changes. These machines still have the first file.
  await change(second, TODAY, onlyWaits);
  await change(first, former, onlyWaits);
  await compareStates();

  await change(first, TODAY, onlyWaits);
  await change(third, TODAY, isWell);
  await assertPublishes(first, WITH_QUERY);
  assert.equal(valueOf(await ann.ask('tips.last', null)), bob.player);
  await goOn();
  await world.end();
});

test('a world below level 4 is refused beside 0.4.0, and is upgraded all at once', { skip }, async (t) => {
  const world = await playedWorld(t, TIPS_AT_LEVEL_2);
  const { machines, start, install, goOn } = world;
  const [first, second] = machines;

  await install(first, TODAY);
  await assertRefused(first, start, /an older meaning.* apiLevel: 4.*`bluemarble down --all`/);
  await goOn();
  await world.change(first, world.former, isWell);

  const { code, err } = await second.run('down', '--all');
  assert.equal(code, 0, err);
  for (const machine of machines) {
    await exitOf(machine.world);
    machine.install(TODAY);
  }
  for (const each of machines.map(start)) await until(each, isWell);
  await goOn();
  await waitUntil('all folders are marked', () => machines.every(({ data }) => isMarkedUpgraded(data)));
  await world.end();
  assert.match(await first.world.err, /these things may behave differently/);
});

test('a world that 0.4.0 has given level 4 and a second shard is upgraded, with a step back', { skip }, async (t) => {
  const world = await playedWorld(t, TIPS_AT_LEVEL_2);
  const { machines, former, change, compareStates } = world;
  const [first, second, third] = machines;
  await assertPublishes(first, TIPS_AT_LEVEL_2.replace('{ tips }', '{ tips }, { apiLevel: 4 }'));
  await waitUntil('a shard is added', async () => (await first.run('shard', 'add', 'economy-2')).code === 0);
  await change(first, TODAY, onlyWaits);
  await change(second, TODAY, onlyWaits);
  await compareStates();
  await change(first, former, onlyWaits);
  await change(first, TODAY, onlyWaits);
  await change(third, TODAY, isWell);
  await world.end();
});
