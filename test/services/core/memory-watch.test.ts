// While any node's heap is nearly full, logs and the store refuse large users' growth, and that ends by itself.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { nodeId } from '../../../src/base/id.ts';
import { CLOSED_MS, LOOK_EVERY_MS } from '../../../src/services/core/player-room.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { SeedWorld } from '../../support/seed-world.ts';

/** Two pages are over the small share. */
const PAGE = 'w'.repeat(30_000);

test('while one node is short of memory, large users can add no rows, and others play on', async () => {
  const shelf = feature('linearizable', { pages: table({ id: t.id, text: t.text(0, PAGE.length) }) }).commands({
    write: ({ pages }) => void pages.insert({ text: PAGE }),
    jot: ({ pages }) => void pages.insert({ text: '' }),
  });
  const own = world({ shelf }, { divisible: false }) as readonly Feature[];
  const seed = new SeedWorld({}, own);
  await seed.ready();
  const [ann, bob] = [await seed.player('ann'), await seed.player('bob')];
  let number = 0;
  const ask = ({ link, session }: typeof ann, call: string) => link.call(call, null, `${session}.${++number}`);
  const outcomes = async (): Promise<readonly unknown[]> =>
    [await ask(ann, 'shelf.jot'), await ask(bob, 'shelf.jot')].map((each) => each['reason'] ?? each['kind']);
  const isReported = (id: number): boolean =>
    seed
      .node(nodeId(id))
      .status()
      .troubles.some(({ text }) => text.includes('storage-used-up'));
  for (const _ of [1, 2]) await ask(ann, 'shelf.write');
  // At least one of these only follows.
  for (const id of [1, 2]) {
    seed.heapPercents.set(nodeId(id), 69);
    await seed.clock.live(2 * LOOK_EVERY_MS);
    assert.deepEqual([await outcomes(), isReported(id)], [['done', 'done'], false]);
    for (const percent of [70, 61]) {
      seed.heapPercents.set(nodeId(id), percent);
      await seed.clock.live(CLOSED_MS + LOOK_EVERY_MS);
      assert.deepEqual([await outcomes(), isReported(id)], [['storage-used-up', 'done'], true]);
    }
    seed.heapPercents.set(nodeId(id), 59);
    await seed.clock.live(CLOSED_MS + 2 * LOOK_EVERY_MS);
    assert.deepEqual([await outcomes(), isReported(id)], [['done', 'done'], false]);
  }
});
