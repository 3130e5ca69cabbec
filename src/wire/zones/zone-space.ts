// Describes the space messages that only regions with zones need.
//
// `space.ts` carries them among its own. All may be lost, doubled and late: `world/space/residents/zone-edges.ts` repeats them.
import { LAT_MAX, LON_HALF_TURN } from '../../base/earth.ts';
import { withHeight } from '../heights.ts';
import { type Infer, integer, list, nullable, object, type Schema } from '../schema.ts';
import { LOG_NUMBER_MAX } from '../topology/topology-calls.ts';
import type { HiddenPlayers, PlayerAudience } from '../space/audiences.ts';
import { tileOwner } from './zones.ts';

/** One message names at most this many players. */
export const NAMED_MAX = 2_000;
/** One message names at most this many tiles. Nodes learn of others from the topology. */
export const OWNERS_MAX = 512;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const log = integer(1, LOG_NUMBER_MAX);
const [lat, lon] = [integer(-LAT_MAX, LAT_MAX), integer(-LON_HALF_TURN, LON_HALF_TURN)];
const place = withHeight(object({ lat, lon }));
const speed = integer(-(2 ** 15), 2 ** 15);
const stay = { player: count, epoch: count };

/**
 * All that a primary knows of where a player is. The player's way began `ageMs` ago at `lat` and `lon`. Rules see them
 * at `followed`, once `unseenMs` have passed.
 */
const sighting = object({
  ...stay,
  lat,
  lon,
  north: speed,
  east: speed,
  ageMs: count,
  followed: place,
  unseenMs: count,
  allowedMm: count,
});
export type Sighting = Infer<typeof sighting> & { readonly shownTo?: PlayerAudience };

/** An entry from outside the region, and the gateway that sent it. */
const entry = { ...stay, gateway: count, place, allowedMm: nullable(count) };

const SHAPES = {
  /** Shows the players near an edge to another log of the region. Rules still see one who has gone at `quitAt`. */
  sightings: object({
    from: log,
    timeMs: count,
    here: list(sighting, NAMED_MAX),
    gone: list(object({ ...stay, quitAt: nullable(place) }), NAMED_MAX),
  }),
  /** Tells a gateway that another log owns the place where a player stands. `back` is their last place in this log. */
  'hand-over': object({ ...stay, owner: nullable(tileOwner), back: nullable(place) }),
  /** Says that logs have opened tiles. A primary answers `owners-heard`, unless `serial` is 0. */
  owners: object({ from: log, serial: count, owners: list(tileOwner, OWNERS_MAX) }),
  /** Says that a primary has shown all its players to the new owner. */
  'owners-heard': object({ from: log, serial: count }),
  /** Names a log's players to the region's own log. */
  'roll-call': object({ from: log, stays: list(object(stay), NAMED_MAX) }),
  /** A zone asks the region's own log where a player may appear. */
  'ask-place': object({ from: log, ...entry }),
  /** `lastLog` had the player within the last minute. */
  'place-found': object({ ...entry, kept: nullable(place), spawn: nullable(place), lastLog: nullable(log) }),
  /** Ends a stay or an entry, because the log `to` has the player's map. `back` is their last accepted place. */
  'map-elsewhere': object({ ...stay, to: log, back: place }),
};

type ZoneKind = keyof typeof SHAPES;
export type ZoneMessageOf<Kind extends ZoneKind> = { readonly kind: Kind } & Infer<(typeof SHAPES)[Kind]> &
  (Kind extends 'sightings' ? { readonly hidden?: HiddenPlayers } : unknown);
export type ZoneMessage = { [Kind in ZoneKind]: ZoneMessageOf<Kind> }[ZoneKind];

/** Their tags follow this order. */
export const ZONE_KINDS = Object.keys(SHAPES) as readonly ZoneKind[];

export function isZoneMessage(message: { readonly kind: string }): message is ZoneMessage {
  return Object.hasOwn(SHAPES, message.kind);
}

/** Returns the layout of a message's fields, without its kind. */
export function layoutOfKind(kind: ZoneKind): Schema<object> {
  return SHAPES[kind] as Schema<object>;
}
