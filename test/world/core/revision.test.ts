// A leader raises its log to the revision that all nodes know, and a gate lives for one release.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { FIRST_REVISIONS, PREVIOUS_REVISION, REVISION } from '../../../src/world/core/revision.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
/** Add each release. If it keeps the revision, it can have no gate. */
const REVISIONS_BY_RELEASE = { '0.4': 2, '0.5': 3 };
const notes = feature('linearizable', { pages: table({ page: t.id }) }).queries({ all: ({ pages }) => pages.all() });

/** Lists the gates that no node of the previous release needs. */
function expired(gates: Record<string, number>, revisionOfPrevious: number) {
  return Object.entries(gates).flatMap(([name, revision]) => (revision <= revisionOfPrevious ? name : []));
}

test('a log keeps the previous revision until all nodes know the next, and a restarted leader lowers none', () => {
  let common = 0;
  const rules = { ...onlyThese(world({ notes })), foundingRevision: PREVIOUS_REVISION, commonRevision: () => common };
  const { machine, revision } = createVersionedMachine(rules, HERE);
  const revisions = [0, PREVIOUS_REVISION, REVISION, 0].map((each, at) => {
    common = each;
    const command = machine.opening?.();
    if (command !== undefined) machine.apply({ index: at + 1, timeMs: 1, command });
    return revision();
  });
  assert.deepEqual(revisions, [PREVIOUS_REVISION, PREVIOUS_REVISION, REVISION, REVISION]);
});

test('no gate is older than the previous release', () => {
  const [, release] =
    /^## (\d+\.\d+)/m.exec(readFileSync(new URL('../../../CHANGELOG.md', import.meta.url), 'utf8')) ?? [];
  const [[, previous = 0] = [], [newest, revision] = []] = Object.entries(REVISIONS_BY_RELEASE).slice(-2);
  assert.deepEqual([newest, revision], [release, REVISION], "list the changelog's newest release with its revision");
  assert.deepEqual(expired(FIRST_REVISIONS, previous), [], 'delete these gates, with their old branches');
});

test('a gate of the previous release counts as too old, and one of this release does not', () => {
  assert.deepEqual(expired({ old: 2, young: 3 }, 2), ['old']);
});
