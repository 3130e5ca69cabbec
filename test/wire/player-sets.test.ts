// Sets of players as bits, against usual sets.
import assert from 'node:assert/strict';
import test from 'node:test';
import { toBase64Url } from '../../src/base/base64url.ts';
import { InvalidInputError } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import { schemaOf, t } from '../../src/wire/columns.ts';
import { ARGS_BYTES_MAX } from '../../src/wire/staff/outside-call.ts';
import {
  bothSets,
  countPlayers,
  hasPlayer,
  partOf,
  PARTS_MAX,
  playerBits,
  PLAYERS_A_PART,
  PlayerSet,
  playersIn,
  setPart,
  withoutPlayer,
} from '../../src/wire/player-sets.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { STAFF_BYTES_MAX } from '../../src/wire/staff/staff-calls.ts';

test('a set has the players that were added, in their order', () => {
  const random = new Random('player sets');
  const players = new Set(Array.from({ length: 3_000 }, () => random.integer(1, 20_000)));
  const set = new PlayerSet(players);
  assert.equal(set.size, players.size);
  assert.deepEqual(
    set.parts.flatMap((part) => [...playersIn(part)]),
    [...players].sort((a, b) => a - b),
  );
  for (const { part, players: bits } of set.parts) {
    const [first = 0] = playersIn({ part, players: bits });
    const rest = withoutPlayer(bits, first);
    assert.deepEqual([hasPlayer(bits, first), hasPlayer(rest, first), partOf(first)], [true, false, part]);
    assert.equal(countPlayers(rest), countPlayers(bits) - 1);
    assert.deepEqual(bothSets(rest, bits), bits);
  }
});

test('as many parts as one call may have fit into it', () => {
  const all = new PlayerSet(Array.from({ length: PARTS_MAX }, (_, place) => (99_999 - place) * PLAYERS_A_PART));
  const parts = all.parts.map(({ part, players }) => ({ part, players: toBase64Url(players) }));
  assert.ok(JSON.stringify({ list: 'x'.repeat(64), parts }).length <= ARGS_BYTES_MAX);
  const args = schemaOf({ list: t.text(64), parts: t.list(t.object(setPart), PARTS_MAX) });
  assert.ok(encodeWith(args, { list: 'x'.repeat(64), parts: all.parts }).length <= STAFF_BYTES_MAX);
});

test('a part comes as base64url, and anything else is refused', () => {
  const { schema } = playerBits['~column'];
  const bits = new PlayerSet([7, 1_023]).parts[0]?.players ?? assert.fail('there is a part');
  assert.deepEqual(schema.parse(toBase64Url(bits), 'players'), bits);
  for (const wrong of ['', 'AAAA', 'not bits!', 7, null])
    assert.throws(() => schema.parse(wrong, 'players'), InvalidInputError);
});
