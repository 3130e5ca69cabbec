// When players on maps get their motion and their things, at a gateway that isn't the primary.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { BURST_PLAYERS, TickBursts } from '../../../src/services/space/tick-bursts.ts';
import { encodeUpdate } from '../../../src/wire/space/motion.ts';
import { THINGS } from '../../../src/wire/space/things.ts';
import { shownNotice } from '../../../src/world/hooks/shown-rows.ts';
import { drawnMap, DrawnTerrain } from '../../support/drawn-terrain.ts';
import { ASIA, EU, Planet } from '../../support/planet.ts';

const TOWN = drawnMap(1, 'town', ['....', '....']);
const [ANN, BOB] = [playerId(1), playerId(2)];

/** Ann looks at Bob and at a wolf. `got` has the times of her frames. */
function town(players: number) {
  const terrain = new DrawnTerrain([TOWN], { x: 0.5, y: 0.5 }, 5);
  const planet = new Planet(1, { terrain: () => terrain, save: (_stays, done) => done(true) });
  const { clock } = planet;
  const [primary = assert.fail(), gateway = assert.fail()] = [EU, ASIA].map((node) => planet.nodes.get(node));
  const got = { motion: [] as number[], things: [] as number[] };
  const other = { offer: () => true, crossed() {}, superseded() {} };
  const offer = (frame: string | Uint8Array) =>
    got[frame[0] === THINGS ? 'things' : 'motion'].push(clock.monotonicMs()) > 0;
  let sequence = 0;
  const showWolf = (hp: number, isAll = false): void => {
    const wolf = { of: 'field.wolves', key: 1, place: TOWN.tiles.placeOf({ x: 1, y: 1 }), row: { hp } };
    primary.ofLog(planet.region('eu').number, [shownNotice([wolf], isAll)]);
  };
  const play = (ticks: number): void => {
    for (const times of Object.values(got)) times.length = 0;
    for (let tick = 0; tick < ticks; tick++) {
      const place = TOWN.tiles.placeOf({ x: 0.5 + (++sequence % 2) / 10, y: 0.5 });
      gateway.presences.moved(BOB, encodeUpdate({ ...place, north: 0, east: 0, sequence, timeMs: 0 }));
      showWolf(sequence);
      clock.advance(100);
    }
  };
  clock.advance(205);
  showWolf(0, true);
  for (let number = 1; number <= players; number++)
    gateway.presences.appear(playerId(number), { viewer: number === ANN ? { ...other, offer } : other, settle() {} });
  gateway.sights.watch(ANN, { offer });
  play(10);
  return { clock, primary, gateway, got, showWolf, play };
}

for (const players of [2, BURST_PLAYERS + 1, 2 * BURST_PLAYERS + 1]) {
  test(`among ${players} players, motion and things arrive together once in each tick, also after a stall`, () => {
    const { clock, primary, got, play } = town(players);
    const ticks = (): number => primary.status()[0]?.ticks ?? assert.fail();
    for (const stallMs of [0, 370]) {
      clock.skip(stallMs);
      play(4);
      const before = ticks();
      play(5);
      assert.deepEqual(
        got.motion.map((atMs) => atMs - (got.motion[0] ?? 0)),
        [0, 100, 200, 300, 400],
      );
      assert.deepEqual(got.things, got.motion);
      assert.equal(ticks() - before, 5);
    }
  });
}

test('a change that waits for motion still arrives when everybody stops', () => {
  const { clock, got, play, showWolf } = town(2);
  play(0);
  showWolf(-1);
  clock.advance(200);
  assert.equal(got.things.length, 1);
});

test("a player who has left gets no things with their neighbour's motion", () => {
  const { gateway, got, play } = town(3);
  gateway.sights.watch(playerId(3), { offer: () => true });
  play(3);
  gateway.presences.leave(ANN);
  play(2);
  assert.deepEqual(got.things, []);
});

test('a tick gets more bursts as players come, and keeps them until many have gone', () => {
  const bursts = new TickBursts();
  const phases = [10, 251, 250, 200, 501, 1_251].map((players) => {
    bursts.plan(players, 100, 0);
    return bursts.phases;
  });
  assert.deepEqual(phases, [10, 5, 5, 10, 2, 1]);
});
