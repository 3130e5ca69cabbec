// Sends the changes of a restore to their logs, as many in each staff call as fit.
//
// Invariant: each call is noted before it leaves. So no run repeats a change that may have happened.
import type { TableLog } from '../../../services/outside/table-search.ts';
import { logOfId } from '../../../wire/economy/journeys.ts';
import { EDITS_MAX } from '../../../wire/personal.ts';
import type { RestoredRow, RowResult } from '../../../wire/staff/row-search.ts';
import { PLAYERS_MAX, STAFF_BYTES_MAX } from '../../../wire/staff/staff-calls.ts';
import type { Home } from '../../../world/partitions/table-zoning.ts';
import type { Difference, RestoredTable } from './row-differences.ts';

/** The table's name and the time need the rest. */
const ROWS_BYTES_MAX: number = STAFF_BYTES_MAX - 1_024;

export interface Sending extends Pick<RestoredTable, 'feature' | 'table'> {
  readonly logs: readonly TableLog[];
  /** Makes one staff call. Returns a sentence instead if the call has surely changed nothing. */
  call(log: string, rows: readonly RestoredRow[]): Promise<readonly RowResult[] | string>;
  /** Notes durably that these rows may change. Its result then notes those that have. */
  begin(rows: readonly Difference[]): (done: readonly Difference[]) => void;
}

/** Returns each row's last result by its name, or the sentence of the call that has stopped the work. */
export async function sendChanges(
  changes: readonly Difference[],
  o: Sending,
): Promise<ReadonlyMap<string, RowResult> | string> {
  const results = new Map<string, RowResult>();
  for (const [way, all] of Map.groupBy(changes, wayFinder(o))) {
    for (let rows of batchesOf(all, results)) {
      for (const log of way.split(' ')) {
        if (rows.length === 0) break;
        const end = o.begin(rows);
        const edits = rows.map(({ edit }) => edit);
        const answers = await o.call(log, edits);
        end(typeof answers === 'string' ? [] : rows.filter((_row, at) => answers[at] === 'done'));
        if (typeof answers === 'string') return answers;
        for (const [at, { name }] of rows.entries()) results.set(name, answers[at] ?? 'changed');
        rows = rows.filter((_row, at) => answers[at] === 'elsewhere');
      }
    }
  }
  return results;
}

/**
 * Returns a function that names the logs to ask for a row, with spaces between them. A hub or a region fetches players'
 * rows. A returning thing passes all zones, which may have it, and comes last to the log that may add it.
 */
function wayFinder({ feature, table, logs }: Sending): (row: Difference) => string {
  const of = `${feature.name}.${table}`;
  const home = JSON.parse(feature.zoning?.homes?.get(of) ?? 'null') as Home | null;
  const hasId = feature.zoning?.hasId?.(of) === true;
  return ({ region, log, key }) => {
    if (region === null || home === null || home.kind === 'player') return region ?? logs[0]?.log ?? '';
    if (log !== undefined) return log;
    const inRegion = logs.filter((each) => each.region === region);
    const last = inRegion.find(({ number }) => hasId && number === logOfId(Number(key)))?.log ?? region;
    return [...inRegion.map((each) => each.log).filter((each) => each !== last), last].join(' ');
  };
}

/** A call's record names all its players, so that each player's history shows it. */
function* batchesOf(rows: readonly Difference[], results: Map<string, RowResult>): Generator<readonly Difference[]> {
  const encoder = new TextEncoder();
  let [batch, players, bytes] = [new Array<Difference>(), new Set<number>(), 0];
  for (const row of rows) {
    const size = encoder.encode(JSON.stringify(row.edit)).length + 1;
    if (size > ROWS_BYTES_MAX) {
      results.set(row.name, { refused: 'it is too large for a staff call' });
      continue;
    }
    const named = players.size + row.players.filter((player) => !players.has(player)).length;
    if (batch.length === EDITS_MAX || named > PLAYERS_MAX || bytes + size > ROWS_BYTES_MAX) {
      yield batch;
      [batch, players, bytes] = [[], new Set(), 0];
    }
    batch.push(row);
    for (const player of row.players) players.add(player);
    bytes += size;
  }
  yield batch;
}
