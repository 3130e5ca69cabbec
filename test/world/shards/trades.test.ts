// Trades between shards, as players see them.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Lot } from '../../../src/stock/auctions.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { HUB, LinkedShards, SECOND, THIRD } from '../../support/linked-shards.ts';

const [ANN, BOB, CID] = [1, 2, 3];

function world(): LinkedShards {
  const shards = new LinkedShards();
  for (const [player, home] of [
    [ANN, SECOND],
    [BOB, THIRD],
    [CID, HUB],
  ] as const) {
    assert.equal(reasonOf(shards.enter(player, home)), 'done');
  }
  shards.settle();
  return shards;
}

function goldOf(shards: LinkedShards, player: number): unknown {
  const { value } = shards.look(player) as { value: { gold: number; goldLocked: number } };
  return [value.gold, value.goldLocked];
}

function itemsOf(shards: LinkedShards, player: number): readonly number[] {
  const { value } = shards.look(player) as { value: { items: readonly { id: number }[] } };
  return value.items.map(({ id }) => id);
}

test('each player begins in his own shard with what every player begins with', () => {
  const shards = world();
  for (const player of [ANN, BOB, CID]) {
    assert.deepEqual(goldOf(shards, player), [1_000, 0]);
    assert.equal(itemsOf(shards, player).length, 3);
  }
});

test('a gift to another shard is there when the giver is told, and he is told what he has left', () => {
  const shards = world();
  const [item = 0] = itemsOf(shards, ANN);
  const given = shards.play(ANN, 'trade.give', { to: BOB, gold: 5, items: [item] });
  assert.deepEqual(given.kind === 'done' && given.value, { gold: 995 });
  assert.deepEqual(goldOf(shards, ANN), [995, 0]);
  assert.deepEqual(goldOf(shards, BOB), [1_005, 0]);
  assert.ok(itemsOf(shards, BOB).includes(item) && !itemsOf(shards, ANN).includes(item));
});

test("a gift that can't be taken is refused, and the giver has it again when he hears it", () => {
  const shards = world();
  assert.equal(reasonOf(shards.play(ANN, 'trade.give', { to: 99, gold: 5, items: [] })), 'no-such-player');
  assert.deepEqual(goldOf(shards, ANN), [1_000, 0]);
  assert.equal(reasonOf(shards.play(ANN, 'trade.give', { to: BOB, gold: 5_000, items: [] })), 'not-enough-gold');
  assert.equal(reasonOf(shards.play(ANN, 'trade.give', { to: ANN, gold: 5, items: [] })), 'same-player');
});

test('an offer to another shard is accepted there, and both sides have what they agreed on', () => {
  const shards = world();
  const [item = 0] = itemsOf(shards, ANN);
  const offer = { to: BOB, give: { gold: 0, items: [item] }, want: { gold: 70, items: [] } };
  const made = shards.play(ANN, 'trade.offer', offer);
  assert.equal(made.kind, 'done');
  shards.settle();
  assert.ok(itemsOf(shards, ANN).includes(item), 'what stands in an offer is still seen');
  assert.equal(reasonOf(shards.play(ANN, 'trade.give', { to: CID, gold: 0, items: [item] })), 'item-locked');
  assert.equal(reasonOf(shards.play(BOB, 'trade.accept', made.kind === 'done' ? made.value : {})), 'done');
  shards.settle();
  assert.deepEqual(
    [goldOf(shards, ANN), goldOf(shards, BOB)],
    [
      [1_070, 0],
      [930, 0],
    ],
  );
  assert.ok(itemsOf(shards, BOB).includes(item) && !itemsOf(shards, ANN).includes(item));
});

test('who made an offer to another shard can withdraw it, and has his stake when he is told', () => {
  const shards = world();
  const made = shards.play(ANN, 'trade.offer', {
    to: BOB,
    give: { gold: 300, items: [] },
    want: { gold: 0, items: [] },
  });
  shards.settle();
  assert.deepEqual(goldOf(shards, ANN), [700, 300]);
  assert.equal(reasonOf(shards.play(ANN, 'trade.withdraw', made.kind === 'done' ? made.value : {})), 'done');
  assert.deepEqual(goldOf(shards, ANN), [1_000, 0]);
});

test('players of all shards bid on one lot, and each has his gold or his item in the end', () => {
  const shards = world();
  const [item = 0] = itemsOf(shards, ANN);
  const opened = shards.play(ANN, 'auctions.open', { items: [item], gold: 10, forMs: 300_000 });
  const { lot } = (opened as { value: { lot: number } }).value;
  assert.equal(reasonOf(shards.play(BOB, 'auctions.bid', { lot, gold: 50 })), 'done');
  shards.settle();
  assert.deepEqual(goldOf(shards, BOB), [950, 50]);
  assert.equal(reasonOf(shards.play(CID, 'auctions.bid', { lot, gold: 60 })), 'done');
  shards.settle();
  assert.deepEqual(
    [goldOf(shards, BOB), goldOf(shards, CID)],
    [
      [1_000, 0],
      [940, 60],
    ],
  );
  assert.equal(reasonOf(shards.play(BOB, 'auctions.bid', { lot, gold: 990 })), 'done');
  assert.equal(reasonOf(shards.play(BOB, 'auctions.bid', { lot, gold: 1_000 })), 'done', 'he adds what he has left');
  shards.wait(400_000);
  shards.hub.serve('shards.settle', { player: 50, among: [HUB] });
  shards.settle();
  assert.deepEqual(
    [goldOf(shards, ANN), goldOf(shards, BOB), goldOf(shards, CID)],
    [
      [2_000, 0],
      [0, 0],
      [1_000, 0],
    ],
  );
  assert.ok(itemsOf(shards, BOB).includes(item) && !itemsOf(shards, ANN).includes(item));
});

test('lots that one entry opens are all found, in their order, also when others have ended', () => {
  const shards = world();
  // Ann's lots arrive together, and so do Bob's afterwards.
  for (const player of [ANN, BOB]) {
    for (const item of itemsOf(shards, player))
      shards.ask(player, 'auctions.open', { items: [item], gold: 10, forMs: 60_000 });
    shards.settle();
  }
  const found = (after = 0): readonly Lot[] => {
    const { value } = shards.hub.query(CID, 'auctions.search', { kind: null, after }) as {
      readonly value: readonly Lot[];
    };
    return value;
  };
  const sellers = (lots: readonly Lot[]): readonly number[] => lots.map(({ seller }) => seller);
  assert.deepEqual(sellers(found()), [ANN, ANN, ANN, BOB, BOB, BOB]);
  assert.deepEqual(found(found()[1]?.lot), found().slice(2), 'page by page');
  const [, second, third] = found();
  for (const lot of [third, second])
    assert.equal(reasonOf(shards.play(ANN, 'auctions.cancel', { lot: lot?.lot })), 'done');
  assert.deepEqual(sellers(found()), [ANN, BOB, BOB, BOB]);
  assert.deepEqual(sellers(found(second?.lot)), [BOB, BOB, BOB], 'behind one that is over');
});

test("what is for sale in another shard, or on its way there, is locked and not somebody else's", () => {
  const shards = world();
  const [lantern = 0, compass = 0] = itemsOf(shards, ANN);
  const give = (item: number): string => reasonOf(shards.play(ANN, 'trade.give', { to: BOB, gold: 0, items: [item] }));
  const opened = shards.play(ANN, 'auctions.open', { items: [lantern], gold: 10, forMs: 60_000 });
  assert.equal(opened.kind, 'done');
  shards.settle();
  assert.equal(give(lantern), 'item-locked');
  shards.ask(ANN, 'trade.give', { to: BOB, gold: 0, items: [compass] });
  const again = shards.ask(ANN, 'trade.give', { to: CID, gold: 0, items: [compass] });
  assert.equal(reasonOf(shards.answer(ANN, again, 'trade.give')), 'item-locked');
  shards.settle();
  assert.equal(give(compass), 'not-yours');
});

test('a command that is asked again while another shard decides it is decided once', () => {
  const shards = world();
  const gift = { to: BOB, gold: 5, items: [] };
  const number = shards.ask(ANN, 'trade.give', gift);
  shards.ask(ANN, 'trade.give', gift, number);
  shards.settle();
  shards.ask(ANN, 'trade.give', gift, number);
  const answer = shards.answer(ANN, number, 'trade.give');
  assert.deepEqual(answer.kind === 'done' && answer.value, { gold: 995 });
  shards.settle();
  assert.deepEqual(
    [goldOf(shards, ANN), goldOf(shards, BOB)],
    [
      [995, 0],
      [1_005, 0],
    ],
  );
});

test('land is claimed, taxed and lost by owners of any shard', () => {
  const shards = world();
  const at = { cell: '8928308280fffff', isLand: true, place: { lat: 0, lon: 0 } };
  assert.equal(reasonOf(shards.play(ANN, 'land.claim', { at })), 'done');
  assert.deepEqual(goldOf(shards, ANN), [900, 0]);
  assert.equal(reasonOf(shards.play(BOB, 'land.claim', { at })), 'taken');
  assert.deepEqual(goldOf(shards, BOB), [1_000, 0]);
  const nextDay = (): void => {
    shards.wait(86_400_000);
    shards.hub.serve('shards.settle', { player: 50, among: [HUB] });
    shards.settle();
  };
  nextDay();
  assert.deepEqual(goldOf(shards, ANN), [895, 0]);
  assert.equal(reasonOf(shards.play(ANN, 'trade.give', { to: BOB, gold: 895, items: [] })), 'done');
  for (let day = 0; day < 3; day++) nextDay();
  assert.equal(reasonOf(shards.play(BOB, 'land.claim', { at })), 'done', "who can't pay has it no more");
});

test('what the world gives a player arrives where he lives', () => {
  const shards = world();
  shards.hub.serve('rewards.pay', { player: ANN, reward: 'quests/1', gold: 7, item: 'medal' });
  shards.settle();
  assert.deepEqual(goldOf(shards, ANN), [1_007, 0]);
  assert.equal(itemsOf(shards, ANN).length, 4);
});

test('who moves keeps what he has, and what stands of his elsewhere', () => {
  const shards = world();
  const [item = 0] = itemsOf(shards, ANN);
  shards.play(ANN, 'auctions.open', { items: [item], gold: 10, forMs: 300_000 });
  shards.play(ANN, 'trade.offer', { to: BOB, give: { gold: 300, items: [] }, want: { gold: 0, items: [] } });
  shards.settle();
  const before = shards.look(ANN);
  assert.deepEqual(goldOf(shards, ANN), [700, 300]);
  shards.hub.serve('shards.move', { from: ANN, upTo: ANN, to: THIRD });
  shards.settle();
  assert.deepEqual(goldOf(shards, ANN), [700, 300]);
  assert.deepEqual(
    [...itemsOf(shards, ANN)].sort(),
    [...(before as { value: { items: { id: number }[] } }).value.items.map(({ id }) => id)].sort(),
  );
  assert.equal(
    reasonOf(shards.play(ANN, 'trade.give', { to: CID, gold: 1, items: [] })),
    'done',
    'his old session goes on',
  );
  assert.deepEqual(
    [goldOf(shards, ANN), goldOf(shards, CID)],
    [
      [699, 300],
      [1_001, 0],
    ],
  );
});

test('what stands of somebody who moves is seen, also where older news comes the longer way', () => {
  const shards = world();
  const [one = 0, other = 0] = itemsOf(shards, BOB);
  const offer = (item: number) => ({ to: ANN, give: { gold: 0, items: [item] }, want: { gold: 0, items: [] } });
  const first = shards.play(BOB, 'trade.offer', offer(one));
  shards.hub.serve('shards.move', { from: BOB, upTo: BOB, to: HUB });
  shards.settleOnce();
  shards.ask(BOB, 'trade.offer', offer(other));
  shards.settleOnce();
  // The news of it goes to where he lived.
  shards.ask(ANN, 'trade.accept', first.kind === 'done' ? first.value : {});
  shards.settle();
  assert.ok(itemsOf(shards, BOB).includes(other) && !itemsOf(shards, BOB).includes(one));

  const [third = 0] = itemsOf(shards, ANN);
  shards.hub.serve('shards.move', { from: ANN, upTo: ANN, to: THIRD });
  shards.send(HUB, SECOND);
  shards.hub.serve('rewards.pay', { player: ANN, reward: 'quests/1', gold: 7, item: null });
  shards.ask(ANN, 'auctions.open', { items: [third], gold: 10, forMs: 300_000 });
  shards.settle();
  assert.ok(itemsOf(shards, ANN).includes(third));
  assert.deepEqual(goldOf(shards, ANN), [1_007, 0]);
});

test('an offer that was made to somebody before they moved is accepted for what it wants', () => {
  for (const to of [HUB, THIRD]) {
    const shards = world();
    const [item = 0] = itemsOf(shards, CID);
    const [wanted = 0] = itemsOf(shards, ANN);
    const offer = (gold: number) => ({ to: ANN, give: { gold: 0, items: [item] }, want: { gold, items: [wanted] } });
    const made = shards.play(CID, 'trade.offer', offer(70));
    shards.hub.serve('shards.move', { from: ANN, upTo: ANN, to });
    shards.settle();
    assert.equal(reasonOf(shards.play(ANN, 'trade.accept', made.kind === 'done' ? made.value : {})), 'done');
    shards.settle();
    assert.deepEqual(
      [goldOf(shards, ANN), goldOf(shards, CID)],
      [
        [930, 0],
        [1_070, 0],
      ],
    );
    assert.ok(itemsOf(shards, ANN).includes(item) && itemsOf(shards, CID).includes(wanted));
    assert.deepEqual((shards.look(ANN, 'shards.mine') as { value: unknown }).value, []);
  }
});

test("who can't pay what such an offer wants is told so, and keeps what he has", () => {
  const shards = world();
  const offer = { to: ANN, give: { gold: 5, items: [] }, want: { gold: 1_001, items: [] } };
  const made = shards.play(CID, 'trade.offer', offer);
  shards.hub.serve('shards.move', { from: ANN, upTo: ANN, to: THIRD });
  shards.settle();
  assert.equal(reasonOf(shards.play(ANN, 'trade.accept', made.kind === 'done' ? made.value : {})), 'not-enough-gold');
  shards.settle();
  assert.deepEqual(
    [goldOf(shards, ANN), goldOf(shards, CID)],
    [
      [1_000, 0],
      [995, 5],
    ],
  );
});
