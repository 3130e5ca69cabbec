// Turns the place that a player names into a parcel, before anything reaches a log.
//
// Cells and coasts take floating point, in which machines may differ; what a log decides by is the gateway's finding.
import { InvalidInputError } from '../../base/errors.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { enter } from '../../wire/space/position-calls.ts';
import { isParcel, parcelsIn, surveyedArguments } from '../../wire/calls/parcel-arguments.ts';
import { type Form, formOf, type Schema } from '../../wire/schema.ts';

export interface SurveyorOptions {
  /** The cell of the grid of parcels; without a grid no call about a place is understood. */
  readonly cellOf: ((place: Place) => string) | undefined;
  readonly isLand: (place: Place) => boolean;
}

/** Throws `InvalidInputError` where the arguments name no place. `schema`: of the call's arguments. */
export type Survey = (args: unknown, schema: Schema<unknown>) => object;

/** The arguments of a call, with a parcel for each place. A player can't name a parcel. */
export function openSurvey({ cellOf, isLand }: SurveyorOptions): Survey {
  return (args, schema) => {
    if (cellOf === undefined) throw new InvalidInputError('this gateway has no grid of parcels');
    const parcelAt: ParcelAt = (value, path) => {
      if (typeof value === 'object' && value !== null && 'cell' in value && 'place' in value)
        throw new InvalidInputError(
          `${path} is a whole parcel. Update the game's BlueMarble client, and send only { lat, lon }`,
        );
      const place = enter.args.parse(value, path);
      return { cell: cellOf(place), isLand: isLand(place), place };
    };
    const said: Record<string, unknown> = typeof args === 'object' ? { ...args } : {};
    for (const [name, form] of surveyedArguments(formOf(schema))) {
      if (form.kind === 'optional' && (said[name] ?? null) === null) continue;
      const path = `args.${name}`;
      said[name] = isParcel(form) ? parcelAt(said[name], path) : surveyedWithin(said[name], form, path, parcelAt);
    }
    return said;
  };
}

type ParcelAt = (place: unknown, path: string) => object;

/** A value of the wrong shape stays as it is, and the call's schema then refuses it. */
function surveyedWithin(value: unknown, form: Form, path: string, parcelAt: ParcelAt): unknown {
  if (value === undefined || value === null) return value;
  if (isParcel(form)) return parcelAt(value, path);
  if (form.kind === 'optional') return surveyedWithin(value, form.of, path, parcelAt);
  if (form.kind === 'list') {
    if (!Array.isArray(value) || value.length > form.max) return value;
    return value.map((each, at) => surveyedWithin(each, form.of, `${path}[${at}]`, parcelAt));
  }
  if (typeof value !== 'object' || Array.isArray(value)) return value;
  const fields: Record<string, unknown> = { ...value };
  for (const [name, field] of parcelsIn(form)) {
    fields[name] = surveyedWithin(fields[name], field, `${path}.${name}`, parcelAt);
  }
  return fields;
}
