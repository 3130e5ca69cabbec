// Rows leave one state of a feature and enter another, as `$zones` moves them between the logs of a region.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature } from '../../../src/authoring/define-feature.ts';
import type { SomeFeature } from '../../../src/authoring/core/plan.ts';
import { table } from '../../../src/authoring/core/table.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { playerId } from '../../../src/base/id.ts';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { t } from '../../../src/wire/columns.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import type { CarriedRow, Partition, Zoning } from '../../../src/world/partitions/zoning.ts';
import { entryContext, NOWHERE } from '../../support/entry-context.ts';

const WEST = { lat: 488_000_000, lon: 23_000_000 };
const EAST = { lat: 488_000_000, lon: 23_020_000 };
const westTile: Partition = { kind: 'tile', tile: tileAt(WEST, 14) };

const field = feature('regional', {
  beasts: table({ id: t.id, place: t.place.seen, roars: t.counter, roarsAt: t.time }),
  wounds: table({ beast: t.int.key, player: t.player.key }).zonedBy('beast', { of: 'beasts' }),
  kills: table({ player: t.player.key, kind: t.text(8).key }),
})
  .commands({
    put: takes({ place: t.place, roarsAt: t.int }, ({ beasts }, beast) => beasts.insert(beast).id),
    drive: takes({ id: t.int, place: t.place }, ({ beasts }, { id, place }) => void beasts.update(id, { place })),
    hit: takes({ beast: t.int }, ({ wounds, player }, { beast }) => void wounds.put({ beast, player })),
    kill: takes({ id: t.int, kind: t.text(8) }, ({ beasts, kills, player }, { id, kind }) => {
      beasts.delete(id);
      kills.put({ player, kind });
    }),
    near: takes({ place: t.place }, ({ beasts }, { place }) => beasts.near(place, 5).map(({ id }) => id)),
  })
  .at('beasts.roarsAt', ({ beasts }, { id, place, roarsAt }) => void beasts.add(id, { roars: 1, place, roarsAt }));

/** One state of the feature, without a log around it. */
class Side {
  readonly feature: Feature;
  readonly state: unknown;
  readonly zoning: Zoning;
  readonly #here;

  constructor(number: number, written: SomeFeature = field) {
    [this.feature] = world({ field: written }) as unknown as [Feature];
    this.state = this.feature.create(new Map());
    this.zoning = this.feature.zoning as Zoning;
    this.#here = { ...NOWHERE, number, zoneOf: 1 };
  }

  run(call: string, args: unknown, player = 1): unknown {
    const context = { ...entryContext(), here: this.#here, player: playerId(player) };
    const decision = this.feature.commands[call]?.apply(this.state, args, context);
    return decision?.kind === 'done' ? decision.value : decision;
  }

  advance(nowMs: number): void {
    this.feature.advance(this.state, nowMs, () => {}, this.#here, entryContext(1, nowMs));
  }

  take(partition: Partition): readonly CarriedRow[] {
    return this.zoning.take(this.state, partition);
  }

  put(rows: readonly CarriedRow[]): readonly string[] {
    return rows.flatMap((row) => this.zoning.put(this.state, row) ?? []);
  }

  rows(place = 0): readonly Readonly<Record<string, unknown>>[] {
    return [...(this.feature.tables?.(this.state)[place] ?? [])] as never;
  }
}

test('a tile takes its rows along with their IDs and their wounds, and leaves the counter of the other log alone', () => {
  const [from, to] = [new Side(2), new Side(3)];
  const [west, east] = [WEST, EAST].map((place) => from.run('put', { place, roarsAt: 9 }));
  for (const beast of [west, east]) from.run('hit', { beast });
  const rows = from.take(westTile);
  const anchor = { table: 'field.beasts', key: String(west) };
  assert.deepEqual(
    rows.map((row) => [row.table, row.anchor]),
    [
      ['field.beasts', anchor],
      ['field.wounds', anchor],
    ],
  );
  assert.deepEqual(to.put(rows), []);
  assert.deepEqual([to.run('near', { place: WEST }), from.run('near', { place: WEST })], [[west], []]);
  assert.deepEqual([to.rows(1), from.rows(1)], [[{ beast: west, player: 1 }], [{ beast: east, player: 1 }]]);
  assert.equal(to.run('put', { place: WEST, roarsAt: 9 }), 3 * 2 ** 40 + 1);
  assert.match(to.put(rows).join(), /of field\.beasts doesn't fit: .* already/);
});

test('tiles follow rows that walk, and changes that are undone', () => {
  const side = new Side(2);
  const id = side.run('put', { place: EAST, roarsAt: 9 });
  const undoLog = side.feature.undoLog?.(side.state);
  assert.deepEqual(side.take(westTile), []);
  undoLog?.commit();
  side.run('drive', { id, place: WEST });
  assert.deepEqual(side.zoning.placed(side.state), [{ table: 'field.beasts', key: String(id), place: WEST }]);
  assert.equal(side.take(westTile).length, 1);
  undoLog?.undo();
  assert.deepEqual(side.take(westTile), []);
  assert.equal(side.take({ kind: 'tile', tile: tileAt(EAST, 28) }).length, 1);
  assert.ok(side.zoning.isEmpty(side.state));
});

test("a player's partition has all their rows and no others, and wounds without their beast are orphans", () => {
  const side = new Side(2);
  const id = side.run('put', { place: WEST, roarsAt: 9 });
  side.run('hit', { beast: id });
  assert.deepEqual(side.take({ kind: 'orphans' }), []);
  for (const kind of ['wolf', 'bear']) for (const player of [1, 2]) side.run('kill', { id, kind }, player);
  assert.equal(side.take({ kind: 'player', player: 1 }).length, 2);
  assert.deepEqual(
    side.rows(2).map(({ player }) => player),
    [2, 2],
  );
  assert.equal(side.take({ kind: 'orphans' })[0]?.table, 'field.wounds');
});

test('a timer runs once for its time, whichever log is further', () => {
  for (const fromMs of [0, 20, 40]) {
    for (const toMs of [0, 20, 40]) {
      const [from, to] = [new Side(2), new Side(3)];
      for (const roarsAt of [10, 30, 50]) from.run('put', { place: WEST, roarsAt });
      for (const roarsAt of [5, 15, 35]) to.run('put', { place: EAST, roarsAt });
      from.advance(fromMs);
      to.advance(toMs);
      // This row comes late, and waits to be tried again.
      from.run('put', { place: WEST, roarsAt: 1 });
      assert.deepEqual(to.put(from.take(westTile)), []);
      to.advance(100);
      const roars = to.rows().map((row) => row['roars']);
      assert.deepEqual(roars, [1, 1, 1, 1, 1, 1, 1], `the logs were at ${fromMs} and ${toMs}`);
      assert.equal(from.feature.due?.(from.state), undefined);
    }
  }
});

test('rows are converted between two versions of the code, in both directions', () => {
  const renamed = feature('regional', {
    mobs: table({ id: t.id, spot: t.place.was('place'), roarsAt: t.time, rage: t.int.default(7) }).was('beasts'),
  });
  const [older, newer] = [new Side(2), new Side(3, renamed)];
  const id = older.run('put', { place: WEST, roarsAt: 9 });
  const rows = older.take(westTile);
  assert.deepEqual(
    [older, newer].map(({ zoning }) => rows.every((row) => zoning.understands(row))),
    [true, false],
  );
  assert.deepEqual(newer.put(rows), []);
  assert.deepEqual(newer.rows(), [{ id, spot: { ...WEST, up: 0 }, roarsAt: 9, rage: 7 }]);
  assert.deepEqual(older.put(newer.take(westTile)), []);
  assert.deepEqual(older.rows(), [{ id, place: { ...WEST, up: 0 }, roars: 0, roarsAt: 9 }]);
  assert.match(older.put([{ table: 'field.beasts', key: '1', bytes: Uint8Array.of(9) }]).join(), /fits no table/);
});
