// Decimals reach players unchanged: in things, and in convergent rows across publishes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Column, feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const PLACE = { lat: 488_566_000, lon: 23_522_000 };
const chance = t.decimal(2, 0, 1);

const woods = feature('regional', { herbs: table({ id: t.id, place: t.place, chance: chance.seen }) }).commands({
  plant: takes({ chance }, ({ herbs }, args) => herbs.insert({ place: PLACE, chance: args.chance + 0.2 }).chance),
});

function fileWith(volume: Column<number>) {
  const options = feature('convergent', { rows: table({ id: t.int.key, volume: volume.index }) })
    .commands({ fill: ({ rows }) => [0.1 + 0.2, 1].forEach((value, id) => rows.put({ id, volume: value })) })
    .queries({ read: ({ rows }) => [...rows.all().map((row) => row.volume), rows.countBy('volume', 0.1 + 0.2)] });
  return world({ woods, options }, { stock: [] });
}

test('players see decimals as they were stored, and publishes keep those of a convergent table', async () => {
  const game = await simulate(fileWith(chance), { seed: 1 });
  const ann = await game.player('ann', 'eu');
  ann.position.enter(PLACE);
  await game.pass('1 s');
  await assert.rejects(ann.woods.plant({ chance: 0.155 }).orThrow(), /write 0.16 instead of 0.155/);
  assert.equal(await ann.woods.plant({ chance: 0.1 }).orThrow(), 0.3);
  await ann.options.fill().orThrow();
  await game.pass('2 s');
  assert.deepEqual(ann.position.things[0]?.row, { chance: 0.3 });
  assert.deepEqual(await ann.options.read().orThrow(), [0.3, 1, 1]);
  await game.publish(fileWith(t.int));
  assert.deepEqual(await ann.options.read().orThrow(), [0.3, 1, 0]);
  game.check();
});
