// Turns the place that a player names into a parcel, before anything reaches a log.
//
// Cells and coasts take floating point, in which machines may differ; what a log decides by is the gateway's finding.
import { InvalidInputError } from '../../base/errors.ts';
import type { Place } from '../../wire/calls.ts';
import { enter } from '../../wire/position-calls.ts';
import { placesFor } from '../../wire/parcel-arguments.ts';
import { formOf, type Schema } from '../../wire/schema.ts';

export interface SurveyorOptions {
  /** The cell of the grid of parcels; without a grid no call about a place is understood. */
  readonly cellOf: ((place: Place) => string) | undefined;
  readonly isLand: (place: Place) => boolean;
}

/** Throws `InvalidInputError` where the arguments name no place. `schema`: of the call's arguments. */
export type Survey = (args: unknown, schema: Schema<unknown>) => object;

/** The arguments of a call, with a parcel for each place. Whatever the player says about a parcel is overwritten. */
export function openSurvey({ cellOf, isLand }: SurveyorOptions): Survey {
  return (args, schema) => {
    if (cellOf === undefined) throw new InvalidInputError('this gateway has no grid of parcels');
    const said: Record<string, unknown> = typeof args === 'object' ? { ...args } : {};
    for (const [name, { kind }] of Object.entries(placesFor(formOf(schema)))) {
      if (kind === 'optional' && (said[name] ?? null) === null) continue;
      const place = enter.args.parse(said[name], `args.${name}`);
      said[name] = { cell: cellOf(place), isLand: isLand(place), place };
    }
    return said;
  };
}
