import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { event, feature, holdings, removed, t, table, takes, world } from '../../../src/index.ts';
import { decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { RELEASE_GOODS, releaseGoods } from '../../../src/wire/economy/held-goods.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';
import { market } from '../../support/realm-market.ts';

const OPTIONS = { stock: [], newPlayers: { gold: 100 } };
const PER_REALM = { perRealm: true };

/** Players 1 and 4 live in Asia, 2 and 5 in America, and 3 and 6 in the hub. Each asks their number as the price. */
function opened(own: Loose = market, shards = 3) {
  const homes = new LinkedHomes(world({ market: own }, OPTIONS), shards);
  for (const player of [1, 2, 3, 4, 5, 6]) {
    homes.enter(player);
    homes.play(player, 'market.open', { price: player });
  }
  homes.pass(1_000);
  return { homes, hub: homes.hub, asia: homes.shards[1], america: homes.shards[2] };
}

function borrow(homes: LinkedHomes, players: readonly number[], forMs = 5_000) {
  homes.hub.serve('$homes.gather', { players, forMs });
  homes.settle();
}

const sellersIn = (log: WatchedLog, player: number) => log.query(player, 'market.sellers').value;

test('a list has the rows of lent and visiting residents, and none of borrowed players', () => {
  const { homes, hub, asia } = opened();
  homes.play(4, 'market.compare', { seller: 5 });
  borrow(homes, [1]);
  homes.ask(4, 'market.compare', { seller: 5 });
  assert.equal(asia.stateOf('$homes').away.size, 2);
  assert.deepEqual([...sellersIn(asia, 4), ...sellersIn(hub, 3)], [1, 4, 3, 6]);
  assert.equal(homes.play(3, 'market.open', { price: 3 }).value, 1);
  assert.equal(hub.query(1, 'market.sellers').detail, `${asia.number} realm 1`);
});

test('pages, ranks and counts equal those of a world that has only the realm, whichever slots are away', () => {
  const columns = {
    player: t.player.key,
    id: t.int(0, 3).key,
    kind: t.int(0, 1).index,
    points: t.int(0, 5).optional.index,
  };
  const rows = table(columns)
    .index({ board: ['kind', 'points'] })
    .ownedBy('player');
  const read = ({ rows }: Loose, { offset, max, descending }: Loose) => [
    rows.range('points', { offset, max, descending }),
    rows.range('points', { from: 1, below: 4, offset, max, descending }),
    rows.top('board', { where: { kind: 1 }, offset, max, descending }),
    rows.range('board', { around: { player: offset, id: 1, kind: 0, points: 2 }, max, descending }),
    rows.all({ player: offset, id: 1 }, max),
    rows.by('kind', 1),
    [rows.count, rows.countBy('kind', 0), rows.countBy('board', { kind: 1 })],
  ];
  const board = feature('linearizable', { rows })
    .commands({
      put: takes({ id: t.int, kind: t.int, points: t.int }, ({ rows, player }, row) =>
        rows.put({ ...row, player, points: row.points || null }),
      ),
    })
    .queries({ read: takes({ offset: t.int, max: t.int, descending: t.flag }, read) }, PER_REALM);
  const [homes, ...alone] = [2, 1, 1].map((logs) => new LinkedHomes(world({ board }, OPTIONS), logs)) as Loose;
  const [random, players] = [new Random('lists'), Array.from({ length: 12 }, (_, at) => at + 1)];
  for (const player of players) {
    const own = [0, 1, 2].map((id) => ({ id, kind: random.integer(0, 1), points: random.integer(0, 5) }));
    for (const each of [homes, alone[player % 2]]) {
      each.enter(player);
      for (const row of own) assert.equal(each.play(player, 'board.put', row).kind, 'done');
    }
  }
  for (let round = 0; round < 8; round++) {
    homes.pass(1_000);
    borrow(
      homes,
      players.filter(() => random.chance(round + 1, 8)),
      500,
    );
    for (let offset = 0; offset < 20; offset++) {
      const args = { offset, max: random.integer(0, 5), descending: random.chance(1, 2) };
      for (const at of [0, 1]) {
        const expected = alone[at].hub.query(2 + at, 'board.read', args).value;
        assert.deepEqual(homes.shards[at].query(2 + at, 'board.read', args).value, expected ?? 'an answer');
      }
    }
  }
});

test('a realm lists, bids and sells while a cut strands one of its slots in the hub', () => {
  const { homes, hub, asia } = opened();
  homes.enter(7);
  homes.pass(1_000);
  borrow(homes, [1]);
  homes.stopped.add(hub);
  const stranded = homes.ask(4, 'market.priceOf', { seller: 1 });
  homes.pass(120_000);
  assert.equal(stranded().reason, 'too-many-outstanding');
  assert.equal(homes.play(7, 'market.open', { price: 7 }).value, 3);
  homes.play(7, 'market.bid', { seller: 4 });
  homes.play(4, 'market.close');
  homes.play(4, 'market.poke', { player: 7 });
  assert.deepEqual([homes.goodsOf(4).gold, homes.goodsOf(7).gold], [104, 96]);
  assert.deepEqual(asia.query(4, 'market.notes').value, ['', 'poked 2']);
  for (const price of [3, 1, 2]) assert.equal(homes.play(4, 'market.announce', { price }).kind, 'done');
  homes.stopped.clear();
  homes.pass(1_000);
  assert.deepEqual(hub.query(3, 'market.news').value, [3, 1, 2]);
  assert.deepEqual(homes.faults, []);
  assert.ok(asia.replaysAlike());
});

test('a read by key waits at home for a lent slot, and so does a timer', () => {
  const { homes, asia } = opened();
  homes.play(5, 'market.close');
  homes.play(6, 'market.close');
  homes.play(1, 'market.check');
  borrow(homes, [1]);
  const price = homes.ask(4, 'market.priceOf', { seller: 1 });
  homes.pass(4_000);
  assert.equal(price(), undefined);
  assert.equal(asia.query(1, 'market.mine').reason, 'lives-elsewhere');
  homes.pass(1_500);
  assert.equal(price().value, 1);
  assert.equal(asia.query(1, 'market.mine').value.note, 'checked 2');
  assert.deepEqual(homes.faults, []);
});

test("work that reaches another log sees its player's realm, also right after a move", () => {
  const { homes, hub, asia, america } = opened();
  borrow(homes, [4], 500);
  hub.serve('shards.move', { from: 4, upTo: 4, to: america.number });
  homes.settle();
  const isNeighbour = homes.ask(4, 'market.isNeighbour', { other: 2 }, asia);
  homes.ask(3, 'market.pokeFromHub', { player: 4 });
  homes.pass(30_000);
  assert.equal(isNeighbour().value, true);
  assert.equal(homes.play(4, 'market.isNeighbour', { other: 2 }, asia).value, true);
  assert.equal(america.query(4, 'market.mine').value.note, 'poked 3');
  assert.deepEqual(sellersIn(asia, 1), [1]);
  assert.deepEqual(homes.faults, []);
});

test('an event that has waited long for a lent slot follows its player to another realm', () => {
  const { homes, hub, america } = opened();
  borrow(homes, [1], 40_000);
  homes.play(4, 'market.poke', { player: 1 });
  homes.pass(30_000);
  hub.serve('shards.move', { from: 1, upTo: 1, to: america.number });
  homes.pass(15_000);
  assert.equal(america.query(1, 'market.mine').value.note, 'poked 3');
});

test('after a cut, an event that needs a slot in the hub keeps it from no earlier event in its realm', () => {
  const target = { player: t.player };
  const parts = feature('linearizable', {
    holdings,
    paid: table({ player: t.player.key, times: t.counter }).ownedBy('player'),
    news: table({ id: t.id }),
    local: event(target),
    shared: event(target),
  });
  const pay = ({ paid }: Loose, { player }: Loose) => void paid.add(player, { times: 1 });
  const post = parts
    .commands({ local: takes(target, ({ send }, to) => send('local', to)) })
    .commands({ shared: takes(target, ({ send }, to) => send('shared', to)) })
    .on(parts, 'local', pay, { owner: 'player', ...PER_REALM })
    .on(parts, 'shared', (call, to) => void (call.news.insert({}) && pay(call, to)), { owner: 'player' })
    .queries({ times: ({ paid, player }) => paid.get(player)?.times ?? 0 });
  const homes = new LinkedHomes(world({ post }, OPTIONS));
  for (const player of [1, 3]) homes.enter(player);
  homes.pass(3_000);
  homes.stopped.add(homes.shards[1]);
  for (const call of ['shared', 'local', 'shared']) homes.play(3, `post.${call}`, { player: 1 });
  homes.pass(15_000);
  homes.stopped.clear();
  homes.pass(30_000);
  assert.equal(homes.shards[1].query(1, 'post.times').value, 3);
});

test('.changed runs in the realm of its player, once that realm knows of the ban', () => {
  const { homes, hub, asia } = opened();
  const times = { atMs: 1, untilMs: null, forgottenAtMs: null };
  const ban = { list: [{ kind: 'ban', player: 1, session: 0, call: '', reason: '', change: 1, ...times }] };
  hub.serve('sanctions.learn', ban);
  homes.pass(3_000);
  assert.deepEqual(asia.query(4, 'market.notes').value, ['', '']);
  asia.serve('sanctions.learn', ban);
  homes.pass(1_500);
  assert.deepEqual(asia.query(4, 'market.notes').value, ['banned 2', '']);
});

test('a rule with perRealm refuses a player of another realm, even a borrowed one, but any other rule reaches them', () => {
  const { homes } = opened();
  borrow(homes, [2]);
  const reasons = [1, 3].map((player) => homes.play(player, 'market.priceOf', { seller: 2 }).reason);
  assert.deepEqual([reasons, homes.faults], [['other-realm', 'other-realm'], []]);
  homes.play(1, 'market.bid', { seller: 2 });
  homes.pass(6_000);
  homes.play(2, 'market.close');
  assert.deepEqual([homes.goodsOf(1).gold, homes.goodsOf(2).gold], [98, 102]);
});

test('a shared table, a list by age and a list without perRealm fail alike in one log, a home and the hub', () => {
  const hiding = ({ news }: Loose) => {
    try {
      return news.count;
    } catch {
      return 0;
    }
  };
  const wrong = market
    .commands({ shared: hiding, aged: ({ lots }) => lots.newest(1) }, PER_REALM)
    .commands({ unmarked: ({ lots }) => lots.rank('board', { seller: 1, note: '', price: 1 } as Loose) });
  const advice = {
    shared: /can't use market.news, which all realms share/,
    aged: /use range/,
    unmarked: /perRealm: true/,
  };
  for (const { homes } of [opened(wrong, 1), opened(wrong)])
    for (const [call, text] of Object.entries(advice))
      for (const player of [1, 3]) {
        assert.equal(homes.play(player, `market.${call}`).reason, 'faulty-call');
        assert.match(String(homes.faults.pop()?.cause), text);
      }
});

test('world() refuses perRealm for a rule that has no realm', () => {
  const base = feature('linearizable', { rows: table({ id: t.id, at: t.time }), sent: event({ id: t.int }) });
  const idle = () => {};
  for (const [wrong, advice] of [
    [base.at('rows.at', idle, PER_REALM), /add .ownedBy/],
    [base.on(base, 'sent', idle, PER_REALM), /name its player/],
    [base.commandsBy('operator', { idle }, PER_REALM), /no player calls idle/],
    [base.left(idle).left(idle, PER_REALM), /give the option to each/],
    [feature('regional', {}).commands({ idle }, PER_REALM), /leave it out/],
  ] as Loose[])
    assert.throws(() => world({ wrong }, OPTIONS), advice);
});

test("a publish can't list rows that are still on their way home", () => {
  const lots = table({ seller: t.player.key, price: t.int });
  const selling = (lots: Loose): Loose =>
    feature('linearizable', { lots }).commands({
      open: takes({ price: t.int }, ({ lots, player }: Loose, { price }) => lots.put({ seller: player, price })),
    });
  const { homes, asia } = opened(selling(lots));
  const owned = selling(lots.ownedBy('seller'));
  const listing = world({ market: owned.queries({ count: ({ lots }: Loose) => lots.count }, PER_REALM) }, OPTIONS);
  assert.match(homes.publish(listing, 'b') ?? '', /Publish .ownedBy first/);
  assert.equal(homes.publish(world({ market: owned }, OPTIONS), 'c'), undefined);
  homes.pass(2_000);
  assert.equal(homes.publish(listing, 'b'), undefined);
  assert.equal(asia.stateOf('market').reading.lots.get(4).price, 4);
});

test('records of held goods move into the slots with level 4, and return to the hub before their feature can go', () => {
  const goods = holdings.with({
    kinds: [
      { kind: 'ore', stack: 99 },
      { kind: 'wood', stack: 99 },
    ],
  });
  const vault = (rows: Loose) =>
    feature('linearizable', { goods, rows }).commands({
      open: takes({ price: t.int }, ({ goods, player }: Loose, { price }) => {
        const kind = price % 2 === 0 ? 'ore' : 'wood';
        goods.give(player, kind, { count: 2 });
        goods.hold(player, { gold: 10, stacks: { [kind]: 2 } });
      }),
      free: ({ goods, player }: Loose) => goods.free(player, { gold: 1, stacks: { ore: 1 } }),
    });
  const owning = { vault: vault(table({ player: t.player.key }).ownedBy('player')) };
  const homes = new LinkedHomes(world(owning, OPTIONS));
  for (const player of [1, 2]) homes.enter(player);
  for (const player of [1, 2]) homes.play(player, 'vault.open', { price: player });
  assert.equal(homes.publish(world(owning, OPTIONS), 'b'), undefined);
  homes.pass(2_000);
  const { index } = homes.hub;
  assert.equal(homes.play(2, 'vault.free').kind, 'done');
  assert.equal(homes.hub.index, index);

  const other = world({ other: feature('linearizable', { goods }) }, OPTIONS);
  assert.equal(homes.publish(world({ vault: vault(removed) }, OPTIONS), 'c'), undefined);
  assert.match(homes.publish(other, 'd') ?? '', /publish again later/);
  homes.pass(2_000);
  assert.equal(homes.publish(other, 'd'), undefined);
  borrow(homes, [1, 2]);
  const released = homes.hub.apply(
    serviceCommand({ name: RELEASE_GOODS, shape: releaseGoods }, { feature: 'vault', force: null }),
  );
  assert.equal(decodeReply(released).kind, 'done');
  for (const { gold, stacks } of [1, 2].map((player) => homes.goodsOf(player)))
    assert.deepEqual([gold, stacks[0].count, stacks[0].locked], [100, 2, 0]);
  assert.deepEqual(homes.faults, []);
});

test('only its owner leads to an item that a home may free, so the hub never shows its old properties', () => {
  const goods = holdings.with({ kinds: [{ kind: 'axe' }], props: { edge: t.int(0, 9) } });
  const forge = feature('linearizable', { goods, rows: table({ player: t.player.key }).ownedBy('player') })
    .commands({
      open: takes({ price: t.int }, ({ goods, player }: Loose) => {
        goods.hold(player, { items: [goods.make(player, 'axe', { edge: 1 })] });
      }),
      hone: takes({ id: t.int }, ({ goods, player }: Loose, { id }) => {
        goods.free(player, { items: [id] });
        goods.setProps(id, { edge: 2 }, player);
        goods.hold(player, { items: [id] });
      }),
    })
    .queries({
      edge: takes({ id: t.int }, ({ goods }, { id }) => goods.kindsOf([id])[0]?.props.edge),
      own: takes({ id: t.int }, ({ goods, player }, { id }) => goods.kindsOf([id], player)[0]?.props.edge),
    });
  const { homes, hub, asia } = opened(forge);
  const [{ id }] = homes.goodsOf(1).items;
  borrow(homes, [1], 100);
  homes.pass(1_000);
  assert.equal(homes.play(1, 'market.hone', { id }).kind, 'done');
  assert.equal(asia.query(1, 'market.own', { id }).value, 2);
  assert.partialDeepStrictEqual(hub.query(3, 'market.edge', { id }), { reason: 'across-shards' });
});

test('a timer that was due during a loan runs before the calls that have waited for its row', () => {
  const { homes } = opened(market.commands({ note: ({ lots, player }) => lots.get(player)?.note }, PER_REALM));
  homes.play(1, 'market.check');
  borrow(homes, [1], 3_000);
  homes.pass(2_000);
  const answer = homes.ask(1, 'market.note');
  homes.pass(2_000);
  assert.equal(answer()?.value, 'checked 2');
});

test("a timer that was due during a loan runs at once if its player moves into the hub's realm", () => {
  const { homes, hub } = opened();
  homes.play(1, 'market.check');
  borrow(homes, [1]);
  homes.pass(2_000);
  hub.serve('shards.move', { from: 1, upTo: 1, to: hub.number });
  homes.pass(1_000);
  assert.equal(hub.query(1, 'market.mine').value.note, 'checked 3');
});
