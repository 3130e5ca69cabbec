// A test's players go through the real gateway, so they meet its limits and the sanctions of staff.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, takes, world } from 'bluemarble';
import { chat } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import type { Outcome } from '../../../src/base/errors.ts';
import { DEMO_OPTIONS } from '../../support/demo-options.ts';

const inn = feature('linearizable', { lines: table({ line: t.id, text: t.text(30_000) }) })
  .commands({
    write: takes({ text: t.visibleText(30_000) }, ({ lines }, { text }) => void lines.insert({ text })),
    knock: call({ returns: { atMs: t.time }, pace: { everyMs: 2_000, burst: 1 } }, ({ now }) => ({ atMs: now })),
    feast: call({ pace: { everyMs: 3_600_000, burst: 1 } }, () => undefined),
  })
  .queries({ count: ({ lines }) => lines.count });
const inns = world({ inn }, DEMO_OPTIONS);
const HOUR = { reason: 'spam', by: 'mia', forMs: 3_600_000 };

function endOf(outcome: Outcome<unknown>): string {
  return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
}

test('a banned player can neither act nor read until the ban ends, and others play on', () =>
  simulate(inns, {}, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await game.call('moderation.ban', { player: ann.session.player, ...HOUR }).orThrow();
    await game.pass('1 s');
    assert.equal(endOf(await ann.inn.write({ text: 'hello' })), 'player-banned');
    assert.equal(endOf(await ann.inn.count()), 'player-banned');
    await bob.inn.write({ text: 'hello' }).orThrow();
    await game.pass('1 h');
    assert.equal(await ann.inn.count().orThrow(), 1);
    game.check();
  }));

test('a ban and its end apply to the very next call, whatever the seed', async () => {
  for (const seed of [1, 2, 3, 4]) {
    await simulate(inns, { seed }, async (game) => {
      const ann = await game.player('ann', seed % 2 === 0 ? 'asia' : 'eu');
      const { player } = ann.session;
      const ends = async (): Promise<readonly string[]> =>
        (await Promise.all([ann.inn.write({ text: 'hello' }), ann.inn.count()])).map(endOf);
      await game.call('moderation.ban', { player, ...HOUR }).orThrow();
      assert.deepEqual(await ends(), ['player-banned', 'player-banned']);
      await game.call('moderation.unban', { player }).orThrow();
      assert.deepEqual(await ends(), ['done', 'done']);
    });
  }
});

test('a ban applies in the other regions while one region is cut off', () =>
  simulate(inns, { regions: true }, async (game) => {
    const ann = await game.player('ann', 'eu');
    game.cut('asia');
    await game.call('moderation.ban', { player: ann.session.player, ...HOUR }).orThrow();
    assert.equal(endOf(await ann.inn.write({ text: 'hello' })), 'player-banned');
  }));

test('a muted player sends no text, and makes other calls', () =>
  simulate(inns, {}, async (game) => {
    const ann = await game.player('ann');
    await game.call('moderation.mute', { player: ann.session.player, ...HOUR }).orThrow();
    await game.pass('1 s');
    assert.equal(endOf(await ann.inn.write({ text: 'hello' })), 'player-muted');
    await ann.inn.knock().orThrow();
    assert.equal(await ann.inn.count().orThrow(), 0);
  }));

for (const walking of [false, true]) {
  test(`a player who was signed out is refused at once, and can log in again, with walking: ${walking}`, () =>
    simulate(inns, { walking: walking as true }, async (game) => {
      const ann = await game.player('ann');
      await game.call('moderation.signOut', { player: ann.session.player, by: 'mia' }).orThrow();
      const again = await game.player('ann');
      assert.equal(endOf(await ann.inn.count()), 'not-logged-in');
      assert.equal(again.session.player, ann.session.player);
      await again.inn.knock().orThrow();
    }));
}

test('a call that comes a little too early waits for its rate limit, as in a game', () =>
  simulate(inns, {}, async (game) => {
    const ann = await game.player('ann');
    const [first, second] = [await ann.inn.knock().orThrow(), await ann.inn.knock().orThrow()];
    assert.ok(second.atMs - first.atMs >= 1_990, `${second.atMs - first.atMs} ms apart`);
  }));

test('a call that comes much too early is unavailable until its time has passed', () =>
  simulate(inns, {}, async (game) => {
    const ann = await game.player('ann');
    await ann.inn.feast().orThrow();
    await game.pass('59 min');
    assert.equal(endOf(await ann.inn.feast()), 'unavailable');
    await game.pass('1 min');
    await ann.inn.feast().orThrow();
  }));

test('arguments that are too large for a frame are refused, though the call would take them', () =>
  simulate(inns, {}, async (game) => {
    const ann = await game.player('ann');
    await assert.rejects(ann.inn.write({ text: 'a'.repeat(20_000) }).orThrow(), /bad-arguments.*do not fit in a frame/);
    await ann.inn.write({ text: 'a'.repeat(15_000) }).orThrow();
    assert.equal(await ann.inn.count().orThrow(), 1);
  }));

test('a player stays in their region when their session ends, and when their gateway dies', async () => {
  const wall = feature('regional', { marks: table({ mark: t.id }) })
    .commands({ mark: ({ marks }) => void marks.insert({}) })
    .queries({ count: ({ marks }) => marks.count });
  await simulate(world({ wall }, DEMO_OPTIONS), {}, async (game) => {
    const ann = await game.player('ann', 'eu');
    let seen = 0;
    ann.wall.count.watch((count) => (seen = count));
    await ann.wall.mark().orThrow();
    await game.pass('30 d');
    await ann.wall.mark().orThrow();
    game.kill('primary of eu');
    await ann.wall.mark().orThrow();
    // A watch that met the failover asks again after 2 s, by a clock that doesn't jump.
    for (let second = 0; second < 5; second++) await game.pass('1 s');
    assert.equal(seen, 3);
  });
});

test('regions run for a stock feature that the world lists, and a fault that lacks them says what to write', async () => {
  const hello = { channel: 'region', text: 'hello' };
  await simulate(world({ inn }, { stock: [chat] }), {}, async (game) => {
    await (await game.player('ann')).chat.say(hello).orThrow();
  });
  await simulate(world({ inn }), {}, async (game) => {
    assert.throws(() => game.kill('primary of eu'), /no primary of eu.*\{ regions: true \}/);
  });
});
