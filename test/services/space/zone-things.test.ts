import assert from 'node:assert/strict';
import { test } from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeThings, type SeenThing } from '../../../src/wire/space/things.ts';
import { shownNotice, type ShownRow } from '../../../src/world/hooks/shown-rows.ts';
import { LINGER_MS } from '../../../src/world/space/scenes.ts';
import { ASIA } from '../../support/planet.ts';
import { east, OTHER_ZONE, ZONE, ZonedPlanet } from '../../support/zoned-planet.ts';

const [ANN, BOB] = [playerId(1), playerId(2)];

function boss(place: Place | null, more: Partial<ShownRow> = {}): ShownRow {
  return { of: 'wilds.beasts', key: 7, place, row: { health: 9 }, ...more };
}

/** Ann watches things. `shown` is her scene, and `history` has its things' numbers after each frame. */
function watched(at: Place) {
  const planet = new ZonedPlanet();
  for (const log of [planet.eu, ZONE, OTHER_ZONE]) planet.primary(log).ofLog(log, [shownNotice([], true)]);
  const shown = new Map<number, SeenThing>();
  const history = new Set<string>();
  planet.arrive(ANN, at);
  planet.nodes.get(ASIA)?.sights.watch(ANN, {
    offer(bytes) {
      const { isAll, things, gone } = decodeThings(bytes, 0);
      if (isAll) shown.clear();
      for (const thing of things) shown.set(thing.thing, thing);
      for (const number of gone) shown.delete(number);
      history.add([...shown.keys()].join());
      return true;
    },
  });
  const show = (log: number, row: ShownRow, thenMs: number): void => {
    planet.primary(log).ofLog(log, [shownNotice([row], false)]);
    planet.clock.advance(thenMs);
  };
  return { planet, shown, history, show };
}

test('a thing stays in sight under one number while its tile moves, far from any edge or next to one', () => {
  for (const metres of [950, -30]) {
    const { planet, shown, history, show } = watched(east(metres));
    const place = east(metres + 50);
    show(planet.eu, boss(place), 500);
    history.clear();
    show(planet.eu, boss(null, { movedTo: ZONE }), 300);
    planet.open(ZONE);
    show(ZONE, boss(place, { row: { health: 8 } }), 3_000);
    assert.deepEqual([...history], ['1']);
    assert.deepEqual([shown.get(1)?.region, shown.get(1)?.row], ['eu', { health: 8 }]);
    const { sights } = planet.nodes.get(ASIA) ?? assert.fail();
    assert.deepEqual([sights.logOfThing(ANN, 7), sights.logOfThing(ANN, 8)], [ZONE, undefined]);
    show(ZONE, boss(null), 200);
    assert.equal(shown.size, 0);
  }
});

test('a thing that two logs show is shown once, in whichever order their news come', () => {
  const { planet, shown, history, show } = watched(east(-30));
  planet.open(ZONE);
  show(planet.eu, boss(east(-1)), 500);
  history.clear();
  show(ZONE, boss(east(1), { row: { health: 8 } }), 200);
  show(planet.eu, boss(east(-2)), 200);
  show(planet.eu, boss(null, { movedTo: ZONE }), 3_000);
  assert.deepEqual([[...history], shown.get(1)?.row], [['1'], { health: 8 }]);
});

test('a thing that has left a log goes after a second if no other log shows it', () => {
  const { planet, shown, show } = watched(east(-30));
  show(planet.eu, boss(east(-1)), 500);
  show(planet.eu, boss(null, { movedTo: ZONE }), LINGER_MS - 100);
  assert.equal(shown.size, 1);
  planet.clock.advance(300);
  assert.equal(shown.size, 0);
});

test("a player's row is shown where they stand, also while the zone next door has it", () => {
  const { planet, shown, history, show } = watched(east(-30));
  planet.open(ZONE);
  planet.arrive(BOB, east(-10));
  const cloak = { of: 'avatars.avatars', key: BOB, place: BOB, row: { cloak: 1 } };
  planet.clock.advance(100);
  show(planet.eu, cloak, 500);
  history.clear();
  show(planet.eu, { ...cloak, place: null, movedTo: ZONE }, 50);
  show(ZONE, { ...cloak, row: { cloak: 2 } }, 5_000);
  assert.deepEqual([[...history], shown.get(1)?.key], [['1'], BOB]);
});
