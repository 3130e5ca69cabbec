// The armory of the manual, as a studio plays it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ItemHoldings, event, holdings, feature, push, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import armory from '../../examples/armory.ts';

type Same<One, Other> = [One, Other] extends [Other, One] ? true : false;

test('a player upgrades a sword and sells it for gems across shards, while a leader dies', async () => {
  await simulate(armory, { shards: 3 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const [to, sword] = [bob.session.player, (await ann.holdings.mine().orThrow()).items[0]?.id ?? 0];
    const poor = await ann.armory.upgrade({ item: sword });
    assert.equal(poor.kind === 'rejected' && poor.reason, 'not-enough-items');
    await ann.armory.buy({ kind: 'gems', count: 3 }).orThrow();
    for (let time = 0; time < 3; time++) await bob.armory.buy({ kind: 'gems', count: 10 }).orThrow();
    game.kill('leader of economy');
    await ann.armory.upgrade({ item: sword }).orThrow();
    await game.heal();

    const stacks = [{ kind: 'gems', count: 30 }];
    await ann.trade.offer({ to, give: { gold: 0, items: [sword] }, want: { gold: 0, items: [], stacks } }).orThrow();

    const offers = await bob.trade.offers().orThrow();
    for (const { offer, details, want } of offers) {
      if (details[0]?.props.bonus === 1) await bob.trade.accept({ offer, stacks: want.stacks }).orThrow();
    }

    await bob.armory.equip({ item: sword }).orThrow();
    assert.partialDeepStrictEqual((await bob.holdings.mine().orThrow()).items, [
      { slot: 'weapon', props: { bonus: 1 } },
    ]);
    await ann.armory.drink({}).orThrow();
    assert.deepEqual((await ann.holdings.mine().orThrow()).stacks, [{ kind: 'gems', count: 30, locked: 0 }]);

    for (const kind of [' sextant ', 'Sextant']) {
      const bought = await ann.armory.buy({ kind, count: 1 });
      if (bought.kind !== 'rejected') assert.fail(`"${kind}" became a kind`);
      // The reasons pass through `unless`: the client knows these, and no others.
      type Reason = Extract<typeof bought.reason, 'bag-full' | 'not-enough-gold' | 'not-equippable'>;
      true satisfies Same<Reason, 'bag-full' | 'not-enough-gold'>;
      assert.equal(bought.reason, 'unknown-kind');
    }
    assert.equal((await ann.holdings.mine().orThrow()).gold, 485, 'a refused purchase costs nothing');
  });
});

test('neither the catalogue nor the goods of new players can spell a kind in a second way', () => {
  const shop = feature('linearizable', { goods: holdings.with({ kinds: [{ kind: 'sextant' }] }) });
  for (const kind of [' sextant ', 'Sextant']) {
    assert.throws(() => holdings.with({ kinds: [{ kind: 'sextant' }, { kind }] }), /outer spaces|list each kind once/);
    assert.throws(() => world({ shop }, { stock: [], newPlayers: { items: [kind] } }), /newPlayers\.items/);
  }
});

const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);

test('a kill with a full bag costs the loot, and keeps the experience', async () => {
  const hunt = feature('linearizable', {
    goods: holdings.with({ kinds: [{ kind: 'pelt' }], bag: 1 }),
    levels: table({ player: t.player.key, xp: t.counter }),
    lost: push({ kind: t.text(32) }),
  })
    .commands({
      kill: takes({ loot: t.text(32) }, ({ goods, levels, player, tell }, { loot }) => {
        levels.add(player, { xp: 10 });
        if (!goods.fits(player, loot)) return tell(player, 'lost', { kind: loot });
        return unless(goods.give(player, loot));
      }),
    })
    .queries({ xp: ({ levels, player }) => levels.get(player)?.xp ?? 0 });
  const ann = await (await simulate(world({ hunt }, { stock: [] }))).player('ann');
  for (let kill = 0; kill < 2; kill++) await ann.hunt.kill({ loot: 'pelt' }).orThrow();
  assert.deepEqual([await ann.hunt.xp().orThrow(), (await ann.holdings.mine().orThrow()).items.length], [20, 1]);
});

test('rules wear and repair a sword in a world of three shards', async () => {
  const goods = holdings.with({ kinds: [{ kind: 'sword' }], props: { wear: t.int }, currencies: ['gems'] });
  type Smithy = { readonly goods: ItemHoldings<{ wear: number }, never> };
  const wearOut = ({ goods: held }: Smithy, { item, player }: { item: number; player: number }) =>
    unless(held.setProps(item, { wear: 1 }, player));
  const repair = ({ goods: held, player }: Smithy & { player: number }, { item }: { item: number }) =>
    unless(held.take(player, { stacks: { gems: 3 } }) ?? held.setProps(item, { wear: 0 }, player));
  const field = feature('regional', { struck: event({ player: t.player, item: t.int }) }).commands({
    strike: takes({ item: t.int }, ({ send, player }, { item }) => send('struck', { player, item })),
  });
  const smithy = feature('linearizable', { goods })
    .commands({
      dig: ({ goods: held, player }) => unless(held.give(player, 'gems', { count: 3 })),
      repair: takes({ item: t.int }, repair),
    })
    .on(field, 'struck', wearOut);
  const game = await simulate(world({ field, smithy }, { stock: [], newPlayers: { items: ['sword'] } }), { shards: 3 });
  const ann = await game.player('ann');
  const sword = async () => (await ann.holdings.mine().orThrow()).items[0] ?? assert.fail('ann has a sword');
  const { id: item } = await sword();
  await ann.smithy.dig().orThrow();
  await ann.field.strike({ item }).orThrow();
  await game.pass('1 s');
  assert.equal((await sword()).props.wear, 1);
  await ann.smithy.repair({ item }).orThrow();
  await game.pass('1 s');
  assert.equal((await sword()).props.wear, 0);
});
