// Describes a region node's share of the dashboard's data: players' positions, nearby players, and their notices.
//
// `services/space/sharing.ts` makes it, and `host/page` joins the shares of all nodes. Only the world's supervisors get it,
// as the body of an HTTP response.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { type Dot, DOT_BYTES, readDot, writeDot } from './watch.ts';

/** The layout without things. */
const FIRST_LAYOUT = 1;
const LAYOUT = 2;
/** Only a world with zones has this layout, and all its supervisors can read it. */
const ZONES_LAYOUT = 3;
export const NOTICES_MAX = 256;
export const STREETS_MAX = 16;
const REGIONS_MAX = 64;
const PUSH_BYTES_MAX = 128;
const VALUE_BYTES_MAX: number = 16 * 1024;
const TICK_BYTES_MAX: number = 64 * 1024;

export interface ShareQuestion {
  /** The newest notice that is known already; 0 to begin with. */
  readonly after: number;
  readonly wantsCrowd: boolean;
  /** Whose surroundings somebody looks at. */
  readonly players: readonly number[];
  /** Whether whoever asks can read what lies and lives there. */
  readonly wantsThings: boolean;
}

/** Something that a player of this gateway, or everybody in a region of this primary, was told. */
export interface PlayerNotice {
  /** 0 for everybody in the region. */
  readonly player: number;
  /** Its number; 0 for a notice to one player. */
  readonly region: number;
  readonly push: string;
  /** JSON. */
  readonly value: string;
}

/** The players who stand in a zone. Their dots name the zone's region, so any number of zones can be drawn. */
export interface ZoneCrowd {
  /** The zone's place in the topology. */
  readonly at: number;
  readonly dots: readonly Dot[];
}

export interface Share {
  /** Regions, by their places in the topology, whose players are all in `dots`. */
  readonly regions: readonly number[];
  readonly dots: readonly Dot[];
  /** It's absent unless this node leads a zone. */
  readonly zones?: readonly ZoneCrowd[];
  /** A tick frame for each player whose surroundings were asked for; empty where they are not. */
  readonly streets: readonly Uint8Array[];
  /** And a frame of the things there; none where nobody asked for them. */
  readonly things: readonly Uint8Array[];
  /** Of the newest notice that this process has numbered: to be asked for those after it. */
  readonly newest: number;
  readonly notices: readonly PlayerNotice[];
}

/** A question as the query of an address. */
export function shareQuery({ after, wantsCrowd, wantsThings, players }: ShareQuestion): string {
  return `after=${after}${wantsCrowd ? '&crowd' : ''}${wantsThings ? '&things' : ''}${players.map((player) => `&near=${player}`).join('')}`;
}

/** Throws `InvalidInputError` for what `shareQuery` would not write. */
export function parseShareQuery(query: string): ShareQuestion {
  const words = query.split('&').map((word) => word.split('='));
  const numbers = (of: string): readonly number[] =>
    words.filter(([name]) => name === of).map(([, text]) => Number(text));
  const [after = Number.NaN, players] = [numbers('after')[0], numbers('near')];
  const isSound = [after, ...players].every((number) => Number.isSafeInteger(number) && number >= 0);
  if (!isSound || players.length > STREETS_MAX) {
    throw new InvalidInputError(`ask with after=NUMBER, and near=PLAYER for up to ${STREETS_MAX} players`);
  }
  const has = (word: string): boolean => words.some(([name]) => name === word);
  return { after, wantsCrowd: has('crowd'), wantsThings: has('things'), players };
}

export function encodeShare({ regions, dots, zones, streets, things, newest, notices }: Share): Uint8Array {
  const layout = zones !== undefined ? ZONES_LAYOUT : things.length === 0 ? FIRST_LAYOUT : LAYOUT;
  const writer = new ByteWriter(1_024).u8(layout).varint(regions.length);
  for (const region of regions) writer.u8(region);
  writeDots(writer, dots);
  writer.varint(streets.length);
  for (const frame of streets) writer.bytes(frame);
  if (layout !== FIRST_LAYOUT) writer.varint(things.length);
  for (const frame of things) writer.bytes(frame);
  writer.varint(newest).varint(notices.length);
  for (const { player, region, push, value } of notices) {
    writer.varint(player).varint(region).text(push).text(value);
  }
  if (zones !== undefined) writer.varint(zones.length);
  for (const zone of zones ?? []) writeDots(writer.varint(zone.at), zone.dots);
  return writer.finish();
}

function writeDots(writer: ByteWriter, dots: readonly Dot[]): void {
  writer.varint(dots.length);
  for (const dot of dots) writeDot(writer, dot);
}

/** Throws `InvalidInputError` for anything that `encodeShare` of this release or an earlier one did not make. */
export function decodeShare(bytes: Uint8Array): Share {
  const reader = new ByteReader(bytes);
  const layout = reader.u8();
  if (layout < FIRST_LAYOUT || layout > ZONES_LAYOUT) throw new InvalidInputError(`a share in the layout ${layout}`);
  const regions = listOf(reader, { max: REGIONS_MAX, bytes: 1 }, () => reader.u8());
  const dots = readDots(reader);
  const streets = listOf(reader, { max: STREETS_MAX, bytes: 1 }, () => reader.bytes(TICK_BYTES_MAX));
  const things =
    layout === FIRST_LAYOUT ? [] : listOf(reader, { max: STREETS_MAX, bytes: 1 }, () => reader.bytes(TICK_BYTES_MAX));
  const newest = reader.varint();
  const notices = listOf(reader, { max: NOTICES_MAX, bytes: 4 }, (): PlayerNotice => {
    const [player, region] = [reader.varint(), reader.varint()];
    return { player, region, push: reader.text(PUSH_BYTES_MAX), value: reader.text(VALUE_BYTES_MAX) };
  });
  const readZone = (): ZoneCrowd => ({ at: reader.varint(), dots: readDots(reader) });
  const zones = layout === ZONES_LAYOUT && { zones: listOf(reader, { max: Infinity, bytes: 2 }, readZone) };
  reader.end();
  return { regions, dots, ...zones, streets, things, newest, notices };
}

function readDots(reader: ByteReader): readonly Dot[] {
  return listOf(reader, { max: Infinity, bytes: DOT_BYTES }, () => readDot(reader));
}

/** `bytes`: what each takes at least, so that a count that lies costs nothing. */
function listOf<Item>(
  reader: ByteReader,
  each: { readonly max: number; readonly bytes: number },
  read: () => Item,
): readonly Item[] {
  const count = reader.varint();
  if (count > each.max || count * each.bytes > reader.remaining) throw new InvalidInputError(`a count of ${count}`);
  return Array.from({ length: count }, read);
}
