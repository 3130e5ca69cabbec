// Mutates what a gateway says to the TypeScript client about realms and the world's time.
//
// The client never throws, settles each call, and hands the game only values of the promised types.
import assert from 'node:assert/strict';
import type { Random } from '../../../src/base/random.ts';
import type { Client } from '../../../src/client/client.ts';
import { formatPush } from '../../../src/wire/clients/player.ts';
import { LIST_REALMS, REALM_PUSH, SENT_ON_PUSH } from '../../../src/wire/clients/realm-list.ts';
import { anyOf } from '../../support/odd-values.ts';
import { mutatedJson, mutatedText } from '../mutated-text.ts';
import { admit, ANN, type Answers, doneWith, GATEWAY, LOGGED_IN, withClient } from '../played-gateway.ts';
import type { Draw, Verdict } from '../target.ts';

const REALMS = ['eu', 'asia'].map((name) => ({
  name,
  state: 'open',
  players: 3,
  playersMax: 5,
  waiting: 0,
  pingUrl: `ws://${name}.invalid/v1/ws`,
}));
const LIST = { here: GATEWAY, realms: REALMS };
const SENT_ON = { ...LIST, loggedIn: { ...LOGGED_IN, realm: 'eu' }, others: ['ws://b.invalid/v1/ws'] };

export const draw: Draw = (random) => () =>
  anyOf(random, [readSentOn, readSentOn, readList, readList, readRealm, readTime])(random);

/** Every log-in gets the same push. A resume gets its session. */
function readSentOn(random: Random): Promise<Verdict> {
  const value = random.chance(1, 4) ? JSON.stringify(SENT_ON) : mutatedText(JSON.stringify(SENT_ON), random);
  const resumed = random.chance(1, 4) ? mutatedJson(SENT_ON.loggedIn, random) : JSON.stringify(SENT_ON.loggedIn);
  const answers: Answers = (call, id) => [
    call === 'account.logIn' ? formatPush(SENT_ON_PUSH, value) : doneWith(id, resumed),
  ];
  return withClient(answers, async (client) => {
    if ((await client.logIn(ANN)).kind !== 'done') return 'refused';
    assert.equal(client.state, 'ready');
    checkRealm(client);
    return 'taken';
  });
}

function readList(random: Random): Promise<Verdict> {
  const [value, logsIn, isSentOn] = [
    mutatedText(JSON.stringify(LIST), random),
    random.chance(1, 2),
    random.chance(1, 20),
  ];
  const answers: Answers = (call, id) => {
    if (call !== LIST_REALMS) return admit(call, id);
    return [isSentOn ? formatPush(SENT_ON_PUSH, JSON.stringify(SENT_ON)) : doneWith(id, value)];
  };
  return withClient(answers, async (client) => {
    if (logsIn) await client.logIn(ANN);
    const listed = await client.realms();
    assert.equal(client.player, logsIn ? LOGGED_IN.player : 0);
    if (listed.kind !== 'done') return 'refused';
    for (const { name, state, players, playersMax, waiting, pingMs = 0 } of listed.value) {
      assert.ok([name, state].every((word) => typeof word === 'string'));
      assert.ok([players, playersMax, waiting, pingMs].every((count) => Number.isSafeInteger(count) && count >= 0));
    }
    return 'taken';
  });
}

function readRealm(random: Random): Promise<Verdict> {
  const push = formatPush(REALM_PUSH, mutatedJson('asia', random));
  return withClient(
    (call, id) => [...admit(call, id), push],
    async (client) => {
      await client.logIn(ANN);
      checkRealm(client);
      return client.realm === undefined ? 'refused' : 'taken';
    },
  );
}

/** An answer without a number must not set the clock. */
function readTime(random: Random): Promise<Verdict> {
  const value = mutatedJson(1.79e12, random);
  const answers: Answers = (call, id) => (call === 'position.time' ? [doneWith(id, value)] : admit(call, id));
  return withClient(answers, async (client) => {
    await client.logIn(ANN);
    const before = client.now;
    await client.realms();
    const isSet = Math.abs(client.now - before) > 60_000;
    assert.ok(!isSet || typeof JSON.parse(value) === 'number');
    return isSet ? 'taken' : 'refused';
  });
}

function checkRealm({ realm = '' }: Client): void {
  assert.equal(typeof realm, 'string');
}
