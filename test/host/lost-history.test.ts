import assert from 'node:assert/strict';
import test from 'node:test';
import type { AuditLogPage } from '../../src/adapters/node/audit/audit-log-file.ts';
import { LostHistory } from '../../src/host/archive/lost-history.ts';
import { type Rewind, rewindByLoss, rewindToBackup } from '../../src/services/topology/rewind.ts';
import { COVERED, markOf } from '../../src/wire/staff/audit-log.ts';

const LOSS = rewindByLoss(undefined, 5_000);

/** An audit log with a line at each of these positions and times, two to a page. */
function historyOf(lines: readonly (readonly [number, number])[], rewind: Rewind): LostHistory {
  const after = (_log: string, place: number): AuditLogPage => {
    const page = lines.filter(([order]) => order > place).slice(0, 2);
    const [upTo, atMs = 0] = page.at(-1) ?? [];
    if (upTo === undefined) return { kind: 'end' };
    return { kind: 'lines', lines: page.map(([order, ms]) => markOf(COVERED, order, ms)), upTo, atMs };
  };
  return new LostHistory([{ after }], () => rewind);
}

test('an archive that is ahead of a restored log is refused from the first new line on, until it is rebuilt', () => {
  for (const place of [12, 5_000_000]) {
    const lines: [number, number][] = [[10, 1_000]];
    const history = historyOf(lines, LOSS);
    const ahead = { place, atMs: 3_000 };
    assert.equal(history.faultIn('economy', ahead), undefined);
    lines.push([11, 6_000], [12, 6_001], [13, 6_002]);
    for (let round = 0; round < 2; round++) assert.match(history.faultIn('economy', ahead) ?? '', /--rebuild/);
    assert.equal(history.faultIn('economy', { place: 0, atMs: 0 }), undefined);
    assert.equal(history.faultIn('economy', { place: 10, atMs: 1_000 }), undefined);
  }
});

test('an archive that has nothing beyond the backup goes on', () => {
  const lines = [9, 10, 11].map((order) => [order, order === 11 ? 6_000 : order * 100] as const);
  for (const place of [9, 10]) {
    assert.equal(historyOf(lines, LOSS).faultIn('economy', { place, atMs: place * 100 }), undefined);
  }
});

test('an archive is refused whose last line the restored log has passed without one', () => {
  const history = historyOf(
    [
      [2, 1_000],
      [7, 6_000],
    ],
    LOSS,
  );
  assert.match(history.faultIn('auth', { place: 3, atMs: 2_000 }) ?? '', /--rebuild/);
});

test("an archive that stands at a checkpoint's mark from before the backup goes on", () => {
  const lines = [
    [2, 1_000],
    [7, 200_000],
  ] as const;
  const isRefused = (atMs: number, before?: Rewind): boolean =>
    historyOf(lines, rewindToBackup(60_000, 100_000, before)).faultIn('auth', { place: 3, atMs }) !== undefined;
  assert.deepEqual([isRefused(2_000), isRefused(59_000), isRefused(70_000)], [false, true, true]);
  const earlier = rewindToBackup(1_500, 20_000);
  assert.deepEqual(
    [isRefused(2_000, earlier), isRefused(2_000, LOSS), isRefused(30_000, earlier)],
    [true, true, false],
  );
});
