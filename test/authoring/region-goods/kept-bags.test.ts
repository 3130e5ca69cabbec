// A realm's region, its shard, the hub and a further shard, whose events arrive when the test says so.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { BAG_LOG_MAX, bagNumber, bagOf, isBag, logOfBag, spanOfBags } from '../../../src/wire/economy/bags.ts';
import { LOG_NUMBER_MAX } from '../../../src/wire/topology/topology-calls.ts';
import { AuditTrail } from '../../../src/world/checks/audit-trail.ts';
import { emptyHaven, havenWorld } from '../../support/haven-world.ts';
import { linesOf, totalsOf } from '../../support/home-books.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';
import { Needs, SlotWatch } from '../../../src/world/homes/slot-watch.ts';

const [ANN, BOB, CID] = [1, 2, 3];
const PLAYERS = [ANN, BOB, CID];
const place = { lat: 488_566_000, lon: 23_522_000 };
const SEEDS = Number(process.env['BAG_SEEDS'] ?? 4);

/** Ann and Bob live in the realm, and Cid in the far shard. Ann has built a chest, and has put 20 gold into it. */
class Realm extends LinkedHomes {
  readonly home = this.shards[1];
  readonly far = this.shards[2];
  readonly id: number;
  readonly bag: number;

  constructor({ isTaught = true } = {}) {
    super(havenWorld, 3, { isRealm: true });
    if (isTaught) this.teach();
    for (const player of PLAYERS) this.enter(player, player === CID ? this.far : this.home);
    this.pass(61_000);
    this.act(ANN, 'chop');
    this.id = this.act(ANN, 'build', { place, isAllowed: true });
    this.bag = bagNumber(this.region.stateOf('haven').reading.chests.get(this.id).bag);
    this.act(ANN, 'put', { id: this.id, gold: 20 });
  }

  teach() {
    this.hub.serve('$homes.keep', [{ log: this.region.number, shard: this.home.number }]);
  }

  begin(player: number, call: string, args: unknown = null): () => Loose {
    const answer = this.ask(player, `haven.${call}`, args, this.region);
    return () => (answer() === undefined ? 'waits' : (answer().reason ?? answer().value));
  }

  act(...words: Parameters<Realm['begin']>): Loose {
    const answer = this.begin(...words);
    this.settle();
    return answer();
  }

  move(player: number, to: WatchedLog) {
    assert.equal(this.hub.serve('shards.move', { from: player, upTo: player, to: to.number }).kind, 'done');
  }

  look(id = this.id): Loose {
    return this.region.query(ANN, 'haven.look', { id }).value;
  }

  /** Nothing is under way, each copy shows its bag, and the audit logs explain all ledgers. */
  check() {
    this.stopped.clear();
    this.pass(3_000);
    assert.deepEqual(this.faults, []);
    const [totals, trail] = [totalsOf(this), new AuditTrail()];
    assert.deepEqual(
      [totals.players, totals.goldHeld, totals.goldLocked, totals.itemsLocked],
      [3, totals.goldMinted, 0, 0],
    );
    for (const log of this.shards) {
      const [{ jobs, away, loans }, { held, reading }] = [log.stateOf('$homes'), log.stateOf('$goods')];
      assert.deepEqual([...jobs, ...away, ...loans, ...held, ...reading.reservations.all()], []);
      assert.ok(log.replaysAlike());
      for (const line of linesOf(log)) trail.follow(log.here.name, line);
    }
    assert.deepEqual(trail.differencesOfHomes(this.shards.map((log) => log.stateOf('holdings'))), []);
    for (const { id, bag } of this.region.stateOf('haven').reading.chests.all())
      assert.equal(this.look(id).gold, this.home.stateOf('holdings').bag(bagNumber(bag)).gold.balance);
    assert.equal(this.region.query(0, '$orders.countBags').value.open, 0);
  }
}

test('a chest, a cost, a refund, a corpse and an heir take no entry in the hub', () => {
  const realm = new Realm();
  const [{ index }, { id }] = [realm.hub, realm];
  assert.equal(realm.act(ANN, 'build', { place, isAllowed: false }), 'forbidden');
  assert.equal(realm.act(BOB, 'burn', { isAllowed: true }), null);
  assert.equal(realm.act(BOB, 'pay', { id, gold: 5, to: BOB }), null);
  realm.begin(ANN, 'burn', { isAllowed: false });
  assert.deepEqual(realm.look(realm.act(BOB, 'slay', { place, victim: ANN })), { gold: 79, axes: 1, wood: 8 });
  realm.region.serve('$orders.endBags', null);
  realm.pass(1_000);
  assert.deepEqual([realm.goodsOf(ANN).gold, realm.goodsOf(BOB).gold, realm.hub.index], [94, 105, index]);
  realm.check();
});

test('an order for a player of another realm holds up only the orders of its own players and bags', () => {
  const realm = new Realm();
  const { id } = realm;
  realm.stopped.add(realm.hub);
  const [toCid, toAnn] = [CID, ANN].map((to) => realm.begin(ANN, 'pay', { id, gold: 15, to }));
  assert.deepEqual([realm.act(BOB, 'chop'), toCid?.(), toAnn?.()], [null, 'waits', 'waits']);
  realm.check();
  assert.deepEqual([toCid?.(), toAnn?.(), realm.goodsOf(CID).gold], [null, 'not-enough-gold', 115]);
});

test("during a long cut, a stranger's orders free the chest, and later run in their order", () => {
  const realm = new Realm();
  const { id } = realm;
  realm.stopped.add(realm.hub);
  const answers = [12, 11].map((gold) => realm.begin(ANN, 'pay', { id, gold, to: CID }));
  realm.pass(12_000);
  assert.equal(realm.act(BOB, 'put', { id, gold: 1 }), null);
  realm.check();
  assert.deepEqual([answers.map((answer) => answer()), realm.look().gold], [[null, 'not-enough-gold'], 9]);
});

test("a player's answer follows the contents, also if the hub keeps their slot and the bag", () => {
  const realm = new Realm();
  realm.hub.serve('$homes.gather', { players: [ANN, realm.bag], forMs: 1_000 });
  realm.settle();
  const put = realm.begin(ANN, 'put', { id: realm.id, gold: 7 });
  realm.settle();
  assert.deepEqual([put(), realm.look().gold, totalsOf(realm).players], ['waits', 20, 3]);
  realm.check();
  assert.deepEqual([put(), realm.look().gold], [null, 27]);
});

test('a reserved cost travels with its player, and is paid, refunded or asked about from there', () => {
  for (const ending of ['paid', 'refunded', 'lost']) {
    const realm = new Realm();
    const before = realm.region.machine.snapshot();
    realm.begin(ANN, 'build', { place, isAllowed: ending !== 'refunded' });
    realm.send(realm.region.number, realm.home.number);
    if (ending === 'lost') {
      realm.send(realm.home.number, realm.region.number);
      realm.region.restore(before);
    }
    realm.stopped.add(realm.region);
    realm.move(ANN, realm.far);
    realm.settle();
    assert.deepEqual([realm.holderOf(ANN) === realm.far, realm.goodsOf(ANN).goldLocked], [true, 1]);
    if (ending === 'lost') realm.pass(61_000);
    realm.check();
    const { gold, stacks } = realm.goodsOf(ANN);
    assert.deepEqual([gold, stacks[0].count], ending === 'paid' ? [78, 6] : [79, 8]);
  }
});

test('a death reaches the goods in a letter, which only the hub knows', () => {
  const realm = new Realm();
  const letter = { to: CID, subject: 'Safe', text: 'Keep it.', gold: 30, items: [], stacks: [] };
  assert.equal(realm.play(BOB, 'mail.send', letter).kind, 'done');
  realm.pass(1_000);
  const { gold, goldLocked } = realm.goodsOf(BOB);
  const corpse = realm.act(ANN, 'slay', { place, victim: BOB });
  realm.check();
  assert.deepEqual([goldLocked, realm.look(corpse).gold], [30, gold + 30]);
});

test('a merge counts the bags, and their heirs get the goods in another realm as they make room', () => {
  const realm = new Realm();
  for (const owner of [CID, null]) realm.act(ANN, 'hide', { place, owner, axes: 8 });
  assert.deepEqual(realm.region.query(0, '$orders.countBags').value.tables, [
    { table: 'haven.chests', fate: 'heir', bags: 2, gold: 20, items: 8 },
    { table: 'haven.chests', fate: 'destroyed', bags: 1, gold: 0, items: 8 },
  ]);
  realm.move(ANN, realm.hub);
  for (const _ of [1, 2]) assert.deepEqual((realm.region.serve('$orders.endBags', null) as Loose).value, { left: 0 });
  realm.pass(2_000);
  const waiting = () => realm.home.query(0, '$goods.abandoned', { after: 0 }).value.length;
  assert.deepEqual([realm.goodsOf(ANN).gold, realm.goodsOf(CID).items.length, waiting()], [99, 8, 1]);
  realm.act(CID, 'burn', { isAllowed: true });
  realm.pass(6_000);
  assert.deepEqual([realm.goodsOf(CID).items.length, waiting(), totalsOf(realm).itemsHeld], [8, 0, 10]);
  realm.check();
});

test("goods that the hub gave a bag before it knew the realm join that bag's others", () => {
  for (const learnsByOrder of [false, true]) {
    const realm = new Realm({ isTaught: false });
    realm.hub.serve('bank.stock', { bag: bagOf(realm.bag, 16) });
    if (learnsByOrder) assert.equal(realm.act(ANN, 'pay', { id: realm.id, gold: 20, to: CID }), null);
    else realm.teach();
    realm.check();
    assert.deepEqual(realm.look(), { gold: learnsByOrder ? 0 : 20, axes: 1, wood: 0 });
  }
});

test('a shard that has lost a loan leaves one copy of the bag, and puts it in doubt', () => {
  for (const loser of ['hub', 'home'] as const) {
    const realm = new Realm();
    const before = realm[loser].machine.snapshot();
    realm.hub.serve('$homes.gather', { players: [realm.bag], forMs: 5_000 });
    realm.settle();
    realm[loser].restore(before);
    realm.pass(65_000);
    assert.deepEqual(realm.home.query(0, '$homes.audit').value.repaired, [realm.bag]);
    const golds = realm.shards.map((log) => log.stateOf('holdings').bag(realm.bag).gold.balance);
    assert.deepEqual([golds, realm.look().gold], [[0, 20, 0], 20]);
  }
});

test('an order outlives a publish, and no publish removes the orders of realms', () => {
  const realm = new Realm();
  realm.stopped.add(realm.far);
  const paid = realm.begin(ANN, 'pay', { id: realm.id, gold: 5, to: CID });
  realm.settle();
  assert.equal(realm.publish(havenWorld, 'next'), undefined);
  realm.stopped.clear();
  realm.pass(2_000);
  assert.deepEqual([paid(), realm.look().gold, realm.goodsOf(CID).gold], [null, 15, 105]);
  assert.match(String(realm.publish(emptyHaven, 'empty')), /keep the goods among the parts/);
});

test('all logs have their own numbers for bags', () => {
  assert.ok(LOG_NUMBER_MAX <= BAG_LOG_MAX);
  for (const log of [1, 1_022, 1_023, 1_024, 1_025, BAG_LOG_MAX]) {
    const { first, size } = spanOfBags(log);
    assert.deepEqual([logOfBag(first), logOfBag(first + size - 1), isBag(bagOf(first, 1))], [log, log, true]);
  }
});

test("a shard takes the number of a high log's bag for no player", () => {
  const log = {
    shard: 1,
    nowMs: 0,
    knowsOfLoss: false,
    has: () => false,
    holds: () => false,
    hasStaked: () => false,
    keeperOf: () => undefined,
  };
  const [watch, needs] = [new SlotWatch({ ...log, here: {} as Loose }), new Needs()];
  watch.during(needs, ANN, () => watch.touches(spanOfBags(BAG_LOG_MAX).first));
  assert.deepEqual([needs.cause, needs.absent.size], ['a bag', 0]);
});

/** Makes one call, moves a player, stops or restarts a log, or lets a few events arrive. Returns a build's answer. */
function stir(realm: Realm, random: Random): (() => Loose) | undefined {
  const pick = <Item>(items: readonly Item[]): Item => random.pick(items) as Item;
  const [me, other, log, gold] = [pick(PLAYERS), pick(PLAYERS), pick(realm.logs), random.integer(1, 20)];
  const { id } = pick<Loose>(realm.region.stateOf('haven').reading.chests.all().slice(-3));
  const deeds = [
    () => realm.begin(me, 'chop'),
    () => realm.begin(me, 'put', { id, gold }),
    () => realm.begin(me, 'pay', { id, gold, to: other }),
    () => realm.begin(me, 'pay', { id, gold, to: me }),
    () => gold < 5 && realm.begin(me, 'slay', { place, victim: other }),
    () => (gold < 4 ? realm.begin(me, 'bank', { id }) : realm.ask(me, 'bank.withdraw')),
    () => realm.move(me, pick([realm.home, ...realm.shards])),
    () => (gold < 4 ? realm.wait(11_000) : log.restore(log.machine.snapshot())),
    () => (realm.stopped = new Set(gold < 8 ? [log] : [])),
  ];
  const dice = random.integer(0, 70);
  realm.wait(20);
  if (dice > 68) return realm.begin(me, 'build', { place, isAllowed: gold > 6 });
  if (dice < deeds.length) return void deeds[dice]?.();
  log.tick();
  const running = realm.stopped.has(log) ? [] : realm.logs.filter((to) => !realm.stopped.has(to));
  const batch = random.pick(running.flatMap((to) => realm.pending(log.number, to.number) ?? []));
  if (batch) realm.acknowledge(log.number, batch.to, realm.deliver({ ...batch, events: batch.events.slice(0, gold) }));
  return undefined;
}

test('no order of events, moves, cuts and restarts loses or doubles goods', () => {
  let built = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const [realm, random] = [new Realm(), new Random(seed)];
    const answers = Array.from({ length: 800 }, () => stir(realm, random) ?? []).flat();
    realm.stopped.clear();
    realm.pass(70_000);
    realm.check();
    const paid = answers.filter((answer) => typeof answer() === 'number').length;
    assert.ok(answers.every((answer) => answer() !== 'waits'));
    const { goldHeld, itemsHeld } = totalsOf(realm);
    assert.deepEqual([goldHeld, itemsHeld], [299 - paid, 3], `seed ${seed}`);
    built += paid;
  }
  assert.ok(built >= SEEDS, `only ${built} costs were paid`);
});
