// Reads the text of one field as a value of the field's form.
//
// All forms of the dashboard and the console read with it. It refuses a text that it can't read, so no slip becomes `null`, zero or `false`.
// The world checks the limits. Pure.
import { InvalidInputError } from '../base/errors.ts';
import { FOR_GOOD, parseDecimal, parseJson, parseSpan, parseStacks, parseWhole } from '../base/typed-amounts.ts';
import type { ShownForm } from '../wire/calls/world-description.ts';

const SPAN_EXAMPLE = 'a time such as 30m, 12h or 7d';

/** `path` names the field in a refusal, and says whether it's a span of time. Throws `InvalidInputError`. */
export function typedValue(form: ShownForm, text: string, path: string): unknown {
  const value = read(form, text, path);
  if (value !== undefined) return value;
  const typed = text === '' ? 'is empty' : `can't be "${text}"`;
  throw new InvalidInputError(`${path || 'The argument'} ${typed}. Write ${exampleOf(form, path)}.`);
}

/** Returns what a field takes, in a few words. */
export function exampleOf(form: ShownForm, path: string): string {
  switch (form.kind) {
    case 'integer':
      return isSpan(path) ? SPAN_EXAMPLE : 'a whole number, such as 1000';
    case 'decimal':
    case 'number':
      return 'a number, such as 0.25';
    case 'flag':
      return 'true or false';
    case 'optional':
      return `${exampleOf(form.of, path)}, or ${mayLastForGood(form, path) ? `"${FOR_GOOD}"` : 'nothing'}`;
    case 'list':
      if (areStacks(form)) return 'different kinds with their counts, such as gems=50, flask=3';
      return isPlain(form.of) ? 'values with commas between them' : 'JSON';
    case 'object':
    case 'record':
    case 'either':
    case 'any':
      return 'JSON';
    case 'text':
    case 'word':
    case 'nothing':
      return 'a text';
  }
}

/** Whether a field of this name holds a span of time. A name such as `endsAtMs` holds a date. */
export function isSpan(path: string): boolean {
  return /(?:^|\.)(?:for|duration)Ms$|[a-z](?:For|Duration)Ms$/.test(path);
}

/** Whether `null` in this field means a span without an end. People must then type that. */
export function mayLastForGood(form: ShownForm, path: string): boolean {
  return form.kind === 'optional' && form.of.kind === 'integer' && path === 'forMs';
}

/** Whether the form is a list of `{ kind, count }`. People type that as in `bluemarble player gift --stacks`. */
export function areStacks(form: ShownForm): boolean {
  return form.kind === 'list' && form.of.kind === 'object' && Object.keys(form.of.fields).join() === 'kind,count';
}

/** Whether people can list such values with commas. */
export function isPlain({ kind }: ShownForm): boolean {
  return kind === 'integer' || kind === 'text' || kind === 'word';
}

function read(form: ShownForm, text: string, path: string): unknown {
  switch (form.kind) {
    case 'integer':
      return parseWhole(text) ?? (isSpan(path) ? parseSpan(text) : undefined);
    case 'decimal':
    case 'number':
      return parseDecimal(text);
    case 'flag':
      return text === 'true' || (text === 'false' ? false : undefined);
    case 'optional':
      // A sanction needs a unit, as on the command line. Nobody means `1440` as a second and a half.
      if (mayLastForGood(form, path)) return text === FOR_GOOD ? null : parseSpan(text);
      return text === '' || text === 'null' ? null : read(form.of, text, path);
    case 'list':
      if (text === '') return [];
      if (text.startsWith('[')) return parseJson(text);
      return areStacks(form) ? parseStacks(text) : isPlain(form.of) ? readEach(form.of, text) : undefined;
    case 'object':
    case 'record':
      return parseJson(text);
    case 'either':
    case 'any':
      return text === 'null' ? null : (parseJson(text) ?? text);
    case 'text':
    case 'word':
    case 'nothing':
      return text;
  }
}

function readEach(form: ShownForm, text: string): readonly unknown[] | undefined {
  const words = text.split(',').map((word) => word.trim());
  // In a list of numbers, `1,000` would become 1 and 0.
  const isSlip = (word: string): boolean => word === '' || (form.kind === 'integer' && /^0\d/.test(word));
  const values = words.map((word) => (isSlip(word) ? undefined : read(form, word, '')));
  return values.includes(undefined) ? undefined : values;
}
