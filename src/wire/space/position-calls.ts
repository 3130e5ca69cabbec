// Describes the calls about a player's position. Their state lasts only as long as the link and its region.
//
// The gateway answers them by itself, and the client makes them through methods of their own.
import { type Shape, shape } from '../calls/call-shape.ts';
import type { Place } from '../calls/calls.ts';
import { integer, list, nothing, nullable, object, type Schema, text } from '../schema.ts';

/** The region that a player has entered, with its settings. */
export interface Entered {
  /** The name of the region. */
  readonly region: string;
  /** The interval at which the region sends positions. */
  readonly tickMs: number;
  /** How far the player sees others, in metres. */
  readonly sightMetres: number;
}

const id = integer(1, Number.MAX_SAFE_INTEGER);
const place: Schema<Place> = object({
  lat: integer(-900_000_000, 900_000_000),
  lon: integer(-1_800_000_000, 1_800_000_000),
});

export const enter: Shape<Place, Entered, 'not-on-land' | 'region-full'> = shape(
  place,
  object({ region: text(1, 32), tickMs: integer(1, 10_000), sightMetres: integer(1, 100_000) }),
  ['not-on-land', 'region-full'],
);
export const leave: Shape<null, null, 'not-in-the-world'> = shape(nothing, nothing, ['not-in-the-world']);

/** From now on the link gets frames of things, too: rows with a place that players see (`things.ts`). */
export const scene: Shape<null, null, never> = shape(nothing, nothing, []);

/** Returns the world's time in Unix milliseconds. */
export const time: Shape<null, number, never> = shape(nothing, integer(0, Number.MAX_SAFE_INTEGER), []);

/** More would be a list of everybody. */
export const WHEREABOUTS_MAX = 100;

/** The name and the region of a player. */
export interface Whereabouts {
  readonly player: number;
  /** The player's name. It's `null` if they have none, or if the lookup took too long. */
  readonly name: string | null;
  /** The player's region. It's `null` if they aren't in the world, as far as this gateway knows. */
  readonly region: string | null;
}

/** Of the moment, and a few seconds old at times: nothing may be decided by it. */
export const whereabouts: Shape<{ readonly players: readonly number[] }, readonly Whereabouts[], never> = shape(
  object({ players: list(id, WHEREABOUTS_MAX) }),
  list(object({ player: id, name: nullable(text(1, 64)), region: nullable(text(1, 32)) }), WHEREABOUTS_MAX),
  [],
);

export const positionCalls = {
  name: 'position',
  promise: 'ephemeral',
  position: { enter, leave, of: whereabouts, scene },
} as const;
