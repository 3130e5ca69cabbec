// The things of a region on their way to gateways, where there are many of them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../src/base/id.ts';
import { thingsMessages } from '../../src/wire/space/cell-parts.ts';
import { FRAME_BYTES_MAX } from '../../src/wire/peers/frame.ts';
import { decodeSpaceMessage, encodeSpaceMessage } from '../../src/wire/space/space.ts';
import { type CellNews, decodeThings, encodeThings, thingId } from '../../src/wire/space/things.ts';
import { placeAt, restOfWay } from '../../src/wire/spot.ts';
import { Scenes } from '../../src/world/space/scenes.ts';
import { Things } from '../../src/world/space/things.ts';
import { degrees } from '../world/space/earth.ts';

const ANN = playerId(1);
const GATE = nodeId(8);
const HOME = degrees(48, 2);
const region = { name: 'eu', number: 103, westLon: -300_000_000, eastLon: 600_000_000 };

/** A gateway and a region's primary; `carry` says which messages arrive. */
class Pair {
  readonly things = new Things(200, 1_000);
  readonly scenes = new Scenes([region]);
  nowMs = 0;

  /** Returns how many messages were sent. */
  turn(carry: (message: number) => boolean = () => true): number {
    this.nowMs += 1_000;
    for (const cells of this.scenes.asks(true).get(region.number) ?? []) this.things.watched(GATE, cells, this.nowMs);
    const messages = thingsMessages(this.things.take(this.nowMs).get(GATE) ?? []);
    for (const [place, message] of messages.entries()) {
      const bytes = encodeSpaceMessage(message);
      assert.ok(bytes.length < FRAME_BYTES_MAX / 2);
      const read = decodeSpaceMessage(bytes);
      if (carry(place) && read.kind === 'things') this.scenes.received(region.number, read.cells, this.nowMs);
    }
    return messages.length;
  }

  seen(): number {
    const all = new Set<number>();
    this.scenes.missed(ANN);
    for (const { frames } of this.scenes.take(this.nowMs)) {
      for (const frame of frames) for (const { thing } of decodeThings(frame, 0).things) all.add(thing);
    }
    return all.size;
  }
}

const thing = (key: number, row: string) => ({ of: 'wolves.wolves', key: String(key), place: { ...HOME, up: 0 }, row });

test('players see all of a thousand creatures in one place', () => {
  const pair = new Pair();
  pair.scenes.stands(ANN, HOME);
  for (let key = 1; key <= 1_000; key++) pair.things.put(thing(key, '{"health":10}'), 0);
  pair.turn();
  assert.equal(pair.seen(), 1_000);
  for (let key = 1; key <= 950; key++) pair.things.remove(thingId(thing(key, '')));
  pair.turn();
  assert.equal(pair.seen(), 50);
});

test('much news goes in several messages, and what was lost of it comes again', () => {
  const pair = new Pair();
  pair.scenes.stands(ANN, HOME);
  for (let key = 1; key <= 390; key++) pair.things.put(thing(key, `{"story":"${'\u5b57'.repeat(2_000)}"}`), 0);
  const sent = pair.turn((message) => message !== 1);
  assert.ok(sent > 3);
  assert.ok(pair.seen() < 390);
  pair.turn();
  assert.equal(pair.seen(), 390);
  assert.equal(pair.turn(), 0);
  pair.things.remove(thingId(thing(7, '')));
  pair.turn();
  assert.equal(pair.seen(), 389);
});

test('small news of many cells stands in one message', () => {
  const cells = Array.from({ length: 50 }, (_, cell): CellNews => ({
    cell,
    from: 5,
    version: 9,
    put: [],
    gone: ['wolves.wolves 1'],
  }));
  assert.deepEqual(thingsMessages(cells), [{ kind: 'things', cells }]);
  assert.deepEqual(thingsMessages([]), []);
});

test('a full cell that is sent again changes nothing for players, whichever part is lost', () => {
  const pair = new Pair();
  pair.scenes.stands(ANN, HOME);
  for (let key = 1; key <= 1_000; key++) pair.things.put(thing(key, '{}'), 0);
  pair.turn();
  pair.seen();
  pair.things.remove(thingId(thing(7, '')));
  pair.turn(() => false);
  for (const lost of [0, 1, 2]) {
    pair.turn((message) => message !== lost);
    assert.deepEqual([...pair.scenes.take(0)], []);
  }
  pair.turn();
  const frames = [...pair.scenes.take(0)].flatMap((each) => each.frames).map((frame) => decodeThings(frame, 0));
  assert.deepEqual(
    frames.map(({ things, gone }) => [things.length, gone.length]),
    [[0, 1]],
  );
});

test('the parts of a cell follow each other as changes, so a gateway of an earlier release takes them', () => {
  const put = Array.from({ length: 900 }, (_, key) => thing(key, '{}'));
  const messages = thingsMessages([{ cell: 1, from: undefined, version: 50, put, gone: [] }]);
  assert.deepEqual(
    messages.map(
      (each) => each.kind === 'things' && each.cells.map((part) => [part.from, part.version, part.put.length]),
    ),
    [[[undefined, 49, 400]], [[49, 48, 400]], [[48, 50, 100]]],
  );
});

test('any number of gone things or of cells fits into messages that a link carries', () => {
  const news = { cell: 1, from: 5, version: 900_000, put: [], gone: [] };
  const gone = Array.from({ length: 120_000 }, (_, key) => thingId(thing(key, '')));
  const cells = Array.from({ length: 5_000 }, (_, cell) => ({ ...news, cell: cell + 2 }));
  for (const message of thingsMessages([{ ...news, gone }, ...cells])) {
    const bytes = encodeSpaceMessage(message);
    assert.ok(bytes.length < FRAME_BYTES_MAX / 2);
    assert.equal(decodeSpaceMessage(bytes).kind, 'things');
  }
});

test('a thing comes to rest exactly where its way ends, whenever it is sent', () => {
  for (const [north, east, until] of [
    [539, 0, 1_003],
    [-381, 377, 418],
    [-7, -90, 59_999],
  ] as const) {
    const whole = { ...HOME, way: { north, east, since: 0, until } };
    for (let sentMs = 0; sentMs < 420; sentMs += 7) {
      const thing = { of: 'wilds.wolves', key: '1', row: '{}', place: restOfWay(whole, sentMs) };
      const [frame = assert.fail()] = encodeThings({ isAll: true, put: [{ number: 1, thing }], gone: [] }, 21);
      const { place } = decodeThings(frame, 0).things[0] ?? assert.fail();
      assert.deepEqual(placeAt(place, Infinity), placeAt(whole, Infinity));
    }
  }
});
