// Describes a player's boosts, and the events that carry them and the player's speed and movement into another realm.
//
// `world/maps/departures.ts` takes the events.
import { MOVEMENTS } from '../../base/levels/level.ts';
import type { EventShape } from '../events/events.ts';
import { type Infer, integer, list, nullable, object, oneOf, text } from '../schema.ts';

export const BOOST_NAME_MAX = 32;
/** A player has at most this many boosts. One that a stronger and longer one covers doesn't count. */
export const BOOSTS_MAX = 32;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const boost = object({ name: text(0, BOOST_NAME_MAX), permille: count, untilMs: count });
export type StoredBoost = Infer<typeof boost>;
export const boostList = list(boost, BOOSTS_MAX);

const relocation = object({ player: count, region: count });
/** The hub sends it to the regions of both realms. `region` is the one in which the player lives now. */
export const RELOCATED: EventShape<Infer<typeof relocation>> = { name: '$plots.relocated', args: relocation };

/** `speed` is in millimetres per second, or `null` if no rule has set one. */
const gait = object({ player: count, speed: nullable(count), boosts: boostList });
export const SPEED_CARRIED: EventShape<Infer<typeof gait>> = { name: '$plots.speed', args: gait };

const movement = object({ player: count, movement: oneOf(MOVEMENTS) });
export const MOVEMENT_CARRIED: EventShape<Infer<typeof movement>> = { name: '$plots.movement', args: movement };
