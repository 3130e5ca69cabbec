// Describes what nodes send each other about poses, and about pushes for nearby players.
//
// A rule's `tellNear` leaves its log as a `NEAR_PUSH`. The primary that knows the place finds the listeners, and sends
// the region's gateways a `FOUND_PUSH`. No client gets either.
import { LAT_MAX, LON_HALF_TURN } from '../../base/earth.ts';
import { placeFrom } from '../../base/height.ts';
import type { Place } from '../calls/calls.ts';
import { withHeight } from '../heights.ts';
import { type Infer, integer, list, nullable, object, text } from '../schema.ts';
import { GROUP_BYTES_MAX, SHOWN_TO_MAX } from './audiences.ts';
import { POSE_LENGTH_MAX } from './poses.ts';

/** No push of a feature has either name. */
export const NEAR_PUSH = '$near';
export const FOUND_PUSH = '$found';
/** Players see this far by default, and zones show each other their players as far. */
export const NEAR_METRES_MAX = 200;
/** The characters of a push's value, as JSON. With its listeners it must fit into a notice. */
export const NEAR_VALUE_LENGTH_MAX = 8_192;
/** One notice names this many listeners. More take further notices. */
export const LISTENERS_MAX = 1_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** A gateway repeats it each second, and sends it at once to each log that the player comes to. */
export const poseNews = object({ player: count, epoch: count, row: text(0, POSE_LENGTH_MAX) });
export type PoseNews = Infer<typeof poseNews>;

const said = {
  push: text(1, 256),
  /** As JSON. */
  value: text(0, NEAR_VALUE_LENGTH_MAX),
  /**
   * Only players who see all of these get the push: its caller, and the player in the middle. The groups in `shownTo` see
   * such a player, and it's `null` while no log has said. A player whom everybody sees leaves the list.
   */
  by: list(object({ player: count, shownTo: nullable(list(text(0, GROUP_BYTES_MAX), SHOWN_TO_MAX)) }), 2),
};

export const nearPush = object({
  ...said,
  /** The middle of the circle is `place`, or else this player. With both, the player is on their way there, and gets the push too. */
  around: count,
  place: nullable(withHeight(object({ lat: integer(-LAT_MAX, LAT_MAX), lon: integer(-LON_HALF_TURN, LON_HALF_TURN) }))),
  mm: integer(0, NEAR_METRES_MAX * 1_000),
});
export type NearPush = Infer<typeof nearPush>;

export const foundPush = object({ ...said, players: list(count, LISTENERS_MAX) });
export type FoundPush = Infer<typeof foundPush>;

export interface NearWords {
  readonly around: Place | number;
  readonly movedTo?: Place | undefined;
  readonly metres: number;
  readonly by: readonly number[];
  readonly push: string;
  readonly value: unknown;
}

/** Returns the value of a `NEAR_PUSH`. */
export function nearPushOf({ around, movedTo, metres, by, push, value }: NearWords): NearPush {
  const destination = movedTo === undefined ? null : placeFrom(movedTo);
  const middle = typeof around === 'number' ? { around, place: destination } : { around: 0, place: around };
  const unknown = [...new Set(by)].map((player) => ({ player, shownTo: null }));
  return { push, value: JSON.stringify(value), by: unknown, ...middle, mm: Math.round(metres * 1_000) };
}
