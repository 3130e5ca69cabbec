// Worlds are upgraded while players trade: one of 0.3.0 node by node, and an older one all at once.
//
// The former releases are real: `test/released/nodes/` has their sources. Each node runs by itself, as service managers do.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../../src/client/index.ts';
import { planChange, type FormerWorld } from '../../../src/host/core/world-change.ts';
import { findWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { REVISION } from '../../../src/world/core/revision.ts';
import { filesOf, packageOf, sourcesOf } from '../../released/archive.ts';
import { Fleet } from '../../support/fleet.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { exitOf, folderOf, upBy } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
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

/** Returns the nodes of a world, each of which can run the former release or today's. */
function fleetOf(t: TestContext, commit: string, topology: Topology, stock?: FormerWorld['stock']): Fleet<Release> {
  const folder = folderOf(t);
  const [nodes, former, today] = [join(folder, 'nodes'), join(folder, 'former.json'), join(folder, 'today.json')];
  mkdirSync(nodes, { recursive: true });
  writeFileSync(former, JSON.stringify(topology));
  // As `up` does it: today's features come into the logs, which remember what they began with.
  writeFileSync(today, JSON.stringify(stock ? planChange({ folder, topology, stock }, undefined).topology : topology));
  const wordsOf = (file: string, name: string) => [
    'node',
    '--topology',
    file,
    '--name',
    name,
    '--data',
    join(nodes, name),
  ];
  return new Fleet(
    t,
    { folder: nodes, topology },
    {
      // That release's archive has no package.
      former: (name) =>
        commit === '05569ab'
          ? [...process.execArgv, join(sourcesOf(commit), 'run-node.ts'), former, name, join(nodes, name)]
          : [join(packageOf(commit), 'dist/cli/main.js'), ...wordsOf(former, name)],
      today: (name) => [...PROGRAM, ...wordsOf(today, name)],
    },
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
  'a world of 0.3.0 is upgraded node by node while players trade, and can go back until the last',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const small = parseTopology(smallTopology({ basePort, gateways: 0 }));
    const fleet = fleetOf(t, '4922014', withOlderShards(withAllFeatures(small, []), 2));
    await upgrade(t, fleet, basePort, async (players) => {
      for (const name of fleet.names.slice(1).toReversed()) await fleet.change(name, 'today');
      await compareStates(fleet, players);
      assert.match(await fleet.troubles(), /upgrade in progress, old rules still apply\. Waiting for global-1/);
      assert.ok(
        (await fleet.statuses()).every(({ isRevised, engineRevision = 1 }) => isRevised && engineRevision === 1),
      );
      // Registers, then logs in.
      for (let times = 0; times < 2; times++) await player(t, { name: 'late', ports: [basePort + 4] });
      for (const name of ['global-2', 'west']) await fleet.change(name, 'former');
      for (const name of ['global-2', 'west', 'global-1']) await fleet.change(name, 'today');
      await waitUntil('the upgrade is finished', async () =>
        (await fleet.statuses()).every(({ engineRevision }) => engineRevision === REVISION),
      );
      await fleet.change('west', 'today');
    });
    assert.deepEqual(fleet.unread(), []);
  },
);

test('0.3.0 refuses an upgraded world before it starts a node, even with --accept-loss', async (t) => {
  const [folder, former] = [folderOf(t), [join(packageOf('4922014'), 'dist/cli/main.js')]];
  const words = ['--topology', 'small', '--port', String(await freeBasePort()), '--for', '1s'];
  for (const program of [former, PROGRAM]) {
    const world = upBy(program, t, folder, words);
    assert.equal(await exitOf(world), 0, await world.err);
  }
  const late = upBy(former, t, folder, [...words, '--accept-loss', 'node-1,node-2']);
  assert.equal(await exitOf(late), 2);
  assert.match(await late.err, /^[^\n]*has format 3 .* start it with a newer BlueMarble\.\n$/);
  // A start writes the file anew, and may fail before it learns the revision.
  saveWorld(findWorld(folder) ?? assert.fail());
  assert.match(await upBy(former, t, folder, words).err, /has format 3/);
});

test(
  'a new node refuses nodes of 05569ab, and their world is upgraded all at once',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const { stock } = JSON.parse(
      Buffer.from(filesOf('05569ab-shards').get('world.json') ?? []).toString(),
    ) as FormerWorld;
    const small = parseTopology(smallTopology({ basePort, gateways: 0 }));
    const fleet = fleetOf(t, '05569ab', withOlderShards(withOnly(withAllFeatures(small, []), stock ?? {}), 2), stock);
    await upgrade(t, fleet, basePort, async (players) => {
      await fleet.stop('global-1');
      fleet.start('global-1', 'today');
      await waitUntil('the new node says what to do', async () =>
        /no link with global-2: .* before 0\.3\.0.* upgrade them together/.test(await fleet.troubles()),
      );
      assert.deepEqual((await fleet.statuses()).find(({ name }) => name === 'global-1')?.peersConnected, []);
      await Promise.all(fleet.names.map((name) => fleet.stop(name)));
      for (const name of fleet.names) fleet.start(name, 'today');
      await fleet.areWell();
      const [ann] = players;
      await waitUntil('the new features are there', async () => (await ann?.ask('wilds.mine'))?.kind === 'done');
      await waitUntil('things grow where players are', () => players.every(({ things }) => things.size > 0));
    });
    assert.deepEqual(fleet.unread(), []);
  },
);

/** Has three players trade from the first node to the last, and finds all that they have. */
async function upgrade(
  t: TestContext,
  fleet: Fleet<Release>,
  basePort: number,
  change: (players: readonly Client[]) => Promise<void>,
): Promise<void> {
  for (const name of fleet.names) fleet.start(name, 'former');
  await fleet.areWell();
  const ports = [4, 5, 6].map((id) => basePort + id);
  const players = await Promise.all(
    ['ann', 'bob', 'cid'].map((name, at) =>
      player(t, {
        name,
        ports: [...ports.slice(at), ...ports.slice(0, at)],
        calls: { 'wilds.mine': { kind: 'query', promise: 'regional' } },
      }),
    ),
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
}

/** What a release did not have is left out. */
function withOnly(topology: Topology, stock: Readonly<Record<string, number>>): Topology {
  const known = <Plan extends { readonly features: readonly string[] }>(plan: Plan): Plan => {
    return { ...plan, features: plan.features.filter((name) => Object.hasOwn(stock, name)) };
  };
  return { ...topology, groups: topology.groups.map(known), regions: topology.regions.map(known) };
}
