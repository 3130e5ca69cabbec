// Gives a restored log the answers and the waiting events that its newest state has in `$zones`.
//
// `restore` calls it. It never passes a move, so both states have the same players and tiles.
import type { Table } from '../tables/table.ts';
import { eventSubject } from './waiting-rules.ts';
import type { WaitingEvent, ZoneState } from './zone-state.ts';

/** `isKept` says whether the log keeps the newest cursor for an origin. Nobody sends those events again. */
export function continueZone(restored: ZoneState, newest: ZoneState, isKept: (origin: number) => boolean): void {
  const replace = <Row extends object>(table: Table<Row>, rows: Iterable<Row>): void => {
    // One entry may change only so many rows, and this is none.
    for (const row of Array.from(table)) {
      table.delete(table.keyOf(row));
      restored.undoLog.commit();
    }
    for (const row of rows) {
      table.put(row);
      restored.undoLog.commit();
    }
  };
  const waiting: readonly WaitingEvent[] = [
    ...[...restored.waiting].filter(({ origin }) => !isKept(origin)),
    ...[...newest.waiting].filter(({ origin }) => isKept(origin)),
  ];
  // The notes of events have no time, and go with their events.
  const notes = waiting.flatMap(
    ({ id, origin }) => (isKept(origin) ? newest : restored).rules.get(eventSubject(id)) ?? [],
  );
  replace(restored.rules, [...[...restored.rules].filter(({ dueMs }) => dueMs !== null), ...notes]);
  replace(restored.sessions, newest.sessions);
  replace(restored.earlier, newest.earlier);
  replace(restored.waiting, waiting);
  const { answerBytes, earlierUntilMs, serial } = newest.head.get();
  restored.head.update({ answerBytes, earlierUntilMs, serial, eventsMs: waiting.length > 0 ? 0 : null });
  restored.undoLog.commit();
}
