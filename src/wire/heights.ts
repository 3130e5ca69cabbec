// Writes places that may have a height, for the formats that nodes send and store.
//
// A mark comes before a place on a level, and no flat place begins with that mark. So one layout serves both.
// Invariant: a flat place has the bytes and the description that it has in releases without levels.
import type { ByteReader, ByteWriter } from '../base/bytes.ts';
import { InvalidInputError } from '../base/errors.ts';
import { hasHeight, isLevelUp, LEVEL_UP, LEVEL_UP_SPAN } from '../base/height.ts';
import type { Place } from './calls/calls.ts';
import { formOf, integer, type Schema } from './schema.ts';

/** No latitude is this large. */
const LAT_MARK = 0x7fff_ffff;
/** This would be 0 as a varint of two bytes, which no writer makes. */
const VARINT_MARK = Uint8Array.of(0x80, 0);

const aboveLevelZero = integer(-LEVEL_UP_SPAN, LEVEL_UP_SPAN);
const levelUp = integer(LEVEL_UP - LEVEL_UP_SPAN, LEVEL_UP + LEVEL_UP_SPAN);

/** Writes 8 bytes for a flat place, and 16 for a place on a level. */
export function writePlace(writer: ByteWriter, place: Place): void {
  if (hasHeight(place)) writer.i32(LAT_MARK).i32(place.up);
  writer.i32(place.lat).i32(place.lon);
}

/** It checks only the height. */
export function readPlace(reader: ByteReader): Place {
  const first = reader.i32();
  if (first !== LAT_MARK) return { lat: first, lon: reader.i32() };
  const up = reader.i32();
  if (!isLevelUp(up)) throw new InvalidInputError(`${up} is no height on a level`);
  return { lat: reader.i32(), lon: reader.i32(), up };
}

/** Adds `up` on a level to an object with `lat` and `lon`. Its first field must be an integer or a text. */
export function withHeight<Flat extends Place>(flat: Schema<Flat>): Schema<Flat & Place> {
  return {
    form: formOf(flat),
    parse(input, path) {
      const given = input as Place | null | undefined;
      if (!given || !hasHeight(given)) return flat.parse(input, path);
      return { ...flat.parse({ ...given, up: undefined }, path), up: levelUp.parse(given.up, `${path}.up`) };
    },
    encode(writer, value) {
      if (value.up !== undefined && hasHeight(value))
        aboveLevelZero.encode(writer.raw(VARINT_MARK), value.up - LEVEL_UP);
      flat.encode(writer, value);
    },
    decode(reader) {
      if (!reader.skipIfNext(VARINT_MARK)) return flat.decode(reader);
      const up = LEVEL_UP + aboveLevelZero.decode(reader);
      return { ...flat.decode(reader), up };
    },
  };
}
