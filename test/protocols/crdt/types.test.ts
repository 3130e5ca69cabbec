// The face `bluemarble/crdt`, as a game meets it: two regions change the same thing at once.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  BoundedCounter,
  decode,
  encode,
  EWFlag,
  GCounter,
  GMap,
  gmapOf,
  InvalidInputError,
  LWWRegister,
  mapOf,
  MaxRegister,
  MinRegister,
  MVRegister,
  ORMap,
  ORSet,
  PNCounter,
  type State,
  Struct,
  structOf,
} from 'bluemarble/crdt';

const [EU, ASIA] = [1, 2];
const HOUR_MS = 3_600_000;

function exchange(a: { readonly state: State }, b: { readonly state: State }): void {
  a.state.join(b.state);
  b.state.join(a.state);
}

test('who joins a guild again stays in it though another region removes him at that moment', () => {
  const [eu, asia] = [new ORSet<string>(), new ORSet<string>()];
  eu.add(EU, 'Ada');
  exchange(eu, asia);
  eu.remove(EU, 'Ada');
  asia.add(ASIA, 'Ada');
  exchange(eu, asia);
  assert.deepEqual([eu.members(), asia.members()], [['Ada'], ['Ada']]);
});

test('a set does not grow with what was in it once', () => {
  const set = new ORSet<number>();
  for (let i = 0; i < 1_000; i++) {
    set.add(EU, i);
    set.remove(ASIA, i);
  }
  assert.equal(set.size, 0);
  assert.deepEqual(
    set.state.context.rows.map(({ spans }) => spans.length),
    [2, 2],
  );
});

test('the last places of a guild are not given away twice', () => {
  const [eu, asia] = [new BoundedCounter(), new BoundedCounter()];
  asia.state.join(eu.add(EU, 3));
  assert.equal(asia.take(ASIA).kind, 'rejected');
  const given = eu.give(EU, ASIA, 2);
  assert.equal(eu.take(EU, 2).kind, 'rejected');
  if (given.kind === 'done') asia.state.join(given.value);
  assert.deepEqual([eu.take(EU).kind, asia.take(ASIA, 2).kind, asia.take(ASIA).kind], ['done', 'done', 'rejected']);
  exchange(eu, asia);
  assert.deepEqual([eu.value, asia.value], [0, 0]);
});

test('a write comes after the one that it replaces, even by a clock that is an hour behind', () => {
  const [eu, asia] = [new LWWRegister<string>(), new LWWRegister<string>()];
  asia.state.join(eu.set(EU, 'old', 2 * HOUR_MS));
  asia.set(ASIA, 'new', HOUR_MS);
  exchange(eu, asia);
  assert.deepEqual([eu.value, asia.value], ['new', 'new']);
});

test('of two writes at the same moment that of the higher replica wins', () => {
  const [eu, asia] = [new LWWRegister<string>(), new LWWRegister<string>()];
  asia.set(ASIA, 'asia', HOUR_MS);
  eu.set(EU, 'eu', HOUR_MS);
  exchange(eu, asia);
  assert.deepEqual([eu.value, asia.value], ['asia', 'asia']);
});

test('concurrent writes are kept until one has seen them', () => {
  const [eu, asia] = [new MVRegister<string>(), new MVRegister<string>()];
  eu.set(EU, 'red');
  asia.set(ASIA, 'blue');
  exchange(eu, asia);
  assert.deepEqual(eu.values, ['red', 'blue']);
  eu.set(EU, 'green');
  exchange(eu, asia);
  assert.deepEqual(asia.values, ['green']);
});

test('a flag that one region enables and another disables is on', () => {
  const [eu, asia] = [new EWFlag(), new EWFlag()];
  asia.state.join(eu.enable(EU));
  asia.disable(ASIA);
  eu.enable(EU);
  exchange(eu, asia);
  assert.ok(eu.isOn && asia.isOn);
});

test('a change under a key brings back that key, and only what was changed', () => {
  const [eu, asia] = [new ORMap(mapOf(MVRegister)), new ORMap(mapOf(MVRegister))];
  eu.at('Ada').at('rank').set(EU, 'chief');
  eu.at('Ada').at('note').set(EU, 'founder');
  exchange(eu, asia);
  eu.remove(EU, 'Ada');
  asia.at('Ada').at('note').set(ASIA, 'back soon');
  exchange(eu, asia);
  assert.deepEqual(eu.at('Ada').keys(), ['note']);
  assert.deepEqual(eu.at('Ada').at('note').values, ['back soon']);
});

test('counters, sets and maps lie under keys that nobody removes', () => {
  const [places, friends] = [new GMap(BoundedCounter), new GMap(mapOf(ORSet))];
  places.at('wolves').add(EU, 2);
  assert.equal(places.at('wolves').take(EU).kind, 'done');
  assert.equal(places.at('bears').take(EU).kind, 'rejected');
  friends.at('Ada').at('close').add(EU, 'Zoë');
  friends.at('Ada').remove(EU, 'close');
  assert.deepEqual([places.at('wolves').value, places.keys(), friends.at('Ada').size], [1, ['wolves'], 0]);
});

test('the highest and the lowest number stay, whoever wrote them last', () => {
  const [eu, asia] = [new GMap(MinRegister), new GMap(MinRegister)];
  eu.at('first blood').set(EU, 2 * HOUR_MS);
  asia.at('first blood').set(ASIA, HOUR_MS);
  exchange(eu, asia);
  assert.ok(eu.at('first blood').set(EU, 3 * HOUR_MS).isEmpty);
  assert.deepEqual([eu.at('first blood').value, asia.at('first blood').value], [HOUR_MS, HOUR_MS]);
  const best = new MaxRegister();
  for (const score of [5, 9, 7]) best.set(EU, score);
  assert.equal(best.value, 9);
});

test('a program keeps the fields that it does not know, and passes them on', () => {
  const older = structOf({ note: LWWRegister });
  const newer = structOf({ note: LWWRegister, friends: mapOf(ORSet), kills: GCounter });
  const [eu, asia, back] = [new Struct(newer), new Struct(older), new Struct(newer)];
  eu.at('friends').at('close').add(EU, 'Zoë');
  eu.at('kills').add(EU, 3);
  for (const [from, to] of [
    [eu, asia],
    [asia, back],
  ] as const) {
    const read = decode(from.state, encode(from.state));
    if (read.kind === 'done') to.state.join(read.value);
  }
  assert.deepEqual([back.at('kills').value, back.at('friends').at('close').members()], [3, ['Zoë']]);
});

test('a call that fails half way leaves nothing behind', () => {
  const kills = new GMap(GCounter);
  kills.at('Ada').add(EU);
  kills.state.begin();
  kills.at('Ada').add(EU, 5);
  kills.at('Zoë').add(EU);
  assert.throws(() => kills.at('Ada').add(EU, -1), InvalidInputError);
  kills.state.rollback();
  assert.deepEqual([kills.keys(), kills.at('Ada').value, kills.state.context.last(EU)], [['Ada'], 1, 2]);
  kills.state.begin();
  assert.ok(kills.state.commit().isEmpty);
});

test("what can't be is refused, and changes nothing", () => {
  const [kills, score, set] = [new GCounter(), new PNCounter(), new ORSet()];
  kills.add(EU, 5);
  const wrong: readonly (() => unknown)[] = [
    () => kills.add(EU, -1),
    () => kills.add(EU, 2 ** 52),
    () => kills.add(0),
    () => score.add(EU, 0.5),
    () => set.add(EU, -1),
    () => set.add(EU, 'half a \ud83d'),
    () => new LWWRegister().set(EU, 1, Number.NaN),
    () => kills.state.join(score.add(EU, 1)),
    () => kills.state.commit(),
    // @ts-expect-error A removal would forget what was counted, or bring it back.
    () => new ORMap(GCounter),
    // @ts-expect-error As above.
    () => mapOf(gmapOf(ORSet)),
    // @ts-expect-error As above.
    () => mapOf(structOf({ kills: GCounter })),
  ];
  for (const each of wrong) assert.throws(each, InvalidInputError);
  assert.deepEqual([kills.value, score.value, set.size], [5, 1, 0]);
});

const COUNT_MAX = 2 ** 43 - 1;

test('a counter of thousands of replicas has an exact sum, though a partial sum is beyond 2^53', () => {
  const counter = new PNCounter();
  for (let replica = 1; replica <= 1_100; replica++) counter.state.join(new PNCounter().add(replica, COUNT_MAX));
  for (let replica = 2_001; replica <= 3_100; replica++) counter.add(replica, 1 - COUNT_MAX);
  assert.equal(counter.value, 1_100);
  const read = decode(PNCounter, encode(counter.state));
  assert.equal(read.kind === 'done' && PNCounter.at(read.value).value, 1_100);
});

test('a counter refuses an amount that would make its sum inexact', () => {
  const counter = new GCounter();
  for (let replica = 1; replica <= 1_024; replica++) counter.add(replica, COUNT_MAX);
  counter.add(1_025, 1_023);
  assert.throws(() => counter.add(1_026, 1), InvalidInputError);
  assert.equal(counter.value, Number.MAX_SAFE_INTEGER);
});
