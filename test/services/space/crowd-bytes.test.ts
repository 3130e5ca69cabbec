// Counts the bytes that a player in a crowd gets, on the whole way from a region's primary through another gateway.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { ThingsInSight } from '../../../src/client/things.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import { type ShownRow, shownNotice } from '../../../src/world/hooks/shown-rows.ts';
import { Cells } from '../../../src/world/space/cells.ts';
import { ASIA, EU, Planet, Traveller } from '../../support/planet.ts';

const grid = new Cells(200);
const MIDDLE = grid.centre(grid.at({ lat: 488_566_000, lon: 23_522_000 }));
/** Returns a place near the line between two cells. A metre has 90 units. */
const north = (units: number): Place => ({ lat: grid.box(grid.at(MIDDLE)).north + units, lon: MIDDLE.lon });

/** A player's row takes about 230 bytes in a frame, as in the quest template. */
const fighter = (player: number, hp: number): ShownRow => ({
  of: 'field.fighters',
  key: player,
  place: player,
  row: { hp, looks: 'x'.repeat(110) },
});
const boss = (place: Place | null, hp: number): ShownRow => ({ of: 'field.bosses', key: 0, place, row: { hp } });

/** An extra reads no frames, which keeps the test cheap. */
class Extra extends Traveller {
  override offer(): boolean {
    return true;
  }
}

class Watcher extends Traveller {
  bytes = { motion: 0, things: 0 };
  lastThings: Uint8Array | undefined;
  readonly #things = new ThingsInSight();

  constructor(planet: Planet, player: number) {
    super(planet, player, ASIA);
    this.enter(north(-100));
    planet.nodes.get(ASIA)?.sights.watch(playerId(player), {
      offer: (frame) => {
        this.bytes.things += frame.length;
        this.lastThings = frame;
        this.#things.saw(decodeThings(frame, 0));
        return true;
      },
    });
  }

  override offer(frame: Uint8Array): boolean {
    this.bytes.motion += frame.length;
    return super.offer(frame);
  }

  get health(): ReadonlyMap<unknown, unknown> {
    return new Map(Array.from(this.#things.at(0).values(), ({ key, row }) => [key, row['hp']]));
  }
}

/** Ann and Bob stand still among fighters, who fill two cells. */
function town(size: number) {
  const planet = new Planet();
  const { clock } = planet;
  const health = new Map<unknown, unknown>();
  const show = (rows: readonly ShownRow[], isAll = false): void => {
    for (const { key, row } of rows) health.set(key, row['hp']);
    planet.nodes.get(EU)?.ofLog(planet.region('eu').number, [shownNotice(rows, isAll)]);
  };
  const crowd = Array.from({ length: size - 2 }, (_, at) => new Extra(planet, at + 3, EU));
  const homeOf = ({ player }: Extra): number => (player % 2 === 0 ? 500 : -500);
  for (const each of crowd) each.enter(north(homeOf(each)));
  const [ann, bob] = [new Watcher(planet, 1), new Watcher(planet, 2)];
  clock.advance(100);
  show([boss(north(-50), 0), ...crowd.map(({ player }) => fighter(player, 0))], true);
  clock.advance(1_160);
  let tick = 0;
  /** Each fighter dodges in each tick, and their row changes in every third one. */
  const fight = (ticks: number, check: () => void = () => {}): void => {
    for (const end = tick + ticks; tick < end; tick++) {
      for (const each of crowd) each.walkTo(north(homeOf(each) + 30 * Math.abs((tick % 14) - 7)));
      show(crowd.filter(({ player }) => (player + tick) % 3 === 0).map(({ player }) => fighter(player, tick + 1)));
      clock.advance(100);
      check();
    }
  };
  const assertPlaces = (): void => {
    for (const { player, place } of crowd) assert.deepEqual(ann.shown.get(player), place);
  };
  return { clock, ann, bob, health, show, fight, assertPlaces };
}

for (const size of [300, 800]) {
  test(`a player among ${size} fighters gets 64 kB a second, keeps seeing everybody, and ends with the true state`, () => {
    const { clock, ann, bob, health, fight, assertPlaces } = town(size);
    fight(15);
    ann.bytes = { motion: 0, things: 0 };
    fight(20, () => assert.ok(clock.monotonicMs() - Math.min(...ann.seen.values()) <= 1_300));
    const [motion, things] = [ann.bytes.motion / 2, ann.bytes.things / 2];
    assert.ok(motion > 28_000 && motion < 32_200 && things > 28_000 && things < 32_000, `${motion} and ${things}`);
    assert.equal(ann.lastThings, bob.lastThings, 'the gateway encodes a frame once');
    assert.deepEqual([ann.seen.size, ann.health.size], [size, health.size]);
    clock.advance(1_300);
    assertPlaces();
    clock.advance(5_000);
    assert.deepEqual(ann.health, health);
  });
}

test('a player among 180 learns of each step within a tick', () => {
  const { fight, assertPlaces } = town(180);
  fight(50, assertPlaces);
});

test('a player among 40 learns of each changed row within a tick', () => {
  const { ann, health, fight } = town(40);
  fight(100, () => assert.deepEqual(ann.health, health));
});

test("a boss doesn't wait behind the rows of a crowd, and neither does a thing that comes or goes", () => {
  const { ann, show, fight } = town(200);
  fight(15);
  show([boss(north(-50), 7), { ...fighter(999, 5), place: north(0) }]);
  fight(2);
  assert.deepEqual([ann.health.get(0), ann.health.get(999)], [7, 5]);
  show([{ ...fighter(999, 4), place: north(0) }]);
  fight(2);
  assert.equal(ann.health.get(999), 5);
  show([{ ...fighter(999, 0), place: null }]);
  fight(1);
  fight(20, () => assert.ok(!ann.health.has(999)));
});

test('a player who walks into the next cell still gets the changes that waited', () => {
  const { clock, ann, health, fight } = town(200);
  fight(15);
  clock.advance(200);
  assert.notDeepEqual(ann.health, health);
  ann.walkTo(north(100));
  clock.advance(2_000);
  assert.deepEqual(ann.health, health);
});

test('no row is sent again when its thing or its viewer walks into the next cell', () => {
  const { clock, ann, health, show } = town(10);
  ann.bytes.things = 0;
  ann.walkTo(north(100));
  clock.advance(500);
  show([boss(north(50), 0)]);
  clock.advance(500);
  assert.deepEqual([ann.bytes.things, ann.health], [8 + 22, health]);
});
