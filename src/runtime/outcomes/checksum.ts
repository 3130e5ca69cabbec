// Checksums of what an entry asked for, and of what it came to.
//
// `checked-log.ts` computes both for each command. They are stored on disk and compared between nodes, so a change to
// them needs a new `CHECKSUM_FORMAT`. So does a change to the moves or facts that an entry reports.
import { crc32c } from '../../base/crc32c.ts';
import type { AppliedEntry } from '../../protocols/state-machine.ts';
import type { AuditLine, Fact, Move } from '../../wire/staff/audit-log.ts';

/** Nodes ignore checksums of another format. */
export const CHECKSUM_FORMAT = 1;

/** The engine stores numbers of 30 bits without allocating. */
const SMALL = 0x3fffffff;
const WORD: number = 2 ** 32;

/** Tells this entry from another one at the same index, such as a write that was lost in a failover. */
export function entryChecksum({ timeMs, command }: AppliedEntry): number {
  return crc32c(command, 0, command.length, withNumber(0, timeMs)) & SMALL;
}

/** `changes` is the sum of `changesChecksum` for the entry. */
export function outcomeChecksum(reply: Uint8Array, changes: number): number {
  return crc32c(reply, 0, reply.length, changes) & SMALL;
}

/** Covers the gold and items that an entry moved, and the rows that it changed. Their order doesn't count. */
export function changesChecksum({ moves, facts }: AuditLine): number {
  let sum = 0;
  for (const move of moves) sum = (sum + moveChecksum(move)) | 0;
  if (facts !== undefined) for (const fact of facts) sum = (sum + factChecksum(fact)) | 0;
  return sum;
}

function moveChecksum(move: Move): number {
  const between = withNumber(withNumber(move.isLocked ? 1 : 2, move.from), move.to);
  if ('count' in move) return withNumber(withValue(between, move.kind), move.count);
  return 'gold' in move ? withNumber(between, move.gold) : withValue(withNumber(between, move.item), move.kind);
}

function factChecksum({ of, key, row }: Fact): number {
  let sum = withValue(withValue(0, of), key);
  for (const column in row) sum = withValue(sum, row[column] ?? 0);
  return sum;
}

function withValue(sum: number, value: number | string): number {
  if (typeof value !== 'string') return withNumber(sum, value);
  let mixed = withWord(sum, value.length);
  for (let at = 0; at < value.length; at++) mixed = (Math.imul(mixed, 31) + value.charCodeAt(at)) | 0;
  return withWord(mixed, 0);
}

function withNumber(sum: number, value: number): number {
  return withWord(withWord(sum, value | 0), (value / WORD) | 0);
}

function withWord(sum: number, word: number): number {
  const mixed = Math.imul(sum ^ word, 0x9e3779b1) + 1;
  return mixed ^ (mixed >>> 15);
}
