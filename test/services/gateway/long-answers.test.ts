// An answer that is too long for a player is a typed refusal, whichever limit it meets.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const page = { takes: { sign: t.text(1), count: t.int }, returns: t.list(t.text(1_000), 3_000) };
const texts = (_: unknown, { sign, count }: { sign: string; count: number }): string[] =>
  Array.from({ length: count }, () => sign.repeat(997));

for (const guarantee of ['linearizable', 'regional', 'convergent'] as const) {
  const books = feature(guarantee as 'linearizable', { copies: table({ player: t.player.key, made: t.counter }) })
    .commands({
      copy: call(page, (state, args) => {
        state.copies.add(state.player, { made: 1 });
        return texts(state, args);
      }),
    })
    .queries({
      described: call(page, texts),
      plain: takes(page.takes, texts),
      made: ({ copies, player }) => copies.get(player)?.made ?? 0,
    });
  const file = world({ books }, { stock: [] });

  test(`a ${guarantee} query whose answer is too long gets answer-too-long, and so does its watch`, () =>
    simulate(file, {}, async (game) => {
      const ann = await game.player('ann');
      const cases = [
        ['described', '.', 1_100],
        ['described', '€', 400],
        ['described', '"', 600],
        ['described', '.', 2_200],
        ['plain', '.', 61],
        ['plain', '"', 31],
      ] as const;
      const refusal = { reason: 'answer-too-long', message: /return (one page at a time|a part of it)/ };
      for (const [name, sign, count] of cases) {
        const query = ann.books[name];
        await assert.rejects(query({ sign, count }).orThrow(), refusal);
        const { promise, reject } = Promise.withResolvers<never>();
        const refused = assert.rejects(promise, refusal);
        const stop = query.watch({ sign, count }, reject, reject);
        await game.pass('500 ms');
        await refused;
        stop();
      }
      assert.equal((await ann.books.described({ sign: '.', count: 999 }).orThrow()).length, 999);
    }));

  test(`a ${guarantee} command whose answer is too long for its player has run once, and says so`, () =>
    simulate(file, {}, async (game) => {
      const ann = await game.player('ann');
      const refusal = { reason: 'already-answered', message: /has run/ };
      await assert.rejects(ann.books.copy({ sign: '.', count: 1_100 }).orThrow(), refusal);
      assert.equal(await ann.books.made().orThrow(), 1);
    }));
}
