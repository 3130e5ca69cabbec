// Describes the two events of an effect: its start goes to `$effects`, and its outcome returns to the log that started it.
//
// Both carry JSON, so they outlast a publish. Their marks let exports and erasures read that JSON.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { declaredMarks } from '../core/written-texts.ts';
import type { PersonalMark, PersonalMarks } from '../../wire/personal-marks.ts';
import type { Schema } from '../../wire/schema.ts';
import { type EffectOutcome, EFFECTS } from '../../world/sagas/effects.ts';
import { anything } from '../core/answer.ts';

export type Values = Readonly<Record<string, unknown>>;
/** The value stands under its effect's name, so that one mark describes the values of all effects. */
export type ByEffect<Value> = Readonly<Record<string, Value>>;

/** Says where an effect's input and result have players and their texts. */
export interface WorkMarks {
  readonly takes: PersonalMarks;
  readonly returns: PersonalMarks;
}

export interface Started {
  readonly effect: string;
  readonly key: string;
  readonly input: ByEffect<Values>;
  /** A publish may remove the effect before its start arrives. Marks that don't fit into the event are absent. */
  readonly marks?: WorkMarks;
}

/** The input's fields stand beside the outcome, so that the input's player owns the result's texts. */
export type Finished = Values & { readonly $outcome: EffectOutcome };

export const started: EventShape<Started> = {
  name: `${EFFECTS}.started`,
  args: anything as Schema<Started>,
  isShared: true,
};

export function finished(effect: string): EventShape<Finished> {
  return { name: effect, args: anything as Schema<Finished>, isShared: true };
}

export function workMarks(takes: Columns, returns: Columns): WorkMarks {
  return { takes: declaredMarks(takes), returns: declaredMarks(returns) };
}

export function fieldsMark(of: PersonalMarks): PersonalMark {
  return { kind: 'fields', of };
}

export function outcomeMark(returns: PersonalMarks): PersonalMark {
  return fieldsMark({ value: fieldsMark(returns) });
}

/** Returns whether this code can read a value. If only the published code can, the event waits for that code. */
export function canRead(read: () => unknown): boolean {
  try {
    return read() !== undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return false;
    throw cause;
  }
}
