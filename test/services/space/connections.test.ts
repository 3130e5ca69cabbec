// A player with several connections stands in one place, and rules go on seeing a player who quits.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { type NodeId, playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { wilds } from '../../../src/demo/wilds.ts';
import { findPlayers } from '../../../src/services/space/find-players.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { QUIT_MS } from '../../../src/world/space/quitters.ts';
import { ASIA, EU, NA_EAST, NA_WEST, Planet, Traveller } from '../../support/planet.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { degrees } from '../../world/space/earth.ts';

const [IN_EU, IN_ASIA, IN_NA_EAST] = [degrees(50, 10), degrees(30, 100), degrees(40, -74)] as const;

/** A gateway closes a connection that is superseded. */
class Connection extends Traveller {
  override superseded(): void {
    super.superseded();
    this.leave();
  }
}

function entered(planet: Planet, gateway: NodeId, place: Place, player: number = 1): Connection {
  const connection = new Connection(planet, player, gateway);
  connection.enter(place);
  planet.clock.advance(50);
  assert.equal(connection.outcome?.kind, 'done');
  return connection;
}

function nearIn(planet: Planet, place: Place, max?: number): readonly number[] | undefined {
  return planet.nodes
    .get(EU)
    ?.near(planet.region('eu').number, place, 40, max)
    ?.map(({ player }) => player);
}

test("a player who enters another region through another gateway loses their first connection as 'replaced'", async () => {
  const seed = new SeedWorld();
  await seed.ready();
  const first = await seed.player('ann', EU);
  assert.equal((await first.link.call('position.enter', IN_EU))['kind'], 'done');
  const second = await seed.logIn('ann', ASIA);
  assert.equal((await second.link.call('position.enter', IN_ASIA))['kind'], 'done');
  await seed.clock.live(100);
  assert.deepEqual([first.link.closing?.code, second.link.closing], [4003, undefined]);
  assert.deepEqual(seed.failures, []);
});

test('whatever is lost or doubled, only the last of several connections keeps the player', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const [planet, random] = [new Planet(seed), new Random(`connections ${seed}`)];
    [planet.lost, planet.doubled] = [300, 200];
    const connections = [NA_WEST, EU, ASIA].map((gateway) => {
      const connection = new Connection(planet, 1, gateway);
      connection.enter(random.pick([IN_EU, IN_ASIA, IN_NA_EAST]) ?? IN_EU);
      while (connection.outcome === undefined) planet.clock.advance(10);
      assert.equal(connection.outcome.kind, 'done');
      planet.clock.advance(random.integer(10, 300));
      return connection;
    });
    planet.lost = 0;
    // A region may have missed a player's leaving, and then lets them go by itself.
    planet.clock.advance(5_000);
    assert.deepEqual(
      connections.map(({ isSuperseded }) => isSuperseded),
      [true, true, false],
      `seed ${seed}`,
    );
    assert.deepEqual(Object.values(planet.standing()), [1], `seed ${seed}`);
  }
});

test('of two connections that enter in the same millisecond, exactly one stays', () => {
  for (const place of [IN_EU, IN_ASIA]) {
    const planet = new Planet();
    const [first, second] = [new Connection(planet, 1, NA_WEST), new Connection(planet, 1, NA_EAST)];
    first.enter(IN_EU);
    second.enter(place);
    planet.clock.advance(1_500);
    assert.notEqual(first.isSuperseded, second.isSuperseded);
    assert.deepEqual(Object.values(planet.standing()), [1]);
  }
});

test("the later connection wins although the first gateway's epochs are a minute ahead", () => {
  const planet = new Planet();
  planet.nodes.get(EU)?.presences.beginAbove(planet.clock.wallMs() + 60_000);
  const connections = [entered(planet, EU, IN_EU), entered(planet, ASIA, IN_ASIA)];
  assert.deepEqual(
    connections.map(({ isSuperseded }) => isSuperseded),
    [true, false],
  );
});

test('both connections play while their gateways are cut apart, and the earlier one ends a second after that', () => {
  const planet = new Planet();
  planet.isCut = (from, to) => (from === EU) !== (to === EU);
  entered(planet, EU, IN_EU);
  entered(planet, ASIA, IN_ASIA);
  planet.clock.advance(3_000);
  assert.deepEqual(planet.standing(), { eu: 1, asia: 1 });
  planet.isCut = () => false;
  planet.clock.advance(1_050);
  assert.deepEqual(planet.standing(), { asia: 1 });
});

test('rules see a player who has quit for ten seconds, among the others by distance', () => {
  const planet = new Planet();
  const quitter = entered(planet, NA_WEST, IN_EU);
  entered(planet, EU, { ...IN_EU, lat: IN_EU.lat + 900 }, 2);
  planet.clock.advance(1_500);
  quitter.leave();
  planet.clock.advance(QUIT_MS - 100);
  assert.deepEqual([planet.standing(), nearIn(planet, IN_EU), nearIn(planet, IN_EU, 1)], [{ eu: 1 }, [1, 2], [1]]);
  const spaces = planet.nodes.get(EU) ?? assert.fail();
  const places = {
    near: spaces.near.bind(spaces),
    seenAt: spaces.seenAt.bind(spaces),
    quitAt: spaces.connections.quitAt.bind(spaces.connections),
  };
  const { number } = planet.region('eu');
  assert.deepEqual(
    findPlayers(places, number, undefined, { metres: 0, max: 0, rule: 'duel.strike', named: [1] })?.located,
    [{ player: 1, ...IN_EU }],
  );
  assert.equal(spaces.seenAt(number, playerId(1)), undefined, "the player's own commands have no place");
  planet.clock.advance(200);
  assert.deepEqual(nearIn(planet, IN_EU), [2]);
});

test('rules see a player for ten seconds who quits while the primary counts as silent', () => {
  const planet = new Planet();
  const quitter = entered(planet, NA_WEST, IN_EU);
  planet.clock.advance(1_500);
  const resume = planet.pause(EU);
  quitter.leave();
  resume();
  for (let passedMs = 500; passedMs < QUIT_MS; passedMs += 500) {
    planet.clock.advance(500);
    assert.deepEqual(nearIn(planet, IN_EU), [1], `after ${passedMs} ms`);
  }
});

test('rules see a quitter who comes back once, and not at all after a rule moved them to another region', () => {
  const planet = new Planet();
  const quitter = entered(planet, NA_WEST, IN_EU);
  planet.clock.advance(1_500);
  quitter.leave();
  entered(planet, NA_WEST, IN_EU);
  assert.deepEqual(nearIn(planet, IN_EU), [1]);
  planet.nodes.get(NA_WEST)?.presences.put(playerId(1), IN_ASIA);
  planet.clock.advance(50);
  assert.deepEqual(nearIn(planet, IN_EU), []);
});

test("a studio's rules and the stock wilds see quitters", () => {
  const hunt = (): boolean => {
    const wolves = feature('regional', { wolves: table({ id: t.id, place: t.place.seen }) }).met(
      'wolves.place',
      30,
      () => {},
    );
    return world({ wolves }).some(({ looking }) => looking?.seesQuitters);
  };
  assert.deepEqual([hunt(), wilds.looking?.seesQuitters], [true, true]);
});
