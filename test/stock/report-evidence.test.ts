// A flood of reports displaces no fresh evidence, and the table shrinks again afterwards.
import assert from 'node:assert/strict';
import test from 'node:test';
import { EVIDENCE_MAX, evidenceOf, isFlooded, keepEvidence, PLAYER_ROWS_MAX } from '../../src/stock/report-evidence.ts';

type Evidence = Parameters<typeof keepEvidence>[0];
const DAY_MS = 86_400_000;
const said = (number: number) => [{ channel: 'region', region: 'eu', number, player: 2, text: 'hi', timeMs: 0 }];

function emptyEvidence(): Evidence {
  const rows = new Map<string, Parameters<Evidence['insert']>[0]>();
  return {
    get count() {
      return rows.size;
    },
    get: (subject) => rows.get(subject),
    oldest: (count) => rows.values().take(count).toArray(),
    insert: (row) => rows.set(row.subject, row),
    delete: (subject) => rows.delete(subject),
  };
}

test('evidence outlasts a flood for two weeks, and then makes room', () => {
  const evidence = emptyEvidence();
  for (let number = 1; number <= EVIDENCE_MAX + 5; number++) keepEvidence(evidence, `eu/${number}`, said(number), 0);
  assert.deepEqual([evidenceOf(evidence, 'eu/1').length, isFlooded(evidence, 13 * DAY_MS)], [1, true]);
  for (let number = 1; number <= 9; number++) keepEvidence(evidence, `asia/${number}`, said(number), 14 * DAY_MS);
  assert.deepEqual([evidenceOf(evidence, 'eu/1').length, evidence.count], [0, EVIDENCE_MAX]);
});

test("a player who has accomplices report their harmless lines can't push the first ones out", () => {
  const evidence = emptyEvidence();
  for (let number = 1; number <= 99; number++) keepEvidence(evidence, 'player/2', said(number), number);
  const numbers = evidenceOf(evidence, 'player/2').map(({ number }) => number);
  assert.deepEqual([numbers.length, numbers[0], numbers.at(-1)], [PLAYER_ROWS_MAX, 1, 99]);
});
