// The refusal by which a log asks its gateway to send a call again shortly. Players never see it.
import { decodeReply } from './command.ts';

/** The log didn't run the call, because rows that it needs are under way. The gateway sends it again shortly. */
export const UNDER_WAY = 'rows-under-way';
/** With this detail, the rows wait for the outcome of another command. Without it, they move between zones. */
export const PENDING_ROWS = 'pending';

/** Returns whether a command was undone, because its rows wait for the outcome of another. */
export function waitsForRows(bytes: Uint8Array): boolean {
  const reply = decodeReply(bytes);
  return reply.kind === 'rejected' && reply.reason === UNDER_WAY && reply.detail === PENDING_ROWS;
}
