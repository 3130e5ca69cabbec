// Players move between homes while a site goes back, as in `realm restore`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { forgeWorld, PLAYERS } from '../../support/home-books.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';
import { accept, closeDoubts, doubtsOf, losesSite, recover } from '../../support/lost-shards.ts';
import { reasonOf } from '../../support/asked-group.ts';

const SEEDS = Number(process.env['LOSS_SEEDS'] ?? 12);

/** The hub shares a site with `eu`. Player 1 lives in `from`. */
function planet(from: 'hub' | 'eu' | 'asia' | 'us' = 'asia') {
  const homes = new LinkedHomes(forgeWorld, 4);
  const [hub, eu, asia, us] = homes.shards as unknown as [WatchedLog, WatchedLog, WatchedLog, WatchedLog];
  const logs = { hub, eu, asia, us };
  for (const player of PLAYERS) homes.enter(player, player === 1 ? logs[from] : homes.shards[player % 4]);
  homes.spreadOverRealms().pass(1_000);
  const depart = (to: WatchedLog, player = 1) =>
    hub.serve('shards.move', { from: player, upTo: player, to: to.number });
  const move = (to: WatchedLog) => [depart(to), homes.pass(1_000), homes.routes.set(1, to)];
  const make = () => homes.play(1, 'forge.make', {}).value;
  const itemsOf = (player = 1): number[] => homes.goodsOf(player).items.map(({ id }: Loose) => id);
  return { homes, ...logs, logs, depart, move, make, itemsOf };
}

for (const [from, ...way] of [
  ['eu', 'asia'],
  ['hub', 'asia'],
  ['us', 'asia'],
  ['asia', 'eu'],
  ['asia', 'hub'],
  ['asia', 'us', 'asia'],
  ['eu', 'asia', 'us', 'eu'],
] as const) {
  test(`the loss of the hub's site keeps the play in other realms on the way from ${from} to ${way.join(', ')}`, () => {
    const { homes, hub, eu, logs, move, make, itemsOf } = planet(from);
    const kept = itemsOf();
    const loss = losesSite(homes, [hub, eu], () => {
      for (const name of [from, ...way]) {
        if (logs[name] !== homes.routes.get(1)) move(logs[name]);
        const item = make();
        if (name === 'asia' || name === 'us') kept.push(item);
      }
    });
    accept(homes, loss);
    assert.deepEqual(recover(homes), [1]);
    closeDoubts(homes);
    assert.partialDeepStrictEqual(new Set(itemsOf()), new Set(kept));
    const last = [from, ...way].findLast((name) => name === 'asia' || name === 'us') ?? from;
    assert.equal(homes.holderOf(1), logs[last]);
  });
}

for (const [when, isBefore] of [
  ['in its lost seconds', true],
  ['as the restore ends', false],
] as const) {
  test(`a player who has left a lost realm keeps their later play if they return ${when}`, () => {
    const { homes, asia, us, depart, move, make, itemsOf } = planet('us');
    let item = 0;
    const loss = losesSite(homes, [us], () => [move(asia), (item = make()), isBefore && move(us)]);
    if (!isBefore) depart(us);
    accept(homes, loss);
    assert.deepEqual([recover(homes), homes.holderOf(1).number], [[1], us.number]);
    assert.ok(itemsOf().includes(item));
  });
}

test('a restored home drops the slot of a player who has left, and tells staff of its goods', () => {
  const { homes, asia, us, move } = planet('us');
  accept(
    homes,
    losesSite(homes, [us], () => move(asia)),
  );
  homes.settle();
  assert.equal(homes.holderOf(1), asia);
  assert.ok(doubtsOf(us).some(({ what }) => /^an older copy with \+10 gold, \+1 item \d+ was dropped$/.test(what)));
});

test('a player whose move was under way at the restored moment keeps their play without the hub', () => {
  const { homes, hub, eu, asia, depart, make, itemsOf } = planet('eu');
  depart(asia);
  let item = 0;
  const loss = losesSite(homes, [hub, eu], () => {
    homes.pass(1_000);
    homes.routes.set(1, asia);
    homes.stopped.add(hub).add(eu);
    homes.wait(300_000);
    item = make();
  });
  homes.stopped.clear();
  // Asia is cut off during the restore, so the hub repeats the move before it hears of the first one.
  homes.stopped.add(asia);
  accept(homes, loss);
  homes.pass(15_000);
  homes.stopped.clear();
  recover(homes);
  assert.ok(itemsOf().includes(item));
});

for (const leadMs of [100, 2_000]) {
  test(`a traveller keeps their later play although their former home's clock leads by ${leadMs} ms`, () => {
    const { homes, hub, eu, asia, us, move, make, itemsOf } = planet('us');
    us.timeMs += leadMs;
    let item = 0;
    accept(
      homes,
      losesSite(homes, [hub, eu], () => [move(asia), (item = make())]),
    );
    recover(homes);
    assert.deepEqual([homes.holderOf(1).number, itemsOf().includes(item)], [asia.number, true]);
  });
}

for (const next of ['lends it again', 'moves it'] as const) {
  test(`a restored hub's old loan replaces no later slot, if the world ${next}`, () => {
    const { homes, hub, eu, asia, us, depart, make, itemsOf } = planet('asia');
    const borrow = () => hub.serve('$homes.gather', { players: [1], forMs: 500 });
    borrow();
    homes.settle();
    let item = 0;
    const loss = losesSite(homes, [hub, eu], () => {
      homes.pass(2_000);
      item = make();
      if (next === 'moves it') return;
      borrow();
      homes.send(hub.number, asia.number);
    });
    accept(homes, loss);
    if (next === 'moves it') depart(us);
    recover(homes);
    assert.ok(itemsOf().includes(item));
  });
}

test("a traveller keeps their later play if the hub's site is restored twice from one moment", () => {
  const { homes, hub, eu, asia, move, make, itemsOf } = planet('eu');
  let item = 0;
  const second = losesSite(homes, [hub, eu], () => {
    accept(
      homes,
      losesSite(homes, [hub, eu], () => [move(asia), (item = make())]),
    );
    closeDoubts(homes);
  });
  accept(homes, second);
  recover(homes);
  assert.deepEqual([homes.holderOf(1).number, itemsOf().includes(item)], [asia.number, true]);
});

test('a home with a copy from before the restored moment claims no player in its place', () => {
  const { homes, hub, eu, asia, us, depart, move, make, itemsOf } = planet('us');
  move(eu);
  const item = make();
  const loss = losesSite(homes, [hub, eu], () => {
    hub.serve('$homes.gather', { players: [1], forMs: 5_000 });
    homes.settle();
    // The slot stays in the hub, so neither home gets it.
    for (const to of [us, asia]) depart(to);
    homes.settle();
  });
  accept(homes, loss);
  recover(homes);
  homes.pass(1_000);
  assert.deepEqual([homes.holderOf(1).number, itemsOf().includes(item)], [eu.number, true]);
});

test('a later loss of any site raises none of the doubts that staff have settled', () => {
  const { homes, hub, eu, asia, us, move } = planet('eu');
  accept(
    homes,
    losesSite(homes, [hub, eu], () => move(asia)),
  );
  recover(homes);
  closeDoubts(homes);
  for (const site of [[hub, eu], [asia], [us]]) {
    recover(homes);
    homes.pass(1_000);
    accept(
      homes,
      losesSite(homes, site, () => {}),
    );
    recover(homes);
    assert.deepEqual(homes.shards.flatMap(doubtsOf), []);
  }
});

test('the other realms play on while they wait for the restored one', () => {
  const { homes, us } = planet();
  const loss = losesSite(homes, [us], () => {});
  homes.stopped.add(us);
  accept(homes, loss);
  assert.deepEqual(
    [1, 3].map((player) => reasonOf(homes.play(player, 'forge.make', {}))),
    ['done', 'too-many-outstanding'],
  );
});

test('after the loss of any site, each player has one slot with all that they have made elsewhere', () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const [{ homes, hub, eu, asia, us, depart, itemsOf }, random] = [planet(), new Random(seed)];
    const site = [[hub, eu], [hub, eu], [asia], [us]][seed % 4] as WatchedLog[];
    (random.pick(homes.shards) as WatchedLog).timeMs += random.pick([0, 0, 100, 400]) ?? 0;
    const kept = new Map(PLAYERS.map((player) => [player, itemsOf(player)]));
    const stir = (steps: number) => {
      for (let left = steps; left > 0; left--) {
        const running = homes.shards.filter((log) => !homes.stopped.has(log));
        const [from, to] = [random.pick(running), random.pick(running)] as [WatchedLog, WatchedLog];
        const player = random.integer(1, 3);
        homes.wait(random.integer(1, 20));
        if (from === hub && random.chance(1, 3)) depart(to, player);
        if (from === hub && random.chance(1, 6)) hub.serve('$homes.gather', { players: [player], forMs: 200 });
        const isAtHome = !site.includes(from) && !from.stateOf('$homes').loans.has(player);
        if (isAtHome && from.query(player, 'forge.streak').kind === 'done') {
          const answer = homes.ask(player, 'forge.make', {}, from)();
          if (answer?.kind === 'done') kept.get(player)?.push(answer.value);
        }
        from.tick();
        homes.send(from.number, to.number);
      }
    };
    stir(random.integer(0, 60));
    const loss = losesSite(homes, site, () => {
      stir(random.integer(10, 200));
      for (const log of site) homes.stopped.add(log);
      stir(random.integer(0, 60));
    });
    homes.stopped.clear();
    accept(homes, loss);
    stir(200);
    recover(homes);
    closeDoubts(homes);
    recover(homes);
    homes.pass(5_000);
    for (const [player, items] of kept)
      assert.deepEqual(
        items.filter((id) => !itemsOf(player).includes(id)),
        [],
        `seed ${seed}, player ${player}`,
      );
    assert.deepEqual(homes.faults, []);
  }
});
