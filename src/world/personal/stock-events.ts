// Says where the events of stock features name players.
//
// `skipped-rows.ts` asks here. A studio's event says it by its columns, but stock events are older than such marks.
import type { EventShape } from '../../wire/events/events.ts';
import type { PersonalMarks } from '../../wire/personal-marks.ts';
import { formOf } from '../../wire/schema.ts';
import { PLAYER_MARK } from '../hooks/personal-rules.ts';

/** Stock events name their player by one of these fields. */
const NAMING: readonly string[] = ['player', 'owner'];

/** Returns the event with its marks. */
export function markedStockEvent(event: EventShape<unknown>): EventShape<unknown> {
  const form = formOf(event.args);
  const named = NAMING.filter((name) => form.kind === 'object' && Object.hasOwn(form.fields, name));
  const marks: PersonalMarks = Object.fromEntries(named.map((name) => [name, PLAYER_MARK]));
  // A stock feature marks each text that an erasure blanks.
  const { erased: _erased, columns: _columns, ...personal } = event.personal ?? {};
  return { ...event, personal: { ...personal, marks: { ...marks, ...event.personal?.marks } } };
}
