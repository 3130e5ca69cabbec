// Describes how a log records staff calls, by which a studio's people and programs act on players.
//
// Gateways record each call before they make it, and read its outcome there. `system/staff.ts` keeps the records.
import { type Column, column, type ObjectOf, schemaOf, t } from '../columns.ts';
import { type Shape, shape } from '../calls/call-shape.ts';
import { COMMAND_BYTES_MAX, SERVICE_SESSIONS, type ServiceCall } from '../calls/command.ts';
import { answersUpTo, REASON_MAX, type StepAnswer, type StepToDo, stepsUpTo } from '../calls/saga-calls.ts';
import { integer, nothing, octets } from '../schema.ts';

export const STAFF = 'staff';
/** Makes the key of a program known. */
export const ADD_CALLER = 'staff.addCaller';
export const RENEW_CALLER = 'staff.renewCaller';
/** The details of `wrong-key` for a key that a restore or a loss has paused. */
export const PAUSED_KEY = { program: 'paused-program', person: 'paused-person' } as const;
/** The reasons of a call that ended while it waited for a second person. */
export const DECLINED = 'declined';
export const AUTHOR_REMOVED = 'author-removed';
/** The reason for a late repeat of a refused call, of which only a receipt is left. */
export const REFUSED_BEFORE = 'refused-before';
/** The reason in a repeat's outcome, if another log did the call before an accepted loss. No record stores it. */
export const BEFORE_LOSS = 'before-loss';
/** Any other repeat of a call that another log did has the reason `done-in <log> <mark>`. No record stores it. */
export const DONE_IN = 'done-in';
/** No log reaches this length. Sagas in the same log use the sessions above the staff session. */
const LOG_PLACES: number = 2 ** 40;
/** `roleReaches` says what each may do. Their order here is that of the manual. */
export const staffRoles = ['designer', 'support', 'moderator', 'lead', 'operator'] as const;
export type StaffRole = (typeof staffRoles)[number];
/** The least role for a call. `staff` opens it to every role, so such a call must show no player's data. */
export type LeastRole = StaffRole | 'staff';
/** Each of these may do what those before it may. A designer stands apart, and sees no players. */
const LADDER = ['support', 'moderator', 'lead', 'operator'] as const;
/** Logs store a role as its place in this list, so new roles come last. */
export const storedRoles = [...LADDER, 'designer'] as const;
/** Of the arguments and of the value of a staff call. Beside them a command has its call, reason and name. */
export const STAFF_BYTES_MAX: number = COMMAND_BYTES_MAX - 6 * 1024;
/** Of the arguments as people read them. */
export const SHOWN_ARGS_MAX = 1_000;
export const WHY_MAX = 400;
/** A call's key begins with its caller's name, or with this for a shared ID. No person or program can have this name. */
export const ALL_STAFF = '$staff';
export const STAFF_KEY_MAX = 256;
const BY_MAX = 64;
/** A call for more of them needs a second person in any case. */
export const PLAYERS_MAX = 100;
/** A person's name, or a program's. A call with a `role` that takes it as `by` learns who makes it: gateways write it there. */
export const staffName: Column<string> = t.text(1, BY_MAX);

/** By what the log knows a caller. */
const caller = {
  by: staffName,
  /** In the key of a program or person; 0 for somebody who has the world's key. */
  keyNumber: t.int,
};
/** What they want to call, and the least role that may. */
const asked = {
  ...caller,
  /** `feature.call`. */
  call: t.text(1, 64),
  role: t.word(...storedRoles, 'staff'),
};
export type CallerOf = ObjectOf<typeof asked>;

/** What somebody wants done. */
const wanted = {
  /** Names the call for ever: a repeat gets the first outcome. */
  key: t.text(1, STAFF_KEY_MAX),
  ...asked,
  /** In the bytes of the call's own schema. */
  args: column(octets(STAFF_BYTES_MAX)),
  /** The same as JSON, cut off where it is long. */
  shownArgs: t.text(SHOWN_ARGS_MAX),
  why: t.text(WHY_MAX),
  /** The number of the log that has the call. */
  log: t.int(1),
  /** Another person has to confirm it first. */
  needsSecond: t.flag,
  /** How much the arguments give away. */
  gold: t.int,
  items: t.int,
  /** Whom it acts on. */
  players: t.list(t.player, PLAYERS_MAX),
};
export type WantedCall = ObjectOf<typeof wanted>;

/** A call has this reason while it waits because it exceeds its author's daily limit. Its goods don't count yet. */
export const UNCOUNTED = 'over-limit';

const outcome = {
  staffCall: t.int(1),
  call: wanted.call,
  /** `waiting`: for a second person. `asked`: its log has not answered yet. */
  state: t.word('waiting', 'asked', 'done', 'refused'),
  /** Why it was refused; of one that is done, why its value is missing, and its `RewindStamp`. */
  reason: t.text(REASON_MAX),
  value: column(octets(STAFF_BYTES_MAX)),
};
export type StaffOutcome = ObjectOf<typeof outcome>;

const number = { staffCall: t.int(1) };
const confirmation = { ...number, ...caller };
/** `isForPeople`: no program may, such as preview a call. */
const question = { ...asked, isForPeople: t.flag };

export const staffColumns = { question, wanted, outcome, number, confirmation } as const;
/** `wrong-key`: it was revoked, or has ended. `not-in-key`: it names other calls. `role-too-low`: the detail names the role that may. */
const callerRefusals = ['wrong-key', 'not-in-key', 'role-too-low'] as const;
/** `own-player`: nobody acts on players of their own. */
const recordRefusals = [
  ...callerRefusals,
  'own-player',
  'already-erased',
  'key-reused',
  'too-many-calls',
  'over-limit',
  'too-fast',
] as const;
const confirmRefusals = [
  ...callerRefusals,
  'own-player',
  'no-such-call',
  'not-waiting',
  'same-person',
  'author-paused',
] as const;
export const recordCall: Shape<WantedCall, StaffOutcome, (typeof recordRefusals)[number]> = shape(
  schemaOf(wanted),
  schemaOf(outcome),
  recordRefusals,
);
/** Whether a caller may do what nobody records. */
export const mayAsk: Shape<ObjectOf<typeof question>, null, (typeof callerRefusals)[number]> = shape(
  schemaOf(question),
  nothing,
  callerRefusals,
);
export const confirmCall: Shape<ObjectOf<typeof confirmation>, StaffOutcome, (typeof confirmRefusals)[number]> = shape(
  schemaOf(confirmation),
  schemaOf(outcome),
  confirmRefusals,
);
export const outcomeOfCall: Shape<ObjectOf<typeof number>, StaffOutcome, 'no-such-call'> = shape(
  schemaOf(number),
  schemaOf(outcome),
  ['no-such-call'],
);

export const heldCall: Shape<ObjectOf<typeof number>, Pick<WantedCall, 'args'>, 'not-waiting'> = shape(
  schemaOf(number),
  schemaOf({ args: wanted.args }),
  ['not-waiting'],
);

const somePlayers = { players: wanted.players };
/** Returns those of the players that belong to somebody of the staff. */
export const ownedByStaff: Shape<Pick<WantedCall, 'players'>, Pick<WantedCall, 'players'>, never> = shape(
  schemaOf(somePlayers),
  schemaOf(somePlayers),
  [],
);

/** As sagas have it, for larger calls. */
export const staffSteps: Shape<{ readonly after: number }, readonly StepToDo[]> = stepsUpTo(STAFF_BYTES_MAX);
export const staffAnswers: Shape<readonly StepAnswer[], null> = answersUpTo(STAFF_BYTES_MAX);

/** Asks a region or zone for its mark, which changes each time it goes back. The mark is 0 if it never has. */
export const WENT_BACK: ServiceCall<null, number> = {
  name: '$went-back',
  shape: shape(nothing, integer(0, Number.MAX_SAFE_INTEGER), []),
};

/** Returns whether a person with this role may make a call that needs `least`. */
export function roleReaches(role: StaffRole, least: LeastRole): boolean {
  if (least === 'staff' || least === role) return true;
  if (role === 'designer') return false;
  return LADDER.indexOf(role) >= LADDER.indexOf(least === 'designer' ? 'lead' : least);
}

/** Returns the key of the step that sends a call to its log. */
export function stepKeyOf(staffCall: number): string {
  return `${STAFF}/${staffCall}`;
}

/** Returns the session in which this log sends staff calls. */
export function staffSessionOf(log: number): number {
  return SERVICE_SESSIONS + log * LOG_PLACES;
}

export function isStaffSession(session: number): boolean {
  return session >= SERVICE_SESSIONS && session % LOG_PLACES === 0;
}
