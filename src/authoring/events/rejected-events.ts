// Decides what becomes of an event that a studio's handler has rejected. Its sender has forgotten it, and it may carry goods.
//
// `logged-calls.ts` asks after each such handler, and `world/core/events.ts` keeps the event.
import type { Decision } from '../../base/errors.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { playersNamedIn } from '../../wire/personal-marks.ts';
import type { RowValues } from '../../wire/personal.ts';
import { RejectedEvent } from '../../world/core/skipped-events.ts';
import type { Call } from '../core/entry.ts';

/** A player or staff can end these refusals of goods. */
const PASSING: readonly string[] = [
  ...['bag-full', 'too-many-items', 'too-much-gold', 'not-enough-gold', 'not-enough-items'],
  ...['not-open', 'item-locked', 'item-equipped', 'goods-held', 'may-not-give'],
];

export interface HandledEvent {
  /** Names the handler. */
  readonly at: string;
  readonly event: EventShape<unknown>;
  readonly value: unknown;
}

export function fateOf(
  { reason }: Extract<Decision<unknown>, { readonly kind: 'rejected' }>,
  handled: HandledEvent,
  { lastRefusal }: Call,
): RejectedEvent {
  // A handler may pass a refusal of goods on in its own words.
  if (PASSING.some((each) => each === reason || lastRefusal?.endsWith(`"${each}"`)))
    return new RejectedEvent(playerIn(handled));
  const why = `${handled.at} rejected its event with "${reason}", so the log keeps it as a skipped event. To drop an event on purpose, return nothing`;
  return new RejectedEvent(undefined, why);
}

/** Returns the player whose share of waiting events this one uses, or 0. */
export function playerIn({ event, value }: HandledEvent): number {
  return playersNamedIn(event.personal?.marks ?? {}, value as RowValues)[0] ?? 0;
}
