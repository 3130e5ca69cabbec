// What a gateway does for players who watch queries: whom it asks for, what it sends, and its limits.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, takes, world } from 'bluemarble';
import { patched } from '../../../src/wire/clients/differences.ts';
import type { WatchedFrame } from '../../../src/wire/clients/live-queries.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type Json, type TestLink, TinyWorld } from '../../support/tiny-world.ts';

/** Looks are 100 ms apart. */
const SEEN_MS = 250;

function notesWorld(): { readonly tiny: TinyWorld; readonly runs: string[] } {
  const runs: string[] = [];
  const ran = <Value>(name: string, value: Value): Value => {
    runs.push(name);
    return value;
  };
  const notes = feature('linearizable', {
    pages: table({ page: t.id, writer: t.player.index, text: t.text(2_000) }),
    other: table({ name: t.text(9).key }),
  })
    .commands({
      write: takes(
        { text: t.text(2_000) },
        ({ pages, player }, { text }) => pages.insert({ writer: player, text }).page,
      ),
      edit: takes(
        { page: t.int, text: t.text(2_000) },
        ({ pages }, { page, text }) => void pages.update(page, { text }),
      ),
    })
    .queries({
      all: ({ pages }) => ran('all', pages.all()),
      mine: ({ pages, player }) => ran('mine', pages.by('writer', player)),
      texts: call({ returns: t.list(t.object({ text: t.text(2_000) }), 99) }, ({ pages }) => pages.all()),
      quotes: () => '"'.repeat(31_000),
      old: ({ pages, now }) => ran('old', now > 0 ? pages.all().length : 0),
    });
  return { tiny: new TinyWorld(undefined, world({ notes }) as readonly Feature[]), runs };
}

function watched(link: TestLink): readonly WatchedFrame[] {
  return link.frames.filter(({ push }) => push === 'watched').map(({ value }) => value as WatchedFrame);
}

/** The result as a client has it. */
function resultOf(link: TestLink): unknown {
  return watched(link).reduce<unknown>(
    (before, { value, gone = [], put = [] }) => value ?? patched(before as readonly unknown[], { gone, put }),
    [],
  );
}

async function watch(link: TestLink, name: string, more: Json = {}): Promise<Json> {
  return link.call('watch', { as: 1, call: name, args: null, ...more });
}

async function players(
  tiny: TinyWorld,
  count: number,
): Promise<readonly { readonly link: TestLink; write(text: string): Promise<Json> }[]> {
  const names = Array.from({ length: count }, (_, place) => `player${place}`);
  const entered = [];
  for (const name of names) {
    const { link, session } = await tiny.loggedIn(name);
    let number = 0;
    entered.push({ link, write: (text: string) => link.call('notes.write', { text }, `${session}.${++number}`) });
  }
  return entered;
}

test('a link has a share of the watches, and others keep theirs', async () => {
  const { tiny } = notesWorld();
  const [{ link: greedy }, { link: other }] = [await tiny.loggedIn('ann'), await tiny.loggedIn('bob')];
  for (let as = 1; as <= 64; as++) assert.equal((await watch(greedy, 'notes.all', { as }))['kind'], 'done');
  assert.equal((await watch(greedy, 'notes.all', { as: 65 }))['reason'], 'too-many-watches');
  assert.equal((await watch(other, 'notes.all'))['kind'], 'done');
});

test('all who watch the same are served by one run of the query, and by differences in one text', async () => {
  const { tiny, runs } = notesWorld();
  const all = await players(tiny, 20);
  const [ann] = all;
  for (let page = 0; page < 50; page++) await ann?.write(`page ${page}`);
  for (const { link } of all) assert.equal((await watch(link, 'notes.all'))['kind'], 'done');
  await tiny.clock.live(SEEN_MS);
  assert.deepEqual(runs, ['all']);
  await ann?.write('another');
  await tiny.clock.live(SEEN_MS);
  assert.deepEqual(runs, ['all', 'all']);
  for (const { link } of all) {
    const [first, second, ...more] = watched(link);
    assert.equal((first?.value as unknown[]).length, 50);
    assert.deepEqual([second?.gone, second?.put?.map(([place]) => place), more], [[], [50], []]);
    assert.equal((resultOf(link) as unknown[]).length, 51);
  }
});

test('nothing is run and nothing sent while nothing changes, nor after a player stops or leaves', async () => {
  const { tiny, runs } = notesWorld();
  const [ann, bob, eve] = await players(tiny, 3);
  assert.ok(ann && bob && eve);
  for (const { link } of [ann, bob, eve]) await watch(link, 'notes.all');
  await tiny.clock.live(5_000);
  assert.deepEqual(runs, ['all']);
  assert.equal((await bob.link.call('unwatch', { as: 1 }))['kind'], 'done');
  eve.link.close(1000, '');
  await ann.write('one');
  await tiny.clock.live(SEEN_MS);
  assert.deepEqual(
    [ann, bob, eve].map(({ link }) => watched(link).length),
    [2, 1, 1],
  );
  ann.link.close(1000, '');
  await bob.write('two');
  await tiny.clock.live(SEEN_MS);
  assert.deepEqual(runs, ['all', 'all'], 'nobody watches any more');
});

test('a query that looks at who asks is run for each, and one that looks at the time once a second', async () => {
  const { tiny, runs } = notesWorld();
  const [ann, bob] = await players(tiny, 2);
  assert.ok(ann && bob);
  await Promise.all([ann, bob].map(({ link }) => watch(link, 'notes.mine')));
  await ann.write('hers');
  await tiny.clock.live(SEEN_MS);
  assert.deepEqual([resultOf(ann.link), resultOf(bob.link)], [[{ page: 1, writer: 1, text: 'hers' }], []]);
  await watch(bob.link, 'notes.old', { as: 2 });
  runs.length = 0;
  await tiny.clock.live(5_000);
  assert.ok(runs.length >= 4 && runs.length <= 5, String(runs));
});

test('a player who leaves 16 KiB unread misses states, and then gets the latest', async () => {
  const { tiny } = notesWorld();
  const [ann, bob] = await players(tiny, 2);
  assert.ok(ann && bob);
  await watch(bob.link, 'notes.all');
  bob.link.queued = 17 * 1024;
  for (const text of ['one', 'two', 'three']) {
    await ann.write(text);
    await tiny.clock.live(SEEN_MS);
  }
  assert.equal(watched(bob.link).length, 1);
  bob.link.queued = 0;
  await tiny.clock.live(SEEN_MS);
  const [, second, ...more] = watched(bob.link);
  assert.equal((second?.value as unknown[]).length, 3);
  await ann.write('four');
  await tiny.clock.live(SEEN_MS);
  assert.equal(more.length, 0);
  assert.equal((resultOf(bob.link) as unknown[]).length, 4);
});

test('a client that has the result from another gateway is not sent it again', async () => {
  const { tiny } = notesWorld();
  const [ann, bob] = await players(tiny, 2);
  assert.ok(ann && bob);
  await ann.write('one');
  await watch(ann.link, 'notes.all');
  await tiny.clock.live(SEEN_MS);
  const state = watched(ann.link)[0]?.state;
  await watch(bob.link, 'notes.all', { as: 7, state });
  const [frame] = watched(bob.link);
  assert.deepEqual(Object.keys(frame ?? {}), ['as', 'watch', 'state']);
  assert.deepEqual([frame?.as, frame?.state], [7, state]);
});

test("what can't be watched is refused with a reason, and nobody else notices", async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  const reasonOf = async (name: string, more?: Json): Promise<unknown> => (await watch(ann.link, name, more))['reason'];
  assert.equal((await tiny.link().call('watch', { as: 1, call: 'notes.all' }))['reason'], 'not-logged-in');
  assert.equal(await reasonOf('notes.none'), 'unknown-call');
  assert.equal(await reasonOf('notes.$run'), 'not-allowed');
  assert.equal(await reasonOf('notes.write', { args: { text: 'x' } }), 'not-watchable');
  assert.equal(await reasonOf('trade.offers'), 'not-watchable');
  assert.equal(await reasonOf('notes.all', { args: { page: 1 } }), 'bad-arguments');
  assert.equal(await reasonOf('notes.all', { as: 'one' }), 'bad-arguments');
  assert.equal((await watch(ann.link, 'notes.all'))['kind'], 'done');
  assert.equal((await watch(ann.link, 'notes.all'))['kind'], 'done', 'a repeat begins anew');
  assert.equal(await reasonOf('notes.mine'), 'already-watched');
});

test('a result that is too large for an answer is refused as the query itself is, until it fits', async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  await watch(ann.link, 'notes.all');
  for (let page = 0; page < 31; page++) await ann.write('x'.repeat(2_000));
  await tiny.clock.live(SEEN_MS);
  assert.equal(watched(ann.link).at(-1)?.refused?.reason, 'answer-too-long');
});

test('a link that watches one query twice gets each change under two numbers, and the query runs once', async () => {
  const { tiny, runs } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  await watch(ann.link, 'notes.all');
  await watch(ann.link, 'notes.all', { as: 2, args: {} });
  await ann.write('one');
  await tiny.clock.live(SEEN_MS);
  const [first, second, ...changes] = watched(ann.link).map((frame) => frame.watch);
  assert.notEqual(first, second);
  assert.deepEqual(
    [changes, runs],
    [
      [first, second],
      ['all', 'all'],
    ],
  );
});

test('a watched result has only the fields that the query describes, and the limit of an answer', async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  await ann.write('one');
  await watch(ann.link, 'notes.texts');
  await watch(ann.link, 'notes.quotes', { as: 2 });
  const [texts, quotes] = watched(ann.link);
  assert.deepEqual(
    [texts?.value, (await ann.link.call('notes.texts', null))['value']],
    [[{ text: 'one' }], [{ text: 'one' }]],
  );
  assert.deepEqual(
    [quotes?.refused?.reason, (await ann.link.call('notes.quotes', null))['reason']],
    ['answer-too-long', 'answer-too-long'],
  );
});

test('a watch that ends before its first result is answered all the same', async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  const id = ann.link.send({ call: 'watch', args: { as: 1, call: 'notes.all' } });
  await ann.link.call('unwatch', { as: 1 });
  assert.deepEqual([ann.link.outcome(id)?.['kind'], watched(ann.link)], ['done', []]);
});

test('a repeat on the same link gets the whole result, because the client may have a later one than it states', async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  await watch(ann.link, 'notes.all');
  await watch(ann.link, 'notes.all', { state: watched(ann.link)[0]?.state });
  assert.deepEqual(
    watched(ann.link).map(({ value }) => value),
    [[], []],
  );
});

test('while a publish holds a query back, its watch keeps the last result and sends the log no former arguments', async () => {
  const { tiny, runs } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  await watch(ann.link, 'notes.old');
  const notes = feature('linearizable', { pages: table({ page: t.id }) }).queries({
    old: takes({ days: t.int }, () => 0),
  });
  await tiny.node.hold?.({ features: worldFeatures(world({ notes })), digest: 'next', logs: new Map() });
  await tiny.clock.live(2_500);
  assert.deepEqual([runs, watched(ann.link).length], [['old'], 1]);
  tiny.node.become?.();
  await tiny.clock.live(SEEN_MS);
  assert.deepEqual(runs, ['old', 'old']);
});

test('only a client that asks gets edits, and their short name continues a watch after a break', async () => {
  const { tiny } = notesWorld();
  const [{ link, session }, [bob, eve]] = [await tiny.loggedIn('ann'), await players(tiny, 2)];
  assert.ok(bob && eve);
  for (let page = 0; page < 5; page++) await bob.write(`page ${page}`);
  await watch(link, 'notes.all', { edits: true });
  await watch(bob.link, 'notes.all');
  await link.call('notes.edit', { page: 2, text: 'new' }, `${session}.1`);
  await tiny.clock.live(SEEN_MS);
  const [number, state, ...edits] = link.frames.at(-1)?.['w'] as unknown[];
  assert.deepEqual([number, edits], [watched(link)[0]?.watch, [[1, 'text', 'new']]]);
  const long = watched(bob.link).at(-1);
  assert.deepEqual([long?.gone, long?.put], [[1], [[1, { page: 2, writer: 2, text: 'new' }]]]);
  await watch(eve.link, 'notes.all', { state, edits: true });
  assert.deepEqual(watched(eve.link), [{ as: 1, watch: number, state: long?.state }]);
});

test('catchUp answers after the fresh result, names unknown watches, and limits a flood', async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  const catchUp = (args: Json): Promise<Json> => ann.link.call('catchUp', args);
  assert.equal((await tiny.link().call('catchUp', { watches: [], after: [] }))['reason'], 'not-logged-in');
  assert.equal((await catchUp({ watches: 'all', after: [] }))['reason'], 'bad-arguments');
  await watch(ann.link, 'notes.all', { as: 1 });
  const after = [{ call: 'notes.none', region: 'nowhere' }];
  assert.deepEqual((await catchUp({ watches: [1, 9], after }))['value'], [9]);
  const watches = Array.from({ length: 60 }, (_, place) => place + 2);
  for (const as of watches) await watch(ann.link, 'notes.all', { as });
  const ids = Array.from({ length: 5 }, () => ann.link.send({ call: 'catchUp', args: { watches, after: [] } }));
  await tiny.clock.live(SEEN_MS);
  const behind = ids.map((id) => (ann.link.outcome(id)?.['value'] as readonly number[]).length);
  assert.deepEqual(behind, [0, 0, 0, 0, 5 * 60 - 256]);
});

test('a long result is announced, so that a client on a slow link waits for it', async () => {
  const { tiny } = notesWorld();
  const [ann] = await players(tiny, 1);
  assert.ok(ann);
  for (let page = 0; page < 17; page++) await ann.write('x'.repeat(2_000));
  await watch(ann.link, 'notes.all');
  const [announced, result] = ann.link.frames.slice(-2);
  assert.deepEqual(announced, { push: 'long-answer', value: { id: 0, bytes: JSON.stringify(result).length } });
});
