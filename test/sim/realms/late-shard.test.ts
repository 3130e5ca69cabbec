// The hub's site is lost just after it got a shard, of which the backup has nothing.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import type { Pending } from '../../../src/client/world-calls.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const diary = feature('linearizable', {
  pages: table({ player: t.player.key, count: t.int }).ownedBy('player'),
}).commands({
  write({ pages, player }) {
    const count = (pages.get(player)?.count ?? 0) + 1;
    pages.put({ player, count });
    return count;
  },
});
const features = world({ field, diary }, { topology: 'small', stock: [] });

interface Writer {
  readonly session: { readonly player: number };
  readonly diary: { write(): Pending<number, string> };
}

test('the hub comes back with an empty shard that was added in its last seconds', async (context) => {
  const options = { seed: 1, regions: true, isDrawn: true, shards: 2, realms: ['eu', 'asia'] };
  const game = new SimulatedGame(features, options);
  context.after(() => game.end());
  const loss = new SiteLoss(game, { realm: 'eu', atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
  const bucket = game.judged.cluster.world.backup?.bucket;
  assert.ok(bucket instanceof MemoryBucket);
  await game.start();
  const hero = (await game.player('ann', 'eu')) as Writer;
  await hero.diary.write().orThrow();
  await loss.startBackup();
  await game.wait(3_000);
  bucket.trouble = 'no route';
  const shard = await game.addShard({ name: 'economy-4' });
  const restored = loss.happen([]);
  while (loss.lostMs === Infinity) await game.wait(10);
  bucket.trouble = undefined;
  await restored;
  await game.heal();
  game.relink();
  await game.moveToShard(hero, shard);
  assert.equal(await hero.diary.write().orThrow(), 2);
  game.check();
});
