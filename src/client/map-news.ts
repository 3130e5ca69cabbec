// Reads the push that names a player's map. A gateway of a later release may send more fields.
//
// `map-stay.ts` calls it. It's no schema, because speeds and sides have fractions.
import { knownFields } from './known-fields.ts';
import { LAT_MAX, LON_HALF_TURN } from '../base/earth.ts';
import { InvalidInputError } from '../base/errors.ts';
import { LEVEL_UP, LEVEL_UP_SPAN } from '../base/height.ts';
import { BLANK_SIDE_TILES_MAX, SIDE_TILES_MAX } from '../base/tile-grid.ts';
import { type DoorColumn, GLIDE_MS_MAX, MAP_PUSH, type MapNews } from '../wire/space/map-calls.ts';
import { boolean, integer, nullable, object, text } from '../wire/schema.ts';

const NAME_MAX = 1_024;
const side = integer(1, BLANK_SIDE_TILES_MAX);
const flatFields = { lat: integer(-LAT_MAX, LAT_MAX), lon: integer(-LON_HALF_TURN, LON_HALF_TURN) };
const place = object(flatFields);
const highPlace = object({ ...flatFields, up: integer(LEVEL_UP - LEVEL_UP_SPAN, LEVEL_UP + LEVEL_UP_SPAN) });
const door = object({ of: text(1, NAME_MAX), column: text(1, NAME_MAX) });
const wholeFields = object({
  id: integer(0, Number.MAX_SAFE_INTEGER),
  name: text(0, NAME_MAX),
  isInstance: boolean(),
  hash: text(1, 64),
  width: side,
  height: side,
  origin: place,
  unitsPerTile: integer(1, LAT_MAX),
  place: nullable(place),
});
/** On a level, these fields mean nothing, whatever the push says. */
const NO_TILES = {
  hash: '-',
  width: 1,
  height: 1,
  unitsPerTile: 1,
  metresPerTile: 1,
  isBlank: true,
  hasLayers: false,
  place: null,
};

/** Throws `InvalidInputError` for what no gateway sends. */
export function readMapNews(value: unknown): MapNews {
  const { body, movement, place: at } = Object(value) as MapNews;
  if (typeof body !== 'object' || body === null) return readTilesNews(value);
  const news = readTilesNews({ ...(value as object), ...NO_TILES });
  return { ...news, body, movement, place: at ? knownFields(highPlace, at, MAP_PUSH) : null };
}

function readTilesNews(value: unknown): MapNews {
  const fields = knownFields(wholeFields, value, MAP_PUSH);
  const { metresPerTile, speed, baseSpeed, doors, isBlank, hasLayers, edgesHash, hasDashes, glideMs } =
    value as Readonly<Record<string, unknown>>;
  const areNumbers = typeof metresPerTile === 'number' && typeof speed === 'number';
  if (!areNumbers || metresPerTile <= 0 || speed < 0 || !Array.isArray(doors)) {
    throw new InvalidInputError(`${MAP_PUSH} lacks the side of a tile, the speed or the doors`);
  }
  if (isBlank !== true && Math.max(fields.width, fields.height) > SIDE_TILES_MAX)
    throw new InvalidInputError(`${MAP_PUSH} names more tiles than a drawn map has`);
  const columns = doors.map((each): DoorColumn => knownFields(door, each, MAP_PUSH));
  const edges = typeof edgesHash === 'string' && isBlank !== true && { edgesHash };
  return {
    ...fields,
    ...edges,
    ...(hasDashes === true && { hasDashes }),
    ...(typeof baseSpeed === 'number' && { baseSpeed }),
    ...(typeof glideMs === 'number' && { glideMs: Math.min(glideMs, GLIDE_MS_MAX) }),
    metresPerTile,
    speed,
    doors: columns,
    isBlank: isBlank === true,
    hasLayers: hasLayers === true,
  };
}
