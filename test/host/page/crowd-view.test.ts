// What pages are told of everybody on Earth: once in full, then what changed.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { CrowdMap } from '../../../src/dashboard/crowd-map.ts';
import { CrowdView } from '../../../src/host/page/page-stream.ts';
import { decodeCrowd, type Dot } from '../../../src/wire/page/watch.ts';

const dot = (player: number, region: number, east = 1_000 * player): Dot => {
  return { player, north: 40_000, east, region, walks: false };
};

/** A page that was told everything since a version. */
function reported(
  book: CrowdView,
  since: number,
  page = new CrowdMap(),
): { page: CrowdMap; version: number; bytes: number } {
  const { version, frames } = book.since(since);
  for (const frame of frames) page.take(decodeCrowd(frame));
  return { page, version, bytes: frames.reduce((sum, { length }) => sum + length, 0) };
}

test('a new page is told of everybody, a known one of who came, left or strayed', () => {
  const book = new CrowdView();
  book.notify([0], [dot(1, 0), dot(2, 0)]);
  book.notify([1], [dot(3, 1)]);
  const { page, version } = reported(book, 0);
  assert.deepEqual(page.countsOf(2), [2, 1]);
  book.notify([0], [dot(1, 0), dot(4, 0)]);
  const next = reported(book, version, page);
  assert.deepEqual(page.countsOf(2), [2, 1]);
  assert.equal(page.placeOf(2), undefined);
  assert.equal(next.bytes, 2 + 2 * 9, 'two of them changed');
  assert.deepEqual(book.since(next.version).frames, []);
});

test("a region and its zones don't remove each other's players", () => {
  const book = new CrowdView();
  book.notify([0], [dot(1, 0), dot(2, 0)]);
  book.notify([], [], [{ at: 70, dots: [dot(2, 0), dot(3, 0)] }]);
  book.notify([0], [dot(1, 0)]);
  assert.deepEqual(reported(book, 0).page.countsOf(1), [3]);
  book.notify([], [], [{ at: 70, dots: [] }]);
  assert.deepEqual(reported(book, 0).page.countsOf(1), [1]);
});

test('who walked into another region is there, whichever of the two tells first', () => {
  for (const order of [
    [0, 1],
    [1, 0],
  ]) {
    const book = new CrowdView();
    book.notify([0, 1], [dot(1, 0)]);
    for (const region of order) book.notify([region], region === 1 ? [dot(1, 1)] : []);
    assert.equal(reported(book, 0).page.regionOf(1), 1);
  }
});

test('a region that tells nothing keeps its players', () => {
  const book = new CrowdView();
  book.notify([0], [dot(1, 0)]);
  book.notify([], []);
  book.notify([1], []);
  assert.equal(reported(book, 0).page.count, 1);
});

test('a page that was away for long is told of everybody anew', () => {
  const book = new CrowdView();
  book.notify([0], [dot(1, 0), dot(2, 0)]);
  const { page, version } = reported(book, 0);
  for (let second = 0; second < 1_000; second++) book.notify([0], [dot(2, 0, second)]);
  reported(book, version, page);
  assert.equal(page.placeOf(1), undefined);
  assert.equal(page.count, 1);
});

test('frames stay below the size of a message, however many players there are', () => {
  const book = new CrowdView();
  book.notify(
    [0],
    Array.from({ length: 20_000 }, (_, player) => dot(player + 1, 0, player)),
  );
  const { frames } = book.since(0);
  assert.ok(frames.length > 1 && frames.every(({ length }) => length < 65_536));
  assert.equal(reported(book, 0).page.count, 20_000);
});

test('whatever comes about, pages that hear all, some or nothing of it end alike', async () => {
  const crowd = fc.uniqueArray(fc.record({ player: fc.integer({ min: 1, max: 12 }), east: fc.nat(3) }), {
    selector: ({ player }) => player,
  });
  const steps = fc.array(fc.record({ region: fc.nat(2), crowd, isHeard: fc.boolean() }), { maxLength: 30 });
  await fc.assert(
    fc.property(steps, (taken) => {
      const book = new CrowdView();
      const page = new CrowdMap();
      let version = 0;
      for (const { region, crowd: people, isHeard } of taken) {
        book.notify(
          [region],
          people.map(({ player, east }) => dot(player, region, east * 9_000)),
        );
        if (isHeard) ({ version } = reported(book, version, page));
      }
      reported(book, version, page);
      const fresh = reported(book, 0).page;
      for (let player = 1; player <= 12; player++) assert.equal(page.regionOf(player), fresh.regionOf(player));
    }),
    { seed: 7, numRuns: 200 },
  );
});
