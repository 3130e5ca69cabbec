// A player gets no row that their sight group didn't see while they belonged to it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import type { LogSight } from '../../../src/world/hooks/player-sight.ts';
import { shownNotice } from '../../../src/world/hooks/shown-rows.ts';
import { ASIA, EU, NA_WEST, Planet, Traveller } from '../../support/planet.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

/** A player with these groups stands beside the reds' first trap, which may lie beyond the region's edge. */
function besideATrap(groups: readonly string[], isBeyond = false) {
  const log = { applied: 1, reported: 1, groups };
  const sight: LogSight = { of: () => ({ groups: log.groups, shownTo: undefined }), takeChanged: () => [1] };
  const planet = new Planet(1, undefined, (options) => ({
    ...options,
    sightIn: () => sight,
    hasTakenOver: () => true,
    progressOf: () => log,
  }));
  const edge = planet.region('eu').eastLon;
  const beside = (metres: number) => ({ lat: PARIS.lat, lon: edge + metres * METRE });
  const [node, region, place] = isBeyond ? [ASIA, 'asia', beside(5)] : [EU, 'eu', beside(-5)];
  const report = (key: number, clan: string, isAll = false, mark = key): void => {
    const row = { of: 'fort.traps', key, place, row: { key: mark }, shownTo: [clan] };
    planet.nodes.get(node)?.ofLog(planet.region(region).number, [shownNotice([row], isAll)]);
  };
  const seen = new Set<unknown>();
  report(1, 'red', true);
  new Traveller(planet, 1, NA_WEST).enter(beside(-10));
  planet.nodes.get(NA_WEST)?.sights.watch(playerId(1), {
    offer(frame) {
      for (const { row } of decodeThings(frame, 0).things) seen.add(row['key']);
      return true;
    },
  });
  planet.clock.advance(2_000);
  return { planet, log, report, seen };
}

test('a new member never sees a row that the same entry has hidden from the group', () => {
  const { planet, log, report, seen } = besideATrap([]);
  Object.assign(log, { applied: 2, groups: ['red'] });
  planet.clock.advance(300);
  report(1, 'blue');
  report(2, 'red');
  log.reported = 2;
  planet.clock.advance(400);
  assert.deepEqual([...seen], [2]);
});

test('an expelled member gets no later row, although the news of the expulsion was lost', () => {
  const { planet, log, report, seen } = besideATrap(['red']);
  planet.lost = 1_000;
  log.groups = [];
  report(2, 'red');
  planet.lost = 0;
  planet.clock.advance(2_000);
  assert.deepEqual([...seen], [1]);
});

test("an expelled member gets no later row of the next region, while their own log can't be heard", () => {
  const { planet, log, report, seen } = besideATrap(['red'], true);
  planet.isCut = (from) => from === EU;
  log.groups = [];
  planet.clock.advance(10);
  report(2, 'red');
  planet.clock.advance(500);
  planet.isCut = () => false;
  planet.clock.advance(2_000);
  assert.deepEqual([...seen], [1]);
});

for (const isBeyond of [false, true]) {
  test(`a new member sees no former row of ${isBeyond ? 'the next' : 'their'} region after a lost message`, () => {
    const { planet, log, report, seen } = besideATrap([], isBeyond);
    planet.clock.advance(200);
    planet.lost = 1_000;
    report(1, 'blue');
    report(2, 'red');
    planet.clock.advance(50);
    planet.lost = 0;
    log.groups = ['red'];
    planet.clock.advance(600);
    assert.deepEqual([...seen], [2]);
  });
}

test('a member follows a row of the next region that never rests, also over bad links', () => {
  const { planet, report, seen } = besideATrap(['red'], true);
  [planet.lost, planet.doubled] = [100, 100];
  for (let mark = 2; mark <= 100; mark++) {
    report(1, 'red', false, mark);
    planet.clock.advance(30);
  }
  assert.ok(seen.size >= 10, `the member saw ${seen.size} states`);
  planet.lost = 0;
  planet.clock.advance(2_000);
  assert.equal([...seen].at(-1), 100);
});
