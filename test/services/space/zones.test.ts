import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distanceMm } from '../../../src/base/earth.ts';
import { playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import type { SpacesOptions } from '../../../src/services/space/spaces.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { decodeSpaceMessage } from '../../../src/wire/space/space.ts';
import { REGION_PLAYERS_MAX, UNSEEN_MS } from '../../../src/world/space/region.ts';
import { STRAY_MS } from '../../../src/world/space/strays.ts';
import { ASIA, EU, NA_EAST, NA_WEST, type Traveller } from '../../support/planet.ts';
import { east, METRE, OTHER_ZONE, ZONE, ZonedPlanet } from '../../support/zoned-planet.ts';

const [ANN, BOB] = [playerId(1), playerId(2)];

/** `ZONE` has the tile. Ann and Bob stand so many metres east of its edge, and rules see them. */
function split(annAt: number, bobAt: number, tuned?: (options: SpacesOptions) => SpacesOptions) {
  const planet = new ZonedPlanet(1, tuned);
  planet.open(ZONE);
  planet.publish();
  const [ann, bob] = [planet.arrive(ANN, east(annAt)), planet.arrive(BOB, east(bobAt))];
  planet.clock.advance(UNSEEN_MS + 100);
  return { planet, ann, bob };
}

function seenAt(planet: ZonedPlanet, log: number, player: number): Place | 'soon' | 'nowhere' {
  const seen = planet.primary(log).seenAt(log, playerId(player));
  return seen === undefined ? 'nowhere' : 'inMs' in seen ? 'soon' : { lat: seen.lat, lon: seen.lon };
}

function assertSeenNear(planet: ZonedPlanet, log: number, { player, place }: Traveller): void {
  const seen = seenAt(planet, log, player);
  assert.ok(typeof seen !== 'string' && distanceMm(seen, place) < 2_000, `log ${log}: ${JSON.stringify(seen)}`);
}

test('a player walks into a zone and back, and neither clients nor rules notice the edge', () => {
  const { planet, ann, bob } = split(-30, 20);
  assert.deepEqual(bob.outcome, { kind: 'done', value: { region: 'eu', tickMs: 100, sightMetres: 200 } });
  const check = (): void => {
    for (const log of [planet.eu, ZONE]) assertSeenNear(planet, log, ann);
    assert.ok(planet.clock.monotonicMs() - (ann.seen.get(BOB) ?? 0) <= 1_200);
    assert.ok(planet.clock.monotonicMs() - (bob.seen.get(ANN) ?? 0) <= 1_200);
  };
  planet.walk(ann, 60, check);
  assert.deepEqual(planet.logsOf(ANN), [ZONE]);
  assert.equal(planet.nodes.get(ASIA)?.presences.logOf(ANN), ZONE);
  assert.equal(planet.nodes.get(ASIA)?.presences.regionOf(ANN)?.name, 'eu');
  planet.walk(ann, -60, check);
  assert.deepEqual(planet.logsOf(ANN), [planet.eu]);
  assert.deepEqual([ann.crossings, ann.corrections], [[], []]);
});

test('a player who walks along an edge is not handed over, and one who stays beyond it is', () => {
  const { planet, ann } = split(-3, 20);
  for (let turn = 0; turn < 20; turn++)
    planet.walk(ann, turn % 2 === 0 ? 6 : -6, () => assert.deepEqual(planet.logsOf(ANN), [planet.eu]));
  planet.walk(ann, 5);
  ann.walkTo(ann.place);
  planet.clock.advance(STRAY_MS + 100);
  assert.deepEqual(planet.logsOf(ANN), [ZONE]);
});

test('a player walks on while the next zone does not answer, and goes over once it does', () => {
  const { planet, ann, bob } = split(-5, -20);
  planet.isCut = (from, to) => from === NA_EAST || to === NA_EAST;
  planet.walk(ann, 80, () => assertSeenNear(planet, planet.eu, ann));
  assert.ok(distanceMm(bob.shown.get(ANN) ?? east(0), ann.place) < 12_000);
  planet.isCut = () => false;
  planet.walk(ann, 20);
  assert.deepEqual([planet.logsOf(ANN), ann.corrections], [[ZONE], []]);
  assertSeenNear(planet, ZONE, ann);
});

test('a full zone puts a player back to their last place outside it', () => {
  const { planet, ann } = split(-5, 20);
  const { region } = [...planet.primary(ZONE).open()].find(({ plan }) => plan.number === ZONE) ?? assert.fail();
  for (let player = 100; region.players < REGION_PLAYERS_MAX; player++) region.enter(playerId(player), east(1_500), 0);
  planet.walk(ann, 14);
  assert.deepEqual([planet.logsOf(ANN), ann.corrections[0]?.lon], [[planet.eu], east(-1).lon]);
});

test('frames of two zones bear the time of one clock', () => {
  const { planet, ann } = split(-30, 20, (options) => {
    const { clock, self } = options;
    const behindMs = self === NA_EAST ? 0 : 300;
    const monotonicMs = (): number => clock.monotonicMs() + behindMs;
    const wakeAt = (atMs: number, wake: () => void): (() => void) => clock.wakeAt(atMs - behindMs, wake);
    return {
      ...options,
      clock: { monotonicMs, wakeAt, wallMs: () => clock.wallMs(), defer: (run) => clock.defer(run) },
    };
  });
  const ages = new Set<number>();
  ann.offer = (bytes) => {
    const motion = decodeServerMotion(bytes);
    if (motion.kind === 'tick') ages.add((planet.clock.monotonicMs() - motion.timeMs) | 0);
    return true;
  };
  planet.walk(ann, 80);
  assert.deepEqual([planet.logsOf(ANN), ages.size], [[ZONE], 1]);
});

test('rules beyond an edge see a player exactly as the own log does: on foot, unseen after a leap, and after quitting', () => {
  const { planet, ann, bob } = split(-60, 20);
  const both = (player: number) => [planet.eu, ZONE].map((log) => seenAt(planet, log, player));
  ann.walkTo(east(-25));
  planet.clock.advance(1_000);
  for (const seen of both(ANN)) assert.ok(typeof seen !== 'string' && distanceMm(seen, east(-48)) < 500);
  ann.enter(east(-150));
  planet.clock.advance(100);
  assert.deepEqual(both(ANN), ['soon', 'soon']);
  bob.leave();
  planet.clock.advance(100);
  const own = planet.primary(planet.eu);
  assert.deepEqual(both(BOB), ['nowhere', 'nowhere']);
  assert.deepEqual(own.near(planet.eu, east(0), 30), [{ player: BOB, ...east(20) }]);
  assert.deepEqual(own.quitAt(planet.eu, BOB), { player: BOB, ...east(20) });
});

test('rules see beyond an edge as far as they look, and a log hears of nobody who is farther away', () => {
  const near = split(-600, 20);
  assert.equal(near.planet.primary(ZONE).loadOf(ZONE)?.ghosts, 0);
  assert.equal(near.planet.primary(OTHER_ZONE).loadOf(OTHER_ZONE)?.ghosts, 0);
  const { planet } = split(-600, 20, (options) => ({ ...options, lookMetres: () => 700 }));
  assert.deepEqual(
    planet
      .primary(ZONE)
      .near(ZONE, east(10), 700)
      ?.map(({ player }) => player),
    [BOB, ANN],
  );
});

test('a leap stays unseen for ten seconds, also if the player then crosses an edge', () => {
  const { planet, ann } = split(-900, 20);
  ann.enter(east(-5));
  planet.clock.advance(100);
  planet.walk(ann, 30);
  assert.deepEqual([planet.logsOf(ANN), seenAt(planet, ZONE, ANN)], [[ZONE], 'soon']);
  ann.walkTo(ann.place);
  planet.clock.advance(UNSEEN_MS - 3_000);
  assertSeenNear(planet, ZONE, ann);
});

test("a failover doesn't hide a player who entered just before their region's first zone", () => {
  const planet = new ZonedPlanet(1, (options) => ({ ...options, spawnFor: (_, place) => place }));
  for (const spaces of planet.nodes.values()) spaces.adopt({ regions: planet.regions });
  const ann = planet.arrive(ANN, east(-900));
  planet.clock.advance(100);
  assertSeenNear(planet, planet.eu, ann);
  planet.publish();
  planet.open(ZONE);
  planet.publish();
  planet.failOver(planet.eu, NA_EAST);
  planet.walk(ann, 20);
  assertSeenNear(planet, planet.eu, ann);
});

test('a newcomer appears at the spawn point of the region in any zone, and a leap there is no shortcut', () => {
  const spawn = east(900);
  const spawning = (options: SpacesOptions): SpacesOptions => ({
    ...options,
    spawnFor: (log) => (log === ZONE ? east(0) : spawn),
  });
  const planet = new ZonedPlanet(1, spawning);
  planet.open(ZONE);
  planet.publish();
  const [ann, bob] = [planet.arrive(ANN, east(-5_000)), planet.arrive(BOB, east(100))];
  planet.clock.advance(100);
  for (const { player, corrections } of [ann, bob]) {
    assert.deepEqual([planet.logsOf(player), seenAt(planet, ZONE, player)], [[ZONE], spawn]);
    assert.equal(corrections.at(-1)?.lon, spawn.lon);
  }
  planet.nodes.get(ASIA)?.presences.put(ANN, east(-9_000));
  // By now the zone has forgotten her.
  planet.clock.advance(62_000);
  ann.enter(spawn);
  planet.clock.advance(100);
  assert.deepEqual([planet.logsOf(ANN), seenAt(planet, ZONE, ANN)], [[ZONE], 'soon']);
});

test("the region's log keeps a player where its rules want them, whichever zone they ask for", () => {
  const keeping = (options: SpacesOptions): SpacesOptions => ({
    ...options,
    keptAt: (log, player) => (log !== ZONE && player === ANN ? east(-4_000) : undefined),
  });
  const { planet } = split(500, 20, keeping);
  assert.deepEqual([planet.logsOf(ANN), seenAt(planet, planet.eu, ANN)], [[planet.eu], east(-4_000)]);
});

test('a rule moves a player into another zone, whose rules see them at once and fetch their rows', () => {
  const claims: string[] = [];
  const { planet } = split(-2_000, 20, (options) => ({
    ...options,
    claim: (log, players, done) => done(claims.push(`${log} ${players.join()}`) > 3),
  }));
  claims.length = 2;
  planet.nodes.get(ASIA)?.presences.put(ANN, east(900));
  planet.clock.advance(10);
  assert.deepEqual([planet.logsOf(ANN), seenAt(planet, ZONE, ANN)], [[ZONE], east(900)]);
  planet.clock.advance(1_000);
  // The first claim fails.
  assert.deepEqual(claims.slice(2), [`${ZONE} ${ANN}`, `${ZONE} ${ANN}`]);
});

test('players see each other and cross where a zone touches another region', () => {
  const planet = new ZonedPlanet();
  const border = { lat: 488_566_000, lon: planet.region('eu').westLon };
  planet.open(ZONE, tileAt(border, 20));
  planet.publish();
  const ann = planet.arrive(ANN, { ...border, lon: border.lon - 20 * METRE });
  const bob = planet.arrive(BOB, { ...border, lon: border.lon + 50 * METRE });
  planet.clock.advance(UNSEEN_MS + 100);
  assert.ok(ann.seen.has(BOB) && bob.seen.has(ANN));
  planet.walk(ann, 40);
  assert.deepEqual([planet.logsOf(ANN), ann.crossings], [[ZONE], ['eu']]);
  assertSeenNear(planet, ZONE, ann);
});

test('3,000 players go over with their tile in 300 ms and in slices, without the map, and come back in a merge', () => {
  const planet = new ZonedPlanet(1, (options) => ({ ...options, spawnFor: (_, place) => place }));
  const crowd = Array.from({ length: 3_000 }, (_, at) =>
    planet.arrive(at + 1, { ...east(20 + (at % 60) * 30), lat: east(0).lat + (Math.floor(at / 60) - 25) * 4_000 }),
  );
  for (const traveller of crowd) traveller.offer = () => true;
  planet.clock.advance(100);
  for (const [from, to] of [
    [planet.eu, ZONE],
    [ZONE, planet.eu],
  ] as const) {
    assert.equal(planet.primary(from).loadOf(from)?.players, 3_000);
    planet.open(to);
    const counts = Array.from({ length: 29 }, () => {
      planet.clock.advance(10);
      assert.notEqual(seenAt(planet, to, 3_000), 'nowhere');
      // Rules wait, or see everybody.
      assert.equal(planet.primary(to).near(to, east(20), 40)?.length ?? 2, 2);
      return planet.primary(to).loadOf(to)?.players ?? 0;
    });
    assert.ok(counts.every((count, at) => count - (counts[at - 1] ?? 0) <= 300));
    assert.equal(counts.at(-1), 3_000);
    assert.equal(planet.primary(to).near(to, east(20), 40)?.length, 2);
    assert.equal(planet.primary(from).loadOf(from)?.players, 0);
    for (const traveller of crowd) assertSeenNear(planet, to, traveller);
  }
  assert.ok(crowd.every(({ crossings }) => crossings.length === 0));
});

test('either primary may die at any moment of a move, and messages may be lost: rules never miss a player', () => {
  for (let seed = 0; seed < 24; seed++) {
    const planet = new ZonedPlanet(seed, (options) => ({ ...options, spawnFor: (_, place) => place }));
    planet.open(OTHER_ZONE);
    planet.publish();
    const [ann, bob] = [planet.arrive(ANN, east(100)), planet.arrive(BOB, east(-20))];
    planet.clock.advance(500);
    const [log, node] = seed % 2 === 0 ? [OTHER_ZONE, NA_WEST] : [ZONE, NA_EAST];
    planet.lost = seed < 12 ? 0 : 100;
    planet.doubled = planet.lost;
    planet.open(ZONE);
    planet.clock.advance(new Random(`move ${seed}`).integer(0, 25));
    planet.kill(node);
    planet.walk(ann, 15);
    planet.failOver(log, EU);
    planet.walk(ann, 25, () => {
      const near = planet.primary(ZONE).near(ZONE, ann.place, 50);
      if (planet.lost === 0) assert.equal(near?.length ?? 1, 1, `seed ${seed}`);
    });
    planet.lost = 0;
    planet.walk(ann, 40);
    assert.deepEqual([planet.logsOf(ANN), ann.corrections], [[ZONE], []], `seed ${seed}`);
    for (const traveller of [ann, bob]) assertSeenNear(planet, ZONE, traveller);
    assert.ok(planet.clock.monotonicMs() - (ann.seen.get(BOB) ?? 0) <= 1_200, `seed ${seed}`);
  }
});

test("a zone's next primary admits nobody by an answer that its predecessor asked for", () => {
  const planet = new ZonedPlanet();
  planet.open(ZONE);
  planet.publish();
  planet.clock.advance(1_000);
  planet.arrive(ANN, east(500));
  // The zone fails over while the region answers. The gateway doesn't reach the next primary.
  planet.isCut = (from, to) => from === ASIA && to === NA_WEST;
  const region = planet.primary(planet.eu);
  const received = region.received.bind(region);
  let questions = 0;
  region.received = (from, log, body) => {
    const isQuestion = log === planet.eu && decodeSpaceMessage(body).kind === 'ask-place';
    if (isQuestion && ++questions === 1) planet.failOver(ZONE, NA_WEST);
    received(from, log, body);
  };
  planet.clock.advance(100);
  assert.equal(questions, 1);
  assert.deepEqual(planet.logsOf(ANN), []);
  planet.isCut = () => false;
  planet.clock.advance(2_000);
  assert.deepEqual(planet.logsOf(ANN), [ZONE]);
});
