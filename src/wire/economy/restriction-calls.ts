// The call by which the economy learns whether a player may give goods away, and the refusals that follow.
//
// `system/restrictions.ts` decides it. Gateways and the log itself make it.
import { type Decision, rejected } from '../../base/errors.ts';
import { shape } from '../calls/call-shape.ts';
import { type ObjectOf, schemaOf, t } from '../columns.ts';
import { nothing } from '../schema.ts';

export const RESTRICTIONS = 'restrictions';
export const NOTE_SESSION = `${RESTRICTIONS}.note`;

/** `mayBeGuest` is false if the session is known to be bound for another reason, which passes by itself. */
export const sessionNote = { player: t.player, session: t.int(1), mayBeGuest: t.flag };
export type SessionNote = ObjectOf<typeof sessionNote>;
export const noteSession = shape(schemaOf(sessionNote), nothing, []);

export type Restriction = 'goods-held' | 'may-not-give';

export function refusalOf(restriction: Restriction, owner: number): Extract<Decision<never>, { kind: 'rejected' }> {
  const why =
    restriction === 'goods-held' ? 'staff look at their holdings' : 'they are a guest, or came in by a code of support';
  return rejected(restriction, `player ${owner} can't part with this now: ${why}`);
}

/** The state of the feature `restrictions`. */
export interface BoundOwners {
  /** Returns the newest known session of a player who is bound, or was so lately. */
  sessionOf(player: number): number | undefined;
}
