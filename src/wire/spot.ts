// A place in the world as rows and calls have it: latitude, longitude, height above the sea, and perhaps the way on.
//
// A thing that walks is saved as its way: one change of its row, however long it walks. Rules and viewers find out where it is
// by now. Source: `base/dead-reckoning.ts`, whose whole numbers come to the same in every language.
import type { ByteReader, ByteWriter } from '../base/bytes.ts';
import { latAt, lonAt, type Track, upAt, type Velocity, VELOCITY_MAX } from '../base/dead-reckoning.ts';
import { cosine, LAT_MAX, LON_HALF_TURN, MM_PER_UNIT, normalLon } from '../base/earth.ts';
import { InvalidInputError } from '../base/errors.ts';
import { clampedUp, FLAT_UP_MAX, hasHeight, isLevelUp, LEVEL_UP, LEVEL_UP_SPAN } from '../base/height.ts';
import type { Place } from './calls/calls.ts';
import { type Form, formOf, integer, nullable, object, type Schema } from './schema.ts';

/**
 * A thing's movement in a straight line at constant speed. It lasts one minute and 500 metres at most, and then the
 * thing stands still.
 */
export interface Way extends Velocity {
  /** When the movement starts, in Unix milliseconds of the world's time. */
  readonly since: number;
  /** When the movement ends, in Unix milliseconds of the world's time. */
  readonly until: number;
}

/**
 * The value of a `t.place` column: a position, with an optional height and movement. `lat` and `lon` are in units of
 * 1e-7 degree.
 */
export interface Spot extends Place {
  /** The movement that starts at this position. `walk` sets it. */
  readonly way?: Way | null;
}

/** No way lasts longer. */
export const WAY_MS_MAX = 60_000;
export const WAY_METRES_MAX = 500;
/** Frames count the rest of a way in this unit. */
const SEEN_UNIT_MS = 10;
const TIME_MAX: number = 2 ** 52 - 1;
// The first byte of a saved place. Places on other maps will have other ones.
const STANDS = 1;
const WALKS = 2;
/** The way rises or falls. Only a place on a level has this form. */
const CLIMBS = 3;

const speed = integer(-VELOCITY_MAX, VELOCITY_MAX);
const time = integer(0, TIME_MAX);
const latitude = integer(-LAT_MAX, LAT_MAX);
const longitude = integer(-LON_HALF_TURN, LON_HALF_TURN);
const said = object({
  lat: latitude,
  lon: longitude,
  up: nullable(integer(-FLAT_UP_MAX, FLAT_UP_MAX)),
  way: nullable(object({ north: speed, east: speed, since: time, until: time })),
});
const wayOnLevel = nullable(object({ north: speed, east: speed, since: time, until: time, rise: nullable(speed) }));
const saidOnLevel = object({
  lat: latitude,
  lon: longitude,
  up: integer(LEVEL_UP - LEVEL_UP_SPAN, LEVEL_UP + LEVEL_UP_SPAN),
  way: wayOnLevel,
});
const saidAnywhere = object({
  lat: latitude,
  lon: longitude,
  up: nullable(integer(-FLAT_UP_MAX, LEVEL_UP + LEVEL_UP_SPAN)),
  way: wayOnLevel,
});

/** Only a world with a level describes its places by this form, so released worlds keep their descriptions. */
export const LEVEL_SPOT_FORM: Form = formOf(saidAnywhere);

export const spot: Schema<Spot> = {
  form: { kind: 'any', layout: 'place', looks: formOf(said) },
  parse(input, path) {
    const { lat, lon, up, way } = isSaidOnLevel(input) ? parseOnLevel(input, path) : said.parse(input, path);
    if (way === null) return { lat, lon, up: up ?? 0 };
    if (way.until < way.since || way.until - way.since > WAY_MS_MAX) {
      throw new InvalidInputError(
        `${path} has a way of ${way.until - way.since} ms: let a thing walk for ${WAY_MS_MAX} ms at most, and then on`,
      );
    }
    const metres = Math.round((waySpeed(way, lat) * (way.until - way.since)) / 1_000);
    if (metres > WAY_METRES_MAX)
      throw new InvalidInputError(
        `${path} has a way of ${metres} metres: let a thing walk ${WAY_METRES_MAX} metres at most, and then on`,
      );
    return { lat, lon, up: up ?? 0, way };
  },
  encode(writer, { lat, lon, up = 0, way }) {
    const climbs = way?.rise && isLevelUp(up) ? way.rise : 0;
    writer
      .u8(way ? (climbs ? CLIMBS : WALKS) : STANDS)
      .i32(lat)
      .i32(lon)
      .i32(up);
    if (way)
      writer
        .u16(way.north)
        .u16(way.east)
        .varint(way.since)
        .varint(way.until - way.since);
    if (climbs) writer.u16(climbs);
  },
  decode(reader) {
    const form = reader.u8();
    if (form < STANDS || form > CLIMBS) throw new InvalidInputError(`a place of form ${form}`);
    const place = { lat: reader.i32(), lon: reader.i32(), up: reader.i32() };
    if (Math.abs(place.lat) > LAT_MAX || Math.abs(place.lon) > LON_HALF_TURN)
      throw new InvalidInputError('no place on Earth');
    if (!isLevelUp(place.up)) {
      if (form === CLIMBS) throw new InvalidInputError(`a place of form ${form}`);
      if (Math.abs(place.up) > FLAT_UP_MAX)
        throw new InvalidInputError(`a place is at most ${FLAT_UP_MAX} cm above or below the ground`);
    }
    if (form === STANDS) return place;
    const [north, east, since] = [readI16(reader), readI16(reader), reader.varint()];
    const way = { north, east, since, until: since + reader.varint() };
    return { ...place, way: form === CLIMBS ? withRise(way, readI16(reader)) : way };
  },
};

function isSaidOnLevel(input: unknown): boolean {
  const up: unknown = (input as Partial<Place> | null | undefined)?.up;
  return typeof up === 'number' && isLevelUp(up);
}

function parseOnLevel(input: unknown, path: string): ReturnType<typeof said.parse> {
  const { way, ...place } = saidOnLevel.parse(input, path);
  if (way === null) return { ...place, way };
  const { rise, ...flat } = way;
  return { ...place, way: withRise(flat, rise ?? 0) };
}

/** A way has `rise` only if it isn't 0. So equal ways have equal fields, and flat ones have those of earlier releases. */
export function withRise(way: Way, rise: number | undefined): Way {
  return rise ? { ...way, rise } : way;
}

/** As `groundSpeed`, but it counts `rise`. */
export function waySpeed(velocity: Velocity, lat: number): number {
  const flat = groundSpeed(velocity, lat);
  const rise = (velocity.rise ?? 0) / 100;
  return rise === 0 ? flat : Math.sqrt(flat * flat + rise * rise);
}

/** Metres a second, at this latitude. */
export function groundSpeed({ north, east }: Velocity, lat: number): number {
  const onGround = east * cosine(lat);
  return (Math.sqrt(north * north + onGround * onGround) * MM_PER_UNIT) / 1_000;
}

/** Returns where a thing is at that time: on its way, or at its end. In a rule, pass a row's place and `now`. */
export function placeAt(spot: Spot, nowMs: number): Place {
  const { lat, lon, up = 0, way } = spot;
  // Creatures' turns call this very often, so a flat place makes no further call.
  const isFlat = up <= FLAT_UP_MAX || !hasHeight(spot);
  if (!way) return isFlat ? { lat, lon } : { lat, lon, up };
  const track = { lat, lon, north: way.north, east: way.east, atMs: way.since };
  const atMs = Math.max(way.since, Math.min(nowMs, way.until));
  if (isFlat) return { lat: latAt(track, atMs), lon: lonAt(track, atMs) };
  const { rise = 0, riseCm }: Way & Pick<Track, 'riseCm'> = way;
  const climb = { up, rise, riseCm, atMs: way.since };
  return { lat: latAt(track, atMs), lon: lonAt(track, atMs), up: upAt(climb, atMs) };
}

/** The same place with as much of its way as is left, from another time on: clocks differ from node to node. */
export function spotFrom(spot: Spot, nowMs: number, atMs: number): Spot {
  const { way } = spot;
  const { lat, lon, up = spot.up ?? 0 } = placeAt(spot, nowMs);
  if (!way || way.until <= nowMs) return { lat, lon, up };
  const until = atMs + way.until - Math.max(nowMs, way.since);
  const rest = { north: way.north, east: way.east, since: atMs, until };
  return { lat, lon, up, way: hasHeight(spot) ? withRise(rest, way.rise) : rest };
}

/**
 * Returns the rest of a way from time 0 on, in whole multiples of `unitMs`. It ends exactly where the whole way does,
 * because a thing may stop one unit before a wall. Its speed and its start take up the rounding.
 */
export function restOfWay(spot: Spot, nowMs: number, unitMs: number = 1): Spot {
  const { up = 0, way } = spot;
  const leftMs = way ? way.until - Math.max(nowMs, way.since) : 0;
  const until = Math.round(leftMs / unitMs) * unitMs;
  const end = placeAt(spot, Infinity);
  if (!way || until <= 0) return { lat: end.lat, lon: end.lon, up: end.up ?? up };
  const [north, east] = [scaled(way.north, leftMs / until), scaled(way.east, leftMs / until)];
  const { lat, lon } = placeAt(spot, nowMs);
  const track = { lat, lon, north, east, atMs: 0 };
  const rise = hasHeight(end) ? scaled(way.rise ?? 0, leftMs / until) : 0;
  return {
    lat: Math.max(-LAT_MAX, Math.min(LAT_MAX, lat + end.lat - latAt(track, until))),
    lon: normalLon(lon + end.lon - lonAt(track, until)),
    up: hasHeight(end) ? clampedUp(end.up - Math.floor((rise * until) / 1_000)) : up,
    way: withRise({ north, east, since: 0, until }, rise),
  };
}

function scaled(part: number, times: number): number {
  return Math.max(-VELOCITY_MAX, Math.min(VELOCITY_MAX, Math.round(part * times) + 0));
}

/** Returns whether both have the same position, height and way. */
export function isSameSpot(one: Spot, other: Spot): boolean {
  if (one.lat !== other.lat || one.lon !== other.lon || one.up !== other.up) return false;
  const { way } = other;
  if (!one.way || !way) return !one.way && !way;
  const { north, east, since, until, rise = 0 } = one.way;
  if (rise !== (way.rise ?? 0)) return false;
  return north === way.north && east === way.east && since === way.since && until === way.until;
}

function readI16(reader: ByteReader): number {
  return (reader.u16() << 16) >> 16;
}

/** As frames have it: the way is what is left of it. */
export function writeSeen(writer: ByteWriter, spot: Spot, nowMs: number, hasRise: boolean = false): void {
  const { lat, lon, up = 0, way } = restOfWay(spot, nowMs, SEEN_UNIT_MS);
  writer
    .i32(lat)
    .i32(lon)
    .i32(up)
    .u16(way?.north ?? 0)
    .u16(way?.east ?? 0)
    .u16((way?.until ?? 0) / SEEN_UNIT_MS);
  if (hasRise) writer.u16(way?.rise ?? 0);
}

/** Reads what `writeSeen` has written, from the byte `at` on. The caller makes sure that all its bytes are there. */
export function readSeen(view: DataView, at: number, nowMs: number, hasRise?: boolean): Spot {
  const lat = view.getInt32(at, true);
  const lon = view.getInt32(at + 4, true);
  const up = view.getInt32(at + 8, true);
  if (Math.abs(lat) > LAT_MAX || Math.abs(lon) > LON_HALF_TURN) throw new InvalidInputError('no place on Earth');
  const until = nowMs + view.getUint16(at + 16, true) * SEEN_UNIT_MS;
  if (until === nowMs) return { lat, lon, up };
  const way = { north: view.getInt16(at + 12, true), east: view.getInt16(at + 14, true), since: nowMs, until };
  return { lat, lon, up, way: hasRise ? withRise(way, view.getInt16(at + 18, true)) : way };
}
