// Things that players see: rows with a place, as a region's primary sends them to gateways, and gateways to players.
//
// `world/space/things.ts` keeps those of a region, `world/space/scenes.ts` what each player was shown. A player gets them in
// frames of their own (kind 6, or 10 on a level), and only after the call `position.scene`: docs/reference/motion.md has every byte.
// Invariant: a frame that was cut or has anything behind its end is refused whole.
import { type ByteReader, ByteWriter, dataViewOf } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { isListOf, isObject, parsedJson } from '../json-checks.ts';
import { type Audience, GROUPS_MAX } from './audiences.ts';
import { readSeen, type Spot, spot, writeSeen } from '../spot.ts';

/** A row that players in sight are shown. */
export interface Thing {
  /** `feature.table`. */
  readonly of: string;
  /** The row's key, as JSON. */
  readonly key: string;
  /** In a message a way begins at 0, when it was sent; elsewhere by the clock of whoever has it. */
  readonly place: Spot;
  /** The columns that players see, as JSON. */
  readonly row: string;
  /** Only this audience sees the thing. Without it, everybody does. */
  readonly shownTo?: Audience | undefined;
}

/** What has changed in a cell of a region's grid. */
export interface CellNews {
  readonly cell: number;
  /** The version that these changes follow; `undefined`: `put` is all that is in the cell. */
  readonly from: number | undefined;
  readonly version: number;
  readonly put: readonly Thing[];
  /** `thingId` of those that are not in the cell any more, perhaps behind `MOVING`. */
  readonly gone: readonly string[];
}

/** A cell that a gateway looks at, and the version that it has of it; 0 for an empty one. */
export interface WatchedCell {
  readonly cell: number;
  readonly version: number;
}

/** Cells of one message: a gateway that looks at more sends several. */
export const WATCHED_CELLS_MAX = 4_096;
/** The things of one cell in one message. A fuller cell travels in parts: see `cell-parts.ts`. */
export const PART_THINGS_MAX = 400;
/** Characters of a thing's columns, as JSON. */
export const SEEN_ROW_MAX = 2_048;
const NAME_BYTES_MAX = 256;
const KEY_BYTES_MAX: number = 64 * 1024;

/** These are the flags of a cell's news. */
const WHOLE = 1;
const WITH_AUDIENCES = 2;

/** Stands before the id of a thing that is gone because another log of its region will show it. */
export const MOVING = '>';

/** No other thing of the region has this id. */
export function thingId({ of, key }: Pick<Thing, 'of' | 'key'>): string {
  return `${of} ${key}`;
}

export function writeCells(writer: ByteWriter, cells: readonly WatchedCell[]): void {
  writer.varint(cells.length);
  for (const { cell, version } of cells) writer.varint(cell).varint(version);
}

export function readCells(reader: ByteReader): readonly WatchedCell[] {
  return listOf(reader, WATCHED_CELLS_MAX, () => ({ cell: reader.varint(), version: reader.varint() }));
}

export function writeNews(writer: ByteWriter, news: readonly CellNews[]): void {
  writer.varint(news.length);
  for (const { cell, from, version, put, gone } of news) {
    const hasAudiences = put.some(({ shownTo }) => shownTo !== undefined);
    writer
      .varint(cell)
      .u8((from === undefined ? WHOLE : 0) | (hasAudiences ? WITH_AUDIENCES : 0))
      .varint(from ?? 0)
      .varint(version)
      .varint(put.length);
    for (const { of, key, place, row, shownTo } of put) {
      spot.encode(writer.text(of).text(key), place);
      writer.text(row);
      if (hasAudiences) writeAudience(writer, shownTo);
    }
    writer.varint(gone.length);
    for (const id of gone) writer.text(id);
  }
}

export function readNews(reader: ByteReader): readonly CellNews[] {
  return listOf(reader, WATCHED_CELLS_MAX, () => {
    const cell = reader.varint();
    const flags = reader.u8();
    const isWhole = (flags & WHOLE) !== 0;
    const [from, version] = [reader.varint(), reader.varint()];
    const put = listOf(reader, PART_THINGS_MAX, () => ({
      of: reader.text(NAME_BYTES_MAX),
      key: reader.text(KEY_BYTES_MAX),
      place: spot.decode(reader),
      row: reader.text(SEEN_ROW_MAX * 4),
      ...((flags & WITH_AUDIENCES) !== 0 && { shownTo: readAudience(reader) }),
    }));
    const gone = listOf(reader, Infinity, () => reader.text(NAME_BYTES_MAX + KEY_BYTES_MAX));
    return { cell, from: isWhole ? undefined : from, version, put, gone };
  });
}

function writeAudience(writer: ByteWriter, audience: Audience | undefined): void {
  if (audience === undefined) return void writer.u8(0);
  writer.u8(1).varint(audience.length);
  for (const each of audience) {
    if (typeof each === 'number') writer.u8(0).varint(each);
    else writer.u8(1).text(each);
  }
}

function readAudience(reader: ByteReader): Audience | undefined {
  if (reader.u8() === 0) return undefined;
  return listOf(reader, GROUPS_MAX, () => (reader.u8() === 0 ? reader.varint() : reader.text(NAME_BYTES_MAX)));
}

/** The first byte of the frames below. */
export const THINGS = 6;
/** Takes the place of `THINGS` if a thing's way rises or falls. Each place then has two more bytes. */
export const RISING_THINGS = 10;
const FORGET_ALL = 1;
/** The next frame goes on with the same. */
const MORE = 2;
/** Of a thing besides its texts. */
const THING_BYTES = 86;
const PLACE_BYTES = 22;
/** The kind, the time, the flags and the count of places. */
const HEAD_BYTES = 8;
/** Frames are cut about here. Texts may take three times as much, and a link has frames of 64 KiB at most. */
const FRAME_BYTES = 8_192;
/** Of one frame. */
const GONE_MAX = 2_000;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function isThingsFrame({ 0: kind }: Uint8Array): boolean {
  return kind === THINGS || kind === RISING_THINGS;
}

/** A thing under the number that a player knows it by. */
export interface NumberedThing {
  readonly number: number;
  /** The name of the region whose log has it: keys are of their region. Whoever looks on from outside isn't told. */
  readonly region?: string;
  readonly thing: Thing;
  /** The player has its row already: only its place is new. */
  readonly isMoved?: boolean;
}

/** What a player is shown: things that are new or have changed, and the numbers of those that are gone. */
export interface ThingsShown {
  /** The player is to forget all things that came before. */
  readonly isAll: boolean;
  readonly put: readonly NumberedThing[];
  readonly gone: readonly number[];
}

/** As one frame, or as several where there is much. `nowMs`: of the clock by which these things go their ways. */
export function encodeThings({ isAll, put, gone }: ThingsShown, nowMs: number): readonly Uint8Array[] {
  const frames: Uint8Array[] = [];
  let [from, goneFrom] = [0, 0];
  do {
    let bytes = 0;
    let to = from;
    while (to < put.length && (to === from || bytes < FRAME_BYTES)) bytes += bytesOf(put[to++]);
    const goneTo = goneFrom + GONE_MAX;
    const part = { isAll: isAll && frames.length === 0, put: put.slice(from, to), gone: gone.slice(goneFrom, goneTo) };
    [from, goneFrom] = [to, goneTo];
    frames.push(frameOf(part, from < put.length || goneFrom < gone.length, nowMs));
  } while (from < put.length || goneFrom < gone.length);
  return frames;
}

/** Returns about how many bytes a thing takes in a frame. Each character counts as one. */
export function bytesOf(numbered: NumberedThing | undefined): number {
  if (numbered === undefined) return 0;
  const {
    region = '',
    thing: { of, key, row },
    isMoved,
  } = numbered;
  return isMoved === true ? PLACE_BYTES : THING_BYTES + region.length + of.length + key.length + row.length;
}

function frameOf({ isAll, put, gone }: ThingsShown, isMore: boolean, nowMs: number): Uint8Array {
  const writer = new ByteWriter(64 + 64 * put.length);
  const hasRise = put.some(({ thing }) => thing.place.way?.rise);
  writer
    .u8(hasRise ? RISING_THINGS : THINGS)
    .u32(nowMs)
    .u8((isAll ? FORGET_ALL : 0) | (isMore ? MORE : 0))
    .u16(put.length);
  for (const {
    number,
    thing: { place },
  } of put)
    writeSeen(writer.u32(number), place, nowMs, hasRise);
  const rows = put
    .filter(({ isMoved }) => isMoved !== true)
    .map(({ number, region, thing: { of, key, row } }) => {
      return `{"thing":${number},${region === undefined ? '' : `"region":${JSON.stringify(region)},`}"of":${JSON.stringify(of)},"key":${key},"row":${row}}`;
    });
  const parts = [
    rows.length === 0 ? '' : `"rows":[${rows.join()}]`,
    gone.length === 0 ? '' : `"gone":[${gone.join()}]`,
  ];
  const json = parts.filter((part) => part !== '').join();
  if (json !== '') writer.raw(encoder.encode(`{${json}}`));
  return writer.finish();
}

/** A thing in a player's sight: a row with a place and `.seen` columns. */
export interface SeenThing {
  /** The thing's number at this client. It stays the same while the thing is in sight. */
  readonly thing: number;
  /**
   * The region that stores the thing. Near a border, players see things from several regions. It's empty for observers
   * outside the world.
   */
  readonly region: string;
  /** The thing's table, as `feature.table`. */
  readonly of: string;
  /** The row's key. */
  readonly key: unknown;
  /** The thing's position. The times in its `way` are on the clock of the client. */
  readonly place: Spot;
  /** The columns that players see. */
  readonly row: Readonly<Record<string, unknown>>;
}

export type PlacedThing = Pick<SeenThing, 'thing' | 'place'>;

export interface ThingsFrame {
  readonly timeMs: number;
  readonly isAll: boolean;
  readonly isMore: boolean;
  readonly things: readonly SeenThing[];
  /** Things that were shown before: their rows are as they were. */
  readonly moved: readonly PlacedThing[];
  readonly gone: readonly number[];
}

interface Described {
  readonly rows?: readonly (Omit<SeenThing, 'place' | 'region'> & { readonly region?: string })[] | null;
  readonly gone?: readonly number[] | null;
}

/**
 * Ways begin at `at` on the reader's clock, which may depend on the frame's stamp. Throws `InvalidInputError` for
 * anything that a gateway would not send.
 */
export function decodeThings(bytes: Uint8Array, at: number | ((stampMs: number) => number)): ThingsFrame {
  const hasRise = bytes[0] === RISING_THINGS;
  if ((bytes[0] !== THINGS && !hasRise) || bytes.length < HEAD_BYTES)
    throw new InvalidInputError('a frame that shows no things');
  const view = dataViewOf(bytes);
  const timeMs = view.getUint32(1, true);
  const nowMs = typeof at === 'number' ? at : at(timeMs);
  const flags = view.getUint8(5);
  const placeBytes = hasRise ? PLACE_BYTES + 2 : PLACE_BYTES;
  const end = HEAD_BYTES + view.getUint16(6, true) * placeBytes;
  if (end > bytes.length) throw new InvalidInputError('things without their places');
  const moved: PlacedThing[] = [];
  for (let from = HEAD_BYTES; from < end; from += placeBytes)
    moved.push({ thing: view.getUint32(from, true), place: readSeen(view, from + 4, nowMs, hasRise) });
  const { rows, gone }: Described = end === bytes.length ? {} : describedIn(bytes.subarray(end));
  const things = (rows ?? []).map(({ thing, region = '', of, key, row }) => {
    // Gateways write the rows in the order of their places, so the search is short.
    let index = 0;
    while (index < moved.length && moved[index]?.thing !== thing) index++;
    const placed = index === 0 ? moved.shift() : moved.splice(index, 1)[0];
    if (placed === undefined) throw new InvalidInputError(`thing ${thing} without a place`);
    return { thing, region, of, key, place: placed.place, row };
  });
  return { timeMs, isAll: (flags & FORGET_ALL) !== 0, isMore: (flags & MORE) !== 0, things, moved, gone: gone ?? [] };
}

function describedIn(bytes: Uint8Array): Described {
  const given = parsedJson(decoder.decode(bytes), 'the rows of things');
  if (isObject(given) && isListOf(given['rows'] ?? [], isRow) && isListOf(given['gone'] ?? [], Number.isInteger))
    return given;
  throw new InvalidInputError('things without their rows');
}

function isRow(given: unknown): boolean {
  if (!isObject(given)) return false;
  return typeof given['thing'] === 'number' && typeof given['of'] === 'string' && isObject(given['row']);
}

function listOf<Item>(reader: ByteReader, max: number, read: () => Item): readonly Item[] {
  const count = reader.varint();
  // A count that lies must cost nothing: each item takes a byte at least.
  if (count > max || count > reader.remaining) throw new InvalidInputError(`a count of ${count}`);
  return Array.from({ length: count }, read);
}
