// Hides the parts of an outside call's values that must not stay in a file, because no erasure reaches it there.
//
// `work-watch.ts` calls it. An effect marks its personal and withheld fields. A saga marks nothing, so it loses all texts.
import type { Form } from '../../wire/form.ts';
import type { PersonalMark } from '../../wire/personal-marks.ts';

export const HIDDEN = '(hidden)';

export function hideMarked(mark: PersonalMark | undefined, value: unknown): unknown {
  if (mark === undefined || value === null || value === undefined) return value;
  if ((mark.kind === 'text' && mark.isPlain !== true) || mark.isWithheld === true || mark.isUnexported === true)
    return HIDDEN;
  if (mark.kind === 'fields') return mapFields(value, (name, each) => hideMarked(mark.of[name], each));
  if (mark.kind !== 'list') return value;
  return Array.isArray(value) ? value.map((each) => hideMarked(mark.of, each)) : HIDDEN;
}

/** Keeps numbers, flags, and words from a closed list. */
export function hideTexts(form: Form | undefined, value: unknown): unknown {
  if (value === null || value === undefined) return null;
  if (typeof value === 'number' || typeof value === 'boolean' || form?.kind === 'word') return value;
  if (form?.kind === 'optional') return hideTexts(form.of, value);
  if (form?.kind === 'object') return mapFields(value, (name, each) => hideTexts(form.fields[name], each));
  return form?.kind === 'list' && Array.isArray(value) ? value.map((each) => hideTexts(form.of, each)) : HIDDEN;
}

function mapFields(value: unknown, change: (name: string, each: unknown) => unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return HIDDEN;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, change(name, each)]));
}
