// A log-in is repeated during a failover. Its first try can reach the log after the player's next calls.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { Random } from '../../src/base/random.ts';
import { memoryStore } from '../../src/client/device-store.ts';
import type { Player } from '../../src/client/index.ts';
import { proofsOf } from '../../src/system/proofs.ts';
import { decodeCommand, serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { ANN, MailingWorld, resultOf } from '../support/mailing-world.ts';

const OF = { name: 'proofs.of', shape: proofsOf };
const BOB = { name: 'bob', password: 'correct horse' };
const remember = { remember: true };

/** Records the commands for the log of accounts, and the frames of the clients. */
function recorded(t: TestContext) {
  const [w, entries, frames] = [new MailingWorld(), [] as Uint8Array[], [] as string[]];
  const log = w.tiny.group('auth');
  log.conduct = (command) => {
    if (!entries.includes(command) && /^(accounts|proofs|emails)\./.test(decodeCommand(command).call))
      entries.push(command);
    return 'apply';
  };
  return {
    w,
    at: (device = memoryStore()) => w.at(device, (text) => (frames.push(text), false)),
    kept: (player: Player<unknown>) => (t.after(() => player.session.close()), player),
    /** Returns each player's ways in. */
    ways() {
      const all = [];
      for (let player = 1; ; player++) {
        const found = serviceValue(OF, log.read(serviceQuery(OF, { player })));
        if (found === undefined) return all;
        all.push({ ...found, devices: found.devices.map(({ number, device }) => ({ number, device })) });
      }
    },
    /** Gives the log each command again. */
    repeatEntries: () => entries.forEach((entry) => log.propose(entry, () => {})),
    /** Delivers the latest such frame on two more links, which seem to stand although their client has left. */
    async repeatFrame(call: string) {
      const frame = frames.map((text) => JSON.parse(text)).findLast((each) => each.call === call) ?? assert.fail();
      for (const link of [w.tiny.link(), w.tiny.link()]) {
        link.send(frame);
        await w.tiny.clock.live(50);
      }
    },
  };
}

type Recorded = ReturnType<typeof recorded>;
type Store = ReturnType<typeof memoryStore>;

/** Each logs in with a device, and names the frame that does so. */
const LOG_INS: Record<string, (r: Recorded, device: Store) => PromiseLike<Player<unknown>>> = {
  'account.register': (r, device) => r.at(device).signUp(BOB, remember),
  'account.logIn': async (r, device) => (r.kept(await r.at().signUp(BOB)), r.at(device).logIn(BOB, remember)),
  'account.logInByEmail': async (r, device) => (r.kept(await r.w.signUp()), r.at(device).logIn(ANN, remember)),
  'account.registerByEmail': async (r, device) =>
    r.at(device).signUp({ ...ANN, code: await r.w.code('verify') }, remember),
  'account.logInBy': (r, device) => r.at(device).enter({ steam: 'bob' }, remember),
};

for (const [late, deliver] of [
  ["a copy of the gateway's command", (r: Recorded) => r.repeatEntries()],
  ["the client's first try", (r: Recorded, call: string) => r.repeatFrame(call)],
] as const) {
  for (const [call, logIn] of Object.entries(LOG_INS)) {
    test(`after ${call}, ${late} doesn't bring back a device that was signed out`, async (t) => {
      const [r, device] = [recorded(t), memoryStore()];
      const { account } = r.kept(await logIn(r, device));
      const { devices } = await account.proofs().orThrow();
      await account.endDevice(devices.find(({ isThis }) => isThis) ?? assert.fail()).orThrow();
      const before = r.ways();
      await deliver(r, call);
      assert.deepEqual(r.ways(), before);
      assert.equal(await resultOf(r.at(device).enter()), 'signed-out');
    });

    test(`after ${call}, ${late} leaves the device its number`, async (t) => {
      const r = recorded(t);
      r.kept(await logIn(r, memoryStore()));
      const before = r.ways();
      await deliver(r, call);
      assert.deepEqual(r.ways(), before);
    });
  }

  for (const options of [{}, remember]) {
    test(`${late} makes no player for an unlinked service, with ${JSON.stringify(options)}`, async (t) => {
      const r = recorded(t);
      await r
        .kept(await r.at().signUp(BOB))
        .account.link({ steam: 'bob' })
        .orThrow();
      const { account } = r.kept(await r.at().enter({ steam: 'bob' }, options));
      await account.unlink({ issuer: 'steam' }).orThrow();
      await deliver(r, 'account.logInBy');
      assert.equal(r.ways().length, 1);
      assert.equal((await account.link({ steam: 'bob' })).kind, 'done');
    });
  }

  test(`${late} doesn't give a device to the player who has linked the service since`, async (t) => {
    const [r, device] = [recorded(t), memoryStore()];
    const [bob, ann] = [r.kept(await r.at().signUp(BOB)), r.kept(await r.w.signUp())];
    await bob.account.link({ steam: 'shared' }).orThrow();
    await r
      .kept(await r.at(device).enter({ steam: 'shared' }, remember))
      .account.unlink({ issuer: 'steam' })
      .orThrow();
    await ann.account.link({ steam: 'shared' }).orThrow();
    await deliver(r, 'account.logInBy');
    assert.equal(await resultOf(r.at(device).enter()), 1);
  });
}

test('a service that was just unlinked still makes a new player for a client that waits', async (t) => {
  const r = recorded(t);
  const { account } = r.kept(await r.at().signUp(BOB));
  await account.link({ steam: 'bob' }).orThrow();
  await account.unlink((await account.proofs().orThrow()).identities[0] ?? assert.fail()).orThrow();
  assert.equal(await resultOf(r.at().enter({ steam: 'bob' })), 2);
  assert.equal(await resultOf(r.at().enter({ steam: 'bob' })), 2);
});

test("a studio's own client can keep its device's ID after a log-out, by asking again", async (t) => {
  const r = recorded(t);
  r.kept(await r.at().signUp(BOB));
  const device = { device: 'd'.repeat(32), key: 'k'.repeat(64), name: 'console', isKept: true };
  const link = r.w.tiny.link();
  async function logIn() {
    const id = link.send({ call: 'account.logIn', args: BOB, device });
    await r.w.tiny.clock.live(100);
    return link.outcome(id)?.['kind'];
  }
  assert.equal(await logIn(), 'done');
  const { account } = r.kept(await r.at().logIn(BOB));
  await account.endDevice((await account.proofs().orThrow()).devices[0] ?? assert.fail()).orThrow();
  const other = r.w.tiny.link();
  const kinds = [];
  for (let count = 0; count < 2; count++) {
    const id = other.send({ call: 'account.logIn', args: BOB, device });
    await r.w.tiny.clock.live(100);
    kinds.push(other.outcome(id)?.['kind']);
  }
  assert.deepEqual(kinds, ['unavailable', 'done']);
  assert.equal(r.ways()[0]?.devices.length, 1);
});

for (const seed of [1, 2, 3, 4, 5, 6, 7, 8]) {
  test(`copies of all earlier commands change no player's ways in, after any calls (seed ${seed})`, async (t) => {
    const [r, random] = [recorded(t), new Random(seed)];
    const pick = <Item>(items: readonly Item[]): Item => random.pick(items) ?? assert.fail();
    const stores = [memoryStore(), memoryStore(), memoryStore()];
    let { password } = ANN;
    let me = r.kept(await r.w.signUp(stores[0]));
    async function enter(entering: ReturnType<ReturnType<Recorded['at']>['enter']>) {
      const outcome = await entering.outcome();
      if (outcome.kind === 'done') me = r.kept(outcome.value);
    }
    const steps: (() => PromiseLike<unknown>)[] = [
      () => enter(r.at(pick(stores)).logIn({ ...ANN, password }, remember) as never),
      () => enter(r.at(pick(stores)).enter({ steam: pick(['a', 'b']) }, { remember: random.chance(1, 2) })),
      () => enter(r.at(pick(stores)).enter()),
      () => me.account.link({ steam: pick(['a', 'b']) }),
      () => me.account.unlink({ issuer: 'steam' }),
      () => me.account.endDevice({ number: random.pick(r.ways().flatMap(({ devices }) => devices))?.number ?? 1 }),
      () => me.session.logOut({ abandonGuest: true }),
      async () => {
        const next = `${password}!`;
        if ((await me.account.changePassword({ old: password, password: next })).kind === 'done') password = next;
      },
    ];
    for (let step = 0; step < 24; step++) {
      await pick(steps)();
      const before = r.ways();
      r.repeatEntries();
      assert.deepEqual(r.ways(), before, `step ${step}`);
    }
  });
}
