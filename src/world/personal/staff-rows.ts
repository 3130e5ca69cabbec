// Shows a recorded staff call to the player that it acted on, and says what an erasure makes of it.
//
// `find-rows.ts` asks here, because the marks of columns can't describe arguments that are kept as JSON.
import type { PersonalRow, RowValues } from '../../wire/personal.ts';
import { blankedRecord, playersOf, readableCall, STAFF_CALLS } from '../../wire/staff/staff-records.ts';

const NOTHING: Uint8Array = new Uint8Array(0);

/** `shown` is the row as the marks of its columns show it. */
export function staffCallRow(shown: PersonalRow, row: RowValues, player: number): PersonalRow {
  const readable = { of: shown.of, key: shown.key, row: readableCall(shown.row, player) };
  const { state, value } = row;
  // The second person must still see a call that they can confirm, and an open call has no answer to blank yet.
  if (state === 'waiting' || state === 'asked') return readable;
  const texts = blankedRecord(STAFF_CALLS, row, new Set([player]));
  if (Object.keys(texts).length === 0) return readable;
  // The answer may repeat a name. A repeat of the call still gets `done`.
  const hasValue = value instanceof Uint8Array && value.length > 0 && playersOf(row).length === 1;
  return { ...readable, erased: { was: { state }, set: { ...texts, ...(hasValue ? { value: NOTHING } : {}) } } };
}
