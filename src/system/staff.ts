// Staff calls: records what the studio's people and programs do to players and why, and runs each call once.
//
// 1. A gateway records the caller, the arguments and the reason here before the call runs.
// 2. This log's leader sends the call to its target log, like a saga step. It runs once, whichever node fails.
// 3. Another entry records the answer. A retry with the same key gets it, and other arguments are rejected.
// 4. After a restore or a loss, the numbers of calls and their commands jump ahead. So `confirm` finds nothing for a
//    lost number, and no log mistakes a new command for a retry.
// 5. A call that waits for a second person ends if somebody declines it, or its author loses their key.
// 6. The log remembers a call's key for 90 days. A call deleted earlier leaves a receipt (`staff-receipts.ts`).
// 7. If another log did a call before an accepted loss, a repeat says so. That log may have lost the call.
//    Other repeats name the log and its mark, so that the gateway can ask whether a region went back since.
// Guarantee: linearizable, in the log of `accounts`.
import {
  call,
  column,
  type ContextOf,
  feature,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { crc32c } from '../base/crc32c.ts';
import { noteLimit, textWithin } from '../base/reached-limits.ts';
import { SERVICE_OUTSTANDING_MAX } from '../wire/calls/command.ts';
import { REASON_MAX, STEPS_TOLD_MAX } from '../wire/calls/saga-calls.ts';
import {
  ADD_CALLER,
  ALL_STAFF,
  AUTHOR_REMOVED,
  BEFORE_LOSS,
  confirmCall,
  DECLINED,
  DONE_IN,
  heldCall,
  mayAsk,
  outcomeOfCall,
  recordCall,
  RENEW_CALLER,
  staffAnswers,
  STAFF_BYTES_MAX,
  staffColumns,
  staffName,
  staffSessionOf,
  staffSteps,
  stepKeyOf,
  UNCOUNTED,
  type WantedCall,
} from '../wire/staff/staff-calls.ts';
import type { Command } from '../world/core/feature.ts';
import { isRevised } from '../world/core/revision.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import {
  actsOnOwn,
  bindAccount,
  callerCommands,
  callerParts,
  callerQueries,
  chargeDailyLimit,
  refundDailyLimit,
  keyStateOf,
  type NewCaller,
  refusalOf,
  spend,
  ownedAmong,
} from './staff-callers.ts';
import { keepReceipt, outcomeInReceipt, receiptParts, type Remembered } from './staff-receipts.ts';
import { stampIn, withStamp } from '../wire/staff/rewind-stamp.ts';
import { RESTORE } from '../wire/staff/row-search.ts';
import { departureOf } from './gone-players.ts';
import { InvalidInputError, rejected } from '../base/errors.ts';
import type { Schema } from '../wire/schema.ts';
import { argsOf } from '../world/core/replies.ts';
import { GOES_ON, nextHopKey } from '../wire/staff/hop-keys.ts';
import { ELSEWHERE } from '../wire/zones/zones.ts';

const DAY_MS = 86_400_000;
/** The log remembers a call's idempotency key for this long. */
export const REMEMBERED_MS: number = 90 * DAY_MS;
/** At this limit, the oldest finished calls make room. Only their receipts stay. */
export const CALLS_MAX = 300_000;
/** In a one-person studio, the holder of the world's key can confirm their own call after this time. */
export const SELF_CONFIRM_AFTER_MS = 3_600_000;
/** This many calls can wait for a second person. */
export const WAITING_MAX = 1_000;
/** One author can have this many waiting calls. Urgent calls count separately. */
export const WAITING_SHARE = 250;
/** One log can have this many unanswered calls. */
const PENDING_MAX: number = SERVICE_OUTSTANDING_MAX / 2;
/** These calls stop harm or have a legal deadline, so no backlog may block them. Logs replay by this list. */
const URGENT: readonly string[] = [
  'moderation.ban',
  'moderation.banLonger',
  'moderation.close',
  'erasures.erase',
  'erasures.repeat',
  'sessions.endAll',
  'staff.revokeCaller',
  'staff.decline',
];
/** Urgent calls have `RESERVE` more rows than `CALLS_MAX`. One author can use `RESERVE_SHARE` of them a day. */
const RESERVE = 10_000;
export const RESERVE_SHARE = 1_000;
/** The log tries to delete this many old calls before it counts as full. A few may have no room for receipts. */
const FORGET_TRIES_MAX = 16;
const WAITING_SHOWN_MAX = 100;
const NAMING_ROLES: readonly string[] = ['record', 'addCaller'];
const NOTHING: Uint8Array = new Uint8Array(0);
const { question, wanted, outcome, number, confirmation } = staffColumns;
const { args: _args, keyNumber: _keyNumber, ...kept } = wanted;
const shown = { ...number, by: kept.by, call: kept.call, shownArgs: kept.shownArgs, why: kept.why, atMs: t.int };

const office = feature('linearizable', {
  calls: table({
    ...kept,
    ...outcome,
    staffCall: t.id,
    key: kept.key.unique,
    /** This checksum detects different arguments after the arguments are deleted. */
    argsSum: t.int,
    /** Names the call's command as the audit log does: `<session>.<number>`. It's empty until the call is sent. */
    command: t.text(40),
    /** This is empty if nobody had to confirm the call. */
    confirmedBy: t.text(64),
    atMs: t.int,
    forgottenAtMs: t.time,
  }),
  /** Holds the calls that have no answer yet. */
  pending: table({ ticket: t.id, staffCall: t.int.unique, args: wanted.args, log: t.int.index, number: t.int }),
  /** Holds the calls that wait for a second person. */
  waiting: table({ staffCall: t.int.key, args: wanted.args }),
  /** Its one row holds the last number that was given to a command. */
  numbers: table({ session: t.int.key, last: t.int }),
  ...callerParts,
  ...receiptParts,
});
type Office = Omit<ContextOf<typeof office>, 'player'>;

/** Returns whether the log can record one more call. Urgent calls have a reserve, and one caller gets only a share of it. */
function makeRoom(state: Office, asked: WantedCall): boolean {
  const { calls: all, pending, now } = state;
  if (pending.countBy('log', asked.log) >= PENDING_MAX + (isUrgent(asked) ? PENDING_MAX / 2 : 0)) return false;
  if (all.count < CALLS_MAX) return true;
  if (forgetOldest(state)) {
    // Forgetting a second call frees the reserve again.
    if (all.count >= CALLS_MAX) forgetOldest(state);
    return true;
  }
  if (!isUrgent(asked) || all.count >= CALLS_MAX + RESERVE) return false;
  const recent = all.newest(RESERVE).filter(({ atMs }) => atMs > now - DAY_MS);
  return countAlike(recent, asked) < RESERVE_SHARE;
}

function hasRoomToWait(state: Office, asked: WantedCall): boolean {
  return (
    state.waiting.count < (isUrgent(asked) ? 2 * WAITING_MAX : WAITING_MAX) &&
    countAlike(waitingIn(state), asked) < WAITING_SHARE
  );
}

const record = call({ takes: wanted, returns: outcome, refuses: recordCall.refusals }, (state: Office, asked) => {
  const { calls: all, waiting, now: atMs } = state;
  const { args, keyNumber: _keyNumber, ...rest } = asked;
  const refused = refusalOf(state, asked);
  if (refused !== undefined) return refused;
  if (actsOnOwn(state, asked)) return reject('own-player');
  const argsSum = checksumOf(args);
  const [known] = all.by('key', asked.key);
  if (known !== undefined)
    return known.call === asked.call && known.log === asked.log && known.argsSum === argsSum
      ? repeated(state, known)
      : reject('key-reused');
  const recalled = outcomeInReceipt(state, { ...asked, argsSum });
  if (recalled !== undefined) return recalled === 'key-reused' ? reject(recalled) : repeated(state, recalled);
  if (asked.keyNumber !== 0 && needsWorldKey(state, asked)) return reject('not-in-key');
  if (restoresErased(state, asked)) return reject('already-erased');
  if (!makeRoom(state, asked)) return reject('too-many-calls');
  const countsExcess = !isRevised(state.here, 'uncounted-waits');
  const isTooMuch = spend(state, asked, countsExcess);
  if (typeof isTooMuch === 'object') return isTooMuch;
  // A lead, or a higher role, must confirm a call over a person's daily limit.
  const needsSecond = asked.needsSecond || isTooMuch === 'needs-second';
  state.rewinds.skipUsedIds(all);
  const row = all.insert({
    ...rest,
    needsSecond,
    role: isTooMuch === undefined || asked.role === 'operator' ? asked.role : 'lead',
    state: 'waiting',
    reason: isTooMuch === undefined || countsExcess ? '' : UNCOUNTED,
    value: NOTHING,
    argsSum,
    command: '',
    confirmedBy: '',
    atMs,
    forgottenAtMs: atMs + REMEMBERED_MS,
  });
  if (!needsSecond) return ask(state, row, args);
  if (!hasRoomToWait(state, asked)) return reject('too-many-calls');
  waiting.insert({ staffCall: row.staffCall, args });
  return row;
});

/** Returns the outcome for a repeat. This log's own calls are certain, because it loses their answers first. */
function repeated(state: Office, first: Remembered): Remembered {
  if (first.state !== 'done' || first.log === state.here.number) return first;
  if (predatesLoss(state, first)) return { ...first, reason: BEFORE_LOSS };
  return { ...first, reason: `${DONE_IN} ${first.log} ${stampIn(first.reason).mark}` };
}

/** An old call may have no stamp. This log's time never goes back, so a later time also proves the order. */
function predatesLoss({ rewinds }: Office, { reason, forgottenAtMs }: Remembered): boolean {
  const { number: loss, atMs } = rewinds.lastLoss();
  return loss > stampIn(reason).loss && atMs >= forgottenAtMs - REMEMBERED_MS;
}

/**
 * An operator could turn any signed key, such as a colleague's old one, into their own second person. So a staff key
 * may only keep the current key of a program.
 */
function needsWorldKey({ callers }: Office, { call: name, args }: WantedCall): boolean {
  if (name !== RENEW_CALLER) return name === ADD_CALLER;
  const renewal = argsOf(made.commands['renewCaller']?.args as Schema<Pick<NewCaller, 'name' | 'keyNumber'>>, args);
  if (renewal instanceof InvalidInputError) return true;
  const known = callers.get(renewal.name);
  return known?.role !== 'program' || known.keyNumber !== renewal.keyNumber;
}

/** An erasure that begins after this entry waits for the call's answer. So no restore brings erased data back. */
function restoresErased({ here }: Office, { call: name, players }: WantedCall): boolean {
  if (!name.endsWith(`.${RESTORE}`)) return false;
  return players.some((player) => departureOf({ here }, player)?.reason === 'erased');
}

const confirm = call(
  { takes: confirmation, returns: outcome, refuses: confirmCall.refusals },
  (state: Office, { staffCall, ...caller }) => {
    const [row, held] = [state.calls.get(staffCall), state.waiting.get(staffCall)];
    if (row === undefined) return reject('no-such-call');
    const refused = refusalOf(state, { ...row, ...caller }, true);
    if (refused !== undefined) return refused;
    // The answer to their first try may have been lost.
    if (held === undefined) return row.confirmedBy === caller.by ? repeated(state, row) : reject('not-waiting');
    if (actsOnOwn(state, { ...row, ...caller })) return reject('own-player');
    const isAlone = caller.keyNumber === 0 && state.now >= row.atMs + SELF_CONFIRM_AFTER_MS;
    if (row.by === caller.by && !isAlone) return reject('same-person');
    const author = isByOwnKey(row, state) ? keyStateOf(state, row.by) : 'works';
    if (author === 'paused') return reject('author-paused', row.by);
    if (author === 'ended') return drop(state, row, authorLeft(row));
    state.waiting.delete(staffCall);
    if (row.reason === UNCOUNTED) chargeDailyLimit(state, row);
    return ask(state, state.calls.update(staffCall, { confirmedBy: caller.by, reason: '' }), held.args);
  },
);

const calls = office
  .commandsBy('service', {
    /** Records the answers of other logs. */
    answer: call({ takes: { answers: column(staffAnswers.args) } }, (state, { answers }) => {
      const { calls: all, pending, spent, rewinds } = state;
      for (const { ticket, outcome: said, value, reason } of answers) {
        const asked = pending.get(ticket);
        if (asked === undefined) continue;
        pending.delete(ticket);
        // If a log no longer has its answer, the call succeeded. A log can always report a rejection.
        const recorded = all.get(asked.staffCall);
        if (recorded === undefined || (said === 'refused' && sendOn(state, recorded, reason, asked.args))) continue;
        // The survivors gave this answer, so an earlier loss casts no doubt on it.
        const stamped = said !== 'refused' ? withStamp(reason, { loss: rewinds.lastLoss().number }) : reason;
        all.update(asked.staffCall, {
          state: said === 'refused' ? 'refused' : 'done',
          value,
          reason: textWithin(stamped, REASON_MAX, 'stored-reason'),
        });
        if (said === 'refused') refundDailyLimit({ spent }, recorded);
      }
    }),
  })
  .queriesBy('operator', {
    ...callerQueries,
    /** Lists the calls that wait for a second person, oldest first. `after` is the previous page's last number. */
    waiting: call(
      { takes: { after: t.int }, returns: t.list(t.object(shown), WAITING_SHOWN_MAX) },
      ({ calls: all, waiting }, { after }) =>
        waiting.all(after, WAITING_SHOWN_MAX).flatMap(({ staffCall }) => all.get(staffCall) ?? []),
    ),
  })
  .queriesBy('service', {
    mayAsk: call({ takes: question, refuses: mayAsk.refusals }, (state, asked) =>
      refusalOf(state, asked, asked.isForPeople),
    ),
    outcome: call(
      { takes: number, returns: outcome, refuses: outcomeOfCall.refusals },
      ({ calls: all }, { staffCall }) => all.get(staffCall) ?? reject('no-such-call'),
    ),
    steps: call(
      { takes: { after: t.int }, returns: column(staffSteps.value) },
      ({ calls: all, pending, numbers }, { after }) => {
        const [{ session, last } = { session: 0, last: 0 }] = numbers;
        return pending.all(after, STEPS_TOLD_MAX).map(({ ticket, staffCall, args, log: home, number: own }) => ({
          ...{
            ticket,
            key: stepKeyOf(staffCall),
            home,
            call: all.get(staffCall)?.call ?? '',
            args,
            began: null,
            session,
            number: own,
          },
          answeredBelow: pending.by('log', home, { max: 1 })[0]?.number ?? last + 1,
        }));
      },
    ),
  })
  .at('calls.forgottenAtMs', ({ calls: all, pending, waiting }, { staffCall }) => {
    // Keep a call that its log hasn't answered, so that it's sent again.
    if (pending.countBy('staffCall', staffCall) > 0) return reject('pending');
    waiting.delete(staffCall);
    all.delete(staffCall);
  })
  .at('receipts.forgottenAtMs', ({ receipts }, { bucket }) => void receipts.delete(bucket))
  .commandsBy('service', { record, confirm })
  .commandsBy('operator', {
    ...callerCommands,
    bindAccount,
    // A new key under an old name doesn't bring the calls of the old key back.
    addCaller: dropping(callerCommands.addCaller, isByOwnKey),
    revokeCaller: dropping(callerCommands.revokeCaller, () => true),
    /** Ends a call that waits for a second person. Nobody can confirm it afterwards. */
    decline: call(
      { takes: { ...number, by: staffName }, refuses: ['no-such-call', 'not-waiting'] },
      (state, { staffCall, by }) => {
        const row = state.calls.get(staffCall);
        if (row === undefined) return reject('no-such-call');
        if (row.state === 'waiting') drop(state, row, `${DECLINED}: by ${by}`);
        else if (row.command !== '') return reject('not-waiting');
      },
    ),
  })
  .queriesBy('service', {
    /** Returns the full arguments of a waiting call. */
    held: call(
      { takes: number, returns: { args: wanted.args }, refuses: heldCall.refusals },
      ({ waiting }, { staffCall }) => waiting.get(staffCall) ?? reject('not-waiting'),
    ),
    /** Returns those of the players that belong to somebody of the staff. */
    owned: call({ takes: { players: wanted.players }, returns: { players: wanted.players } }, (state, { players }) => ({
      players: ownedAmong(state, players),
    })),
  });

type Recorded = ReturnType<Office['calls']['insert']>;

/** Queues the call with a unique number, which lets its log run it only once. */
function ask(state: Office, { staffCall, log }: Recorded, args: Uint8Array): Recorded {
  const { calls: all, pending, numbers, rewinds, here } = state;
  const session = staffSessionOf(here.number);
  const last = Math.max(numbers.get(session)?.last ?? 0, rewinds.numbersUsed()) + 1;
  numbers.put({ session, last });
  pending.insert({ staffCall, args, log, number: last });
  return all.update(staffCall, { state: 'asked', command: `${session}.${last}` });
}

/** Records a confirmed call again for the zone that its refusal names. Returns whether it did. */
function sendOn(state: Office, { staffCall, ...row }: Recorded, reason: string, args: Uint8Array): boolean {
  const { calls: all, rewinds } = state;
  const [word, named] = reason.split(': ');
  if (word !== ELSEWHERE || row.confirmedBy === '') return false;
  const [key, log] = [nextHopKey(row), Number(named)];
  if (key === undefined || !Number.isSafeInteger(log) || log < 1 || all.by('key', key).length > 0) return false;
  // An erasure waits only for the restores that are on their way to the log that it visits.
  if (row.call.endsWith(`.${RESTORE}`)) return false;
  rewinds.skipUsedIds(all);
  const next = ask(state, all.insert({ ...row, key, log }), args);
  all.update(staffCall, { state: 'refused', reason: `${word}: ${log}${GOES_ON}${next.staffCall}` });
  return true;
}

/** Adds a rule to a command about a caller: it drops those of the caller's waiting calls that `isDropped` picks. */
function dropping<Run extends (state: Office, asked: never) => unknown>(
  run: Run,
  isDropped: (row: Recorded, state: Office) => boolean,
): Run {
  const andDrop = (state: Office, asked: { readonly name: string }): unknown => {
    const hasRow = ({ by }: Recorded): boolean => state.callers.get(by) !== undefined;
    const ofKnownCallers = new Set(
      waitingIn(state)
        .filter(hasRow)
        .map(({ staffCall }) => staffCall),
    );
    const refused = run(state, asked as never);
    if (refused !== undefined) return refused;
    for (const row of waitingIn(state)) {
      // A full table forgets a caller whose key has ended. Without their row, they would count as an operator.
      const isForgotten = ofKnownCallers.has(row.staffCall) && !hasRow(row);
      if ((row.by === asked.name || isForgotten) && isDropped(row, state)) drop(state, row, authorLeft(row));
    }
  };
  return Object.assign(andDrop, run);
}

/** Refuses a call that waits. It no longer counts against its author's limit of the day. */
function drop(state: Office, row: Recorded, reason: string): Recorded {
  state.waiting.delete(row.staffCall);
  if (row.reason !== UNCOUNTED) refundDailyLimit(state, row);
  return state.calls.update(row.staffCall, { state: 'refused', reason });
}

function authorLeft({ by }: Recorded): string {
  return `${AUTHOR_REMOVED}: the key of ${by} was revoked or has ended`;
}

/** Gateways begin the key of a call with the name of the key that made it. In the console, all have their own. */
function isByOwnKey({ key, by }: Recorded, { here }: Office): boolean {
  return key.startsWith(`${by}/`) || (key.startsWith(`${ALL_STAFF}/`) && isRevised(here, 'shared-ids'));
}

function waitingIn({ calls: all, waiting }: Office): readonly Recorded[] {
  return [...waiting].flatMap(({ staffCall }) => all.get(staffCall) ?? []);
}

function isUrgent({ call: name }: Pick<WantedCall, 'call'>): boolean {
  return URGENT.includes(name);
}

/** Counts the calls that have the same author and the same urgency. */
function countAlike(rows: readonly Recorded[], asked: WantedCall): number {
  return rows.filter((row) => row.by === asked.by && isUrgent(row) === isUrgent(asked)).length;
}

/** Deletes one old call, and returns whether it could. A call stays if it has no answer, or its receipt has no room. */
function forgetOldest(state: Office): boolean {
  const { calls: all, now } = state;
  const isOver = (row: Recorded): boolean =>
    row.atMs <= now - DAY_MS && (row.state === 'done' || row.state === 'refused');
  const keepOneOf = (count: number): Recorded | undefined =>
    all
      .oldest(count)
      .filter(isOver)
      .slice(0, FORGET_TRIES_MAX)
      .find((row) => keepReceipt(state, row));
  const found = keepOneOf(1) ?? keepOneOf(SERVICE_OUTSTANDING_MAX);
  if (found !== undefined) noteLimit('staff-calls');
  return found !== undefined && all.delete(found.staffCall);
}

function checksumOf(args: Uint8Array): number {
  return crc32c(args) * 2 ** 17 + args.length;
}

/** Nodes of the previous release can't read the newer roles. During an upgrade, this answers as they do. */
function knowingRoles<State>(command: Command<State>): Command<State> {
  return {
    ...command,
    apply(state, args, context) {
      const { role } = args as { readonly role: string };
      const isUnknown = (role === 'designer' || role === 'staff') && !isRevised(context.here, 'designers');
      return isUnknown ? rejected('invalid-input', 'unknown word number') : command.apply(state, args, context);
    },
  };
}

/** Nodes of the previous release lack this command. During an upgrade, this answers as they do. */
function knowingAccounts<State>(command: Command<State>): Command<State> {
  return {
    ...command,
    apply: (state, args, context) =>
      isRevised(context.here, 'staff-accounts') ? command.apply(state, args, context) : rejected('unknown-call'),
  };
}

const made = stockFeature('staff', calls);
/** An earlier version had other rules, so the number must differ even if the tables are the same. */
const version = describedVersion(`${made.version}, second rules`);
/** The newer roles leave the bytes of stored rows as they are. So the feature keeps the version that stored logs name. */
const [WITH_DESIGNERS, RELEASED] = [1759656090, 1206297967];

export const staff: StockFeature<typeof calls> = {
  ...made,
  commands: Object.fromEntries(
    Object.entries(made.commands).map(([name, each]) => [
      name,
      NAMING_ROLES.includes(name) ? knowingRoles(each) : name === 'bindAccount' ? knowingAccounts(each) : each,
    ]),
  ),
  // The feature uses nothing from `accounts`. It needs `accounts` only to run in the same log.
  needs: ['accounts'],
  asksLogs: { bytesMax: STAFF_BYTES_MAX },
  stockTraits: { personal: { showsNoPlay: true } },
  version: version === WITH_DESIGNERS ? RELEASED : version,
};
