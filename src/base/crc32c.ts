// CRC-32C (Castagnoli): the checksum of every journal record, frame and checkpoint.
//
// In plain TypeScript because the ground may use neither `node:*` nor native code, and replicas must
// compute it alike everywhere. Slicing by eight (Kounavis and Berry, 2005): eight tables of 256 in one.
// Short inputs are read byte by byte. A `DataView` would move a small array out of the engine's heap first,
// which costs ten times what its checksum does.

const POLYNOMIAL = 0x82f63b78;
/** The engine's loop gets very slow with positions beyond 31 bits, so longer inputs go in pieces. */
const PIECE_BYTES: number = 2 ** 20;
/** From this length on, reading whole words saves more than a `DataView` costs. */
const WORDS_BYTES_MIN = 256;
const TABLE: Int32Array = makeTable();

/** The checksum of `bytes[start, end)`; pass a former result as `seed` to continue it. */
export function crc32c(bytes: Uint8Array, start: number = 0, end: number = bytes.length, seed: number = 0): number {
  if (end - start > PIECE_BYTES) return inPieces(bytes.subarray(start, end), seed);
  let crc = ~seed;
  let i = start;
  // A view throws beyond the end of its buffer, and a damaged length may point there.
  if (end - start >= WORDS_BYTES_MIN && end <= bytes.length) {
    i += (end - start) & ~7;
    crc = withWords(new DataView(bytes.buffer, bytes.byteOffset + start, i - start), crc);
  }
  for (; i + 8 <= end; i += 8) {
    crc =
      (TABLE[1792 + ((crc ^ (bytes[i] as number)) & 255)] as number) ^
      (TABLE[1536 + (((crc >>> 8) ^ (bytes[i + 1] as number)) & 255)] as number) ^
      (TABLE[1280 + (((crc >>> 16) ^ (bytes[i + 2] as number)) & 255)] as number) ^
      (TABLE[1024 + ((crc >>> 24) ^ (bytes[i + 3] as number))] as number) ^
      (TABLE[768 + (bytes[i + 4] as number)] as number) ^
      (TABLE[512 + (bytes[i + 5] as number)] as number) ^
      (TABLE[256 + (bytes[i + 6] as number)] as number) ^
      (TABLE[bytes[i + 7] as number] as number);
  }
  for (; i < end; i++) crc = (TABLE[(crc ^ (bytes[i] as number)) & 255] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** The view's length must be a multiple of eight. */
function withWords(words: DataView, before: number): number {
  let crc = before;
  for (let at = 0, end = words.byteLength; at < end; at += 8) {
    const low = crc ^ words.getInt32(at, true);
    const high = words.getInt32(at + 4, true);
    crc =
      (TABLE[1792 + (low & 255)] as number) ^
      (TABLE[1536 + ((low >>> 8) & 255)] as number) ^
      (TABLE[1280 + ((low >>> 16) & 255)] as number) ^
      (TABLE[1024 + (low >>> 24)] as number) ^
      (TABLE[768 + (high & 255)] as number) ^
      (TABLE[512 + ((high >>> 8) & 255)] as number) ^
      (TABLE[256 + ((high >>> 16) & 255)] as number) ^
      (TABLE[high >>> 24] as number);
  }
  return crc;
}

function inPieces(bytes: Uint8Array, seed: number): number {
  let crc = seed;
  for (let from = 0; from < bytes.length; from += PIECE_BYTES) {
    const piece = bytes.subarray(from, from + PIECE_BYTES);
    crc = crc32c(piece, 0, piece.length, crc);
  }
  return crc;
}

function makeTable(): Int32Array {
  const table = new Int32Array(8 * 256);
  for (let value = 0; value < 256; value++) {
    let crc = value;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    table[value] = crc;
  }
  for (let value = 256; value < table.length; value++) {
    const below = table[value - 256] as number;
    table[value] = (table[below & 255] as number) ^ (below >>> 8);
  }
  return table;
}
