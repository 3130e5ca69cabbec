// Shards of the older protocol switch to homes while goods travel, and shards with homes are swept and drained.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { carriedReply, carryReply } from '../../../src/wire/economy/journeys.ts';
import { BATCH_MAX } from '../../../src/world/homes/sweeps.ts';
import { PAUSE_MS_MAX, REST_MS } from '../../../src/world/homes/switching.ts';
import { LinkedHomes } from '../../support/linked-homes.ts';
import { pick } from '../../../src/sim/plan/pick.ts';
import { assertOneOrder, linesOf, totalsOf } from '../../support/home-books.ts';

const PLAYERS = [1, 2, 3, 4, 5, 6];
const NOTHING = { gold: 0, items: [] };
const JOURNEY = { log: 0, partner: 0, likely: 0, isFirst: false, isAtMost: false, stacks: [], ...NOTHING };

class Switching extends LinkedHomes {
  constructor() {
    super([], 3, { isOlder: true });
    for (const player of PLAYERS) {
      const home = this.shards[player % 3] ?? this.hub;
      this.hub.serve('shards.settle', { player, among: [home.number] });
      this.routes.set(player, home);
      this.hub.ask(player, 'holdings.open');
      // The session's first number is taken.
      this.ask(player, 'holdings.open', null, this.hub);
    }
    this.settle();
  }

  get areOn(): readonly boolean[] {
    return this.shards.map((log) => log.stateOf('$homes').head.get().isOn);
  }

  begin(): void {
    const [, ...further] = this.shards.map(({ number }) => number);
    this.hub.serve('$homes.switch', further);
  }

  /** Asks as the gateways of the older protocol do. The result returns `done`, a reason, or nothing yet. */
  carry(player: number, call: string, args: unknown, journey: object): () => string | undefined {
    const answer = this.ask(player, 'shards.carry', {
      ...JOURNEY,
      ...journey,
      call,
      args: this.hub.argsOf(call, args),
    });
    return () => {
      const inner = answer()?.kind === 'done' ? carriedReply(carryReply(answer().value)) : answer();
      return inner?.reason ?? inner?.kind;
    };
  }

  give(from: number, to: number, gold: number) {
    return this.carry(from, 'trade.give', { to, gold, items: [] }, { partner: to, gold });
  }

  offer(from: number, to: number, gold: number) {
    return this.carry(from, 'trade.offer', { to, give: { gold, items: [] }, want: NOTHING }, { partner: to, gold });
  }
}

const START_GOLD: number = new Switching().hub.query(3, 'holdings.mine').value.gold;

test('no gift is lost or doubled by a switch, whenever events arrive and logs restart', () => {
  for (let seed = 1; seed <= Number(process.env['SWITCH_SEEDS'] ?? 6); seed++) {
    const [world, random] = [new Switching(), new Random(`switch ${seed}`)];
    const gifts = [];
    // One link is so slow that whole rounds pass without it.
    const slow = [pick(random, world.shards), pick(random, world.shards)];
    for (let step = 0; world.areOn.includes(false); step++) {
      assert.ok(step < 3_000, `seed ${seed} switches`);
      const [from, to, gold] = [pick(random, PLAYERS), pick(random, PLAYERS), 1 + (step % 5)];
      if (step < 30 || step % 6 === 0) gifts.push({ from, to, gold, answer: world.give(from, to, gold) });
      if (step % 9 === 1) world.offer(from, to, gold);
      const [sender, taker] = [pick(random, world.shards), pick(random, world.shards)];
      if (step % 11 === 2) world.hub.serve('shards.move', { from, upTo: from, to: taker.number });
      if (step >= 25) world.begin();
      world.wait(10);
      sender.tick();
      const isHeld = sender === taker || (sender === slow[0] && taker === slow[1] && step < 250);
      const batch = isHeld ? undefined : world.pending(sender.number, taker.number);
      if (batch === undefined) continue;
      world.acknowledge(sender.number, taker.number, world.deliver(batch));
      if (step % 3 === 0) taker.restart();
    }
    world.pass(2_000);
    world.wait(60_000);
    world.settle();
    const done = gifts.filter(({ answer }) => (answer() ?? assert.fail(`seed ${seed} answers all`)) === 'done');
    for (const player of PLAYERS) {
      const more = done.reduce((sum, { from, to, gold }) => sum + gold * (+(to === player) - +(from === player)), 0);
      assert.equal(world.goodsOf(player).gold, START_GOLD + more, `seed ${seed}, player ${player}`);
    }
    for (const log of world.shards) assert.equal(log.query(0, 'shards.audit').value.miscounts, 0);
    assert.deepEqual(world.faults, []);
    assert.ok(world.shards.every((log) => log.replaysAlike()));
  }
});

test('the hub waits for a call that always hops to a shard that has just reported', () => {
  const world = new Switching();
  const { hub } = world;
  let [, taker, sender] = world.shards;
  // The session asks the partner's shard, so the call and its answer each cross twice.
  world.routes.set(1, sender);
  const journey = { partner: 2, likely: sender.number, gold: 5 };
  sender.stateOf('shards').livesIn(1, taker.number);
  const gift = world.carry(1, 'trade.give', { to: 2, gold: 5, items: [] }, journey);
  world.begin();
  for (let round = 0; gift() === undefined; round++) {
    assert.ok(round < 5 && !world.areOn.includes(true), `round ${round}`);
    world.send(hub.number, taker.number);
    if (round > 0) world.send(sender.number, taker.number);
    world.send(hub.number, sender.number);
    for (const { number } of [taker, sender]) world.send(number, hub.number);
    if (round > 0) [taker, sender] = [sender, taker];
    world.wait(50);
    hub.tick();
  }
  world.pass(3_000);
  assert.deepEqual([gift(), world.areOn], ['done', [true, true, true]]);
});

test('the totals and the merged audit logs follow gold across a switch', async () => {
  const world = new Switching();
  const passOn = (from: number) => [world.give(from, from + 1, from * START_GOLD), world.pass(500)];
  world.pass(500);
  for (const player of [1, 2]) passOn(player);
  world.begin();
  world.pass(5_000);
  world.shards[1].timeMs += 5_000;
  for (const player of [3, 4, 5]) passOn(player);
  assert.deepEqual([world.areOn, world.goodsOf(6).gold], [[true, true, true], 6 * START_GOLD]);
  assert.partialDeepStrictEqual(totalsOf(world), { players: 6, itemsMinted: 18, itemsConsumed: 0 });
  await assertOneOrder(world, (log) => {
    const pages = [linesOf(log)];
    return async () => pages.pop();
  });
});

test('a switch ends the offers between shards, and keeps those within one', () => {
  const world = new Switching();
  for (const to of [2, 3, 4]) world.offer(1, to, to);
  world.settle();
  world.begin();
  world.pass(5_000);
  const told = world.pushes.filter(({ push }) => push === 'trade.settled').map(({ player }) => player);
  assert.deepEqual(
    told.toSorted((a, b) => a - b),
    [1, 1, 2, 3],
  );
  const [{ offer }] = world.holderOf(4).query(4, 'trade.offers').value;
  assert.equal(world.play(4, 'trade.accept', { offer }).value.gold, START_GOLD + 4);
  assert.equal(world.goodsOf(1).gold, START_GOLD - 4);
});

test('the other shards play on if one stays away, and switch once it is back', () => {
  const world = new Switching();
  world.stopped.add(world.shards[2]);
  world.begin();
  world.settle();
  assert.equal(world.give(1, 3, 5)(), 'too-many-outstanding');
  world.pass(PAUSE_MS_MAX);
  world.begin();
  const gift = world.give(1, 3, 5);
  world.stopped.clear();
  world.pass(REST_MS);
  assert.deepEqual([gift(), world.areOn], ['done', [false, false, false]]);
  world.begin();
  world.pass(5_000);
  assert.deepEqual(world.areOn, [true, true, true]);
});

test('a skipped event of the older protocol holds the switch back, and no plain `begin` replaces the switch', () => {
  const world = new Switching();
  const [hub, home] = world.shards;
  home.stateOf('events').skipped.keep({ event: 'shards.goodsReturned', origin: hub.number, body: Uint8Array.of(0) });
  world.begin();
  world.pass(PAUSE_MS_MAX);
  for (const log of world.shards) log.serve('$homes.begin', null);
  assert.deepEqual(world.areOn, [false, false, false]);
});

test('a player who had a home but no holdings opens them after the switch', () => {
  const world = new Switching();
  const [hub, home] = world.shards;
  hub.serve('shards.settle', { player: 7, among: [home.number] });
  world.begin();
  while (world.areOn[0] !== true) {
    world.settle();
    world.wait(50);
    hub.tick();
  }
  assert.deepEqual([...hub.stateOf('$homes').unopened], [{ player: 7 }]);
  world.pass(1_000);
  world.play(7, 'holdings.open', null, home);
  assert.equal(home.query(7, 'holdings.mine').value.gold, START_GOLD);
});

test('a drain moves one batch at a time, waits for a shard that is away, and turns newcomers away', () => {
  const world = new LinkedHomes([]);
  const [hub, drained, other] = world.shards;
  const count = BATCH_MAX + 5;
  for (let player = 1; player <= count; player++) world.enter(player, drained);
  world.stopped.add(drained);
  hub.serve('$homes.drain', [{ log: drained.number, among: [other.number] }]);
  world.pass(2_000);
  assert.equal(hub.query(0, '$homes.standing').value.loans, BATCH_MAX);
  hub.restart();
  world.stopped.clear();
  world.pass(2_000);
  world.enter(count + 1, drained);
  assert.deepEqual(
    world.shards.map((log) => log.stateOf('holdings').players),
    [0, 0, count + 1],
  );
  assert.equal(world.play(1, 'trade.give', { to: 2, gold: 1, items: [] }).value.gold, START_GOLD - 1);
});

test("a drain takes no longer because a restore has made players' numbers jump", () => {
  const world = new LinkedHomes([]);
  const [hub, drained, other] = world.shards;
  for (const player of [1, 300_000_000, 300_000_001, 600_000_000]) world.enter(player, drained);
  hub.serve('$homes.drain', [{ log: drained.number, among: [other.number] }]);
  world.pass(5_000);
  assert.deepEqual(
    world.shards.map((log) => log.stateOf('holdings').players),
    [0, 0, 4],
  );
});
