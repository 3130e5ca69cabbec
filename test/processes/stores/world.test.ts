// A real world sells through the stand-ins of all four stores, to the shipped client.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { connect } from 'bluemarble/client';
import { run } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { openApple } from '../../support/stores/apple.ts';
import { openGoogle } from '../../support/stores/google.ts';
import type { Notice } from '../../support/stores/stand-in.ts';
import { openSteam } from '../../support/stores/steam.ts';
import { openStripe, signedByStripe } from '../../support/stores/stripe.ts';
import type shopWorld from '../../support/stores/world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
const FILE = join(ROOT, 'test/support/stores/world.ts');
const LIBRARIES = ['stripe', '@apple', '@googleapis'];
type StoreName = 'steam' | 'stripe' | 'google' | 'apple';

async function openShop(t: TestContext) {
  const [steam, stripe, google, apple] = await Promise.all([openSteam(t), openStripe(t), openGoogle(t), openApple(t)]);
  const secrets = { ...steam.secrets, ...stripe.secrets, ...google.secrets, ...apple.secrets };
  const addresses = { STEAM_URL: steam.address, STRIPE_URL: stripe.address, GOOGLE_URL: google.address };
  const environment = { ...secrets, ...addresses, APPLE_URL: apple.address, APPLE_ROOT_ID: apple.signer.root };
  const port = await freeBasePort();
  Object.assign(process.env, environment);
  const world = up(t, folderOf(t), '--world', FILE, '--port', String(port));
  for (const name of Object.keys(environment)) delete process.env[name];
  const gateway = (await until(world, allUp)).nodes[0]?.playersAt ?? '';
  const enter = async (steamId: string) => {
    const me = await connect<typeof shopWorld>(gateway).enter({ steam: steamId });
    t.after(() => me.session.close());
    return {
      hasGold: (gold: number) =>
        waitUntil(`${steamId} has ${gold} gold`, async () => (await me.holdings.mine().orThrow()).gold === gold),
      async begin(store: StoreName) {
        const begun = Promise.withResolvers<{ readonly address: string | null; readonly reason: string | null }>();
        const stop = me.purchases.begun.on(begun.resolve);
        const { tag } = await me.purchases.begin({ product: 'purse', store }).orThrow();
        return { tag, ...(await begun.promise.finally(stop)) };
      },
      async redeem(store: StoreName, receipt: string): Promise<string> {
        const redeemed = Promise.withResolvers<{ readonly result: string }>();
        const stop = me.purchases.redeemed.on(redeemed.resolve);
        await me.purchases.redeem({ store, receipt }).orThrow();
        return (await redeemed.promise.finally(stop)).result;
      },
    };
  };
  const post = async (store: StoreName, { body, headers }: Notice): Promise<number> => {
    const address = `http://${new URL(gateway).host}/v1/hooks/purchases.${store}`;
    return (await fetch(address, { method: 'POST', body, headers })).status;
  };
  // Staff spare the test its wait for the world's next reading of the stores' lists.
  const reread = () =>
    run(
      world.folder,
      'feature',
      'call',
      'purchases.reread',
      `{"sinceMs":${Date.now() - 3_600_000}}`,
      '--why',
      'a test',
    );
  return { steam, stripe, google, apple, secrets, world, enter, post, reread };
}

test('each paid order is delivered once and each refund taken back, whatever happens to webhooks', async (t) => {
  const { steam, stripe, google, apple, secrets, world, enter, post, reread } = await openShop(t);
  const [ann, bob] = [await enter('76561197972751825'), await enter('76561197972751826')];

  // Steam drops its answer after it has charged.
  await ann.begin('steam');
  const [order = assert.fail('Steam has no order')] = steam.orders.values();
  steam.drop(/FinalizeTxn/);
  steam.set(order.orderid, 'Approved');
  assert.deepEqual(
    [await ann.redeem('steam', order.orderid), await bob.redeem('steam', order.orderid)],
    ['paid', 'not-yours'],
  );
  await ann.hasGold(100);
  assert.deepEqual([order.steamid, order.charges], ['76561197972751825', 1]);

  // A webhook pays nothing if it's forged, or if Stripe doesn't confirm it.
  stripe.drop(/POST/);
  assert.match((await ann.begin('stripe')).address ?? '', /^https:\/\/checkout\.example\.com\/c\/pay\/cs_live_a0#/);
  const object = { id: 'cs_live_a0', payment_status: 'paid', metadata: { bluemarble_price: 'price_gems' } };
  const claim = { type: 'checkout.session.completed', data: { object } };
  assert.deepEqual(
    [await post('stripe', signedByStripe(claim, 'guessed')), await post('stripe', signedByStripe(claim))],
    [403, 200],
  );
  assert.equal(await ann.redeem('stripe', 'cs_live_a0'), 'pending');
  const paid = stripe.pay('cs_live_a0');
  assert.deepEqual(await Promise.all([paid, paid, paid].map((each) => post('stripe', each))), [200, 200, 200]);
  await ann.hasGold(200);
  // This webhook gets lost.
  await ann.begin('stripe');
  stripe.pay('cs_live_a1');
  await reread();
  await ann.hasGold(300);

  // The apps have crashed before they could redeem, so only the stores' webhooks come.
  const bought = google.sell({ tag: (await ann.begin('google')).tag });
  const [transaction, charged] = apple.sell({ appAccountToken: (await ann.begin('apple')).tag.toUpperCase() });
  google.drop(/:consume/);
  assert.equal(await post('google', { ...bought.notice, headers: {} }), 403);
  assert.equal(await post('apple', apple.notice('ONE_TIME_CHARGE', transaction, { environment: 'Xcode' })), 403);
  assert.deepEqual([await post('google', bought.notice), await post('apple', charged)], [200, 200]);
  await ann.hasGold(500);
  await waitUntil('the purchase is consumed', () => bought.isConsumed);
  const stolen = [await bob.redeem('google', bought.token), await bob.redeem('apple', transaction.transactionId)];
  assert.deepEqual([stolen, await ann.redeem('google', bought.token)], [['not-yours', 'not-yours'], 'paid']);

  const [inSandbox] = apple.sell({ appAccountToken: (await bob.begin('apple')).tag, environment: 'Sandbox' });
  const tested = google.sell({ tag: (await bob.begin('google')).tag, isTest: true });
  const results = [await bob.redeem('apple', inSandbox.transactionId), await bob.redeem('google', tested.token)];
  // The manual's former recipe has paid for this purchase, and has consumed it.
  results.push(await bob.redeem('google', google.sell({ tag: '2', isConsumed: true }).token));
  assert.deepEqual(results, ['sandbox', 'sandbox', 'ask-support']);

  assert.deepEqual(
    [await post('stripe', stripe.dispute('cs_live_a0', 'lost')), await post('apple', apple.refund(transaction))],
    [200, 200],
  );
  await ann.hasGold(300);
  // These webhooks get lost too, and Steam sends none.
  steam.set(order.orderid, 'Chargedback');
  stripe.refund('cs_live_a1');
  google.refund(bought);
  await reread();
  await ann.hasGold(0);
  stripe.dispute('cs_live_a0', 'won');
  apple.reverseRefund(transaction);
  await reread();
  await Promise.all([ann.hasGold(200), bob.hasGold(0)]);

  await end(world, 'SIGTERM');
  const files = readdirSync(world.folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  const written = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
  const all = [...written, await world.out, await world.err].join();
  assert.match(all, /STORE_UNREACHABLE/);
  for (const secret of [...Object.values(secrets), 'PRIVATE KEY'])
    assert.ok(!all.includes(secret), 'a secret is written');
});

test('a world file names stores without their libraries and keys, and a deployment asks for the libraries', async (t) => {
  const studio = studioFolder(t);
  const installed = join(studio, 'node_modules/bluemarble');
  unlinkSync(installed);
  for (const name of ['dist', 'package.json']) cpSync(join(ROOT, name), join(installed, name), { recursive: true });
  mkdirSync(join(installed, 'node_modules'));
  for (const name of readdirSync(join(ROOT, 'node_modules')).filter((each) => !LIBRARIES.includes(each)))
    symlinkSync(join(ROOT, 'node_modules', name), join(installed, 'node_modules', name));
  cpSync(FILE, join(studio, 'world.ts'));
  writeFileSync(
    join(studio, 'package.json'),
    '{ "name": "game", "type": "module", "dependencies": { "bluemarble": "file:bluemarble.tgz" } }',
  );
  writeFileSync(join(studio, 'package-lock.json'), '{}');
  const script = `
    import { appleStore, googleStore, stripeStore } from 'bluemarble';
    await import('./world.ts');
    const address = 'http://127.0.0.1:9';
    const stores = [
      stripeStore({ returnTo: address, address }),
      googleStore({ packageName: 'a.b', address }),
      appleStore({ bundleId: 'a.b', appId: 1, address, sandboxAddress: address }),
    ];
    for (const store of stores)
      await store.changes({ sinceMs: 0, untilMs: 1, page: null }, { secrets: {} }).catch((e) => console.log(e.code, e.message));`;
  const node = (...words: string[]) => promisify(execFile)(process.execPath, words, { cwd: studio });
  const { stdout } = await node('--input-type=module', '-e', script);
  assert.match(
    stdout,
    /^INSTALL_STRIPE .*`npm install stripe`\nINSTALL_GOOGLEAPIS_.*\nINSTALL_APPLE_APP_STORE_SERVER_LIBRARY /,
  );
  await assert.rejects(node(join(installed, 'dist/cli/main.js'), 'world', 'deploy', 'docker'), {
    stderr: /Run `npm install --save-prod stripe @googleapis\/androidpublisher @apple\/app-store-server-library`/,
  });
});
