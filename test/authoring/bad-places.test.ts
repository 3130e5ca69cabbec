// Mistakes with places that only show when a rule runs, or when a world starts: each has a sentence, and costs nobody else anything.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { turnsOf } from '../../src/wire/space/turns.ts';
import { degrees } from '../world/space/earth.ts';
import { AuthoredGroup } from '../support/authored-group.ts';

const HOME = degrees(48, 2);
const HOURS = 3_600_000;
/** What Node runs though the compiler refuses it. */
const loose = (typed: unknown): ((...words: readonly unknown[]) => null) => typed as never;

const wolves = feature('regional', {
  wolves: table({ id: t.id, place: t.place.seen, far: t.int, speed: t.int, turnsAt: t.time.optional }),
  bites: table({ player: t.player.key }),
})
  .commands({
    appear: takes(
      { place: t.place, far: t.int },
      ({ wolves: pack, now }, wolf) => pack.insert({ ...wolf, speed: 5, turnsAt: now }).id,
    ),
    looks: ({ near }) => loose(near)(HOME, 40),
    stands: ({ wolves: pack }) => pack.insert({ place: { lat: 91e7, lon: 0 }, far: 1, speed: 1 }),
    nowhere: ({ wolves: pack }) => pack.insert({ place: { lat: Number.NaN, lon: 0 }, far: 1, speed: 1 }),
    walksForHours: ({ wolves: pack, now }) =>
      pack.insert({
        place: { ...HOME, way: { north: 1, east: 0, since: now, until: now + 2 * HOURS } },
        far: 1,
        speed: 1,
      }),
    flies: ({ wolves: pack, now }) =>
      pack.insert({
        place: { ...HOME, way: { north: 30_000, east: 0, since: now, until: now + 60_000 } },
        far: 1,
        speed: 1,
      }),
    rests: ({ walk }) => walk(HOME, degrees(48, 3), 0),
    doubts: ({ walk }) => walk(HOME, degrees(48, 3), Number.NaN),
    sends: ({ move, player }) => move(player, { lat: 48.8566, lon: 2.3522 }),
    searches: ({ wolves: pack }) => pack.near(HOME, 5_000),
    bitten: ({ bites }) => loose((bites as unknown as { near: unknown }).near).call(bites, HOME, 5),
  })
  .queries({
    all: ({ wolves: pack }) => pack.all().map(({ id, turnsAt }) => ({ id, turnsAt })),
    count: ({ wolves: pack }) => pack.count,
  })
  .at(
    'wolves.turnsAt',
    ({ wolves: pack, near, now }, { id, place, far }) => {
      near(place, far);
      pack.update(id, { turnsAt: now + 500 });
    },
    { sees: 40 },
  );

const mistakes: Readonly<Record<string, RegExp>> = {
  looks: /this rule does not look, and asks who is within 40/,
  stands: /place\.lat must be an integer from -900000000 to 900000000/,
  nowhere: /place\.lat must be an integer/,
  walksForHours: /has a way of 7200000 ms: let a thing walk for 60000 ms at most, and then on/,
  flies: /has a way of 20\d\d\d metres: let a thing walk 500 metres at most, and then on/,
  rests: /0 is no speed: a thing walks at up to 100 metres a second/,
  doubts: /NaN is no speed/,
  sends: /the place of move\(\).lat must be an integer/,
  searches: /finds rows within 100 metres at most, and not 5000/,
  bitten: /rows of wolves.bites stand nowhere: add a column t.place/,
};

test('a mistake with places costs one call, and is reported with a sentence', () => {
  const group = new AuthoredGroup(world({ wolves }));
  const ask = group.player(1);
  for (const [call, sentence] of Object.entries(mistakes)) {
    assert.equal(ask(`wolves.${call}`), 'faulty-call', call);
    assert.match(group.faults.pop() ?? '', sentence, call);
    assert.equal(ask('wolves.count'), 0, call);
  }
});

test('what players say of places is refused before it gets into a log', () => {
  const ask = new AuthoredGroup(world({ wolves })).player(1);
  const wrong: readonly unknown[] = [
    { lat: 91e7, lon: 0 },
    { lat: 0, lon: 181e7 },
    { lat: 0.5, lon: 0 },
    { lat: 0 },
    null,
    [1, 2],
    { ...HOME, up: 1e9 },
    { ...HOME, way: { north: 1, east: 0, since: 0, until: 2 * HOURS } },
    { ...HOME, way: { north: 30_000, east: 0, since: 0, until: 60_000 } },
    { ...HOME, way: { north: 1, east: 0, since: 5, until: 1 } },
  ];
  for (const place of wrong)
    assert.throws(() => ask('wolves.appear', { place, far: 1 }), { name: 'InvalidInputError' }, JSON.stringify(place));
  assert.equal(ask('wolves.appear', { place: { lat: -9e8, lon: -18e8, up: -5 }, far: 1 }), 1);
});

test('a rule that looks farther than it says has its row wait for a minute, and all others go on', () => {
  const group = new AuthoredGroup(world({ wolves }));
  const ask = group.player(1);
  for (const far of [40, 60, 40]) ask('wolves.appear', { place: HOME, far });
  const turns = turnsOf(
    [1, 2, 3].map((key) => ({ at: 'wolves.turnsAt', key: String(key), near: [{ player: 1, ...HOME }] })),
  );
  assert.equal(group.serve('wolves.$turn', turns).kind, 'done');
  assert.match(
    group.faults.join('\n'),
    /this rule looks 40 metres far, and asks who is within 60: say \{ sees: 60 \} behind it/,
  );
  assert.equal(group.faults.length, 1);
  const waits = (ask('wolves.all') as readonly { readonly turnsAt: number }[]).map(
    ({ turnsAt }) => turnsAt - group.timeMs,
  );
  assert.deepEqual(waits, [500, 60_000, 500]);
});

test('a feature whose places make no sense is refused before its world starts', () => {
  const place = { id: t.id, place: t.place };
  const wrong: readonly (readonly [RegExp, () => unknown])[] = [
    [
      /players see rows of x.herbs where these stand: add a column t.place, or make a player the key/,
      () => feature('regional', { herbs: table({ id: t.id, kind: t.int.seen }) }),
    ],
    [
      /a row of x.herbs stands in one place: only one column can be t.place/,
      () => feature('regional', { herbs: table({ ...place, kind: t.int.seen, home: t.place }) }),
    ],
    [
      /what players see of a row has at most 2048 characters, and one of x.herbs can have/,
      () => feature('regional', { herbs: table({ ...place, story: t.text(2_000).seen }) }),
    ],
    [
      /"x" is met within 0.1 metres: say 0.5 or more/,
      () => feature('regional', { herbs: table({ ...place, kind: t.int.seen }) }).met('herbs.place', 0.1, () => {}),
    ],
    [
      /players see "herbs.kind" where they stand, in a region, and the feature is linearizable: make it regional/,
      () => loose(feature)('linearizable', { herbs: table({ ...place, kind: t.int.seen }) }),
    ],
    [
      /players see "herbs.kind" where they stand, in a region, and the feature is convergent: make it regional/,
      () => loose(feature)('convergent', { herbs: table({ name: t.text(9).key, place: t.place, kind: t.int.seen }) }),
    ],
    [
      /"x" has a rule that looks 9000 metres around: 5000 are the most/,
      () =>
        feature('regional', { herbs: table({ ...place, kind: t.int.seen }) }).met('herbs.place', 9_000, () => {}, {
          sees: 40,
        }),
    ],
    [
      /"x" has a rule that looks NaN metres around/,
      () =>
        feature('regional', { herbs: table({ ...place, at: t.time }) }).at('herbs.at', () => {}, { sees: Number.NaN }),
    ],
    [
      /rows of herbs have several keys: give them an id: t.id/,
      () =>
        feature('regional', { herbs: table({ x: t.int.key, y: t.int.key, place: t.place.seen }) }).met(
          'herbs.place',
          30,
          () => {},
        ),
    ],
    [
      /what players see of a row has at most 2048 characters, and one of x.herbs can have/,
      () => feature('regional', { herbs: table({ name: t.text(2_000).key, place: t.place.seen }) }),
    ],
    [
      /stand nowhere: add a column t.place/,
      () => feature('regional', { herbs: table({ id: t.id, at: t.time }) }).at('herbs.at', () => {}, { sees: 40 }),
    ],
  ];
  for (const [sentence, made] of wrong) assert.throws(() => world({ x: made() as never }), sentence);
});
