// Makes erasures and staff's corrections reach the rows that travel in slots.
//
// A shard makes none of a command's edits while one of its rows may be elsewhere. An erasure would otherwise take that
// row for one that can't be blanked, and delete it.
import { rejected } from '../../base/errors.ts';
import { HOMES, SHARD_AWAY } from '../../wire/economy/homes.ts';
import { ELSEWHERE } from '../../wire/economy/journeys.ts';
import { editRows, type RowEdit } from '../../wire/personal.ts';
import { type Command, command } from '../core/feature.ts';
import { tablesOf } from '../personal/declared-rows.ts';
import type { LocatedCall } from '../core/rollback-scope.ts';
import { blankArrived, finishErasures } from '../zones/moving-erasures.ts';
import { AWAY_MS } from './letters.ts';
import { borrow } from './loans.ts';
import type { Shard } from './shard.ts';

/** Returns the call that runs in place of such edits. The hub then gathers the owners, and the asker repeats the edits. */
export function inPlaceOfEdits(shard: Shard, edits: readonly RowEdit[]): LocatedCall<Command> | undefined {
  const tables = shard.owning.flatMap(tablesOf);
  const absent = edits.flatMap(({ of, key, was }) => {
    const table = tables.find(({ name }) => name === of);
    if (table?.plan.owner === undefined) return [];
    const owner = was[table.plan.owner] ?? key;
    if (typeof owner !== 'number') return [];
    // The hub's rows would replace an edit of staked ones.
    return shard.hasStaked(owner) || !(table.has(key as never) || shard.holds(owner)) ? [owner] : [];
  });
  const part = shard.parts.find(({ feature }) => feature.name === HOMES);
  if (absent.length === 0 || part === undefined) return undefined;
  const call = command('service', { ...editRows, refusals: [ELSEWHERE, SHARD_AWAY] }, () => {
    const overdue = shard.isHub ? absent.filter((owner) => !borrow(shard, owner, AWAY_MS)) : [];
    if (overdue.length > 0) return rejected(SHARD_AWAY);
    if (shard.isHub || absent.every((owner) => shard.isResident(owner))) shard.means.undo();
    return rejected(ELSEWHERE, "the row's owner lives in another shard: send the edit to the hub");
  });
  return { part, call: call as Command };
}

/** Ends an entry. `hasWritten` says that slots may have brought rows, or that jobs may have written some. */
export function blankErased(shard: Shard, hasWritten: boolean): void {
  const { state, parts } = shard;
  if (state.erased.size === 0 || (!hasWritten && state.erased.first('dueMs') === undefined)) return;
  const erasing = { state, zoned: parts.filter(({ feature }) => shard.guarded(feature.name) !== undefined) };
  if (hasWritten) blankArrived(erasing);
  finishErasures(erasing);
}
