// Rows near a place: those that stand and those that walk, anywhere on Earth and at any time.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { feature, t, table, takes, world } from 'bluemarble';
import { distanceMm, LAT_MAX, normalPlace } from '../../../src/base/earth.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { placeAt, type Spot, WAY_METRES_MAX } from '../../../src/wire/spot.ts';
import { anywhere } from '../../world/space/earth.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';

const herds = feature('regional', { deer: table({ id: t.id, place: t.place }) })
  .commands({
    go: takes(
      { from: t.place, to: t.place, speed: t.int },
      ({ deer, walk }, { from, to, speed }) => deer.insert({ place: walk(from, to, speed) }).place,
    ),
    find: takes({ place: t.place, metres: t.int }, ({ deer }, { place, metres }) =>
      deer.near(place, metres).map(({ id }) => id),
    ),
  })
  .queries({ all: ({ deer }) => deer.all() });

const offset = fc.integer({ min: -25_000, max: 25_000 });
const step = fc.tuple(offset, offset);

function moved({ lat, lon }: Place, [north, east]: readonly [number, number]): Place {
  return normalPlace({ lat: Math.max(-LAT_MAX, Math.min(LAT_MAX, lat + north)), lon: lon + east });
}

test('a search finds exactly the rows that are near by then', async () => {
  await fc.assert(
    fc.property(
      anywhere,
      fc.array(fc.tuple(step, step, fc.integer({ min: 1, max: 100 })), { minLength: 1, maxLength: 12 }),
      fc.integer({ min: 0, max: 100 }),
      (home, herd, metres) => {
        const group = new AuthoredGroup(world({ herds }));
        const ask = group.player(1);
        for (const [from, to, speed] of herd) ask('herds.go', { from: moved(home, from), to: moved(home, to), speed });
        for (const waitMs of [0, 700, 2_300, 9_000, 50_000]) {
          group.timeMs += waitMs;
          for (const [from] of herd.slice(0, 4)) {
            const place = moved(home, from);
            const all = ask('herds.all') as readonly { readonly id: number; readonly place: Spot }[];
            const near = all.filter((row) => distanceMm(place, placeAt(row.place, group.timeMs)) <= metres * 1_000);
            const found = ask('herds.find', { place, metres }) as readonly number[];
            assert.deepEqual(
              found.toSorted((a, b) => a - b),
              near.map(({ id }) => id),
            );
          }
        }
      },
    ),
    { numRuns: 60 },
  );
});

test('a thing that is sent anywhere on Earth goes 500 metres at most, and then on', async () => {
  const ask = new AuthoredGroup(world({ herds })).player(1);
  await fc.assert(
    fc.property(anywhere, anywhere, fc.integer({ min: 1, max: 100 }), (from, to, speed) => {
      const place = ask('herds.go', { from, to, speed }) as Spot;
      const end = placeAt(place, Number.MAX_SAFE_INTEGER);
      assert.ok(distanceMm(place, end) <= (WAY_METRES_MAX + 1) * 1_000);
    }),
  );
});
