import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import {
  type Checks,
  decode,
  decodeContext,
  encode,
  encodeContext,
  GCounter,
  LWWRegister,
  mapOf,
  ORMap,
  ORSet,
  type Shape,
  type UnfitReason,
} from '../../../src/protocols/crdt/index.ts';
import { ByteWriter } from '../../../src/base/bytes.ts';

const NOW_MS = 1_798_000_000_000;
const HOUR_MS = 3_600_000;
/** Version 1, a set, one replica in a delta: its id less one, one span, and one whole change. */
const HEAD = [1, 7, 3, 0, 0, 1];

function counterWith(change: number, count: number): Uint8Array {
  // A delta of replica 1, whose total stands under key 1, with its dot made no change ago.
  const bytes = new ByteWriter().raw(Uint8Array.of(1, 1, 3, 0, 0)).varint((change - 1) * 4 + 1);
  return bytes
    .raw(Uint8Array.of(2, 1, 1, 0))
    .varint(count * 2)
    .finish();
}

interface Refusal {
  readonly what: string;
  readonly type?: { readonly shape: Shape };
  readonly bytes: Uint8Array;
  readonly checks?: Checks;
  readonly reason: UnfitReason;
}

const friends = new ORSet<number>().add(9, 1);
const REFUSALS: readonly Refusal[] = [
  { what: 'no bytes at all', bytes: Uint8Array.of(), reason: 'malformed' },
  { what: 'a delta with a tail', bytes: Uint8Array.of(...encode(friends), 0), reason: 'malformed' },
  { what: 'a dot that was never seen', bytes: Uint8Array.of(...HEAD, 2, 5, 1, 1), reason: 'malformed' },
  { what: 'more keys than there are bytes', bytes: Uint8Array.of(...HEAD, 254, 255, 127), reason: 'malformed' },
  { what: 'a later format', bytes: Uint8Array.of(99, 7, 0, 0), reason: 'foreign-version' },
  { what: 'a delta of another type', bytes: encode(new GCounter().add(9)), reason: 'foreign-type' },
  { what: 'a delta that is too large', bytes: encode(friends), checks: { bytesMax: 4 }, reason: 'oversized' },
  { what: 'more replicas than there are bytes', bytes: Uint8Array.of(1, 7, 255, 127), reason: 'malformed' },
  {
    what: 'a replica that nobody knows',
    bytes: encode(friends),
    checks: { knows: (replica) => replica < 9 },
    reason: 'unknown-replica',
  },
  { what: 'a change near 2^53', type: GCounter, bytes: counterWith(2 ** 50, 1), reason: 'too-high' },
  { what: 'a count near 2^53', type: GCounter, bytes: counterWith(1, 2 ** 51), reason: 'too-high' },
  {
    what: 'a write by a clock that is hours ahead',
    type: LWWRegister,
    bytes: encode(new LWWRegister().set(1, 'late', NOW_MS + 3 * HOUR_MS)),
    checks: { nowMs: NOW_MS },
    reason: 'clock-ahead',
  },
];

for (const { what, type = ORSet, bytes, checks, reason } of REFUSALS) {
  test(`${what} is refused as ${reason}`, () => {
    const answer = decode(type, bytes, checks);
    assert.equal(answer.kind === 'rejected' && answer.reason, reason);
  });
}

test('the same bytes are taken when nothing is wrong with them', () => {
  assert.equal(decode(ORSet, encode(friends), { knows: (replica) => replica === 9 }).kind, 'done');
  assert.equal(decode(GCounter, counterWith(5, 12)).kind, 'done');
  const written = encode(new LWWRegister().set(1, 'in time', NOW_MS + 900));
  assert.equal(decode(LWWRegister, written, { nowMs: NOW_MS }).kind, 'done');
});

test('bytes that were altered or cut are read as a state that can be written, or refused', async () => {
  const roster = new ORMap(mapOf(LWWRegister));
  for (let player = 0; player < 4; player++)
    roster
      .at(player)
      .at('note')
      .set(1 + (player % 2), 'hi', NOW_MS);
  roster.remove(3, 2);
  const sound = encode(roster.state);
  const place = fc.integer({ min: 0, max: sound.length - 1 });
  const alteration = fc.tuple(place, fc.integer({ min: 0, max: 255 }), place);
  await fc.assert(
    fc.property(alteration, ([at, byte, cut]) => {
      const altered = sound.with(at, byte).slice(0, cut % 3 === 0 ? cut : sound.length);
      const read = decode(mapOf(mapOf(LWWRegister)), altered);
      if (read.kind === 'done') assert.ok(encode(read.value).length > 0);
    }),
    { numRuns: 1_000, seed: 1 },
  );
});

test('equal states have equal bytes, whatever came first', () => {
  const [one, two] = [new ORSet(), new ORSet()];
  const deltas = [one.add(1, 'b'), one.add(1, 7), two.add(2, 'a'), two.add(2, 3)];
  for (const delta of deltas) one.state.join(delta);
  for (const delta of deltas.toReversed()) two.state.join(delta);
  assert.deepEqual([...encode(one.state)], [...encode(two.state)]);
});

test('a context travels alone, and says whether a copy lacks something', () => {
  const [one, two] = [new ORSet(), new ORSet()];
  two.state.join(one.add(1, 'Ada'));
  const reported = decodeContext(encodeContext(two.state.context));
  assert.ok(reported.kind === 'done' && reported.value.covers(one.state.context));
  one.remove(1, 'Ada');
  assert.ok(!reported.value.covers(one.state.context));
  two.state.join(one.state.since(reported.value));
  assert.deepEqual(two.members(), []);
});

test('what a new copy is told at last of a large state is little for each key', () => {
  const [one, two] = [new ORSet<number>(), new ORSet<number>()];
  one.state.begin();
  for (let member = 0; member < 20_000; member++) one.add(1, (member * 7) % 10_000);
  one.state.commit();
  for (const member of one.members().slice(0, 100)) one.remove(2, member);
  const pieces = [...one.state.piecesSince(two.state.context, 1_000)].map(encode);
  assert.ok((pieces.at(-1)?.length ?? 0) < 1.1 * one.size);
  for (const piece of pieces) {
    const read = decode(ORSet, piece);
    if (read.kind === 'done') two.state.join(read.value);
  }
  assert.deepEqual([...encode(two.state)], [...encode(one.state)]);
});
