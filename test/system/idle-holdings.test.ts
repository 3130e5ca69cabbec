// Holdings are closed only while nothing needs them, and sums still balance.
import assert from 'node:assert/strict';
import test from 'node:test';
import { idleHoldings } from '../../src/system/idle-holdings.ts';
import { LETTER_MS } from '../../src/stock/mail.ts';
import { answersOf } from '../support/asked-copies.ts';
import { IdleWorld, valueIn } from '../support/idle-world.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

test('holdings stay while an offer, a letter or another shard needs them, or if anything in them has changed', () => {
  const world = new IdleWorld();
  const { economy } = world;
  const [idle, asker, asked, writer, giver, taker, reader] = Array.from({ length: 7 }, () => world.holder());
  const [elsewhere, unopened] = [world.guest(), world.guest()];
  const nothing = { gold: 0, items: [] };
  valueIn(economy.ask(asker ?? 0, 'trade.offer', { to: asked, give: { gold: 1, items: [] }, want: nothing }));
  valueIn(economy.ask(writer ?? 0, 'mail.send', { to: reader, text: 'hello', ...nothing }));
  valueIn(economy.ask(giver ?? 0, 'trade.give', { to: taker, gold: 0, items: [13] }));
  valueIn(economy.serve('shards.settle', { player: elsewhere, among: [77] }));
  const guests = Array.from({ length: unopened }, (_, place) => place + 1);
  const inUse = [asker, asked, writer, giver, taker, reader, elsewhere];
  assert.deepEqual(valueIn(economy.query(0, 'idle-holdings.among', { guests })), { untouched: [idle], inUse });
  assert.deepEqual(valueIn(economy.serve('idle-holdings.close', { guests: [...guests, 1] })), [idle]);
  economy.restart();
  economy.timeMs += LETTER_MS;
  assert.deepEqual(valueIn(economy.serve('idle-holdings.close', { guests })), [asker, asked, writer, reader]);
  const gold = { goldMinted: 2_000, goldHeld: 2_000, goldLocked: 0 };
  const items = { itemsMinted: 21, itemsConsumed: 15, itemsHeld: 6, itemsLocked: 0 };
  assert.deepEqual(valueIn(economy.query(0, 'holdings.audit')), { players: 2, ...gold, ...items });
  for (const [call, answers] of answersOf(idleHoldings, 'operator')) {
    if (!OF_ALL_TABLES.some((each) => call.endsWith(each))) assert.deepEqual(economy.reasons.get(call), answers, call);
  }
});
