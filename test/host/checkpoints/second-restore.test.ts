// An operator restores a region that was restored before.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { findRestorable, restoreRegion } from '../../../src/host/checkpoints/restoring.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { EU, StoredWorld } from '../../support/stored-world.ts';

test('a restore can be repeated, and says that it has ended the other points', async (context) => {
  const field = feature('regional', { piles: table({ id: t.id, gold: t.int }) })
    .commands({ lay: ({ piles }) => piles.insert({ gold: 1 }).id })
    .queries({ count: ({ piles }) => piles.all().length });
  const game = new StoredWorld(world({ field }, { stock: [] }));
  const region = game.log(EU);
  region.ask(7, 'field.lay');
  const point = region.index;
  region.ask(7, 'field.lay');
  const { folder } = await restorerOf(context, game)(point);
  const to = (sequence: number) => ({ target: { kind: 'sequence', sequence }, code: game.code }) as const;
  for (const isRepeat of [false, true, true]) {
    const done = restoreRegion(folder, 'eu', to(point));
    assert.deepEqual(done.kind === 'restored' ? [done.sequence, done.isRepeat] : done, [point, isRepeat]);
  }
  const found = findRestorable(folder, 'eu', to(point));
  region.restore(found.kind === 'found' ? found.state : assert.fail(found.sentence));
  assert.partialDeepStrictEqual(region.query(7, 'field.count'), { value: 1 });
  for (const other of [point - 1, point + 1]) {
    const vain = restoreRegion(folder, 'eu', to(other));
    assert.match(vain.kind === 'refused' ? vain.sentence : '', /An earlier restore ended all points before entry/);
  }
});
