// Worlds are upgraded while players trade: node by node, or all at once.
//
// Release 0.4.0 is real: `test/released/nodes/` has its sources. Each node runs by itself, as service managers do.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../../src/client/index.ts';
import { findWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { PREVIOUS_REVISION, REVISION } from '../../../src/world/core/revision.ts';
import { packageOf, PREVIOUS } from '../../released/archive.ts';
import { Fleet } from '../../support/fleet.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { exitOf, folderOf, upBy } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { TIPS_AT_LEVEL_2, TIPS_AT_LEVEL_4 } from '../../support/tips-world.ts';
import { assertSameStates } from '../../support/two-releases.ts';
import { waitUntil } from '../../support/wait-until.ts';

const GOLD = 1_000;
/** Without a rest they would take the processors that nodes start with. */
const GIFT_EVERY_MS = 20;
/** Members compare their states at multiples of this, and know soon behind it. */
const HASHED_EVERY = 4_096;
const BEHIND_IT = 100;
/** At a time, of each player. */
const OFFERS = 24;

type Release = 'former' | 'today';

const programOf = (release: Release): readonly string[] =>
  release === 'today' ? PROGRAM : [join(packageOf(PREVIOUS), 'dist/cli/main.js')];

/** Returns the nodes of a world, each of which can run either release. `source` is the text of its world file. */
function fleetOf(t: TestContext, topology: Topology, source?: string): Fleet<Release> {
  const folder = folderOf(t);
  const [nodes, file] = [join(folder, 'nodes'), join(folder, 'topology.json')];
  mkdirSync(nodes, { recursive: true });
  writeFileSync(file, JSON.stringify(topology));
  const wordsOf = (release: Release) => {
    const words = [...programOf(release), 'node', '--topology', file, ...worldWords(t, release, source)];
    return (name: string) => [...words, '--name', name, '--data', join(nodes, name)];
  };
  return new Fleet(t, { folder: nodes, topology }, { former: wordsOf('former'), today: wordsOf('today') });
}

/** Puts the world file into a project that has installed the release. */
function worldWords(t: TestContext, release: Release, source: string | undefined): readonly string[] {
  if (source === undefined) return [];
  const file = join(release === 'today' ? studioFolder(t) : studioFolder(t, packageOf(PREVIOUS)), 'world.ts');
  writeFileSync(file, source);
  return ['--world', file];
}

/** Returns three nodes with the topology that 0.4.0 prints for this world file. */
async function studioFleet(t: TestContext, source: string): Promise<Fleet<Release>> {
  const words = ['world', 'topology', '--topology', 'small', '--port', String(await freeBasePort())];
  const printed = execFileSync(process.execPath, [
    ...programOf('former'),
    ...words,
    ...worldWords(t, 'former', source),
  ]);
  return fleetOf(t, parseTopology(JSON.parse(printed.toString())), source);
}

function gatewaysOf({ topology }: Fleet<Release>): readonly number[] {
  return topology.nodes.flatMap(({ kind, httpPort }) => (kind === 'region' ? httpPort : []));
}

async function untilUpgraded(fleet: Fleet<Release>): Promise<void> {
  await waitUntil('the upgrade is finished', async () =>
    (await fleet.statuses()).every(({ engineRevision }) => engineRevision === REVISION),
  );
}

/** Gives gold round and round, and keeps books. Every gift is acknowledged in the end, however long that takes. */
async function trade(players: readonly Client[], isOver: () => boolean): Promise<readonly number[]> {
  const gold = players.map(() => GOLD);
  for (let turn = 0; !isOver(); turn++) {
    const [from, to] = [turn % players.length, (turn + 1) % players.length];
    const [giver, taker] = [players[from] as Client, players[to] as Client];
    const outcome = await giver.call('trade.give', { to: taker.player, gold: 1 + (turn % 3), items: [] });
    if (outcome.kind === 'rejected') continue;
    gold[from] = valueOf(outcome).gold;
    gold[to] = (gold[to] ?? 0) + 1 + (turn % 3);
    await sleep(GIFT_EVERY_MS);
  }
  return gold;
}

/** Asks for offers that nobody made until all members have compared the states of the economy: one that differs ends itself. */
async function compareStates(fleet: Fleet<Release>, players: readonly Client[]): Promise<void> {
  const applied = async (): Promise<readonly number[]> => {
    const groups = (await fleet.statuses()).flatMap((status) => status.groups);
    return groups.filter(({ group }) => group === 'economy').map((member) => member.applied);
  };
  const place = HASHED_EVERY * (1 + Math.floor(Math.max(...(await applied())) / HASHED_EVERY));
  let isOver = false;
  const asking = players.flatMap((each) =>
    Array.from({ length: OFFERS }, async () => {
      while (!isOver) await each.call('trade.withdraw', { offer: 1 });
    }),
  );
  try {
    await waitUntil(`all members are beyond entry ${place}`, async () => {
      const places = await applied();
      return places.length === 3 && places.every((each) => each > place + BEHIND_IT);
    });
  } finally {
    isOver = true;
  }
  await Promise.all(asking);
  await fleet.areWell();
}

test(
  'a world of 0.4.0 is upgraded node by node while players trade, and can go back until the last',
  { skip: untilNight },
  async (t) => {
    const small = parseTopology(smallTopology({ basePort: await freeBasePort(), gateways: 0 }));
    const fleet = fleetOf(t, withOlderShards(withAllFeatures(small, []), 2));
    await upgrade(t, fleet, async (players) => {
      for (const name of fleet.names.slice(1).toReversed()) await fleet.change(name, 'today');
      await compareStates(fleet, players);
      assert.match(await fleet.troubles(), /upgrade in progress, old rules still apply\. Waiting for global-1/);
      assert.ok((await fleet.statuses()).every(({ engineRevision }) => engineRevision === PREVIOUS_REVISION));
      // Registers, then logs in.
      for (let times = 0; times < 2; times++) await player(t, { name: 'late', ports: gatewaysOf(fleet) });
      for (const name of ['global-2', 'west']) await fleet.change(name, 'former');
      for (const name of ['global-2', 'west', 'global-1']) await fleet.change(name, 'today');
      await untilUpgraded(fleet);
      await fleet.change('west', 'today');
    });
  },
);

test('nodes with a world file at level 4 are upgraded one by one, and can go back', { skip: untilNight }, async (t) => {
  const fleet = await studioFleet(t, TIPS_AT_LEVEL_4);
  await upgrade(t, fleet, async (players) => {
    for (const name of ['node-1', 'node-2']) await fleet.change(name, 'today');
    await compareStates(fleet, players);
    await fleet.change('node-1', 'former');
    for (const name of ['node-1', 'node-3']) await fleet.change(name, 'today');
    await untilUpgraded(fleet);
    await fleet.change('node-2', 'today');
  });
  // Such a node has no `world.json`, so only its logs stop 0.4.0.
  await fleet.stop('node-1');
  const { code, err } = await fleet.failedStart('node-1', 'former');
  assert.equal(code, 2, err);
  assert.match(err, /revision 3 of a newer release of BlueMarble/);
});

test('nodes with a world file below level 4 are upgraded all at once', { skip: untilNight }, async (t) => {
  const fleet = await studioFleet(t, TIPS_AT_LEVEL_2);
  await upgrade(t, fleet, async () => {
    await Promise.all(fleet.names.map((name) => fleet.stop(name)));
    for (const name of fleet.names) fleet.start(name, 'today');
    await fleet.areWell();
    await untilUpgraded(fleet);
    await fleet.change('node-2', 'today');
  });
});

test('0.4.0 refuses an upgraded world before it starts a node, even with --accept-loss', async (t) => {
  const [folder, former] = [folderOf(t), programOf('former')];
  const words = ['--topology', 'small', '--port', String(await freeBasePort()), '--for', '1s'];
  for (const program of [former, PROGRAM]) {
    const world = upBy(program, t, folder, words);
    assert.equal(await exitOf(world), 0, await world.err);
  }
  const late = upBy(former, t, folder, [...words, '--accept-loss', 'node-1,node-2']);
  assert.equal(await exitOf(late), 2);
  assert.match(await late.err, /^[^\n]*has format 4 .* start it with a newer BlueMarble\.\n$/);
  // A start writes the file anew, and may fail before it learns the revision.
  saveWorld(findWorld(folder) ?? assert.fail());
  assert.match(await upBy(former, t, folder, words).err, /has format 4/);
});

/** Has three players trade from the first node to the last, and finds all that they have. */
async function upgrade(
  t: TestContext,
  fleet: Fleet<Release>,
  change: (players: readonly Client[]) => Promise<void>,
): Promise<void> {
  for (const name of fleet.names) fleet.start(name, 'former');
  await fleet.areWell();
  const ports = gatewaysOf(fleet);
  const players = await Promise.all(
    ['ann', 'bob', 'cid'].map((name, at) => player(t, { name, ports: [...ports.slice(at), ...ports.slice(0, at)] })),
  );
  for (const each of players) valueOf(await each.call('holdings.open', null));
  // They see each other, and ask for things.
  for (const each of players) {
    each.onThing(() => {});
    valueOf(await each.enter({ lat: 488_566_000, lon: 23_522_000 }));
  }
  let isOver = false;
  const trading = trade(players, () => isOver);
  try {
    await change(players);
  } finally {
    isOver = true;
  }
  const expected = await trading;
  const held = await Promise.all(players.map(async (each) => valueOf(await each.call('holdings.mine', null)).gold));
  assert.deepEqual(held, expected);
  assert.equal(
    held.reduce((sum, each) => sum + each),
    players.length * GOLD,
  );
  await assertSameStates(fleet.topology.nodes);
  await fleet.areWell();
  assert.deepEqual(fleet.unread(), []);
}
