// Says where the events of stock features name players and have their texts.
//
// `skipped-rows.ts` asks here. A studio's event says it by its columns, but stock events are older than such marks.
import type { EventShape, PersonalEvent } from '../../wire/events.ts';
import type { PersonalMark, PersonalMarks } from '../../wire/personal-marks.ts';
import { decodeWith, encodeWith, formOf } from '../../wire/schema.ts';
import { playerReported } from '../../system/cases.ts';

const PLAYER: PersonalMark = { kind: 'player' };
const OWN_TEXT: PersonalMark = { kind: 'text', blank: '', isWithheld: true };
/** Stock events name their player by one of these fields. */
const NAMING: readonly string[] = ['player', 'owner'];

/** A report has the texts of two players. The reported player must not learn who sent it. */
const REPORTED: PersonalEvent = {
  marks: {
    player: PLAYER,
    message: OWN_TEXT,
    report: { kind: 'fields', of: { by: { ...PLAYER, isWithheld: true }, text: OWN_TEXT } },
  },
  byName(bytes) {
    const { by, text, ...rest } = decodeWith(playerReported.args, bytes);
    return {
      values: { ...rest, report: { by, text } },
      bytesOf: ({ report, ...others }) =>
        encodeWith<unknown>(playerReported.args, { ...others, ...(report as object) }),
    };
  },
};

/** Returns the event with its marks. */
export function markedStockEvent(event: EventShape<unknown>): EventShape<unknown> {
  if (event.name === playerReported.name) return { ...event, personal: REPORTED };
  const form = formOf(event.args);
  const named = NAMING.filter((name) => form.kind === 'object' && Object.hasOwn(form.fields, name));
  const marks: PersonalMarks = Object.fromEntries(named.map((name) => [name, PLAYER]));
  return { ...event, personal: { ...event.personal, marks: { ...marks, ...event.personal?.marks } } };
}
