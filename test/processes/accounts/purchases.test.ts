// Real worlds sell through stores on loopback, and `dev` sells through the pretend store.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { connect } from 'bluemarble/client';
import { gatewaysOf, run, untilBackedUp } from '../../support/backed-world.ts';
import { devProject } from '../../support/dev-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { runCommand } from '../../support/program.ts';
import { end, folderOf, up, type Up } from '../../support/real-world.ts';
import type { shopWorld } from '../../support/shop-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { TestStore } from '../../support/test-store.ts';
import { waitUntil } from '../../support/wait-until.ts';

type Shop = ReturnType<typeof shopWorld>['file'];

const FILE = `import { reject, world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';
function storeAt(name) {
  const posting = (method) => async (given, { secrets, signal }) => {
    const body = JSON.stringify([name, method, given]);
    return (await fetch(secrets.TEST_STORES, { method: 'POST', body, signal })).json();
  };
  return {
    secrets: ['TEST_STORES'],
    hasSecretReceipts: name === 'app',
    skuOf: (listing) => listing,
    ...Object.fromEntries(['begin', 'ask', 'changes', 'finish'].map((method) => [method, posting(method)])),
    ...(name === 'web' && { finish: undefined }),
    notified: async ({ headers, body }) =>
      headers.signature === 'right' ? [new TextDecoder().decode(body).split(' ')[0]] : reject('forged'),
  };
}
const stores = { web: storeAt('web'), app: storeAt('app') };
const products = { purse: { gives: { gold: 100 }, web: 'purse', app: 'purse' } };
export default world({}, { stock: [purchases({ stores, products })] });
`;

async function openStores(t: TestContext) {
  const stores = { web: new TestStore('web'), app: new TestStore('app') };
  const server = createServer(async (request, response) => {
    const [name, method, given] = (await json(request)) as [keyof typeof stores, 'ask', string];
    const means = { secrets: {}, signal: t.signal, isRealWorld: true };
    response.end(JSON.stringify((await stores[name].store[method](given, means)) ?? null));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  process.env['TEST_STORES'] = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  t.after(() => {
    delete process.env['TEST_STORES'];
    server.close().closeAllConnections();
  });
  return stores;
}

async function enter(t: TestContext, address: string, name?: string) {
  const entrance = connect<Shop>(address, { device: join(folderOf(t), 'device.json') });
  const me = await (name === undefined ? entrance.enter() : entrance.enter({ name, password: 'long enough' }));
  t.after(() => me.session.close());
  const has = (gold: number) =>
    waitUntil(`${name} has ${gold} gold`, async () => (await me.holdings.mine().orThrow()).gold === gold);
  const newest = (wanted: (order: { state: string; address: string | null; reason: string | null }) => boolean) =>
    waitUntil('the order goes on', async () => (await me.purchases.mine().orThrow()).slice(0, 1).find(wanted));
  return { me, has, newest };
}

test('a real world refuses guests, sandboxes and pretence, and delivers each order again after a restore', async (t) => {
  const [stores, to, file] = [await openStores(t), folderOf(t), join(studioFolder(t), 'world.js')];
  writeFileSync(file, FILE);
  const gatewayOf = async (world: Up) => (await gatewaysOf(world))[0] ?? '';
  const world = up(t, folderOf(t), '--topology', 'small', '--world', file, '--port', String(await freeBasePort()));
  const gateway = await gatewayOf(world);
  const [ann, guest] = [await enter(t, gateway, 'ann'), await enter(t, gateway)];
  const at = new Date(JSON.parse(await run(world.folder, 'backup', '--to', to, '--json')).newestAtMs).toISOString();
  const begin = async (buyer: typeof ann, store: 'web' | 'app') =>
    buyer.me.purchases.begin({ product: 'purse', store });
  assert.partialDeepStrictEqual(await begin(guest, 'web'), { reason: 'link-first' });
  await run(world.folder, 'feature', 'call', 'proofs.letGuestsGive', '{"may":true}', '--why', 'a test');
  const freeGuest = await enter(t, gateway);
  await begin(freeGuest, 'web');
  await freeGuest.newest(({ reason }) => reason === 'link-first');

  const notify = async (receipt: string, signature = 'right') => {
    const address = `http://${new URL(gateway).host}/v1/hooks/purchases.web`;
    return (await fetch(address, { method: 'POST', body: `${receipt} ${Math.random()}`, headers: { signature } }))
      .status;
  };
  const opened = async () => {
    await begin(ann, 'web');
    const { order, address } = await ann.newest((each) => each.address !== null);
    return { order, receipt: address?.split('/').at(-1) ?? '' };
  };
  const sandboxed = await opened();
  const pretended = JSON.stringify({ order: sandboxed.order, news: 'pay' });
  const refused = await runCommand([
    'feature',
    'call',
    'purchases.pretend',
    pretended,
    '--why',
    'a test',
    '--data',
    world.folder,
  ]);
  assert.match(refused.err, /not-pretend|not pretend/);
  stores.web.change(sandboxed.receipt, { state: 'paid', isSandbox: true });
  await notify(sandboxed.receipt);
  await ann.newest(({ reason }) => reason === 'sandbox');
  const [kept, refunded] = [await opened(), await opened()];
  for (const { receipt } of [kept, refunded]) stores.web.change(receipt, { state: 'paid' });
  assert.ok((await notify(kept.receipt, 'wrong')) >= 400);
  assert.deepEqual([await notify(kept.receipt), await notify(refunded.receipt)], [200, 200]);
  const { tag } = await ann.me.purchases.begin({ product: 'purse', store: 'app' }).orThrow();
  for (const receipt of [stores.app.sell('purse', { tag }), stores.app.sell('purse')])
    await ann.me.purchases.redeem({ store: 'app', receipt }).orThrow();
  await ann.has(400);
  await waitUntil('the app store has finished both', () => stores.app.all.every(({ isFinished }) => isFinished));
  assert.match(
    await run(world.folder, 'player', 'who', 'ann', '--why', 'a test'),
    /purchases +order \d+, purse at app: delivered/,
  );
  assert.ok((await run(world.folder, 'player', 'export', 'ann', '--why', 'a test')).includes(kept.receipt));
  await untilBackedUp(world);
  for (const { me } of [ann, guest, freeGuest]) me.session.close();
  await end(world, 'SIGTERM');

  stores.web.change(refunded.receipt, { state: 'refunded' });
  const restored = up(t, folderOf(t), '--replace', '--backup', to, '--at', at);
  const back = await enter(t, await gatewayOf(restored), 'ann');
  // The world would read the lists by itself within 15 minutes.
  await run(restored.folder, 'feature', 'call', 'purchases.reread', `{"sinceMs":${Date.now()}}`, '--why', 'a test');
  await back.has(100);
  for (const _twice of [1, 2]) await run(restored.folder, 'backup', '--lost-work', '--deliver');
  await back.has(300);
  const states = (await back.me.purchases.mine().orThrow()).map(({ state }) => state);
  assert.deepEqual(states.toSorted(), ['delivered', 'delivered', 'delivered', 'refunded']);
  await end(restored, 'SIGTERM');
});

test('under dev, a developer pays with a click and refunds with a command, without any key', async (t) => {
  const project = await devProject(t, FILE.replace('function storeAt', '// @ts-nocheck\nfunction storeAt'));
  const first = project.run();
  const before = await enter(t, (await first.next('ready')).address, 'ann');
  await before.me.purchases.begin({ product: 'purse', store: 'web' }).orThrow();
  const { order, address } = await before.newest((each) => each.address !== null);
  before.me.session.close();
  await first.end();
  const dev = project.run();
  const { address: gateway, folder } = await dev.next('ready');
  const ann = await enter(t, gateway, 'ann');
  assert.match(await (await fetch(address ?? '')).text(), /purse for player \d+: begun/);
  assert.match(await (await fetch(`${address}?pay`)).text(), /<button formaction="\?pay">Pay/);
  assert.equal((await fetch(new URL(`/guess/${order}?pay`, address ?? ''), { method: 'POST' })).status, 404);
  assert.equal((await ann.newest(() => true)).state, 'begun');
  assert.equal((await fetch(`${address}?pay`, { method: 'POST' })).status, 200);
  await ann.has(100);
  await run(
    folder,
    'feature',
    'call',
    'purchases.pretend',
    JSON.stringify({ order, news: 'refund' }),
    '--why',
    'a test',
  );
  await ann.has(0);
  ann.me.session.close();
  await dev.end();
});
