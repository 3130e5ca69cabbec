// What a drill plays, gives and leaves out in a world that chooses its stock features.
import assert from 'node:assert/strict';
import test from 'node:test';
import { missingGoods } from '../../src/chaos/drill-goods.ts';
import { lastingStock, uncheckedIn } from '../../src/chaos/drilled-world.ts';
import { noFightIn } from '../../src/chaos/fighters.ts';
import { playedBy, tryDeeds } from '../../src/chaos/own-player.ts';
import { Random } from '../../src/base/random.ts';
import { startingGoodsOf } from '../../src/system/holdings.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import bare from '../sim/worlds/bare.ts';
import ownChat from '../sim/worlds/own-chat.ts';
import withoutOptions from './worlds/purses.ts';

const filesOf = (...worlds: readonly (readonly Feature[])[]) => worlds.map((features) => ({ features }));

test('a drill uses a stock feature only if every file has it, and never takes a studio’s for it', () => {
  const used = (...worlds: readonly (readonly Feature[])[]) =>
    ['chat', 'mail'].filter(lastingStock(filesOf(...worlds)));
  assert.deepEqual(
    [used(), used(withoutOptions)],
    [
      ['chat', 'mail'],
      ['chat', 'mail'],
    ],
  );
  assert.deepEqual([used(ownChat), used(withoutOptions, ownChat), used(ownChat, bare)], [['mail'], ['mail'], []]);
});

test('a drill names what it can’t check, and why', () => {
  assert.deepEqual([uncheckedIn([]), uncheckedIn(filesOf(withoutOptions))], [[], []]);
  assert.deepEqual(uncheckedIn(filesOf(ownChat)), [
    'chat channels, because this world lacks the stock feature chat',
    'workshops and rare items, because this world lacks the stock feature crafting',
    'auctions, because this world lacks the stock feature auctions',
    'items sent through regions, because this world lacks the stock feature freight',
    'land claims, because this world lacks the stock feature land',
    "the order of gifts between players, because this world lacks the option trade: 'gifts'",
    'the CRDT store, because none of your features is convergent or tunable',
  ]);
});

test('the operator gives players only the goods that they lack', () => {
  assert.equal(missingGoods(startingGoodsOf(withoutOptions)), undefined);
  assert.deepEqual(missingGoods(startingGoodsOf(bare)), { gold: 1_000, items: ['lantern', 'compass', 'rope'] });
  const kinds = [
    { kind: 'flask', stack: 10, slot: null },
    { kind: 'axe', stack: 1, slot: null },
  ];
  const catalogue = { kinds, currencies: [], props: [], bag: 24 };
  assert.deepEqual(missingGoods({ gold: 1_000, items: [] }, catalogue), { gold: 0, items: ['axe'] });
  assert.deepEqual(missingGoods({ gold: 5_000, items: ['rope'] }), { gold: 0, items: ['lantern', 'compass'] });
});

test('a nextAction that calls a stock feature which the world lacks is refused', () => {
  const drawDeed = () => ({ call: 'mail.mine', args: null });
  const tryIn = (features: readonly Feature[]) =>
    tryDeeds(playedBy({ groups: [] }, { features, drawDeed }), new Random(1));
  tryIn(ownChat);
  assert.throws(() => tryIn(bare), /"mail.mine", which players can't ask/);
});

test('a fight in a world without wilds is refused with what to leave out', () => {
  const { message } = noFightIn({ file: 'world.ts', features: bare });
  assert.match(message, /stock feature wilds, and world.ts doesn't have it. Leave out --fight/);
});
