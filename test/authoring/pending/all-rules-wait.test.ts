// No kind of rule builds on another player's unpaid row, also after that row's thing has changed zones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { FIRST_ZONE_AT } from '../../../src/sim/simulate/division.ts';

const [INSIDE, OUTSIDE] = [FIRST_ZONE_AT, { ...FIRST_ZONE_AT, lat: FIRST_ZONE_AT.lat - 900_000 }];
const [CHEAP, DEAR] = [1, 1_000];
const goods = holdings.with({ kinds: [{ kind: 'deed' }] });
const order = { id: t.int, gold: t.int };
const rule = t.word('look', 'staff', 'done', 'rejected', 'tipped', 'opened', 'joined', 'left');
type Rule = 'look' | 'staff' | 'done' | 'rejected' | 'tipped' | 'opened' | 'joined' | 'left';

const shop = feature('linearizable', { goods }).requests({
  pay: takes(order, ({ goods, player }, { gold }) => (goods.take(player, { gold }) ? reject('too-dear') : null)),
});
const parts = feature('regional', {
  goods,
  carts: table({ id: t.id, place: t.place, level: t.int.default(0), tries: t.counter }),
  crates: table({ cart: t.int.key.index, number: t.int.key }).zonedBy('cart', { of: 'carts' }),
  /** Has the level of the cart that each rule has found. */
  notes: table({ id: t.id, cart: t.int.index, rule, level: t.int }).zonedBy('cart', { of: 'carts' }),
  favourites: table({ player: t.player.key, cart: t.int }),
});
type Context = Pick<ContextOf<typeof parts>, 'carts' | 'crates' | 'notes' | 'favourites'>;

function note({ carts, crates, notes }: Context, rule: Rule, cart: number | undefined): void {
  const found = cart === undefined ? undefined : carts.get(cart);
  if (found) notes.insert({ cart: found.id, rule, level: found.level + crates.countBy('cart', found.id) });
}

function upgrade({ carts }: Context, id: number): void {
  const cart = carts.get(id);
  if (cart === undefined) return;
  carts.update(id, { level: cart.level + 1 });
  carts.add(id, { place: cart.place, tries: 1 });
}

/** Looks at the player's favourite cart, and undoes a refused try by hand. */
function hear(
  it: Context,
  { kind }: { kind: 'done' | 'rejected' },
  { id, player }: { id: number; player: number },
): void {
  note(it, kind, it.favourites.get(player)?.cart);
  const own = it.carts.get(id);
  if (own && kind === 'rejected') it.carts.add(id, { place: own.place, tries: -1 });
}

const yard = parts
  .commands({
    make: takes({ place: t.place }, ({ carts }, { place }) => carts.insert({ place }).id),
    like: takes({ cart: t.int }, ({ favourites, player }, { cart }) => void favourites.put({ player, cart })),
    push: takes({ id: t.int, place: t.place }, ({ carts }, { id, place }) => {
      if (carts.get(id)) carts.update(id, { place });
    }),
    look: takes({ id: t.int }, (it, { id }) => note(it, 'look', id)),
    upgrade: takes(order, (it, { id, gold }) => (upgrade(it, id), it.goods.take(it.player, { gold }))),
    load: takes(order, ({ crates, goods, player }, { id, gold }) => {
      crates.insert({ cart: id, number: 1 });
      return goods.take(player, { gold });
    }),
    reported: takes(order, (it, { id, gold }) => {
      upgrade(it, id);
      return it.goods.take(it.player, { gold }).reportTo('paid', { id, player: it.player });
    }),
    replied: takes(order, (it, asked) => (upgrade(it, asked.id), it.ask(shop, 'pay', asked))),
  })
  .commandsBy('operator', { inspect: takes({ id: t.int }, (it, { id }) => note(it, 'staff', id)) })
  .queries({
    row: takes({ id: t.int }, ({ carts }, { id }) => carts.get(id) ?? reject('no-cart')),
    cart: takes({ id: t.int }, ({ carts, notes }, { id }) => {
      const { level, tries } = carts.get(id) ?? {};
      return { level, tries, notes: notes.by('cart', id).map((each) => `${each.rule} ${each.level}`) };
    }),
  })
  .reported('paid', { id: t.int, player: t.player }, hear, { perZone: true })
  .replied(shop, 'pay', (it, outcome, { id }) => hear(it, outcome, { id, player: it.player }), { perZone: true });

const OPTIONS = { stock: [], newPlayers: { gold: 100 } } as const;

async function begin({ twin = false, places = [OUTSIDE, OUTSIDE] } = {}) {
  const game = await simulate(world({ shop, yard }, OPTIONS), { seed: 1, twin });
  const [ann, bob] = [await game.player('ann', 'eu'), await game.player('bob', 'eu')];
  const [first = 0, second = 0] = await Promise.all(places.map((place) => ann.yard.make({ place }).orThrow()));
  return { game, ann, bob, first, second, cart: (id: number) => ann.yard.cart({ id }).orThrow() };
}

type Stoppable = Pick<Awaited<ReturnType<typeof begin>>['game'], 'setMembers' | 'topology' | 'kill' | 'pass'>;

/** Orders stay open until `heal()`. The other groups have five members, and go on. */
async function stopEconomy(game: Stoppable): Promise<void> {
  await game.setMembers('economy', game.topology.members['economy']?.slice(0, 3) ?? []);
  for (let killed = 0; killed < 2; killed++) {
    game.kill('leader of economy');
    await game.pass('2 s');
  }
}

for (const how of ['reported', 'replied'] as const) {
  test(`.${how} waits for the row that another player hasn't paid yet`, async () => {
    const { game, ann, bob, first, second, cart } = await begin();
    await ann.yard.like({ cart: second }).orThrow();
    for (const gold of [DEAR, CHEAP]) {
      await Promise.all([ann.yard[how]({ id: first, gold: CHEAP }), bob.yard.upgrade({ id: second, gold })]);
      await game.pass('1 s');
    }
    assert.deepEqual(await cart(second), { level: 1, tries: 1, notes: ['done 0', 'done 1'] });
  });

  for (const twin of [false, true]) {
    test(`two rules of .${how} that read each other's rows both run${twin ? ', with zones' : ''}`, async () => {
      const { game, ann, bob, first, second, cart } = await begin({ twin, places: [INSIDE, INSIDE] });
      await Promise.all([ann.yard.like({ cart: second }), bob.yard.like({ cart: first })]);
      const both = async (one: number, other: number) => {
        await game.pass('1 s');
        const calls = [ann.yard[how]({ id: first, gold: one }), bob.yard[how]({ id: second, gold: other })];
        return (await Promise.all(calls)).map(({ kind }) => kind);
      };
      assert.deepEqual(await both(DEAR, DEAR), ['rejected', 'rejected']);
      assert.deepEqual(await cart(first), { level: 0, tries: 0, notes: ['rejected 0'] });
      assert.deepEqual(await both(CHEAP, DEAR), ['done', 'rejected']);
      assert.deepEqual(await cart(second), { level: 0, tries: 0, notes: ['rejected 0', 'done 0'] });
      assert.deepEqual(await both(CHEAP, CHEAP), ['done', 'done']);
      assert.deepEqual([(await cart(first)).tries, (await cart(second)).tries], [2, 1]);
      if (twin) assert.equal((await game.twin()).difference, null);
    });
  }
}

test('a report that waits runs once, although its primary dies meanwhile', async () => {
  const { game, ann, bob, first, second, cart } = await begin();
  await ann.yard.like({ cart: second }).orThrow();
  const calls = [ann.yard.reported({ id: first, gold: DEAR }), bob.yard.upgrade({ id: second, gold: DEAR })];
  await calls[1];
  game.kill('primary of eu');
  await game.heal();
  assert.equal((await calls[0])?.kind, 'rejected');
  assert.deepEqual(
    [await cart(first), (await cart(second)).notes],
    [{ level: 0, tries: 0, notes: [] }, ['rejected 0']],
  );
  game.check();
});

test("staff's commands and corrections wait for an unpaid row", async () => {
  const { game, bob, first, cart } = await begin();
  const was = await bob.yard.row({ id: first }).orThrow();
  for (const [call, args] of [
    ['yard.inspect', { id: first }],
    ['yard.$correct', { table: 'carts', was, set: { level: 7 } }],
  ] as const) {
    const upgraded = bob.yard.upgrade({ id: first, gold: DEAR });
    await game.pass('10 ms');
    assert.deepEqual([(await game.call(call, args)).kind, (await upgraded).kind], ['done', 'rejected']);
  }
  assert.deepEqual(await cart(first), { level: 7, tries: 0, notes: ['staff 0'] });
});

for (const way of ['by itself', 'with its cell'] as const) {
  test(`a thing that changes zones ${way} takes the locks on its unpaid rows along`, async () => {
    const { game, ann, bob, first, second, cart } = await begin({ places: [INSIDE, INSIDE] });
    const zone = await game.split('eu', { at: INSIDE, km: 1 });
    await stopEconomy(game);
    const orders = [bob.yard.upgrade({ id: first, gold: DEAR }), bob.yard.load({ id: second, gold: DEAR })];
    await game.pass('100 ms');
    const moves =
      way === 'by itself' ? [first, second].map((id) => ann.yard.push({ id, place: OUTSIDE })) : [game.merge(zone)];
    await game.pass('2 s');
    const looks = [first, second].map((id) => ann.yard.look({ id }));
    await game.pass('500 ms');
    await game.heal();
    const ends = (await Promise.all([...orders, ...looks])).map(({ kind }) => kind);
    assert.deepEqual(ends, ['rejected', 'rejected', 'done', 'done']);
    for (const id of [first, second]) assert.deepEqual(await cart(id), { level: 0, tries: 0, notes: ['look 0'] });
    await Promise.all(moves);
    game.check();
  });
}

const plain = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ town: plain, cave: plain }, { start: 'town', instanced: ['cave'] });
const market = feature('regional', {
  goods,
  maps,
  stalls: table({ id: t.id, place: t.place }),
  sights: table({ id: t.id, rule, stalls: t.int }),
});
function count({ sights, stalls }: Pick<ContextOf<typeof market>, 'sights' | 'stalls'>, rule: Rule): void {
  sights.insert({ rule, stalls: stalls.count });
}
const fair = market
  .commands({
    build: takes({ gold: t.int }, ({ stalls, maps, goods, player }, { gold }) => {
      stalls.insert({ place: maps.get('town').spawn });
      return goods.take(player, { gold });
    }),
    tip: ({ goods, player }) => goods.take(player, { gold: CHEAP }).reportTo('tipped', {}),
    dig: ({ maps }) => void maps.open('cave'),
  })
  .queries({ sights: ({ sights }) => sights.all().map(({ rule, stalls }) => `${rule} ${stalls}`) })
  .reported('tipped', {}, (it) => count(it, 'tipped'))
  .opened((it, map) => void (map.name === 'cave' && count(it, 'opened')))
  .joined((it) => count(it, 'joined'))
  .left((it) => count(it, 'left'));

async function openFair() {
  const game = await simulate(world({ fair }, { ...OPTIONS, divisible: false }), { seed: 1, walking: true });
  const enter = async (name: string) => {
    const player = await game.player(name, 'eu');
    await player.position.enter();
    return player;
  };
  const [ann, bob] = [await enter('ann'), await enter('bob')];
  await game.pass('1 s');
  return { game, ann, bob };
}

test('.joined, .left and .opened wait for an unpaid row, and then run once', async () => {
  const { game, ann, bob } = await openFair();
  const cat = await game.player('cat', 'eu');
  await game.pass('1 s');
  await stopEconomy(game);
  const calls = [bob.fair.build({ gold: DEAR }), bob.fair.dig(), cat.position.enter()];
  ann.session.close();
  await game.pass('17 s');
  await game.heal();
  await Promise.all(calls);
  await game.pass('2 s');
  assert.deepEqual((await bob.fair.sights().orThrow()).toSorted(), [
    ...['joined 0', 'joined 0', 'joined 0'],
    ...['left 0', 'opened 0'],
  ]);
});

test('a stream of orders holds up no report that counts their table', async () => {
  const { game, ann, bob } = await openFair();
  const builds = [bob.fair.build({ gold: 0 })];
  let isAnswered = false;
  const tip = ann.fair.tip().then(() => (isAnswered = true));
  for (let round = 0; round < 100; round++) {
    builds.push(bob.fair.build({ gold: 0 }));
    await game.pass('10 ms');
  }
  assert.ok(isAnswered);
  await tip;
  assert.ok((await Promise.all(builds)).every(({ kind }) => kind === 'done'));
});
