// Describes what a rule gets, so that reports can name its player and hide its texts.
//
// Timers, events and outcomes need it. A call's own schema describes its arguments.
import type { ArgumentShape } from '../../base/rule-call.ts';
import type { Columns } from '../../wire/columns.ts';
import { type Form, formOf } from '../../wire/schema.ts';

type Forms = Readonly<Record<string, Form>>;

const WORD: Form = { kind: 'word', words: [] };

/** Describes a table's rows or an event's values. Reports name their first player. */
export function shapeOfPart(part: object | undefined, more: Forms = {}): ArgumentShape {
  const columns = (part as { readonly columns?: Columns } | undefined)?.columns ?? {};
  const first = Object.keys(columns).find((name) => columns[name]?.['~column'].personal?.kind === 'player') ?? '';
  const playerIn = (row: Readonly<Record<string, unknown>> | null): number => Number(row?.[first] ?? 0);
  return { form: formOfColumns(columns, more), playerIn };
}

export function formOfColumns(columns: Columns, more: Forms = {}): Form {
  const fields = Object.entries(columns).map(([name, column]) => [name, formOf(column['~column'].schema)] as const);
  return { kind: 'object', fields: { ...Object.fromEntries(fields), ...more } };
}

/** The code chooses an outcome's kind and reason, and the engine its key. So reports may show them. */
export function outcomeForm(value: Columns = {}): Form {
  return { kind: 'object', fields: { kind: WORD, reason: WORD, key: WORD, value: formOfColumns(value) } };
}

/** Describes an outcome beside other values. Only a report calls `others`, so a rule doesn't pay for it. */
export class OutcomeShape implements ArgumentShape {
  readonly #others: () => Forms;

  constructor(others: () => Forms) {
    this.#others = others;
  }

  get form(): Form {
    return { kind: 'object', fields: { outcome: outcomeForm(), ...this.#others() } };
  }
}
