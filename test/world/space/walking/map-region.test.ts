// The primary's side of walking on a map, without gateways.
import assert from 'node:assert/strict';
import test from 'node:test';
import { lonAt } from '../../../../src/base/dead-reckoning.ts';
import { LEVEL_UP } from '../../../../src/base/height.ts';
import { playerId } from '../../../../src/base/id.ts';
import type { Point } from '../../../../src/base/tile-grid.ts';
import { drawnMap, DrawnTerrain } from '../../../support/drawn-terrain.ts';
import { walkBetweenWalls } from '../../../sim/steps/walls-scenario.ts';
import { decodeServerMotion } from '../../../../src/wire/space/motion.ts';
import { PHASES } from '../../../../src/world/space/interest.ts';
import { Detours, VISITS_BURST } from '../../../../src/world/space/walking/detours.ts';
import { REST_MS } from '../../../../src/world/space/walking/map-player.ts';
import {
  BELIEVES_MS,
  LINGER_MS,
  MapRegion,
  RESTS_PER_BATCH,
  SAVE_MS,
} from '../../../../src/world/space/walking/map-region.ts';
import { untilNight } from '../../../support/nightly.ts';

const ANN = playerId(1);
const BEN = playerId(2);
const SPAWN = { x: 1.5, y: 1.5 };
const ROWS = [
  '####################',
  '#.....#............#',
  '#...../............#',
  '#..~..#............#',
  '####################',
];

class House {
  readonly map = drawnMap(1, 'house', ROWS);
  readonly cellar = drawnMap(2, 'cellar', ROWS);
  readonly terrain = new DrawnTerrain([this.map, this.cellar], SPAWN, 4);
  region = this.#opened();
  nowMs = 0;
  isLogDown = false;
  #sequence = 0;

  constructor() {
    this.enter();
  }

  /** With `claimed`, a gateway brings Ann back. Returns whether she goes on from there. */
  enter(claimed?: Point): boolean {
    const moves = claimed && this.terrain.stayOf(ANN).moves;
    this.region.enter(ANN, this.map.tiles.placeOf(claimed ?? { x: 9, y: 2 }), this.nowMs, { moves });
    return this.hear()?.placedIn === 0;
  }

  hear(): ReturnType<MapRegion['placementOf']> {
    const news = this.region.placementOf(ANN, this.nowMs);
    this.region.heard(ANN, news?.serial ?? 0, this.nowMs);
    return news;
  }

  failOver(): void {
    this.region = this.#opened();
  }

  step(x: number, y: number, east: number = 0): string {
    const update = {
      ...this.map.tiles.placeOf({ x, y }),
      north: 0,
      east,
      sequence: ++this.#sequence,
      timeMs: this.nowMs,
    };
    return this.region.move(ANN, update, this.nowMs)?.reason ?? 'taken';
  }

  pass(ms: number): void {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs;) {
      this.nowMs += 10;
      this.region.turn(this.nowMs, () => {});
      const stays = this.region.takeSaves();
      if (!this.isLogDown) this.terrain.save(stays);
      this.region.saved(!this.isLogDown);
    }
  }

  get stands(): Point | undefined {
    const place = this.region.placeOf(ANN);
    return place && this.map.tiles.pointOf(place);
  }

  get seen(): Point | undefined {
    const place = this.region.seenAt(ANN, this.nowMs);
    return place && this.terrain.mapAt(place)?.tiles.pointOf(place);
  }

  get saved(): Point {
    return this.map.tiles.pointOf(this.terrain.stayOf(ANN).place);
  }

  closeDoor(): void {
    for (const tile of this.map.doors) this.map.closed.add(tile);
  }

  #opened(): MapRegion {
    return new MapRegion({ name: 'maps', terrain: () => this.terrain });
  }
}

test('an honest player is never corrected, and a cheater gains nothing, at any speed', () => {
  for (let seed = 2; seed <= 4; seed++) assert.equal(walkBetweenWalls(seed, 20_000), undefined);
});

test('that holds for many seeds', { skip: untilNight }, () => {
  for (let seed = 5; seed <= 200; seed++) assert.equal(walkBetweenWalls(seed, 60_000), undefined);
});

test('walls, water and closed doors stop a step, and the player stays where they were', () => {
  const house = new House();
  house.closeDoor();
  const verdicts = [house.step(0.5, 1.5), house.step(3.5, 3.5), house.step(7.5, 2.5), house.step(18.5, 2.5)];
  assert.deepEqual(verdicts, ['blocked', 'blocked', 'blocked', 'too-fast']);
  assert.deepEqual(house.stands, SPAWN);
});

test('a player in a closing door can step out, but not back in', () => {
  const house = new House();
  house.step(6.5, 2.5);
  house.closeDoor();
  assert.deepEqual([house.step(7.5, 2.5), house.step(6.5, 2.5)], ['taken', 'blocked']);
});

test('a door that closes stops the prediction of a silent player', () => {
  const house = new House();
  house.step(2.5, 2.5, 360);
  house.pass(300);
  house.closeDoor();
  house.pass(3_000);
  assert.equal(Math.floor(house.seen?.x ?? 0), 5);
  const [shown] = house.region.people();
  assert.deepEqual([Math.floor(house.map.tiles.pointOf(shown as never).x), shown?.east], [5, 0]);
});

test('rules follow a burst of steps on foot', () => {
  const house = new House();
  assert.equal(house.step(12.5, 2.5), 'taken');
  assert.deepEqual(house.seen, SPAWN);
  house.pass(2_000);
  assert.deepEqual(house.seen, { x: 12.5, y: 2.5 });
});

test('rules stay with a player who passes a corner on the other side than predicted', () => {
  for (const [y, ms, end] of [
    [1.95, 750, { x: 6.5, y: 2.1 }],
    [2.5, 1_000, { x: 5.9, y: 3.1 }],
    [2.05, 1_000, { x: 5.9, y: 1.5 }],
  ] as const) {
    const house = new House();
    house.step(3.5, y);
    house.pass(1_000);
    house.step(3.5, y, 360);
    house.pass(ms);
    assert.equal(house.step(end.x, end.y), 'taken');
    assert.deepEqual(house.seen, house.stands);
  }
});

test("a cheater's searches use up only their own budget, which comes back", () => {
  const { map } = new House();
  const [from, to] = [map.tiles.placeOf({ x: 5.5, y: 1.5 }), map.tiles.placeOf({ x: 7.5, y: 1.5 })];
  const detours = new Detours();
  let found = 0;
  while (found < VISITS_BURST && detours.find(map, from, to, 0) !== undefined) found++;
  assert.ok(found > 30 && found <= VISITS_BURST / 16, `${found} searches`);
  assert.notEqual(new Detours().find(map, from, to, 0), undefined);
  assert.notEqual(detours.find(map, from, to, 200), undefined);
});

test('a detour costs its whole length, not that of the straight line', () => {
  const house = new House();
  const [left, right] = [5.5, 7.5];
  house.step(left, 1.1);
  house.pass(3_000);
  // The burst is 12.6 m. The straight line is 2 m long, and the way through the door over 3 m.
  const verdicts = [right, left, right, left, right].map((x) => house.step(x, 1.1));
  assert.deepEqual(verdicts.slice(0, 4), ['taken', 'taken', 'taken', 'blocked']);
});

test('others see a player keep their speed up to a wall, and then stand there', () => {
  const house = new House();
  house.step(1.5, 1.5, 360);
  const speeds = new Set<number>();
  while (house.nowMs < 3_000) {
    house.pass(10);
    for (const shown of house.region.people()) {
      speeds.add(shown.east);
      assert.ok(house.map.tiles.pointOf({ lat: shown.lat, lon: lonAt(shown, house.nowMs) }).x < 6);
    }
  }
  assert.deepEqual([...speeds], [360, 0]);
});

test('others see a player go on if the door opens at the last moment', () => {
  const house = new House();
  house.closeDoor();
  house.step(5.5, 2.5, 360);
  const speeds = (): number[] => Array.from(house.region.people(), ({ east }) => east);
  assert.deepEqual(speeds(), [0]);
  house.map.closed.clear();
  house.pass(100);
  assert.deepEqual(speeds(), [360]);
});

test('rules that look every millisecond still see a player arrive', () => {
  const house = new House();
  house.step(12.5, 2.5);
  while (house.nowMs < 4_000 && house.seen?.x !== 12.5) house.nowMs += 1;
  assert.deepEqual(house.seen, { x: 12.5, y: 2.5 });
});

test('a lower speed applies after half a second, and a higher one at once', () => {
  const house = new House();
  house.terrain.setSpeed(ANN, 0);
  house.pass(500);
  assert.equal(house.step(2.5, 1.5), 'taken');
  house.pass(100);
  assert.deepEqual([house.step(2.6, 1.5), house.step(2.5, 1.5)], ['too-fast', 'taken']);
  house.terrain.setSpeed(ANN, 10);
  house.pass(300);
  assert.equal(house.step(4.5, 1.5), 'taken');
});

test('rules see a moved player at the new place at once', () => {
  const house = new House();
  house.terrain.move(ANN, house.cellar, { x: 9.5, y: 2.5 });
  assert.deepEqual(house.seen, { x: 9.5, y: 2.5 });
  assert.deepEqual(house.region.near(house.map.tiles.placeOf(SPAWN), 20, house.nowMs), []);
});

test('steps from before a short move neither undo it nor get a correction', () => {
  const house = new House();
  house.terrain.move(ANN, house.map, { x: 5.5, y: 1.5 });
  assert.equal(house.step(1.7, 1.5), 'stale');
  house.hear();
  house.pass(400);
  assert.equal(house.step(1.9, 1.5), 'stale');
  assert.deepEqual(house.stands, { x: 5.5, y: 1.5 });
  assert.equal(house.step(5.5, 2.5), 'taken');
});

test('a client that still walks the old map after a second is told that it was moved', () => {
  const house = new House();
  house.terrain.move(ANN, house.cellar, SPAWN);
  house.hear();
  house.pass(1_000);
  assert.equal(house.step(2.5, 1.5), 'moved');
});

test('a place is saved at a change of room, and otherwise every 30 seconds', () => {
  const house = new House();
  house.pass(200);
  house.step(4.5, 2.5);
  house.pass(REST_MS - 100);
  assert.deepEqual(house.saved, SPAWN);
  house.step(8.5, 2.5);
  house.pass(100);
  assert.deepEqual(house.saved, { x: 8.5, y: 2.5 });
  const savedXs = new Set<number>();
  for (let turn = 0; turn < SAVE_MS / 500; turn++) {
    house.step(10.5 + (turn % 2), 2.5);
    house.pass(500);
    savedXs.add(house.saved.x);
  }
  assert.equal(savedXs.size, 2);
});

test('a player who comes to rest is saved a second later, and only once', () => {
  const house = new House();
  house.pass(200);
  house.step(4.5, 2.5);
  house.pass(REST_MS / 2);
  house.step(4.5, 2.5);
  house.pass(REST_MS / 2 + 200);
  assert.deepEqual(house.saved, { x: 4.5, y: 2.5 });
  house.step(4.5, 2.5);
  house.region.leave(ANN, house.nowMs);
  assert.deepEqual(house.region.takeSaves(), []);
});

test('a crowd that comes to rest is saved in batches of a limited size', () => {
  const { region, map } = new House();
  const stop = { ...map.tiles.placeOf({ x: 2.5, y: 1.5 }), north: 0, east: 0, sequence: 1, timeMs: 0 };
  const tick = (nowMs: number): void => {
    for (let phase = 0; phase < PHASES; phase++) region.turn(nowMs, () => {});
  };
  tick(0);
  for (let number = 2; number < 2 + RESTS_PER_BATCH + 5; number++) {
    const player = playerId(number);
    region.enter(player, stop, 0);
    region.heard(player, 1, 0);
    region.move(player, stop, 0);
  }
  tick(REST_MS);
  const sizes = [0, 1, 2].map(() => {
    const { length } = region.takeSaves();
    region.saved(true);
    return length;
  });
  assert.deepEqual(sizes, [RESTS_PER_BATCH, 5, 0]);
});

test('a detour is saved at once only if it passes a door', () => {
  const house = new House();
  house.pass(200);
  assert.deepEqual([house.step(2.5, 3.5), house.step(4.5, 3.5)], ['taken', 'taken']);
  house.pass(REST_MS - 100);
  assert.deepEqual(house.saved, SPAWN);
  house.step(7.5, 3.5);
  house.pass(100);
  assert.deepEqual(house.saved, { x: 7.5, y: 3.5 });
});

test('a player who leaves stands for ten seconds, and comes back at the same place', () => {
  const house = new House();
  house.step(4.5, 2.5, 300);
  house.region.leave(ANN, house.nowMs);
  house.pass(LINGER_MS - 100);
  assert.deepEqual(house.seen, { x: 4.5, y: 2.5 });
  house.pass(200);
  assert.equal(house.seen, undefined);
  house.enter();
  assert.deepEqual(house.seen, { x: 4.5, y: 2.5 });
});

test('a player who leaves stands until the log has their place', () => {
  const house = new House();
  house.isLogDown = true;
  house.step(4.5, 2.5);
  house.region.leave(ANN, house.nowMs);
  house.pass(LINGER_MS + 500);
  assert.equal(house.region.players, 1);
  house.isLogDown = false;
  house.pass(200);
  assert.deepEqual([house.region.players, house.saved], [0, { x: 4.5, y: 2.5 }]);
});

test('logging out and in gains no distance', () => {
  const house = new House();
  assert.equal(house.step(13.5, 2.5), 'taken');
  house.region.leave(ANN, house.nowMs);
  house.enter();
  assert.deepEqual([house.stands, house.step(16.5, 2.5)], [{ x: 13.5, y: 2.5 }, 'too-fast']);
});

test('a new primary believes a gateway only within the saved room', () => {
  const claims = [
    { x: 5.5, y: 3.5 },
    { x: 6.5, y: 2.5 },
    { x: 7.5, y: 2.5 },
    { x: 3.5, y: 3.5 },
    { x: -5, y: 1.5 },
  ];
  const places = claims.map((claim) => {
    const house = new House();
    house.failOver();
    return [house.enter(claim), house.seen];
  });
  assert.deepEqual(places, [
    [true, claims[0]],
    [true, claims[1]],
    [false, SPAWN],
    [false, SPAWN],
    [false, SPAWN],
  ]);
});

test('a new primary gives no player on tiles the height of a level, where no rule would find them', () => {
  for (const isFromZone of [false, true]) {
    const house = new House();
    house.failOver();
    const forged = { ...house.map.tiles.placeOf({ x: 5.5, y: 3.5 }), up: LEVEL_UP };
    const { moves, place } = house.terrain.stayOf(ANN);
    house.region.enter(ANN, forged, 0, { moves, from: isFromZone ? forged : undefined });
    assert.equal(house.region.near(place, 10, 0).length, 1);
  }
});

test('it does not believe a gateway that has missed a move, even within the room', () => {
  const house = new House();
  const { moves } = house.terrain.stayOf(ANN);
  house.terrain.move(ANN, house.map, { x: 5.5, y: 3.5 });
  house.failOver();
  house.region.enter(ANN, house.map.tiles.placeOf({ x: 2.5, y: 1.5 }), house.nowMs, { moves });
  assert.notEqual(house.hear()?.placedIn, 0);
  house.pass(SAVE_MS + 200);
  assert.deepEqual([house.stands, house.saved], Array(2).fill({ x: 5.5, y: 3.5 }));
});

test('it believes nothing about a rooted player, and nothing once it is no longer new', () => {
  const house = new House();
  house.failOver();
  house.region.enter(BEN, { lat: 0, lon: 0 }, house.nowMs);
  house.pass(BELIEVES_MS);
  assert.equal(house.enter({ x: 5.5, y: 3.5 }), false);
  house.failOver();
  house.terrain.setSpeed(ANN, 0);
  assert.equal(house.enter({ x: 5.5, y: 3.5 }), false);
});

test('those who saw a player learn at once that the player has gone to another map, and then no more', () => {
  const house = new House();
  house.region.enter(BEN, house.map.tiles.placeOf(SPAWN), house.nowMs);
  house.pass(1_000);
  house.terrain.move(ANN, house.cellar, SPAWN);
  const shownToBen = (ms: number): readonly (string | undefined)[] => {
    const maps: (string | undefined)[] = [];
    for (const untilMs = house.nowMs + ms; house.nowMs < untilMs;) {
      house.region.turn((house.nowMs += 10), ({ bytes, viewers }) => {
        const frame = decodeServerMotion(bytes);
        const ann = frame.kind === 'tick' ? frame.avatars.find(({ player }) => player === ANN) : undefined;
        if (ann !== undefined && viewers.includes(BEN)) maps.push(house.terrain.mapAt(ann)?.name);
      });
    }
    return maps;
  };
  assert.equal(shownToBen(100).at(-1), 'cellar');
  assert.deepEqual(shownToBen(3_000), []);
});
