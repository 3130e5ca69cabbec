// A world file limits trade, and a death reaches the goods that a studio's features hold.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Deal, feature, holdings, push, reject, t, table, takes, world } from 'bluemarble';
import { auctions, freight, guilds, land, mail, stash } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import bazaar from '../../../examples/bazaar.ts';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';
import { olderShards } from '../../support/older-shards.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }, { kind: 'ore', stack: 9 }] });
const options = {
  topology: 'small',
  stock: [],
  newPlayers: { gold: 100, items: ['sword', 'ore'] },
} as const;
const coins = (gold: number) => ({ gold, items: [], stacks: [] });
const offerTo = (to: number) => ({ to, give: coins(1), want: coins(0) });
const reasonOf = (outcome: { kind: string; reason?: string }) => outcome.reason ?? outcome.kind;
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const plain = feature('linearizable', { goods });

function opened(game: ConstructorParameters<typeof LinkedHomes>[0], shards = 1, players = 3) {
  const homes = new LinkedHomes(game, shards);
  for (let player = 1; player <= players; player++) homes.enter(player);
  const play = (player: number, call: string, args: object | null = null): Loose =>
    homes.play(player, call, args, homes.routes.get(player) ?? homes.hub);
  return { homes, play };
}

for (const shards of [1, 3]) {
  test(`the option trade decides on gifts and offers, in ${shards} logs`, () => {
    const choices = [{ trade: 'gifts' }, {}, { trade: false }] as const;
    for (const features of [{}, { plain }]) {
      const seen = choices.map((choice) => {
        const { homes, play } = opened(world(features as {}, { ...options, ...choice }), shards);
        const answers = [play(1, 'trade.give', { to: 2, ...coins(5) }), play(1, 'trade.offer', offerTo(2))];
        return [...answers.map(reasonOf), homes.goodsOf(1).gold].join();
      });
      assert.deepEqual(seen, ['done,done,94', 'call-closed,done,99', 'call-closed,call-closed,100']);
    }
  });

  test(`the manual's bazaar judges an offer again when it's accepted, and ends orders at death, in ${shards} logs`, () => {
    const { homes, play } = opened(bazaar, shards);
    const { offer } = play(1, 'trade.offer', offerTo(2)).value;
    play(2, 'bazaar.block', { others: [1] });
    for (const answer of [play(1, 'trade.offer', offerTo(2)), play(2, 'trade.accept', { offer, stacks: [] })])
      assert.partialDeepStrictEqual(answer, { reason: 'call-closed', detail: 'blocked' });
    assert.equal(play(3, 'trade.offer', offerTo(2)).kind, 'done');
    assert.equal(play(1, 'bazaar.order', { gold: 60 }).kind, 'done');
    play(1, 'bazaar.die');
    assert.partialDeepStrictEqual(homes.goodsOf(1), { gold: 0, goldLocked: 0 });
    assert.equal(play(1, 'bazaar.order', { gold: 1 }).reason, 'not-enough-gold');
  });
}

test('offers that are open when a publish turns trade off return their goods, and the earlier file trades again', async () => {
  const before = world({ plain }, { ...options, trade: 'gifts' });
  await simulate(before, { shards: 3 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const to = bob.session.player;
    const first = await ann.trade.offer(offerTo(to)).orThrow();
    await ann.trade.offer(offerTo(to)).orThrow();
    await game.publish(world({ plain }, { ...options, trade: false }));
    assert.equal(reasonOf(await bob.trade.accept(first)), 'call-closed');
    await bob.trade.withdraw(first).orThrow();
    await game.pass('61 s');
    assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), { gold: 100, goldLocked: 0 });
    await game.publish(before);
    await ann.trade.give({ to, ...coins(1) }).orThrow();
  });
});

test('a file without the option allows no gifts, from its start or after a publish', async () => {
  const inn = feature('regional', {}).commands({ rest: () => {} });
  const { newPlayers } = options;
  const fileWith = (hasGifts: boolean) =>
    world({ inn }, { newPlayers: { gold: newPlayers.gold }, ...(hasGifts && { trade: 'gifts' }) });
  await simulate(fileWith(false), { shards: 2 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    for (const [at, hasGifts] of [false, true, false].entries()) {
      if (at > 0) await game.publish(fileWith(hasGifts));
      for (const [me, other] of [
        [ann, bob],
        [bob, ann],
      ] as const) {
        const gift = await me.trade.give({ to: other.session.player, gold: 1, items: [] });
        assert.equal(reasonOf(gift), hasGifts ? 'done' : 'call-closed');
      }
    }
  });
});

test('a published guard reads a shared table from every shard, and a wrong guard lets nothing through', async () => {
  const laws = feature('linearizable', { bans: table({ kind: t.text(9).key }) }).commands({
    ban: ({ bans }) => bans.put({ kind: 'ore' }),
  });
  const guarded = laws.trading(({ bans }, { give }: Deal) => {
    if (give.gold === 2) return false as never;
    if (give.gold === 3) (bans as Loose).delete('ore');
    return Object.keys(give.stacks).some((kind) => bans.get(kind)) ? reject('contraband') : undefined;
  });
  await simulate(world({ laws, plain }, options), { shards: 3 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await ann.laws.ban().orThrow();
    await game.publish(world({ laws: guarded, plain }, { ...options, trade: 'gifts' }));
    const give = (more: object) => ann.trade.give({ to: bob.session.player, ...coins(1), ...more });
    assert.partialDeepStrictEqual(await give({ stacks: [{ kind: 'ore', count: 1 }] }), { detail: 'contraband' });
    await give({}).orThrow();
    await assert.rejects(give({ gold: 2 }), /laws trading returned a value/);
    await assert.rejects(give({ gold: 3 }), /only reads/);
    assert.equal((await bob.holdings.mine().orThrow()).gold, 101);
  });
});

test('shards without homes let no trade pass a guard', async () => {
  const laws = feature('linearizable', {}).trading(() => reject('never'));
  await simulate(world({ laws }, { ...options, trade: 'gifts' }), olderShards(2), async (game) => {
    const all = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
    for (const me of all) {
      for (const { session } of all.filter((other) => other !== me))
        assert.equal(reasonOf(await me.trade.give({ to: session.player, gold: 1, items: [] })), 'call-closed');
    }
    await game.pass('2 s');
    for (const me of all) assert.equal((await me.holdings.mine().orThrow()).gold, 100);
  });
});

for (const shards of [1, 3]) {
  test(`strangers neither fill nor displace a player's offers and letters, in ${shards} logs`, () => {
    const { homes, play } = opened(world({}, { ...options, stock: [mail] }), shards, 22);
    const flood = (call: string, args: object): Set<number> => {
      const counts = new Set<number>();
      for (let sender = 4, count = 0; sender <= 22; sender++, counts.add(count), count = 0)
        while (count < 20 && play(sender, call, args).kind === 'done') count++;
      return counts;
    };
    const letter = (gold: number) => ({ to: 1, text: 'hi', ...coins(gold) });
    const early = play(2, 'trade.offer', offerTo(1)).value.offer;
    assert.deepEqual(flood('trade.offer', offerTo(1)), new Set([4]));
    assert.deepEqual(flood('mail.send', letter(0)), new Set([12]));
    const late = [1, 2].map(() => play(3, 'trade.offer', offerTo(1)).value.offer);
    for (let count = 0; count < 12; count++) assert.equal(play(3, 'mail.send', letter(1)).kind, 'done');
    for (const offer of [early, ...late]) assert.equal(play(1, 'trade.accept', { offer, stacks: [] }).kind, 'done');
    if (shards > 1) return;
    assert.equal(homes.hub.serve('mail.post', { player: 1, text: 'sorry', ...coins(0) }).kind, 'done');
    const read = (call: string, args: object | null = null): Loose => (homes.hub.query(1, call, args) as Loose).value;
    const senders: number[] = read('mail.mine').map(({ from }: Loose) => from);
    assert.deepEqual([senders.length, senders.slice(-13)], [200, [...Array(12).fill(3), 1]]);
    assert.equal(read('trade.offers').length, 64);
    let [paged, page] = [0, { letters: [{ letter: 0 }], more: true }];
    for (; page.more; paged += page.letters.length) page = read('mail.list', { after: page.letters.at(-1)?.letter });
    assert.equal(paged, 20 * 12 + 1);
  });
}

test('nobody gets a parcel or a stashed item without their consent', async () => {
  await simulate(world({}, { ...options, stock: [land, freight, stash] }), {}, async (game) => {
    const [ann, to] = [await game.player('ann'), (await game.player('bob')).session.player];
    assert.equal(reasonOf(await ann.land.give({ at: { lat: 488_566_000, lon: 23_522_000 }, to })), 'call-closed');
    assert.equal(reasonOf(await ann.stash.send({ item: 1, region: null, to })), 'call-closed');
    assert.equal(reasonOf(await ann.stash.send({ item: 1, region: null, to: null })), 'not-here');
  });
});

const court = feature('linearizable', { feuds: table({ player: t.player.key }).ownedBy('player') })
  .commands({ feud: ({ feuds, player }) => void (feuds.delete(player) || feuds.insert({ player })) })
  .trading(({ feuds }, deal) => {
    if (deal.call === 'auctions.ended' && deal.want.gold === 13) throw new Error('unlucky');
    const { call, from, to, give, want } = deal;
    const said = `${call} ${from} ${to} ${give.gold} ${give.items.length} ${want.gold}`;
    return feuds.get(from) || feuds.get(to) ? reject(said) : undefined;
  });
const letterTo = (to: number, gold: number) => ({ to, text: 'hi', ...coins(gold) });
const lotOf = (homes: LinkedHomes, seller: number) => {
  const items = homes.goodsOf(seller).items.map(({ id }: Loose) => id);
  return { items, stacks: [], gold: 5, forMs: 60_000 };
};

for (const shards of [1, 3]) {
  test(`a guard judges letters with goods, bids and sales, in ${shards} logs`, () => {
    const { homes, play } = opened(world({ court, plain }, { ...options, stock: [mail, auctions] }), shards);
    const letter = play(1, 'mail.send', letterTo(2, 7)).value;
    const [lot, other] = [1, 3].map((seller) => play(seller, 'auctions.open', lotOf(homes, seller)).value.lot);
    play(2, 'auctions.bid', { lot, gold: 5 });
    play(1, 'auctions.bid', { lot: other, gold: 5 });
    play(2, 'court.feud');
    const refused = [play(1, 'mail.send', letterTo(2, 3)), play(2, 'mail.take', letter)];
    refused.push(play(2, 'auctions.bid', { lot: other, gold: 9 }));
    assert.deepEqual(
      refused.map(({ reason, detail }) => `${reason}: ${detail}`),
      ['mail.send 1 2 3 0 0', 'mail.take 1 2 7 0 0', 'auctions.bid 3 2 0 1 9'].map((said) => `call-closed: ${said}`),
    );
    assert.deepEqual([play(1, 'mail.send', letterTo(2, 0)), play(2, 'mail.return', letter)].map(reasonOf), [
      'done',
      'done',
    ]);
    homes.wait(120_000);
    homes.pass(2_000);
    const held = [1, 2, 3].map((player) => homes.goodsOf(player));
    assert.deepEqual(
      held.map(({ gold, goldLocked, items }) => [gold, goldLocked, items.length]),
      [
        [95, 0, 2],
        [100, 0, 1],
        [105, 0, 0],
      ],
    );
  });
}

test('a sale waits while its guard throws, and ends without a winner once trade is off', () => {
  const fileWith = (more: object) => world({ court, plain }, { ...options, stock: [mail, auctions], ...more });
  const { homes, play } = opened(fileWith({}));
  const { lot } = play(1, 'auctions.open', lotOf(homes, 1)).value;
  play(2, 'auctions.bid', { lot, gold: 13 });
  homes.wait(120_000);
  homes.settle();
  assert.match(String(homes.faults[0]?.cause), /unlucky/);
  assert.equal(homes.goodsOf(2).goldLocked, 13);
  assert.equal(homes.publish(fileWith({ trade: false }), 'closed'), undefined);
  homes.wait(120_000);
  homes.settle();
  assert.partialDeepStrictEqual(
    [1, 2].map((player) => homes.goodsOf(player)),
    [{ items: [{ locked: false }] }, { gold: 100 }],
  );
  const { letter } = (homes.hub.serve('mail.post', { player: 1, text: 'sorry', ...coins(1) }) as Loose).value;
  const answers = [play(1, 'auctions.open', lotOf(homes, 1)), play(1, 'mail.send', letterTo(2, 1))];
  answers.push(play(1, 'mail.send', letterTo(2, 0)), play(1, 'mail.take', { letter }));
  assert.deepEqual(answers.map(reasonOf), ['call-closed', 'call-closed', 'done', 'done']);
});

test('a guard and trade: false cover treasuries, land and stashes, and staff still return their gold', async () => {
  const stock = [guilds, land, freight, stash];
  const fileWith = (trade: false | 'gifts') =>
    world({ court }, { ...options, stock, trade, newPlayers: { gold: 1_000, items: ['rope'] } });
  await simulate(fileWith('gifts'), { shards: 2 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const [at, to, heard] = [{ lat: 488_566_000, lon: 23_522_000 }, bob.session.player, new Array<string>()];
    for (const news of [ann.guilds.collected, ann.guilds.paid, ann.stash.decided])
      news.on(({ reason }: { reason: string }) => heard.push(reason));
    const treasury = async () => (await game.pass('2 s'), (await ann.guilds.treasury().orThrow()).gold);
    const item = (await ann.holdings.mine().orThrow()).items[0]?.id ?? 0;
    await ann.guilds.found({ name: 'Otters' }).orThrow();
    await ann.guilds.deposit({ gold: 10 }).orThrow();
    await ann.land.claim({ at }).orThrow();
    await ann.land.sell({ at, gold: 9 }).orThrow();
    await ann.freight.store({ item, region: 'eu' }).orThrow();
    await ann.guilds.withdraw({ gold: (await treasury()) - 9 }).orThrow();
    assert.equal(await treasury(), 9);

    await ann.court.feud().orThrow();
    await ann.guilds.deposit({ gold: 1 }).orThrow();
    await ann.guilds.withdraw({ gold: 2 }).orThrow();
    await ann.stash.send({ item, region: null, to }).orThrow();
    const refused = [await ann.land.give({ at, to }), await bob.land.buy({ at, gold: 9 })];
    assert.deepEqual([await treasury(), heard], [9, ['', '', ...Array(3).fill('call-closed')]]);
    await game.call('guilds.returnGoods', null).orThrow();
    assert.equal(await treasury(), 0);

    await ann.court.feud().orThrow();
    await ann.guilds.deposit({ gold: 5 }).orThrow();
    assert.equal(await treasury(), 5);
    await game.publish(fileWith(false));
    refused.push(await bob.land.buy({ at, gold: 9 }));
    const closed = [...refused, await ann.land.sell({ at, gold: 1 }), await ann.guilds.deposit({ gold: 1 })];
    assert.deepEqual(closed.map(reasonOf), Array(5).fill('call-closed'));
    await ann.guilds.withdraw({ gold: 5 }).orThrow();
    assert.equal(await treasury(), 0);
  });
});

test('a wrong option or rule says what to write', () => {
  const regional: Loose = feature('regional', {});
  const wrong: readonly (readonly [Loose, Loose, RegExp])[] = [
    [plain, { ...options, trade: true }, /trade must be false, 'offers' or 'gifts'/],
    [plain.trading(false as never), options, /needs a rule/],
    [regional.trading(() => {}), options, /move it to a linearizable feature/],
  ];
  for (const [own, given, message] of wrong) assert.throws(() => world({ own }, given), message);
});

const pledged = { gold: t.int, items: t.items(1), ore: t.int };
const goodsOf = ({ gold, items, ore }: Loose) => ({ gold, items, stacks: { ore } });
/** `world()` can't see a hold in a helper. */
const setAside = (held: Loose, player: number, stake: object) => unless(held.hold(player, stake));
const pawn = feature('linearizable', { goods, pledges: table({ player: t.player.key, ...pledged }), ended: push({}) })
  .commands({
    pledge: takes(pledged, ({ goods, pledges, player }, stake) =>
      setAside(goods, player, goodsOf(pledges.insert({ player, ...stake }))),
    ),
    die: ({ goods, player }) => unless(goods.take(player, 'all')),
    fine: ({ goods, player }) => goods.try.take(player, { gold: 999 }, { endOffers: 'all' }),
  })
  .queries({ has: ({ pledges, player }) => pledges.get(player) !== undefined });
const ending = pawn.endOffers(({ goods, pledges, player, tell }) => {
  const pledge = pledges.get(player);
  if (!pledge) return;
  goods.free(player, goodsOf(pledge));
  pledges.delete(player);
  tell(player, 'ended', {});
});
const life = feature('regional', {
  goods,
  graves: table({ player: t.player.key, urn: goods.bag(1), bag: goods.bag(9) }),
})
  .commands({
    dig: ({ goods, graves, player }) => goods.give(graves.insert({ player }).urn, 'sword').reportTo('dug'),
    bury({ goods, player }) {
      goods.take(player, 'all');
      return goods.take(player, { gold: 1 });
    },
    die: takes({ into: t.word('urn', 'bag') }, ({ goods, graves, player }, { into }) =>
      goods.move(player, (graves.get(player) ?? assert.fail())[into], 'all'),
    ),
  })
  .reported('dug', {}, () => {})
  .queries({ look: ({ goods, graves, player }) => goods.of((graves.get(player) ?? assert.fail()).bag) });

for (const how of [{}, { shards: 3 }, { twin: true }]) {
  test(`a death in a region takes held goods through a kill, and a refused one ends no hold: ${JSON.stringify(how)}`, () =>
    simulate(world({ pawn: ending, life }, options), how, async (game) => {
      const ann = await game.player('ann');
      const items = (await ann.holdings.mine().orThrow()).items.map(({ id }) => id);
      let pushes = 0;
      ann.pawn.ended.on(() => pushes++);
      await ann.pawn.pledge({ gold: 60, items, ore: 1 }).orThrow();
      await ann.life.dig().orThrow();
      assert.equal(reasonOf(await ann.life.die({ into: 'urn' })), 'bag-full');
      assert.equal(reasonOf(await ann.life.bury()), 'not-enough-gold');
      assert.equal(await ann.pawn.fine().orThrow(), 'not-enough-gold');
      const kept = async () => [await ann.pawn.has().orThrow(), (await ann.holdings.mine().orThrow()).goldLocked];
      assert.deepEqual([await kept(), pushes], [[true, 60], 0]);

      const death = ann.life.die({ into: 'bag' });
      game.kill('leader of economy');
      await game.heal();
      await death.orThrow();
      assert.deepEqual(await kept(), [false, 0]);
      const grave = await ann.life.look().orThrow();
      assert.partialDeepStrictEqual(grave, { gold: 100, items: [{ kind: 'sword' }], stacks: { ore: 1 } });
    }));
}

for (const shards of [1, 3]) {
  test(`a death ends the player's bids and their lots with a bid, in ${shards} logs`, () => {
    const { homes, play } = opened(world({ pawn }, { ...options, stock: [auctions] }), shards);
    const [own, other] = [1, 2].map((seller) => play(seller, 'auctions.open', lotOf(homes, seller)).value.lot);
    play(1, 'auctions.bid', { lot: other, gold: 90 });
    play(3, 'auctions.bid', { lot: own, gold: 5 });
    homes.pass(1_000);
    play(1, 'pawn.fine');
    assert.equal(homes.goodsOf(1).goldLocked, 90);
    play(1, 'pawn.die');
    const cheap = reasonOf(play(3, 'auctions.bid', { lot: other, gold: 4 }));
    homes.wait(120_000);
    homes.pass(1_000);
    assert.deepEqual(homes.faults, []);
    const held = [1, 2, 3].map((player) => homes.goodsOf(player)).map(({ gold, items }) => `${gold} ${items.length}`);
    assert.deepEqual([cheap, ...held], ['too-low', '0 0', '100 1', '100 1']);
  });
}

test('a real world reports the gold, item or stack that a feature without the rule saves, and takes the rest', () => {
  const { homes, play } = opened(world({ pawn }, options), 3, 4);
  takeReachedLimits();
  for (const [at, stake] of [{ gold: 60 }, { items: [homes.goodsOf(2).items[0].id] }, { ore: 1 }, {}].entries()) {
    play(at + 1, 'pawn.pledge', { gold: 0, items: [], ore: 0, ...stake });
    play(at + 1, 'pawn.die');
  }
  assert.partialDeepStrictEqual(homes.goodsOf(1), { gold: 0, goldLocked: 60 });
  assert.deepEqual(takeReachedLimits(), [
    { limit: 'unended-holds', at: 'pawn.die, with the holds of "pawn",', times: 3 },
  ]);
});

for (const shards of [1, 3]) {
  test(`a rule that throws or rejects is undone and reported, and saves no other goods, in ${shards} logs`, () => {
    const failures: readonly (readonly [(held: Loose) => Loose, RegExp])[] = [
      [() => reject('insured'), /rejected with insured/],
      [() => assert.fail('broken'), /broken/],
      [(held) => held.take(1, 'all'), /would run it again/],
    ];
    for (const [fail, message] of failures) {
      const failing = pawn.endOffers(({ goods, pledges, player }) => {
        goods.free(player, { gold: 60 });
        pledges.delete(player);
        return fail(goods);
      });
      const { homes, play } = opened(world({ pawn: failing }, options), shards);
      play(1, 'pawn.pledge', { gold: 60, items: [], ore: 0 });
      assert.equal(reasonOf(play(1, 'pawn.die')), 'done');
      assert.partialDeepStrictEqual(homes.goodsOf(1), { gold: 0, goldLocked: 60 });
      assert.equal(homes.faults.length, 1);
      assert.match(String(homes.faults[0]?.cause), message);
    }
  });
}

test('a test fails for a missing rule, and an empty one spares the goods', () =>
  simulate(world({ pawn, life }, options), {}, async (game) => {
    const ann = await game.player('ann');
    await ann.pawn.pledge({ gold: 60, items: [], ore: 0 }).orThrow();
    await assert.rejects(ann.pawn.die(), /pawn.die ends all offers.*Give "pawn" a rule/);
    const publish = (next: typeof pawn) => game.publish(world({ pawn: next, life }, options));
    await publish(pawn.endOffers(() => {}));
    await ann.pawn.die().orThrow();
    assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), { gold: 0, goldLocked: 60 });
  }));
