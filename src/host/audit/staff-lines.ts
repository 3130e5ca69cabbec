// Joins the lines of an audit log with the staff calls that caused them.
//
// `staff/audit.ts` shows them, whether it has read the files itself or through a gateway.
import type { GroupAuditLine } from './audit-lines.ts';
import type { StaffCall } from './staff-history.ts';

/** An audit line, with the staff call that caused it. */
export interface AuditLineWithStaff extends GroupAuditLine {
  readonly staff?: StaffCall;
}

/** Returns the line of a call that moved nothing. */
export function lineOfCall(staff: StaffCall): AuditLineWithStaff {
  const { atMs, call, command: commandId } = staff;
  return { group: '', order: 0, atMs, call, player: 0, commandId, moves: [], staff };
}
