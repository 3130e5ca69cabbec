// Sites are lost and restored one after another, while a player of another realm stays logged in.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import type { Pending } from '../../../src/client/world-calls.ts';
import { awaitsRealm } from '../../../src/services/topology/realm-restores.ts';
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
  readonly diary: { write(): Pending<number, string> };
}

/** The new machines start this long after the command. */
const BOOT_MS = 20_000;

test("a player plays on through the hub's restore, another realm's, and the hub's again", async (context) => {
  const options = { seed: 1, regions: true, isDrawn: true, shards: 2, realms: ['eu', 'asia', 'us'] };
  const game = new SimulatedGame(features, options);
  context.after(() => game.end());
  const plan = { atMs: 3_000, forMs: 3_000, bootMs: Array.from({ length: 16 }, () => BOOT_MS) };
  const [hub, other] = [
    new SiteLoss(game, { ...plan, realm: 'eu' }, () => {}),
    new SiteLoss(game, { ...plan, realm: 'us' }, () => {}),
  ];
  await game.start();
  const hero = (await game.player('ann', 'asia')) as Writer;
  const isAway = (): boolean => awaitsRealm(game.judged.cluster.world.topology);
  await hub.startBackup();
  for (const [at, loss] of [hub, other, hub].entries()) {
    const restored = loss.happen([]);
    while (!isAway()) await game.wait(100);
    await game.wait(1_000);
    game.relink();
    assert.equal(await hero.diary.write().orThrow(), at + 1);
    assert.ok(isAway(), `the call hasn't waited for restore ${at + 1}`);
    await restored;
    await game.heal();
    game.relink();
    await game.wait(10_000);
  }
  game.check();
});
