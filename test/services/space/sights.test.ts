// What a region shows of its rows, as its log reports them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { Sights, type SightsOptions } from '../../../src/services/space/sights.ts';
import { ThingsInSight } from '../../../src/client/things.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import { type ShownRow, shownNotice } from '../../../src/world/hooks/shown-rows.ts';
import { Cells } from '../../../src/world/space/cells.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const EU = 101;
const HERE = { lat: 488_566_000, lon: 23_522_000 };
const ANN = playerId(7);

function shown(clock: VirtualClock, isHere = () => true, aheadMs = 0, more: Partial<SightsOptions> = {}): Sights {
  return new Sights({
    clock,
    timeIn: () => clock.wallMs() + aheadMs,
    regions: [{ number: EU, name: 'eu', copies: [nodeId(1)], features: [], westLon: 0, eastLon: 0 }],
    toRegion() {},
    toGateway() {},
    standsIn: (_region, player) => (player === ANN && isHere() ? HERE : undefined),
    playersIn: () => (isHere() ? [ANN] : []),
    placeOf: () => undefined,
    ...more,
  });
}

test('a region with very many rows is shown whole', () => {
  const clock = new VirtualClock();
  const sights = shown(clock);
  const rows = Array.from({ length: 130_000 }, (_, at): ShownRow => ({
    of: 'avatars.avatars',
    key: at + 1,
    place: at + 1,
    row: { cloak: at },
  }));
  assert.deepEqual(sights.ofLog(EU, [shownNotice(rows, true)]), []);
  clock.advance(100);
  assert.deepEqual(
    sights.around(EU, HERE).map(({ key }) => key),
    [String(ANN)],
  );
  sights.stop();
});

test('a row that was where its player is goes for good once it is deleted', () => {
  const clock = new VirtualClock();
  const sights = shown(clock);
  const row = { of: 'avatars.avatars', key: ANN, row: { cloak: 1 } };
  sights.ofLog(EU, [shownNotice([{ ...row, place: ANN }], true)]);
  assert.equal(sights.around(EU, HERE).length, 1);
  sights.ofLog(EU, [shownNotice([{ ...row, place: null }], false)]);
  // Gateways ask each second, and the region looks then where its players are.
  for (let seconds = 0; seconds < 3; seconds++) {
    clock.advance(1_100);
    sights.received(nodeId(2), EU, { kind: 'watch-things', cells: [{ cell: 1, version: 0 }] });
  }
  assert.deepEqual(sights.around(EU, HERE), []);
  sights.stop();
});

test('a row that is where its player is comes and goes with them', () => {
  const clock = new VirtualClock();
  let isHere = false;
  const sights = shown(clock, () => isHere);
  sights.ofLog(EU, [shownNotice([{ of: 'avatars.avatars', key: ANN, place: ANN, row: { cloak: 1 } }], true)]);
  for (const comes of [true, false, true]) {
    isHere = comes;
    clock.advance(1_100);
    sights.received(nodeId(2), EU, { kind: 'watch-things', cells: [{ cell: 1, version: 0 }] });
    assert.equal(sights.around(EU, HERE).length, comes ? 1 : 0);
  }
  sights.stop();
});

test('a player sees all of a crowded place, also over a link that takes one frame at once', () => {
  const clock = new VirtualClock();
  const loop = (_to: unknown, region: number, message: Parameters<Sights['received']>[2]): void =>
    sights.received(nodeId(1), region, message);
  const sights: Sights = new Sights({
    clock,
    regions: [{ number: EU, name: 'eu', copies: [nodeId(1)], features: [], westLon: 0, eastLon: 0 }],
    toRegion: (region, message) => loop(undefined, region, message),
    toGateway: loop,
    standsIn: () => undefined,
    playersIn: () => [],
    placeOf: () => HERE,
  });
  const herbs = Array.from({ length: 400 }, (_, key): ShownRow => ({
    of: 'woods.herbs',
    key,
    place: HERE,
    row: { kind: 'sage' },
  }));
  sights.ofLog(EU, [shownNotice(herbs, true)]);
  const things = new ThingsInSight();
  let takenAtMs = -1;
  sights.watch(ANN, {
    offer(frame) {
      if (takenAtMs === clock.monotonicMs()) return false;
      takenAtMs = clock.monotonicMs();
      things.saw(decodeThings(frame, takenAtMs));
      return true;
    },
  });
  clock.advance(3_000);
  assert.equal(things.at(0).size, 400);
  sights.ofLog(EU, [shownNotice([{ of: 'woods.herbs', key: 7, place: null, row: {} }], false)]);
  clock.advance(1_000);
  assert.equal(things.at(0).size, 399);
  sights.stop();
});

test("a thing walks by its log's time, also while that is ahead of the wall clock", () => {
  const clock = new VirtualClock();
  const sights = shown(clock, () => true, 60_000);
  const since = clock.wallMs() + 60_000;
  const place = { ...HERE, way: { north: 100, east: 0, since, until: since + 10_000 } };
  sights.ofLog(EU, [shownNotice([{ of: 'wilds.wolves', key: 1, place, row: {} }], true)]);
  clock.advance(2_000);
  const { things } = decodeThings(sights.lookAt(EU, ANN)[0] ?? assert.fail(), 0);
  assert.equal(things[0]?.place.lat, HERE.lat + 200);
  sights.stop();
});

test("a new primary shows no rows until it has replayed its predecessor's entries", () => {
  let isBehind = true;
  const sent: string[] = [];
  const sights = shown(new VirtualClock(), () => true, 0, {
    isBehind: () => isBehind,
    toGateway(_gateway, _region, message) {
      if (message.kind === 'things') sent.push(...message.cells.flatMap(({ put }) => put.map(({ key }) => key)));
    },
  });
  const herb = (key: number): ShownRow => ({ of: 'woods.herbs', key, place: HERE, row: {} });
  const ask = () =>
    sights.received(nodeId(2), EU, { kind: 'watch-things', cells: [{ cell: new Cells(200).at(HERE), version: 0 }] });
  sights.ofLog(EU, [shownNotice([herb(1), herb(2)], true)]);
  ask();
  sights.ofLog(EU, [shownNotice([{ ...herb(1), place: null }], false)]);
  isBehind = false;
  ask();
  assert.deepEqual(sent, ['2']);
  sights.stop();
});
