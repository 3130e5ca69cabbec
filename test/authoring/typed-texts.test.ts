// An erasure finds a player's text in rows that don't name them: another player's row, or one that an event has filled.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const text = t.visibleText(40);
const street = feature('regional', { shouted: event({ player: t.player, text }) }).commands({
  shout: takes({ text }, ({ send, player }, { text }) => send('shouted', { player, text })),
});
const book = feature('linearizable', {
  news: table({ id: t.id, text }),
  walls: table({ host: t.player.key, greeting: text, motto: text }).ownedBy('host'),
})
  .commands({
    found: takes(
      { text },
      ({ walls, player }, { text }) => void walls.put({ host: player, greeting: text, motto: text }),
    ),
    sign: takes({ host: t.player, text }, ({ walls }, { host, text }) => {
      walls.update(host, { greeting: `A guest: ${text}`, motto: `${walls.get(host)?.motto}!` });
    }),
  })
  .on(street, 'shouted', ({ news }, { text }) => void news.insert({ text }))
  .queries({
    news: ({ news }) => news.all().map((row) => row.text),
    wall: ({ walls, player }) => [walls.get(player)?.greeting, walls.get(player)?.motto],
  });

test("an erasure blanks what its player typed into others' rows or sent by an event, and no other text", async () => {
  const game = await simulate(world({ street, book }, { stock: [], topology: 'small' }), { seed: 1, shards: 2 });
  const [ann, bob, cid] = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
  for (const host of [bob, cid]) {
    await host.book.found({ text: 'welcome' }).orThrow();
    await ann.book.sign({ host: host.session.player, text: 'Elm Street' }).orThrow();
  }
  await cid.book.found({ text: 'repainted' }).orThrow();
  await ann.street.shout({ text: 'Elm Street' }).orThrow();
  await bob.street.shout({ text: 'hello' }).orThrow();
  await game.pass('1 s');
  await game.call('erasures.erase', { player: ann.session.player, by: 'support', days: 0 }).orThrow();
  await game.pass('20 s');
  assert.deepEqual(await bob.book.news().orThrow(), ['-', 'hello']);
  assert.deepEqual(await bob.book.wall().orThrow(), ['-', 'welcome!']);
  assert.deepEqual(await cid.book.wall().orThrow(), ['repainted', 'repainted']);
  game.check();
});
