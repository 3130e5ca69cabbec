// Describes a player's travel to another realm: the client's call, and the calls between gateways and logs.
//
// docs/internals/homes.md explains the steps.
import { shape } from '../calls/call-shape.ts';
import { HOMES } from '../economy/homes.ts';
import { type Infer, integer, list, nothing, nullable, object, oneOf, text } from '../schema.ts';
import { realmName } from '../topology/realms.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const OBSTACLES = ['unknown-realm', 'realm-closed', 'realm-full', 'realm-away'] as const;
const REFUSALS = [...OBSTACLES, 'travel-refused'] as const;
/** Says why a player stays in their realm. `travel-refused` has the reason of a studio's rule as its `detail`. */
export type TravelRefusal = (typeof REFUSALS)[number];

/** A client's command. A name that no realm can have is `unknown-realm` too. */
export const TRAVEL_CALL = 'session.travel';
export const travelCall = shape(object({ realm: text(0, 256) }), nothing, REFUSALS);

export const TRAVEL = '$travel';
/** `shard` is the new home. It's 0 with an `obstacle`, and for the realm that the player is in. */
const departure = object({ shard: count, obstacle: nullable(oneOf(OBSTACLES)) });
export type Departure = Infer<typeof departure>;
/** A gateway turns the client's command into this one, which no client can make. */
export const DEPART = { name: `${TRAVEL}.$depart`, shape: shape(departure, nothing, REFUSALS) };

export const travellerSchema = object({ player: count, from: realmName, to: realmName });
export type Traveller = Infer<typeof travellerSchema>;
/** The hub runs this command of each feature that has it, after a player's realm has changed. */
export const TRAVELLED = '$travelled';
/** It also tells the player's gateways, with a `Traveller`. No client gets this push. */
export const TRAVELLED_PUSH = `${TRAVEL}.travelled`;

export const LOCATED_MAX = 1_000;
/** Returns each player's home. A home returns 0 if only the hub can know, and the hub for a player without holdings. */
export const LOCATE_PLAYERS = {
  name: `${HOMES}.locate`,
  shape: shape(list(count, LOCATED_MAX), list(count, LOCATED_MAX), ['unknown-call']),
};
