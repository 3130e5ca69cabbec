// Refuses a player's command for a region in which they don't stand. Otherwise they could claim a gift in each region.
//
// `region-calls.ts` uses it. The command may be a repeat of one that ran there before its player left, and only that region
// knows. So the region gets the command with arguments that no call takes. It gives its first answer again, or else refuses.
import { ByteWriter } from '../../base/bytes.ts';
import { type Outcome, rejected } from '../../base/errors.ts';
import { NOT_HERE } from '../../wire/accounts/region-visits.ts';
import { decodeCommand, encodeCommand } from '../../wire/calls/command.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { GroupCall } from './group-calls.ts';

/** Queries change nothing, and stock features limit what a player does in each region. */
export function staysWithPlayer({ mode, feature, anyRegion }: GroupCall): boolean {
  return mode === 'command' && anyRegion !== true && isOwnFeature(feature);
}

/** Returns a command that can only be answered from memory. */
export function asRepeatOnly(body: Uint8Array): Uint8Array {
  const command = decodeCommand(body);
  return encodeCommand({ ...command, args: new ByteWriter().raw(command.args).u8(0).finish() });
}

/** Turns the region's refusal of those arguments into the player's outcome. */
export function outcomeOfRepeat(outcome: Outcome<unknown>, region: string): Outcome<unknown> {
  if (outcome.kind !== 'rejected' || outcome.reason !== 'invalid-input') return outcome;
  const detail = `the player doesn't stand in ${region}: name no region, or give the command { anyRegion: true }`;
  return { ...outcome, ...rejected(NOT_HERE, detail) };
}
