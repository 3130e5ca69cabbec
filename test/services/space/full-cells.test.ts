// Players see every thing of a full cell, on the whole way from a region's log to the shipped client.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { ThingsInSight } from '../../../src/client/things.ts';
import { Sights } from '../../../src/services/space/sights.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeSpaceMessage, encodeSpaceMessage, type SpaceMessage } from '../../../src/wire/space/space.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import { type ShownRow, shownNotice } from '../../../src/world/hooks/shown-rows.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const EU = 101;
const LINK_BYTES = 1_000_000;
const north = (units: number): Place => ({ lat: 488_566_000 + units, lon: 23_522_000 });
const wall = (key: number, place: Place | null, text = ''): ShownRow => ({
  of: 'town.walls',
  key,
  place,
  row: { text },
});

/** A primary and a gateway. The link between them drops what exceeds `LINK_BYTES` at one moment. */
function town(walls: readonly ShownRow[]) {
  const clock = new VirtualClock();
  const players: { place: Place }[] = [];
  const sentBytes = new Map<number, number>();
  const carry = (region: number, message: SpaceMessage): void => {
    const bytes = encodeSpaceMessage(message);
    const sum = (sentBytes.get(clock.monotonicMs()) ?? 0) + bytes.length;
    sentBytes.set(clock.monotonicMs(), sum);
    if (sum <= LINK_BYTES) sights.received(nodeId(1), region, decodeSpaceMessage(bytes));
  };
  const sights: Sights = new Sights({
    clock,
    regions: [{ number: EU, name: 'eu', copies: [nodeId(1)], features: [], westLon: 0, eastLon: 0 }],
    toRegion: carry,
    toGateway: (_gateway, region, message) => carry(region, message),
    standsIn: () => undefined,
    playersIn: () => [],
    placeOf: (player) => players[player - 1]?.place,
  });
  sights.ofLog(EU, [shownNotice(walls, true)]);
  /** The player's link takes one frame in 10 ms. */
  const enter = (place: Place) => {
    const things = new ThingsInSight();
    const sees = () => new Map(Array.from(things.at(0).values(), ({ key, row }) => [key, row['text']]));
    const player = { place, sees, sent: [] as unknown[] };
    let freeAtMs = 0;
    sights.watch(playerId(players.push(player)), {
      offer(bytes) {
        if (clock.monotonicMs() < freeAtMs) return false;
        freeAtMs = clock.monotonicMs() + 10;
        const frame = decodeThings(bytes, 0);
        player.sent.push(...frame.things.map(({ key }) => key));
        things.saw(frame);
        return true;
      },
    });
    return player;
  };
  return { clock, enter, change: (...rows: ShownRow[]) => sights.ofLog(EU, [shownNotice(rows, false)]) };
}

test('each player gets all 630 walls, the nearest first', () => {
  const keys = Array.from({ length: 630 }, (_, key) => key);
  const { clock, enter } = town(keys.map((key) => wall(key, north(10 * key))));
  const [ann, bob] = [enter(north(0)), enter(north(6_300))];
  clock.advance(1_000);
  assert.deepEqual([ann.sent, bob.sent], [keys, keys.toReversed()]);
  assert.equal(ann.sees().size, 630);
});

test('a scene that is larger than every queue on its way arrives, while its things keep changing', () => {
  const { clock, enter, change } = town(
    Array.from({ length: 2_000 }, (_, key) => wall(key, north(0), 'x'.repeat(1_000))),
  );
  const ann = enter(north(0));
  for (let tick = 1; tick <= 60; tick++) {
    change(wall(7, north(0), `tick ${tick}`));
    clock.advance(100);
  }
  assert.deepEqual([ann.sees().size, ann.sees().get(7)], [2_000, 'tick 60']);
  assert.ok(ann.sent.length <= 2_060);
});

test('a player who walks through a full town gets each wall once, and sees what a newcomer sees', () => {
  const { clock, enter, change } = town(Array.from({ length: 3_000 }, (_, key) => wall(key, north(40 * key))));
  const ann = enter(north(20_000));
  for (let step = 3; step <= 10; step++) {
    clock.advance(1_000);
    change(wall(250 * step, null), wall(250 * step - 700, null), wall(3_000 + step, north(10_000 * step)));
    ann.place = north(10_000 * step);
  }
  const bob = enter(ann.place);
  clock.advance(1_000);
  assert.deepEqual(ann.sees(), bob.sees());
  assert.equal(new Set(ann.sent).size, ann.sent.length);
});
