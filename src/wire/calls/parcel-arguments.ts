// Finds the arguments of a call that hold parcels. Callers pass a place, and the gateway finds its parcel.
//
// Gateways, descriptions and the dashboard ask here, for calls that are marked as surveyed.
import { t } from '../columns.ts';
import { enter } from '../space/position-calls.ts';
import { type Form, formOf, innerForms } from '../schema.ts';

const PARCEL: Form = formOf(t.parcel['~column'].schema);
const PLACE: Form = formOf(enter.args);

/** Whether a value is a `t.parcel`, optional or not. */
export function isParcel(form: Form): boolean {
  return (form.kind === 'optional' ? form.of : form) === PARCEL;
}

/** The same for the forms that `placesFor` returns. */
export function isPlace(form: Form | undefined): boolean {
  return (form?.kind === 'optional' ? form.of : form) === PLACE;
}

/** The fields that are a `t.parcel`, or have one in a list or object. */
export function parcelsIn(args: Form): readonly (readonly [name: string, form: Form])[] {
  return args.kind === 'object' ? Object.entries(args.fields).filter(([, form]) => hasParcel(form)) : [];
}

/** The arguments of a surveyed call that hold parcels. A call that was written by hand has its parcel in `at`. */
export function surveyedArguments(args: Form): ReturnType<typeof parcelsIn> {
  const found = parcelsIn(args);
  return found.length === 0 ? [['at', PARCEL]] : found;
}

/** The same arguments as callers write them. */
export function placesFor(args: Form): Readonly<Record<string, Form>> {
  return Object.fromEntries(surveyedArguments(args).map(([name, form]) => [name, withPlaces(form)]));
}

function hasParcel(form: Form): boolean {
  return form === PARCEL || innerForms(form).some(hasParcel);
}

function withPlaces(form: Form): Form {
  switch (form.kind) {
    case 'optional':
    case 'list':
      return { ...form, of: withPlaces(form.of) };
    case 'object':
      return { ...form, fields: { ...form.fields, ...placesFor(form) } };
    case 'integer':
    case 'decimal':
    case 'text':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'any':
      return PLACE;
  }
}
