// Takes out of a recorded staff call what a person's role may not read.
//
// `history-desk.ts` passes each call through it. A history has the calls of all roles, and their arguments may hold an
// address, the finding of a report, or a row. Everybody still sees who made which call, and when.
import { roleToLook } from '../../services/outside/permissions.ts';
import type { StaffLogLine } from '../../wire/console/call-questions.ts';
import { STAFF_LOG } from '../../wire/staff/gateway-questions.ts';
import { roleReaches } from '../../wire/staff/staff-calls.ts';
import { readableArgs } from '../../wire/staff/readable-args.ts';
import { offeredCalls } from './call-desk.ts';
import type { Visit } from './desk.ts';

/** A player's page shows support the outcome of these calls, so their arguments reveal nothing more. */
const ON_PLAYERS_PAGE =
  /^(?:moderation\.(?:(?:un)?(?:ban|mute)|hold|release|replace)(?:Longer)?|names\.assign|purchases\.(?:assign|forgive))$/;

/** Returns a function that leaves only the parts of a call that this person may read. */
export function readableCallsFor(visit: Visit): (call: StaffLogLine) => StaffLogLine {
  // The staff log has every call in full.
  if (roleReaches(visit.person.role, roleToLook({ call: STAFF_LOG }))) return (call) => call;
  const offered = new Set(offeredCalls(visit).map(({ name }) => name));
  return (line) => ({ ...line, ...readableArgs(line, offered.has(line.call) || ON_PLAYERS_PAGE.test(line.call)) });
}
