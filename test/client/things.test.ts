// The things that a player sees, over frames, gateways and releases: what a game reads in `position.things`, and hears.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { connect } from '../../src/client/index.ts';
import { type ThingChange, ThingsInSight } from '../../src/client/things.ts';
import { decodeThings, encodeThings, type NumberedThing, type ThingsShown } from '../../src/wire/space/things.ts';
import { waitUntil } from '../support/wait-until.ts';
import type { OfferedWorld } from './offered-world.ts';
import { TinyGateway } from './tiny-gateway.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const ENTERED = { region: 'eu', tickMs: 100, sightMetres: 200 };

/** As a gateway knows it: by a number, and the key of its row. */
function herb(number: number, key: number, row: object = { kind: 'herb' }): NumberedThing {
  return { number, thing: { of: 'woods.herbs', key: String(key), place: PARIS, row: JSON.stringify(row) } };
}

function all(...put: readonly NumberedThing[]): ThingsShown {
  return { isAll: true, put, gone: [] };
}

function seen(things: ThingsInSight, shown: ThingsShown): readonly ThingChange[] {
  return encodeThings(shown, 0).flatMap((frame) => things.saw(decodeThings(frame, 0)));
}

const told = (changes: readonly ThingChange[]): readonly string[] =>
  changes.map(({ kind, thing }) => `${kind} ${String(thing.key)} as ${thing.thing}`);

test('a thing comes, changes and goes, and a game hears of each once', () => {
  const things = new ThingsInSight();
  assert.deepEqual(told(seen(things, all(herb(70, 1), herb(71, 2)))), ['came 1 as 1', 'came 2 as 2']);
  assert.deepEqual(
    told(seen(things, { isAll: false, put: [herb(71, 2, { kind: 'herb', isRipe: true })], gone: [70] })),
    ['went 1 as 1', 'changed 2 as 2'],
  );
  assert.deepEqual(
    told(seen(things, { isAll: false, put: [herb(71, 2, { kind: 'herb', isRipe: true })], gone: [70] })),
    [],
    'nothing is new',
  );
  assert.deepEqual(
    [...things.at(0).values()].map(({ thing, row }) => [thing, row]),
    [[2, { kind: 'herb', isRipe: true }]],
  );
});

test('another gateway has other numbers, and a game goes on with those that it knows', () => {
  const things = new ThingsInSight();
  seen(things, all(herb(1, 11), herb(2, 12)));
  // What was 2 is 1 now, and 2 is another thing.
  assert.deepEqual(told(seen(things, all(herb(1, 12), herb(2, 13)))), ['went 11 as 1', 'came 13 as 3']);
  assert.deepEqual(told(seen(things, { isAll: false, put: [], gone: [1] })), ['went 12 as 2']);
  assert.deepEqual(
    [...things.at(0)].map(([number, { key }]) => [number, key]),
    [[3, 13]],
  );
});

test('near an edge two regions each have a thing of that key', () => {
  const things = new ThingsInSight();
  const twins = all({ ...herb(1, 7), region: 'eu' }, { ...herb(2, 7), region: 'asia' });
  assert.equal(seen(things, twins).length, 2);
  assert.deepEqual(told(seen(things, twins)), [], 'the next gateway shows the same two');
  assert.deepEqual(
    [...things.at(0).values()].map(({ region }) => region),
    ['eu', 'asia'],
  );
});

test('of many things the last frame shows all at once: nothing goes for a moment because its part is late', () => {
  const things = new ThingsInSight();
  const many = Array.from({ length: 300 }, (_, at) => herb(at + 1, at, { kind: 'herb', words: 'x'.repeat(50) }));
  seen(things, all(...many));
  const frames = encodeThings(all(...many.slice(10)), 0).map((frame) => decodeThings(frame, 0));
  assert.ok(frames.length > 2, 'it takes several frames');
  for (const frame of frames.slice(0, -1)) assert.deepEqual(things.saw(frame), []);
  assert.equal(things.at(0).size, 300);
  assert.deepEqual(
    frames.slice(-1).flatMap((frame) => told(things.saw(frame))),
    Array.from({ length: 10 }, (_, at) => `went ${at} as ${at + 1}`),
  );
});

test('a link that breaks between two parts leaves nothing half done', () => {
  const things = new ThingsInSight();
  const many = Array.from({ length: 300 }, (_, at) => herb(at + 1, at, { words: 'x'.repeat(50) }));
  const [first = assert.fail()] = encodeThings(all(...many), 0);
  things.saw(decodeThings(first, 0));
  assert.deepEqual(told(seen(things, all(herb(1, 500)))), ['came 500 as 1']);
  assert.equal(things.at(0).size, 1);
});

test('a creature goes on by itself until its way ends', () => {
  const things = new ThingsInSight();
  const wolf = {
    number: 1,
    thing: {
      of: 'wolves.wolves',
      key: '1',
      row: '{}',
      place: { ...PARIS, way: { north: 900, east: 0, since: 0, until: 2_000 } },
    },
  };
  seen(things, all(wolf));
  assert.deepEqual(
    [0, 1_000, 9_000].map((atMs) => (things.at(atMs).get(1)?.place.lat ?? 0) - PARIS.lat),
    [0, 900, 1_800],
  );
});

async function entered(gateway: TinyGateway) {
  gateway.answers.set('position.enter', { kind: 'done', value: ENTERED });
  const entrance = connect<OfferedWorld>('ws://127.0.0.1:7408', {
    WebSocket: gateway.Socket,
    unavailableMs: 50,
    deadlineMs: 500,
  });
  const me = await entrance.enter({ name: 'ann', password: 'correct horse' });
  await me.position.enter(PARIS).orThrow();
  return me;
}

const scenes = (gateway: TinyGateway): number => gateway.calls().filter((call) => call === 'position.scene').length;

test('a client asks for things once it is asked for them, and again on each link', async () => {
  const gateway = new TinyGateway();
  const me = await entered(gateway);
  assert.equal(scenes(gateway), 0, 'a game that draws no things is sent none');
  const heard: string[] = [];
  me.position.onThing((change) => heard.push(...told([change])));
  assert.equal(me.position.things.size, 0);
  await waitUntil('it has asked', () => scenes(gateway) === 1);
  gateway.show(encodeThings(all(herb(5, 1)), 0));
  await waitUntil('a herb came', () => heard.length === 1);
  gateway.leave();
  await waitUntil('it has asked the next gateway', () => scenes(gateway) === 2);
  assert.equal(me.position.things.size, 1, 'what was in sight stays so meanwhile');
  gateway.show(encodeThings(all(herb(1, 1), herb(2, 9)), 0));
  await waitUntil('another came', () => heard.length > 1);
  assert.deepEqual(heard, ['came 1 as 1', 'came 9 as 2']);
  me.session.close();
});

test('a player who has left the world sees nothing there, whatever was on its way to them', async () => {
  const gateway = new TinyGateway();
  const me = await entered(gateway);
  const heard: string[] = [];
  me.position.onThing((change) => heard.push(...told([change])));
  gateway.show(encodeThings(all(herb(5, 1)), 0));
  await waitUntil('a herb came', () => heard.length === 1);
  const left = me.position.leave();
  gateway.show(encodeThings({ isAll: false, put: [herb(6, 2)], gone: [] }, 0));
  await left;
  assert.deepEqual([me.position.things.size, heard], [0, ['came 1 as 1', 'went 1 as 1']]);
  await me.position.enter(PARIS).orThrow();
  gateway.show(encodeThings(all(herb(5, 1)), 0));
  await waitUntil('it is there again', () => me.position.things.size === 1);
  me.session.close();
});

test('the client asks a busy gateway for things again, but not one that has refused', async () => {
  const [busy, refusing] = [new TinyGateway(), new TinyGateway()];
  busy.answers.set('position.scene', { kind: 'unavailable', retryAfterMs: 60 });
  refusing.answers.set('position.scene', { kind: 'rejected', reason: 'not-logged-in' });
  const [ann, bob] = [await entered(busy), await entered(refusing)];
  assert.equal(bob.position.things.size, 0);
  await waitUntil('it has asked', () => scenes(refusing) === 1);
  assert.equal(ann.position.things.size, 0);
  await waitUntil('it has given up some calls and made another', () => scenes(busy) > 3);
  assert.equal(scenes(refusing), 1);
  assert.equal((await bob.position.enter(PARIS)).kind, 'done', 'all else goes on');
  for (const { session } of [ann, bob]) session.close();
});

test('no frame of things is longer than a link takes, however long keys are and however much is gone', () => {
  const put = Array.from({ length: 400 }, (_, at): NumberedThing => {
    return {
      number: at + 1,
      region: 'eu',
      thing: { of: 'signs.signs', key: JSON.stringify(`${at} ${'路'.repeat(1_000)}`), place: PARIS, row: '{}' },
    };
  });
  const gone = Array.from({ length: 20_000 }, (_, at) => 4_000_000_000 + at);
  const frames = encodeThings({ isAll: false, put, gone }, 0);
  assert.ok(frames.every(({ length }) => length < 65_536));
  const read = frames.map((frame) => decodeThings(frame, 0));
  assert.equal(read.flatMap(({ things }) => things).length, put.length);
  assert.deepEqual(
    read.flatMap((frame) => frame.gone),
    gone,
  );
  assert.deepEqual(
    read.map(({ isMore }) => isMore),
    read.map((_, at) => at < read.length - 1),
  );
});

test("a listener's error surfaces, and the game still hears of the frame's other things", async ({ mock }) => {
  const gateway = new TinyGateway();
  const me = await entered(gateway);
  const errors: unknown[] = [];
  mock.method(globalThis, 'queueMicrotask', (run: () => void) => {
    Promise.resolve()
      .then(run)
      .catch((cause: Error) => errors.push(cause.message));
  });
  me.position.onThing(({ thing }) => assert.fail(`herb ${String(thing.key)}`));
  gateway.show(encodeThings(all(herb(5, 1), herb(6, 2)), 0));
  await waitUntil('both have thrown', () => errors.length === 2);
  assert.deepEqual(errors, ['herb 1', 'herb 2']);
  me.session.close();
});

test('a frame is read in the middle of a larger buffer, and refused if it is cut anywhere', () => {
  const [frame = assert.fail()] = encodeThings(all(herb(5, 1), herb(6, 2)), 0);
  const inside = Uint8Array.of(9, ...frame, 9).subarray(1, -1);
  assert.deepEqual(decodeThings(inside, 0), decodeThings(frame, 0));
  // Without its rows, the frame says that both things have moved.
  const rowsAt = frame.indexOf('{'.charCodeAt(0));
  for (let length = 0; length < frame.length; length++)
    if (length !== rowsAt) assert.throws(() => decodeThings(inside.subarray(0, length), 0), InvalidInputError);
});

test('each thing gets its own place, however moved things and rows alternate', () => {
  const things = new ThingsInSight();
  seen(things, all(herb(1, 1), herb(2, 2), herb(3, 3), herb(4, 4)));
  const put = [1, 2, 3, 4].map((number) => {
    const { thing } = herb(number, number);
    return { number, isMoved: number % 2 === 1, thing: { ...thing, place: { lat: number, lon: 0 } } };
  });
  const changes = seen(things, { isAll: false, put, gone: [] });
  assert.deepEqual(
    changes.map(({ thing }) => `${String(thing.key)} at ${thing.place.lat}`),
    ['2 at 2', '4 at 4', '1 at 1', '3 at 3'],
  );
});
