// Checks the words of a rule's `tellNear`, and makes the notice that leaves the log.
//
// `entry.ts` calls it. The rule learns nothing of who is near, so the entry needs no look at the players.
import { InvalidInputError } from '../../base/errors.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { NEAR_METRES_MAX, NEAR_VALUE_LENGTH_MAX, type NearPush, nearPushOf } from '../../wire/space/nearby.ts';
import { placeAt, spot } from '../../wire/spot.ts';

/** The last argument of `tellNear`. */
export interface TellNearOptions {
  /** Sends the push also to players who can't see the caller, or the player in the middle. */
  readonly evenIfHidden?: boolean;
}

export interface NearCall {
  readonly around: unknown;
  /** The place to which the rule has moved the player in the middle. */
  readonly movedTo: Place | undefined;
  readonly metres: number;
  readonly push: string;
  readonly value: object;
  readonly options: TellNearOptions | undefined;
}

/** Throws `InvalidInputError` with a sentence for the author. */
export function checkedNearPush(
  { around: given, movedTo, metres, push, value, options }: NearCall,
  { player = 0, nowMs }: { readonly player?: number; readonly nowMs: number },
): NearPush {
  if (typeof metres !== 'number' || !(metres >= 0 && metres <= NEAR_METRES_MAX))
    throw new InvalidInputError(
      `tellNear reaches 0 to ${NEAR_METRES_MAX} metres, not ${metres}: use tellRegion for more`,
    );
  if (typeof given === 'number' && !(Number.isSafeInteger(given) && given > 0))
    throw new InvalidInputError(`tellNear needs a place or a player, and no player is ${given}`);
  const around = typeof given === 'number' ? given : placeAt(spot.parse(given, 'the place of tellNear'), nowMs);
  const by = options?.evenIfHidden === true ? [] : [player, typeof around === 'number' ? around : 0].filter(Boolean);
  const near = nearPushOf({ around, movedTo, metres, by, push, value });
  if (near.value.length <= NEAR_VALUE_LENGTH_MAX) return near;
  throw new InvalidInputError(
    `tellNear sends at most ${NEAR_VALUE_LENGTH_MAX} characters, and ${push} has ${near.value.length}: send less`,
  );
}
