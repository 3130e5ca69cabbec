// What a person typed as the arguments of a call: text by the path of its field, turned into the JSON that it means.
//
// `ask.tsx` and `features.tsx` make the fields out of the same description. Nothing is judged here: the world says what is wrong with an
// argument, in a sentence. Pure.
import type { OwnCalls } from '../wire/calls/feature-calls.ts';
import { stockCalls } from '../wire/calls/stock-facts.ts';
import { placesText } from '../wire/decimals.ts';
import type { CallFacts } from '../wire/page/watch.ts';
import type { ShownForm } from '../wire/calls/world-description.ts';

/** By path: `give.gold`. Absent: left empty. */
export type Typed = Readonly<Record<string, string>>;

export interface Field {
  readonly path: string;
  readonly form: ShownForm;
  /** What the world takes where it is left empty; `undefined` where it must be filled in. */
  readonly fallback?: unknown;
}

/** The calls that the page's client has to be told of: a studio's, and those of later stock features. */
export function callsToName(calls: readonly CallFacts[]): OwnCalls {
  const told = calls.filter(({ name, isOwn }) => isOwn || !stockCalls.has(name));
  return Object.fromEntries(told.map(({ name, ...call }) => [name, call]));
}

/** The fields that are asked for, in the order of the description; objects are taken apart. */
export function fieldsOf(form: ShownForm, path: string = '', fallback?: unknown): readonly Field[] {
  if (form.kind === 'nothing') return [];
  if (form.kind !== 'object') return [{ path, form, ...(fallback === undefined ? {} : { fallback }) }];
  return Object.entries(form.fields).flatMap(([name, each]) =>
    fieldsOf(each, path === '' ? name : `${path}.${name}`, form.defaults?.[name]),
  );
}

/** The arguments; what can't be understood is passed on as text, for the world to refuse. */
export function valueOf(form: ShownForm, typed: Typed, path: string = ''): unknown {
  if (form.kind === 'nothing') return null;
  if (form.kind !== 'object') return read(form, (typed[path] ?? '').trim());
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
export function hintOf(form: ShownForm): string {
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

function read(form: ShownForm, text: string): unknown {
  switch (form.kind) {
    case 'integer':
    case 'number':
      return text === '' ? null : Number(text);
    case 'decimal':
      return text === '' ? null : Number.isFinite(Number(text)) ? Number(text) : text;
    case 'flag':
      return text === 'true';
    case 'optional':
      return text === '' ? null : read(form.of, text);
    case 'list':
      if (isPlain(form.of)) return text === '' ? [] : text.split(',').map((word) => read(form.of, word.trim()));
      if (areStacks(form) && /^[^[]/.test(text)) return text.split(',').map(stackIn);
      return json(text === '' ? '[]' : text);
    case 'object':
    case 'record':
    case 'either':
    case 'any':
      return json(text);
    case 'text':
    case 'word':
    case 'nothing':
      return text;
    default:
      return form satisfies never;
  }
}

/** Whether the form is a list of `{ kind, count }`. People type that as in `bluemarble player gift --stacks`. */
export function areStacks(form: ShownForm): boolean {
  return form.kind === 'list' && form.of.kind === 'object' && Object.keys(form.of.fields).join() === 'kind,count';
}

function stackIn(text: string): unknown {
  const [, kind, count] = /^\s*(.+?)\s*=\s*(\d+)\s*$/.exec(text) ?? [];
  return kind === undefined ? text : { kind, count: Number(count) };
}

function isPlain({ kind }: ShownForm): boolean {
  switch (kind) {
    case 'integer':
    case 'text':
    case 'word':
      return true;
    case 'decimal':
    case 'number':
    case 'flag':
    case 'nothing':
    case 'list':
    case 'optional':
    case 'object':
    case 'record':
    case 'either':
    case 'any':
      return false;
  }
}

function json(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
