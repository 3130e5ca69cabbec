// A publish refuses a new file that lacks stored values. A rollback keeps them, also where their rows move meanwhile.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, reject, removed, takes, t, table, tilemaps, world } from '../../../src/index.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import type { Columns } from '../../../src/wire/columns.ts';

const OPTIONS = { stock: [], topology: 'small' } as const;

function heroes(column: string, more: Columns = {}) {
  const rows = table({ player: t.player.key, ...({ [column]: t.counter, ...more } as object) }).ownedBy('player');
  const hero = feature('linearizable', { heroes: rows })
    .commands({
      train: ({ heroes, player }) =>
        void heroes.add(player, Object.fromEntries([column, ...Object.keys(more)].map((name) => [name, 5]))),
    })
    .queries({ mine: ({ heroes, player }) => Object.values(heroes.get(player) ?? {}).slice(1) });
  return world({ hero }, OPTIONS);
}

test('a renamed column needs .was, and a deleted one removed', async () => {
  const game = await simulate(heroes('xp'));
  const ann = await game.player('ann');
  await ann.hero.train().orThrow();
  await assert.rejects(game.publish(heroes('points')), /hero\.heroes\.xp has values.*\.was\('xp'\).*`xp: removed`/);
  assert.deepEqual(await ann.hero.mine().orThrow(), [5]);
  await game.publish(heroes('points', { xp: removed }));
  assert.deepEqual(await ann.hero.mine().orThrow(), [0]);
});

test('values that a rollback hides follow their player to another shard', async () => {
  const game = await simulate(heroes('xp'), { shards: 2 });
  const players = [await game.player('ann'), await game.player('bob'), await game.player('eve')];
  await game.publish(heroes('xp', { level: t.counter }));
  for (const each of players) await each.hero.train().orThrow();
  await game.publish(heroes('xp'));
  await game.drainShard('economy-2');
  for (const each of players) await each.hero.train().orThrow();
  await game.publish(heroes('xp', { level: t.counter }));
  for (const each of players) assert.deepEqual(await each.hero.mine().orThrow(), [10, 5]);
});

test('a row that a refused request gives back still has its hidden values', async () => {
  const camp = (more: Columns) => {
    const bank = feature('linearizable', {}).requests({ pay: takes({}, () => reject('too-poor')) });
    const tents = table({ player: t.player.key, ...(more as object) });
    const site = feature('regional', { tents })
      .commands({
        pitch: ({ tents, player }) => void tents.add(player, { size: 5 } as never),
        strike({ tents, ask, player }) {
          tents.delete(player);
          return ask(bank, 'pay', {});
        },
      })
      .queries({ mine: ({ tents, player }) => Object.values(tents.get(player) ?? {}).slice(1) });
    return world({ bank, site }, OPTIONS);
  };
  const game = await simulate(camp({}));
  const ann = await game.player('ann');
  await game.publish(camp({ size: t.counter }));
  await ann.site.pitch().orThrow();
  await game.publish(camp({}));
  assert.equal((await ann.site.strike()).kind, 'rejected');
  await game.pass('2 s');
  await game.publish(camp({ size: t.counter }));
  assert.deepEqual(await ann.site.mine().orThrow(), [5]);
});

test("a layer's column with edits goes only with removed", async () => {
  const land = (more: Columns) => {
    const maps = tilemaps(
      { yard: { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } },
      { start: 'yard' },
    );
    const soil = layer({ isWet: t.flag.default(false), ...(more as object) });
    const farm = feature('regional', { maps, soil }).commands({
      dig: ({ soil, maps }) => void soil.set(maps.get('yard').spawn, { isWet: true, depth: 2 } as never),
    });
    return world({ farm }, OPTIONS);
  };
  const game = await simulate(land({ depth: t.int(0, 3).default(0) }));
  const ann = await game.player('ann');
  ann.position.enter();
  await game.pass('2 s');
  await ann.farm.dig().orThrow();
  await assert.rejects(game.publish(land({})), /farm\.soil\.depth has values/);
  await game.publish(land({ depth: removed }));
});
