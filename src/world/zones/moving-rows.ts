// Takes rows out of a log's zoned features, puts arriving rows in, and sends on rows that stand outside its tiles.
//
// 1. A row is in one log's tables, in one letter, or kept by one log. It is never dropped.
// 2. A row with a place and the rows that belong to it are put together, or kept together. A player counts as absent
//    while any of their rows are kept.
// 3. A row of newer code is kept until this log has that code. Converting it back would lose its new columns.
import { InvalidInputError, invariant } from '../../base/errors.ts';
import type { MovingRow, PlayerPartition } from '../../wire/zones/zone-letters.ts';
import { ZONES } from '../../wire/zones/zones.ts';
import type { Feature } from '../core/feature.ts';
import { hasCopies } from './copied-news.ts';
import { post } from './letters.ts';
import { movingTo } from './moving-maps.ts';
import { point, rowId, unpoint } from './pointers.ts';
import { sendRules } from './waiting-rules.ts';
import type { Zone } from './zone.ts';
import type { CarriedRow, Partition, Zoning } from '../partitions/zoning.ts';

/** Rows that fit no table are tried again this often. */
const KEPT_AGAIN_MS = 1_000;
const RETRIED_PER_ENTRY_MAX = 256;
/** One entry sends or puts about this many rows of players, because an entry that changes too many fails each time. */
export const SENT_ROWS_PER_ENTRY_MAX = 10_000;

export function versionName({ name, version }: Pick<Feature, 'name' | 'version'>): string {
  return `${name} ${version}`;
}

export function takeRows(zone: Zone, partition: Partition): readonly MovingRow[] {
  return movingRows(zone, (zoning, state) => zoning.take(state, partition));
}

/** Call it before the letter with these rows, which belong to no player. `isTile` says that their place leaves too. */
export function sendAhead(zone: Zone, to: number, rows: readonly MovingRow[], isTile: boolean): void {
  sendRules(zone, to, rows);
  const departure = { from: zone.number, to, things: isTile ? undefined : new Set(rows.map(({ anchor }) => anchor)) };
  const ahead = movingRows(zone, (zoning, state) => zoning.sendsAhead?.(state, departure) ?? []);
  if (ahead.length > 0) post(zone, to, 'rows', ahead);
}

function movingRows(zone: Zone, rowsOf: (zoning: Zoning, state: unknown) => readonly CarriedRow[]): MovingRow[] {
  return zone.zoned.flatMap(({ feature: { name: feature, version, zoning }, state }) =>
    (zoning === undefined ? [] : rowsOf(zoning, state)).map(({ table, key, anchor, bytes }) => {
      return {
        feature,
        version,
        sinceMs: zone.head.rulesSinceMs,
        table,
        key,
        bytes,
        anchor: anchor === undefined ? '' : rowId(anchor.table, anchor.key),
      };
    }),
  );
}

/** Puts rows that belong to no player. */
export function putPlaced(zone: Zone, rows: readonly MovingRow[]): void {
  const groups = Map.groupBy(rows, ({ anchor, table, key }) => (anchor === '' ? rowId(table, key) : anchor));
  for (const group of groups.values()) putOrKeep(zone, group, 0);
}

/** `player` is 0 unless the rows are a player's. */
export function putOrKeep(zone: Zone, rows: readonly MovingRow[], player: number): void {
  const why = putAll(zone, rows);
  if (why === undefined) return;
  zone.state.kept.insert({ id: zone.nextId(), player, rows, why, dueMs: zone.nowMs + KEPT_AGAIN_MS });
  point(zone, rows, zone.number, zone.head.clock);
  zone.means.failed(ZONES, new InvalidInputError(`${why}. The log keeps the row, and tries again each second`));
}

/** Keeps a player's rows out of the tables until `dueMs`, in portions that one entry can put. */
export function setAside(zone: Zone, { player, rows }: Pick<PlayerPartition, 'player' | 'rows'>, dueMs: number): void {
  for (let from = 0; from < rows.length; from += SENT_ROWS_PER_ENTRY_MAX) {
    const some = rows.slice(from, from + SENT_ROWS_PER_ENTRY_MAX);
    zone.state.kept.insert({ id: zone.nextId(), player, rows: some, why: '', dueMs });
  }
}

/** Returns the player of each portion that was put, or 0 for rows with a place. */
export function retryKept(zone: Zone): readonly number[] {
  const { kept } = zone.state;
  const players: number[] = [];
  for (let room = RETRIED_PER_ENTRY_MAX, rows = 0; room > 0 && rows < SENT_ROWS_PER_ENTRY_MAX; room--) {
    const due = kept.first('dueMs');
    if (due === undefined || due.dueMs > zone.nowMs) break;
    const why = putAll(zone, due.rows);
    if (why !== undefined) {
      kept.update(due.id, { why, dueMs: zone.nowMs + KEPT_AGAIN_MS });
      continue;
    }
    kept.delete(due.id);
    players.push(due.player);
    rows += due.rows.length;
  }
  return players;
}

/** Puts all rows or none. Returns the reason for none. */
function putAll(zone: Zone, rows: readonly MovingRow[]): string | undefined {
  const takeBack = zone.means.mark();
  for (const row of rows) {
    const why = put(zone, row);
    if (why === undefined) continue;
    takeBack();
    return why;
  }
  unpoint(zone, rows);
  return undefined;
}

function put(zone: Zone, { feature: name, version, sinceMs, table, key, bytes }: MovingRow): string | undefined {
  const part = zone.zoned.find(({ feature }) => feature.name === name);
  const zoning = part?.feature.zoning;
  const row = { table, key, bytes };
  const isOlder = zone.head.outdated.some(
    (each) => each.name === versionName({ name, version }) && sinceMs <= each.untilMs,
  );
  if (part === undefined || zoning === undefined || !(isOlder || zoning.understands(row)))
    return `the row ${key} of ${table} comes from code that this log doesn't have yet`;
  try {
    return zoning.put(part.state, row);
  } catch (cause) {
    return `the row ${key} of ${table} can't be stored: ${cause instanceof Error ? cause.message : String(cause)}`;
  }
}

/** Sends each row that the entry has written outside this log's tiles to the log that serves its place. */
export function sendStrays(zone: Zone): void {
  if (zone.isRegion && zone.head.owners.length === 0) return;
  let leaving: Map<number, MovingRow[]> | undefined;
  for (const { feature, state } of zone.zoned) {
    for (const { table, key, place } of feature.zoning?.placed(state) ?? []) {
      if (zone.serves(place) || movingTo(zone, place) === zone.number) continue;
      // A row must not overtake the news that it refers to.
      const to = zone.isRegion || !hasCopies(zone) ? zone.owners.logAt(place) : zone.region;
      leaving ??= new Map();
      const rows = leaving.get(to) ?? [];
      for (const row of takeRows(zone, { kind: 'row', table, key })) rows.push(row);
      leaving.set(to, rows);
    }
  }
  for (const [to, rows] of leaving ?? []) sendRows(zone, to, rows);
}

export function sendRows(zone: Zone, to: number, rows: readonly MovingRow[]): void {
  invariant(to !== zone.number, 'rows leave for another log');
  sendAhead(zone, to, rows, false);
  point(zone, rows, to, post(zone, to, 'rows', rows));
}
