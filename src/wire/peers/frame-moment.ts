// Puts the sender's moment in front of a message between nodes, and takes it off again.
//
// Each frame carries it, because a frame of its own could be lost or overtaken. Layout: a tag that no message has, the
// moment as a varint, and the message.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';

const MOMENT = 0xfe;
const HEAD_BYTES_MAX = 9;

export function withMoment(frame: Uint8Array, moment: number): Uint8Array {
  return new ByteWriter(HEAD_BYTES_MAX + frame.length).u8(MOMENT).varint(moment).raw(frame).finish();
}

export function hasMoment(frame: Uint8Array): boolean {
  return frame[0] === MOMENT;
}

/** Splits a frame that has a moment. `message` is a view. Throws `InvalidInputError` for an unreadable moment. */
export function splitMoment(frame: Uint8Array): { readonly moment: number; readonly message: Uint8Array } {
  const reader = new ByteReader(frame, 1);
  return { moment: reader.varint(), message: frame.subarray(reader.offset) };
}

/** Returns the message of any frame. */
export function withoutMoment(frame: Uint8Array): Uint8Array {
  return hasMoment(frame) ? splitMoment(frame).message : frame;
}
