// Places on a level keep their height in every format, and flat places keep their bytes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ByteWriter, joined } from '../../src/base/bytes.ts';
import { InvalidInputError } from '../../src/base/errors.ts';
import { endsWithin } from '../../src/adapters/node/processes/time-limit.ts';
import { LEVEL_UP, LEVEL_UP_SPAN, straightMm, withoutHeights } from '../../src/base/height.ts';
import { decodeCommand, decodeQuery, encodeCommand, encodeQuery, OF_A_SERVICE } from '../../src/wire/calls/command.ts';
import { withHeight } from '../../src/wire/heights.ts';
import { decodeWith, encodeWith, formOf, integer, object } from '../../src/wire/schema.ts';
import * as motion from '../../src/wire/space/motion.ts';
import { savedMoves } from '../../src/wire/space/moves.ts';
import { nearPushOf } from '../../src/wire/space/nearby.ts';
import { HOLD_MS, PAST_MS, ShownPast, spotOf } from '../../src/wire/space/shown-past.ts';
import { decodeSpaceMessage, encodeSpaceMessage, type SpaceMessage } from '../../src/wire/space/space.ts';
import { decodeThings, encodeThings } from '../../src/wire/space/things.ts';
import { turn, turnsOf } from '../../src/wire/space/turns.ts';
import { isSameSpot, placeAt, restOfWay, type Spot, spot, spotFrom } from '../../src/wire/spot.ts';
import { straightWalk } from '../../src/world/space/straight-walk.ts';

const FLAT = { lat: 1_000, lon: -2_000 };
const HIGH = { ...FLAT, up: LEVEL_UP + 350 };
const STEP = { sequence: 7, timeMs: 1_000, north: 100, east: -100 };
const CLIMBING = { ...HIGH, way: { north: 90, east: 0, since: 1_000, until: 5_000, rise: -50 } };

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const thingsFrame = (place: Spot): Uint8Array => {
  const thing = { of: 'keep.bats', key: '1', place, row: '{}' };
  return joined(encodeThings({ isAll: false, put: [{ number: 1, thing }], gone: [] }, 2_000));
};

test('frames of a level are the flat ones with another kind, and the height after each place', () => {
  const tick = (avatar: typeof FLAT, isOnLevel: boolean): Uint8Array => {
    const frame = new ByteWriter();
    motion.writeTickHead(frame, 1_000, isOnLevel);
    motion.writeAvatar(frame, { ...STEP, ...avatar, rise: -2, riseCm: 9, player: 3, atMs: 1_000 }, 1_000, isOnLevel);
    return frame.finish();
  };
  const correction = { sequence: 7, reason: 'blocked' } as const;
  const pairs = [
    [
      motion.encodeUpdate({ ...STEP, ...FLAT }),
      motion.encodeUpdate({ ...STEP, ...HIGH, rise: -2 }),
      '07',
      '5e2e3101feff',
    ],
    [tick(FLAT, false), tick(HIGH, true), '08', '5e2e3101feff0900'],
    [
      motion.encodeCorrection({ ...correction, ...FLAT }),
      motion.encodeCorrection({ ...correction, ...HIGH }),
      '09',
      '5e2e3101',
    ],
  ] as const;
  for (const [flat, high, kind, height] of pairs) assert.equal(hexOf(high), kind + hexOf(flat).slice(2) + height);
  assert.deepEqual(motion.decodeUpdate(pairs[0][1]), { ...STEP, ...HIGH, rise: -2 });
  const avatars = [{ player: 3, ...HIGH, north: 100, east: -100, rise: -2, riseCm: 9 }];
  assert.deepEqual(motion.decodeServerMotion(pairs[1][1]), { kind: 'tick', timeMs: 1_000, avatars });
  assert.deepEqual(motion.decodeServerMotion(pairs[2][1]), {
    kind: 'correction',
    correction: { ...correction, ...HIGH },
  });
  for (const [, high] of pairs) {
    const decode = high[0] === 7 ? motion.decodeUpdate : motion.decodeServerMotion;
    assert.throws(() => decode(high.subarray(0, -1)), InvalidInputError);
  }
});

test('an update with a height that no level has is read at the nearest one', () => {
  const bytes = motion.encodeUpdate({ ...STEP, ...HIGH });
  const heights = [0, 2 ** 31 - 1].map((up) => {
    new DataView(bytes.buffer).setInt32(21, up, true);
    return motion.decodeUpdate(bytes).up;
  });
  assert.deepEqual(heights, [LEVEL_UP - LEVEL_UP_SPAN, LEVEL_UP + LEVEL_UP_SPAN]);
});

test('only a way that rises or falls needs the longer frame of things', () => {
  const level = { ...CLIMBING, way: { north: 90, east: 0, since: 1_000, until: 5_000 } };
  assert.deepEqual(
    [HIGH, level, CLIMBING].map((place) => thingsFrame(place)[0]),
    [6, 6, 10],
  );
  const [seen] = decodeThings(thingsFrame(CLIMBING), 2_000).things;
  for (const atMs of [2_000, 3_500, 9_000])
    assert.deepEqual(placeAt(seen?.place ?? assert.fail(), atMs), placeAt(CLIMBING, atMs));
});

test('a saved place keeps its height and its rise, and a flat one has no rise', () => {
  assert.deepEqual(decodeWith(spot, encodeWith(spot, spot.parse(CLIMBING, 'at'))), CLIMBING);
  const { rise: _rise, ...way } = CLIMBING.way;
  assert.deepEqual(spot.parse({ ...HIGH, way: { ...way, rise: 0 } }, 'at'), { ...HIGH, way });
  assert.ok(!isSameSpot(CLIMBING, { ...HIGH, way }));
  assert.throws(() => spot.parse({ ...CLIMBING, up: 350 }, 'at'), /unknown field "rise"/);
  assert.throws(() => spot.parse({ ...HIGH, up: LEVEL_UP + LEVEL_UP_SPAN + 1 }, 'at'), InvalidInputError);
  assert.throws(() => spot.parse({ ...HIGH, way: { ...way, rise: 20_000 } }, 'at'), /a way of 800 metres/);
  const forged = encodeWith(spot, CLIMBING).fill(0, 9, 13);
  assert.throws(() => decodeWith(spot, forged), /a place of form 3/);
});

test('heights count again after a time limit has ended work without them', () => {
  const hang = (): void => {
    for (;;);
  };
  assert.equal(
    endsWithin(20, () => withoutHeights(hang)),
    false,
  );
  assert.deepEqual(spot.parse(HIGH, 'at'), HIGH);
});

test('without heights, a place of a level is refused with the sentences of earlier releases', () => {
  const bytes = encodeWith(spot, HIGH);
  withoutHeights(() => {
    assert.throws(() => spot.parse(HIGH, 'at'), { message: 'at.up must be an integer from -10000000 to 10000000' });
    assert.throws(() => decodeWith(spot, bytes), {
      message: 'a place is at most 10000000 cm above or below the ground',
    });
    assert.deepEqual(
      [straightMm(FLAT, HIGH), placeAt(HIGH, 0), thingsFrame(spotFrom(CLIMBING, 0, 0))[0]],
      [0, FLAT, 6],
    );
  });
  assert.deepEqual(decodeWith(spot, bytes), HIGH);
});

test('a walk on a level climbs at its speed, and ends at the same height whenever it is sent', async () => {
  const offset = fc.integer({ min: -2_000, max: 2_000 });
  const cases = fc.tuple(offset, offset, fc.integer({ min: 1, max: 20 }), fc.integer({ min: 0, max: 5_000 }));
  const climbs = fc.property(cases, ([east, above, speed, sentAtMs]) => {
    const to = { ...HIGH, lon: HIGH.lon + east, up: HIGH.up + above };
    const walk = straightWalk(HIGH, to, speed, 0);
    const end = placeAt(walk, Infinity);
    assert.equal(walk.way?.until ?? 0, Math.ceil(straightMm(HIGH, to) / speed));
    assert.ok(straightMm(end, to) <= 30 + (walk.way?.until ?? 0) / 100);
    assert.deepEqual(placeAt(restOfWay(walk, sentAtMs, 10), Infinity), end);
  });
  await fc.assert(climbs, { seed: 1 });
});

test('a walk keeps its height if only one end is on a level', () => {
  const aside = { lat: FLAT.lat + 900, lon: FLAT.lon };
  assert.deepEqual(placeAt(straightWalk(HIGH, aside, 5, 0), Infinity).up, HIGH.up);
  assert.deepEqual(straightWalk(aside, HIGH, 5, 0), straightWalk(aside, FLAT, 5, 0));
});

test('a screen fades a wrong height as it fades a wrong way', () => {
  const past = new ShownPast<number>(PAST_MS);
  const falling = { ...HIGH, north: 0, east: 0, rise: -500, atMs: 0 };
  past.note(1, spotOf(falling), spotOf({ ...falling, rise: 0, atMs: 100 }), 100);
  const [before, soon = 0, late] = [100, 100 + HOLD_MS + 120, 1_000].map(
    (atMs) => (past.shownAt(1, { atMs, metresPerSecond: 6 })?.up ?? 0) - HIGH.up,
  );
  assert.deepEqual([before, late], [-50, 0]);
  assert.ok(soon < -20 && soon > -30, `${soon}`);
});

test('commands, queries, turns and moves keep the heights of their places', () => {
  const near = [
    { player: 1, ...HIGH },
    { player: 2, ...FLAT },
    { player: 3, ...HIGH, up: LEVEL_UP - 1 },
  ];
  const past = { agoMs: 90, players: near, things: [{ table: 'bats', key: '1', ...HIGH }] };
  const asked = { player: 1, call: 'keep.shoot', args: new Uint8Array(0), at: HIGH };
  const command = { ...OF_A_SERVICE, ...asked, others: { near, located: near, past } };
  assert.deepEqual(decodeCommand(encodeCommand(command)), command);
  assert.deepEqual(decodeQuery(encodeQuery(asked)), asked);
  const looks = [HIGH.up, HIGH.up + 1].map((up) => ({
    at: 'bats.place',
    key: '1',
    near: [{ player: 1, ...HIGH, up }],
  }));
  assert.deepEqual(
    decodeWith(turn.args, encodeWith(turn.args, turnsOf(looks))).people,
    looks.flatMap((look) => look.near),
  );
  const move = { player: 1, place: HIGH, timeMs: 2, isOnMap: true, index: 3, untilMs: 4, isOwn: true };
  const moves = [{ move, isPending: true }];
  assert.deepEqual(decodeWith(savedMoves, encodeWith(savedMoves, moves)), moves);
  assert.deepEqual(savedMoves.parse(JSON.parse(JSON.stringify(moves)), 'moves'), moves);
});

test('messages between nodes keep the heights of their places', () => {
  const stay = { player: 1, epoch: 2 };
  const messages: readonly SpaceMessage[] = [
    { kind: 'enter', ...stay, place: HIGH, allowedMm: undefined, moves: 3, from: { ...HIGH, up: LEVEL_UP } },
    { kind: 'placed', ...stay, serial: 1, placedIn: 1, moves: 3, place: HIGH, map: '{}' },
    { kind: 'map-elsewhere', ...stay, to: 9, back: HIGH },
    { kind: 'tell-near', ...nearPushOf({ around: 1, movedTo: HIGH, metres: 3, by: [], push: 'keep.bang', value: {} }) },
  ];
  for (const message of messages) assert.deepEqual(decodeSpaceMessage(encodeSpaceMessage(message)), message);
});

test('a schema with a height has the form and the bytes of the flat one for every flat place', async () => {
  const flat = object({ lat: integer(-9e8, 9e8), lon: integer(-18e8, 18e8) });
  const schema = withHeight(flat);
  assert.deepEqual(formOf(schema), formOf(flat));
  const lat = fc.oneof(fc.integer({ min: -200, max: 200 }), fc.integer({ min: -9e8, max: 9e8 }));
  const keepsBytes = fc.property(lat, fc.integer({ min: -1e7, max: 1e7 }), (at, up) => {
    const place = { lat: at, lon: 0 };
    assert.deepEqual(encodeWith(schema, { ...place, up }), encodeWith(flat, place));
    assert.deepEqual(decodeWith(schema, encodeWith(flat, place)), place);
  });
  await fc.assert(keepsBytes, {
    seed: 1,
    examples: [
      [64, 0],
      [0, 0],
    ],
  });
});
