// Remembers where each row went that has left this log, so that commands and events can follow it.
//
// 1. A pointer is written in the entry that sends its row. It stays while that row exists anywhere.
// 2. A row that comes back deletes its pointer, and those of the rows that belonged to it. So pointers form no circle.
// The log asks now and then whether a row still exists. That bounds the pointers by the rows.
import { invariant } from '../../base/errors.ts';
import type { LetterBody, MovingRow } from '../../wire/zones/zone-letters.ts';
import { hasId, noteEnded } from './birth-logs.ts';
import { post } from './letters.ts';
import { firstDueMs, type Pointer } from './zone-state.ts';
import type { Zone } from './zone.ts';

/** The log asks this often whether the row of a pointer still exists. */
export const POINTER_CHECK_MS = 600_000;
/** A rule that a pointer holds up makes the log ask sooner, but not more often than this. */
const RECHECK_MS = 250;
const CHECKED_PER_ENTRY_MAX = 1_024;

/** `key` is the row's key as text. */
export function rowId(table: string, key: string): string {
  return `${table} ${key}`;
}

/** A log that keeps rows which fit no table points to itself. */
export function point(zone: Zone, rows: readonly MovingRow[], to: number, stamp: number): void {
  invariant(
    to === zone.number || stamp === zone.peer(to).sent,
    'a pointer names the letter that has just taken its row',
  );
  for (const { table, key, anchor } of rows) {
    const id = rowId(table, key);
    zone.state.pointers.put({ id, anchor, to, stamp, dueMs: checkMs(zone, { table, id, anchor, to }) });
  }
}

/** The pointer of a row that belongs to another row goes with that row's. With a `t.id`, calls follow it, so it's checked too. */
function checkMs(
  zone: Zone,
  { table, id, anchor, to }: Pick<Pointer, 'id' | 'anchor' | 'to'> & Pick<MovingRow, 'table'>,
): number | null {
  const isChecked = anchor === id || anchor === '' || hasId(zone, table);
  return isChecked && to !== zone.number ? zone.nowMs + POINTER_CHECK_MS : null;
}

/** These rows are in this log's tables now. */
export function unpoint(zone: Zone, rows: readonly MovingRow[]): void {
  for (const { table, key, anchor } of zone.state.pointers.size === 0 ? [] : rows) {
    const id = rowId(table, key);
    if (anchor === id) drop(zone, id);
    else zone.state.pointers.delete(id);
  }
}

function drop({ state: { pointers } }: Zone, anchor: string): void {
  for (const { id } of pointers.by('anchor', anchor)) pointers.delete(id);
}

/** Whether the log that a pointer names has confirmed the row. */
export function isConfirmed(zone: Zone, { to, stamp }: Pointer): boolean {
  return to !== zone.number && zone.peer(to).confirmed >= stamp;
}

/** Makes the log ask soon whether this pointer's row still exists. */
export function doubt(zone: Zone, pointer: Pointer): void {
  const id = pointer.dueMs === null ? pointer.anchor : pointer.id;
  const dueMs = zone.state.pointers.get(id)?.dueMs ?? null;
  if (dueMs === null || dueMs - POINTER_CHECK_MS + RECHECK_MS > zone.nowMs) return;
  zone.state.pointers.update(id, { dueMs: zone.nowMs });
}

/** Only staff's edits follow the pointers of a player's rows, so those simply expire. */
export function checkPointers(zone: Zone): void {
  const { pointers } = zone.state;
  if (firstDueMs(pointers) > zone.nowMs) return;
  const asked: Pointer[] = [];
  for (let room = CHECKED_PER_ENTRY_MAX; room > 0 && firstDueMs(pointers) <= zone.nowMs; room--) {
    const due = pointers.first('dueMs') as Pointer;
    if (due.anchor === '') pointers.delete(due.id);
    else asked.push(pointers.update(due.id, { dueMs: zone.nowMs + POINTER_CHECK_MS }));
  }
  for (const [to, some] of Map.groupBy(asked, (each) => each.to)) post(zone, to, 'askRows', some);
}

/** A row is gone if this log neither has it, nor has sent it on since the asker's pointer was written. */
export function answerAskRows(zone: Zone, asked: LetterBody<'askRows'>, origin: number): void {
  const gone = asked.filter(({ id, stamp }) => (zone.state.pointers.get(id)?.stamp ?? 0) <= stamp && !hasRow(zone, id));
  if (gone.length > 0) post(zone, origin, 'gone', gone);
}

export function dropGone(zone: Zone, gone: LetterBody<'gone'>): void {
  for (const { id, stamp } of gone) {
    if (zone.state.pointers.get(id)?.stamp !== stamp) continue;
    zone.state.pointers.delete(id);
    drop(zone, id);
    noteEnded(zone, id);
  }
}

/** Remembers the rows that the entry has deleted. A row that it has sent away has a pointer instead. */
export function noteDeleted(zone: Zone): void {
  if (zone.state.peers.size === 0) return;
  for (const { feature, state } of zone.zoned) {
    for (const { table, key } of feature.zoning?.removed?.(state) ?? []) {
      const id = rowId(table, key);
      if (!zone.state.pointers.has(id)) noteEnded(zone, id);
    }
  }
}

function hasRow(zone: Zone, id: string): boolean {
  const gap = id.indexOf(' ');
  const partition = { kind: 'row', table: id.slice(0, gap), key: id.slice(gap + 1) } as const;
  const takeBack = zone.means.mark();
  const isHere = zone.zoned.some(({ feature, state }) => (feature.zoning?.take(state, partition).length ?? 0) > 0);
  takeBack();
  return isHere;
}
