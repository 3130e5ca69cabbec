// Gifts, auctions, holds, undo and erasures in a world with a catalogue and three shards. Ann and Bob live outside the hub.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, reject, t, takes, world } from 'bluemarble';
import { auctions, mail } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { PlayerSet } from '../../../src/wire/player-sets.ts';
import { untilNight } from '../../support/nightly.ts';
import { olderShards } from '../../support/older-shards.ts';

const goods = holdings.with({
  kinds: [
    { kind: 'axe', slot: 'weapon' },
    { kind: 'flask', stack: 5 },
  ],
  props: { bonus: t.int(0, 9) },
  currencies: ['gems'],
  bag: 4,
});
const unless = (refused: string | undefined) => (refused === undefined ? null : reject(refused));
const amount = { kind: t.text(32), count: t.int };
const smith = feature('linearizable', { goods }).commands({
  give: takes(amount, (state, { kind, count }) => unless(state.goods.give(state.player, kind, { count })), {
    spends: () => ({}),
  }),
  use: takes(
    amount,
    (state, { kind, count }) => unless(state.goods.take(state.player, { stacks: { [kind]: count } })),
    {
      spends: ({ kind, count }) => ({ stacks: { [kind]: count } }),
    },
  ),
  forge: takes({}, (state) => state.goods.make(state.player, 'axe', { bonus: 2 }), { spends: () => ({}) }),
  equip: takes({ item: t.int }, (state, { item }) => unless(state.goods.equip(state.player, item)), {
    spends: ({ item }) => ({ items: [item] }),
  }),
});
const field = feature('regional', { ran: event({ player: t.player }) }).commands({
  run: ({ send, player }) => void send('ran', { player }),
});
const thirst = feature('linearizable', { goods }).on(
  field,
  'ran',
  (state, { player }) => unless(state.goods.take(player, { stacks: { flask: 1 } })),
  { spends: ({ player }) => ({ player, stacks: { flask: 1 } }) },
);
const file = world({ smith, field, thirst }, { stock: [auctions, mail], trade: 'gifts', newPlayers: { gold: 100 } });

const some = (kind: string, count: number) => [{ kind, count }];
const free = (kind: string, count: number) => ({ kind, count, locked: 0 });
const axe = (id: number, bonus: number) => ({ id, kind: 'axe', locked: false, props: { bonus }, slot: null });
const NOTHING = { gold: 0, items: [] };

test('a gift of stacks reaches another shard once, and waits for room in the bag', { skip: untilNight }, async () => {
  await simulate(file, olderShards(3), async (game) => {
    const ann = await game.player('ann');
    const { parts } = new PlayerSet([ann.session.player]);
    const list = parts.map(({ part, players }) => ({ part, players: Buffer.from(players).toString('base64url') }));
    const { gift } = (await game.call('gifts.address', { list: 'all', parts: list }).orThrow()) as { gift: number };
    const stacks = [...some('gems', 50), ...some('flask', 3)];
    await game.call('gifts.open', { gift, players: 1, text: '', days: 9, gold: 1, items: ['axe'], stacks }).orThrow();
    await ann.smith.give({ kind: 'flask', count: 13 }).orThrow();
    assert.partialDeepStrictEqual(await ann.gifts.take({ gift }), { reason: 'bag-full' });
    await ann.smith.use({ kind: 'flask', count: 1 }).orThrow();
    const taking = ann.gifts.take({ gift });
    game.kill('leader of economy');
    const taken = await taking.orThrow();
    await game.heal();
    assert.partialDeepStrictEqual(await ann.gifts.take({ gift }), { reason: 'no-such-gift' });
    assert.deepEqual(await ann.holdings.mine().orThrow(), {
      gold: 101,
      goldLocked: 0,
      items: [axe(taken.items[0]?.id ?? 0, 0)],
      stacks: [free('flask', 15), free('gems', 50)],
      bag: { used: 4, size: 4 },
    });
  });
});

test('a lot of stacks and an upgraded item goes from one shard to another, and its price goes back', async () => {
  await simulate(file, olderShards(3), async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const item = await ann.smith.forge({}).orThrow();
    await ann.smith.give({ kind: 'flask', count: 7 }).orThrow();
    const { lot } = await ann.auctions
      .open({ items: [item], stacks: some('flask', 6), gold: 5, forMs: 60_000 })
      .orThrow();
    await bob.smith.give({ kind: 'flask', count: 10 }).orThrow();
    assert.partialDeepStrictEqual(await bob.auctions.bid({ lot, gold: 9 }), { reason: 'bag-full' });
    await bob.smith.use({ kind: 'flask', count: 1 }).orThrow();
    const bid = await bob.auctions.bid({ lot, gold: 9 }).orThrow();
    assert.deepEqual(bid.items, [{ id: item, kind: 'axe', props: { bonus: 2 } }]);
    // The hub doesn't see that Bob fills his bag at home after his bid.
    await bob.smith.give({ kind: 'flask', count: 6 }).orThrow();
    game.kill('leader of economy');
    await game.heal();
    await game.pass('65 s');
    assert.deepEqual(
      [await ann.holdings.mine().orThrow(), await bob.holdings.mine().orThrow()],
      [
        { gold: 109, goldLocked: 0, items: [], stacks: [free('flask', 1)], bag: { used: 1, size: 4 } },
        { gold: 91, goldLocked: 0, items: [axe(item, 2)], stacks: [free('flask', 21)], bag: { used: 6, size: 4 } },
      ],
    );
  });
});

test('a held player of another shard parts with no stack, but can equip, receive and lose goods to staff', async () => {
  await simulate(file, olderShards(3), async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const [player, to] = [ann.session.player, bob.session.player];
    const [item, stacks] = [await ann.smith.forge({}).orThrow(), some('flask', 1)];
    for (const each of [ann, bob]) await each.smith.give({ kind: 'flask', count: 5 }).orThrow();
    const { offer } = await ann.trade.offer({ to, give: { ...NOTHING, stacks }, want: NOTHING }).orThrow();
    const asked = await bob.trade
      .offer({ to: player, give: { gold: 1, items: [] }, want: { ...NOTHING, stacks } })
      .orThrow();
    await game
      .call('moderation.hold', { player, forMs: 600_000, reason: 'we look', note: '', by: 'mara', report: null })
      .orThrow();
    const outcomes = [
      await ann.smith.use({ kind: 'flask', count: 1 }),
      await ann.trade.give({ to, ...NOTHING, stacks }),
      await ann.mail.send({ to, text: 'hide it', ...NOTHING, stacks }),
      await ann.auctions.open({ items: [], stacks, gold: 1, forMs: 60_000 }),
      await ann.trade.accept({ offer: asked.offer, stacks }),
      await bob.trade.accept({ offer }),
    ];
    assert.deepEqual(
      outcomes.map((outcome) => ('reason' in outcome ? outcome.reason : outcome.kind)),
      outcomes.map(() => 'goods-held'),
    );
    // The region's command is done, but the handler of its event takes no flask.
    await ann.field.run().orThrow();
    await game.pass('1 s');
    await ann.smith.equip({ item }).orThrow();
    await ann.smith.give({ kind: 'gems', count: 2 }).orThrow();
    await bob.trade.give({ to: player, ...NOTHING, stacks }).orThrow();
    await game.call('holdings.take', { player, items: [item], stacks: some('flask', 2) }).orThrow();
    await game.pass('1 s');
    const held = await ann.holdings.mine().orThrow();
    assert.deepEqual([held.items, held.stacks], [[], [{ kind: 'flask', count: 3, locked: 1 }, free('gems', 2)]]);
  });
});

test("undo takes its refund back from the player's shard when it gives an item back", async () => {
  await simulate(file, olderShards(3), async (game) => {
    const ann = await game.player('ann');
    const [item, one] = [await ann.smith.forge({}).orThrow(), { plan: 1, player: ann.session.player }];
    const loss = { player: one.player, gold: 0, items: [item], refund: 30, stacksRefund: some('gems', 5) };
    await game.call('undo.open', { cause: 'a forge', planned: 1 }).orThrow();
    await game.call('undo.add', { plan: 1, losses: [{ ...loss, verdict: 'guilty', evidence: '' }] }).orThrow();
    await game.call('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' }).orThrow();
    await game.call('undo.take', { ...one, goldLeft: 0, itemsLeft: [item] }).orThrow();
    await game.pass('1 s');
    assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), { gold: 130, stacks: [free('gems', 5)] });
    await game.call('undo.giveBack', one).orThrow();
    assert.partialDeepStrictEqual(await game.call('undo.giveBack', one), { reason: 'nothing-taken' });
    await game.pass('1 s');
    const { gold, items, stacks } = await ann.holdings.mine().orThrow();
    assert.deepEqual({ gold, items, stacks }, { gold: 100, items: [axe(item, 2)], stacks: [] });
  });
});

test('an erasure keeps goods in another shard, and blanks the text of a letter', { skip: untilNight }, async () => {
  await simulate(file, olderShards(3), async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const [player, to] = [ann.session.player, bob.session.player];
    const [worn, sent] = [await ann.smith.forge({}).orThrow(), await ann.smith.forge({}).orThrow()];
    await ann.smith.equip({ item: worn }).orThrow();
    await ann.smith.give({ kind: 'gems', count: 9 }).orThrow();
    await ann.mail.send({ to, text: 'my secret', gold: 0, items: [sent], stacks: some('gems', 4) }).orThrow();
    await game.call('erasures.erase', { player, by: 'mara', days: 0 }).orThrow();
    await game.pass('10 s');
    const [letter] = await bob.mail.mine().orThrow();
    assert.equal(letter?.text, '');
    await bob.mail.take({ letter: letter.letter }).orThrow();
    await game.pass('1 s');
    const got = await bob.holdings.mine().orThrow();
    assert.deepEqual([got.items, got.stacks], [[axe(sent, 2)], [free('gems', 4)]]);
    const kept = await game.call('holdings.take', { player, items: [worn], stacks: some('gems', 5) }).orThrow();
    assert.partialDeepStrictEqual(kept, { items: [{ id: worn, props: { bonus: 2 } }] });
  });
});
