// How the logs of a region keep one register of maps: publishes, reserved plots, and instances that stay empty.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table } from '../../../src/authoring/index.ts';
import { world } from '../../../src/authoring/world.ts';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { EAST, type Said, START_MS, type TailedLog, ZonedRegion } from '../../sim/steps/zones/zoned-region.ts';
import { EMPTY_MS } from '../../../src/world/maps/instances.ts';
import { EMPTY_RUNS_MAX } from '../../../src/world/maps/openers.ts';
import { RESERVED_PER_ZONE } from '../../../src/world/maps/plot-copies.ts';
import { originOf, PLOT_SHIFT } from '../../../src/world/terrain/plot-grid.ts';
import { zonedMapsWorld } from '../../support/zoned-maps-world.ts';

const ANN = 1;
/** Maps get their plots in the order of their names. */
const [MEADOW_PLOT, NEXT_PLOT] = [0, 2];

/** These logs tell one code from another only by versions. */
const laterWith = (meadow: 'kept' | 'renamed' | 'removed') =>
  zonedMapsWorld(true, meadow).map((each) =>
    ['$plots', 'field'].includes(each.name) ? { ...each, version: each.version + 1 } : each,
  );
const later = laterWith('kept');

function zoned() {
  const all = new ZonedRegion(zonedMapsWorld());
  const [region, east, west] = all.logs as [TailedLog, TailedLog, TailedLog];
  let number = 0;
  const settle = (ms = 0): void => {
    all.nowMs += ms;
    for (let round = 0; round < 12; round++) all.round();
    assert.deepEqual(all.faults, []);
  };
  const move = (plot: number, from: TailedLog, to: TailedLog): void => {
    const tile = tileAt(originOf(plot), PLOT_SHIFT);
    assert.equal(from.append('$zones.seal', { ...tile, to: to.number, players: [] }).kind, 'done');
    settle();
  };
  const command = (log: TailedLog, call: string, args: unknown = {}): Said =>
    log.append(call, args, {
      player: ANN,
      number: ++number,
      answeredBelow: number,
      session: ANN,
      sessionExpiresAtMs: START_MS + 1e9,
    });
  const standIn = (log: TailedLog): void => {
    for (let attempt = 0; attempt < 3; attempt++) {
      log.append('$region-visits.report', [{ player: ANN, isHere: true }]);
      settle(250);
    }
    // A zone first asks for the answers that the region has given in her session.
    command(log, 'field.close', { id: 0 });
    settle();
  };
  settle();
  assert.equal(all.join().kind, 'done');
  settle();
  return { all, region, east, west, settle, move, command, standIn };
}

const registerOf = (log: TailedLog): readonly string[] =>
  log
    .rows('$plots.plots')
    .map(({ id, plot, name }) => `${id} ${plot} ${name}`)
    .toSorted();
const openingsIn = (log: TailedLog): readonly unknown[] => log.rows('field.trolls').map(({ openings }) => openings);

for (const first of ['region', 'east'] as const) {
  test(`a publish that reaches the ${first} log first opens each new or changed map once, in the log that has it`, () => {
    const { all, settle, move, ...logs } = zoned();
    const { region, east, west } = logs;
    for (const plot of [MEADOW_PLOT, NEXT_PLOT]) move(plot, region, east);
    for (const log of new Set([logs[first], ...all.logs])) {
      assert.equal(all.publish(log, later).kind, 'done');
      settle();
    }
    assert.deepEqual(registerOf(east), ['1 0 meadow', '2 1 town', '3 2 cave']);
    assert.deepEqual([openingsIn(region), openingsIn(east)], [[1], [2, 1]]);
    // This zone hears of the maps only now. By itself it would have laid them out in another order.
    move(MEADOW_PLOT, east, region);
    move(MEADOW_PLOT, region, west);
    assert.deepEqual([registerOf(region), registerOf(west)], [registerOf(east), registerOf(east)]);
    assert.deepEqual(all.logs.map(openingsIn), [[1], [1], [2]]);
    for (const log of all.logs) log.commit();
    assert.ok(all.logs.every(({ agrees }) => agrees));
  });

  for (const [meadow, register, trolls, map] of [
    ['renamed', ['1 0 pasture', '2 1 town', '3 2 cave'], 3, 1],
    ['removed', ['1 0 $removed', '2 1 town', '3 2 cave'], 2, 2],
  ] as const) {
    test(`a zone's map is ${meadow} with its rows and its player, if the ${first} log gets the code first`, () => {
      const { all, settle, move, command, standIn, ...logs } = zoned();
      const { region, east } = logs;
      move(MEADOW_PLOT, region, east);
      standIn(east);
      assert.equal(command(east, 'field.travel', { to: 'meadow' }).kind, 'done');
      const code = laterWith(meadow);
      for (const log of new Set([logs[first], ...all.logs])) {
        assert.equal(all.publish(log, code).kind, 'done');
        settle();
      }
      assert.deepEqual([registerOf(region), registerOf(east)], [register, register]);
      move(MEADOW_PLOT, east, region);
      standIn(region);
      assert.partialDeepStrictEqual(region.query('field.me', null, ANN), { value: { map, joins: 1 } });
      assert.deepEqual([openingsIn(region).length, openingsIn(east)], [trolls, []]);
    });
  }
}

test('a divided region on the Earth refuses its first maps', () => {
  const all = new ZonedRegion(
    world({ signs: feature('regional', { signs: table({ id: t.id, place: t.place.seen }) }) }),
  );
  all.join();
  all.region.append('$zones.seal', { shift: 16, x: 0, y: 0, to: EAST, players: [] });
  assert.match(JSON.stringify(all.publish(all.region, zonedMapsWorld())), /can't get maps .* zone merge/);
});

test('a zone opens as many instances as it has reserved plots, and gets more from its region after a failover too', () => {
  const { all, region, east, settle, move, command, standIn } = zoned();
  move(MEADOW_PLOT, region, east);
  standIn(east);
  for (const log of all.logs) log.failOver();
  for (let count = 0; count < RESERVED_PER_ZONE; count++) assert.equal(command(east, 'field.descend').kind, 'done');
  assert.partialDeepStrictEqual(command(east, 'field.descend'), { reason: 'no-room' });
  settle();
  assert.equal(command(east, 'field.descend').kind, 'done');
  settle();
  assert.deepEqual(registerOf(east), registerOf(region));
  assert.deepEqual(openingsIn(region), new Array(EMPTY_RUNS_MAX + 1).fill(1));
});

test('an instance in a zone stays open while its player is there, and all logs forget it once it has been empty', () => {
  const { all, region, east, settle, move, command, standIn } = zoned();
  standIn(region);
  assert.equal(command(region, 'field.descend').kind, 'done');
  const plot = region.rows('$plots.plots').find(({ isInstance }) => isInstance)?.['plot'] ?? 0;
  move(plot, region, east);
  for (let minute = 0; minute < 7; minute++) {
    standIn(east);
    settle(60_000);
  }
  assert.deepEqual(openingsIn(east), [1]);
  east.append('$region-visits.report', [{ player: ANN, isHere: false }]);
  settle(10_000);
  settle(EMPTY_MS);
  assert.deepEqual([registerOf(region).length, registerOf(east).length, openingsIn(east)], [2, 2, []]);
  assert.deepEqual(
    all.logs.flatMap((log) => log.rows('$plots.stays').map(({ instance }) => instance)),
    [0],
  );
});

test("a player's rows outlive an instance in another zone, whether they follow the player or their place", () => {
  const { region, east, settle, move, command, standIn } = zoned();
  standIn(region);
  for (const call of ['field.descend', 'field.die']) assert.equal(command(region, call).kind, 'done');
  assert.equal(command(region, 'field.travel', { to: 'town' }).kind, 'done');
  const { id, plot = 0 } = region.rows('$plots.plots').find(({ isInstance }) => isInstance) ?? {};
  move(plot, region, east);
  assert.deepEqual([region.rows('field.graves').length, east.rows('field.camps').length], [1, 1]);
  command(region, 'field.close', { id });
  settle(1_000);
  assert.deepEqual(region.rows('field.graves'), [{ player: ANN, diedAt: null }]);
  assert.partialDeepStrictEqual(region.rows('field.camps'), [{ player: ANN, wood: 3 }]);
});

test("a new zone learns that a removed map's plot stays empty", () => {
  const { all, region, east, settle, move } = zoned();
  for (const log of all.logs) assert.equal(all.publish(log, laterWith('removed')).kind, 'done');
  settle();
  move(NEXT_PLOT, region, east);
  assert.deepEqual(registerOf(east), ['1 0 $removed', '2 1 town', '3 2 cave']);
});
