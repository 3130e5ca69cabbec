// What is wrong in a world, as its operators are told.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { problemsOf, runbookEntries, troublesOf } from '../../src/wire/status/troubles.ts';
import type { HoldingsTotals } from '../../src/wire/status/world-view.ts';

const items = { expected: 3, counted: 3 };
const reported = (holdings: HoldingsTotals): readonly string[] => troublesOf({ nodes: [], troubles: [], holdings });

test('gold that nobody made is a trouble, and so is a delivery that was not what was sent', () => {
  const gold = { expected: 1_000, counted: 1_000 };
  const between = { gold: 0, items: 0, commands: 0, oldestMs: 0, miscounts: 0 };
  assert.deepEqual(reported({ gold, items, between }), []);
  assert.match(
    reported({ gold: { ...gold, counted: 1_005 }, items }).join(),
    /^DATA ERROR in economy: expected 1000 gold and 3 items, found 1005 gold/,
  );
  assert.match(reported({ gold, items, between: { ...between, miscounts: 1 } }).join(), /1 deliveries between shards/);
});

test('each problem has an entry in the runbook', () => {
  const runbook = readFileSync(new URL('../../docs/operate/runbook.md', import.meta.url), 'utf8');
  const headings = new Set(
    runbook
      .split('\n')
      .filter((line) => line.startsWith('## '))
      .map((line) => line.slice(3)),
  );
  for (const entry of runbookEntries) assert.ok(headings.has(entry), `${entry} is no heading of the runbook`);
});

test('what follows from a node that does not run comes after it', () => {
  const group = { group: 'auth', leader: undefined, term: 1, commit: 0, waiting: 0, members: [] };
  const node = { name: 'global-1', condition: 'down', cause: undefined };
  const texts = problemsOf({ nodes: [node], groups: [group], troubles: [] } as never).map(({ text }) => text);
  assert.deepEqual(texts, [
    'global-1: stopped. To start it, run `bluemarble node restart global-1`',
    "auth: no leader, so players can't change anything there",
  ]);
  const starting = { nodes: [{ ...node, condition: 'starting' }], groups: [group], troubles: [] } as never;
  assert.deepEqual(problemsOf(starting), [], 'a world that starts has no leaders yet');
  const later = problemsOf({ ...(starting as object), upMs: 600_000 } as never);
  assert.deepEqual(
    later.map(({ entry }) => entry),
    ['A group has no leader'],
    'a node that starts again and again hides nothing',
  );
});

test('a problem names the entry that helps, whatever a studio calls its features', () => {
  const entryOf = (about: string): string | undefined => {
    return problemsOf({ nodes: [], troubles: [{ node: 'eu', about, text: 'it fails', times: 1, lastsMs: 0 }] })[0]
      ?.entry;
  };
  for (const call of ['stores.buy', 'archive.add', 'market.sell'])
    assert.equal(entryOf(`${call} in economy`), 'A feature has an error');
  assert.equal(entryOf('archive'), 'An external service fails');
  assert.equal(entryOf('log economy'), 'An external service fails');
  assert.equal(entryOf('log-ins'), 'The world is slow');
  assert.equal(entryOf('region eu'), 'A folder went back in time');
});
