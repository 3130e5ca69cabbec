// Which arguments of a call are parcels: callers name a place for each, and the gateway finds its parcel.
//
// Gateways, descriptions and the dashboard ask here, for calls that are marked as surveyed.
import { t } from './columns.ts';
import { enter } from './position-calls.ts';
import { type Form, formOf } from './schema.ts';

const PARCEL: Form = formOf(t.parcel['~column'].schema);

/** The arguments that are a `t.parcel`, optional or not. */
export function parcelsIn(args: Form): readonly string[] {
  const fields = args.kind === 'object' ? Object.entries(args.fields) : [];
  return fields.filter(([, form]) => (form.kind === 'optional' ? form.of : form) === PARCEL).map(([name]) => name);
}

/** The arguments of a surveyed call as callers write them. A call that was written by hand has its parcel in `at`. */
export function placesFor(args: Form): Readonly<Record<string, Form>> {
  const place = formOf(enter.args);
  if (args.kind !== 'object' || parcelsIn(args).length === 0) return { at: place };
  const saidAs = (name: string): Form => (args.fields[name] === PARCEL ? place : { kind: 'optional', of: place });
  return Object.fromEntries(parcelsIn(args).map((name) => [name, saidAs(name)]));
}
