// A door blocks the whole rectangle of its object, and a dungeon's floors keep each other open.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { untilNight } from '../../support/nightly.ts';

const ANN = 1;
const spawn = { type: 'spawn', x: 0.5, y: 0.5 };
const room = { rows: ['....'], objects: [spawn] };
const town = {
  rows: Array.from({ length: 5 }, () => '.'.repeat(20)),
  objects: [
    spawn,
    { type: 'door', x: 3.52, y: 2.5, width: 1.1, height: 4.9 },
    { type: 'hatch', x: 16, y: 1, width: 4, height: 2 },
    { type: 'meadow', x: 8.5, y: 2.5, width: 3, height: 3 },
  ],
};
const tile = { x: t.int, y: t.int };
const middle = ({ x, y }: { x: number; y: number }) => ({ x: x + 0.5, y: y + 0.5 });

const keep = feature('regional', {
  maps: tilemaps({ town, lower: room, upper: room }, { start: 'town', instanced: ['lower', 'upper'] }),
  doors: table({ id: t.id, place: t.place, isClosed: t.flag.blocks }),
  hatches: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
})
  .opened(({ doors, hatches }, map) => {
    for (const { place } of [...map.objects('door'), ...map.objects('meadow')]) doors.insert({ place, isClosed: true });
    for (const { id, place } of map.objects('hatch')) hatches.put({ id, place, isClosed: true });
  })
  .commands({
    open: takes({ isUndone: t.flag }, ({ maps, doors }, { isUndone }) => {
      for (const { id } of doors.near(maps.get('town').spawn, 5)) doors.update(id, { isClosed: false });
      return isUndone ? reject('undone') : undefined;
    }),
    probe: takes(tile, ({ maps }, to) => {
      const [from, place] = [maps.get('town').placeOf({ x: 2.5, y: 0.5 }), maps.get('town').placeOf(middle(to))];
      return { sees: maps.canSee(from, place), walks: !!maps.walk(from, place, 1), isFree: maps.isFree(place) };
    }),
    blink: takes(tile, ({ maps, move, player }, to) => move(player, maps.get('town').placeOf(middle(to)))),
    descend({ maps, move, player }) {
      const lower = maps.open('lower', { lastsMs: 3_600_000 });
      if (!lower) return reject('full');
      move(player, lower.spawn);
      const others = [lower, lower, lower, undefined].map((partOf) => maps.open('upper', { partOf }));
      return others.map((map) => map?.objects()[0]?.id ?? 0);
    },
    annex: ({ maps }) => void maps.open('upper', { partOf: maps.get('town') }),
  })
  .queries({ areOpen: takes({ ids: t.list(t.int, 4) }, ({ maps }, { ids }) => ids.map((id) => !!maps.object(id))) });
const file = world({ keep }, { stock: [] });

const HERE = { number: 1, name: 'eu', otherRegions: [], homeOf: () => undefined };
const regional = file.filter(({ promise }) => promise === 'regional');
const newLog = () => createVersionedMachine(onlyThese(regional), HERE);

class Region extends AskedGroup {
  constructor() {
    super(regional, HERE, () => newLog().machine);
  }

  probe(x: number, y: number): unknown {
    return (this.ask(ANN, 'keep.probe', { x, y }) as { readonly value?: unknown }).value;
  }

  get maps() {
    const { machine, space } = newLog();
    machine.restore(this.machine.snapshot());
    return [...(space.terrain?.all() ?? [])];
  }
}

const CLOSED = [
  '...x..........xxxx..',
  '...x..........xxxx..',
  '...x....x...........',
  '...x................',
  '...x................',
];
const drawn = (has: (x: number, y: number) => boolean | undefined) =>
  town.rows.map((row, y) => row.replaceAll('.', (_, x: number) => (has(x, y) ? 'x' : '.')));

test('a gate stops paths and sight on all its tiles, and can itself be seen from the side', () => {
  const region = new Region();
  region.ask(ANN, 'keep.open', { isUndone: true });
  region.restore(region.machine.snapshot());
  for (const tiles of [region.maps[0]?.closed, region.maps[0]?.doors])
    assert.deepEqual(
      drawn((x, y) => tiles?.has(y * 20 + x)),
      CLOSED,
    );
  assert.deepEqual(region.probe(5, 0), { sees: false, walks: false, isFree: true });
  assert.deepEqual(region.probe(3, 4), { sees: true, walks: false, isFree: false });
  assert.deepEqual(region.probe(14, 0), { sees: false, walks: false, isFree: false });
  region.ask(ANN, 'keep.open', { isUndone: false });
  assert.deepEqual(region.probe(5, 0), { sees: true, walks: true, isFree: true });
});

test("a move enters a gate only while it's open", () => {
  const region = new Region();
  for (const y of [0, 2]) assert.equal(region.ask(ANN, 'keep.blink', { x: 3, y }).kind, 'rejected');
  region.ask(ANN, 'keep.open', { isUndone: false });
  assert.equal(region.ask(ANN, 'keep.blink', { x: 3, y: 0 }).kind, 'done');
});

test('a player from another map is not moved into a closed gate', () => {
  const region = new Region();
  region.ask(ANN, 'keep.descend');
  assert.deepEqual(
    [0, 2].map((y) => region.ask(ANN, 'keep.blink', { x: 3, y }).kind),
    ['rejected', 'rejected'],
  );
});

test('the client knows the same closed tiles, and walks through once the gate opens', () =>
  simulate(file, { walking: true }, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter();
    await game.pass('1 s');
    assert.deepEqual(
      drawn((x, y) => ann.position.map?.isClosed(middle({ x, y }))),
      CLOSED,
    );
    await ann.keep.open({ isUndone: false }).orThrow();
    await game.pass('500 ms');
    while (ann.position.walkTo({ x: 5.5, y: 0.5 }, 100) === 'walking') await game.pass('100 ms');
    assert.equal(Math.floor(ann.position.point?.x ?? 0), 5);
  }));

test('floors survive a snapshot, and only an instance can have any', () => {
  const region = new Region();
  assert.equal(region.ask(ANN, 'keep.annex').kind, 'rejected');
  region.ask(ANN, 'keep.descend');
  const saved = region.machine.snapshot();
  region.restore(saved);
  assert.deepEqual(region.machine.snapshot(), saved);
  assert.equal(region.maps.length, 6);
});

for (const zones of [0, 2]) {
  test(
    `a player keeps all floors open, which close five minutes after the player has left (${zones} zones)`,
    { skip: zones > 0 && untilNight },
    () =>
      simulate(file, zones === 0 ? {} : { zones, twin: true }, async (game) => {
        const ann = await game.player('ann');
        ann.position.enter();
        const ids = await ann.keep.descend().orThrow();
        game.kill('primary of eu');
        await game.pass('7 min');
        assert.deepEqual(await ann.keep.areOpen({ ids }).orThrow(), [true, true, true, false]);
        await ann.keep.blink({ x: 0, y: 0 }).orThrow();
        await game.pass('290 s');
        assert.deepEqual(await ann.keep.areOpen({ ids }).orThrow(), [true, true, true, false]);
        await game.pass('20 s');
        assert.deepEqual(await ann.keep.areOpen({ ids }).orThrow(), [false, false, false, false]);
      }),
  );
}
