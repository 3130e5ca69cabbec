// Updates of a feature that this program has no code for: while nodes are upgraded, or after it was taken out.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteWriter } from '../../src/base/bytes.ts';
import { done, InvalidInputError } from '../../src/base/errors.ts';
import { encode } from '../../src/protocols/crdt/codec.ts';
import { mapOf, type ORMap } from '../../src/protocols/crdt/or-map.ts';
import { LWWRegister } from '../../src/protocols/crdt/registers.ts';
import { State } from '../../src/protocols/crdt/state.ts';
import { shape } from '../../src/wire/calls/call-shape.ts';
import { decodeReply, encodeCommand, encodeQuery } from '../../src/wire/calls/command.ts';
import { decodeWith, encodeWith, integer, nothing } from '../../src/wire/schema.ts';
import { type ConvergentFeature, convergentFeature, update } from '../../src/world/convergent/feature.ts';
import { encodeUpdate } from '../../src/world/convergent/records.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import { query } from '../../src/world/core/feature.ts';

type Moods = ORMap<LWWRegister>;
const NOWHERE = { number: 0, name: 'store', otherRegions: [], homeOf: () => undefined };
const mood = integer(0, 1_000_000);
const moods: ConvergentFeature<Moods> = convergentFeature({
  name: 'moods',
  promise: 'convergent',
  version: 1,
  type: mapOf(LWWRegister),
  commands: {
    set: update('player', shape(mood, nothing, []), (all: Moods, value, { player, replica, nowMs }) => {
      all.at(player).set(replica, value, nowMs);
      return done(null);
    }),
  },
  queries: {
    mine: query('player', shape(nothing, mood, []), (all: Moods, _none, { player }) =>
      done(Number(all.at(player).value ?? 0)),
    ),
  },
});

function copyWith(features: readonly ConvergentFeature[]): ConvergentStates {
  return new ConvergentStates({ features, here: NOWHERE, failed: ({ cause }) => assert.fail(String(cause)) });
}

/** Three players, who change their moods so often at a copy that knows the feature. */
function* changes(count: number): Generator<Uint8Array> {
  const copy = copyWith([moods as ConvergentFeature]);
  copy.did({ kind: 'life', replica: 7 });
  for (let number = 1; number <= count; number++) {
    const player = 1 + (number % 3);
    const head = { session: player, sessionExpiresAtMs: 1e12, number, answeredBelow: number, player };
    const command = encodeCommand({ ...head, call: 'moods.set', args: encodeWith(mood, number) });
    yield* copy.decide(command, { index: number, timeMs: 1_000 + number }).changed?.updates ?? [];
  }
}

function moodAt(copy: ConvergentStates, player: number): number {
  const reply = decodeReply(
    copy.query(encodeQuery({ player, call: 'moods.mine', args: encodeWith(nothing, null) }), 1, 9_000),
  );
  return reply.kind === 'done' ? decodeWith(mood, reply.value) : assert.fail(reply.reason);
}

test('a feature that changes again and again takes no more room at a copy that does not know it', () => {
  const copy = copyWith([]);
  const sizes: number[] = [];
  const updates = [...changes(3_000)];
  for (const [place, each] of updates.entries()) {
    assert.equal(copy.take(each, 5_000), true);
    if (place === 29 || place === 2_999) sizes.push(copy.snapshot().length);
  }
  const [few = 0, many = 0] = sizes;
  assert.ok(many < few + 20, `${few} bytes after 30 updates, ${many} after 3,000`);
  assert.equal(copy.take(updates.at(-1) ?? assert.fail(), 5_000), false, 'what is known is no news');

  const awake = copyWith([moods as ConvergentFeature]);
  awake.restore(copy.snapshot());
  assert.deepEqual(
    [1, 2, 3].map((player) => moodAt(awake, player)),
    [3_000, 2_998, 2_999],
  );
});

test('updates of a type that only a later release knows are kept as they came, and refused once they fill their room', () => {
  const copy = copyWith([]);
  const [version = 0] = encode(new State(LWWRegister.shape));
  const ofLater = (bytes: number): Uint8Array => {
    return encodeUpdate({
      feature: 'dreams',
      delta: new ByteWriter().u8(version).u8(99).raw(new Uint8Array(bytes)).finish(),
    });
  };
  assert.equal(copy.take(ofLater(8), 5_000), true);
  const kept = copy.snapshot();
  assert.throws(() => copy.take(ofLater(64 * 1024 * 1024), 5_000), InvalidInputError);
  assert.deepEqual(copy.snapshot(), kept);
  const again = copyWith([]);
  again.restore(kept);
  assert.deepEqual(again.snapshot(), kept);
});

test('a feature that goes and returns in a running copy has all that others changed meanwhile', () => {
  const updates = [...changes(90)];
  const copy = copyWith([moods as ConvergentFeature]);
  for (const each of updates.slice(0, 30)) copy.take(each, 5_000);
  copy.become([]);
  assert.equal(
    decodeReply(copy.query(encodeQuery({ player: 1, call: 'moods.mine', args: encodeWith(nothing, null) }), 1, 9_000))
      .kind,
    'rejected',
  );
  for (const each of updates.slice(30)) copy.take(each, 5_000);
  copy.become([moods as ConvergentFeature]);
  assert.deepEqual(
    [1, 2, 3].map((player) => moodAt(copy, player)),
    [90, 88, 89],
  );
  const level = copyWith([moods as ConvergentFeature]);
  for (const each of updates) level.take(each, 5_000);
  assert.deepEqual(copy.seen(), level.seen());
});

test('a copy that has no code of a feature says what it lacks of it, and is sent it', () => {
  const knowing = copyWith([moods as ConvergentFeature]);
  const updates = [...changes(30)];
  for (const each of updates) knowing.take(each, 5_000);
  const other = copyWith([]);
  other.take(updates[0] ?? assert.fail(), 5_000);
  for (const lacking of [other, copyWith([])]) {
    assert.equal(knowing.isAllIn(lacking.seenLike(knowing.seen())), false);
    for (const each of knowing.since(lacking.seenLike(knowing.seen()))) lacking.take(each, 5_000);
    assert.equal(knowing.isAllIn(lacking.seenLike(knowing.seen())), true);
    const third = copyWith([]);
    for (const each of lacking.since(third.seenLike(lacking.seen()))) third.take(each, 5_000);
    third.become([moods as ConvergentFeature]);
    assert.equal(moodAt(third, 1), 30, 'those without the code hand it on');
  }
});

test('a feature whose name had another type before begins empty, and what was there sleeps on', () => {
  const updates = [...changes(30)];
  const other = convergentFeature({
    ...moods,
    type: LWWRegister,
    commands: {},
    queries: {},
  } as never) as ConvergentFeature;
  const [gone, changed] = [1, 2].map(() => copyWith([moods as ConvergentFeature])) as [
    ConvergentStates,
    ConvergentStates,
  ];
  for (const each of updates) for (const copy of [gone, changed]) copy.take(each, 5_000);
  const [restarted, replayed] = [copyWith([other]), copyWith([other])];
  restarted.restore(changed.snapshot());
  for (const each of updates) replayed.take(each);
  gone.become([]);
  for (const copy of [gone, changed]) copy.become([other]);
  for (const copy of [gone, changed, restarted, replayed]) {
    const saved = copyWith([other]);
    saved.restore(copy.snapshot());
    for (const each of [copy, saved]) {
      each.become([moods as ConvergentFeature]);
      assert.equal(moodAt(each, 1), 30);
    }
  }
});
