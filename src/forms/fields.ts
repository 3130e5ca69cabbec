// What a person typed as the arguments of a call: text by the path of its field, turned into the JSON that it means.
//
// The dashboard and the console make their fields out of the same description. `typed-values.ts` reads each field. Pure.
import { InvalidInputError } from '../base/errors.ts';
import { placesText } from '../wire/decimals.ts';
import type { ShownForm } from '../wire/calls/world-description.ts';
import { areStacks, exampleOf, isPlain, isSpan, typedValue } from './typed-values.ts';

/** By path: `give.gold`. Absent: left empty. */
export type Typed = Readonly<Record<string, string>>;

type Row = Readonly<Record<string, unknown>>;

export interface Field {
  readonly path: string;
  readonly form: ShownForm;
  /** What the world takes where it is left empty; `undefined` where it must be filled in. */
  readonly fallback?: unknown;
}

/** The fields that are asked for, in the order of the description; objects are taken apart. */
export function fieldsOf(form: ShownForm, path: string = '', fallback?: unknown): readonly Field[] {
  if (form.kind === 'nothing') return [];
  if (form.kind !== 'object') return [{ path, form, ...(fallback === undefined ? {} : { fallback }) }];
  return Object.entries(form.fields).flatMap(([name, each]) =>
    fieldsOf(each, path === '' ? name : `${path}.${name}`, form.defaults?.[name]),
  );
}

/** Returns the arguments. Throws `InvalidInputError` for a field that it can't read. */
export function valueOf(form: ShownForm, typed: Typed, path: string = ''): unknown {
  if (form.kind === 'nothing') return null;
  if (form.kind !== 'object') return typedValue(form, (typed[path] ?? '').trim(), path);
  return Object.fromEntries(
    Object.entries(form.fields).flatMap(([name, each]) => {
      const place = path === '' ? name : `${path}.${name}`;
      const isLeftOut =
        form.defaults !== undefined && Object.hasOwn(form.defaults, name) && (typed[place] ?? '').trim() === '';
      return isLeftOut && each.kind !== 'object' ? [] : [[name, valueOf(each, typed, place)]];
    }),
  );
}

/** What a field says of itself before anything is typed. */
export function hintOf(form: ShownForm, path: string = ''): string {
  if (isSpan(path)) return exampleOf(form, path);
  switch (form.kind) {
    case 'integer':
      return form.max < 1e6 ? `${form.min} to ${form.max}` : 'a whole number';
    case 'decimal':
      return `${form.max < 1e6 ? `${form.min} to ${form.max}` : 'a number'}, at most ${placesText(form)}`;
    case 'text':
      return form.rule ?? `${form.min} to ${form.max} characters`;
    case 'list':
      if (areStacks(form)) return 'kind=count, …';
      return isPlain(form.of) ? 'several, by commas' : 'JSON';
    case 'optional':
      return `${hintOf(form.of)}, or nothing`;
    case 'any':
    case 'record':
    case 'either':
      return 'JSON';
    case 'number':
      return 'a number';
    case 'flag':
    case 'nothing':
    case 'word':
    case 'object':
      return '';
  }
}

/** Returns the columns whose text differs from the row. Throws `InvalidInputError`. */
export function changedColumns(row: Row, columns: Readonly<Record<string, ShownForm>>, typed: Typed): Row {
  const changed = Object.entries(columns).flatMap(([name, form]) => {
    const text = typed[name];
    return text === undefined || text === columnText(row[name]) ? [] : [[name, typedValue(form, text, name)] as const];
  });
  return Object.fromEntries(changed);
}

/** Returns a column's value as its field shows it. A field drops line breaks, which must not count as a change. */
export function columnText(value: unknown): string {
  if (value === null || value === undefined) return '';
  return typeof value === 'string' ? value.replaceAll(/[\r\n]/g, '') : JSON.stringify(value);
}

/** Returns what `read` returns, or the sentence with which it refuses a field. */
export function orSentence<Value>(read: () => Value): { readonly value: Value } | { readonly sentence: string } {
  try {
    return { value: read() };
  } catch (cause) {
    if (cause instanceof InvalidInputError) return { sentence: cause.message };
    throw cause;
  }
}
