// Judges a gap in the backup of a world whose nodes forget entries within seconds.
import assert from 'node:assert/strict';
import type { Bucket } from '../../../src/runtime/ports.ts';
import { readCatalogs } from '../../../src/services/backup/catalog.ts';
import { FOLDER_BUNDLES } from '../../../src/services/backup/format.ts';
import { STORE } from '../../../src/wire/calls/levels.ts';

/** This covers a seed's outage of the bucket, a failover or restart, and the next base. */
const GAP_SECONDS_MAX = 12;

/** Throws unless each log that lacks the moment has a new or restarted leader, which never had the missing entries. */
export async function assertExcusedGap(bucket: Bucket, moment: number): Promise<void> {
  const { logs } = (await readCatalogs(bucket)).at(-1) ?? assert.fail('no timeline');
  let excused = 0;
  for (const all of logs.values()) {
    const serving = all.filter(({ from }) => from < Infinity);
    if (all[0]?.log === STORE || serving.some(({ from, last }) => from <= moment && moment <= last.moment)) continue;
    const before = serving.findLast(({ last }) => last.moment < moment);
    const next = serving.find(({ from }) => from > moment);
    // The log has left the world.
    if (next === undefined) continue;
    const { term = 0, index = 0, moment: since = moment } = before?.last ?? {};
    // A primary that restarts quickly keeps its epoch, but begins another folder of bundles.
    const isRestarted = next.firstBundle - (next.firstBundle % FOLDER_BUNDLES) > (before?.lastBundle ?? 0);
    assert.ok(next.last.term > term || isRestarted, `${next.name} has a gap without a new leader`);
    assert.ok(next.after.index > index, `${next.name} has a gap, although the bucket has its entries`);
    assert.ok(next.from - 1 - since <= GAP_SECONDS_MAX, `${next.name} has a long gap`);
    excused += 1;
  }
  assert.ok(excused > 0, `no failover explains the gap at ${moment}`);
}
