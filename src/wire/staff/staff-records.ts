// Says which parts of a recorded staff call a player may read, and which parts go when the player is erased.
//
// The log, older files of the audit log and the archive all have these records, and all use these functions.
// The arguments are JSON that may be cut off, so this file reads them token by token.
import { withoutStamp } from './rewind-stamp.ts';

/** The table of recorded calls. */
export const STAFF_CALLS = 'staff.calls';
/** The table that records who has looked at a player. */
export const LOOKS = 'looks.looks';

type Row = Readonly<Record<string, unknown>>;

/** Matches a text, also one that is cut off. A field's name has a colon behind it. */
const TEXT = /"(?:[^"\\]|\\.?)*(?:"(:)?|$)/g;
/** Staff write a `note` for each other, and a `code` is the digest of a reset code. */
const SECRET = /"(?:note|code)":"(?:[^"\\]|\\.?)+(?:"|$)/g;
const HAS_NOTE = /"note":"[^"]/;
/** The reasons of these calls show that an erasure was wanted, or who may be staff. */
const KEPT_CALLS = /^(?:erasures|staff)\./;

/** Leaves out notes and codes. Commands copy a note into the reason, so the reason goes with it. */
export function withoutSecrets(args: string, why: string): { readonly args: string; readonly why: string } {
  return {
    args: args.replaceAll(SECRET, (field) => `${field.slice(0, field.indexOf(':'))}:""`),
    why: HAS_NOTE.test(args) ? '' : why,
  };
}

/** Leaves out the digests of reset codes, from which a reader could find a code that still works. */
export function withoutCodes(args: string): string {
  return args.replaceAll(SECRET, (field) => (field.startsWith('"code"') ? '"code":""' : field));
}

/** The player doesn't see the arguments of a call that acted on other players, too. */
export function readableCall(row: Row, player: number): Row {
  const { args, why } = withoutSecrets(String(row['shownArgs']), String(row['why']));
  const reason = withoutStamp(String(row['reason']));
  // The checksum covers the secrets too. Programs expect its field, so it stays as 0.
  return { ...row, argsSum: 0, players: [player], shownArgs: playersOf(row).length > 1 ? '' : args, why, reason };
}

/**
 * Returns the columns that change when one of these players is erased. No text becomes longer.
 * The record keeps the call, its author and all numbers. A call for several players also keeps its reason.
 */
export function blankedRecord(of: string, row: Row, erased: ReadonlySet<number>): Readonly<Record<string, string>> {
  const { why, shownArgs, call, player } = row;
  if (typeof why !== 'string') return {};
  if (of === LOOKS) return erased.has(Number(player)) && why !== '' ? { why: '' } : {};
  if (of !== STAFF_CALLS || typeof shownArgs !== 'string' || KEPT_CALLS.test(String(call))) return {};
  const players = playersOf(row);
  if (!players.some((each) => erased.has(each))) return {};
  const args = shownArgs.replaceAll(TEXT, (text, colon?: string) =>
    colon === undefined && text.length > 1 ? '""' : text,
  );
  return {
    ...(args === shownArgs ? {} : { shownArgs: args }),
    ...(why === '' || players.length > 1 ? {} : { why: '' }),
  };
}

/** The audit log and the archive have the list as JSON. */
export function playersOf({ players }: Row): readonly number[] {
  const list: unknown = typeof players === 'string' && players.startsWith('[') ? JSON.parse(players) : players;
  return Array.isArray(list) ? (list as readonly number[]) : [];
}
