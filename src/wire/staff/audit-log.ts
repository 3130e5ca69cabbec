// The audit log: a line for each entry of a log that moved gold or items, or changed a row of the archive.
//
// Features note moves and facts, each member of the log writes its lines down (`adapters/node/audit/audit-log-file`),
// `bluemarble world audit` reads them and the archive is made of them.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError, readable } from '../../base/errors.ts';
import { writeJson } from '../json-bytes.ts';
import { isListOf, isObject, isTooDeep, parsedJson } from '../json-checks.ts';
import { checkedBodyAt, endOfLine, LENGTH_BYTES, reserveChecksum, setChecksum } from './audit-checksums.ts';

/**
 * Player 0 is the mint: from it things come into the world, to it they go out. `isLocked`: it stands in an offer, a
 * lot or a letter from then on. One that was locked and is free again is a move to oneself. What goes out and is locked is
 * in another shard of the economy from then on, whose audit log has its arrival.
 */
export type Move = {
  readonly from: number;
  readonly to: number;
  readonly isLocked: boolean;
} & (
  | { readonly gold: number }
  | { readonly item: number; readonly kind: string }
  | { readonly count: number; readonly kind: string }
);

/** Whether the move sends goods to another shard of the economy. */
export function isDeparture({ to, isLocked }: Move): boolean {
  return to === 0 && isLocked;
}

/** One changed row, as a feature reports it to the archive. Its values are texts and numbers. */
export interface Fact {
  /** The name of the table: one of the archive's tables, or one of the feature's own. */
  readonly of: string;
  /** The row's key. */
  readonly key: number | string;
  /** The row's new columns, or `null` if it was deleted. */
  readonly row: Readonly<Record<string, number | string>> | null;
  /** Has the player and the checksum of each text whose row doesn't name its writer. An erasure goes by them. */
  readonly writers?: readonly (readonly [player: number, sum: number])[];
}

/** What caused a move. */
export interface MoveSource {
  /**
   * The command that did it, a studio's event that names none, a timer's `feature.table.column`, or a name of
   * `move-causes.ts`. It's `time` for other work that was due, and empty for other events.
   */
  readonly call: string;
  readonly player: number;
  /** `<session>.<number>`; empty without a session. A purchase has `#<order>`. */
  readonly commandId: string;
}

/** The moves of one command: those between the end of the item before and `upTo`, counted among all moves of the line. */
export interface AttributedMoves extends MoveSource {
  readonly upTo: number;
}

export interface AuditLine extends MoveSource {
  /** The place in the log. */
  readonly order: number;
  /** By the log's time, Unix ms. */
  readonly atMs: number;
  readonly moves: readonly Move[];
  /** Of an entry whose moves come from several commands. The line itself names them together. Absent for a single one. */
  readonly shares?: readonly AttributedMoves[];
  /** Absent where there are none. */
  readonly facts?: readonly Fact[];
}

/**
 * The calls of lines without moves that say how complete the audit log of a member is. No feature has such a name.
 * `COVERED`: nothing is missing between the line before and this place. `RESUMED`: something may be, since the member
 * was given its state as it was at this place.
 */
export const COVERED = '=';
export const RESUMED = '>';
/** This mark begins a file, and repeats the last position of the file before. A reader who hasn't come so far has a gap. */
export const FOLLOWS = '<';
/** As the `commandId` of a `RESUMED` mark, these say why no earlier line exists. */
export const TRIMMED = 'trimmed';
export const UNRECORDED = 'unrecorded';

/** What a member writes down when it has saved its state at a place, or was given one. */
export function markOf(call: typeof COVERED | typeof RESUMED, order: number, atMs: number): AuditLine {
  return { order, atMs, call, player: 0, commandId: '', moves: [] };
}

/** Returns the first line of a file whose predecessor ends at this position. */
export function followingMark(order: number, atMs: number): AuditLine {
  return { ...markOf(COVERED, order, atMs), call: FOLLOWS };
}

/** Returns that line's bytes for a file of copied lines. A log's first file needs none, nor does the mark of a gap. */
export function headOfFile(after: number, first: Pick<AuditLine, 'call' | 'atMs'>): Uint8Array {
  const writer = new ByteWriter();
  if (after > 0 && first.call !== RESUMED) writeLine(writer, followingMark(after, first.atMs), true);
  return writer.finish();
}

const LOCKED = 1;
const GOLD = 2;
/** Only worlds with a catalogue move stacks, and no release before 0.2.0 runs those. */
const STACK = 4;
/** No item has this number: what bears it are the facts of the line, or locked its shares, where others have their kind. */
const NO_ITEM = 0;

/** Returns the line behind its length, without a checksum. */
export function encodeLine(line: AuditLine): Uint8Array {
  const writer = new ByteWriter(128);
  writeLine(writer, line);
  return writer.finish();
}

/** Appends the bytes of `encodeLine` to the writer, or the same line with a checksum. */
export function writeLine(writer: ByteWriter, line: AuditLine, hasChecksum: boolean = false): void {
  const { moves, shares, facts } = line;
  const start = writer.length;
  writer.u32(0);
  if (hasChecksum) reserveChecksum(writer);
  writer.varint(line.order).varint(line.atMs).text(line.call).varint(line.player).text(line.commandId);
  // Versions that don't know shares and facts read them as items that nobody asks for.
  const hasShares = shares !== undefined && shares.length > 0;
  const hasFacts = facts !== undefined && facts.length > 0;
  writer.varint(moves.length + (hasShares ? 1 : 0) + (hasFacts ? 1 : 0));
  for (const move of moves) {
    const isGold = 'gold' in move;
    writer
      .u8((move.isLocked ? LOCKED : 0) + (isGold ? GOLD : 'count' in move ? STACK : 0))
      .varint(move.from)
      .varint(move.to);
    if (isGold) writer.varint(move.gold);
    else writer.varint('count' in move ? move.count : move.item).text(move.kind);
  }
  if (hasShares) writeJson(writer.u8(LOCKED).varint(0).varint(0).varint(NO_ITEM), shares);
  if (hasFacts) writeJson(writer.u8(0).varint(0).varint(0).varint(NO_ITEM), facts);
  writer.patchU32(start, writer.length - start - LENGTH_BYTES);
  if (hasChecksum) setChecksum(writer.view(), start);
}

/**
 * Lines beyond a place; others are passed over without being read. A last line that is cut off is left out. Throws
 * `InvalidInputError` for bytes that `encodeLine` did not make.
 */
export function* decodeLines(bytes: Uint8Array, beyond: number = -1): Generator<AuditLine, void> {
  for (let start = 0, end = endOfLine(bytes, 0); end !== undefined; start = end, end = endOfLine(bytes, end)) {
    const reader = new ByteReader(bytes, checkedBodyAt(bytes, start, end), end);
    const order = reader.varint();
    if (order <= beyond) continue;
    const line = readLine(reader, order);
    if (reader.remaining > 0) throw new InvalidInputError('an audit line is shorter than its length');
    yield line;
  }
}

/** The start of a line, and where its bytes are. */
export interface LineHead extends Pick<AuditLine, 'order' | 'atMs' | 'call'> {
  readonly start: number;
  readonly end: number;
}

/** Reads only the start of each whole line. */
export function* lineHeads(bytes: Uint8Array): Generator<LineHead, void> {
  for (let start = 0, end = endOfLine(bytes, 0); end !== undefined; start = end, end = endOfLine(bytes, end)) {
    const reader = new ByteReader(bytes, checkedBodyAt(bytes, start, end), end);
    yield { start, end, order: reader.varint(), atMs: reader.varint(), call: reader.text() };
  }
}

/** A power cut may leave zeros in place of unsynced bytes. Returns the lines before them. */
export function beforeZeros(bytes: Uint8Array): Uint8Array {
  for (let start = 0, end = 0; bytes.length - start >= LENGTH_BYTES; start = end) {
    end = start + LENGTH_BYTES + new ByteReader(bytes, start).u32();
    if (bytes[end - 1] !== 0 || bytes.subarray(end, end + LENGTH_BYTES).some((byte) => byte !== 0)) continue;
    // A mark ends in a zero by itself. Any other line may be cut, and the replay writes it again.
    const [line] = readable(bytes.subarray(start, end), (one) => [...decodeLines(one)]) ?? [];
    if (line?.call !== COVERED && line?.call !== RESUMED) return bytes.subarray(0, start);
  }
  return bytes;
}

/** Where the last whole line ends, and its place in the log: 0 and 0 where there is none. It only checks the others. */
export function endOfLines(bytes: Uint8Array): { readonly bytes: number; readonly order: number } {
  let [last, end] = [0, 0];
  for (let next = endOfLine(bytes, 0); next !== undefined; next = endOfLine(bytes, end)) {
    checkedBodyAt(bytes, end, next);
    [last, end] = [end, next];
  }
  const [line] = decodeLines(bytes.subarray(last, end));
  return { bytes: end, order: line?.order ?? 0 };
}

/** What stands behind its place. Millions of lines are read at once: none makes more than it needs. */
function readLine(reader: ByteReader, order: number): AuditLine {
  const atMs = reader.varint();
  const call = reader.text();
  const player = reader.varint();
  const commandId = reader.text();
  const moves: Move[] = [];
  let shares: readonly AttributedMoves[] | undefined;
  let facts: readonly Fact[] | undefined;
  for (let left = reader.varint(); left > 0; left--) {
    const flags = reader.u8();
    const from = reader.varint();
    const to = reader.varint();
    const isLocked = (flags & LOCKED) !== 0;
    const thing = reader.varint();
    if ((flags & GOLD) !== 0) {
      moves.push({ from, to, isLocked, gold: thing });
      continue;
    }
    const kind = reader.text();
    if ((flags & STACK) !== 0) moves.push({ from, to, isLocked, kind, count: thing });
    else if (thing !== NO_ITEM) moves.push({ from, to, isLocked, item: thing, kind });
    else if (isLocked) shares = listIn<AttributedMoves>(kind, isShare);
    else facts = listIn<Fact>(kind, isObject);
  }
  const line = { order, atMs, call, player, commandId, moves };
  if (shares === undefined && facts === undefined) return line;
  return { ...line, ...(shares === undefined ? {} : { shares }), ...(facts === undefined ? {} : { facts }) };
}

function listIn<Item>(text: string, fits: (item: unknown) => boolean): readonly Item[] {
  const items = parsedJson(text, 'the details of an audit line');
  if (isListOf(items, fits)) return items as readonly Item[];
  throw new InvalidInputError('the details of an audit line are damaged');
}

function isShare(item: unknown): boolean {
  return isObject(item) && Number.isInteger(item['upTo']) && !isTooDeep(item, 1);
}

/** A line for each mover, with what they moved. All have the same place in the log. */
export function linesByCause({ shares, ...line }: AuditLine): readonly AuditLine[] {
  if (shares === undefined) return [line];
  const lines = new Map<string, AuditLine & { readonly moves: Move[] }>();
  for (const [place, { upTo, ...mover }] of shares.entries()) {
    const key = `${mover.call} ${mover.player} ${mover.commandId}`;
    const own = lines.get(key) ?? { ...line, ...mover, moves: [] };
    own.moves.push(...line.moves.slice(shares[place - 1]?.upTo ?? 0, upTo));
    lines.set(key, own);
  }
  return [...lines.values()];
}

/** Appends a line to the audit log of one group or region. */
export interface AuditLogWriter {
  (line: AuditLine): void;
  /** Closes the file. The next line opens it again. */
  close?(): void;
}
