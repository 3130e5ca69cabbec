// Mutates the messages between nodes that no game of `peers.ts` sends, and the batches that etcd stores.
//
// A value that a decoder takes must survive its encoder, because nodes store it and pass it on.
import assert from 'node:assert/strict';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import { CorruptionError } from '../../../src/base/errors.ts';
import { LEVEL_UP } from '../../../src/base/height.ts';
import { encodeMarker } from '../../../src/base/moment.ts';
import type { Random } from '../../../src/base/random.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { decodeWord, encodeWord, type ExternalLogMessage } from '../../../src/runtime/external-log-reader.ts';
import { decodeBatch, encodeBatch } from '../../../src/runtime/external-log.ts';
import { DEPART, LOCATE_PLAYERS, travellerSchema } from '../../../src/wire/accounts/travel.ts';
import { decodeCommand, encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { publishFrame, readPublishFrame } from '../../../src/wire/peers/frame-publish.ts';
import { decodePeerMessage, encodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { realmCounts, seatReply, seatRequest } from '../../../src/wire/peers/seat-requests.ts';
import { decodeWith, encodeWith, type Schema } from '../../../src/wire/schema.ts';
import { foundPush, nearPushOf } from '../../../src/wire/space/nearby.ts';
import { decodeSpaceMessage, encodeSpaceMessage } from '../../../src/wire/space/space.ts';
import { otherPlayers, seenPast, turnsOf, wideTurn } from '../../../src/wire/space/turns.ts';
import { spot } from '../../../src/wire/spot.ts';
import { anyOf } from '../../support/odd-values.ts';
import { ByteSample, damaged } from '../byte-sample.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const PLACE = { lat: 485_000_000, lon: 115_000_000 };
const HIGH = { ...PLACE, up: LEVEL_UP + 350 };
const PEOPLE = [PLACE, PLACE, HIGH].map((place, at) => ({ player: at + 1, ...place }));
const NEAR = nearPushOf({ around: PLACE, metres: 30, by: [1], push: 'camp.shout', value: { text: 'hi' } });
const ENTRIES = [encodeMarker(1_700_000_000), Uint8Array.of(1, 2, 3), new Uint8Array(), encodeMarker(7)].map(
  (data, at): Entry => ({ index: 8 + at, term: 2, timeMs: 1_000, kind: at === 1 ? 'command' : 'noop', data }),
);
const BATCH = encodeBatch(ENTRIES);
const MARK = { index: 9, term: 2, timeMs: 1_000, moment: 7, digest: 5 };
const WORDS: readonly ExternalLogMessage[] = [
  { kind: 'save', index: 9 },
  { kind: 'stands', applied: 9, saved: 4 },
  { kind: 'state', mark: MARK, from: 0, bytes: 3, part: Uint8Array.of(1, 2, 3) },
  { kind: 'appended', head: { epoch: 2, leader: 1, last: 11 }, batch: BATCH },
];

const READERS = [
  ...WORDS.map((word) => readerOf(word, encodeWord, decodeWord)),
  readerOf({ kind: 'rule-memory', bytes: 53e6, asks: true }, encodePeerMessage, decodePeerMessage),
  readerOf({ kind: 'short-of-memory', isFull: true }, encodePeerMessage, decodePeerMessage),
  readerOf(
    { kind: 'time-bills', bills: [{ log: 2, work: 4e9, ms: 12, hops: 1 }] },
    encodePeerMessage,
    decodePeerMessage,
  ),
  readerOf({ kind: 'full-shard', log: 7 }, encodePeerMessage, decodePeerMessage),
  readerOf({ kind: 'pose', player: 1, epoch: 2, row: '{"aim":90}' }, encodeSpaceMessage, decodeSpaceMessage),
  readerOf({ kind: 'tell-near', ...NEAR }, encodeSpaceMessage, decodeSpaceMessage),
  readerWith(foundPush, { push: NEAR.push, value: NEAR.value, by: NEAR.by, players: [1, 2] }),
  readerWith(seatRequest, { kind: 'take', players: [1, 2] }),
  readerWith(seatReply, { keeper: 1, sinceMs: 1_000, place: 0, players: 2, waiting: 0 }),
  readerWith(realmCounts, [{ name: 'asia', keeper: 1, players: 2, waiting: 0 }]),
  readerWith(DEPART.shape.args, { shard: 7, obstacle: 'realm-full' }),
  readerWith(travellerSchema, { player: 1, from: 'eu', to: 'asia' }),
  readerWith(LOCATE_PLAYERS.shape.args, [1, 2]),
  readerWith(wideTurn.args, turnsOf([{ at: 'wolves.place', key: '1', near: PEOPLE, located: PEOPLE }])),
  readerWith(otherPlayers, { near: PEOPLE, located: PEOPLE }),
  readerWith(seenPast, { agoMs: 90, players: PEOPLE, things: [{ table: 'wolves', key: '1', ...PLACE }] }),
  readerWith(seenPast, { agoMs: 90, players: [], things: [{ table: 'wolves', key: '1', ...HIGH }] }),
  readerWith(spot, { ...HIGH, way: { north: 9, east: 0, since: 0, until: 900, rise: 40 } }),
  readerOf({ ...OF_A_SERVICE, call: 'keep.open', args: Uint8Array.of(1), at: HIGH }, encodeCommand, decodeCommand),
  readerOf({ kind: 'map-elsewhere', player: 1, epoch: 2, to: 9, back: HIGH }, encodeSpaceMessage, decodeSpaceMessage),
  readerOf({ kind: 'walked-out', player: 1, epoch: 2, back: HIGH }, encodeSpaceMessage, decodeSpaceMessage),
];
const fence = new ByteSample(publishFrame('need', 300, Uint8Array.of(1, 2)), readPublishFrame);
const batch = new ByteSample(BATCH, decodeBatch);

export const draw: Draw = (random) => () =>
  anyOf(random, random.chance(1, 4) ? [readFence, readBatch, readBatch] : READERS)(random);

function readerOf<Value>(
  valid: NoInfer<Value>,
  encode: (value: Value) => Uint8Array,
  decode: (bytes: Uint8Array) => Value,
): (random: Random) => Verdict {
  const sample = new ByteSample(encode(valid), decode);
  return (random) =>
    judge(
      () => decode(sample.mutated(random)),
      (value) => assert.deepEqual(decode(encode(value)), value),
    );
}

function readerWith<Value>(schema: Schema<Value>, valid: NoInfer<Value>): (random: Random) => Verdict {
  return readerOf<Value>(
    valid,
    (value) => encodeWith(schema, value),
    (bytes) => decodeWith(schema, bytes),
  );
}

function readFence(random: Random): Verdict {
  const frame = readPublishFrame(fence.mutated(random));
  if (frame === undefined) return 'refused';
  assert.deepEqual(readPublishFrame(publishFrame(frame.kind, frame.number, frame.message)), frame);
  return 'taken';
}

/** Damage must show. With a repaired checksum, the entries must have no gap. */
function readBatch(random: Random): Verdict {
  const isForged = random.chance(3, 4);
  const body = batch.mutated(random).subarray(0, -4);
  const bytes = isForged ? new ByteWriter().raw(body).u32(crc32c(body)).finish() : damaged(BATCH, random);
  const check = (entries: readonly Entry[]): void => {
    if (!isForged) assert.deepEqual(entries, ENTRIES);
    assert.ok(entries.every(({ index }, at) => at === 0 || index === (entries[at - 1]?.index ?? 0) + 1));
  };
  return judge(() => decodeBatch(bytes), check, [CorruptionError]);
}
