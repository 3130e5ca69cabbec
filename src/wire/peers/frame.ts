// Frames on a byte stream between nodes: length, checksum, body.
//
// `adapters/node/peers/peers` writes and reads them. A length beyond the limit or a wrong checksum means that
// the other side is not one of us or the stream is damaged: the link is closed, nothing is skipped.
// Layout: u32 body length, u32 CRC-32C of the body, body. Little-endian.
import { ByteWriter } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { InvalidInputError } from '../../base/errors.ts';

export const FRAME_HEADER_BYTES = 8;
/** Holds the largest append message with room to spare. */
export const FRAME_BYTES_MAX: number = 2 * 1024 * 1024;

const NO_BYTES: Uint8Array = new Uint8Array(0);
const NO_BODIES: readonly Uint8Array[] = [];

/** One buffer that holds a frame for each body, in order. */
export function encodeFrames(bodies: readonly Uint8Array[]): Uint8Array {
  let size = 0;
  for (let at = 0; at < bodies.length; at++) size += FRAME_HEADER_BYTES + (bodies[at] ?? NO_BYTES).length;
  // A writer takes a few frames' room from a shared block. Memory of their own would cost more than all else here.
  const writer = new ByteWriter(size);
  for (let at = 0; at < bodies.length; at++) {
    const body = bodies[at] ?? NO_BYTES;
    writer.u32(body.length).u32(crc32c(body)).raw(body);
  }
  return writer.finish();
}

/** Encodes for several streams: what goes over one after the other alike is copied and summed once. */
export class FrameWriter {
  #bodies = NO_BODIES;
  #frames = NO_BYTES;

  encode(bodies: readonly Uint8Array[]): Uint8Array {
    if (!isSameList(bodies, this.#bodies)) {
      this.#bodies = bodies;
      this.#frames = encodeFrames(bodies);
    }
    return this.#frames;
  }

  /** Holds on to nothing any more. */
  forget(): void {
    this.#bodies = NO_BODIES;
    this.#frames = NO_BYTES;
  }
}

/** Cuts a stream into frame bodies. Feed it chunks in order; it keeps at most one unfinished frame. */
export class FrameReader {
  /** The unfinished frame: grown once to its announced size, so that no byte is moved twice. */
  #held = NO_BYTES;
  #heldBytes = 0;
  readonly #bytesMax: number;

  constructor(bytesMax: number = FRAME_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Calls `each` with every body that is complete. A body is a view of its chunk, which therefore must
   * never change, or of memory of its own where it came in several chunks. It's never a `Buffer`, whose `slice` doesn't copy.
   */
  push(chunk: Uint8Array, each: (body: Uint8Array) => void): void {
    let at = this.#heldBytes > 0 ? this.#complete(chunk, each) : 0;
    const { buffer, byteOffset } = chunk;
    while (chunk.length - at >= FRAME_HEADER_BYTES) {
      const end = at + FRAME_HEADER_BYTES + this.#bodyLength(chunk, at);
      if (end > chunk.length) break;
      const start = at + FRAME_HEADER_BYTES;
      each(checked(new Uint8Array(buffer, byteOffset + start, end - start), chunk, at));
      at = end;
    }
    if (at < chunk.length) this.#hold(chunk.subarray(at));
  }

  /** Goes on with the unfinished frame. Returns how much of the chunk it took. */
  #complete(chunk: Uint8Array, each: (body: Uint8Array) => void): number {
    let at = 0;
    if (this.#heldBytes < FRAME_HEADER_BYTES) {
      at = Math.min(chunk.length, FRAME_HEADER_BYTES - this.#heldBytes);
      this.#hold(chunk.subarray(0, at));
      if (this.#heldBytes < FRAME_HEADER_BYTES) return at;
    }
    const size = FRAME_HEADER_BYTES + this.#bodyLength(this.#held, 0);
    const taken = Math.min(chunk.length - at, size - this.#heldBytes);
    this.#hold(chunk.subarray(at, at + taken));
    if (this.#heldBytes === size) {
      const whole = this.#held;
      // The body is handed out as a view of it.
      this.#held = NO_BYTES;
      this.#heldBytes = 0;
      each(checked(whole.subarray(FRAME_HEADER_BYTES, size), whole, 0));
    }
    return at + taken;
  }

  #hold(bytes: Uint8Array): void {
    const needed = this.#heldBytes + bytes.length;
    if (this.#held.length < needed) {
      const known = needed >= FRAME_HEADER_BYTES ? this.#announced(bytes) : 0;
      const grown = new Uint8Array(Math.max(needed, known));
      grown.set(this.#held.subarray(0, this.#heldBytes));
      this.#held = grown;
    }
    this.#held.set(bytes, this.#heldBytes);
    this.#heldBytes = needed;
  }

  /** The size of the frame whose header is complete once `bytes` are held. */
  #announced(bytes: Uint8Array): number {
    const header = new Uint8Array(FRAME_HEADER_BYTES);
    const before = Math.min(this.#heldBytes, FRAME_HEADER_BYTES);
    header.set(this.#held.subarray(0, before));
    header.set(bytes.subarray(0, FRAME_HEADER_BYTES - before), before);
    return FRAME_HEADER_BYTES + this.#bodyLength(header, 0);
  }

  #bodyLength(bytes: Uint8Array, at: number): number {
    const length = u32At(bytes, at);
    if (length > this.#bytesMax) throw new InvalidInputError(`a frame of ${length} bytes`);
    return length;
  }
}

/** Returns the body if it has the checksum of the header that begins at `at` in `bytes`. */
function checked(body: Uint8Array, bytes: Uint8Array, at: number): Uint8Array {
  if (crc32c(body) !== u32At(bytes, at + 4)) throw new InvalidInputError('a frame with a wrong checksum');
  return body;
}

function u32At(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
  return (low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >>> 0;
}

function isSameList(bodies: readonly Uint8Array[], known: readonly Uint8Array[]): boolean {
  if (bodies.length !== known.length) return false;
  for (let at = 0; at < bodies.length; at++) if (bodies[at] !== known[at]) return false;
  return true;
}
