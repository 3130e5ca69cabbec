// A player gets no row that their sight group didn't see while they belonged to it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import type { LogSight } from '../../../src/world/player-sight.ts';
import { shownNotice } from '../../../src/world/shown-rows.ts';
import { ASIA, EU, Planet, Traveller } from '../../support/planet.ts';
import { PARIS } from '../../support/world-walker.ts';

/** A player with these groups stands beside the reds' first trap. */
function besideATrap(groups: readonly string[]) {
  const log = { applied: 1, reported: 1, groups };
  const sight: LogSight = { of: () => ({ groups: log.groups, shownTo: undefined }), takeChanged: () => [1] };
  const planet = new Planet(1, undefined, (options) => ({
    ...options,
    sightIn: () => sight,
    hasTakenOver: () => true,
    progressOf: () => log,
  }));
  const report = (key: number, clan: string, isAll = false): void => {
    const row = { of: 'fort.traps', key, place: PARIS, row: { key }, shownTo: [clan] };
    planet.nodes.get(EU)?.ofLog(planet.region('eu').number, [shownNotice([row], isAll)]);
  };
  const seen = new Set<unknown>();
  report(1, 'red', true);
  new Traveller(planet, 1, ASIA).enter(PARIS);
  planet.nodes.get(ASIA)?.sights.watch(playerId(1), {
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
  planet.clock.advance(300);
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
