// Finds a position in an audit file without checking each line before it.
//
// The charts open new readers for each question, and checking 64 MB of lines would take a second. This hops from length
// to length, and checks only the last line of each piece. After a damaged length, that check fails, and the hops end.
import { closeSync, openSync, readSync } from 'node:fs';
import { readable } from '../../../base/errors.ts';
import { LENGTH_BYTES } from '../../../wire/staff/audit-checksums.ts';
import { lineHeads } from '../../../wire/staff/audit-log.ts';

const PIECE_BYTES: number = 128 * 1024;

/** Returns the start of a line, or the end of the last one. No line before it has a position above `place`. */
export function offsetNear(path: string, place: number): number {
  const [descriptor, piece] = [openSync(path, 'r'), Buffer.alloc(PIECE_BYTES)];
  try {
    for (let offset = 0; ;) {
      const bytes = piece.subarray(0, readSync(descriptor, piece, 0, PIECE_BYTES, offset));
      const [start, end] = lastLineIn(bytes);
      const [last] = readable(bytes.subarray(start, end), (line) => [...lineHeads(line)]) ?? [];
      if (last === undefined || last.order > place) return offset;
      offset += end;
    }
  } finally {
    closeSync(descriptor);
  }
}

/** The span is empty if the bytes have no whole line. */
function lastLineIn(bytes: Buffer): readonly [start: number, end: number] {
  let [start, end] = [0, 0];
  while (end + LENGTH_BYTES <= bytes.length) {
    const next = end + LENGTH_BYTES + bytes.readUInt32LE(end);
    if (next > bytes.length) break;
    start = end;
    end = next;
  }
  return [start, end];
}
