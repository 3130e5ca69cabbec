// Mistakes that only show when a rule runs: each fails with a sentence, has changed nothing, and the world goes on.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, push, reject, t, table, takes, world } from 'bluemarble';
import { AuthoredGroup } from '../support/authored-group.ts';

/** What Node runs though the compiler refuses it. */
type Loose = Readonly<Record<string, (...words: readonly unknown[]) => null>>;
const loose = (typed: unknown): Loose => typed as Loose;

const notes = table({
  note: t.id,
  text: t.text(10),
  name: t.text(9).unique.optional,
  tags: t.list(t.text(9), 3).default([]),
  at: t.time,
});
const parts = {
  holdings,
  notes,
  scores: table({ game: t.text(9).key, player: t.player.key, score: t.int }),
  told: push({ gold: t.int }),
};

const wrong = feature('linearizable', parts)
  .commands({
    write: takes({ text: t.text(20), name: t.text(9).optional }, ({ notes: all, now }, { text, name }) =>
      all.insert({ text, name, at: now }),
    ),
    careless: ({ notes: all, holdings: purses, player, now }) => {
      purses.hold(player, { gold: 5_000 });
      return all.insert({ text: 'paid', at: now });
    },
    missing: ({ notes: all }) => all.update(77, { text: 'x' }),
    unknownColumn: ({ notes: all, now }) => loose(all)['insert']?.({ text: 'x', at: now, colour: 'red' }),
    wrongKey: ({ scores }) => loose(scores)['get']?.('chess'),
    inPlace: ({ notes: all, now }) => {
      const { tags } = all.insert({ text: 'x', at: now, tags: ['a'] });
      (tags as string[]).push('b');
    },
    unfree: ({ holdings: purses, player }) => purses.free(player, { gold: 5 }),
    half: ({ holdings: purses, player }) => purses.spend(player, 0.5),
    twice: ({ holdings: purses, player }) => purses.hold(player, { items: [1, 1] }),
    unknownPush: ({ player, tell }) => loose({ tell })['tell']?.(player, 'tolled', { gold: 5 }),
    wrongPush: ({ player, tell }) => tell(player, 'told', { gold: -5 }),
    late: ({ notes: all, now }) => {
      all.insert({ text: 'half done', at: now });
      return reject('no');
    },
    waits: ({ notes: all, now }) => {
      all.insert({ text: 'x', at: now });
      return loose({ wait: async () => 5 })['wait']?.();
    },
    endless: function endless(context): null {
      context.notes.insert({ text: 'x', at: context.now });
      return endless(context);
    },
  })
  .queries({
    count: ({ notes: all }) => all.count,
    all: ({ notes: all }) => all.all(),
    page: takes({ after: t.int }, ({ notes: all }, { after }) => all.all(after, 2).map(({ note }) => note)),
    writes: ({ notes: all }) => loose(all)['delete']?.(1),
    pays: ({ holdings: purses, player }) => loose(purses)['earn']?.(player, 5),
  });

const mistakes: Readonly<Record<string, RegExp>> = {
  careless: /wrong.careless went on although holdings.hold refused with "not-enough-gold": return reject/,
  missing: /wrong.notes has no row 77 to update: look with get\(\) first/,
  unknownColumn: /wrong.notes has no column "colour": it has note, text, name, tags, at/,
  wrongKey: /a row of wrong.scores is found by \{ game, player \}, and not by "chess"/,
  inPlace: /object is not extensible/,
  unfree: /player 1 has 0 gold set aside, and not 5: hold\(\) it first/,
  half: /gold is counted in whole amounts from 0, and not 0.5/,
  twice: /an item stands twice among 1, 1: name each once/,
  unknownPush: /there is no push "tolled": add it to the parts of the feature, with push/,
  wrongPush: /wrong.told.gold must be an integer from 0/,
  waits: /wrong.waits waits for something: every copy must come to the same result at once, so use a saga/,
  endless: /Maximum call stack size exceeded/,
  writes: /wrong.notes can't be changed here: a query only reads, so make it a command/,
  pays: /holdings can't be changed here: a query only reads, so make it a command/,
};

test('a mistake in a rule costs one call, and is reported with a sentence', () => {
  const group = new AuthoredGroup(world({ wrong }));
  const ask = group.player(1);
  const before = ask('holdings.mine');
  for (const [call, sentence] of Object.entries(mistakes)) {
    assert.equal(ask(`wrong.${call}`), 'faulty-call', call);
    assert.match(group.faults.pop() ?? '', sentence, call);
    assert.deepEqual(group.notices, [], call);
    assert.equal(ask('wrong.count'), 0, call);
  }
  assert.equal(ask('wrong.late'), 'no');
  assert.equal(ask('wrong.count'), 0);
  assert.deepEqual(ask('holdings.mine'), before);
  assert.deepEqual(ask('wrong.write', { text: 'hello' }), {
    note: 1,
    text: 'hello',
    name: null,
    tags: [],
    at: group.timeMs,
  });
});

test('values are held to their columns, and unique ones are had once', () => {
  const group = new AuthoredGroup(world({ wrong }));
  const ask = group.player(1);
  assert.equal(ask('wrong.write', { text: 'longer than ten' }), 'faulty-call');
  assert.match(group.faults.pop() ?? '', /wrong.notes.text must be text, 0 to 10 characters/);
  assert.throws(
    () => ask('wrong.write', { text: 'longer than twenty characters' }),
    /args.text must be text, 0 to 20 characters/,
  );
  ask('wrong.write', { text: 'one', name: 'a' });
  assert.equal(ask('wrong.write', { text: 'two', name: 'a' }), 'faulty-call');
  assert.match(group.faults.pop() ?? '', /another row has the wrong.notes.name "a" already: look with by\(\) first/);
  for (const text of ['two', 'three', 'four']) ask('wrong.write', { text });
  assert.deepEqual(ask('wrong.page', { after: 1 }), [2, 3]);
});

test('more rows than an answer can have are refused before they cost much', () => {
  const group = new AuthoredGroup(world({ wrong }));
  const ask = group.player(1);
  for (let count = 0; count < 1_000; count++) ask('wrong.write', { text: 'ten letter' });
  assert.equal(ask('wrong.all'), 'answer-too-long');
  assert.match(
    group.faults.pop() ?? '',
    /an answer has more than 60000 characters: return a part of it, as all\(after, max\) does/,
  );
  assert.equal(ask('wrong.count'), 1_000);
});

test('what is wrong with a world is found before it starts', () => {
  const one = feature('linearizable', { notes });
  const odd = (typed: unknown): never => typed as never;
  assert.throws(() => table({ key: t.id, title: odd(String) }), /"title" is no column: t has int, text/);
  assert.throws(() => table({ key: t.id, title: odd(t.text) }), /"title" is no column: call it, as in t\.text\(…\)/);
  for (const unfit of [t.visibleText(9).default(''), t.int(1, 9).default(0), t.word('red').default(odd('blue'))]) {
    const heroes = feature('linearizable', { all: table({ key: t.id, unfit }) });
    assert.throws(() => world({ heroes }), /the default of heroes\.all\.unfit .* write \.optional/);
  }
  assert.throws(
    () => table(odd({ player: t.player, count: t.counter })),
    /a table needs a key: write .key behind a column.* columns player, count/,
  );
  assert.throws(
    () => world({ odd: one.at(odd('notes.text'), () => {}) }),
    /"odd" waits for notes.text, which is no column of time: make it t.time/,
  );
  assert.throws(
    () => feature('linearizable', odd({ notes: 5 })),
    /"notes" is no part of a feature: make it with table\(\), push\(\) or event\(\)/,
  );
  assert.throws(
    () => feature('linearizable', { $notes: notes }),
    /"\$notes" can't name a part: leave out dots, and a dollar/,
  );
  assert.throws(() => world({ session: one }), /clients have a "session" of their own/);
  assert.throws(
    () => world({ odd: one.commands(Object.fromEntries(['then'].map((name) => [name, () => null]))) }),
    /await would call odd.then/,
  );
  assert.throws(
    () => world({ odd: feature('linearizable', { notes, told: push({}) }).commands({ told: () => null }) }),
    /players would find two things as odd.told/,
  );
  assert.throws(
    () => world({ odd: feature(odd('ephemeral'), { notes }) }),
    /"odd" is ephemeral, but only positions are so far/,
  );
  assert.throws(
    () => reject(odd('bad-arguments')),
    /the world itself refuses with "bad-arguments": choose another word/,
  );
});
