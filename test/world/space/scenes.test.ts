// What players are shown of things, against the rows themselves: regions and a gateway over messages that get lost.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { type CellNews, decodeThings, type SeenThing, type Thing, thingId } from '../../../src/wire/space/things.ts';
import { Cells } from '../../../src/world/space/cells.ts';
import type { SceneFrames } from '../../../src/world/space/nearest-frames.ts';
import { Scenes } from '../../../src/world/space/scenes.ts';
import { Things } from '../../../src/world/space/things.ts';

const GATEWAY = nodeId(1);
const SIGHT = 200;
const regions = [
  { number: 1, name: 'west', westLon: -1_800_000_000, eastLon: 0 },
  { number: 2, name: 'east', westLon: 0, eastLon: -1_800_000_000 },
];
const grid = new Cells(SIGHT);

class Stage {
  readonly #random: Random;
  readonly #things = new Map(regions.map(({ number }) => [number, new Things(SIGHT, 1_000)]));
  readonly #scenes = new Scenes(regions);
  readonly places = new Map<number, Place>();
  readonly #seen = new Map<number, Map<number, SeenThing>>();
  readonly rows = new Map<string, Thing>();
  #versions = 1_000;
  /** On their way from regions, in no order. */
  readonly #late: { readonly region: number; readonly from: Things; readonly news: readonly CellNews[] }[] = [];
  nowMs = 0;
  lost = 0;
  slow = 0;

  constructor(seed: string) {
    this.#random = new Random(seed);
  }

  /** On both sides of the edge between the regions, and some cells wide. */
  place(): Place {
    return { lat: this.#random.integer(0, 80_000), lon: this.#random.integer(-40_000, 40_000) };
  }

  put(key: number): void {
    const place = { ...this.place(), up: 0 };
    const thing = { of: 'finds.finds', key: String(key), place, row: `{"worth":${this.#random.integer(0, 9)}}` };
    const region = place.lon < 0 ? 1 : 2;
    this.remove(key);
    this.rows.set(`${region} ${thingId(thing)}`, thing);
    this.#things.get(region)?.put(thing, this.nowMs);
  }

  remove(key: number): void {
    for (const [region, things] of this.#things) {
      const id = thingId({ of: 'finds.finds', key: String(key) });
      if (this.rows.delete(`${region} ${id}`)) things.remove(id);
    }
  }

  /** Another node has the region: it begins with the rows alone, and its clock may be behind. */
  promote(region: number): void {
    // No two primaries begin in the same millisecond, so they share no version.
    this.#versions += 1_000;
    const things = new Things(SIGHT, this.#versions + (this.#random.chance(1, 2) ? 1_000 * this.#versions : 0));
    for (const [id, thing] of this.rows) if (id.startsWith(`${region} `)) things.put(thing, this.nowMs);
    this.#things.set(region, things);
  }

  go(player: number): void {
    const place = this.place();
    this.places.set(player, place);
    this.#scenes.stands(playerId(player), place);
  }

  tick(): void {
    this.nowMs += 100;
    for (const player of this.places.keys())
      if (this.#random.chance(2, 3)) this.#send(this.#scenes.takeWithMotion(playerId(player), this.nowMs));
    for (const [region, messages] of this.#scenes.asks(this.nowMs % 1_000 === 0)) {
      for (const cells of messages) if (this.#arrives()) this.#things.get(region)?.watched(GATEWAY, cells, this.nowMs);
    }
    for (const [region, things] of this.#things) {
      if (this.nowMs % 1_000 === 0) things.expire(this.nowMs);
      for (const news of things.take(this.nowMs).values()) {
        if (this.#random.chance(this.lost, 100)) this.#late.push({ region, from: things, news });
        else if (this.#arrives()) this.#scenes.received(region, news, this.nowMs);
      }
    }
    for (const each of this.#late.splice(0)) {
      if (this.#random.chance(4, 5)) this.#late.push(each);
      // A gateway hears nobody who has the region no more.
      else if (each.from === this.#things.get(each.region)) this.#scenes.received(each.region, each.news, this.nowMs);
    }
    this.#send(this.#scenes.take(this.nowMs));
  }

  #send(scenes: Iterable<SceneFrames>): void {
    for (const { frames, players } of scenes) {
      for (const player of players) {
        if (this.#random.chance(this.slow, 100)) this.#scenes.missed(player);
        else for (const frame of frames) this.#show(player, frame);
      }
    }
  }

  seenBy(player: number): readonly string[] {
    const seen = [...(this.#seen.get(player)?.values() ?? [])];
    return seen.map(({ key, place, row }) => JSON.stringify([key, place.lat, place.lon, row])).sort();
  }

  around(player: number): readonly string[] {
    const place = this.places.get(player) ?? assert.fail();
    const near = new Set(grid.around(grid.at(place)));
    const all = [...this.rows.values()].filter((thing) => near.has(grid.at(thing.place)));
    return all
      .map((thing) => JSON.stringify([JSON.parse(thing.key), thing.place.lat, thing.place.lon, JSON.parse(thing.row)]))
      .sort();
  }

  #arrives(): boolean {
    return !this.#random.chance(this.lost, 100);
  }

  #show(player: number, frame: Uint8Array): void {
    const { isAll, things, moved, gone } = decodeThings(frame, this.nowMs);
    const seen = isAll ? new Map<number, SeenThing>() : (this.#seen.get(player) ?? new Map<number, SeenThing>());
    this.#seen.set(player, seen);
    // What came and went since the last frame was never shown.
    for (const number of gone) seen.delete(number);
    for (const thing of things) seen.set(thing.thing, thing);
    for (const { thing, place } of moved)
      seen.set(thing, { ...(seen.get(thing) ?? assert.fail(`nobody showed thing ${thing}`)), place });
  }
}

test('a message that comes late shows nobody a thing as it was before', () => {
  const [things, scenes, player] = [new Things(SIGHT, 1_000), new Scenes(regions), playerId(1)];
  const put = (worth: number): unknown =>
    things.put({ of: 'finds.finds', key: '1', place: { lat: 0, lon: 10 }, row: `{"worth":${worth}}` }, 0);
  const answered = (): readonly CellNews[] => {
    for (const cells of scenes.asks(true).get(2) ?? []) things.watched(GATEWAY, cells, 0);
    return [...things.take(0).values()].flat();
  };
  scenes.stands(player, { lat: 0, lon: 10 });
  put(1);
  const late = answered();
  put(2);
  things.take(0);
  const next = answered();
  assert.ok(
    [...late, ...next].every(({ from }) => from === undefined),
    'both are whole cells',
  );
  for (const news of [next, late]) scenes.received(2, news, 0);
  const shown = [...scenes.take(0)].flatMap(({ frames }) => frames.flatMap((frame) => decodeThings(frame, 0).things));
  assert.deepEqual(
    shown.map(({ region, row }) => [region, row]),
    [['east', { worth: 2 }]],
  );
});

test('a late message about the cell that a thing has left does not hide the thing', () => {
  const [scenes, place] = [new Scenes(regions), { lat: 0, lon: 10 }];
  const next = { ...place, lat: 18_000 };
  const says = (at: Place, version: number, isThere: boolean): void => {
    const put = isThere ? [{ of: 'finds.finds', key: '1', place: at, row: '{}' }] : [];
    scenes.received(2, [{ cell: grid.at(at), from: undefined, version, put, gone: [] }], 0);
  };
  scenes.stands(playerId(1), place);
  says(next, 3, true);
  says(place, 1, true);
  says(place, 2, false);
  const shown = [...scenes.take(0)].flatMap(({ frames }) => frames.flatMap((frame) => decodeThings(frame, 0).things));
  assert.deepEqual(
    shown.map((thing) => thing.place.lat),
    [next.lat],
  );
});

test('a gateway whose question was lost is not told that it has what it lacks', () => {
  const [things, other] = [new Things(SIGHT, 1_000), nodeId(2)];
  const at = { lat: 0, lon: 10 };
  const watch = (gateway: typeof GATEWAY, version: number): void =>
    things.watched(gateway, [{ cell: grid.at(at), version }], 0);
  watch(GATEWAY, 0);
  things.put({ of: 'finds.finds', key: '1', place: at, row: '{}' }, 0);
  assert.deepEqual(
    things
      .take(0)
      .get(GATEWAY)
      ?.map(({ put }) => put.length),
    [1],
    'this message is lost',
  );
  watch(other, 0);
  const news = things.take(0);
  assert.deepEqual(
    news.get(other)?.map(({ put }) => put.length),
    [1],
  );
  assert.equal(news.get(GATEWAY), undefined, 'it asks again, and then gets all');
});

for (let seed = 1; seed <= 20; seed++) {
  test(`after lost messages, slow links and promotions each player sees exactly the rows around them: seed ${seed}`, () => {
    const stage = new Stage(`scenes/${seed}`);
    const random = new Random(`deeds/${seed}`);
    stage.lost = 20;
    stage.slow = 20;
    for (let step = 0; step < 300; step++) {
      const key = random.integer(1, 60);
      const dice = random.integer(0, 8);
      if (dice < 3) stage.put(key);
      else if (dice < 5) stage.remove(key);
      if (random.chance(1, 5)) stage.go(random.integer(1, 8));
      if (random.chance(1, 60)) stage.promote(random.integer(1, 2));
      stage.tick();
    }
    stage.lost = 0;
    stage.slow = 0;
    for (let step = 0; step < 30; step++) stage.tick();
    for (const player of stage.places.keys()) assert.deepEqual(stage.seenBy(player), stage.around(player));
    assert.ok([...stage.places.keys()].some((player) => stage.around(player).length > 3));
  });
}
