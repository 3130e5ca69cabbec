// Shows exports and erasures the values of `reportTo` in a skipped order or outcome.
//
// The values travel as JSON, and their rule's columns say where they have players and texts.
import type { Columns } from '../../wire/columns.ts';
import type { OrderOutcome } from '../../wire/economy/orders.ts';
import type { EventShape, PersonalEvent } from '../../wire/events/events.ts';
import type { PersonalMark } from '../../wire/personal-marks.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { personalEvent } from '../core/event-schema.ts';

export interface NotedRule {
  readonly feature: string;
  readonly formerly: string | undefined;
  readonly name: string;
  readonly values: Columns;
}

/** If the rule is gone, nothing says what its values mean. An erasure of the caller then removes them all. */
const UNKNOWN: PersonalMark = { kind: 'text', blank: '{}', isUnexported: true };

export function withNoteMarks<Args extends Pick<OrderOutcome, 'by' | 'report'>>(
  event: EventShape<Args>,
  rules: readonly NotedRule[],
): EventShape<Args> {
  const marks: Record<string, PersonalMark> = { player: { kind: 'player' }, note: UNKNOWN };
  for (const { feature, formerly = feature, name, values } of rules)
    for (const each of [formerly, feature])
      marks[`${each}.${name}`] = { kind: 'fields', of: personalEvent(values).erased ?? {} };
  const byName: PersonalEvent['byName'] = (bytes) => {
    const sent = decodeWith(event.args, bytes);
    const [{ player }, { report }] = [sent.by, sent];
    if (report === null) return { values: { player }, bytesOf: () => bytes };
    const withNote = (note: string): Uint8Array => encodeWith(event.args, { ...sent, report: { ...report, note } });
    const rule = `${report.feature}.${report.name}`;
    if (marks[rule] === undefined)
      return { values: { player, note: report.note }, bytesOf: ({ note }) => withNote(String(note)) };
    return {
      values: { player, [rule]: JSON.parse(report.note) },
      bytesOf: (values) => withNote(JSON.stringify(values[rule])),
    };
  };
  return { ...event, personal: { marks, byName } };
}
