// The manual's two recipes run their real functions in a simulated world, against stand-ins on loopback.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import herald from '../../../examples/herald.ts';
import receipts from '../../../examples/receipts.ts';
import { openDiscord, openGooglePlay, playError } from '../../support/outside-services.ts';

test("boasts wait for Discord's rate limit, keep their order and their thread, and mention nobody", async (t) => {
  const discord = await openDiscord(t);
  const secrets = { DISCORD_WEBHOOK: `${discord.secrets.DISCORD_WEBHOOK}?thread_id=77` };
  const game = await simulate(herald, { effects: { 'herald.post': { secrets } } });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const heard: string[] = [];
  ann.herald.posted.on(({ outcome }) => heard.push(outcome));
  discord.next.push([429, undefined, { 'retry-after': '3' }]);
  await ann.herald.boast({ text: '@everyone I won' }).orThrow();
  await bob.herald.boast({ text: 'me too' }).orThrow();
  await game.pass('2 s');
  assert.equal(discord.requests, 1);
  await game.pass('2 s');
  assert.deepEqual([discord.messages, discord.mentions], [['@everyone I won', 'me too'], 0]);
  assert.equal(discord.query, 'thread_id=77&wait=true');
  discord.next.push([502], [404, { message: 'Unknown Webhook' }]);
  await ann.herald.boast({ text: 'again' }).orThrow();
  await game.pass('3 s');
  assert.deepEqual([heard, discord.requests], [['done', 'rejected'], 5]);
});

test('a receipt pays once across players and shards, and its refund takes the gold back once', async (t) => {
  const play = await openGooglePlay(t);
  const real = { secrets: play.secrets };
  const effects = { 'shop.verify': real, 'shop.consume': real, 'shop.listRefunds': real };
  const game = await simulate(receipts, { twin: true, effects });
  const all = [await game.player('ann'), await game.player('bob'), await game.player('cem')] as const;
  const heard: string[] = [];
  for (const each of all) each.shop.redeemed.on(({ result }) => heard.push(result));
  const redeem = async (...tokens: string[]): Promise<string[]> => {
    await Promise.all(tokens.map((token, at) => all[at]?.shop.redeem({ product: 'gold_100', token }).orThrow()));
    await game.pass('3 s');
    return heard.splice(0).sort();
  };
  const gold = async (): Promise<number> =>
    (await Promise.all(all.map((each) => each.holdings.mine().orThrow()))).reduce((sum, each) => sum + each.gold, 0);
  play.sell('one', { quantity: 2 });
  play.next.push([503], playError(404, 'applicationNotFound'), playError(409, 'concurrentUpdate'));
  assert.deepEqual(await redeem('one', 'one', 'one'), ['already-redeemed', 'already-redeemed', 'paid']);
  assert.deepEqual([await gold(), play.purchases.get('one')?.['consumptionState']], [200, 1]);

  play.sell('slow', { purchaseState: 2 });
  play.sell('theirs', { obfuscatedExternalAccountId: '999' });
  play.sell('other', { productId: 'hat' });
  for (const token of ['kept', 'overtaken']) play.sell(token);
  assert.deepEqual(await redeem('forged', 'slow', 'theirs'), ['not-bought', 'not-yours', 'pending']);
  assert.deepEqual(await redeem('other', 'kept'), ['not-bought', 'paid']);
  play.next.push(playError(404, 'purchaseTokenNotFound'), playError(410, 'purchaseTokenNoLongerValid'));
  assert.deepEqual(await redeem('unknown', 'expired'), ['not-bought', 'not-bought']);

  play.voided.push(...Array.from({ length: 10 }, (_, at) => `old${at}`), 'one', 'overtaken');
  await game.pass('2.5 h');
  assert.deepEqual(await redeem('overtaken'), ['already-redeemed']);
  assert.equal(await gold(), 100);
  assert.partialDeepStrictEqual(await game.call('shop.order', { order: 'GPA.one' }).orThrow(), {
    isRefunded: true,
    owed: 0,
  });
});

test('an order that a restore took back pays once, and only through staff if it was consumed', async (t) => {
  const play = await openGooglePlay(t);
  const real = { secrets: { ...play.secrets, PLAY_APP: `${play.secrets.PLAY_APP}/` } };
  const game = await simulate(receipts, { effects: { 'shop.verify': real, 'shop.consume': real } });
  const ann = await game.player('ann');
  const [{ player }, product, heard] = [ann.session, 'gold_100' as const, new Array<string>()];
  ann.shop.redeemed.on(({ result }) => heard.push(result));
  const redeem = async (token: string): Promise<string | undefined> => {
    await ann.shop.redeem({ product, token }).orThrow();
    await game.pass('2 s');
    return heard.splice(0).at(-1);
  };
  const deliver = async (token: string, more: object = {}): Promise<string | undefined> => {
    await game.call('shop.deliver', { player, product, token, ...more }).orThrow();
    await game.pass('2 s');
    return ((await game.call('shop.delivery', { token }).orThrow()) as { result?: string } | null)?.result;
  };
  const gold = async (): Promise<number> => (await ann.holdings.mine().orThrow()).gold;

  play.sell('consumed', { consumptionState: 1, obfuscatedExternalAccountId: String(player) });
  assert.deepEqual([await redeem('consumed'), await gold()], ['ask-support', 0]);
  assert.deepEqual([await deliver('consumed'), await deliver('consumed')], ['paid', 'already-redeemed']);
  assert.deepEqual([await redeem('consumed'), await gold()], ['already-redeemed', 100]);

  play.sell('open');
  await game.call('shop.deliver', { player, product, token: 'open' }).orThrow();
  await redeem('open');
  assert.deepEqual([await gold(), play.purchases.get('open')?.['consumptionState']], [200, 1]);

  play.sell('refunded', { consumptionState: 1, purchaseState: 1 });
  play.sell('lost-account', { consumptionState: 1, obfuscatedExternalAccountId: '999' });
  assert.deepEqual([await deliver('refunded'), await deliver('lost-account')], ['not-bought', 'not-yours']);
  assert.equal(await deliver('lost-account', { player: 999 }), 'not-open');
  assert.deepEqual([await deliver('lost-account', { buyer: 999 }), await gold()], ['paid', 300]);

  play.paths.length = 0;
  for (const token of ['..', '.', '../open:consume']) assert.equal(await redeem(token), 'not-bought');
  assert.deepEqual(play.paths, ['/purchases/products/gold_100/tokens/..%2Fopen%3Aconsume']);
});
