// Makes erasures reach the texts in changes that wait for an outcome. Otherwise a refusal could bring such a text back.
//
// A record may have texts of any player, and has no marks. So each change names its authors when the rule has run.
// An erasure deletes the changes of its player, and their rows then stay as they are.
import { blankedIn, type PersonalMarks, playersNamedIn } from '../../wire/personal-marks.ts';
import type { PersonalRules } from '../../world/hooks/personal-rules.ts';
import { asWrittenBy } from '../../world/personal/event-shapes.ts';
import { hiddenIn } from '../../world/tables/hidden-values.ts';
import type { Row } from '../core/rows.ts';
import type { HandledEvent } from '../events/rejected-events.ts';
import { entriesOf, type PendingRecord, type WithPending } from './pending-rows.ts';

/** Lists the players whose erasure changes a row or an event. `marksFor` returns the marks of one player's erasure. */
export function authorsOf(
  marks: PersonalMarks,
  values: Row,
  marksFor: (player: number) => PersonalMarks = () => marks,
): readonly number[] {
  const wrote = (player: number): boolean => Object.keys(blankedIn(marksFor(player), values, player)).length > 0;
  return [...playersNamedIn(marks, values).filter(wrote), ...hiddenIn(values).flatMap(({ authors }) => authors)];
}

export function authorsOfEvent({ event: { personal }, value }: Omit<HandledEvent, 'at'>): readonly number[] {
  const [marks, values] = [personal?.erased ?? personal?.marks ?? {}, Object(value) as Row];
  return authorsOf(marks, values, (player) => asWrittenBy(player, marks, values));
}

/** One edit erases a player in all records of the feature. */
export function pendingPersonal(feature: string): PersonalRules {
  const recordsOf = (player: number, state: unknown): readonly PendingRecord[] =>
    [...(state as WithPending).pending.records].filter((record) =>
      entriesOf(record).some(({ authors }) => authors.includes(player)),
    );
  return {
    rowsOf(player, state) {
      const rules = recordsOf(player, state).map(({ rule }) => rule);
      return rules.length === 0 ? [] : [{ of: feature, key: player, row: { rules }, erased: { was: {}, set: null } }];
    },
    edit(state, { key }) {
      const records = recordsOf(Number(key), state);
      for (const record of records) {
        const others = entriesOf(record).filter(({ authors }) => !authors.includes(Number(key)));
        (state as WithPending).pending.records.update(record.id, { changes: JSON.stringify(others) });
      }
      return records.length > 0;
    },
  };
}
