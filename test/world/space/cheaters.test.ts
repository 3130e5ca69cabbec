// What a changed client gains at a region: each line of "What a cheater gains" in docs/build/earth.md, and no more.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { distanceMm } from '../../../src/base/earth.ts';
import { type PlayerId, playerId } from '../../../src/base/id.ts';
import { ahead } from '../../../src/crowd/great-circle.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { BURST_METRES, SPEED_METRES_PER_SECOND } from '../../../src/world/space/footing.ts';
import { Presence, type PresenceEffect } from '../../../src/world/space/presence.ts';
import { PHASES, Region, type RegionOptions, UNSEEN_MS } from '../../../src/world/space/region.ts';
import { anywhere, degrees, direction } from './earth.ts';

const ANN: PlayerId = playerId(1);
const whole = { name: 'earth', westLon: -1_800_000_000, eastLon: 1_800_000_000, isLand: () => true };
const HOME = degrees(48, 2);
const FAR = degrees(48, 3);
/** Rules see a runner up to three metres ahead of their follower. */
const SPARE_MM = 3_000;

/** Ann's client, which numbers its updates. */
class Cheater {
  readonly region: Region;
  #sequence = 0;

  constructor(options: Partial<RegionOptions> = {}) {
    this.region = new Region({ ...whole, ...options });
  }

  enter(place: Place, nowMs: number, allowedMm?: number): string {
    const entered = this.region.enter(ANN, place, nowMs, allowedMm);
    return entered.kind === 'done' ? 'done' : entered.reason;
  }

  /** Says that she is there, without a way; returns whether that is taken. */
  says(place: Place, nowMs: number): boolean {
    const update = { sequence: ++this.#sequence, timeMs: nowMs, ...place, north: 0, east: 0 };
    return this.region.move(ANN, update, nowMs) === undefined;
  }

  /** Where rules have her; `undefined` while they don't see her. */
  seen(nowMs: number): Place | undefined {
    const seen = this.region.seenAt(ANN, nowMs);
    return seen === undefined || 'inMs' in seen ? undefined : seen;
  }

  isSeenAt(place: Place, nowMs: number): boolean {
    const seen = this.seen(nowMs);
    return seen !== undefined && distanceMm(seen, place) <= SPARE_MM;
  }
}

test('whatever a client does, rules see its player go at most 12 m/s, or not at all for ten seconds', async () => {
  const step = fc.record({
    what: fc.constantFrom('says', 'enters', 'leaves and enters', 'is away and enters', 'leaves'),
    waitMs: fc.integer({ min: 0, max: 5_000 }),
    bearing: direction,
    metres: fc.oneof(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 0, max: 400 })),
  });
  await fc.assert(
    fc.property(anywhere, fc.array(step, { maxLength: 40 }), (start, steps) => {
      const ann = new Cheater();
      ann.enter(start, 0);
      const seen: { readonly atMs: number; readonly place: Place }[] = [];
      let [place, nowMs] = [start, 0];
      for (const { what, waitMs, bearing, metres } of steps) {
        nowMs += waitMs;
        const next = ahead(place, bearing, metres);
        if (what === 'leaves') {
          ann.region.leave(ANN, nowMs);
        } else if (what === 'says') {
          if (ann.says(next, nowMs)) place = next;
        } else {
          if (what !== 'enters') ann.region.leave(ANN, nowMs);
          if (what === 'is away and enters') nowMs += waitMs;
          ann.enter(next, nowMs);
          place = next;
        }
        const there = ann.seen(nowMs);
        if (there === undefined) continue;
        for (const before of seen) {
          const walkedMm = (nowMs - before.atMs) * SPEED_METRES_PER_SECOND + 2 * SPARE_MM + 100;
          const farMm: number = distanceMm(before.place, there);
          assert.ok(farMm <= walkedMm || nowMs - before.atMs >= UNSEEN_MS, `${farMm} mm in ${nowMs - before.atMs} ms`);
        }
        seen.push({ atMs: nowMs, place: there });
      }
    }),
    { numRuns: 300 },
  );
});

test('a leap after a silence counts three seconds later', () => {
  const ann = new Cheater();
  ann.enter(HOME, 0);
  const herb = ahead(HOME, 0, BURST_METRES - 1);
  assert.ok(ann.says(herb, 60_000));
  assert.ok(!ann.isSeenAt(herb, 60_000));
  assert.ok(!ann.isSeenAt(herb, 62_000));
  assert.ok(ann.isSeenAt(herb, 63_000));
});

test('players who appear elsewhere are seen ten seconds later, whether they leave first, enter again or wait outside', () => {
  const ann = new Cheater();
  ann.enter(HOME, 0);
  assert.ok(!ann.isSeenAt(HOME, UNSEEN_MS - 1));
  assert.ok(ann.isSeenAt(HOME, UNSEEN_MS));
  ann.enter(FAR, 20_000);
  ann.region.leave(ANN, 21_000);
  ann.enter(FAR, 22_000);
  ann.enter(FAR, 23_000);
  assert.ok(!ann.isSeenAt(FAR, 29_999));
  assert.ok(ann.isSeenAt(FAR, 30_000), 'nobody waits longer for having come back');
  ann.region.leave(ANN, 31_000);
  ann.enter(HOME, 200_000);
  assert.ok(!ann.isSeenAt(HOME, 209_999));
});

test('players whose link broke are seen at once where they can have walked to', () => {
  const ann = new Cheater();
  ann.enter(HOME, 0);
  ann.region.leave(ANN, 60_000);
  const on = ahead(HOME, 1, 200);
  ann.enter(on, 80_000);
  assert.ok(ann.isSeenAt(on, 80_000));
  assert.ok(!ann.says(ahead(on, 1, BURST_METRES + 1), 80_000));
});

test('a region that has just got its primary sees everybody at once, and nobody brings that about', () => {
  const ann = new Cheater({ openedAtMs: 1_000 });
  ann.enter(HOME, 10_999);
  assert.ok(ann.isSeenAt(HOME, 10_999));
  ann.enter(FAR, 11_000);
  assert.ok(!ann.isSeenAt(FAR, 20_999));
});

test('a new primary shows rules no leap of a player who left it, and walks back in farther away', () => {
  const { region } = new Cheater({ openedAtMs: 1_000 });
  region.enter(ANN, HOME, 2_000);
  region.leave(ANN, 2_100);
  assert.equal(region.enter(ANN, ahead(HOME, 1, 2 * BURST_METRES), 2_200, 0).kind, 'done');
  assert.deepEqual(region.seenAt(ANN, 2_200), { inMs: UNSEEN_MS });
});

test("a newcomer's commands keep waiting while they change gateways", () => {
  const { region } = new Cheater();
  region.enter(ANN, HOME, 0);
  region.leave(ANN, 4_000);
  assert.deepEqual(region.seenAt(ANN, 4_100), { inMs: UNSEEN_MS - 4_100 });
  assert.equal(region.seenAt(ANN, UNSEEN_MS), undefined);
});

/** Ann stands at home. After a minute, the region gets the entry that her gateway has made. */
function stillHomeAt(effects: readonly PresenceEffect[]): Cheater {
  const ann = new Cheater();
  ann.enter(HOME, 0);
  const entry = effects.find((effect) => effect.kind === 'enter');
  assert.ok(entry);
  ann.enter(entry.place, 60_000, entry.allowedMm);
  return ann;
}

/** Returns the entry on foot of a player who has rested at that place. */
function onFootAt(place: Place): readonly PresenceEffect[] {
  const presence = new Presence(() => 1, 0);
  presence.enter(place, 0);
  presence.entered({ region: 1, epoch: 1 }, new Region(whole).described, 0);
  return presence.regionLost(1, 60_000);
}

test('players who walk in while their former stay still stands gain no leap', () => {
  const near = ahead(HOME, 1, 60);
  const ann = stillHomeAt(onFootAt(near));
  assert.ok(ann.isSeenAt(HOME, 60_000));
  assert.ok(ann.isSeenAt(near, 65_000));
  assert.deepEqual(stillHomeAt(onFootAt(FAR)).region.seenAt(ANN, 60_000), { inMs: UNSEEN_MS });
});

test('players whom a rule moves are seen there at once, even if they walk on before the entry is repeated', () => {
  const presence = new Presence(() => 1, 0);
  assert.ok(stillHomeAt(presence.put(FAR, 0)).isSeenAt(FAR, 60_000));
  presence.moved(ahead(FAR, 1, 2), new Uint8Array(), 200);
  assert.ok(stillHomeAt(presence.time(200)).isSeenAt(FAR, 60_000));
});

test('where there are spawn points, players who come from elsewhere appear there, and hop to the next one unseen', () => {
  const points = [HOME, FAR];
  const nearest = (place: Place): Place =>
    points.toSorted((a, b) => distanceMm(a, place) - distanceMm(b, place))[0] ?? HOME;
  const ann = new Cheater({ spawnFor: nearest });
  ann.enter(ahead(HOME, 1, 5_000), 0);
  assert.ok(ann.isSeenAt(HOME, 0));
  ann.enter(FAR, 1_000);
  assert.ok(!ann.isSeenAt(FAR, 10_999));
  assert.ok(ann.isSeenAt(FAR, 11_000));
  const walked = ahead(FAR, 1, 30);
  assert.ok(ann.says(walked, 20_000));
  ann.enter(walked, 30_000);
  assert.ok(ann.isSeenAt(walked, 30_000), 'who enters again where they stand stays there');
});

test('players whom a rule keeps somewhere come back there, at sea too', () => {
  const lair = degrees(-60, 2);
  const ann = new Cheater({ isLand: ({ lat }) => lat > 0, keptAt: () => lair });
  assert.equal(ann.enter(HOME, 0), 'done');
  assert.ok(ann.isSeenAt(lair, 0));
});

const EDGE = 100_000_000;
const west = { ...whole, name: 'west', number: 1, westLon: 0, eastLon: EDGE };
const east = { ...whole, name: 'east', number: 2, westLon: EDGE, eastLon: 200_000_000 };

/** Two regions side by side, which show each other who is near their edge. */
class Edge {
  readonly west = new Cheater({ ...west, others: [east] });
  readonly east = new Cheater({ ...east, others: [west] });
  nowMs = 0;

  live(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs += 100) {
      for (const [from, { region }, { region: other }] of [
        [1, this.west, this.east],
        [2, this.east, this.west],
      ] as const) {
        for (let phase = 0; phase < PHASES; phase++) region.turn(this.nowMs, () => {});
        for (const { bytes } of region.takeGhosts()) other.ghosts({ from, bytes }, this.nowMs);
      }
    }
  }
}

const beyond = (metres: number): Place => ({ lat: 0, lon: EDGE + Math.round(metres * 89.9) });

test('players who appear beyond an edge are not seen sooner for walking over it', () => {
  const edge = new Edge();
  assert.equal(edge.west.enter(beyond(-5), 0), 'done');
  edge.live(2_000);
  assert.equal(edge.east.enter(beyond(1), edge.nowMs, 30_000), 'done');
  edge.west.region.leave(ANN, edge.nowMs);
  assert.ok(!edge.east.isSeenAt(beyond(1), edge.nowMs));
  edge.live(8_100);
  assert.ok(edge.east.isSeenAt(beyond(1), edge.nowMs));
});

test('a leap over an edge counts as late as any other, there and back', () => {
  const edge = new Edge();
  edge.west.enter(beyond(-15), 0);
  edge.live(15_000);
  edge.east.enter(beyond(15), edge.nowMs, 6_000);
  edge.west.region.leave(ANN, edge.nowMs);
  assert.ok(!edge.east.isSeenAt(beyond(15), edge.nowMs));
  edge.live(3_000);
  assert.ok(edge.east.isSeenAt(beyond(15), edge.nowMs));
  edge.west.enter(beyond(-15), edge.nowMs, 6_000);
  edge.east.region.leave(ANN, edge.nowMs);
  assert.ok(!edge.west.isSeenAt(beyond(-15), edge.nowMs));
  edge.live(3_000);
  assert.ok(edge.west.isSeenAt(beyond(-15), edge.nowMs));
});

test('rules see players beyond an edge where their own region has them, and creatures find them there', () => {
  const edge = new Edge();
  edge.west.enter(beyond(-5), 0);
  edge.live(11_000);
  assert.ok(edge.east.isSeenAt(beyond(-5), edge.nowMs));
  assert.deepEqual(
    edge.east.region.near(beyond(2), 10, edge.nowMs).map(({ player }) => player),
    [ANN],
  );
  assert.deepEqual(edge.east.region.near(beyond(2), 5, edge.nowMs), []);
});
