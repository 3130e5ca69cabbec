// How players get back into their accounts, and for how long: the client, a gateway and the logs in one process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { deviceStore, memoryStore } from '../../src/client/device-store.ts';
import { connect, type Player } from '../../src/client/index.ts';
import { KEPT_MS } from '../../src/services/log-ins/log-in-line.ts';
import { formatCode } from '../../src/wire/accounts/access-code.ts';
import { serviceCommand } from '../../src/wire/calls/command.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { RESET_RESTRICTION_MS, CODE_MS, proofs } from '../../src/system/proofs.ts';
import { sessions } from '../../src/system/sessions.ts';
import { callOf } from '../../src/world/core/named-calls.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const ANN = { name: 'ann', password: 'correct horse' };
const RESET = { code: formatCode(1, new Uint8Array(10)), password: 'a new horse' };

function game() {
  const store = ({ ticket }: { readonly ticket: string }) => ticket.split(' ')[0] ?? '';
  const world = new TinyWorld(undefined, [], { steam: store, renamed: store });
  const on = (device = memoryStore()) =>
    connect<unknown>('ws://127.0.0.1:7408', { WebSocket: socketTo(world), device });
  const decide = (feature: unknown, call: string, args: object): void =>
    world.group('auth').propose(serviceCommand(callOf(feature as Feature, call), args), () => {});
  const addCode = (): void => decide(proofs, 'addCode', { player: 1, code: world.secrets.digest(RESET.code) });
  return { world, on, decide, addCode };
}

/** Returns the player's number, and leaves. */
function visit({ session }: Player<unknown>): number {
  session.close();
  return session.player;
}

test('a browser remembers its player in localStorage', () => {
  const localStorage = memoryStore();
  // Other tests share this process, so the globals are back before anything waits.
  const former = Object.getOwnPropertyDescriptor(globalThis, 'localStorage');
  Object.defineProperty(globalThis, 'localStorage', { value: localStorage, configurable: true });
  try {
    assert.notEqual(deviceStore(undefined), localStorage);
    Reflect.set(globalThis, 'location', {});
    assert.equal(deviceStore(undefined), localStorage);
  } finally {
    for (const name of ['location', 'localStorage']) Reflect.deleteProperty(globalThis, name);
    if (former !== undefined) Object.defineProperty(globalThis, 'localStorage', former);
  }
});

test("a guest who links another player's name is refused, and stays who they are", async (t) => {
  const { on } = game();
  visit(await on().enter(ANN));
  const guest = await on().enter();
  t.after(() => guest.session.close());
  await assert.rejects(guest.account.link(ANN).orThrow(), { reason: 'name-taken' });
  assert.deepEqual([guest.session.player, guest.account.isGuest, visit(await on().enter(ANN))], [2, true, 1]);
});

test('remembered devices still log in after all sessions have ended', async () => {
  const { world, on, decide } = game();
  const [phone, laptop] = [memoryStore(), memoryStore()];
  visit(await on(phone).enter());
  visit(await on(laptop).enter(ANN, { remember: true }));
  decide(sessions, 'endAll', { by: 'mara' });
  await world.clock.live(1_100);
  assert.deepEqual([visit(await on(phone).enter()), visit(await on(laptop).enter())], [1, 2]);
});

test('the same ID under another name of the service is another player', async () => {
  const { on } = game();
  assert.deepEqual(
    [visit(await on().enter({ steam: 'ann 1' })), visit(await on().enter({ renamed: 'ann 2' }))],
    [1, 2],
  );
});

test('a code signs other devices out, and the account that it unlinks makes no new player', async () => {
  const { on, addCode } = game();
  const phone = memoryStore();
  visit(await on(phone).enter({ steam: 'ann 1' }, { remember: true }));
  addCode();
  assert.equal(visit(await on().enter({ ...RESET, name: 'ann' })), 1);
  await assert.rejects(on(phone).enter(), { reason: 'signed-out' });
  await assert.rejects(on().enter({ steam: 'ann 2' }), { reason: 'link-ended' });
});

test('a repeat of a code enters after a sign-out, until a new code changes the password', async () => {
  const { world, on, decide, addCode } = game();
  visit(await on().enter(ANN));
  addCode();
  visit(await on().enter(RESET));
  decide(proofs, 'signOut', { player: 1, by: 'mara' });
  assert.equal(visit(await on().enter(RESET)), 1);
  const code = formatCode(1, new Uint8Array(10).fill(7));
  decide(proofs, 'addCode', { player: 1, code: world.secrets.digest(code) });
  visit(await on().enter({ code, password: 'a third horse' }));
  await assert.rejects(on().enter(RESET), { reason: 'wrong-code' });
});

// The tests of the line and of codes count in these constants.
test('a place in line lasts five minutes, a code an hour, and the caution after it a day', () => {
  assert.deepEqual([KEPT_MS, CODE_MS, RESET_RESTRICTION_MS], [5 * 60_000, 3_600_000, 24 * 3_600_000]);
});
