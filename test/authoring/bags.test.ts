// Rows own goods, in the bare state machines of one log and of three shards.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Bag, feature, holdings, removed, t, table, takes, world } from 'bluemarble';
import { follow } from '../../src/host/staff/undo/follow.ts';
import { lossOf } from '../../src/host/staff/undo/shown-plan.ts';
import { BOUND_SESSIONS, serviceCommand, serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { bagNumber } from '../../src/wire/economy/bags.ts';
import { EDIT_ROWS, editRows, FIND_PERSONAL, findPersonal } from '../../src/wire/personal.ts';
import { bank, bankOptions, goods, vaultColumns } from '../support/bank-world.ts';
import { linesOf, totalsOf } from '../support/home-books.ts';
import { LinkedHomes, type Loose } from '../support/linked-homes.ts';

/** A test sets the rule that `probe.run` runs next. */
let probed: (context: Loose) => unknown;
const probe = feature('linearizable', { goods, bank, sacks: table({ id: t.int.key, bag: goods.bag(2) }) }).commands({
  run: (context) => probed(context) ?? null,
});
const game = world({ bank, probe }, bankOptions);
const NONE = { gold: 0, items: [], stacks: [], stone: 0 };
const stone = (count: number) => [{ kind: 'stone', count }];

/** Each of three players starts with the sword of their own number. */
function opened(shards = 1, isOlder = false) {
  const homes = new LinkedHomes(game, shards, { isOlder });
  for (const player of isOlder ? [] : [1, 2, 3]) homes.enter(player);
  const play = (player: number, call: string, args: object | null = null): Loose => {
    const answer = homes.play(player, call, args && { ...NONE, ...args }, homes.routes.get(player) ?? homes.hub);
    return answer.kind === 'done' ? (answer.value ?? 'done') : answer.reason;
  };
  const run = (rule: typeof probed) => ((probed = rule), play(1, 'probe.run'));
  const look = (id: number) => homes.hub.query(1, 'bank.look', { id }).value;
  const filled = () => homes.hub.query(0, 'holdings.bags', { after: 0 }).value;
  return { homes, play, run, look, filled, bag: play(1, 'bank.build').bag as Bag };
}

for (const shards of [1, 3]) {
  test(`goods pass through a bag with their IDs and properties, and survive a restart, in ${shards} logs`, () => {
    const { homes, play, run, look, filled, bag } = opened(shards);
    play(1, 'bank.dig');
    assert.equal(play(1, 'bank.store', { id: 1, gold: 30, items: [1], stone: 51 }), 'not-enough-items');
    assert.deepEqual(filled(), []);
    assert.equal(play(1, 'bank.store', { id: 1, gold: 30, items: [1], stone: 50 }), 'done');
    assert.equal(
      run((c) => c.goods.try.setProps(2, { edge: 7 }, bag)),
      'no-such-item',
    );
    run((c) => c.goods.setProps(1, { edge: 7 }, bag));
    for (const log of homes.shards) log.restart();
    assert.partialDeepStrictEqual(look(1), { gold: 30, items: [{ id: 1 }], stacks: { stone: 50 } });
    assert.deepEqual(filled(), [{ bag: bagNumber(bag), gold: 30, used: 2 }]);
    const totals = shards > 1 ? totalsOf(homes) : homes.hub.query(0, 'holdings.audit').value;
    assert.partialDeepStrictEqual(totals, { players: 3, goldMinted: 300, goldHeld: 300, itemsHeld: 3 });
    assert.equal(play(2, 'bank.raze', { id: 1 }), 'bag-not-empty');
    assert.equal(play(2, 'bank.loot', { id: 1 }), 'done');
    assert.partialDeepStrictEqual(homes.goodsOf(2), { gold: 130, items: [{ id: 1, props: { edge: 7 } }] });
    assert.deepEqual([filled(), homes.faults], [[], []]);
  });

  test(`death takes equipment, offers, letters and lots, but nothing untradeable, in ${shards} logs`, () => {
    const { homes, play, look } = opened(shards);
    play(1, 'bank.wield', { item: 1 });
    play(1, 'bank.win', { kind: 'medal' });
    play(1, 'bank.dig');
    const { offer } = play(1, 'trade.offer', { to: 2, give: { ...NONE, gold: 10 }, want: NONE });
    const { letter } = play(1, 'mail.send', { to: 2, text: 'Keep it.', gold: 20 });
    const [sold, unsold] = [5, 7].map((n) => play(1, 'auctions.open', { stacks: stone(n), gold: 1, forMs: 60_000 }));
    play(3, 'auctions.bid', { lot: sold.lot, gold: 2 });
    assert.equal(play(1, 'bank.die', { isAll: false }), 'dropped');
    assert.partialDeepStrictEqual(look(2), { gold: 70, items: [{ id: 1, slot: null }], stacks: { stone: 38 } });
    assert.equal(play(1, 'bank.die', { isAll: true }), 'dropped');
    assert.equal(play(2, 'trade.accept', { offer }), 'no-such-offer');
    assert.deepEqual(look(3), { gold: 30, items: [], stacks: { stone: 12 } });
    assert.equal(play(2, 'mail.take', { letter }), 'no-such-letter');
    assert.equal(play(3, 'auctions.bid', { lot: unsold.lot, gold: 2 }), 'no-such-lot');
    const kept = { gold: 0, goldLocked: 0, items: [{ kind: 'medal' }], stacks: [] };
    assert.partialDeepStrictEqual(homes.goodsOf(1), kept);
    assert.deepEqual(homes.faults, []);
    assert.ok(homes.hub.replaysAlike());
  });

  test(`death ends offers from the oldest to the newest, in ${shards} logs`, () => {
    const { homes, play } = opened(shards);
    homes.enter(4, homes.hub);
    const offers = [1, 4, 1, 4].map((to) => {
      homes.pass(1_000);
      return play(2, 'trade.offer', { to, give: { ...NONE, gold: 1 }, want: NONE });
    });
    homes.pushes = [];
    play(2, 'bank.die', { isAll: true });
    const ended = new Set(homes.pushes.flatMap(({ value }: Loose) => value?.offer ?? []));
    assert.deepEqual(
      [...ended],
      offers.map(({ offer }) => offer),
    );
  });

  test(`a bag's number is no player, in ${shards} logs`, () => {
    const { play, run, look, bag } = opened(shards);
    const to = bagNumber(bag);
    play(1, 'bank.store', { id: 1, gold: 30, items: [1] });
    assert.equal(play(2, 'trade.give', { to, gold: 1 }), 'no-such-player');
    assert.equal(play(2, 'mail.send', { to, text: 'Hi.', gold: 1 }), 'no-such-player');
    const tried = run(({ goods: { try: all } }) => [
      all.move(to, 1, 'all'),
      all.take(to, 'all'),
      all.pay(to, 1, 1),
      all.give(to, 'sword'),
    ]);
    assert.deepEqual(tried, Array(4).fill('not-open'));
    assert.equal(
      run((c) => c.goods.of(to) ?? c.goods.item(to, 1) ?? c.goods.has(to)),
      false,
    );
    assert.equal(look(1).gold, 30);
  });
}

test('a refused move ends no offer, letter or lot, and only `try` lets the rule go on', () => {
  const { homes, play, run, look, bag } = opened();
  for (let time = 0; time < 4; time++) play(1, 'bank.dig');
  const { offer } = play(1, 'trade.offer', { to: 2, give: { ...NONE, items: [1] }, want: NONE });
  const { letter } = play(1, 'mail.send', { to: 2, text: 'Keep it.', gold: 20 });
  const { lot } = play(1, 'auctions.open', { stacks: stone(1), gold: 1, forMs: 60_000 });
  homes.pushes = [];
  assert.equal(
    run((c) => {
      const full = c.bank.vaults.insert({ builder: 1 }).bag;
      return c.goods.give(full, 'stone', { count: 200 }) ?? c.goods.try.move(1, full, 'all');
    }),
    'bag-full',
  );
  assert.deepEqual([look(2), homes.pushes], [{ gold: 0, items: [], stacks: { stone: 200 } }, []]);
  assert.deepEqual(play(2, 'trade.accept', { offer }), { gold: 100 });
  assert.equal(play(2, 'mail.take', { letter }).gold, 20);
  assert.equal(play(1, 'auctions.cancel', { lot }), 'done');
  assert.deepEqual(
    run((c) => [4, 5].map((count) => c.goods.fits(bag, 'sword', { count }))),
    [true, false],
  );
  assert.equal(
    run((c) => [c.goods.give(bag, 'sword', { count: 5 }), c.goods.try.give(bag, 'sword')]),
    'faulty-call',
  );
});

test('a row keeps its bag, and each new row of each feature gets another', () => {
  const { run, bag } = opened();
  const first = run((c) => c.sacks.put({ id: 1, bag }).bag);
  assert.equal(
    run((c) => c.goods.give(first, 'medal') ?? c.sacks.put({ id: 1 }).bag),
    first,
  );
  assert.equal(
    run((c) => c.sacks.update(1, { bag })),
    'faulty-call',
  );
  assert.equal(
    run((c) => [c.sacks.delete(1), c.sacks.insert({ id: 1 })]),
    'bag-not-empty',
  );
  assert.equal(
    run((c) => [c.bank.vaults.delete(1), c.goods.move(first, bag, 'all')]),
    'bag-not-empty',
  );
  run((c) => c.goods.take(first, 'all') ?? c.sacks.delete(1));
  const later = run((c) => [c.sacks.insert({ id: 1 }).bag, c.bank.vaults.insert({ builder: 1 }).bag]);
  assert.equal(new Set([bag, first, ...later].map(bagNumber)).size, 4);
});

test('a log that goes back to an older state repeats no number', () => {
  const { homes, play } = opened();
  const older = homes.hub.machine.snapshot();
  const lost = play(1, 'bank.build');
  homes.hub.restore(older);
  homes.wait(1_000);
  const next = play(1, 'bank.build');
  assert.deepEqual([next.id === lost.id, next.bag === lost.bag], [true, false]);
});

test('untradeable goods reach no other player and no bag, but can be looted and spent', () => {
  const { play, run, bag } = opened();
  run((c) => c.goods.give(bag, 'medal') ?? c.goods.give(bag, 'honour') ?? c.goods.move(bag, 1, 'all'));
  for (const named of [{ items: [4] }, { stacks: [{ kind: 'honour', count: 1 }] }]) {
    const stake = { gold: 0, items: [], stacks: [], ...named };
    const { offer } = play(2, 'trade.offer', { to: 1, give: { ...NONE, gold: 1 }, want: { ...NONE, ...stake } });
    const answers = [
      play(1, 'trade.give', { to: 2, ...stake }),
      play(1, 'trade.offer', { to: 2, give: stake, want: NONE }),
      play(1, 'trade.accept', { offer, ...stake }),
      play(1, 'mail.send', { to: 2, text: 'Hi.', ...stake }),
      play(1, 'auctions.open', { ...stake, gold: 1, forMs: 60_000 }),
      run((c) => c.goods.try.move(1, bag, stake)),
      run((c) => c.goods.hold(1, stake) ?? c.goods.try.pass(1, 2, stake)),
    ];
    assert.deepEqual(answers, Array(7).fill('untradeable'));
    assert.equal(
      run((c) => c.goods.free(1, stake) ?? c.goods.take(1, stake)),
      'done',
    );
  }
  assert.throws(() => holdings.with({ kinds: [], untradeable: ['gold'] }), /can't make "gold" untradeable/);
});

test("a guest takes from a bag, but neither their own command nor another's puts their goods into one", () => {
  const { homes, play, run, bag } = opened();
  const { hub } = homes;
  const asGuest = (call: string, number: number): Loose => {
    const head = { session: BOUND_SESSIONS + 5_000, number };
    return hub.answer(call, hub.apply(hub.command(2, call, hub.argsOf(call, { ...NONE, id: 1, gold: 5 }), head)));
  };
  play(1, 'bank.store', { id: 1, gold: 5 });
  assert.equal(asGuest('bank.fetch', 1).kind, 'done');
  assert.equal(asGuest('bank.store', 2).reason, 'may-not-give');
  assert.equal(
    run((c) => c.goods.try.move(2, bag, 'all')),
    'may-not-give',
  );
});

test('a publish keeps each bag with goods, and makes no bag of a text', () => {
  const { homes, play, filled } = opened();
  let codes = 0;
  const publish = (vaults: Loose) => {
    const next = feature('linearizable', { goods, vaults }).commands({ build: (c: Loose) => c.vaults.update(1, {}) });
    return homes.publish(world({ bank: next }, bankOptions), `code ${++codes}`) ?? 'published';
  };
  const withColumns = (more: object) => publish(table({ ...vaultColumns, ...more }));
  play(1, 'bank.store', { id: 1, gold: 30 });
  for (const answer of [publish(removed), withColumns({}), withColumns({ bag: t.text(40) })])
    assert.match(answer, /bank\.vaults\.bag is gone, and goods in bag:\d+:4 would lose their row/);
  assert.match(withColumns({ bag: goods.bag(4), name: goods.bag(4) }), /existing rows have none/);
  assert.equal(withColumns({ box: goods.bag(9).was('bag'), lid: goods.bag(2).optional }), 'published');
  const { box, lid } = play(1, 'bank.build');
  assert.deepEqual([bagNumber(box), bagNumber(lid) > bagNumber(box)], [filled()[0].bag, true]);
  assert.equal(homes.hub.serve('holdings.move', { ...NONE, bag: bagNumber(box), player: 2, gold: 30 }).kind, 'done');
  assert.equal(withColumns({}), 'published');
});

test('an export has the row, an erasure keeps its goods, and staff recover them once the row is gone', () => {
  const { homes, play, look, bag } = opened();
  const { hub } = homes;
  const edit = (more: Loose) =>
    hub.apply(serviceCommand({ name: EDIT_ROWS, shape: editRows }, [{ of: 'bank.vaults', key: 1, ...more }]));
  play(1, 'bank.store', { id: 1, items: [1] });
  const search: Loose = { name: FIND_PERSONAL, shape: findPersonal };
  const asked = serviceQuery(search, findPersonal.args.parse({ player: 1, from: null }, 'args'));
  const { rows }: Loose = serviceValue(search, hub.machine.query(asked, hub.index, hub.timeMs));
  const { row, erased } = rows.find(({ of }: Loose) => of === 'bank.vaults');
  assert.deepEqual([row.bag, erased.set], [bag, { name: '-' }]);
  edit(erased);
  assert.equal(look(1).items.length, 1);
  edit({ was: {}, set: null });
  assert.equal(play(1, 'bank.loot', { id: 1 }), 'gone');
  hub.serve('holdings.move', { ...NONE, bag: bagNumber(bag), player: 2, items: [1] });
  assert.partialDeepStrictEqual(homes.goodsOf(2).items, [{ id: 2 }, { id: 1 }]);
});

test('a world refuses a bag that it could not keep safe, and no caller can name one', () => {
  const columns = { id: t.player.key, level: t.int, bag: goods.bag(1) };
  const made = (parts: Loose) => () => world({ a: feature('linearizable', parts) }, { stock: [] });
  assert.throws(made({ rows: table(columns) }), /needs the result of holdings\.with/);
  assert.throws(made({ goods, rows: table(columns).ownedBy('id') }), /remove \.ownedBy/);
  assert.throws(() => goods.bag(0), /1 to 1000 places/);
  const thief = feature('linearizable', { goods, rows: table(columns) }).commands({
    name: takes({ bag: goods.bag(1) }, (c, { bag }) => {
      // @ts-expect-error -- a rule can't write a bag
      c.rows.update(1, { bag });
      // @ts-expect-error -- a bag is no player
      c.goods.spend(bag, 1);
    }),
  });
  const command = world({ thief }, bankOptions).find(({ name }) => name === 'thief')?.commands['name'];
  assert.throws(() => command?.args.parse({ bag: 'bag:4514095720392704:1' }, 'args'), /no caller may name/);
});

test('shards without homes refuse to fill a bag', () => {
  const { homes, run, bag } = opened(3, true);
  homes.hub.serve('shards.settle', { player: 2, among: [homes.shards[1].number] });
  assert.equal(
    run((c) => c.goods.give(bag, 'sword')),
    'faulty-call',
  );
  assert.match(String(homes.faults[0]?.cause), /need shards with homes/);
});

test('undo finds all stone that passed a shared vault, and spares the player who fetched their own', async () => {
  const { homes, play, bag } = opened(3);
  play(2, 'bank.dig');
  play(2, 'bank.store', { id: 1, stone: 50 });
  homes.pass(2_000);
  const cause = { call: 'bank.dig', fromMs: homes.hub.timeMs - 500, toMs: Infinity, rightful: 0 };
  for (let time = 0; time < 3; time++) play(1, 'bank.dig');
  play(1, 'bank.store', { id: 1, stone: 150 });
  for (const [player = 0, count] of [
    [1, 30],
    [2, 20],
    [3, 119],
  ])
    play(player, 'bank.fetch', { id: 1, stone: count });
  const logs = homes.shards.map((log) => {
    const pages = [linesOf(log)];
    return [log.here.name, async () => pages.pop()] as const;
  });
  const losses = (await follow(new Map(logs), cause)).suspects.map(lossOf);
  assert.deepEqual(
    losses.map(({ player, verdict, stacks }) => [player, verdict, stacks]),
    [
      [1, 'guilty', stone(30)],
      [3, 'perhaps', stone(119)],
      [bagNumber(bag), 'guilty', stone(1)],
    ],
  );
  assert.match(losses[1]?.evidence ?? '', /\(by player 1\)/);
});
