// What `$zones` does in the cases that seeds don't reach: refusals, publishes, conflicts, queries and erasures.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { placeIn, QUARTERS, zoneGame } from '../../../src/sim/steps/zones/zone-game.ts';
import { EAST, REGION, type Said, START_MS, ZonedRegion } from '../../../src/sim/steps/zones/zoned-region.ts';
import { EDIT_ROWS, editRows, ERASED } from '../../../src/wire/personal.ts';
import type { ZoneStanding } from '../../../src/wire/zones.ts';
import type { Feature } from '../../../src/world/feature.ts';
import { lostMoves } from '../../../src/world/zones/lost-moves.ts';
import { IDLE_MS } from '../../../src/world/zones/player-moves.ts';

const SEAL = { ...QUARTERS[0], to: EAST, players: [] };
const text = (said: Said): string => (said.kind === 'done' ? 'done' : `${said.reason} ${said.detail ?? ''}`.trim());
const by = (player: number, number: number) => ({
  player,
  number,
  session: player,
  sessionExpiresAtMs: START_MS + 1e9,
});
const columns = { id: t.int.key, place: t.place.seen, author: t.player, words: t.text(0, 50).personal };

function signs(more: object = {}): readonly Feature[] {
  const board = feature('regional', {
    signs: table({ ...columns, ...more } as typeof columns).zonedBy('place'),
  }).commands({
    write: takes({ id: t.int, quarter: t.int }, (rule, { id, quarter }) => {
      rule.signs.insert({ id, place: placeIn(quarter), author: rule.player, words: 'hello' });
    }),
    remove: takes({ id: t.int }, (rule, { id }) => void rule.signs.delete(id)),
    compare: takes(
      { one: t.int, other: t.int },
      (rule, { one, other }) => rule.signs.get(one) === rule.signs.get(other),
    ),
  });
  return world({ board });
}

function zoned(features: readonly Feature[]) {
  const all = new ZonedRegion(features);
  all.shapes.set(EDIT_ROWS, editRows);
  all.join();
  const settle = (ms = 0): void => {
    all.nowMs += ms;
    for (let round = 0; round < 8; round++) all.round();
  };
  const standing = (log: number) => ({
    log,
    ...(all.log(log).query('$zones.standing') as { value: ZoneStanding }).value,
  });
  return { all, region: all.region, east: all.log(EAST), settle, standing };
}

test("a region with a table that can't be zoned refuses `$zones`, and names the table", () => {
  const market = feature('regional', {
    stalls: table({ id: t.id, place: t.place.seen }),
    prices: table({ name: t.int.key }),
  });
  assert.match(text(new ZonedRegion(world({ market })).join()), /^rules-refused market\.prices names no slot/);
});

test('a command waits while its thing is under way, is sent after it, and viewers hear that the thing has moved', () => {
  const { region, settle } = zoned(signs());
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  assert.deepEqual(region.append('$zones.seal', SEAL), { kind: 'done', order: 3, value: { generation: 1 } });
  assert.match(JSON.stringify(region.notices), new RegExp(`"\\$owners".*"movedTo":${EAST}`));
  assert.equal(text(region.append('board.remove', { id: 1 }, by(1, 2))), 'rows-under-way');
  settle();
  assert.equal(text(region.append('board.remove', { id: 1 }, by(1, 2))), `in-another-zone ${EAST}`);
});

test('a command that needs things of two zones is refused in the end', () => {
  const { region, settle } = zoned(signs());
  for (const id of [0, 1]) region.append('board.write', { id, quarter: id }, by(1, id + 1));
  region.append('$zones.seal', SEAL);
  settle();
  const answers = Array.from({ length: 20 }, () =>
    text(region.append('board.compare', { one: 0, other: 1 }, by(1, 3))),
  );
  assert.match(answers.at(-1) ?? '', /^across-zones/);
});

test('a row of newer code is kept and reported until its log has that code, and a zoned feature stays', () => {
  const { all, region, east, settle, standing } = zoned(signs());
  const newer = signs({ likes: t.int.default(7) });
  all.publish(region, newer);
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  settle();
  assert.match(standing(EAST).kept.join(), /comes from code that this log doesn't have yet/);
  assert.match(text(all.publish(region, [])), /"board" can't be removed/);
  all.publish(east, newer);
  settle(1_000);
  assert.deepEqual([east.rows('board.signs').map((row) => row['likes']), standing(EAST).kept], [[7], []]);
});

test('an erasure blanks a row that arrives later, and an edit of a row that has left is sent after it', () => {
  const { region, east, settle } = zoned(signs());
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  east.append(EDIT_ROWS, [{ of: ERASED, key: 1, was: {}, set: {} }]);
  settle();
  assert.deepEqual(
    east.rows('board.signs').map((row) => row['words']),
    [''],
  );
  assert.equal(
    text(region.append(EDIT_ROWS, [{ of: 'board.signs', key: 1, was: {}, set: null }])),
    `in-another-zone ${EAST}`,
  );
});

test('a query follows its player, an idle player returns to the region, and the zone is empty then', () => {
  const { region, east, settle, standing } = zoned(zoneGame);
  region.append('field.open', { player: 1 });
  east.append('$zones.claim', [1]);
  settle();
  const answers = (): readonly string[] => [region, east].map((log) => text(log.query('field.purse', null, 1)));
  assert.deepEqual([...answers(), standing(EAST).isEmpty], [`in-another-zone ${EAST}`, 'done', false]);
  settle(IDLE_MS);
  assert.deepEqual([...answers(), standing(EAST).isEmpty], ['done', `in-another-zone ${REGION}`, true]);
});

test('a log that has lost a seal finds that out from the other logs', () => {
  const { region, settle, standing } = zoned(signs());
  const before = standing(REGION);
  region.append('$zones.seal', SEAL);
  settle();
  assert.deepEqual(lostMoves(standing(REGION), [standing(EAST)], REGION), []);
  assert.match(
    lostMoves(before, [standing(EAST)], REGION).join(),
    /which it had given away.*forgotten that it sent rows/,
  );
});
