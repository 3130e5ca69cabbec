// A ticket goes to its service once, however often and wherever its log-in is repeated.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openSecrets } from '../../../src/adapters/node/keys/secrets.ts';
import { done, type Outcome, rejected } from '../../../src/base/errors.ts';
import { memoryStore } from '../../../src/client/device-store.ts';
import { connect } from '../../../src/client/index.ts';
import type { Identity } from '../../../src/runtime/ports.ts';
import { KEPT_MS } from '../../../src/services/log-ins/log-in-line.ts';
import { DECIDED_MS, ProvenTickets } from '../../../src/services/log-ins/proven-tickets.ts';
import { SLIP_MAX } from '../../../src/wire/clients/player.ts';
import { socketTo } from '../../support/tiny-socket.ts';
import { type Json, plainSecrets, TinyWorld } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const ANN = { issuer: 'steam', subject: '76561198000000001' };
const secrets = openSecrets(new Uint8Array(32).fill(7));
/** The line's slips have up to this length. */
const SLIP = 's'.repeat(100);

/** Accepts each ticket once, and calls its player like the ticket. */
function oneTimeStore() {
  const asked: string[] = [];
  const steam = ({ ticket }: { readonly ticket: string }) =>
    asked.push(ticket) > asked.indexOf(ticket) + 1 ? rejected('ticket-refused') : ticket;
  return { asked, steam };
}

function openGateways(identity: Identity = ANN) {
  const [clock, { asked, steam }] = [new VirtualClock(), oneTimeStore()];
  const prove = async (_service: string, ticket: string): Promise<Outcome<Identity>> =>
    typeof steam({ ticket }) === 'string' ? done(identity) : rejected('ticket-refused');
  const gateway = () => {
    const tickets = new ProvenTickets({ clock, secrets, identities: { prove } });
    return (
      turn: 'waits' | 'enters',
      { ticket = 'ab', nonce = null, slip }: { ticket?: string; nonce?: string | null; slip?: string | undefined } = {},
    ) =>
      tickets.use(
        { service: 'steam', ticket, nonce },
        { link: {}, isThere: () => true, slip, marks: ['ann'] },
        async (found, caller) =>
          turn === 'waits'
            ? { kind: 'unavailable', retryAfterMs: 250, place: 9, slip: SLIP }
            : done({ ...found, slip: caller.slip }),
      );
  };
  return { clock, asked, gateway };
}

function slipIn(outcome: Outcome<unknown>): string {
  return (outcome.kind === 'unavailable' && outcome.slip) || assert.fail(JSON.stringify(outcome));
}

test('a ticket that waits in line for an hour goes to its service once', async () => {
  const { clock, asked, gateway } = openGateways();
  const logIn = gateway();
  for (let minutes = 0; minutes < 60; minutes++) {
    await Promise.all([logIn('waits'), logIn('waits')]);
    clock.advance(60_000);
  }
  assert.deepEqual([(await logIn('enters')).kind, asked], ['done', ['ab']]);
});

test('a slip carries the place and the identity to another gateway, for this ticket and for five minutes', async () => {
  const { clock, asked, gateway } = openGateways();
  const slip = slipIn(await gateway()('waits'));
  assert.ok(slip.length <= SLIP_MAX);
  assert.deepEqual([await gateway()('enters', { slip }), asked], [done({ ...ANN, slip: SLIP }), ['ab']]);
  await gateway()('enters', { slip, ticket: 'cd' });
  assert.deepEqual(asked, ['ab', 'cd']);
  assert.equal((await gateway()('enters', { slip: `${SLIP}.${slip.slice(SLIP.length + 5)}` })).kind, 'rejected');
  clock.advance(KEPT_MS);
  assert.equal((await gateway()('enters', { slip })).kind, 'rejected');
});

test('an identity that is too long for the slip leaves the place in it', async () => {
  const { gateway } = openGateways({ ...ANN, subject: '7'.repeat(255) });
  assert.equal(slipIn(await gateway()('waits')), SLIP);
});

test('a ticket that has logged in works for one more minute, however often it is shown', async () => {
  const { clock, gateway } = openGateways();
  const logIn = gateway();
  await logIn('enters');
  clock.advance(DECIDED_MS - 1);
  assert.deepEqual([slipIn(await logIn('waits')), (await logIn('enters')).kind], [SLIP, 'done']);
  clock.advance(1);
  assert.equal((await logIn('enters')).kind, 'rejected');
  const counted = { ticket: 'cd', nonce: 'of a browser' };
  assert.deepEqual(
    [(await logIn('enters', counted)).kind, (await logIn('enters', counted)).kind],
    ['done', 'rejected'],
  );
});

test('a second party gets nothing for a ticket that has logged in or was linked, and its owner can still repeat it', async () => {
  const { steam } = oneTimeStore();
  const world = new TinyWorld(plainSecrets(), [], { steam });
  const argsOf = (ticket: string) => ({ service: 'steam', ticket, nonce: null });
  const logIn = async (ticket: string, frame: object): Promise<unknown> => {
    const link = world.link();
    const id = link.send({ call: 'account.logInBy', args: argsOf(ticket), ...frame });
    await world.clock.live(100);
    const outcome = link.outcome(id);
    return outcome?.['reason'] ?? (outcome?.['value'] as Json | undefined)?.['player'];
  };
  const device = { device: 'd'.repeat(32), key: 'k'.repeat(64), name: 'laptop', isKept: true };
  const owner = { commandId: 'o'.repeat(32) };
  assert.equal(await logIn('ab', owner), 1);
  for (const other of [{}, { device }, { commandId: 't'.repeat(32) }])
    assert.equal(await logIn('ab', other), 'ticket-refused');
  assert.equal(await logIn('ab', owner), 1);

  const guest = world.link();
  await guest.call('account.enterAsGuest', device);
  assert.equal((await guest.call('account.link', argsOf('ab')))['reason'], 'ticket-refused');
  for (let sent = 0; sent < 2; sent++) assert.equal((await guest.call('account.link', argsOf('cd')))['kind'], 'done');
  assert.equal(await logIn('cd', {}), 'ticket-refused');
});

test("one game's used ticket doesn't let another game in", async () => {
  const { steam } = oneTimeStore();
  const options = { WebSocket: socketTo(new TinyWorld(plainSecrets(), [], { steam })), device: memoryStore() };
  const game = connect<{ logIns: { steam: typeof steam } }>('ws://127.0.0.1:7408', options);
  (await game.enter({ steam: 'ab' })).session.close();
  const second = await game.enter({ steam: 'ab' }).outcome();
  if (second.kind === 'done') second.value.session.close();
  assert.equal(second.kind === 'rejected' && second.reason, 'ticket-refused');
});

test("a crowd waits in a gateway's line, and all get in by their first ticket", async () => {
  const { asked, steam } = oneTimeStore();
  const world = new TinyWorld(plainSecrets(), [], { steam });
  const crowd = Array.from({ length: 800 }, (_, number) => ({
    link: world.link(),
    args: { service: 'steam', ticket: `${number}`, nonce: null },
  }));
  for (const group of world.groups.values()) group.conduct = () => 'silence';
  for (const { link, args } of crowd) link.send({ call: 'account.logInBy', args });
  await world.clock.live(6_100);
  const inLine = crowd.filter(({ link }) => link.outcome(1)?.['place'] !== undefined);
  assert.ok(inLine.length > 0);
  for (const group of world.groups.values()) group.conduct = undefined;
  await world.clock.live(10_000);
  for (const { args } of inLine) assert.equal((await world.link().call('account.logInBy', args))['kind'], 'done');
  assert.equal(asked.length, crowd.length);
});

test('a player whose link is taken logs in by the same ticket, also if the answer is lost', async () => {
  const asked: string[] = [];
  const steam = ({ ticket }: { readonly ticket: string }) =>
    asked.includes(ticket) ? rejected('ticket-refused') : (asked.push(ticket), ANN.subject);
  const world = new TinyWorld(plainSecrets(), [], { steam });
  const owner = await world.link().call('account.logInBy', { service: 'steam', ticket: 'first', nonce: null });
  let isLost = true;
  const loses = (text: string): boolean => text.includes('logInBy"') && isLost && !(isLost = false);
  const game = connect<{ logIns: { steam: typeof steam } }>('ws://127.0.0.1:7408', {
    WebSocket: socketTo(world, loses),
    device: memoryStore(),
  });
  const guest = await game.enter();
  const linked = await guest.account.link({ steam: 'second' });
  guest.session.close();
  assert.equal(linked.kind === 'rejected' && linked.reason, 'taken');
  const me = await game.enter({ steam: 'second' });
  me.session.close();
  assert.deepEqual([me.session.player, isLost], [(owner['value'] as Json)['player'], false]);
});
