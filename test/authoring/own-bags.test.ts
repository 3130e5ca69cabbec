// A bag that belongs to one player takes their untradeable goods, and passes them to nobody else.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, world } from 'bluemarble';
import { BOUND_SESSIONS, serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import type { BagOptions } from '../../src/wire/economy/bags.ts';
import { FIND_PERSONAL, findPersonal } from '../../src/wire/personal.ts';
import { LinkedHomes, type Loose } from '../support/linked-homes.ts';

const goods = holdings.with({
  kinds: [{ kind: 'medal' }, { kind: 'token', stack: 9 }],
  untradeable: ['medal', 'token'],
});
const OWN = { owner: 'player', ifOwnerGone: 'keep' } as const;
const OPTIONS = { stock: [], newPlayers: { gold: 10, items: ['medal', 'token'] } };

/** A test sets the rule that `bank.run` runs next. */
let probed: (context: Loose) => unknown;
function bankWorld(options: BagOptions | undefined) {
  const bank = feature('linearizable', {
    goods,
    vaults: table({ id: t.int.key, player: t.player, friend: t.player.optional, bag: goods.bag(4, options) }),
    chests: table({ id: t.int.key, bag: goods.bag(4) }),
  }).commands({ run: (context) => probed(context) ?? null });
  return world({ bank }, OPTIONS);
}

/** Players 1 and 2 have the medal and the vault of their number. Player 1 also has vault 3. */
function opened(shards = 1, file = bankWorld(OWN)) {
  const homes = new LinkedHomes(file, shards);
  for (const player of [1, 2]) homes.enter(player);
  const run = (rule: typeof probed, player = 1): Loose => {
    probed = rule;
    const answer = homes.play(player, 'bank.run');
    return answer.kind === 'done' ? (answer.value ?? 'done') : answer.reason;
  };
  const [mine, theirs, second] = [1, 2, 1].map((player, at) => run((c) => c.vaults.put({ id: at + 1, player }).bag));
  const move = (...words: unknown[]) => run((c) => c.goods.try.move(...words));
  return { homes, run, move, mine, theirs, second, chest: run((c) => c.chests.put({ id: 1 }).bag) };
}

for (const shards of [1, 3]) {
  test(`untradeable goods move between a player and their own bags, and nowhere else, in ${shards} logs`, () => {
    const { homes, run, move, mine, theirs, second, chest } = opened(shards);
    assert.deepEqual([move(1, theirs, { items: [1] }), move(1, mine, 'all')], ['untradeable', 'done']);
    for (const to of [2, theirs, chest])
      for (const stake of [{ items: [1] }, { stacks: { token: 1 } }])
        assert.equal(move(mine, to, stake), 'untradeable');
    assert.deepEqual([move(mine, 2, 'all'), homes.goodsOf(2).gold], ['done', 20]);
    assert.deepEqual([move(mine, second, 'all'), move(second, 1, 'all')], ['done', 'done']);
    assert.partialDeepStrictEqual(
      run((c) => c.goods.of(1)),
      { items: [{ id: 1 }], stacks: { token: 1 } },
    );
    assert.deepEqual(homes.faults, []);
  });
}

test('no write gives a bag another player', () => {
  const { homes, run } = opened();
  assert.equal(
    run((c) => c.vaults.update(1, { player: 2 })),
    'faulty-call',
  );
  assert.equal(
    run((c) => c.vaults.put({ id: 1, player: 2 })),
    'faulty-call',
  );
  assert.match(String(homes.faults[0]?.cause), /vaults.player owns the row's bag, and can't change/);
  assert.equal(
    run((c) => c.vaults.update(1, { friend: 2 }).friend),
    2,
  );
});

test('a guest uses their own bag, and nobody takes their goods from it', () => {
  const { homes, run, mine, chest } = opened();
  const { hub } = homes;
  const asGuest = (...words: unknown[]): Loose => {
    probed = (c) => c.goods.try.move(...words) ?? 'done';
    return hub.answer('bank.run', hub.apply(hub.command(1, 'bank.run', null, { session: BOUND_SESSIONS + 5_000 })));
  };
  assert.deepEqual([asGuest(1, mine, 'all').value, asGuest(mine, 1, { gold: 1 }).value], ['done', 'done']);
  for (const to of [2, chest]) assert.equal(asGuest(mine, to, { gold: 1 }).value, 'may-not-give');
  assert.equal(
    run((c) => c.goods.try.move(mine, 2, 'all'), 2),
    'may-not-give',
  );
});

test("an export has the goods in the player's own bags", () => {
  const { homes, run, move, mine } = opened();
  move(1, mine, 'all');
  run((c) => c.vaults.update(1, { friend: 2 }));
  const [{ machine, index, timeMs }, call] = [homes.hub, { name: FIND_PERSONAL, shape: findPersonal }];
  const bagsOf = (player: number) =>
    serviceValue(call, machine.query(serviceQuery(call, { player, from: null }), index, timeMs))?.rows.filter(
      ({ of }) => of === 'bags',
    );
  assert.partialDeepStrictEqual(bagsOf(1), [{ row: { gold: 10, items: [{ kind: 'medal' }], stacks: { token: 1 } } }]);
  assert.deepEqual(bagsOf(2), []);
});

test('an older vault gets its player at its next write, and keeps them when the option goes', () => {
  const { homes, run, move, mine } = opened(1, bankWorld(undefined));
  assert.deepEqual([move(1, mine, { gold: 4 }), move(1, mine, { items: [1] })], ['done', 'untradeable']);
  assert.equal(homes.publish(bankWorld(OWN), 'own'), undefined);
  assert.equal(
    run((c) => c.goods.move(1, c.vaults.put(c.vaults.get(1)).bag, { items: [1] })),
    'done',
  );
  assert.equal(homes.publish(bankWorld(undefined), 'back'), undefined);
  homes.hub.restart();
  assert.equal(
    run((c) => c.goods.try.move(c.vaults.get(1).bag, 2, { items: [1] })),
    'untradeable',
  );
  assert.equal(
    run((c) => c.goods.move(c.vaults.get(1).bag, 1, 'all') ?? c.goods.of(1).gold),
    10,
  );
});

test('a publish removes a feature only once its bags are empty', () => {
  const { homes, move, chest } = opened();
  const without = world({ other: feature('linearizable', { goods }) }, OPTIONS);
  move(1, chest, { gold: 1 });
  assert.match(homes.publish(without, 'less') ?? '', /lacks "bank", so nobody could reach .* of bank.chests/);
  move(chest, 1, 'all');
  assert.equal(homes.publish(without, 'less again'), undefined);
});

test('a wrong option gets a sentence', () => {
  for (const owner of ['id', 'friend', 'nobody', 'toString'])
    assert.throws(() => bankWorld({ owner }), /name a t.player column/);
  assert.throws(() => bankWorld({ heir: 'player' }), /remove the option heir/);
  for (const options of ['player', { of: 'player' }])
    assert.throws(() => bankWorld(options as never), /only the options/);
});
