// Trade, mail, auctions, gifts and rewards in a world with a catalogue, and across the publish that brings it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, takes, world } from '../../src/index.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { refuseUnsound } from '../../src/presets/sound-features.ts';
import { auctions, crafting, mail, rewards, spoils } from '../../src/presets/stock.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { LOT_MS_MIN } from '../../src/stock/auctions.ts';
import { LETTER_MS } from '../../src/stock/mail.ts';
import { OFFER_OPEN_MS } from '../../src/system/trade.ts';
import { shape } from '../../src/wire/calls/call-shape.ts';
import type { ItemsView } from '../../src/wire/economy/goods.ts';
import { PlayerSet } from '../../src/wire/player-sets.ts';
import { nothing } from '../../src/wire/schema.ts';
import { command, type Feature } from '../../src/world/core/feature.ts';
import { traitsOf } from '../../src/world/core/stock-mark.ts';
import { ChangingLog } from '../support/changing-log.ts';

const kinds = [
  { kind: 'sword', slot: 'weapon' },
  { kind: 'flask', stack: 10 },
];
const goods = holdings.with({ kinds, props: { bonus: t.int(0, 9) }, currencies: ['gems'], bag: 4 });
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject<Reason>(refused as never);
const smith = feature('linearizable', { goods }).commands({
  find: takes({ kind: t.text(32), count: t.int }, ({ goods, player }, { kind, count }) =>
    unless(goods.give(player, kind, { count })),
  ),
  wear: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.equip(player, item))),
  hone: takes({ item: t.int, bonus: t.int }, ({ goods, player }, { item, bonus }) =>
    unless(goods.setProps(item, { bonus }, player)),
  ),
});
const options = { stock: [mail, auctions, rewards], newPlayers: { gold: 100, items: ['sword'] } };
const [before, after] = [world({}, options), world({ smith }, options)];

const ECONOMY = ['$setup', 'holdings', 'trade', 'auctions', 'mail', 'mail-staff', 'rewards', 'gifts', 'smith'];
const economyOf = (file: readonly Feature[]) => worldFeatures(file).filter(({ name }) => ECONOMY.includes(name));
const [ANN, BOB, STAFF] = [1, 2, 0];
const NOTHING = { gold: 0, items: [] };
const some = (kind: string, count: number) => [{ kind, count }];
const sword = (id: number, bonus = 0) => ({ id, kind: 'sword', props: { bonus } });

/** Ann has sword 1, and Bob has sword 2. Calls are checked as a gateway checks them. */
class Market {
  readonly log: ChangingLog;
  #features: readonly Feature[];

  constructor(file: readonly Feature[] = after) {
    this.#features = economyOf(file);
    this.log = new ChangingLog(this.#features, []);
    this.log.failed = ({ cause }) => assert.fail(cause as Error);
    for (const player of [ANN, BOB]) this.ask(player, 'holdings.open');
  }

  publish(file: readonly Feature[]): void {
    this.#features = economyOf(file);
    assert.equal(this.log.publish(this.#features), undefined);
  }

  ask<Value = Readonly<Record<string, unknown>>>(player: number, call: string, said: unknown = null): Value {
    const [of, name = ''] = call === 'mail.post' ? ['mail-staff', call] : call.split('.');
    const { commands, queries } = this.#features.find((each) => each.name === of) ?? assert.fail(call);
    const args = (commands[name] ?? queries[name])?.args.parse(said, 'args');
    return this.log.ask(player, call, args, of) as Value;
  }

  /** Returns each kind's free and locked amount. */
  stacks(player: number): Record<string, readonly number[]> {
    const { stacks } = this.ask<ItemsView>(player, 'holdings.mine');
    return Object.fromEntries(stacks.map(({ kind, count, locked }) => [kind, [count, locked]]));
  }

  items(player: number): readonly number[] {
    return this.ask<ItemsView>(player, 'holdings.mine').items.flatMap(({ id, locked }) => (locked ? [] : [id]));
  }

  /** Sends Bob a gift. Returns its number, or the refusal. */
  gift(content: object): unknown {
    const { parts } = new PlayerSet([BOB]);
    const { gift } = this.log.ask(STAFF, 'gifts.address', { list: JSON.stringify(content), parts }) as { gift: number };
    return this.ask(STAFF, 'gifts.open', { gift, players: 1, text: '', days: 9, ...NOTHING, ...content }) ?? gift;
  }
}

function stocked(): Market {
  const market = new Market();
  market.ask(ANN, 'smith.find', { kind: 'flask', count: 15 });
  market.ask(BOB, 'smith.find', { kind: 'gems', count: 50 });
  return market;
}

test('players swap an upgraded sword and flasks for gems, although the leader dies in between', async () => {
  const game = await simulate(after);
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await ann.smith.find({ kind: 'flask', count: 15 }).orThrow();
  await bob.smith.find({ kind: 'gems', count: 50 }).orThrow();
  await ann.smith.hone({ item: 1, bonus: 7 }).orThrow();
  const bonuses: number[] = [];
  bob.trade.offered.on(({ details }) => bonuses.push(...details.map(({ props }) => props.bonus)));
  const give = { gold: 0, items: [1], stacks: some('flask', 5) };
  await ann.trade.offer({ to: bob.session.player, give, want: { ...NOTHING, stacks: some('gems', 30) } }).orThrow();
  const [seen] = await bob.trade.offers().orThrow();
  assert.ok(seen);
  assert.deepEqual([seen.details, bonuses], [[sword(1, 7)], [7]]);
  game.kill('leader of economy');
  await bob.trade.accept({ offer: seen.offer, stacks: seen.want.stacks }).orThrow();
  await game.heal();
  await bob.mail.send({ to: ann.session.player, text: 'back', gold: 0, items: [1] }).orThrow();
  const [letter] = await ann.mail.mine().orThrow();
  assert.equal(letter?.items[0]?.props.bonus satisfies number | undefined, 7);
  const lot = await ann.auctions.open({ items: [], stacks: some('gems', 30), gold: 5, forMs: LOT_MS_MIN }).orThrow();
  assert.deepEqual(lot.stacks, some('gems', 30));
  game.check();
});

test("a client that doesn't repeat the wanted stacks can't accept an offer", () => {
  const market = stocked();
  const want = { ...NOTHING, stacks: some('gems', 30) };
  const { offer } = market.ask(ANN, 'trade.offer', { to: BOB, give: { gold: 1, items: [] }, want });
  for (const stacks of [undefined, some('gems', 3), [...want.stacks, ...some('flask', 1)]]) {
    assert.equal(market.ask(BOB, 'trade.accept', { offer, stacks }), 'stacks-differ');
  }
  assert.deepEqual(market.ask(BOB, 'trade.accept', { offer, stacks: want.stacks }), { gold: 101 });
  assert.deepEqual([market.stacks(ANN)['gems'], market.stacks(BOB)['gems']].flat(), [30, 0, 20, 0]);
});

test("an offer can't be accepted with a wanted item whose properties have changed", () => {
  const market = stocked();
  market.ask(BOB, 'smith.hone', { item: 2, bonus: 9 });
  const sides = { to: BOB, give: { gold: 90, items: [] }, want: { gold: 0, items: [2] } };
  const { offer } = market.ask(ANN, 'trade.offer', sides);
  market.ask(BOB, 'smith.hone', { item: 2, bonus: 0 });
  assert.equal(market.ask(BOB, 'trade.accept', { offer }), 'item-changed');
  market.ask(BOB, 'smith.hone', { item: 2, bonus: 9 });
  assert.deepEqual(market.ask(BOB, 'trade.accept', { offer }), { gold: 190 });
});

const WAYS: Readonly<Record<string, (stake: object) => object>> = {
  'trade.give': (stake) => ({ to: BOB, ...NOTHING, ...stake }),
  'trade.offer': (stake) => ({ to: BOB, give: { ...NOTHING, ...stake }, want: NOTHING }),
  'mail.send': (stake) => ({ to: BOB, text: 'hello', ...NOTHING, ...stake }),
  'auctions.open': (stake) => ({ items: [], gold: 5, forMs: LOT_MS_MIN, ...stake }),
};

for (const [call, argsOf] of Object.entries(WAYS)) {
  test(`${call} refuses equipped items, unknown kinds and stacks that the player lacks`, () => {
    const market = stocked();
    market.ask(ANN, 'smith.wear', { item: 1 });
    const stakes = [{ items: [1] }, { stacks: some('Flask', 1) }, { stacks: some('flask', 16) }];
    const reasons = stakes.map((stake) => market.ask(ANN, call, argsOf(stake)));
    assert.deepEqual(reasons, ['item-equipped', 'unknown-kind', 'not-enough-items']);
    assert.deepEqual(market.stacks(ANN), { flask: [15, 0] });
  });
}

test('goods that a full bag refuses go back when offers, letters and lots expire', () => {
  const market = stocked();
  const stake = { stacks: some('flask', 5) };
  const [{ offer } = {}, { letter } = {}, { lot } = {}] = Object.entries(WAYS)
    .slice(1)
    .map(([call, argsOf]) => market.ask(ANN, call, argsOf(stake)));
  assert.equal(market.ask(BOB, 'auctions.bid', { lot, gold: 5 })['bidder'], BOB);
  market.ask(BOB, 'smith.find', { kind: 'sword', count: 3 });
  assert.equal(market.ask(BOB, 'trade.accept', { offer }), 'bag-full');
  assert.equal(market.ask(BOB, 'mail.take', { letter }), 'bag-full');
  assert.equal(market.ask(BOB, 'auctions.bid', { lot, gold: 6 }), 'bag-full');
  assert.equal(market.ask(ANN, 'trade.give', { to: BOB, gold: 0, items: [1] }), 'bag-full');
  assert.deepEqual(market.stacks(ANN), { flask: [0, 15] });
  market.log.restart();
  for (const ms of [OFFER_OPEN_MS + LOT_MS_MIN, LETTER_MS]) market.log.pass(ms);
  assert.deepEqual([market.stacks(ANN), market.ask(BOB, 'holdings.mine')['gold']], [{ flask: [15, 0] }, 100]);
});

test('a lot of stacks is found by their kind, and goes to the highest bidder', () => {
  const market = stocked();
  const { lot } = market.ask(ANN, 'auctions.open', { items: [1], stacks: some('flask', 12), gold: 5, forMs: 60_000 });
  const [found] = market.ask<readonly { items: unknown }[]>(BOB, 'auctions.search', { kind: 'flask', after: 0 });
  assert.deepEqual(found?.items, [sword(1)]);
  market.ask(BOB, 'auctions.bid', { lot, gold: 9 });
  market.log.pass(2 * LOT_MS_MIN);
  assert.deepEqual(
    [market.stacks(BOB)['flask'], market.items(BOB)],
    [
      [12, 0],
      [2, 1],
    ],
  );
});

test('mail stays in a world while a letter holds nothing but stacks', () => {
  const { heldGoods } = traitsOf(economyOf(after).find(({ name }) => name === 'mail') ?? assert.fail());
  const state = (stacks: unknown) => ({ tables: [Object.assign([{ ...NOTHING, stacks }], { name: 'mail' })] });
  assert.equal(heldGoods?.(state(some('flask', 1)))?.goods, 'gold or items in 1 letter');
  assert.equal(heldGoods?.(state([])), undefined);
});

test('gifts, rewards and letters from the studio create only kinds of the catalogue, and wait for room', () => {
  const market = new Market();
  assert.equal(market.gift({ items: ['Sword'] }), 'unknown-kind');
  assert.equal(market.gift({ stacks: some('sword', 2) }), 'unknown-kind');
  assert.equal(market.ask(STAFF, 'mail.post', { player: BOB, text: 'sorry', items: ['axe'] }), 'unknown-kind');
  for (const item of ['axe', 'flask']) market.ask(STAFF, 'rewards.pay', { player: BOB, reward: item, gold: 1, item });
  assert.deepEqual([market.stacks(BOB), market.ask(BOB, 'holdings.mine')['gold']], [{ flask: [1, 0] }, 101]);
  const gift = market.gift({ items: ['sword', 'flask'], stacks: some('gems', 7) });
  const { letter } = market.ask(STAFF, 'mail.post', { player: BOB, text: 'sorry', stacks: some('flask', 20) });
  assert.equal(market.ask(BOB, 'gifts.take', { gift }), 'bag-full');
  assert.deepEqual(market.ask(BOB, 'mail.take', { letter })['stacks'], some('flask', 20));
  market.ask(BOB, 'smith.wear', { item: 2 });
  const stacks = [...some('gems', 7), ...some('flask', 1)];
  assert.deepEqual(market.ask(BOB, 'gifts.take', { gift }), { gold: 0, items: [sword(3)], stacks });
  assert.deepEqual(market.stacks(BOB), { flask: [22, 0], gems: [7, 0] });
});

test('open offers, letters, lots and gifts survive the publish that brings the catalogue', () => {
  const market = new Market(before);
  const sides = { to: BOB, give: { gold: 10, items: [] }, want: { gold: 1, items: [] } };
  const { offer } = market.ask(ANN, 'trade.offer', sides);
  const { letter } = market.ask(ANN, 'mail.send', { to: BOB, text: 'hello', gold: 20, items: [1] });
  const { lot } = market.ask(BOB, 'auctions.open', { items: [2], gold: 5, forMs: LOT_MS_MIN });
  market.ask(ANN, 'auctions.bid', { lot, gold: 7 });
  const [gift, unknown] = [market.gift({ items: ['flask', 'flask'] }), market.gift({ items: ['axe'] })];
  market.publish(after);
  market.log.restart();
  assert.deepEqual(market.ask(BOB, 'trade.accept', { offer }), { gold: 109 });
  assert.deepEqual(market.ask(BOB, 'mail.take', { letter })['items'], [sword(1)]);
  assert.deepEqual(market.ask(BOB, 'gifts.take', { gift })['stacks'], some('flask', 2));
  assert.equal(market.ask(BOB, 'gifts.take', { gift: unknown }), 'unknown-kind');
  assert.equal(market.ask<unknown[]>(ANN, 'auctions.search', { kind: 'sword', after: 0 }).length, 1);
  market.log.pass(2 * LOT_MS_MIN);
  assert.deepEqual([market.items(ANN), market.items(BOB)], [[2], [1]]);
  market.log.restart();
});

test("a world with a catalogue refuses the features that make the demo's items", () => {
  for (const listed of [crafting, spoils]) {
    const sentence = new RegExp(`"${listed.name}" makes the demo's items, so it can't run with holdings.with`);
    assert.throws(() => refuseUnsound(world({ smith }, { stock: [listed] })), sentence);
  }
});

test('the audit log has the sale of a lot that ends in the entry that brings the catalogue', () => {
  const market = new Market(before);
  const { lot } = market.ask(BOB, 'auctions.open', { items: [2], gold: 5, forMs: LOT_MS_MIN });
  market.ask(ANN, 'auctions.bid', { lot, gold: 7 });
  market.log.passWithoutEntry(3 * LOT_MS_MIN);
  market.publish(after);
  assert.deepEqual(market.items(ANN), [1, 2]);
  assert.deepEqual(market.log.audited.at(-1)?.moves, [
    { from: ANN, to: BOB, isLocked: false, gold: 7 },
    { from: BOB, to: ANN, isLocked: false, item: 2, kind: 'sword' },
  ]);
});

test('a new world keeps its catalogue when an exception makes the economy reload its states', () => {
  const clumsy: Feature<null> = {
    name: 'clumsy',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: { trip: command('player', shape(nothing, nothing, []), () => assert.fail('tripped')) },
    queries: {},
    create: () => null,
    advance() {},
    save() {},
    *load() {
      yield undefined;
      return null;
    },
  };
  const log = new ChangingLog([...economyOf(after), clumsy as Feature], []);
  log.ask(ANN, 'holdings.open');
  log.ask(ANN, 'smith.find', { kind: 'gems', count: 5 });
  assert.equal(log.ask(ANN, 'clumsy.trip'), 'faulty-call');
  assert.equal(log.ask(ANN, 'smith.find', { kind: 'gems', count: 5 }), null);
  assert.deepEqual((log.ask(ANN, 'holdings.mine') as ItemsView).stacks, [{ kind: 'gems', count: 10, locked: 0 }]);
  log.restart();
});

test('a property has no more words than its byte can tell apart', () => {
  const words = Array.from({ length: 257 }, (_, place) => `affix ${place}`);
  assert.throws(() => holdings.with({ kinds, props: { affix: t.word(...words) } }), /"affix" has 257 words/);
  holdings.with({ kinds, props: { affix: t.word(...words.slice(1)) } });
});
