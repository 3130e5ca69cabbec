import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

test('a player who has added 8 MB to the CRDT store can still rewrite and delete, and others can add', async () => {
  const notes = feature('convergent', { pages: table({ id: t.int.key, text: t.text(4_000) }) })
    .commands({
      write: takes({ from: t.int }, ({ pages }, { from }) => {
        for (let id = from; id < from + 100; id++) pages.put({ id, text: 'w'.repeat(4_000) });
      }),
      burn: takes({ from: t.int }, ({ pages }, { from }) => {
        for (let id = from; id < from + 100; id++) pages.delete(id);
      }),
    })
    .queries({ count: ({ pages }) => pages.count });
  const game = await simulate(world({ notes }, { stock: [] }), { seed: 1 });
  const [ann, bob] = [(await game.player('ann')).notes, (await game.player('bob')).notes];
  for (let from = 0; from < 1_000; from += 100) await ann.write({ from }).orThrow();
  const refused = await ann.write({ from: 1_000 });
  assert.partialDeepStrictEqual(refused, { kind: 'rejected', reason: 'storage-used-up' });
  assert.equal(await ann.count().orThrow(), 1_000);
  await ann.write({ from: 0 }).orThrow();
  await ann.burn({ from: 0 }).orThrow();
  await ann.write({ from: 1_000 }).orThrow();
  await bob.write({ from: 2_000 }).orThrow();
});

test("a store's node reads a large change back, and a change that no message could carry fails alone", async () => {
  const notes = feature('convergent', { pages: table({ id: t.int.key, text: t.text(4_000) }) })
    .commands({
      write: takes({ count: t.int }, ({ pages }, { count }) => {
        for (let id = 0; id < count; id++) pages.put({ id, text: 'w'.repeat(4_000) });
      }),
    })
    .queries({ count: ({ pages }) => pages.count });
  const game = await simulate(world({ notes }, { stock: [] }), { seed: 1 });
  const ann = (await game.player('ann')).notes;
  await ann.write({ count: 100 }).orThrow();
  await assert.rejects(async () => ann.write({ count: 2_000 }).orThrow(), /can write 16 MB/);
  game.kill('primary of eu');
  await game.heal();
  assert.equal(await ann.count().orThrow(), 100);
});
