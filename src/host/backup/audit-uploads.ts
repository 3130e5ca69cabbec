// Brings a bucket's copy of one audit log up to a position, and lets it forget what the node has forgotten.
//
// `node-uploads.ts` calls it for each base state, since a replay writes all later lines again. Objects are named by
// their spans, so any holder of the log can go on. Invariant: a piece is removed only after its successor is stored.
// The last piece grows until it's full, so the number of objects follows the lines, and not the log's age.
import { sha256 } from '../../adapters/node/code/code-digest.ts';
import type { AuditHistory, Bucket } from '../../runtime/ports.ts';
import { valueOf } from '../../services/backup/backup-error.ts';
import { list } from '../../wire/schema.ts';
import { COVERED, lineHeads, RESUMED } from '../../wire/staff/audit-log.ts';
import { type AuditExtent, position, type Span, uncovered } from '../../wire/staff/audit-spans.ts';
import { ByteWriter } from '../../base/bytes.ts';
import { type AuditPiece, getJson, hasLines, listPieces, pieceKey, putJson } from './bucket-files.ts';

const PIECE_BYTES: number = 2 * 1024 * 1024;
/** This object lists the erased players whose texts the pieces no longer have. */
const FORGOTTEN = 'forgotten';
const players = list(position, 100_000_000);

export interface AuditUpload {
  readonly bucket: Bucket;
  /** The log's folder in the bucket. */
  readonly folder: string;
  readonly log: string;
  readonly files: Pick<AuditHistory, 'extent' | 'read'>;
  /** The node has written all lines up to this position. */
  readonly upTo: number;
  /** The node's files have forgotten these players. */
  readonly forgotten: readonly number[];
  /** A node removes the files of a log that it has left. They must not be read as empty. */
  isHeld(): boolean;
  /** Leaves the processor to players between two pages. */
  rest(): Promise<void>;
}

/** Returns false if the node has a gap that the bucket has too. Throws if the bucket or the disk fails. */
export async function uploadAuditLog(upload: AuditUpload): Promise<boolean> {
  const { bucket, folder, files, log, upTo } = upload;
  const extent = await files.extent(log);
  const all = await withoutSuperseded(bucket, await listPieces(bucket, folder));
  const trims = [...all.filter(({ content }) => content === 'trimmed'), ...extent.gaps.filter((gap) => gap.isTrimmed)];
  const start = trims.reduce((most, trim) => Math.max(most, trim.upTo), 0);
  const kept = all.filter((piece) => hasLines(piece) && piece.after >= start);
  for (const span of uncovered({ after: start, upTo }, [...kept, ...extent.gaps])) {
    const last = kept.find((piece) => piece.upTo === span.after);
    for (let after = (last && (await extend(upload, last, span.upTo, extent))) ?? span.after; after < span.upTo;) {
      const piece = await readPiece(upload, { after, upTo: span.upTo }, PIECE_BYTES);
      valueOf(await bucket.put(piece.key, piece.bytes));
      after = piece.upTo;
    }
  }
  const lacking = uncovered({ after: start, upTo }, kept);
  const gaps = extent.gaps.filter((gap) => (gap.isTrimmed ? gap.upTo === start : overlaps(gap, lacking)));
  for (const gap of gaps) {
    const key = gap.isTrimmed ? pieceKey(folder, { ...gap, after: 0 }, 'trimmed') : pieceKey(folder, gap, 'gap');
    if (all.every((piece) => piece.key !== key)) valueOf(await bucket.put(key, await files.read(log, gap)));
  }
  // A piece may reach past the trim. It goes once its later lines are stored again.
  const isReplaced = (piece: AuditPiece): boolean =>
    piece.upTo <= start || isAtHand({ after: start, upTo: piece.upTo }, extent, upTo);
  const trimmed = all.filter((piece) =>
    hasLines(piece) ? piece.after < start && isReplaced(piece) : piece.upTo < start,
  );
  if (trimmed.length > 0) valueOf(await bucket.remove(trimmed.map(({ key }) => key)));
  await forgetErased(
    upload,
    all.filter((piece) => piece.content !== 'trimmed' && piece.after >= start),
    extent,
  );
  return gaps.every(({ isTrimmed }) => isTrimmed);
}

/** Removes the pieces that a longer one has replaced. They have stayed until now, because a restore may have listed them. */
async function withoutSuperseded(bucket: Bucket, pieces: readonly AuditPiece[]): Promise<readonly AuditPiece[]> {
  const ends = new Map(pieces.filter(hasLines).map(({ after, upTo }) => [after, upTo]));
  const isSuperseded = (piece: AuditPiece): boolean => hasLines(piece) && piece.upTo < (ends.get(piece.after) ?? 0);
  const superseded = pieces.filter(isSuperseded).map(({ key }) => key);
  if (superseded.length > 0) valueOf(await bucket.remove(superseded));
  return pieces.filter((piece) => !isSuperseded(piece));
}

/** Stores a piece again with the lines that follow it, if it has room. Returns the position that the bucket then has. */
async function extend(upload: AuditUpload, last: AuditPiece, upTo: number, extent: AuditExtent): Promise<number> {
  const { bucket, folder, forgotten } = upload;
  if (!isAtHand(last, extent, upTo)) return last.upTo;
  // A node that lags behind an erasure would bring its texts back.
  const [own, known] = [new Set(forgotten), (await getJson(bucket, folder + FORGOTTEN, players)) ?? []];
  if (!known.every((player) => own.has(player))) return last.upTo;
  const piece = await readPiece(upload, { after: last.after, upTo }, PIECE_BYTES);
  if (piece.upTo > last.upTo) valueOf(await bucket.put(piece.key, piece.bytes));
  return Math.max(piece.upTo, last.upTo);
}

/** Replaces each piece whose lines an erasure has changed. */
async function forgetErased(upload: AuditUpload, pieces: readonly AuditPiece[], extent: AuditExtent): Promise<void> {
  const { bucket, folder, files, log, forgotten, upTo } = upload;
  if (forgotten.length === 0) return;
  const known = new Set(await getJson(bucket, folder + FORGOTTEN, players));
  if (forgotten.every((player) => known.has(player))) return;
  let isComplete = true;
  for (const old of pieces) {
    if (!hasLines(old)) {
      // A mark may carry a whole state.
      const gap = extent.gaps.find((each) => each.upTo === old.upTo);
      valueOf(await (gap === undefined ? bucket.remove([old.key]) : bucket.put(old.key, await files.read(log, gap))));
    } else if (isAtHand(old, extent, upTo)) {
      const { key, bytes } = await readPiece(upload, old, Infinity);
      if (key === old.key) continue;
      valueOf(await bucket.put(key, bytes));
      valueOf(await bucket.remove([old.key]));
    } else isComplete = false;
  }
  if (isComplete) await putJson(bucket, folder + FORGOTTEN, forgotten);
}

/** Reads the start of a span. It leaves out the node's marks of checkpoints, so all holders get the same bytes. */
async function readPiece(
  { files, folder, log, isHeld, rest }: AuditUpload,
  span: Span,
  bytesMax: number,
): Promise<{ readonly key: string; readonly upTo: number; readonly bytes: Uint8Array }> {
  const lines = new ByteWriter();
  let upTo = span.after;
  while (upTo < span.upTo && lines.length < bytesMax) {
    const page = await files.read(log, { after: upTo, upTo: span.upTo });
    if (!isHeld()) throw changed(log);
    // Most entries leave no line.
    if (page.length === 0) upTo = span.upTo;
    for (const { call, order, start, end } of lineHeads(page)) {
      if (call === RESUMED) throw changed(log);
      if (call !== COVERED) lines.raw(page.subarray(start, end));
      upTo = order;
    }
    await rest();
  }
  const bytes = lines.finish();
  return { key: pieceKey(folder, { after: span.after, upTo }, sha256(bytes).slice(0, 16)), upTo, bytes };
}

function changed(log: string): Error {
  return new Error(`the audit files of ${log} were removed while they were read`);
}

function isAtHand(span: Span, { gaps }: AuditExtent, end: number): boolean {
  return span.upTo <= end && !overlaps(span, gaps);
}

function overlaps(one: Span, others: readonly Span[]): boolean {
  return others.some(({ after, upTo }) => after < one.upTo && one.after < upTo);
}
