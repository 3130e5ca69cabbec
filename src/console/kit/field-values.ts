// Describes the fields of a form, and reads what people typed into them. Pure.
//
// `src/forms` reads numbers, spans and lists, as for the dashboard. This adds dates and limits, and names each refusal
// by its field's label.
import { InvalidInputError } from '../../base/errors.ts';
import { grouped } from '../../base/grouped.ts';
import { parseSpan } from '../../base/typed-amounts.ts';
import { fieldsOf, type Typed } from '../../forms/fields.ts';
import { exampleOf, mayLastForGood, typedValue } from '../../forms/typed-values.ts';
import type { ShownForm } from '../../wire/calls/world-description.ts';
import { Trouble } from './trouble.ts';
import { capitalized, isDate, labelOf, spanText, valueText } from './words.ts';

export type Choice = readonly [text: string, label: string];

export interface Field {
  /** The argument's path, such as `gold` or `prize.gold`. `endsAtMs` takes a date, and `forMs` a span. */
  readonly name: string;
  readonly label: string;
  readonly form: ShownForm;
  /** A sentence below the label. */
  readonly hint?: string;
  /** The text that the field has at first. */
  readonly initial?: string;
  /** If the field is left empty, its argument is left out. */
  readonly mayBeEmpty?: boolean;
  /** While the field has its first text, its argument is left out. */
  readonly isOnlyIfChanged?: boolean;
  /** People pick exactly one of these. */
  readonly choices?: readonly Choice[];
  /** Buttons that fill the field. People may type something else. */
  readonly shortcuts?: readonly Choice[];
  /** The `type` of the input, such as `datetime-local`. */
  readonly type?: string;
  /** Replaces the reading by `form`. It may throw `Trouble`. */
  read?(text: string): unknown;
}

/** Arguments, with nested objects for paths such as `prize.gold`. */
export type Values = Readonly<Record<string, unknown>>;

export interface ReadFields {
  readonly values: Values;
  /** A sentence for each field that can't be read, by its name. */
  readonly faults: Typed;
}

/** Makes a field for each argument of a call, except those in `without`. */
export function fieldsFor(args: ShownForm, without: readonly string[] = []): readonly Field[] {
  return fieldsOf(args)
    .filter(({ path }) => !without.includes(path.split('.')[0] ?? ''))
    .map(({ path: name, form: given, fallback }): Field => {
      const form = given.kind === 'any' ? (given.looks ?? given) : given;
      const field = { name, label: labelOf(name) || 'Value', form };
      if (fallback === undefined || fallback === null) return field;
      if (form.kind === 'flag' || form.kind === 'word') return { ...field, initial: String(fallback) };
      const hint = `${hintOf(field)} If you leave it empty: ${valueText(fallback, name)}.`.trim();
      return { ...field, mayBeEmpty: true, hint };
    });
}

/** Says what a field takes, unless that is obvious. */
export function hintOf({ name, form, hint, choices }: Field): string {
  if (hint !== undefined) return hint;
  const inner = withoutOptional(form);
  if (choices !== undefined || ['text', 'word', 'flag'].includes(inner.kind)) return '';
  if (takesDate(name, form)) return "In your computer's time zone.";
  if (inner.kind === 'integer' && !takesSpan(name, form) && inner.max < 1e9)
    return `From ${grouped(inner.min)} to ${grouped(inner.max)}.`;
  return `${capitalized(exampleFor(name, form))}.`;
}

export function choicesOf({ form, choices }: Field): readonly Choice[] | undefined {
  const inner = withoutOptional(form);
  const none: readonly Choice[] = form.kind === 'optional' ? [['', 'None']] : [];
  if (choices !== undefined) return choices;
  if (inner.kind === 'flag') return [...none, ['true', 'Yes'], ['false', 'No']];
  return inner.kind === 'word' ? [...none, ...inner.words.map((word): Choice => [word, word])] : undefined;
}

export function takesDate(name: string, form: ShownForm): boolean {
  return isDate(name) && withoutOptional(form).kind === 'integer';
}

export function isOptional({ name, form, mayBeEmpty }: Field): boolean {
  return mayBeEmpty ?? (form.kind === 'optional' && !mayLastForGood(form, name));
}

export async function readFields(fields: readonly Field[], typed: Typed): Promise<ReadFields> {
  const values: Record<string, unknown> = {};
  const faults: Record<string, string> = {};
  for (const field of fields) {
    const text = (typed[field.name] ?? field.initial ?? '').trim();
    // An object whose fields all have defaults must still be there.
    const parent = parentOf(values, field.name);
    if (field.isOnlyIfChanged === true ? text === field.initial?.trim() : text === '' && field.mayBeEmpty === true)
      continue;
    try {
      parent[field.name.split('.').at(-1) ?? ''] = await (field.read ?? (() => valueOf(field, text)))(text);
    } catch (cause) {
      if (!(cause instanceof Trouble)) throw cause;
      faults[field.name] = cause.message;
    }
  }
  return { values, faults };
}

function parentOf(values: Record<string, unknown>, path: string): Record<string, unknown> {
  let parent = values;
  for (const name of path.split('.').slice(0, -1))
    parent = (parent[name] = Object.hasOwn(parent, name) ? parent[name] : {}) as Record<string, unknown>;
  return parent;
}

function valueOf(field: Field, text: string): unknown {
  const { name, form } = field;
  if (text === '' && isOptional(field)) return null;
  if (choicesOf(field)?.some(([choice]) => choice === text) === false) throw new Trouble('Choose one.');
  const value = takesDate(name, form) ? dateIn(text) : typedIn(field, text);
  const fault = brokenLimit(withoutOptional(form), value, name);
  if (fault !== undefined) throw new Trouble(fault);
  return value;
}

function typedIn({ name, form }: Field, text: string): unknown {
  if (withoutOptional(form).kind === 'text') return text;
  const refusal = new Trouble(
    `${text === '' ? 'Fill this in' : `"${text}" isn't clear`}. Write ${exampleFor(name, form)}.`,
  );
  if (takesSpan(name, form)) {
    if (mayLastForGood(form, name) && /^(?:(?:for )?good|for ?ever|permanent(?:ly)?)$/i.test(text)) return null;
    const spanMs = spanIn(text);
    if (spanMs === undefined) throw refusal;
    return spanMs;
  }
  try {
    return typedValue(form, text, name);
  } catch (cause) {
    throw cause instanceof InvalidInputError ? refusal : cause;
  }
}

/** No label names milliseconds, so each field that counts them needs a unit. */
export function takesSpan(name: string, form: ShownForm): boolean {
  return /[a-z]Ms$/.test(name) && !isDate(name) && withoutOptional(form).kind === 'integer';
}

function exampleFor(name: string, form: ShownForm): string {
  return exampleOf(form, takesSpan(name, form) && name !== 'forMs' ? 'durationMs' : name);
}

/** Reads `2 Weeks`, `an hour` or `1d 12h`. It refuses `1440`, which has no unit, and `1M`, which may be a month. */
function spanIn(text: string): number | undefined {
  if (text === '0') return 0;
  if (/\d ?M\b/.test(text)) return undefined;
  const parts = text
    .toLowerCase()
    .replace(/^(?:an?|one) /, '1 ')
    .split(/(?<=[a-z])(?:,? and |,? ?)(?=\d)/)
    .map(parseSpan);
  return parts.every((part) => part !== undefined) ? parts.reduce((sum, part) => sum + part, 0) : undefined;
}

/** Returns a time as an input for dates shows it, in the browser's zone. */
export function dateInputText(atMs: number): string {
  return new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toJSON()?.slice(0, 16) ?? '';
}

function dateIn(text: string): number {
  const atMs = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d)?$/.test(text) ? new Date(text).getTime() : Number.NaN;
  if (Number.isNaN(atMs)) throw new Trouble('Choose a day and a time.');
  return atMs;
}

/** The world checks all limits. These are the ones that people break most. */
function brokenLimit(form: ShownForm, value: unknown, name: string): string | undefined {
  if (form.kind === 'text' && typeof value === 'string') {
    if (value === '' && form.min > 0) return 'Fill this in.';
    return [...value].length > form.max ? `Write at most ${grouped(form.max)} characters.` : undefined;
  }
  if (form.kind !== 'integer' || typeof value !== 'number' || isDate(name)) return undefined;
  const said = takesSpan(name, form) ? spanText : grouped;
  if (value < form.min) return `It must be at least ${said(form.min)}.`;
  return value > form.max ? `It can be at most ${said(form.max)}.` : undefined;
}

function withoutOptional(form: ShownForm): ShownForm {
  return form.kind === 'optional' ? form.of : form;
}
