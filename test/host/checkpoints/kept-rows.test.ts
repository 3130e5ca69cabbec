// The rows that a restore keeps fit the region's maps, zones, and renamed tables.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { event, feature, layer, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { plotsIn } from '../../../src/host/checkpoints/later-plots.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { withZoneFeatures } from '../../../src/services/topology/zone-features.ts';
import { decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { claimPlayers, ZONES } from '../../../src/wire/zones/zones.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { joinRules, RULES_JOIN } from '../../../src/world/core/feature-versions.ts';
import { NEWCOMER_MOVES } from '../../../src/world/maps/stays.ts';
import { SENT_ROWS_PER_ENTRY_MAX } from '../../../src/world/zones/moving-rows.ts';
import type { Answer } from '../../support/asked-group.ts';
import { untilNight } from '../../support/nightly.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';
import { TOWER_POINTS, towerLevel } from '../../support/tower-world.ts';

const [ANN, BOB, ZONE] = [7, 8, 120];

const bag = feature('linearizable', { paid: event({ to: t.player }) })
  .commands({ pay: ({ send, player }) => send('paid', { to: player }) })
  .requests({ bank: () => {} });

function begin(context: TestContext, file: readonly Feature[], topology?: Topology) {
  const game = new StoredWorld(file, topology);
  const region = game.log(EU);
  const valueOf = (answer: Answer): unknown =>
    answer.kind === 'done' ? answer.value : assert.fail(JSON.stringify(answer));
  const restore = restorerOf(context, game);
  return {
    game,
    region,
    restore,
    act: (player: number, call: string, args: unknown = null) => valueOf(region.ask(player, `field.${call}`, args)),
    read: (player: number, call: string) => valueOf(region.query(player, `field.${call}`)),
    publish(next: readonly Feature[]): void {
      assert.deepEqual(game.publish(next), []);
      game.restart();
    },
    async restoreTo(sequence: number): Promise<void> {
      assert.deepEqual((await restore(sequence)).risks, []);
      assert.deepEqual(game.repeat(), []);
    },
  };
}

const ROOM = { rows: ['...', '...'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

function mapWorld(more = {}) {
  const maps = tilemaps({ ...more, yard: ROOM, cellar: ROOM }, { start: 'yard', instanced: ['cellar'] });
  const field = feature('regional', { maps, piles: table({ id: t.id, place: t.place }) })
    .commands({
      descend(call) {
        const run = call.maps.open('cellar', { lastsMs: 1_000 }) ?? assert.fail();
        call.move(call.player, run.spawn);
        return run.id;
      },
      go: takes({ to: t.text(8) }, (call, { to }) => call.move(call.player, call.maps.get(to as 'yard').spawn)),
      lay: (call) => call.piles.insert({ place: call.maps.of(call.player).spawn }).id,
      sweep: takes({ id: t.int }, ({ piles }, { id }) => void piles.delete(id)),
      drop(call) {
        call.piles.insert({ place: call.maps.of(call.player).spawn });
        return call.ask(bag, 'bank');
      },
    })
    .queries({
      where: (call) => call.maps.of(call.player).name,
      spawn: (call) => call.maps.of(call.player).spawn,
      lying: (call) => call.piles.all().map(({ place }) => call.maps.at(place)?.name ?? 'nowhere'),
    });
  return world({ bag, field }, { stock: [] });
}

test('an instance with a kept row stays with its player, and the other instances and maps go back', async (context) => {
  const { region, act, read, restoreTo } = begin(context, mapWorld());
  act(BOB, 'lay');
  const before = region.index;
  act(BOB, 'lay');
  region.ask(ANN, 'field.drop');
  const ids = [ANN, BOB].map((player) => act(player, 'descend'));
  const saved = [ANN, BOB].map((player, at) => ({ player, moves: 2 + at, ...(read(player, 'spawn') as object) }));
  region.serve('$plots.save', saved);
  region.ask(ANN, 'field.drop');
  await restoreTo(before);
  assert.deepEqual(read(ANN, 'lying'), ['yard', 'yard', 'cellar']);
  assert.deepEqual([read(ANN, 'where'), read(BOB, 'where')], ['cellar', 'yard']);
  assert.ok(!ids.includes(act(BOB, 'descend')), 'no instance gets the ID of one that went back');
});

test("a kept stay keeps its storey, and a batch of saved heights ties nobody's rows", async (context) => {
  const maps = tilemaps({ tower: await towerLevel() }, { start: 'tower' });
  const field = feature('regional', { maps })
    .commands({
      go: (call) => call.move(call.player, call.maps.get('tower').spawn),
      pay(call) {
        call.move(call.player, call.maps.get('tower').spawn);
        return call.ask(bag, 'bank');
      },
    })
    .queries({ balcony: (call) => call.maps.get('tower').placeOf(TOWER_POINTS.balcony) });
  const { game, region, act, read, restoreTo } = begin(context, world({ bag, field }, { stock: [] }));
  const stayOf = (player: number) => plotsIn(game.partsOf(EU))?.stayOf(player) ?? assert.fail();
  act(ANN, 'go');
  const before = region.index;
  region.ask(ANN, 'field.pay');
  act(BOB, 'go');
  const [balcony, { spawn }] = [read(ANN, 'balcony') as object, stayOf(ANN).map];
  region.serve(
    '$plots.save',
    [ANN, BOB].map((player) => ({ player, moves: stayOf(player).moves, ...balcony })),
  );
  await restoreTo(before);
  assert.deepEqual([stayOf(ANN).place, stayOf(BOB).place], [balcony, spawn]);
  assert.equal(stayOf(BOB).moves, NEWCOMER_MOVES);
});

test('a tile that was paid for stays, also in an empty half of a split row, and distant edits go back', async (context) => {
  const maps = tilemaps({ yard: { width: 600, height: 256, objects: ROOM.objects } }, { start: 'yard' });
  const [paid, distant] = [
    { x: 0, y: 200 },
    { x: 599, y: 0 },
  ];
  const field = feature('regional', { maps, land: layer({ isDug: t.flag.default(false) }) })
    .commands({
      dig: takes({ count: t.int }, ({ land }, { count }) => {
        for (let n = 0; n < count; n++) land.set({ x: n % 100, y: n / 100 }, { isDug: true });
      }),
      roam: ({ land }) => land.set(distant, { isDug: true }),
      mine(call) {
        call.land.set(paid, { isDug: true });
        return call.ask(bag, 'bank');
      },
    })
    .queries({ dug: ({ land }) => [paid, distant].map((at) => land.get(at)?.isDug ?? null) });
  const { region, act, read, restoreTo } = begin(context, world({ bag, field }, { stock: [] }));
  act(BOB, 'dig', { count: 1 });
  const before = region.index;
  act(BOB, 'dig', { count: 1_025 });
  act(BOB, 'roam');
  region.ask(ANN, 'field.mine');
  await restoreTo(before);
  assert.deepEqual(read(ANN, 'dug'), [true, false]);
});

test('no row comes back into an instance that stays closed', async (context) => {
  const { region, act, read, restoreTo } = begin(context, mapWorld());
  act(ANN, 'descend');
  const id = act(ANN, 'lay');
  const before = region.index;
  act(ANN, 'sweep', { id });
  region.ask(ANN, 'field.drop');
  region.timeMs += 1_000;
  act(BOB, 'sweep', { id });
  await restoreTo(before);
  assert.deepEqual([read(ANN, 'lying'), read(ANN, 'where')], [[], 'yard']);
});

test('a kept row stays on a map that was published since', async (context) => {
  const { region, act, read, publish, restoreTo } = begin(context, mapWorld());
  act(BOB, 'lay');
  const before = region.index;
  publish(mapWorld({ woods: ROOM }));
  act(ANN, 'go', { to: 'woods' });
  region.ask(ANN, 'field.drop');
  publish(mapWorld({ beach: ROOM, woods: ROOM }));
  await restoreTo(before);
  assert.deepEqual(read(ANN, 'lying'), ['yard', 'woods']);
});

/** Each argument has a name, and perhaps the name before it. */
function namedWorld(tableNames: string, columnNames: string, more = {}) {
  const [name, wasName] = tableNames.split(' was ') as ['piles', string?];
  const [column, wasColumn] = columnNames.split(' was ') as ['gold', string?];
  const amount = t.int.default(0);
  const columns = { [column]: wasColumn === undefined ? amount : amount.was(wasColumn) } as { gold: typeof amount };
  const piles = table({ id: t.id, ...columns, ...more });
  const parts = { [name]: wasName === undefined ? piles : piles.was(wasName) } as { piles: typeof piles };
  const field = feature('regional', parts)
    .commands({
      lay: takes({ gold: t.int }, (call, { gold }) => call[name].insert({ [column]: gold }).id),
      pick: takes({ id: t.int }, (call, { id }) => (call[name].delete(id) ? call.ask(bag, 'bank') : reject('gone'))),
    })
    .queries({ all: (call) => call[name].all().map((row) => row[column]) });
  return world({ bag, field }, { stock: [] });
}

const RENAMES = {
  'a renamed table': ['heaps was piles, gold'],
  'a table that was renamed twice': ['heaps was piles, gold', 'hoards was heaps, gold'],
  'a rename that was taken back': ['heaps was piles, gold', 'piles, gold'],
  'a renamed column whose `.was` is gone': ['piles, coins was gold', 'piles, coins'],
};

for (const [what, files] of Object.entries(RENAMES)) {
  test(`rows, values and row numbers follow ${what}`, async (context) => {
    for (const isPicked of [true, false]) {
      const { region, act, read, publish, restoreTo } = begin(context, namedWorld('piles', 'gold'));
      const [id] = [1, 2].map((gold) => act(ANN, 'lay', { gold }));
      const before = region.index;
      if (isPicked) region.ask(ANN, 'field.pick', { id });
      for (const file of files) publish(namedWorld(...(file.split(', ') as [string, string])));
      const later = act(ANN, 'lay', { gold: 4 });
      await restoreTo(before);
      assert.deepEqual(read(ANN, 'all'), isPicked ? [2] : [1, 2]);
      assert.notEqual(act(ANN, 'lay', { gold: 8 }), later);
    }
  });
}

test('a restore names a column that it would lose on the way through a rename', async (context) => {
  const more = { shine: t.int.default(0) };
  const { region, act, publish, restore } = begin(context, namedWorld('piles', 'gold', more));
  act(ANN, 'lay', { gold: 1 });
  const before = region.index;
  publish(namedWorld('piles', 'coins was gold'));
  publish(namedWorld('piles', 'coins', more));
  const { isRefused, named } = await restore(before);
  assert.ok(isRefused);
  assert.match(named, /^field\.piles\.shine loses its restored values/);
});

const purses = feature('regional', {
  purses: table({ player: t.player.key, gold: t.counter }),
  coins: table({ player: t.player.key, coin: t.int.key }),
  signs: table({ id: t.id, place: t.place.seen }),
})
  .commands({
    earn: (call) => void call.purses.add(call.player, { gold: 10 }),
    hoard({ coins, player }) {
      for (let coin = 0; coin <= 2 * SENT_ROWS_PER_ENTRY_MAX; coin++) coins.insert({ player, coin });
    },
    save(call) {
      call.purses.add(call.player, { gold: -1 });
      return call.ask(bag, 'bank');
    },
  })
  .queries({ gold: (call) => call.purses.get(call.player)?.gold ?? 0 })
  .on(bag, 'paid', (call, { to }) => void call.purses.add(to, { gold: 100 }));
const purseWorld = world({ bag, field: purses }, { stock: [] });
const JOIN = serviceCommand({ name: RULES_JOIN, shape: joinRules }, ZONES);

function beginZoned(context: TestContext) {
  const plain = withAllFeatures(seedTopology({ world: 'stored' }), purseWorld);
  const eu = plain.regions.find(({ number }) => number === EU) ?? assert.fail();
  const regions = [...plain.regions, { ...eu, number: ZONE, name: 'eu-2', zoneOf: EU }];
  const begun = begin(context, purseWorld, withZoneFeatures({ ...plain, regions }, worldFeatures(purseWorld)));
  assert.equal(decodeReply(begun.region.apply(JOIN)).kind, 'done');
  return begun;
}

function exchange({ links }: StoredWorld, other: number): void {
  for (let round = 0; round < 3; round++) {
    links.wait(1_000);
    links.send(EU, other);
    links.send(other, EU);
  }
}

function moveAnnToZone(game: StoredWorld): void {
  for (let tries = 0; tries < 4; tries++) {
    game.log(ZONE).apply(serviceCommand({ name: `${ZONES}.claim`, shape: claimPlayers }, [ANN]));
    game.log(EU).ask(BOB, 'field.earn');
    exchange(game, ZONE);
  }
}

for (const isZoned of [false, true]) {
  test(`a repeated command runs once and gets its reply after a restore, ${isZoned ? 'with' : 'without'} zones`, async (context) => {
    const { game, region, act, read, restoreTo } = isZoned ? beginZoned(context) : begin(context, purseWorld);
    for (const player of [ANN, BOB]) act(player, 'earn');
    const [early, late] = [region.command(ANN, 'field.save', null), region.command(BOB, 'field.save', null)];
    region.apply(early);
    const before = region.index;
    region.apply(late);
    exchange(game, ECONOMY);
    await restoreTo(before);
    const kinds = [early, late].map((command) => decodeReply(region.apply(command)).kind);
    assert.deepEqual([...kinds, read(ANN, 'gold'), read(BOB, 'gold')], ['done', 'done', 9, 9]);
  });
}

test('a repeated command runs once after a restore to the time before zones', async (context) => {
  const { region, act, read, restoreTo } = begin(context, purseWorld);
  act(ANN, 'earn');
  const before = region.index;
  region.apply(JOIN);
  const earn = region.command(ANN, 'field.earn', null);
  const reply = region.apply(earn);
  await restoreTo(before);
  assert.deepEqual([region.apply(earn), read(ANN, 'gold')], [reply, 10]);
});

test('an event that waits for a player in another zone outlives a restore', async (context) => {
  const { game, region, read, restoreTo } = beginZoned(context);
  moveAnnToZone(game);
  const pay = (): void => {
    game.log(ECONOMY).ask(ANN, 'bag.pay');
    game.links.send(ECONOMY, EU);
  };
  pay();
  region.ask(BOB, 'field.earn');
  const before = region.index;
  pay();
  assert.equal(region.query(ANN, 'field.gold').kind, 'rejected', 'the zone has the player');
  await restoreTo(before);
  exchange(game, ZONE);
  assert.equal(read(ANN, 'gold'), 200);
});

test(
  "a restore doesn't pass an entry that has unpacked rows of an earlier move",
  { skip: untilNight },
  async (context) => {
    const { game, region, act, restore } = beginZoned(context);
    act(ANN, 'hoard');
    moveAnnToZone(game);
    region.ask(ANN, 'field.earn');
    game.links.send(EU, ZONE);
    for (let entry = 0; entry < 8; entry++) {
      game.links.wait(1_000);
      game.links.acknowledge(ZONE, EU, { upTo: 0 });
    }
    game.links.send(ZONE, EU);
    const before = region.index;
    act(BOB, 'earn');
    await assert.rejects(restore(before), new RegExp(`Restore entry ${before + 1} or a later one`));
  },
);
