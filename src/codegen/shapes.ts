// Reads a form as the shape that a typed language gives it: without unions, and with its places and limits found.
//
// `feature-shape.ts` calls it. The writer of each language maps a shape to a type.
import { grouped } from '../base/grouped.ts';
import { ANSWER_CHARACTERS_MAX, type ShownForm } from '../wire/calls/world-description.ts';
import { placesText } from '../wire/decimals.ts';
import { joinedForm } from './joined-form.ts';

export type Shape =
  | { readonly kind: 'integer' | 'number' | 'text' | 'flag' | 'nothing' | 'place' | 'any' }
  | { readonly kind: 'word'; readonly words: readonly string[] }
  | { readonly kind: 'list' | 'record' | 'optional'; readonly of: Shape }
  | ObjectShape;

export interface ObjectShape {
  readonly kind: 'object';
  readonly fields: readonly FieldShape[];
  /** The table whose rows have these fields. */
  readonly row: string | undefined;
  /** Whether `lat` and `lon` are among the fields, and make a place. */
  readonly hasPlace: boolean;
}

export interface FieldShape {
  /** The field's name in JSON. */
  readonly key: string;
  readonly shape: Shape;
  /** The world fills this value in if the field is left out. */
  readonly byDefault: { readonly json: unknown } | undefined;
  /** A sentence that states the field's limits, or an empty string. */
  readonly limits: string;
}

/** How a game gives a field. */
export interface FieldUse {
  /** Whether null leaves the field out. */
  readonly isLeftOut: boolean;
  /** Whether the field's type must be widened, so that it can be null. */
  readonly needsNull: boolean;
  /** The sentences for the field's comment, or an empty string. */
  readonly about: string;
}

type ObjectForm = Extract<ShownForm, { readonly kind: 'object' }>;

/** Larger limits come from JSON or a counter, not from a rule of the game. */
const LIMIT_MAX: number = 2 ** 51;

/** `hasDegrees` says whether the feature declares a decimal `lat` or `lon` anywhere. */
export function shapeOf(given: ShownForm, hasDegrees: boolean): Shape {
  const form = joinedForm([given]);
  switch (form.kind) {
    case 'integer':
    case 'number':
    case 'text':
    case 'flag':
    case 'nothing':
      return { kind: form.kind };
    case 'decimal':
      return { kind: 'number' };
    case 'word':
      return { kind: 'word', words: form.words };
    case 'list':
    case 'record':
    case 'optional':
      return { kind: form.kind, of: shapeOf(form.of, hasDegrees) };
    case 'object': {
      const shape = objectShape(form, hasDegrees);
      return shape.hasPlace && shape.fields.length === 2 ? { kind: 'place' } : shape;
    }
    case 'either':
    case 'any':
      return { kind: 'any' };
  }
}

/** Keeps the fields apart, even if they make a place. */
export function objectShape({ fields, defaults = {}, row }: ObjectForm, hasDegrees: boolean): ObjectShape {
  return {
    kind: 'object',
    fields: Object.entries(fields).map(([key, form]) => ({
      key,
      shape: shapeOf(form, hasDegrees),
      byDefault: Object.hasOwn(defaults, key) ? { json: defaults[key] } : undefined,
      limits: limitsOf(joinedForm([form])),
    })),
    row,
    // The compiler reports whole numbers and decimals alike as `number`. A place would cut the fraction off degrees.
    hasPlace: [fields['lat'], fields['lon']].every(
      (form) => form?.kind === 'integer' || (form?.kind === 'number' && !hasDegrees),
    ),
  };
}

/** Where a language has no constant for the default, null leaves the field out, and the world fills it in. */
export function fieldUse({ shape: { kind }, byDefault, limits }: FieldShape, hasConstant: boolean): FieldUse {
  const isLeftOut = !hasConstant && (byDefault !== undefined || kind === 'optional');
  const filledIn = isLeftOut && byDefault !== undefined ? `By default ${JSON.stringify(byDefault.json)}.` : '';
  return {
    isLeftOut,
    needsNull: isLeftOut && kind !== 'optional' && kind !== 'nothing',
    about: `${limits} ${filledIn}`.trim(),
  };
}

function limitsOf(form: ShownForm): string {
  switch (form.kind) {
    case 'integer':
      if (form.max < LIMIT_MAX)
        return form.min > -LIMIT_MAX
          ? `From ${grouped(form.min)} to ${grouped(form.max)}.`
          : `At most ${grouped(form.max)}.`;
      return form.min > 1 ? `At least ${grouped(form.min)}.` : '';
    case 'decimal':
      return `From ${form.min} to ${form.max}, with at most ${placesText(form)}.`;
    case 'text':
      return form.max < ANSWER_CHARACTERS_MAX
        ? `${form.min > 0 ? `${grouped(form.min)} to` : 'At most'} ${grouped(form.max)} characters.`
        : '';
    case 'list':
      return form.max < ANSWER_CHARACTERS_MAX ? `At most ${grouped(form.max)} items.` : '';
    case 'optional':
      return limitsOf(form.of);
    case 'number':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'object':
    case 'record':
    case 'either':
    case 'any':
      return '';
  }
}
