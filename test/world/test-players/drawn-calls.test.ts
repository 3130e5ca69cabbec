// Players' calls that are drawn out of their descriptions.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { Random } from '../../../src/base/random.ts';
import type { Known } from '../../../src/world/test-players/deed.ts';
import { drawnCalls } from '../../../src/world/test-players/drawn-calls.ts';
import { namedCalls } from '../../../src/world/core/named-calls.ts';

const known: Known = { players: [], items: new Map(), offers: [], jobs: new Map() };
const notes = table({ note: t.id, text: t.visibleText(20), stars: t.int(1, 5) });
const pad = feature('linearizable', { notes }).commands({
  clear: ({ notes }) => notes.delete(1),
  write: takes(
    {
      text: t.visibleText(20),
      stars: t.int(1, 5),
      word: t.word('red', 'blue'),
      to: t.list(t.player, 3),
      by: t.player.optional,
    },
    ({ notes }, { text, stars }) => notes.insert({ text, stars }),
  ),
});

test('every call is drawn, with arguments that it takes, and a seed draws the same again', () => {
  const features = world({ pad });
  const draw = drawnCalls(features);
  const drawn = (): unknown[] => {
    const random = new Random('pad');
    return Array.from({ length: 200 }, () => draw(random, 1, known));
  };
  const args = new Map(namedCalls(features).map((call) => [call.name, call.args]));
  const first = drawn() as { readonly call: string; readonly args: unknown }[];
  for (const deed of first) args.get(deed.call)?.parse(deed.args, 'args');
  assert.deepEqual([...new Set(first.map(({ call }) => call))].sort(), ['pad.clear', 'pad.write']);
  assert.deepEqual(drawn(), first);
});

test('a world whose calls leave open what they take asks for a function that says it', () => {
  const open = { '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => ({ value }) } } as const;
  const odd = feature('linearizable', { notes }).commands({ write: takes(open, () => null) });
  assert.throws(() => drawnCalls(world({ odd })), /no call of its features says what its arguments look like/);
});

test('players never draw a call that the engine adds to a feature', () => {
  const polls = feature('convergent', { votes: table({ player: t.player.key, count: t.counter }) }).commands({
    vote: ({ votes, player }) => void votes.add(player, { count: 1 }),
  });
  const draw = drawnCalls(world({ polls }));
  const random = new Random('polls');
  const drawn = new Set(Array.from({ length: 50 }, () => draw(random, 1, known).call));
  assert.deepEqual([...drawn], ['polls.vote']);
});
