// Writes the entries by which a primary has its log run the rules of rows, and reads their replies.
//
// `turns.ts` and `close-meetings.ts` share it.
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { COMMAND_BYTES_MAX, decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import {
  type LookedRow,
  type NearPlayer,
  turn,
  TURN,
  TURNS_WAIT,
  turnsOf,
  WIDE_TURN,
  wideTurn,
} from '../../wire/space/turns.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';

/** Holds one copy of a region's log. */
export interface TurnedLog {
  readonly set: Pick<ReplicaSet, 'number' | 'propose' | 'timeMs'> & Partial<Pick<ReplicaSet, 'standing'>>;
  readonly machine: Pick<VersionedMachine, 'space'>;
}

/** Returns a command for as many of these rows as fit. In a crowd, hundreds of players are near some of them. */
export function fitting(
  feature: string,
  rows: readonly LookedRow[],
): { readonly command: Uint8Array; readonly count: number } {
  const [name, shape] = rows[0]?.located === undefined ? [TURN, turn] : [WIDE_TURN, wideTurn];
  const command = serviceCommand({ name: `${feature}.${name}`, shape }, turnsOf(rows));
  return command.length <= COMMAND_BYTES_MAX
    ? { command, count: rows.length }
    : fitting(feature, rows.slice(0, Math.ceil(rows.length / 2)));
}

/** The player who has met a row comes first among the players near it. */
export function withComer(
  comer: NearPlayer | undefined,
  near: readonly NearPlayer[],
  max: number,
): readonly NearPlayer[] {
  return comer === undefined ? near : [comer, ...near.filter(({ player }) => player !== comer.player)].slice(0, max);
}

/** Returns a test for the turns that a zoned log has undone. The primary must give those again. */
export function undoneIn(bytes: Uint8Array): (turn: number) => boolean {
  const reply = decodeReply(bytes);
  const digits = reply.kind === 'rejected' && reply.reason === TURNS_WAIT ? (reply.detail ?? '') : '';
  return (at) => digits[at] === '1';
}
