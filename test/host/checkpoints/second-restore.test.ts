// An operator restores a region that was restored before.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { openFolder } from '../../../src/adapters/node/files/disk.ts';
import { endOfRegion, findRestorable, holdersOf, restoreRegion } from '../../../src/host/checkpoints/restoring.ts';
import { COPY_SEGMENT_BYTES } from '../../../src/runtime/copy-journal.ts';
import { Journal } from '../../../src/runtime/journal.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { EU, StoredWorld } from '../../support/stored-world.ts';

test('a restore can be repeated until the region goes on, and says that it has ended the other points', async (context) => {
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
  for (let round = 0; round < 3; round++) {
    const done = restoreRegion(folder, 'eu', to(point));
    assert.deepEqual(done.kind === 'restored' ? done.sequence : done, point);
  }
  const found = findRestorable(folder, 'eu', to(point));
  region.restore(found.kind === 'found' ? found.state : assert.fail(found.sentence));
  assert.partialDeepStrictEqual(region.query(7, 'field.count'), { value: 1 });
  for (const other of [point - 1, point + 1]) {
    const vain = restoreRegion(folder, 'eu', to(other));
    assert.match(vain.kind === 'refused' ? vain.sentence : '', /An earlier restore ended all points before entry/);
  }

  const { index, term, timeMs } = endOfRegion(folder, 'eu')?.last ?? assert.fail();
  const { journal } = Journal.open(openFolder(`${folder}/${holdersOf(folder, 'eu')[0]}/regions/eu`), {
    segmentBytes: COPY_SEGMENT_BYTES,
  });
  const data = game.entriesOf(EU).at(-1)?.command ?? assert.fail();
  journal.stage(EU, { entries: [{ index: index + 1, term, timeMs, kind: 'command', data }] });
  await new Promise<void>((resolve) => journal.flush(resolve));
  journal.close();
  assert.match(
    JSON.stringify(restoreRegion(folder, 'eu', to(point))),
    new RegExp(`nothing was changed.*--to ${index}`),
  );
  assert.equal(restoreRegion(folder, 'eu', to(index)).kind, 'restored');
});
