// Merges the alternatives of an `either` into one form, because C# and GDScript have no unions.
//
// `shapes.ts` calls it. Objects merge into one object with all their fields. A field that some of them lack
// becomes optional. Forms that have nothing in common become `any`.
import type { ShownForm } from '../wire/calls/world-description.ts';

const ANY: ShownForm = { kind: 'any' };
const NOTHING: ShownForm = { kind: 'nothing' };
/** For each kind, the widest kind that has its values and still has a type of its own. */
const WIDEST: Readonly<Record<ShownForm['kind'], ShownForm['kind']>> = {
  integer: 'number',
  decimal: 'number',
  number: 'number',
  word: 'text',
  text: 'text',
  flag: 'flag',
  list: 'list',
  record: 'record',
  object: 'object',
  nothing: 'any',
  optional: 'any',
  either: 'any',
  any: 'any',
};

/** Never returns an `either`. If the result is `optional`, its inner form is neither `either` nor `optional`. */
export function joinedForm(forms: readonly ShownForm[]): ShownForm {
  const all = forms.flatMap(choicesOf);
  const values = all.filter(({ kind }) => kind !== 'nothing');
  if (values.length === 0) return NOTHING;
  const one = common(values);
  return values.length === all.length ? one : { kind: 'optional', of: one };
}

function choicesOf(form: ShownForm): readonly ShownForm[] {
  if (form.kind === 'either') return form.of.flatMap(choicesOf);
  return form.kind === 'optional' ? [...choicesOf(form.of), NOTHING] : [form];
}

function common(forms: readonly ShownForm[]): ShownForm {
  const [first = ANY] = forms;
  if (new Set(forms.map((form) => JSON.stringify(form))).size === 1) return first;
  const are = (...kinds: readonly ShownForm['kind'][]): boolean => forms.every(({ kind }) => kinds.includes(kind));
  const widenTo = (wide: ShownForm['kind']): boolean => forms.every(({ kind }) => WIDEST[kind] === wide);
  const items: ShownForm = {
    kind: 'either',
    of: forms.flatMap((form) => (form.kind === 'list' || form.kind === 'record' ? [form.of] : [])),
  };
  if (are('word'))
    return { kind: 'word', words: [...new Set(forms.flatMap((form) => (form.kind === 'word' ? form.words : [])))] };
  if (widenTo('text')) return { kind: 'text', min: 0, max: Infinity };
  if (are('integer')) return { kind: 'integer', min: -Infinity, max: Infinity };
  if (widenTo('number')) return { kind: 'number' };
  if (are('list')) return { kind: 'list', of: items, max: Infinity };
  if (are('record')) return { kind: 'record', of: items };
  if (!are('object')) return ANY;
  const objects = forms.flatMap((form) => (form.kind === 'object' ? [new Map(Object.entries(form.fields))] : []));
  const names = [...new Set(objects.flatMap((fields) => [...fields.keys()]))];
  const fieldOf = (name: string): ShownForm => ({
    kind: 'either',
    of: objects.map((fields) => fields.get(name) ?? NOTHING),
  });
  return { kind: 'object', fields: Object.fromEntries(names.map((name) => [name, fieldOf(name)])) };
}
