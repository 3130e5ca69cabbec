// A studio's webhook runs its command once for each genuine event, in a simulated world.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import test from 'node:test';
import { feature, reject, t, table, webhook, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import votes from '../../examples/votes.ts';

const secrets = { VOTES_SECRET: 'a-made-up-secret' };

function signed(event: object, secret = secrets.VOTES_SECRET) {
  const body = JSON.stringify(event, null, 2);
  return { body, headers: { 'X-Signature': createHmac('sha256', secret).update(body).digest('hex') }, secrets };
}

for (const shards of [1, 3])
  test(`only a genuine vote pays, with ${shards} shards`, async () => {
    const game = await simulate(votes, { shards });
    const [, ann] = [await game.player('bob'), await game.player('ann')];
    const vote = { type: 'vote', id: 'v1', player: ann.session.player };
    const send = async (request: Parameters<typeof game.webhook>[1]) => [
      (await game.webhook('votes.voted', request)).kind,
      (await ann.holdings.mine().orThrow()).gold,
    ];
    assert.deepEqual(await send(signed(vote, 'guessed')), ['forged', 0]);
    assert.deepEqual(await send({ ...signed(vote), body: JSON.stringify(vote) }), ['forged', 0]);
    assert.deepEqual(await send(signed({ type: 'ping' })), ['ignored', 0]);
    assert.deepEqual(await send(signed(vote)), ['done', 10]);
    assert.deepEqual(await send(signed(vote)), ['done', 10]);
    assert.deepEqual(await game.webhook('votes.voted', signed({ ...vote, id: 'v2', player: 999 })), {
      kind: 'rejected',
      reason: 'not-open',
    });
  });

const counted = webhook(
  { takes: { id: t.int }, read: ({ text }) => (text === 'forged' ? reject('forged') : JSON.parse(text)) },
  ({ runs }: { readonly runs: { insert(row: object): unknown } }) => void runs.insert({}),
);
const parts = { runs: table({ run: t.id }) };

test('a repeated event runs no rule, also through the death of its leader', async () => {
  const hooks = feature('linearizable', parts)
    .commandsBy('service', { counted })
    .queriesBy('operator', { count: ({ runs }) => runs.all().length });
  const game = await simulate(world({ hooks }));
  const send = async (body: string) => (await game.webhook('hooks.counted', { body })).kind;
  assert.equal(await send('{"id":1}'), 'done');
  game.kill('leader of economy');
  assert.deepEqual(await Promise.all(['{"id":1}', '{"id":2}', '{"id":2}'].map(send)), ['done', 'done', 'done']);
  // `read` throws for the first, and its result doesn't fit for the second.
  assert.deepEqual([await send('no JSON'), await send('{"id":"three"}')], ['unavailable', 'unavailable']);
  assert.equal(await game.call('hooks.count').orThrow(), 2);
  await assert.rejects(game.webhook('hooks.count', { body: '' }), /has no webhook "hooks\.count"/);
});

test('a world refuses a webhook that players could call, or that has no ID', () => {
  const linear = feature('linearizable', parts);
  for (const hooks of [linear.commands({ counted }), linear.commandsBy('operator', { counted })])
    assert.throws(() => world({ hooks }), /hooks\.counted is a webhook: pass it to \.commandsBy\('service'/);
  const regional = feature('regional', parts).commandsBy('service', { counted });
  assert.throws(() => world({ regional }), /only linearizable features have webhooks/);
  for (const takes of [{}, { id: t.int.optional }, { id: t.int.default(0) }])
    assert.throws(() => webhook({ takes: takes as never, read: () => null }, () => {}), /finds repeats by their ID/);
});
