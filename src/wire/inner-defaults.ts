// Fills in the defaults of the fields that a caller has left out of a `t.object`.
//
// `broken-limits.ts` calls it at gateways. Descriptions promise these defaults, so generated clients rely on them.
import { isObject } from './json-checks.ts';
import { type Form, innerForms } from './schema.ts';

const known = new WeakMap<Form, boolean>();

/** Checks nothing. The schema itself fills in the defaults of the outermost object. */
export function withInnerDefaults(form: Form, given: unknown): unknown {
  if (!known.has(form)) known.set(form, innerForms(form).some(hasDefaults));
  return known.get(form) === true ? filled(form, given) : given;
}

function hasDefaults(form: Form): boolean {
  return (form.kind === 'object' && form.defaults !== undefined) || innerForms(form).some(hasDefaults);
}

function filled(form: Form, given: unknown): unknown {
  if (form.kind === 'optional') return filled(form.of, given);
  if (form.kind === 'list' && Array.isArray(given)) return given.map((each) => filled(form.of, each));
  if (form.kind !== 'object' || !isObject(given)) return given;
  const [said, defaults] = [new Map(Object.entries(given)), new Map(Object.entries(form.defaults ?? {}))];
  for (const [name, field] of Object.entries(form.fields)) {
    // An optional field keeps a `null` that the caller has written.
    const value = said.get(name) ?? (field.kind === 'optional' && said.get(name) === null ? null : defaults.get(name));
    if (value !== undefined) said.set(name, filled(field, value));
  }
  return Object.fromEntries(said);
}
