// Log-ins by Steam, at a stand-in of its Web API on this machine.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { steamLogIn, type SteamOptions } from '../../../src/adapters/issuers/steam.ts';
import { done } from '../../../src/base/errors.ts';
import { Identities } from '../../../src/services/log-ins/identities.ts';
import { GAME, TestSteam } from '../../support/steam.ts';
import { type Json, memoryLogger, plainSecrets, TinyWorld } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { waitUntil } from '../../support/wait-until.ts';

const [ANN, BOB] = ['76561198000000001', '76561198000000002'];

async function open(t: TestContext, more: Partial<SteamOptions> = {}) {
  const steam = await TestSteam.open(t);
  const services = { steam: steamLogIn({ ...GAME, address: steam.address, ...more }) };
  const parts = { clock: new VirtualClock(), logger: memoryLogger(), secrets: plainSecrets() };
  const identities = new Identities({ ...parts, logIns: () => ({ services }), broughtBack: () => undefined });
  return { steam, services, identities, who: (ticket: string) => identities.prove('steam', ticket, null) };
}

test("a ticket names the player, not the game's owner, and the key is in no address", async (t) => {
  const { steam, who } = await open(t, { key: `${GAME.key}\n` });
  assert.deepEqual(await who(steam.ticket(ANN)), done({ issuer: 'steam', subject: ANN }));
  assert.deepEqual(await who(steam.ticket(BOB).toUpperCase()), done({ issuer: 'steam', subject: BOB }));
  assert.doesNotMatch(steam.asked.join(), /PUBLISHER/);
});

test('a ticket that is used, invented, or for another game or service is refused with the reason', async (t) => {
  const { steam, who, identities } = await open(t);
  const used = steam.ticket(ANN);
  await who(used);
  for (const [ticket, reason] of [
    [used, /calls the ticket invalid/],
    [steam.ticket(ANN, { identity: 'a-forum' }), /with the identity that logIns names/],
    [steam.ticket(ANN, { appId: 440 }), /for another game: compare appId/],
    ['00', /with error 3/],
    ['00&appid=440', /as hexadecimal digits/],
  ] as const)
    assert.match(JSON.stringify(await who(ticket)), new RegExp(`"ticket-refused".*${reason.source}`));
  assert.equal(identities.trouble(), undefined);
});

test('if Steam fails, nobody gets in or is refused, and operators see why', async (t) => {
  const { steam, who, identities } = await open(t);
  for (const [reply, reason] of [
    ['away', /Steam can't be reached/],
    [[429, ''], /status 429/],
    [[503, ''], /status 503/],
    [[200, '<html>'], /unreadable/],
    [[200, 'null'], /unreadable/],
    [[200, `{"response":{"params":{"result":"OK","steamid":${ANN}}}}`], /unreadable/],
    [[200, `{"response":{"params":{"result":"Failure","steamid":"${ANN}"}}}`], /unreadable/],
  ] as const) {
    steam.reply = reply;
    assert.deepEqual(await who(steam.ticket(ANN)), {
      kind: 'unavailable',
      retryAfterMs: 2_000,
      detail: "steam can't be asked now",
    });
    assert.match(identities.trouble() ?? '', reason);
  }
  steam.reply = undefined;
  assert.deepEqual([(await who(steam.ticket(ANN))).kind, identities.trouble()], ['done', undefined]);
});

test('operators see a key that is wrong or missing, and never the key itself', async (t) => {
  for (const [key, reason] of [
    ['THE-WRONG-KEY', /^log-ins by steam: Steam refuses the key with status 403/],
    [undefined, /has no key/],
  ] as const) {
    const { steam, who, identities } = await open(t, { key });
    assert.equal((await who(steam.ticket(ANN))).kind, 'unavailable');
    assert.match(identities.trouble() ?? '', reason);
    assert.doesNotMatch(identities.trouble() ?? '', /THE-WRONG-KEY/);
  }
});

test('wrong settings are refused when the world file is read', () => {
  assert.throws(() => steamLogIn({ ...GAME, appId: Number.NaN }), /needs appId/);
  assert.throws(() => steamLogIn({ ...GAME, identity: '' }), /needs identity/);
  assert.throws(() => steamLogIn({ ...GAME, address: 'http://proxy.example' }), /must begin with https/);
});

test('a log-in that is repeated at a gateway sends its ticket to Steam once', async (t) => {
  const { steam, services } = await open(t);
  const world = new TinyWorld(plainSecrets(), [], services);
  const logIn = (ticket: string): Promise<Json> => {
    const link = world.link();
    const id = link.send({ call: 'account.logInBy', args: { service: 'steam', ticket, nonce: null } });
    return waitUntil('the gateway answers', () => world.clock.live(1).then(() => link.outcome(id)));
  };
  const ticket = steam.ticket(ANN);
  const players = [
    await logIn(ticket),
    await logIn(ticket),
    await logIn(steam.ticket(ANN)),
    await logIn(steam.ticket(BOB)),
  ];
  assert.deepEqual(
    players.map(({ value }) => (value as Json | undefined)?.['player']),
    [1, 1, 1, 2],
  );
  assert.equal(steam.asked.length, 3);
});
