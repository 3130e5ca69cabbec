// The checksum of an audit line.
//
// `audit-log.ts` writes and checks it. A line has its length, then a sign and a CRC-32C of the rest. Lines that 0.2.0
// stored lack these two. One file may have both kinds.
import type { ByteWriter } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { InvalidInputError } from '../../base/errors.ts';

export const LENGTH_BYTES = 4;
/** A line without a checksum has a varint here, and no varint is written with these bytes. */
const SIGN = [0x80, 0] as const;
const CHECKSUM_AT = 6;
const BODY_AT = 10;

/** Call it after the line's length. */
export function reserveChecksum(writer: ByteWriter): void {
  writer.u8(SIGN[0]).u8(SIGN[1]).u32(0);
}

/** Sets the checksum of the line that runs from `start` to the end of `bytes`, if it has room for one. */
export function setChecksum(bytes: Uint8Array, start: number = 0): void {
  if (signBytesAt(bytes, start) < SIGN.length) return;
  const sum = crc32c(bytes, start + BODY_AT);
  for (let at = 0; at < 4; at++) bytes[start + CHECKSUM_AT + at] = sum >>> (8 * at);
}

/** Returns where a line ends, or `undefined` if it's cut off. Throws `InvalidInputError` for a damaged length. */
export function endOfLine(bytes: Uint8Array, start: number): number | undefined {
  const end = claimedEnd(bytes, start);
  if (end <= bytes.length) return end;
  // A torn write leaves no sound line from here on.
  for (let at = start; at + BODY_AT < bytes.length; at++) {
    if (
      signBytesAt(bytes, at) === SIGN.length &&
      isSound(bytes, at, at === start ? bytes.length : claimedEnd(bytes, at))
    )
      throw new InvalidInputError('an audit line has a damaged length');
  }
  return undefined;
}

/** Returns where a whole line's content begins. Throws `InvalidInputError` if its checksum is wrong. */
export function checkedBodyAt(bytes: Uint8Array, start: number, end: number): number {
  const signBytes = signBytesAt(bytes, start);
  if (signBytes === 0) return start + LENGTH_BYTES;
  const isSigned = signBytes === SIGN.length;
  // Half a sign before a right checksum is damage too.
  if (isSigned !== isSound(bytes, start, end)) throw new InvalidInputError('an audit line has a wrong checksum');
  return start + (isSigned ? BODY_AT : LENGTH_BYTES);
}

function isSound(bytes: Uint8Array, start: number, end: number): boolean {
  const body = start + BODY_AT;
  return body < end && end <= bytes.length && u32At(bytes, start + CHECKSUM_AT) === crc32c(bytes, body, end);
}

function signBytesAt(bytes: Uint8Array, start: number): number {
  return Number(bytes[start + LENGTH_BYTES] === SIGN[0]) + Number(bytes[start + LENGTH_BYTES + 1] === SIGN[1]);
}

function claimedEnd(bytes: Uint8Array, start: number): number {
  return start + LENGTH_BYTES + u32At(bytes, start);
}

function u32At(bytes: Uint8Array, start: number): number {
  let value = 0;
  for (let at = 3; at >= 0; at--) value = value * 256 + (bytes[start + at] ?? 0);
  return value;
}
