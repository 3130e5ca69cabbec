// Describes the calls and refusals of `$zones`, the feature by which the logs of a region share its tiles and players.
//
// Primaries and gateways make these calls as services. Players never see them, nor these refusals.
import { TILE_SHIFT_MAX, TILE_SHIFT_MIN } from '../base/zone-tiles.ts';
import { shape } from './call-shape.ts';
import { boolean, integer, list, nothing, object } from './schema.ts';
import { LOG_NUMBER_MAX } from './world-map.ts';

export const ZONES = '$zones';

/**
 * The log didn't run the call, because another log has the tile or the row that it needs. The refusal's `detail` is
 * that log's number. No session keeps this answer, so the gateway sends the same command there.
 */
export const ELSEWHERE = 'in-another-zone';
/** The log didn't run the call, because rows that it needs are under way. The gateway sends it again shortly. */
export const UNDER_WAY = 'rows-under-way';

const TILES_PER_LOG_MAX = 100_000;
const PLAYERS_PER_CALL_MAX = 4_096;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const log = integer(1, LOG_NUMBER_MAX);
const coordinate = integer(-(2 ** 20), 2 ** 20);
const tile = { shift: integer(TILE_SHIFT_MIN, TILE_SHIFT_MAX), x: coordinate, y: coordinate };
const players = list(count, PLAYERS_PER_CALL_MAX);
export const tileOwner = object({ ...tile, log, generation: count });

/** Stops serving a tile, and sends its rows to the log `to`. The rows of `players`, who stand there, go along. */
export const sealTile = shape(object({ ...tile, to: log, players }), object({ generation: count }), [
  'not-served',
  'outbox-full',
  'too-many-rows',
]);

/** Tells a log of owners that the map has published. That never changes which tiles the log serves itself. */
export const learnOwners = shape(list(tileOwner, 512), nothing, []);

/** Fetches the rows of players who stand in this log's tiles. */
export const claimPlayers = shape(players, nothing, []);

/** Makes a merging zone send the rows of all players back to its region, and claim no more. */
export const emptyZone = shape(nothing, nothing, ['has-tiles']);

/** Makes a log take over the pointers to a closed zone. */
export const forgetZone = shape(object({ zone: log }), nothing, []);

/** `owners` has all that the log knows. `isEmpty` means that it has no tile, no row and no event left. */
export const zoneStanding = shape(
  nothing,
  object({ owners: list(tileOwner, TILES_PER_LOG_MAX), isEmpty: boolean() }),
  [],
);
