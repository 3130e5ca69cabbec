// A log whose time is ahead goes through its lost times again. Other logs must still take its new events.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, world as worldOf } from 'bluemarble';
import { EdgeWorld } from '../../support/edge-world.ts';

const HOUR_MS = 3_600_000;

const hunt = feature('regional', { shot: event({}) }).commandsBy('operator', { shoot: ({ send }) => send('shot', {}) });
const bounty = feature('linearizable', { paid: table({ id: t.int.key, shots: t.counter }) })
  .on(hunt, 'shot', ({ paid }) => void paid.add(1, { shots: 1 }))
  .commandsBy('operator', { count: ({ paid }) => paid.get(1)?.shots ?? 0 });

test("the economy takes a region's events after a forced promotion, although the region's time is ahead", async () => {
  const edge = new EdgeWorld(worldOf({ hunt, bounty }, { stock: [] }));
  const { world } = edge;
  const trueMs = Date.UTC(2030, 0) - world.clock.wallMs();
  const setClocks = (aheadMs: number): void => world.topology.nodes.forEach(({ id }) => world.aheadMs.set(id, aheadMs));
  const shoot = async (): Promise<unknown> => {
    await edge.operate('hunt.shoot', null);
    await world.clock.live(3_000);
    return edge.operate('bounty.count', null);
  };
  setClocks(trueMs + HOUR_MS);
  await edge.start();
  assert.equal(await shoot(), 1);

  const copies = world.planOf('eu')?.copies ?? [];
  const behind = copies.find((id) => id !== world.primaryOf('eu')) ?? assert.fail();
  await world.kill(behind);
  setClocks(trueMs + 2 * HOUR_MS);
  await world.clock.live(5_000);
  assert.equal(await shoot(), 2);

  const others = copies.filter((id) => id !== behind);
  for (const id of others) {
    await world.kill(id);
    world.copyDisks.delete(`${id}/eu`);
  }
  setClocks(trueMs);
  world.join(behind);
  await world.clock.live(5_000);
  world.node(world.leaderOf('economy') ?? assert.fail()).operate({ kind: 'force', group: 'eu', nodes: [behind] });
  await world.until('the copy is primary', () => world.primaryOf('eu') === behind, 1);
  for (const id of others) world.join(id);
  await world.clock.live(5_000);
  assert.deepEqual([await shoot(), await shoot()], [3, 4]);
});
