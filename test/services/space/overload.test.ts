// Who waits at an overloaded zone, and who doesn't. The test says how busy the zone's primary is.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import type { SpacesOptions } from '../../../src/services/space/spaces.ts';
import { drawnMap, DrawnTerrain } from '../../support/drawn-terrain.ts';
import { CROWD_PLAYERS, type SpaceStatus } from '../../../src/wire/status/status.ts';
import { REMEMBERED_MS } from '../../../src/world/space/region.ts';
import { ASIA, NA_EAST, NA_WEST, Planet, Traveller } from '../../support/planet.ts';
import { east, ZONE, ZonedPlanet } from '../../support/zoned-planet.ts';

class City {
  /** The shares of a core that the event loops and the processes of the zone's nodes use. */
  loop = 0;
  processor = 0;
  readonly planet: ZonedPlanet = new ZonedPlanet(1, (options) => this.#metered(options));
  readonly crowd: readonly Traveller[];

  /** A crowd stands 30 m inside the zone, whose primary has long had its tile. */
  constructor() {
    this.planet.open(ZONE);
    this.planet.publish();
    this.planet.clock.skip(REMEMBERED_MS);
    this.crowd = Array.from({ length: CROWD_PLAYERS + 5 }, (_, at) => this.planet.arrive(100 + at, east(30)));
    this.planet.clock.advance(1_000);
  }

  get status(): SpaceStatus {
    const spaces = this.planet.primary(ZONE).status();
    return spaces.find(({ region }) => region === `eu-${ZONE}`) ?? assert.fail();
  }

  work(load: number, forMs: number): this {
    [this.loop, this.processor] = [load, load];
    this.planet.clock.advance(forMs);
    return this;
  }

  /** Returns the kind of the answer, or the position in the line. */
  enter(traveller: Traveller, metres: number = 30): string | number | undefined {
    traveller.enter(east(metres));
    traveller.outcome = undefined;
    this.planet.clock.advance(100);
    const { outcome } = traveller as Traveller;
    return outcome?.kind === 'unavailable' ? outcome.place : outcome?.kind;
  }

  newcomer(player: number): Traveller {
    return new Traveller(this.planet, player, ASIA);
  }

  #metered(options: SpacesOptions): SpacesOptions {
    if (options.self !== NA_EAST && options.self !== NA_WEST) return options;
    let last = { loopMs: 0, processorMs: 0, atMs: 0 };
    const workTimes = (): typeof last => {
      const atMs = options.clock.monotonicMs();
      const ms = atMs - last.atMs;
      last = { loopMs: last.loopMs + this.loop * ms, processorMs: last.processorMs + this.processor * ms, atMs };
      return last;
    };
    return { ...options, workTimes };
  }
}

function overloaded(): City {
  const city = new City().work(1, 17_000);
  assert.equal(city.status.stage, 'newcomers-wait');
  return city;
}

test('a long pause, another process on the core, and busy helper threads degrade nothing', () => {
  const city = new City();
  city.work(1, 0).planet.clock.skip(30_000);
  assert.deepEqual([city.status.load, city.status.stage], [1, 'normal']);
  for (const shares of [
    [1, 0.5],
    [0.5, 1.5],
  ] as const) {
    [city.loop, city.processor] = shares;
    city.planet.clock.advance(7_000);
    assert.deepEqual([city.status.load, city.status.stage], [0.5, 'normal']);
  }
});

test('newcomers to the crowd wait in order, and enter as room returns; those to a quiet tile never wait', () => {
  const city = overloaded();
  const line = [1, 2, 3, 4, 5, 6].map((player) => city.newcomer(player));
  assert.deepEqual(
    line.map((each) => city.enter(each)),
    [1, 2, 3, 4, 5, 6],
  );
  assert.deepEqual([city.status.waiting, city.status.isOneTile], [6, true]);
  assert.equal(city.enter(city.newcomer(9), 1_500), 'done');
  assert.deepEqual(city.planet.logsOf(9), [ZONE]);
  while (city.status.waiting === 6) city.work(0.7, 10);
  assert.deepEqual(
    line.toReversed().map((each) => city.enter(each)),
    [1, 'done', 'done', 'done', 'done', 'done'],
  );
  assert.equal(city.status.stage, 'newcomers-wait');
});

test('a walker waits at the edge, stays in the world, and walks in once there is room', () => {
  const city = overloaded();
  const { planet } = city;
  const ann = planet.arrive(1, east(-3));
  planet.clock.advance(100);
  while (ann.corrections.length === 0 && ann.place.lon < east(20).lon) planet.walk(ann, 1);
  assert.deepEqual([ann.corrections[0]?.reason, ann.corrections[0]?.lon], ['outside-region', east(-1).lon]);
  assert.deepEqual([planet.logsOf(1), city.status.waiting, ann.isSuperseded], [[planet.eu], 1, false]);
  ann.place = east(-1);
  city.work(0.7, 2_000);
  planet.walk(ann, 15);
  assert.deepEqual([planet.logsOf(1), ann.corrections.length], [[ZONE], 1]);
});

test('players who reconnect, whose tile moves, or who return after a failover never wait', () => {
  const city = overloaded();
  const { planet, crowd } = city;
  crowd[0]?.leave();
  city.work(1, 12_000);
  assert.equal(city.enter(new Traveller(planet, 100, NA_WEST)), 'done');
  assert.equal(city.enter(new Traveller(planet, 101, NA_WEST)), 'done');
  planet.arrive(1, east(-50));
  assert.equal(city.enter(city.newcomer(2)), 1);
  assert.deepEqual(planet.logsOf(1), [planet.eu]);
  planet.open(ZONE, tileAt(east(-50), 18));
  city.work(1, 1_000);
  assert.deepEqual(planet.logsOf(1), [ZONE]);
  crowd[2]?.leave();
  planet.failOver(ZONE, NA_WEST);
  city.work(1, 20_000);
  assert.equal(city.status.stage, 'newcomers-wait');
  assert.equal(city.enter(city.newcomer(102)), 'done');
  assert.ok(crowd.slice(2).every(({ player }) => planet.logsOf(player).includes(ZONE)));
});

test('on a map, a newcomer waits if the world has them in the crowd, and a player who reconnects appears', () => {
  const terrain = new DrawnTerrain([drawnMap(1, 'town', ['....'])], { x: 0.5, y: 0.5 }, 5);
  const planet = new Planet(1, { terrain: () => terrain, save: (_, done) => done(true) }, (options) => ({
    ...options,
    workTimes: () => ({ loopMs: options.clock.monotonicMs(), processorMs: options.clock.monotonicMs() }),
  }));
  const presences = planet.nodes.get(ASIA)?.presences ?? assert.fail();
  const appear = (player: number): unknown => {
    let outcome: unknown;
    const viewer = { offer: () => true, crossed() {}, superseded() {} };
    presences.appear(playerId(player), { viewer, settle: (got) => (outcome = got.kind === 'done' || got) });
    planet.clock.advance(20);
    return outcome;
  };
  planet.clock.skip(REMEMBERED_MS);
  planet.clock.advance(500);
  for (let player = 1; player <= CROWD_PLAYERS + 1; player++) assert.equal(appear(player), true);
  presences.leave(playerId(1));
  planet.clock.advance(17_000);
  assert.deepEqual([appear(99), appear(1)], [{ kind: 'unavailable', retryAfterMs: 1_000, place: 1 }, true]);
});
