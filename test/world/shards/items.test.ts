// A studio's world with a catalogue runs on three shards. Players are spread over them as they register.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { auctions, mail } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { olderShards } from '../../support/older-shards.ts';

const goods = holdings.with({
  kinds: [
    { kind: 'axe', slot: 'weapon' },
    { kind: 'flask', stack: 5 },
  ],
  props: { bonus: t.int(0, 9), wear: t.int },
  currencies: ['gems'],
  bag: 4,
});
const unless = (refused: string | undefined) => (refused === undefined ? null : reject(refused));
const one = { item: t.int };
const withItem = { spends: ({ item }: { item: number }) => ({ items: [item] }) };

const smith = feature('linearizable', { goods })
  .commands({
    give: takes(
      { kind: t.text(32), count: t.int },
      (state, { kind, count }) => unless(state.goods.give(state.player, kind, { count })),
      { spends: () => ({}) },
    ),
    forge: takes({}, (state) => state.goods.make(state.player, 'axe', { bonus: 2 }), { spends: () => ({}) }),
    equip: takes(one, (state, { item }) => unless(state.goods.equip(state.player, item)), withItem),
  })
  .queries({ weapon: (state) => state.goods.equipped(state.player).weapon?.id ?? 0 })
  .requests({
    sharpen: takes(
      one,
      ({ goods: held, player }, { item }) =>
        unless(held.take(player, { stacks: { gems: 3 } }) ?? held.setProps(item, { bonus: 3 })),
      { spends: ({ item }) => ({ items: [item], stacks: { gems: 3 } }) },
    ),
  });
const field = feature('regional', {
  struck: event({ player: t.player, item: t.int }),
  slain: event({ player: t.player }),
}).commands({
  slay: takes(one, ({ send, player }, { item }) => {
    send('struck', { player, item });
    for (let wolf = 0; wolf < 3; wolf++) send('slain', { player });
  }),
  strike: takes(one, ({ send, player }, { item }) => {
    for (let blow = 0; blow < 3; blow++) send('struck', { player, item });
  }),
  sharpen: takes(one, ({ ask }, args) => ask(smith, 'sharpen', args)),
});
const wear = feature('linearizable', { goods }).on(
  field,
  'struck',
  ({ goods: held }, { player, item }) =>
    unless(held.setProps(item, { wear: (held.item(player, item)?.props.wear ?? 0) + 1 })),
  { spends: ({ player, item }) => ({ player, items: [item] }) },
);
const thirst = feature('linearizable', { goods }).on(
  field,
  'struck',
  ({ goods: held }, { player }) => unless(held.take(player, { stacks: { flask: 1 } })),
  { spends: ({ player }) => ({ player, stacks: { flask: 1 } }) },
);
const loot = feature('linearizable', { goods }).on(
  field,
  'slain',
  ({ goods: held }, { player }) => void (held.room(player, { items: 1 }) ?? held.make(player, 'axe')),
  { spends: ({ player }) => ({ player }) },
);
const tally = feature('linearizable', { blows: table({ player: t.player.key, count: t.counter }) })
  .on(field, 'struck', ({ blows }, { player }) => void blows.add(player, { count: 1 }))
  .queries({ mine: ({ blows, player }) => blows.get(player)?.count ?? 0 });

const file = world({ smith, field, wear, thirst, loot, tally }, { stock: [auctions, mail], newPlayers: { gold: 100 } });
const gems = (count: number) => [{ kind: 'gems', count }];

test('requests and event handlers spend stacks and equipped items of a player in another shard', async () => {
  await simulate(file, olderShards(3), async (game) => {
    const ann = await game.player('ann');
    const item = await ann.smith.forge({}).orThrow();
    await ann.smith.equip({ item }).orThrow();
    await ann.smith.give({ kind: 'gems', count: 4 }).orThrow();
    await ann.smith.give({ kind: 'flask', count: 10 }).orThrow();
    await ann.field.sharpen({ item }).orThrow();
    assert.partialDeepStrictEqual(await ann.field.sharpen({ item }), { reason: 'not-enough-items' });
    await ann.field.strike({ item }).orThrow();
    game.kill('leader of economy');
    await game.heal();
    await game.pass('2 s');
    const { items, stacks } = await ann.holdings.mine().orThrow();
    assert.deepEqual(items, [{ id: item, kind: 'axe', locked: false, props: { bonus: 3, wear: 3 }, slot: 'weapon' }]);
    assert.deepEqual(Object.fromEntries(stacks.map(({ kind, count }) => [kind, count])), { gems: 1, flask: 7 });
    assert.equal(await ann.tally.mine().orThrow(), 3);
    // The hub has sent Ann ten flasks, and three came back for the blows.
    assert.partialDeepStrictEqual(await game.call('shards.audit').orThrow(), {
      miscounts: 0,
      stacks: [{ kind: 'flask', sent: 10, taken: 3 }],
    });
  });
});

test('offers, letters, lots and staff move stacks between shards, and a bag counts its places in all of them', async () => {
  await simulate(file, olderShards(3), async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const to = bob.session.player;
    const item = await ann.smith.forge({}).orThrow();
    await bob.smith.give({ kind: 'gems', count: 50 }).orThrow();
    await ann.smith.give({ kind: 'flask', count: 13 }).orThrow();
    await ann.auctions.open({ items: [], stacks: [{ kind: 'flask', count: 5 }], gold: 1, forMs: 600_000 }).orThrow();
    const stakes = { give: { gold: 0, items: [item] }, want: { gold: 0, items: [], stacks: gems(30) } };
    const { offer } = await ann.trade.offer({ to, ...stakes }).orThrow();
    assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), {
      items: [{ locked: true, props: { bonus: 2 } }],
      stacks: [{ kind: 'flask', count: 8, locked: 5 }],
      bag: { used: 4 },
    });
    assert.partialDeepStrictEqual(await ann.smith.give({ kind: 'flask', count: 3 }), { reason: 'bag-full' });
    await ann.smith.give({ kind: 'flask', count: 2 }).orThrow();
    // Undo takes the free flasks. It waits for those in the hub, and for the axe in Bob's shard.
    const owed = { player: ann.session.player, gold: 0, items: [item], stacks: [{ kind: 'flask', count: 15 }] };
    await game.call('undo.open', { cause: 'a quest', planned: 1 }).orThrow();
    await game
      .call('undo.add', { plan: 1, losses: [{ ...owed, refund: 0, verdict: 'guilty', evidence: '' }] })
      .orThrow();
    await game.call('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' }).orThrow();
    await game
      .call('undo.take', { plan: 1, player: owed.player, goldLeft: 0, itemsLeft: [item], stacksLeft: owed.stacks })
      .orThrow();
    assert.partialDeepStrictEqual(await game.call('undo.losses', { plan: 1, after: 0 }).orThrow(), [
      { itemsLeft: [item], stacksLeft: [{ count: 5 }], stacksTaken: [{ count: 10 }] },
    ]);
    await bob.trade.accept({ offer, stacks: gems(30) }).orThrow();
    await game.pass('1 s');
    const { letter } = await ann.mail.send({ to, text: 'Yours', gold: 0, items: [], stacks: gems(10) }).orThrow();
    await bob.mail.take({ letter }).orThrow();
    await bob.smith.equip({ item }).orThrow();
    assert.partialDeepStrictEqual(await bob.trade.give({ to: ann.session.player, gold: 0, items: [item] }), {
      reason: 'item-equipped',
    });
    const taken = await game.call('holdings.take', { player: to, items: [item], stacks: gems(5) }).orThrow();
    assert.partialDeepStrictEqual(taken, { items: [{ props: { bonus: 2 } }] });
    await game.pass('1 s');
    const { items, stacks } = await bob.holdings.mine().orThrow();
    assert.deepEqual({ items, stacks }, { items: [], stacks: [{ kind: 'gems', count: 25, locked: 0 }] });
  });
});

test('parallel calls of a player in another shard fill the bag and no more', async () => {
  await simulate(file, olderShards(3), async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const used = async () => (await ann.holdings.mine().orThrow()).bag.used;
    const give = (kind: string, count: number) => ann.smith.give({ kind, count });
    const doneOf = async (calls: readonly PromiseLike<{ readonly kind: string }>[]) =>
      (await Promise.all(calls)).filter(({ kind }) => kind === 'done').length;
    const item = await ann.smith.forge({}).orThrow();
    await ann.smith.equip({ item }).orThrow();
    assert.equal(await doneOf([1, 2, 3].map(() => give('axe', 3))), 1);

    // The weapon travels for the blow, and takes no place. So exactly one of three axes fits.
    await Promise.all([ann.field.slay({ item }), game.pass('1 s')]);
    assert.equal(await used(), 4);

    // Axes that travel to Bob's shard keep their places, because he may refuse them.
    await bob.smith.give({ kind: 'axe', count: 4 }).orThrow();
    const items = (await ann.holdings.mine().orThrow()).items.filter(({ slot }) => slot === null).map(({ id }) => id);
    assert.equal(await doneOf([ann.trade.give({ to: bob.session.player, gold: 0, items }), give('axe', 4)]), 0);

    await game.call('holdings.take', { player: ann.session.player, items }).orThrow();
    await game.pass('1 s');
    assert.equal(await doneOf([1, 2, 3, 4].map(() => give('flask', 6))), 3);
    await give('flask', 2).orThrow();
    assert.equal(await used(), 4);
  });
});

test('commands and requests wait for a weapon that is away for its wear', async () => {
  await simulate(file, olderShards(3), async (game) => {
    const ann = await game.player('ann');
    const item = await ann.smith.forge({}).orThrow();
    await ann.smith.equip({ item }).orThrow();
    await ann.smith.give({ kind: 'gems', count: 9 }).orThrow();
    await ann.smith.give({ kind: 'flask', count: 10 }).orThrow();
    for (let round = 0; round < 3; round++) {
      await ann.field.strike({ item }).orThrow();
      const calls = [ann.smith.equip({ item }), ann.smith.equip({ item }), ann.field.sharpen({ item })];
      await Promise.all(calls.map((call) => call.orThrow()));
    }
    await game.pass('1 s');
    assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), {
      items: [{ locked: false, props: { bonus: 3, wear: 9 }, slot: 'weapon' }],
      stacks: [{ kind: 'flask', count: 1 }],
    });
    await assert.rejects(ann.smith.weapon().orThrow(), /can't read holdings.equipped\(\) .* lives in another shard/);
  });
});
