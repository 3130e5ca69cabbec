// While any node's heap is nearly full, logs and the store refuse large users' growth, and that ends by itself.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { nodeId } from '../../../src/base/id.ts';
import { CLOSED_MS, LOOK_EVERY_MS } from '../../../src/services/core/player-room.ts';
import { decodeReply, encodeCommand } from '../../../src/wire/calls/command.ts';
import { isConvergent } from '../../../src/world/convergent/feature.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { MEMORY, type Shortage } from '../../../src/world/tables/player-shares.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { SeedWorld } from '../../support/seed-world.ts';

/** Two pages are over the small share. */
const PAGE = 'w'.repeat(30_000);

test('while one node is short of memory, large users can add no rows, and at a full heap nobody can', async () => {
  const shelf = feature('linearizable', { pages: table({ id: t.id, text: t.text(0, PAGE.length) }) }).commands({
    write: ({ pages }) => void pages.insert({ text: PAGE }),
    rest: () => {},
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
    for (const percent of [80, 75]) {
      seed.heapPercents.set(nodeId(id), percent);
      await seed.clock.live(CLOSED_MS + LOOK_EVERY_MS);
      assert.deepEqual([await outcomes(), isReported(id)], [['storage-used-up', 'storage-used-up'], true]);
      assert.equal((await ask(bob, 'shelf.rest'))['kind'], 'done');
    }
    seed.heapPercents.set(nodeId(id), 59);
    await seed.clock.live(CLOSED_MS + 2 * LOOK_EVERY_MS);
    assert.deepEqual([await outcomes(), isReported(id)], [['done', 'done'], false]);
  }
});

test('the CRDT store refuses growth in the same two steps', () => {
  const notes = feature('convergent', { pages: table({ id: t.int.key, text: t.text(4_000) }) }).commands({
    write: ({ pages }) => void pages.put({ id: pages.count, text: PAGE.slice(-4_000) }),
  });
  const features = Iterator.from(world({ notes }, { stock: [] }))
    .filter(isConvergent)
    .toArray();
  const here = { number: 2, name: 'store', otherRegions: [], homeOf: () => undefined };
  let [shortage, index]: [Shortage, number] = [MEMORY.enough, 0];
  const states = new ConvergentStates({
    features,
    here,
    failed: ({ cause }) => assert.ifError(cause),
    shortage: () => shortage,
  });
  states.did({ kind: 'life', replica: 1 });
  const write = (player: number): string => {
    const head = { session: player, sessionExpiresAtMs: 9_000, number: ++index, answeredBelow: index, player };
    const command = encodeCommand({ ...head, call: 'notes.write', args: new Uint8Array(0) });
    return decodeReply(states.decide(command, { index, timeMs: 1 }).reply).kind;
  };
  for (let page = 0; page < 20; page++) assert.equal(write(1), 'done');
  shortage = MEMORY.short;
  assert.deepEqual([write(1), write(2)], ['rejected', 'done']);
  shortage = MEMORY.full;
  assert.equal(write(2), 'rejected');
  shortage = MEMORY.enough;
  assert.equal(write(1), 'done');
});
