// Encodes the messages about players between gateways and primaries, and between neighbouring primaries.
//
// Each is the body of a `space` message. A message about one player names the stay: the player, and the epoch from
// their gateway. Messages may be lost, doubled or late, so both sides repeat the important ones
// (`world/space/presence.ts`, `residents.ts`).
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { LAT_MAX, LON_HALF_TURN } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Place } from '../calls/calls.ts';
import { readPlace as readAnyPlace, writePlace } from '../heights.ts';
import {
  type CheckedCells,
  checkedCells,
  type HiddenPlayers,
  hiddenPlayers,
  type SightCheck,
  sightCheck,
  type ViewerNews,
  viewerNews,
} from './audiences.ts';
import { chunkLayoutOf, type ChunkMessage } from './chunk-messages.ts';
import { type NearPush, nearPush, type PoseNews, poseNews } from './nearby.ts';
import { type CellNews, readCells, readNews, type WatchedCell, writeCells, writeNews } from './things.ts';
import { isZoneMessage, layoutOfKind, ZONE_KINDS, type ZoneMessage } from '../zones/zone-space.ts';

/** Of one `present` message: a gateway with more players sends several. */
export const PRESENT_MAX = 2_000;
/** Bodies of one `frames` message; what a region shows in a tick may take several. */
export const FRAMES_MAX = 4_096;
const VIEWERS_MAX = 32_768;
const MOTION_BYTES_MAX: number = 64 * 1024;
const REFUSALS = ['not-on-land', 'region-full'] as const;

export interface StayMark {
  readonly player: number;
  readonly epoch: number;
}

/** What a gateway knows of a player who changes logs inside a region with zones. */
export interface InRegion {
  /** Rules see the player after this time. */
  readonly unseenMs: number;
  /** The player only crosses an edge, and keeps walking. */
  readonly isHandedOver: boolean;
}

/** Bytes that several viewers of one gateway are to be sent. */
export interface SharedFrame {
  readonly bytes: Uint8Array;
  /** Of everybody in sight, or a part of that: all that a slow player gets. */
  readonly isWhole: boolean;
  readonly players: readonly number[];
}

/** Says on which map a player is, and how fast they may go. The primary repeats it until the gateway answers `heard`. */
export interface Placement {
  /** Rises with each news. */
  readonly serial: number;
  /** The last news that put the player at `place`, or 0. A gateway that has heard that one ignores `place`. */
  readonly placedIn: number;
  /** Of the player's stay in the log. */
  readonly moves: number;
  readonly place: Place;
  /** The JSON of `MapNews`, without `place`. */
  readonly map: string;
}

/** Only worlds with maps send these. */
type MapMessage =
  | ChunkMessage
  // From a gateway.
  | (StayMark & { readonly kind: 'heard'; readonly serial: number })
  | { readonly kind: 'want-tiles'; readonly hash: string; readonly from: number }
  // From a region.
  | (StayMark & Placement & { readonly kind: 'placed' })
  /** A page of `position.tiles`. `count` is the number of the map's tiles, or 0 if no open map has the hash. */
  | {
      readonly kind: 'tiles';
      readonly hash: string;
      readonly from: number;
      readonly count: number;
      readonly packed: Uint8Array;
    };

/** Only worlds with sight groups send these. A gateway checks, and a region sends the other two. */
type SightMessage =
  | (SightCheck & { readonly kind: 'check-sight' })
  | (CheckedCells & { readonly kind: 'cells-checked' })
  | (ViewerNews & { readonly kind: 'viewers' });

/** A gateway sends a pose. A gateway or a primary sends a push to the log that can find its listeners. */
type NearbyMessage = (PoseNews & { readonly kind: 'pose' }) | (NearPush & { readonly kind: 'tell-near' });

export type SpaceMessage =
  | NearbyMessage
  | SightMessage
  | MapMessage
  | ZoneMessage
  // From a gateway.
  | (StayMark & {
      readonly kind: 'enter';
      readonly place: Place;
      /** How far the player may go at once, if they come on foot; absent: they leap in. Millimetres. */
      readonly allowedMm: number | undefined;
      /** In a world with maps: the player has walked to `place` since this move of the log. */
      readonly moves?: number;
      /** With `moves`: the last place that another log of this region has accepted. */
      readonly from?: Place;
      /** The player comes on foot from another log of this region, or comes back after a failover. */
      readonly inRegion?: InRegion;
    })
  | (StayMark & { readonly kind: 'move'; readonly update: Uint8Array })
  | (StayMark & { readonly kind: 'leave' })
  /** Everyone whom this gateway has in the region: who is not named for a while is let go. */
  | { readonly kind: 'present'; readonly stays: readonly StayMark[] }
  /** Cells whose things players of this gateway see: to be named again each second. */
  | { readonly kind: 'watch-things'; readonly cells: readonly WatchedCell[] }
  // From a region.
  | (StayMark & {
      readonly kind: 'entered';
      readonly tickMs: number;
      readonly sightMetres: number;
      /** Rules see the player after this time. */
      readonly unseenMs?: number;
    })
  | (StayMark & { readonly kind: 'refused'; readonly reason: (typeof REFUSALS)[number] })
  /** The player is a newcomer to a crowd, and has this position in its line. */
  | (StayMark & { readonly kind: 'wait'; readonly position: number })
  /** No such stay here. `newest`: the highest epoch under which the player is, or lately was, here; 0 for none. */
  | (StayMark & { readonly kind: 'unknown'; readonly newest: number; readonly isHere: boolean })
  /** The player walked over the edge; here they stand at `back`, where they were before. */
  | (StayMark & { readonly kind: 'walked-out'; readonly back: Place })
  /** A motion frame for one player, a correction above all. */
  | (StayMark & { readonly kind: 'answer'; readonly bytes: Uint8Array })
  | { readonly kind: 'frames'; readonly frames: readonly SharedFrame[] }
  | { readonly kind: 'things'; readonly cells: readonly CellNews[] }
  // Between regions.
  /** Avatars near the edge of region `from`, in the bytes of a tick frame. */
  | { readonly kind: 'ghosts'; readonly from: number; readonly bytes: Uint8Array; readonly hidden?: HiddenPlayers };

const KINDS = [
  'enter',
  'walk-in',
  'move',
  'leave',
  'present',
  'entered',
  'refused',
  'unknown',
  'walked-out',
  'answer',
  'frames',
  'ghosts',
  'watch-things',
  'things',
  'come-back',
  'placed',
  'heard',
  'want-tiles',
  'tiles',
  'zone-in',
  'zone-entered',
  'wait',
  'map-in',
  'chunks',
  'chunks-heard',
] as const;
/** The tag of the first of `ZONE_KINDS`. */
const FIRST_ZONE_TAG = 64;
/** A list of hidden players follows this tag, and then the message that shows them. */
const HIDDEN_TAG = 96;
const VIEWERS_TAG = 97;
const CHECK_TAG = 98;
const CHECKED_TAG = 99;
const POSE_TAG = 112;
const NEAR_TAG = 113;

export function encodeSpaceMessage(message: SpaceMessage): Uint8Array {
  const writer = new ByteWriter(64);
  if ('hidden' in message) hiddenPlayers.encode(writer.u8(HIDDEN_TAG), message.hidden);
  if (message.kind === 'viewers') viewerNews.encode(writer.u8(VIEWERS_TAG), message);
  else if (message.kind === 'check-sight') sightCheck.encode(writer.u8(CHECK_TAG), message);
  else if (message.kind === 'cells-checked') checkedCells.encode(writer.u8(CHECKED_TAG), message);
  else if (message.kind === 'pose') poseNews.encode(writer.u8(POSE_TAG), message);
  else if (message.kind === 'tell-near') nearPush.encode(writer.u8(NEAR_TAG), message);
  else if (isZoneMessage(message))
    layoutOfKind(message.kind).encode(writer.u8(FIRST_ZONE_TAG + ZONE_KINDS.indexOf(message.kind)), message);
  else writeBody(writer, message);
  return writer.finish();
}

function writeBody(writer: ByteWriter, message: Parameters<typeof taggedKindOf>[0]): void {
  writer.u8(KINDS.indexOf(taggedKindOf(message)));
  if ('player' in message) writer.varint(message.player).varint(message.epoch);
  switch (message.kind) {
    case 'enter':
      writeEntry(writer, message);
      break;
    case 'move':
      writer.bytes(message.update);
      break;
    case 'leave':
      break;
    case 'present':
      writer.varint(message.stays.length);
      for (const { player, epoch } of message.stays) writer.varint(player).varint(epoch);
      break;
    case 'entered':
      writer.varint(message.tickMs).varint(message.sightMetres);
      if (message.unseenMs !== undefined) writer.varint(message.unseenMs);
      break;
    case 'refused':
      writer.u8(REFUSALS.indexOf(message.reason));
      break;
    case 'wait':
      writer.varint(message.position);
      break;
    case 'unknown':
      writer.varint(message.newest).u8(Number(message.isHere));
      break;
    case 'walked-out':
      writePlace(writer, message.back);
      break;
    case 'answer':
      writer.bytes(message.bytes);
      break;
    case 'frames':
      writeFrames(writer, message.frames);
      break;
    case 'ghosts':
      writer.varint(message.from).bytes(message.bytes);
      break;
    case 'watch-things':
      writeCells(writer, message.cells);
      break;
    case 'things':
      writeNews(writer, message.cells);
      break;
    default:
      writeOfMaps(writer, message);
  }
}

/** A message with optional fields has one tag for each of its layouts. */
function taggedKindOf(
  message: Exclude<SpaceMessage, NearbyMessage | SightMessage | ZoneMessage>,
): (typeof KINDS)[number] {
  if (message.kind === 'entered' && message.unseenMs !== undefined) return 'zone-entered';
  if (message.kind !== 'enter') return message.kind;
  if (message.moves !== undefined) return message.from === undefined ? 'come-back' : 'map-in';
  if (message.allowedMm === undefined) return 'enter';
  return message.inRegion === undefined ? 'walk-in' : 'zone-in';
}

function writeEntry(writer: ByteWriter, entry: Extract<SpaceMessage, { kind: 'enter' }>): void {
  const { place, moves, from, allowedMm, inRegion } = entry;
  writePlace(writer, place);
  if (moves !== undefined) writer.varint(moves);
  if (moves !== undefined && from !== undefined) writePlace(writer, from);
  if (moves !== undefined || allowedMm === undefined) return;
  writer.varint(allowedMm);
  if (inRegion !== undefined) writer.varint(inRegion.unseenMs).u8(Number(inRegion.isHandedOver));
}

function writeFrames(writer: ByteWriter, frames: readonly SharedFrame[]): void {
  writer.varint(frames.length);
  for (const { bytes, isWhole, players } of frames) {
    writer.u8(Number(isWhole)).bytes(bytes).varint(players.length);
    for (const player of players) writer.varint(player);
  }
}

function writeOfMaps(writer: ByteWriter, message: MapMessage): void {
  switch (message.kind) {
    case 'placed':
      writer.varint(message.serial).varint(message.placedIn).varint(message.moves).text(message.map);
      return writePlace(writer, message.place);
    case 'chunks':
    case 'chunks-heard':
      return chunkLayoutOf(message.kind).encode(writer, message);
    case 'heard':
      return void writer.varint(message.serial);
    case 'want-tiles':
      return void writer.text(message.hash).varint(message.from);
    case 'tiles':
      writer.text(message.hash).varint(message.from).varint(message.count).bytes(message.packed);
  }
}

/** Throws `InvalidInputError` for anything that `encodeSpaceMessage` did not make. */
export function decodeSpaceMessage(bytes: Uint8Array): SpaceMessage {
  const reader = new ByteReader(bytes);
  const first = reader.u8();
  const hidden = first === HIDDEN_TAG ? hiddenPlayers.decode(reader) : undefined;
  const tag = hidden === undefined ? first : reader.u8();
  const kind = KINDS[tag];
  const message = kind === undefined ? readByLayout(reader, tag) : readBody(reader, kind);
  reader.end();
  if (hidden === undefined) return message;
  if (message.kind === 'ghosts' || message.kind === 'sightings') return { ...message, hidden };
  throw new InvalidInputError(`hidden players in a message of the kind ${message.kind}`);
}

function readByLayout(reader: ByteReader, tag: number): SpaceMessage {
  if (tag === VIEWERS_TAG) return { kind: 'viewers', ...viewerNews.decode(reader) };
  if (tag === CHECK_TAG) return { kind: 'check-sight', ...sightCheck.decode(reader) };
  if (tag === CHECKED_TAG) return { kind: 'cells-checked', ...checkedCells.decode(reader) };
  if (tag === POSE_TAG) return { kind: 'pose', ...poseNews.decode(reader) };
  if (tag === NEAR_TAG) return { kind: 'tell-near', ...nearPush.decode(reader) };
  const kind = ZONE_KINDS[tag - FIRST_ZONE_TAG];
  if (kind === undefined) throw new InvalidInputError(`space message ${tag}`);
  return { kind, ...layoutOfKind(kind).decode(reader) } as ZoneMessage;
}

function readBody(reader: ByteReader, kind: (typeof KINDS)[number]): SpaceMessage {
  switch (kind) {
    case 'present': {
      const stays: StayMark[] = [];
      for (let left = readCount(reader, PRESENT_MAX); left > 0; left--) stays.push(readStay(reader));
      return { kind, stays };
    }
    case 'frames': {
      const frames: SharedFrame[] = [];
      for (let left = readCount(reader, FRAMES_MAX); left > 0; left--) frames.push(readFrame(reader));
      return { kind, frames };
    }
    case 'watch-things':
      return { kind, cells: readCells(reader) };
    case 'things':
      return { kind, cells: readNews(reader) };
    case 'ghosts':
      return { kind, from: reader.varint(), bytes: reader.bytes(MOTION_BYTES_MAX) };
    case 'want-tiles':
      return { kind, hash: reader.text(), from: reader.varint() };
    case 'tiles':
      return { kind, hash: reader.text(), from: reader.varint(), count: reader.varint(), packed: reader.bytes() };
    case 'chunks':
    case 'chunks-heard':
      return { kind, ...chunkLayoutOf(kind).decode(reader) } as ChunkMessage;
    default:
      return readOfStay(reader, kind, readStay(reader));
  }
}

function readOfStay(
  reader: ByteReader,
  kind: Exclude<
    (typeof KINDS)[number],
    'present' | 'frames' | 'ghosts' | 'watch-things' | 'things' | 'want-tiles' | 'tiles' | ChunkMessage['kind']
  >,
  stay: StayMark,
): SpaceMessage {
  switch (kind) {
    case 'enter':
      return { kind, ...stay, place: readPlace(reader), allowedMm: undefined };
    case 'walk-in':
      return { kind: 'enter', ...stay, place: readPlace(reader), allowedMm: reader.varint() };
    case 'zone-in': {
      const entry = { kind: 'enter', ...stay, place: readPlace(reader), allowedMm: reader.varint() } as const;
      return { ...entry, inRegion: { unseenMs: reader.varint(), isHandedOver: reader.u8() === 1 } };
    }
    case 'zone-entered': {
      const [tickMs, sightMetres, unseenMs] = [reader.varint(), reader.varint(), reader.varint()];
      return { kind: 'entered', ...stay, tickMs, sightMetres, unseenMs };
    }
    case 'come-back':
    case 'map-in': {
      const entry = { ...stay, place: readPlace(reader), allowedMm: undefined, moves: reader.varint() };
      return { kind: 'enter', ...entry, ...(kind === 'map-in' && { from: readPlace(reader) }) };
    }
    case 'placed': {
      const [serial, placedIn, moves] = [reader.varint(), reader.varint(), reader.varint()];
      return { kind, ...stay, serial, placedIn, moves, map: reader.text(), place: readPlace(reader) };
    }
    case 'heard':
      return { kind, ...stay, serial: reader.varint() };
    case 'move':
      return { kind, ...stay, update: reader.bytes(MOTION_BYTES_MAX) };
    case 'leave':
      return { kind, ...stay };
    case 'entered':
      return { kind, ...stay, tickMs: reader.varint(), sightMetres: reader.varint() };
    case 'refused': {
      const reason = REFUSALS[reader.u8()];
      if (reason === undefined) throw new InvalidInputError('a refusal without a known reason');
      return { kind, ...stay, reason };
    }
    case 'wait':
      return { kind, ...stay, position: reader.varint() };
    case 'unknown':
      return { kind, ...stay, newest: reader.varint(), isHere: reader.u8() === 1 };
    case 'walked-out':
      return { kind, ...stay, back: readPlace(reader) };
    case 'answer':
      return { kind, ...stay, bytes: reader.bytes(MOTION_BYTES_MAX) };
  }
}

function readFrame(reader: ByteReader): SharedFrame {
  const isWhole = reader.u8() === 1;
  const bytes = reader.bytes(MOTION_BYTES_MAX);
  const players: number[] = [];
  for (let left = readCount(reader, VIEWERS_MAX); left > 0; left--) players.push(reader.varint());
  return { bytes, isWhole, players };
}

function readCount(reader: ByteReader, countMax: number): number {
  const count = reader.varint();
  // A count that lies must cost nothing: each one takes a byte at least.
  if (count > countMax || count > reader.remaining) throw new InvalidInputError(`a count of ${count}`);
  return count;
}

function readStay(reader: ByteReader): StayMark {
  return { player: reader.varint(), epoch: reader.varint() };
}

function readPlace(reader: ByteReader): Place {
  const place = readAnyPlace(reader);
  if (Math.abs(place.lat) > LAT_MAX || Math.abs(place.lon) > LON_HALF_TURN) {
    throw new InvalidInputError('no place on Earth');
  }
  return place;
}
