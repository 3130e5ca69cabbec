// An erasure finds a player's text in rows that don't name them: another player's row, or one that an event has filled.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { endsWithin } from '../../src/adapters/node/processes/time-limit.ts';
import { AuthoredGroup } from '../support/authored-group.ts';

const text = t.visibleText(40);
const street = feature('regional', { shouted: event({ player: t.player, text }) }).commands({
  shout: takes({ text }, ({ send, player }, { text }) => send('shouted', { player, text })),
});
const book = feature('linearizable', {
  news: table({ id: t.id, text }),
  walls: table({ host: t.player.key, greeting: text, motto: text }).ownedBy('host'),
})
  .commands({
    found: takes(
      { text },
      ({ walls, player }, { text }) => void walls.put({ host: player, greeting: text, motto: text }),
    ),
    sign: takes({ host: t.player, text }, ({ walls }, { host, text }) => {
      walls.update(host, { greeting: `A guest: ${text}`, motto: `${walls.get(host)?.motto}!` });
    }),
  })
  .on(street, 'shouted', ({ news }, { text }) => void news.insert({ text }))
  .queries({
    news: ({ news }) => news.all().map((row) => row.text),
    wall: ({ walls, player }) => [walls.get(player)?.greeting, walls.get(player)?.motto],
  });

test("an erasure blanks what its player typed into others' rows or sent by an event, and no other text", async () => {
  const game = await simulate(world({ street, book }, { stock: [], topology: 'small' }), { seed: 1, shards: 2 });
  const [ann, bob, cid] = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
  for (const host of [bob, cid]) {
    await host.book.found({ text: 'welcome' }).orThrow();
    await ann.book.sign({ host: host.session.player, text: 'Elm Street' }).orThrow();
  }
  await cid.book.found({ text: 'repainted' }).orThrow();
  await ann.street.shout({ text: 'Elm Street' }).orThrow();
  await bob.street.shout({ text: 'hello' }).orThrow();
  await game.pass('1 s');
  await game.call('erasures.erase', { player: ann.session.player, by: 'support', days: 0 }).orThrow();
  await game.pass('20 s');
  assert.deepEqual(await bob.book.news().orThrow(), ['-', 'hello']);
  assert.deepEqual(await bob.book.wall().orThrow(), ['-', 'welcome!']);
  assert.deepEqual(await cid.book.wall().orThrow(), ['repainted', 'repainted']);
  game.check();
});

const plain = t.text(40);
const office = feature('linearizable', {
  drafts: table({ player: t.player.key, text: plain, team: plain, dueAt: t.time }),
  printed: table({ id: t.id, text: plain }),
  teams: table({ player: t.player.key, team: plain }),
  books: table({ host: t.player.key, lines: t.list(text, 9), last: t.object({ text, stars: t.int }) }),
})
  .commands({
    post: takes({ text: plain }, ({ printed }, { text }) => {
      printed.insert({ text: text.toUpperCase() });
      printed.insert({ text: 'the weather' });
    }),
    draft: takes({ text: plain }, ({ drafts, player, now }, { text }) => {
      drafts.put({ player, text, team: 'red', dueAt: now + 500 });
    }),
    quote: takes({ of: t.player }, ({ drafts, printed, teams, player }, { of }) => {
      printed.insert({ text: `"${drafts.get(of)?.text}"` });
      teams.put({ player, team: drafts.get(of)?.team ?? '' });
    }),
    sign: takes({ host: t.player, text }, ({ books }, { host, text }) => {
      books.put({ host, lines: [...(books.get(host)?.lines ?? []), text], last: { text, stars: 5 } });
    }),
  })
  .requests({ stamp: takes({ text: plain }, () => true) })
  .at('drafts.dueAt', ({ drafts, printed }, { player, text }) => {
    printed.insert({ text });
    drafts.delete(player);
  })
  .queries({
    seen: ({ printed, teams, books, player }) => ({
      printed: printed.all().map((row) => row.text),
      team: teams.get(player)?.team,
      book: books.get(player),
    }),
  });
const square = feature('regional', { signs: table({ id: t.id, text: plain }) })
  .commands({ put: takes({ text: plain }, ({ ask }, { text }) => ask(office, 'stamp', { text })) })
  .replied(office, 'stamp', ({ signs }, _outcome, { text }) => void signs.insert({ text }))
  .queries({ signs: ({ signs }) => signs.all().map((row) => row.text) });

test('an erasure blanks plain texts, texts in lists, and the copies that timers, replies and other players made', async () => {
  const game = await simulate(world({ office, square }, { stock: [], topology: 'small' }), { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const [author, host] = [ann.session.player, bob.session.player];
  await ann.office.post({ text: 'Elm Street' }).orThrow();
  await bob.office.post({ text: 'hello' }).orThrow();
  await ann.office.draft({ text: 'Oak Street' }).orThrow();
  await bob.office.quote({ of: author }).orThrow();
  await bob.office.sign({ host, text: 'welcome' }).orThrow();
  await ann.office.sign({ host, text: 'Ash Street' }).orThrow();
  await ann.square.put({ text: 'Fir Street' }).orThrow();
  await bob.square.put({ text: 'north' }).orThrow();
  await game.pass('1 s');
  await game.call('erasures.erase', { player: author, by: 'support', days: 0 }).orThrow();
  await game.pass('20 s');
  assert.deepEqual(await bob.office.seen().orThrow(), {
    printed: ['', 'the weather', 'HELLO', 'the weather', '', ''],
    team: 'red',
    book: { host, lines: ['welcome'], last: { text: '-', stars: 5 } },
  });
  assert.deepEqual(await bob.square.signs().orThrow(), ['', 'north']);
  game.check();
});

test("a new file is refused if a player's text would lose its author, and loads with the line that it's told", () => {
  const nothing = (): void => undefined;
  const clans = (name: typeof plain) =>
    world({
      clans: feature('linearizable', { all: table({ name: name.key }) }).commands({
        found: takes({ name: text }, nothing),
      }),
    });
  assert.throws(() => clans(plain), /players type clans\.all\.name.*\.personal/);
  clans(plain.personal);
  const walls = (greeting: typeof text, to = {}) =>
    world({
      walls: feature('convergent', { all: table({ host: t.player.key, greeting }) }).commands({
        sign: takes({ ...to, text }, nothing),
      }),
    });
  assert.throws(() => walls(text, { host: t.player }), /who wrote walls\.all\.greeting.*writtenBy\('host'\)/);
  walls(text.writtenBy('host'), { host: t.player });
  walls(text);
  const news = (columns: object, args = {}) => {
    const from = feature('regional', { said: event({ ...columns, text }) }).commands({ say: takes(args, nothing) });
    return world({ from, news: feature('linearizable', { all: table({ id: t.id, text }) }).on(from, 'said', nothing) });
  };
  assert.throws(() => news({}, { text }), /who wrote said\.text.*author: t\.player/);
  news({ author: t.player }, { text });
  news({});
});

test('an erasure blanks texts that a rule has filtered or shortened, and no line that only resembles them', async () => {
  const inn = feature('linearizable', {
    heroes: table({ player: t.player.key, name: text }),
    lines: table({ id: t.id, line: t.text(99) }),
  })
    .commands({
      name: takes({ name: text }, ({ heroes, player }, { name }) => void heroes.put({ player, name })),
      say: takes({ text }, ({ lines }, { text }) => {
        lines.newest(1);
        lines.insert({ line: text.replaceAll(/damn|笨蛋/g, '****') });
        lines.insert({ line: 'The bell rings at noon' });
      }),
      slay: takes({ foe: t.player }, ({ heroes, lines }, { foe }) => {
        const name = heroes.get(foe)?.name ?? '';
        for (const line of [`${name.slice(0, 11)}… fell`, name.replace(' ', '-'), 'A hero fell'])
          lines.insert({ line });
      }),
    })
    .queries({ all: ({ lines }) => lines.all().map(({ line }) => line) });
  const game = await simulate(world({ inn }, { stock: [], topology: 'small' }), { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await ann.inn.name({ name: 'Annabel Miller' }).orThrow();
  for (const text of ['damn, I live at the Elm Street', '我住在笨蛋榆树街']) await ann.inn.say({ text }).orThrow();
  await bob.inn.say({ text: 'the damn Elm Street' }).orThrow();
  await bob.inn.slay({ foe: ann.session.player }).orThrow();
  await game.call('erasures.erase', { player: ann.session.player, by: 'support', days: 0 }).orThrow();
  await game.pass('20 s');
  const bell = 'The bell rings at noon';
  const left = ['', bell, '', bell, 'the **** Elm Street', bell, '', '', 'A hero fell'];
  assert.deepEqual(await bob.inn.all().orThrow(), left);
});

test('a rule that a time limit has cut off lends no text to later rules', async () => {
  let hasHung = false;
  const mayor = feature('linearizable', { signs: table({ id: t.id, text: plain }) })
    .commands({
      hang: takes({ text }, () => {
        hasHung = true;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      }),
      pave: ({ signs }) => void signs.insert({ text: 'Elm Street' }),
    })
    .queries({ all: ({ signs }) => signs.all().map((row) => row.text) });
  const town = world({ mayor }, { stock: [], topology: 'small' });
  const game = await simulate(town, { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  // A restore replays entries like this, on a state that it drops afterwards.
  for (let limitMs = 50; !hasHung; limitMs *= 2) {
    const replay = new AuthoredGroup(town).player(ann.session.player);
    assert.ok(!endsWithin(limitMs, () => replay('mayor.hang', { text: 'Elm Street' })));
  }
  await bob.mayor.pave().orThrow();
  await game.call('erasures.erase', { player: ann.session.player, by: 'support', days: 0 }).orThrow();
  await game.pass('20 s');
  assert.deepEqual(await bob.mayor.all().orThrow(), ['Elm Street']);
});
