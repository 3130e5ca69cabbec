// One player can't use up a log's storage or queues, and honest play never meets a share.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, takes, world } from 'bluemarble';
import { ALWAYS_EVENTS_MAX } from '../../../src/world/core/outboxes.ts';
import { CROWDED_PLACES_MAX, SETTLE_EVERY_MS } from '../../../src/world/tables/player-shares.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { by, text, zoned } from '../../support/zoned-logs.ts';

const USED_UP = 'storage-used-up';
const DAY_MS = 86_400_000;
/** It counts as a little over 100 kB. */
const PAGE = 'w'.repeat(50_000);
const page = t.text(0, PAGE.length);

function library() {
  const shelf = feature('linearizable', {
    pages: table({ id: t.id, text: page }),
    drafts: table({ id: t.id, text: page, endsAt: t.time }),
    atlases: table({ id: t.id, text: page }).storageShare(64),
    tags: table({ id: t.id }).foundBy({ tag: ({ id }) => Array.from({ length: 1_250 }, (_, at) => at + (id % 2)) }),
    visits: table({ player: t.player.key, count: t.counter }),
  })
    .commands({
      write: ({ pages }) => void pages.insert({ text: PAGE }),
      reserve: ({ pages }) => pages.insert({ text: '' }).id,
      fill: takes({ id: t.int }, ({ pages }, { id }) => void pages.update(id, { text: PAGE })),
      burn: takes({ id: t.int }, ({ pages }, { id }) => pages.delete(id)),
      draft: ({ drafts, now }) => void drafts.insert({ text: PAGE, endsAt: now + 1_000 }),
      draw: ({ atlases }) => void atlases.insert({ text: PAGE }),
      tag: ({ tags }) => void tags.insert({}),
      spill({ pages }) {
        pages.insert({ text: PAGE });
        return { kind: 'rejected', reason: 'spilled' } as const;
      },
      visit: ({ visits, player }) => visits.add(player, { count: 1 }).count,
    })
    .queries({ count: ({ pages }) => pages.count })
    .at('drafts.endsAt', ({ drafts }, { id }) => void drafts.delete(id));
  const group = new AuthoredGroup(world({ shelf }, { divisible: false }));
  return { group, ann: group.player(1), bob: group.player(2) };
}

/** Returns how many calls pass before the first one is refused. It gives up at 1,000. */
function passing(call: (number: number) => unknown, refusal: string = USED_UP): number {
  for (let count = 0; count < 1_000; count++) {
    const answer = call(count + 1);
    if (answer === refusal) return count;
    assert.ok(typeof answer !== 'string' || ['done', 'spilled'].includes(answer), String(answer));
  }
  return 1_000;
}

test('a player who has added 32 MB can add no more, and everything else goes on', () => {
  const { ann, bob } = library();
  ann('shelf.visit');
  assert.equal(
    passing(() => ann('shelf.write')),
    320,
  );
  assert.deepEqual([ann('shelf.count'), ann('shelf.visit'), bob('shelf.write')], [320, 2, null]);
  assert.equal(ann('shelf.burn', { id: 1 }), true);
  assert.equal(
    passing(() => ann('shelf.write')),
    1,
  );
});

test('rows that grow, and the values of a computed index, count too', () => {
  const { ann, bob } = library();
  for (let count = 0; count < 400; count++) ann('shelf.reserve');
  assert.equal(
    passing((id) => ann('shelf.fill', { id })),
    320,
  );
  assert.equal(
    passing(() => bob('shelf.tag')),
    320,
  );
});

test('a table can raise the share', () => {
  const { ann } = library();
  assert.equal(
    passing(() => ann('shelf.draw')),
    640,
  );
});

test('a used-up share survives a snapshot, and refills by 2 MB a day', () => {
  const { group, ann } = library();
  passing(() => ann('shelf.write'));
  group.machine.restore(group.machine.snapshot());
  assert.equal(ann('shelf.write'), USED_UP);
  group.timeMs += DAY_MS / 4;
  assert.equal(
    passing(() => ann('shelf.write')),
    5,
  );
});

test('rows that a timer or another player deletes, and refused commands, use up no share', () => {
  const { group, ann, bob } = library();
  const each = (call: (number: number) => unknown): number =>
    passing((number) => {
      group.timeMs += 1_000;
      return call(number);
    });
  assert.equal(
    each(() => ann('shelf.draft')),
    1_000,
  );
  assert.equal(
    each((id) => ann('shelf.write') ?? bob('shelf.burn', { id })),
    1_000,
  );
  assert.equal(
    passing(() => ann('shelf.spill')),
    1_000,
  );
  assert.deepEqual(group.faults, []);
});

test('while another log is away, one player leaves almost half of its outbox to the others', () => {
  const bells = feature('linearizable', { rung: event({}) }).commands({
    ring: takes({ times: t.int }, ({ send }, { times }) =>
      Array.from({ length: times }).forEach(() => send('rung', {})),
    ),
  });
  const ears = feature('linearizable', {}).on(bells, 'rung', () => {});
  const group = new AuthoredGroup(world({ bells, ears }).slice(0, 1), { ...NOWHERE, number: 1, homeOf: () => 7 });
  const [ann, bob] = [group.player(1), group.player(2)];
  const ring = (): number => 16 * passing(() => ann('bells.ring', { times: 16 }), 'too-many-events-wait');
  assert.equal(ring(), ALWAYS_EVENTS_MAX / 2 + CROWDED_PLACES_MAX);
  assert.equal(bob('bells.ring', { times: 1 }), null);
  group.timeMs += SETTLE_EVERY_MS;
  assert.equal(ring(), CROWDED_PLACES_MAX);
});

test('at most 16 MB of a table follow one player between zones, whoever writes them', () => {
  const diary = feature('regional', {
    desks: table({ id: t.id, place: t.place }),
    pages: table({ player: t.player.key, page: t.int.key, text: page }),
  }).commands({
    write: takes({ to: t.player, page: t.int }, ({ pages }, { to, page: number }) => {
      pages.put({ player: to, page: number, text: PAGE });
    }),
  });
  const { all, region, settle } = zoned(world({ diary }));
  settle();
  let number = 0;
  const write = (from: number, to: number, at: number): string =>
    text(region.append('diary.write', { to, page: at }, { ...by(from, ++number), answeredBelow: number })).split(
      ' ',
    )[0] ?? '';
  assert.equal(
    passing((at) => write(1, 1, at)),
    159,
  );
  assert.deepEqual([write(2, 1, 500), write(1, 1, 1), write(2, 2, 1)], [USED_UP, 'done', 'done']);
  assert.deepEqual(all.faults, []);
});
