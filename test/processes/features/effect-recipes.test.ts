// The manual's recipe runs its real function in a simulated world, against a stand-in on loopback.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import herald from '../../../examples/herald.ts';
import { openDiscord } from '../../support/outside-services.ts';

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
