// Describes the calls and refusals of `$zones`, the feature by which the logs of a region share its tiles and players.
//
// Primaries and gateways make these calls as services. Players never see them, nor these refusals.
import { TILE_SHIFT_MAX, TILE_SHIFT_MIN } from '../../base/zone-tiles.ts';
import { shape } from '../calls/call-shape.ts';
import { boolean, type Infer, integer, list, nothing, object, text } from '../schema.ts';
import { LOG_NUMBER_MAX } from '../topology/topology-calls.ts';

export const ZONES = '$zones';

/**
 * The log didn't run the call, because another log has the tile or the row that it needs. The refusal's `detail` is
 * that log's number. No player's session keeps this answer, so the gateway sends the same command there. For a query, a
 * space and the players to gather there may follow.
 */
export const ELSEWHERE = 'in-another-zone';

/** The command needs things of two zones, so no log can run it. Players get this refusal, and sessions keep it. */
export const ACROSS_ZONES = 'across-zones';

export const TILES_PER_LOG_MAX = 100_000;
export const PLAYERS_PER_CALL_MAX = 4_096;
/** `zoneStanding` lists this many sentences of each kind. */
export const SENTENCES_MAX = 16;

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
  'no-such-zone',
]);

/** Tells a log of owners that the topology has published. That never changes which tiles the log serves itself. */
export const learnOwners = shape(list(tileOwner, 512), nothing, []);

/** Fetches the rows of players who stand in this log's tiles. */
export const claimPlayers = shape(players, nothing, []);

/** Fetches the rows of these players together, for a query that reads them all. */
export const gatherPlayers = shape(players, nothing, []);
export const GATHER = { name: `${ZONES}.gather`, shape: gatherPlayers };

/** Makes a zone without tiles send all players back to its region. It keeps none for long, until a tile opens there. */
export const emptyZone = shape(nothing, nothing, ['has-tiles', 'not-a-zone']);

/** Any log lists this under `left` while a large map leaves or arrives. */
export const SENDS_PORTIONS = 'a map that moves in portions';

const sentences = list(text(0, 1_024), SENTENCES_MAX);
const standing = object({
  /** All that the log knows of its region's tiles. */
  owners: list(tileOwner, TILES_PER_LOG_MAX),
  /** Whether this is a zone with no tile, player, row or waiting event, and all that it sent has arrived. */
  isEmpty: boolean(),
  /** Names what keeps a zone from being empty. */
  left: sentences,
  /** Says why rows that have arrived can't be put into their tables. The log keeps them, and tries again. */
  kept: sentences,
  /** How many events wait for the rows of players. */
  waiting: count,
});
export type ZoneStanding = Infer<typeof standing>;

export const zoneStanding = shape(nothing, standing, []);
