// What guests may do with their gold and items: use them, and not give them away.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, holdings as goods, t, table, world } from 'bluemarble';
import { BOUND_SESSIONS } from '../../../src/wire/calls/command.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { auctions } from '../../../src/stock/auctions.ts';
import { guilds } from '../../../src/stock/guilds.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { land } from '../../../src/demo/land.ts';
import { mail } from '../../../src/stock/mail.ts';
import { names } from '../../../src/system/names.ts';
import { trade } from '../../../src/system/trade.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';

const [GUEST, BOB] = [1, 2] as const;
const AT = { cell: '8a1fb46622dffff', isLand: true, place: { lat: 0, lon: 0 } } as const;

/** As a studio writes it. */
const bazaar = feature('linearizable', { goods, sales: table({ sale: t.id, gold: t.int }) }).commands({
  tip: call(
    { takes: { to: t.player, gold: t.int } },
    ({ goods: held, player }, { to, gold }) => void held.pay(player, to, gold),
  ),
  buyHat: call({}, ({ goods: held, sales, player }) => {
    held.spend(player, 10);
    held.make(player, 'hat');
    sales.insert({ gold: 10 });
  }),
});

function open(features: readonly unknown[]): (call: string, args: unknown, player?: number) => string {
  const group = new AskedGroup(features as readonly Feature[]);
  let number = 0;
  const ask = (name: string, args: unknown, player: number = GUEST): string => {
    const session = player === GUEST ? BOUND_SESSIONS + 7 : 8;
    return reasonOf(
      group.answer(
        name,
        group.apply(group.command(player, name, args, { session, number: (number += 1), answeredBelow: number })),
      ),
    );
  };
  for (const player of [GUEST, BOB])
    if (features.includes(holdings)) assert.equal(ask('holdings.open', null, player), 'done');
  return ask;
}

test('a guest gives nothing to others, by whatever call, and takes what others give', () => {
  const ask = open([holdings, trade, auctions, mail, land]);
  const stake = (gold: number): object => ({ gold, items: [] });
  assert.equal(ask('trade.give', { to: BOB, ...stake(5) }), 'may-not-give');
  assert.equal(ask('trade.offer', { to: BOB, give: stake(5), want: stake(0) }), 'may-not-give');
  assert.equal(ask('mail.send', { to: BOB, text: 'for you', ...stake(5) }), 'may-not-give');
  assert.equal(ask('mail.send', { to: BOB, text: 'hello', ...stake(0) }), 'done');
  assert.equal(ask('auctions.open', { items: [1], gold: 1, forMs: 60_000 }), 'may-not-give');
  assert.equal(ask('land.claim', { at: AT }), 'done', 'gold that leaves the world is nobody else’s');
  assert.equal(ask('land.give', { at: AT, to: BOB }), 'may-not-give');
  assert.equal(ask('land.sell', { at: AT, gold: 1 }), 'may-not-give');
  assert.equal(ask('trade.give', { to: GUEST, ...stake(5) }, BOB), 'done');
});

test('a guest fills no treasury', () => {
  const ask = open([names, guilds]);
  assert.equal(ask('guilds.found', { name: 'Guild of Guests' }), 'done');
  assert.equal(ask('guilds.deposit', { gold: 5 }), 'may-not-give');
});

test('the rules of a studio hold guests back, too, where gold goes to others', () => {
  const ask = open([holdings, ...world({ bazaar })]);
  assert.equal(ask('bazaar.tip', { to: BOB, gold: 5 }), 'may-not-give');
  assert.equal(ask('bazaar.buyHat', null), 'done');
  assert.equal(ask('bazaar.tip', { to: GUEST, gold: 5 }, BOB), 'done');
});
