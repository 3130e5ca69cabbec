// Stores which realms have a player online, and moves those marks with the player's slot.
//
// `visits-feature.ts` has the table, which is empty until a world has realms. `world/homes/online-marks.ts` fills it.
import { boolean, decodeWith, encodeWith, integer, list, object, text } from '../../wire/schema.ts';
import type { MarkingVisits } from '../../world/homes/online-marks.ts';
import type { SlotPart } from '../../world/partitions/slot-part.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';

/** No world has more features times realms. */
const MARKS_MAX = 65_536;
const count = integer(0, Number.MAX_SAFE_INTEGER);
const mark = object({ feature: text(1, 64), log: count, isEnded: boolean() });
const columns = { player: count, marks: list(mark, MARKS_MAX) };

export interface Marks extends Pick<MarkingVisits, 'marksOf' | 'setMarks'> {
  readonly online: Table<RowOf<typeof columns>, number>;
}

export function createMarks(undoLog: UndoLog): Marks {
  const online = createTable({ name: 'online', columns, key: 'player', told: [], isFrozen: false }, undoLog);
  return {
    online,
    marksOf: (player) => online.get(player)?.marks ?? [],
    setMarks: (player, marks) => void (marks.length === 0 ? online.delete(player) : online.put({ player, marks })),
  };
}

export const marksInSlots: SlotPart<Marks & { readonly undoLog: UndoLog }> = {
  owned: [],
  watch() {},
  take({ online, undoLog }, player) {
    const row = online.get(player);
    if (row === undefined) return undefined;
    undoLog.moving(() => online.delete(player));
    return encodeWith(columns.marks, row.marks);
  },
  put({ online, undoLog }, player, bytes) {
    if (bytes !== undefined) undoLog.moving(() => online.put({ player, marks: decodeWith(columns.marks, bytes) }));
  },
};
