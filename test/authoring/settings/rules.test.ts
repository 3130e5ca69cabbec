// Rules, queries, timers, costs and clients read settings, and each gets the value for its own time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { dataTable, feature, holdings, settings, t, table, takes, world } from 'bluemarble';
import { type AnyCalls, simulate } from 'bluemarble/test';
import game0, { tuning, WARES } from '../../support/settings-world.ts';

test('a setting has its default until a test sets it, in every feature that lists it', async () => {
  const game = await simulate(game0);
  const ann = await game.player('ann');
  const read = async () => [await ann.hunt.loot().orThrow(), (await ann.bank.claim().orThrow()).loot];
  assert.deepEqual(await read(), [1, 1]);
  for (const times of [3, 2]) {
    await game.settings.set({ 'tuning.lootTimes': times });
    assert.deepEqual(await read(), [times, times]);
  }
});

test('an event lies on top of the usual value, and timers get the value of their own time', async () => {
  const game = await simulate(game0);
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await game.settings.set({ 'tuning.lootTimes': 2 });
  await game.settings.plan({ 'tuning.lootTimes': 5 }, { from: '1 h', until: '3 h' });
  await ann.bank.sow({ ms: 2 * 3_600_000 }).orThrow();
  await ann.hunt.lay({ ms: 2 * 3_600_000 }).orThrow();
  await bob.bank.sow({ ms: 4 * 3_600_000 }).orThrow();
  assert.equal(await ann.hunt.loot().orThrow(), 2);
  await game.pass('5 h');
  const harvests = [ann.bank.harvest(), ann.hunt.trapped(), bob.bank.harvest(), ann.hunt.loot()];
  assert.deepEqual(await Promise.all(harvests.map((each) => each.orThrow())), [5, 5, 2, 2]);
});

test('a client watches the seen values, and hears nothing of hidden or planned ones', async () => {
  const game = await simulate(game0, { pingMs: 150 });
  const ann = await game.player('ann');
  const heard: unknown[] = [];
  ann.hunt.tuning.watch((values) => heard.push(values));
  await game.pass('1 s');
  await game.settings.set({ 'tuning.lootTimes': 4 });
  await game.settings.plan({ 'tuning.fair': true, 'tuning.motto': 'Snow!' }, { from: '1 min', until: '2 min' });
  await game.pass('58 s');
  assert.deepEqual(heard, [{ fair: false, motto: '' }]);
  await game.pass('3 s');
  assert.deepEqual(heard.slice(1), [{ fair: true, motto: 'Snow!' }]);
  await game.pass('1 min');
  assert.deepEqual(heard.slice(2), [{ fair: false, motto: '' }]);
  const any = await game.player<AnyCalls>('eve');
  for (const [part, name] of [
    ['$calendar', 'entries'],
    ['$calendar', 'settings'],
    ['$settings', 'known'],
    ['$settings', 'rows-of'],
  ] as const)
    await assert.rejects(async () => any[part]?.[name]?.({}).orThrow(), /unknown-call|not-allowed/);
});

test('a watched query runs at a start and at an end, and not in between', async () => {
  let runs = 0;
  const board = feature('regional', { tuning }).queries({ loot: ({ tuning }) => (runs++, tuning.lootTimes) });
  const game = await simulate(world({ board }, { topology: 'small' }));
  const seen: number[] = [];
  await game.settings.plan({ 'tuning.lootTimes': 2 }, { from: '20 s', until: '40 s' });
  (await game.player('ann')).board.loot.watch((loot) => seen.push(loot));
  await game.pass('2 s');
  const counts = [];
  for (let step = 0; step < 12; step++) {
    const before = runs;
    await game.pass('4 s');
    counts.push(runs - before);
  }
  assert.deepEqual(seen, [1, 2, 1]);
  assert.equal(counts.filter((count) => count > 0).length, 2, String(counts));
});

test('rules, costs and indexes see the same overridden cells, and the file again afterwards', async () => {
  const game = await simulate(game0);
  const ann = await game.player('ann');
  const sale = await game.settings.plan(
    { 'tuning.wares.medkit.price': 6, 'tuning.wares.medkit.shelf': 'front', 'tuning.wares.v1.5.price': 1 },
    { until: '1 d' },
  );
  assert.deepEqual(await ann.hunt.front().orThrow(), ['medkit 6', 'v1.5 1']);
  assert.equal(await ann.hunt.buy({ kind: 'medkit' }).orThrow(), 6);
  await game.settings.end(sale);
  assert.deepEqual(await ann.hunt.front().orThrow(), ['v1.5 7']);
  assert.equal(await ann.hunt.buy({ kind: 'medkit' }).orThrow(), 10);
  assert.equal((await ann.holdings.mine().orThrow()).gold, 1_000 - 16);
});

test('players pay what their rule has seen, also if a sale begins or ends while the cost is reserved', async () => {
  const priced = new Set<number>();
  const stall = feature('regional', { tuning, goods: holdings.with({ kinds: WARES }) }).commands({
    buy: takes({ id: t.int }, ({ tuning }) => tuning.wares.get('medkit')?.price ?? 0, {
      costs: ({ id }, { tuning }) => {
        const gold = tuning.wares.get('medkit')?.price ?? 0;
        priced.add(100 * id + gold);
        return { gold };
      },
    }),
  });
  const game = await simulate(world({ stall }, { topology: 'small', newPlayers: { gold: 100_000 } }));
  const players = await Promise.all(['ann', 'bob', 'cem'].map((name) => game.player(name)));
  for (let sale = 1; sale <= 4; sale++)
    await game.settings.plan(
      { 'tuning.wares.medkit.price': 3 },
      { from: `${sale * 400} ms`, until: `${sale * 400 + 90} ms` },
    );
  let id = 0;
  const endMs = (players[0]?.session.now ?? 0) + 1_800;
  const shop = async (player: (typeof players)[number]): Promise<void> => {
    let seen = 0;
    while (player.session.now < endMs) {
      const outcome = await player.stall.buy({ id: ++id });
      if (outcome.kind === 'done') seen += outcome.value;
    }
    assert.equal(100_000 - (await player.holdings.mine().orThrow()).gold, seen);
  };
  await Promise.all(players.map(shop));
  assert.ok(priced.size > id, 'some call has met two prices');
});

test("a rule can't read the file's value of an overridable column, but reads the other columns", async () => {
  const stale = feature('linearizable', { tuning }).queries({
    price: () => Number(WARES.get('rope')?.price),
    all: () => WARES.all(),
    kind: () => WARES.get('rope')?.kind,
    whole: ({ tuning }) => tuning,
  });
  const { stale: calls } = await (await simulate(world({ stale }, { topology: 'small' }))).player('ann');
  await assert.rejects(calls.price().orThrow(), /staff can override "price".*tuning\.wares/s);
  await assert.rejects(calls.all().orThrow(), /staff can override "price"/);
  await assert.rejects(calls.whole().orThrow(), /return the values that you need/);
  assert.equal(await calls.kind().orThrow(), 'rope');
});

test('a rule gets frozen values, so it changes nothing on one copy alone', async () => {
  const own = settings({ bosses: t.list(t.slug(8), 4).default(['orc']) });
  const den = feature('linearizable', { own }).commands({ grow: ({ own }) => (own.bosses as string[]).push('elf') });
  const game = await simulate(world({ den }, { topology: 'small' }));
  const ann = await game.player('ann');
  await assert.rejects(ann.den.grow().orThrow(), /not extensible/);
  await game.settings.set({ 'own.bosses': ['imp'] });
  await assert.rejects(ann.den.grow().orThrow(), /not extensible/);
});

test("a studio's own features may have the names settings and calendar", async () => {
  const own = feature('linearizable', { tuning, rows: table({ id: t.id }) }).queries({
    loot: ({ tuning }) => tuning.lootTimes,
  });
  const game = await simulate(world({ settings: own, calendar: feature('regional', {}) }, { topology: 'small' }));
  await game.settings.set({ 'tuning.lootTimes': 2 });
  assert.equal(await (await game.player('ann')).settings.loot().orThrow(), 2);
});

test("a file that can't work is refused while it loads, with what to write", () => {
  const one = () => settings({ on: t.flag.default(false).seen });
  const columns = { kind: t.slug(8).key, name: t.text(8).unique, stack: t.int };
  const sheet = (overridable: unknown) => dataTable([], columns, { overridable } as never);
  const shared = one();
  const cases: readonly [() => unknown, RegExp][] = [
    [() => settings({}), /needs columns/],
    [() => settings({ loot: t.int } as never), /write \.default\(value\)/],
    [() => settings({ loot: t.int(1, 5).default(9) }), /default that doesn't fit/],
    [() => settings({ loot: t.int.default(1).index }), /can't be marked as index/],
    [() => settings({ loot: t.int.default(1).was('drops') }), /can't have \.was/],
    [() => settings({ kings: t.list(t.player, 3).default([]) }), /names players/],
    [() => settings({ 'a.b': t.flag.default(true) }), /can't name a setting/],
    [() => settings({ loot: 5 } as never), /is no column/],
    [() => settings({ wares: dataTable([], columns) } as never), /say which columns/],
    [() => sheet(['kind']), /finds its rows by "kind"/],
    [() => sheet(['name']), /finds its rows by "name"/],
    [() => sheet(['prize']), /has no column "prize"/],
    [() => dataTable([], { price: t.int }, { overridable: ['price'] }), /needs a key/],
    [() => holdings.with({ kinds: sheet(['stack']) }), /keeps "stack" in the ledger/],
    [() => feature('convergent', { tuning } as never), /has no log.*make it regional or linearizable/],
    [() => feature('tunable', { tuning } as never), /has no log/],
    [() => world({ a: feature('regional', { x: one() }), b: feature('regional', { x: one() }) }), /two different/],
    [() => world({ a: feature('regional', { x: shared }), b: feature('regional', { y: shared }) }), /use one name/],
    [() => world({ a: feature('regional', { x: one() }).queries({ x: () => 1 }) }), /rename the call/],
  ];
  for (const [load, sentence] of cases) assert.throws(load, sentence);
});
