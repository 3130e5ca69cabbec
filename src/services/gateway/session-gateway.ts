// The gateway as one player's session sees it.
//
// `gateway.ts` implements it, and `player-session.ts` calls it.
import type { Outcome } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import type { GatewayParts } from './gateway-parts.ts';
import type { HoldingsOpener } from './holdings-opener.ts';
import type { AppointedRegion } from './lost-notices.ts';
import type { BucketLimits } from './token-bucket.ts';
import type { WorldDoor } from './world-door.ts';

export interface SessionGateway<Session> {
  readonly parts: GatewayParts;
  readonly motionLimits: BucketLimits;
  readonly worldDoor: WorldDoor;
  readonly opener: HoldingsOpener;
  /** A draining gateway closes each link at its first call. */
  readonly isDraining?: boolean;
  /** Returns the region's latest known appointment, or `undefined` if the gateway has heard of none. */
  appointed(region: string): AppointedRegion | undefined;
  /** Makes this the player's only link here. */
  admitted(player: PlayerId, session: Session): void;
  ended(session: Session): void;
  counted(outcome: Outcome<unknown>): void;
  /** So long one of the player's calls took. */
  took(milliseconds: number): void;
  sent(bytes: number): void;
}
