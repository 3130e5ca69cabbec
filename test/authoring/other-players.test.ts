// Rules that ask where other players stand: `locates`, `placeOf`, `sees` on commands, and `max`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, flat, metresOf, placeAt, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const START = flat(1_000, 1_000);

const hunt = feature('regional', {
  hounds: table({ id: t.id, place: t.place, target: t.player.optional, turnsAt: t.time.optional }),
  notes: table({ player: t.player.key, isHere: t.flag.default(false), readAt: t.time.optional }),
})
  .commands({
    loose: takes(
      { target: t.player },
      ({ hounds, now }, { target }) => hounds.insert({ place: START, target, turnsAt: now }).id,
    ),
    note: takes({ player: t.player }, ({ notes, now }, { player }) => void notes.put({ player, readAt: now })),
  })
  .queries({
    hounds: ({ hounds, now }) => hounds.all().map(({ place }) => placeAt(place, now)),
    notes: ({ notes }) => notes.all().map(({ isHere }) => isHere),
  })
  .at(
    'hounds.turnsAt',
    ({ hounds, placeOf, walk }, { id, place, target }) => {
      const prey = placeOf(target);
      hounds.update(id, { place: prey ? walk(place, prey, 100) : place, turnsAt: null });
    },
    { locates: (_, { target }) => [target] },
  )
  .at(
    'notes.readAt',
    ({ notes, placeOf }, { player }) =>
      void notes.update(player, { isHere: placeOf(player) !== undefined, readAt: null }),
    { locates: (_, { player }) => [player] },
  );

/** It has no table with a place. */
const spells = feature('regional', {}).commands({
  find: takes({ named: t.list(t.int, 50), asked: t.player }, ({ placeOf }, { asked }) => placeOf(asked) ?? null, {
    locates: (_, { named }) => named,
  }),
  shout: call({ returns: t.list(t.player, 256), sees: 20, max: 2 }, ({ near, standsAt }) =>
    standsAt ? near(standsAt, 20).map(({ player }) => player) : [],
  ),
  guess: takes({ asked: t.player }, ({ placeOf }, { asked }) => placeOf(asked) ?? null),
});

test('rules find named players anywhere in the region, and commands look around their caller', async () => {
  const game = await simulate(world({ hunt, spells }, { divisible: false }));
  const [ann, bob, cat, dan] = [
    await game.player('ann'),
    await game.player('bob'),
    await game.player('cat'),
    await game.player('dan'),
  ];
  const [a, b, c, d] = [ann.session.player, bob.session.player, cat.session.player, dan.session.player];
  ann.position.enter(START);
  bob.position.enter(flat(1_010, 1_000));
  cat.position.enter(flat(1_400, 1_000));
  const find = (named: number[], asked: number) => ann.spells.find({ named, asked }).orThrow();
  assert.deepEqual(await find([c, d, 0], c), flat(1_400, 1_000));
  assert.deepEqual(await find([], a), START);
  assert.equal(await find([c], b), null, 'the rule has not named bob');
  assert.equal(await find([d], d), null, 'dan stands nowhere');

  await ann.hunt.loose({ target: c }).orThrow();
  for (const player of [c, d]) await ann.hunt.note({ player }).orThrow();
  await game.pass('6 s');
  const [hound = START] = await ann.hunt.hounds().orThrow();
  assert.equal(Math.round(metresOf(hound).east), 1_400);
  assert.deepEqual(await ann.hunt.notes().orThrow(), [true, false]);

  dan.position.enter(flat(1_005, 1_000));
  assert.deepEqual(await ann.spells.shout().orThrow(), [a, d]);
  assert.deepEqual(await cat.spells.shout().orThrow(), [c]);
  game.check();

  const tooMany = Array.from({ length: 41 }, (_, at) => at + 1);
  await assert.rejects(async () => (await find(tooMany, c), game.check()), /names 41 players: name 40 at most/);
  await assert.rejects(async () => (await ann.spells.guess({ asked: b }).orThrow(), game.check()), /names nobody/);
});

test('options that cannot work are refused with a sentence', () => {
  const looking = (options: object) => takes({}, () => {}, options);
  const region = feature('regional', { pits: table({ id: t.id, place: t.place, at: t.time }) });
  const wrong = [
    [feature('linearizable', {}).commands({ go: looking({ sees: 5 }) }), /make it a command of a regional feature/],
    [region.queries({ go: looking({ locates: () => [] }) }), /make it a command of a regional feature/],
    [region.commandsBy('operator', { go: looking({ sees: 5 }) }), /use locates in place of sees/],
    [region.commands({ go: looking({ sees: 5_001 }) }), /5000 at most/],
    [region.commands({ go: looking({ locates: [1] }) }), /must be a function/],
    [region.at('pits.at', () => {}, { max: 40 }), /add sees/],
    [region.at('pits.at', () => {}, { sees: 5, max: 257 }), /from 1 to 256/],
  ] as const;
  for (const [field, sentence] of wrong) assert.throws(() => world({ field }), sentence);
});
