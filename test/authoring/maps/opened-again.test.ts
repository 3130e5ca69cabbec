// After an edit of a map, `.opened` leaves the rows of unchanged objects alone.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

interface Edit {
  readonly wall?: string;
  readonly secondX?: number;
  readonly version?: number;
  readonly hasThird?: boolean;
  readonly lacksSecond?: boolean;
  readonly rule?: 'needs the exit' | 'clears the map';
}

const PER_ZONE = { perZone: true } as const;

function worldWith({ wall = '....#.', secondX = 2.5, version = 1, hasThird = false, lacksSecond = false, rule }: Edit) {
  const objects = [
    { type: 'spawn', x: 0.5, y: 0.5, properties: { version } },
    { type: 'exit', x: 5.5, y: 0.5 },
    { type: 'chest', x: 1.5, y: 0.5 },
    ...(lacksSecond ? [] : [{ type: 'chest', x: secondX, y: 0.5 }]),
    ...(hasThird ? [{ type: 'chest', x: 4.5, y: 0.5 }] : []),
  ];
  const keep = feature('regional', {
    maps: tilemaps({ town: { rows: ['......', wall], objects } }, { start: 'town' }),
    chests: table({ id: t.int.key, place: t.place, isLooted: t.flag }).zonedBy('place'),
    lids: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
    runs: table({ id: t.id, place: t.place }),
  })
    .opened(({ chests, lids, runs }, map) => {
      for (const { id, place } of map.objects('chest')) lids.put({ id, place, isClosed: true });
      runs.insert({ place: map.spawn });
      if (rule === 'clears the map') for (const { id } of chests.all()) chests.delete(id);
      for (const { id, place } of map.objects('chest')) chests.put({ id, place, isLooted: false });
      if (rule === 'needs the exit' && map.objects('exit').length === 0) throw new Error('the map has no exit');
    }, PER_ZONE)
    .commands({
      loot: takes({}, ({ chests }) => chests.all().map(({ id }) => chests.update(id, { isLooted: true }).id), PER_ZONE),
      isFree: ({ maps }) => maps.isFree(maps.get('town').placeOf({ x: 2.5, y: 0.5 })),
      look: takes(
        {},
        ({ chests, runs }) => ({ looted: chests.all().map(({ isLooted }) => isLooted), runs: runs.count }),
        PER_ZONE,
      ),
    });
  return world({ keep }, { topology: 'small', stock: [] });
}

const edits: readonly (readonly [string, Edit, readonly boolean[], number])[] = [
  ['a moved wall runs no rule', { wall: '.....#' }, [true, true], 1],
  ['a moved chest is the only one that fills again', { secondX: 3.5 }, [true, false], 2],
  ['a new chest is the only full one', { hasThird: true }, [true, true, false], 2],
  ['a removed chest keeps its row', { lacksSecond: true }, [true, true], 2],
  ['a new version of the spawn point fills all chests', { version: 2 }, [false, false], 2],
  ['a rule that needs the unchanged exit gets it', { hasThird: true, rule: 'needs the exit' }, [true, true, false], 2],
  ['a rule that clears the map builds all of it again', { secondX: 3.5, rule: 'clears the map' }, [false, false], 2],
];
for (const [name, edit, looted, runs] of edits) {
  test(name, async () => {
    const game = await simulate(worldWith(edit.rule === undefined ? {} : { rule: edit.rule }), { seed: 1 });
    const ann = await game.player('ann');
    ann.position.enter();
    await game.pass('1 s');
    await ann.keep.loot({}).orThrow();
    await game.publish(worldWith(edit));
    await game.pass('1 s');
    assert.deepEqual(await ann.keep.look({}).orThrow(), { looted, runs });
  });
}

test('the door of a removed object no longer blocks', async () => {
  const game = await simulate(worldWith({}), { seed: 1 });
  const ann = await game.player('ann');
  ann.position.enter();
  await game.pass('1 s');
  assert.equal(await ann.keep.isFree().orThrow(), false);
  await game.publish(worldWith({ lacksSecond: true }));
  await game.pass('1 s');
  assert.equal(await ann.keep.isFree().orThrow(), true);
});
