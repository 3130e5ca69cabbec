// Encodes players' positions and movements as binary frames, which travel beside the text frames of calls.
//
// Clients encode updates and decode the rest; region nodes do the reverse. The first byte says what a
// frame is and so its version: a changed layout gets a new one. Numbers are little-endian, and
// docs/reference/motion.md gives every byte for other languages.
// Invariant: a frame has a length that its kind allows, else it is refused whole.
import { ByteReader, ByteWriter, dataViewOf } from '../../base/bytes.ts';
import { latAt, lonAt, type Track, upAt, type Velocity } from '../../base/dead-reckoning.ts';
import { LAT_MAX, LON_HALF_TURN } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { clampedUp, FLAT_UP_MAX, hasHeight } from '../../base/height.ts';
import type { Place } from '../calls/calls.ts';

/** Player ids travel in 32 bits: a region takes no player beyond this one. */
export const MOTION_PLAYER_MAX = 0xffff_ffff;
/** A viewer's budget: so many avatars in one tick frame (6,405 bytes), the nearest first. */
export const TICK_AVATARS_MAX = 400;
/** Bytes of one avatar in a tick frame. */
export const AVATAR_BYTES = 16;
/** How far a client lets its true place stray from what it has told, before it tells anew. */
export const CLIENT_STRAY_MM = 300;
/** How far a region lets an update stray from what it has told the viewers, before it tells anew. */
export const REGION_STRAY_MM = 100;
/**
 * Who walks says so at least once in this time, however straight he walks; and a region speaks of
 * everyone in sight once in this time.
 */
export const HEARTBEAT_MS = 1_000;
/** Of whom a region has not heard for so long while he walked, he stands. */
export const SILENT_MS = 2_500;
/** A client forgets an avatar that it has not heard of for so long: it went away or out of sight. */
export const FORGET_AFTER_MS = 3_000;

/** An avatar with this place and speed is hidden from now on. Nobody is that fast, and older clients draw it far away. */
export const VANISHED: Place & Velocity = { lat: -LAT_MAX, lon: 0, north: -0x8000, east: 0 };

// 1 and 2 were updates and ticks without velocity and time.
const CORRECTION = 3;
const UPDATE = 4;
const TICK = 5;
// Players on a level get these kinds instead. Each place ends with `up`, and with `rise` if it has a velocity.
const LEVEL_UPDATE = 7;
const LEVEL_TICK = 8;
const LEVEL_CORRECTION = 9;
const LEVEL_AVATAR_BYTES = 24;
const RISE_CM_MAX = 0xffff;
const LEVEL_CORRECTION_BYTES = 18;
const TICK_HEAD_BYTES = 5;
const CORRECTION_BYTES = 14;
const REASONS = ['too-fast', 'outside-region', 'not-in-the-world', 'moved', 'blocked'] as const;

/** What every update, tick and correction holds of a place. `sequence` wraps after 2^32 - 1. */
interface Sequenced extends Place {
  /** Rises by one with each update. */
  readonly sequence: number;
}

/** A player's report of where they are and go. A velocity of zero means: nothing is to be predicted. */
export interface MotionUpdate extends Sequenced, Velocity {
  /** When they were there: milliseconds of a clock of their own, of any origin, modulo 2^32. */
  readonly timeMs: number;
}

/** Another player (or oneself) as a tick frame shows them: their place at the frame's time, and their way. */
export interface Avatar extends Omit<Track, 'atMs'> {
  readonly player: number;
}

export type CorrectionReason = (typeof REASONS)[number];

/** The update `sequence` was not taken: the player stands at this place. */
export interface Correction extends Sequenced {
  readonly reason: CorrectionReason;
}

export type ServerMotion =
  | { readonly kind: 'tick'; readonly timeMs: number; readonly avatars: readonly Avatar[] }
  | { readonly kind: 'correction'; readonly correction: Correction };

/** Client to server. A client writes no other bytes, so its bundle does without `ByteWriter`. */
export function encodeUpdate(update: MotionUpdate): Uint8Array<ArrayBuffer> {
  const isOnLevel = hasHeight(update);
  const view = new DataView(new ArrayBuffer(isOnLevel ? 27 : 21));
  view.setUint8(0, isOnLevel ? LEVEL_UPDATE : UPDATE);
  view.setUint32(1, update.sequence, true);
  view.setUint32(5, update.timeMs, true);
  view.setInt32(9, update.lat, true);
  view.setInt32(13, update.lon, true);
  view.setInt16(17, update.north, true);
  view.setInt16(19, update.east, true);
  if (isOnLevel) {
    view.setInt32(21, update.up, true);
    view.setInt16(25, update.rise ?? 0, true);
  }
  return new Uint8Array(view.buffer);
}

/**
 * Throws `InvalidInputError` for every other kind or length and for places that are not on Earth. It clamps a height
 * that no level has, so a player who falls for ever is corrected and keeps their link.
 */
export function decodeUpdate(bytes: Uint8Array): MotionUpdate {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  if (kind !== UPDATE && kind !== LEVEL_UPDATE) throw new InvalidInputError('a motion frame that is no update');
  const [sequence, timeMs] = [reader.u32(), reader.u32()];
  const [lat, lon] = [checkedLat(reader.i32()), checkedLon(reader.i32())];
  const update = { sequence, timeMs, lat, lon, north: readI16(reader), east: readI16(reader) };
  const whole = kind === UPDATE ? update : { ...update, up: clampedUp(reader.i32()), rise: readI16(reader) };
  reader.end();
  return whole;
}

/** Server to client. */
export function encodeCorrection(correction: Correction): Uint8Array {
  const isOnLevel = hasHeight(correction);
  const writer = new ByteWriter(LEVEL_CORRECTION_BYTES)
    .u8(isOnLevel ? LEVEL_CORRECTION : CORRECTION)
    .u32(correction.sequence)
    .i32(correction.lat)
    .i32(correction.lon)
    .u8(REASONS.indexOf(correction.reason) + 1);
  return (isOnLevel ? writer.i32(correction.up) : writer).finish();
}

/**
 * Starts a tick frame, which the avatars follow. `timeMs` is of the region's clock: it travels modulo
 * 2^32, and all places of the frame are as of then.
 */
export function writeTickHead(writer: ByteWriter, timeMs: number, isOnLevel: boolean = false): void {
  writer.u8(isOnLevel ? LEVEL_TICK : TICK).u32(timeMs);
}

/** Appends where the player is at the frame's time by their track, and how they go on. `isOnLevel` is the head's. */
export function writeAvatar(
  writer: ByteWriter,
  avatar: Track & { readonly player: number },
  timeMs: number,
  isOnLevel: boolean = false,
): void {
  writer.u32(avatar.player).i32(latAt(avatar, timeMs)).i32(lonAt(avatar, timeMs));
  writer.u16(avatar.north).u16(avatar.east);
  if (!isOnLevel) return;
  const { up: from = 0, rise = 0, riseCm = Infinity } = avatar;
  const up = hasHeight(avatar) ? upAt(avatar, timeMs) : from;
  const leftCm = rise === 0 ? 0 : Math.min(RISE_CM_MAX, riseCm - Math.abs(up - from));
  writer.i32(up).u16(rise).u16(leftCm);
}

/** What a server sends; throws `InvalidInputError` for anything else. */
export function decodeServerMotion(bytes: Uint8Array): ServerMotion {
  const { 0: kind, length } = bytes;
  const step = kind === TICK ? AVATAR_BYTES : LEVEL_AVATAR_BYTES;
  if ((kind === TICK || kind === LEVEL_TICK) && length % step === TICK_HEAD_BYTES)
    return readTick(dataViewOf(bytes), length, step);
  if (
    kind === CORRECTION ? length === CORRECTION_BYTES : kind === LEVEL_CORRECTION && length === LEVEL_CORRECTION_BYTES
  )
    return readCorrection(dataViewOf(bytes));
  throw new InvalidInputError(`motion frame ${kind} of ${length} bytes`);
}

function readTick(view: DataView, length: number, step: number): ServerMotion {
  const avatars: Avatar[] = [];
  for (let at = TICK_HEAD_BYTES; at < length; at += step) {
    const avatar = {
      player: view.getUint32(at, true),
      lat: checkedLat(view.getInt32(at + 4, true)),
      lon: checkedLon(view.getInt32(at + 8, true)),
      north: view.getInt16(at + 12, true),
      east: view.getInt16(at + 14, true),
    };
    const up = step === AVATAR_BYTES ? 0 : view.getInt32(at + 16, true);
    if (up <= FLAT_UP_MAX) avatars.push(avatar);
    else avatars.push({ ...avatar, up, rise: view.getInt16(at + 20, true), riseCm: view.getUint16(at + 22, true) });
  }
  return { kind: 'tick', timeMs: view.getUint32(1, true), avatars };
}

function readCorrection(view: DataView): ServerMotion {
  const lat = checkedLat(view.getInt32(5, true));
  const lon = checkedLon(view.getInt32(9, true));
  const reason = REASONS[view.getUint8(13) - 1];
  if (reason === undefined) throw new InvalidInputError('a correction without a known reason');
  const flat = { sequence: view.getUint32(1, true), lat, lon, reason };
  const correction = view.byteLength === CORRECTION_BYTES ? flat : { ...flat, up: view.getInt32(14, true) };
  return { kind: 'correction', correction };
}

function checkedLat(lat: number): number {
  if (lat < -LAT_MAX || lat > LAT_MAX) throw new InvalidInputError(`${lat} is no latitude`);
  return lat;
}

function checkedLon(lon: number): number {
  if (lon < -LON_HALF_TURN || lon > LON_HALF_TURN) throw new InvalidInputError(`${lon} is no longitude`);
  return lon;
}

function readI16(reader: ByteReader): number {
  return (reader.u16() << 16) >> 16;
}
