// Makes erasures and staff's edits reach rows that move between the logs of a region, or between shards.
//
// An erasure visits the logs one by one, so a row could slip from a log that it hasn't visited into one that it has.
// Each log therefore remembers whom it has erased, and blanks their texts in rows that arrive later.
import { noteLimit } from '../../base/reached-limits.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { playersNamedIn } from '../../wire/personal-marks.ts';
import {
  ERASED,
  findPersonal,
  type PersonalPage,
  type PersonalPlace,
  type PersonalRow,
  type RowEdit,
  type RowValues,
} from '../../wire/personal.ts';
import { type HeldFeature, markedTablesOf } from '../personal/declared-rows.ts';
import { editRow, holderOf } from '../personal/edit-rows.ts';
import { personalPage, personalRow } from '../personal/find-rows.ts';
import { hiddenRows } from '../personal/hidden-rows.ts';
import { hiddenIn } from '../tables/hidden-values.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { argsOf } from '../core/replies.ts';
import { rowId } from './pointers.ts';
import type { Pointer, ZoneState } from './zone-state.ts';
import type { Zone } from './zone.ts';

/** The log remembers this many erased players, and forgets the oldest beyond that. */
const ERASED_MAX = 100_000;
/** One entry searches this many pages for erased players, and the next entry goes on. */
export const ERASURE_PAGES_MAX = 8;

/** The twin test puts a function here for each of its states, because no command names the rows that this file blanks. */
export const blankingTaps: WeakMap<object, (blank: () => void) => void> = new WeakMap();

/** A zone or a shard has these. */
interface Erasing {
  readonly state: Pick<ZoneState, 'erased'>;
  readonly zoned: readonly RunningFeature[];
}

/** Takes the edit with which an erasure ends in this log. It changes no row of a player, so it returns `false`. */
export function noteErased({ erased }: Erasing['state'], { of, key: player }: RowEdit): boolean {
  if (of !== ERASED || typeof player !== 'number') return false;
  erased.put({ player, from: 'null', dueMs: 0 });
  if (erased.size <= ERASED_MAX) return false;
  noteLimit('zone-erasures');
  erased.delete(erased.oldest?.player ?? player);
  return false;
}

/** Blanks the rows that arrived between an erasure's last search and its end. A row that leaves first is blanked as it arrives. */
export function finishErasures(zone: Erasing): void {
  const { erased } = zone.state;
  for (let room = ERASURE_PAGES_MAX; room > 0; room--) {
    const due = erased.first('dueMs');
    if (due === undefined) return;
    const { player } = due;
    const { next } = blankPage(zone.zoned, player, JSON.parse(due.from) as PersonalPlace | null);
    erased.update(player, { from: JSON.stringify(next), dueMs: next === null ? null : 0 });
  }
}

/** Blanks one page of a player's rows. Returns the page as it was before. */
export function blankPage(parts: readonly HeldFeature[], player: number, from: PersonalPlace | null): PersonalPage {
  const { rows, next } = personalPage(parts, { player, from });
  for (const row of rows) {
    const part = holderOf(parts, { of: row.erased?.of ?? row.of });
    if (part !== undefined) blank(part, row);
  }
  return { rows, next };
}

/** Blanks the texts of erased players in the rows that this entry has written. */
export function blankArrived(zone: Erasing): void {
  const { erased } = zone.state;
  for (const part of erased.size === 0 ? [] : zone.zoned) {
    const tables = markedTablesOf(part);
    for (const { table, row } of part.feature.undoLog?.(part.state).changed(true) ?? []) {
      const marked = tables.find((each) => each.table.name === table);
      if (marked === undefined || row === undefined) continue;
      for (const player of playersNamedIn(marked.marks, row as RowValues))
        if (erased.has(player)) blank(part, personalRow(marked, row as RowValues, player));
      for (const player of hiddenIn(row).flatMap(({ authors }) => authors)) {
        const now = erased.has(player) ? marked.table.get(marked.table.keyOf(row)) : undefined;
        for (const found of now === undefined ? [] : hiddenRows(marked.table, now as RowValues, player))
          blank(part, found);
      }
    }
  }
}

/** A row that can't be without its text goes as a whole, as in `erase-in-log.ts`. */
function blank(part: HeldFeature, { of, key, erased }: PersonalRow): void {
  if (erased === undefined) return;
  const edit = (): void => {
    if (!editRow(part, { of, key, ...erased }, '')) editRow(part, { of, key, was: {}, set: null }, '');
  };
  const tap = blankingTaps.get(part.state as object);
  if (tap === undefined) edit();
  else tap(edit);
}

/**
 * Returns the player whose rows a search of the region's log must wait for. A partition that moves between two searches
 * would be missed, so the caller gathers it here.
 */
export function absentPlayer(zone: Zone, search: Uint8Array): number | undefined {
  const args = zone.isRegion ? argsOf(findPersonal.args, search) : undefined;
  return args === undefined || args instanceof InvalidInputError || zone.has(args.player) ? undefined : args.player;
}

/** Returns the pointer of the first edited row that has left this log. The log then applies none of the edits. */
export function pointerOfEdits(zone: Zone, edits: readonly RowEdit[]): Pointer | undefined {
  const { pointers } = zone.state;
  for (const { of, key } of edits) {
    const pointer = pointers.get(rowId(of, JSON.stringify(key)));
    if (pointer === undefined) continue;
    const tables = zone.zoned.flatMap(({ feature, state }) => feature.tables?.(state) ?? []);
    if (tables.find(({ name }) => name === of)?.has(key as never) !== true) return pointer;
  }
  return undefined;
}
