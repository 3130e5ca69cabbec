// Keeps the studio's people and programs, with their permissions and daily limits.
//
// A program's key allows the calls that it lists. A person's key allows the calls of their role. `staff.ts` calls
// `refusalOf` and `spend` in the entry that records a call. So a revoked key stops working everywhere at once, and
// daily totals are exact.
// 1. Nobody acts on their own players or on other characters of those accounts, whatever their key.
// 2. Only holders of the world's key add people or renew their keys, so nobody raises their own role.
// 3. A restore or a loss pauses every key, because the log may have lost its revocation. `renewCaller` ends the pause.
// 4. A provider's account signs in as one person at most, so nobody is their own second person.
import { call, column, type ContextOf, feature, type ObjectOf, reject, t, table } from '../authoring/index.ts';
import { earlyMs, paidAfter } from '../base/pace.ts';
import { firstWithin } from '../base/reached-limits.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import { text } from '../wire/schema.ts';
import {
  type CallerOf,
  PAUSED_KEY,
  roleReaches,
  staffName,
  storedRoles,
  type WantedCall,
} from '../wire/staff/staff-calls.ts';
import { markIn } from '../wire/staff/sign-in-marks.ts';
import { charactersOf, type InLog } from './account-characters.ts';
import { rewinds, type Rewinds } from './rewinds.ts';

const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
const NAME_MAX = 32;
const MAY_MAX = 24;
const CALLS_A_MINUTE_MAX = 6_000;
const OWN_PLAYERS_MAX = 16;
const FORMER_MAX = 8;
/** The old key works this long, so that all servers of a program can get the new one. */
export const RENEWING_MS: number = DAY_MS;
/** Revoked and expired callers make room for new ones. */
export const CALLERS_MAX = 1_000;
/** This name is reserved for whoever has the world's key. */
const OPERATOR = 'operator';

const name = {
  name: column(text(1, NAME_MAX, /^[\w.-]+$/, 'letters, digits, dots and dashes'), { kept: staffName['~column'].kept }),
};
const added = {
  ...name,
  /** A caller is a program, or a person with a role. */
  role: t.word('program', ...storedRoles),
  /** A program may make these calls. A person has the marks of `wire/staff/sign-in-marks.ts` here. */
  may: t.distinct(t.text(1, 64), MAY_MAX),
  /** The key's text contains this number. It grants nothing alone, because the world's key signs the text. */
  keyNumber: t.int(1),
  goldADay: t.int,
  itemsADay: t.int,
  callsAMinute: t.int(1, CALLS_A_MINUTE_MAX),
  endsAtMs: t.int,
  /** These are a person's own players, on which that person may never act. */
  players: t.distinct(t.player, OWN_PLAYERS_MAX).default([]),
};
export type NewCaller = ObjectOf<typeof added>;
/** `goldToday`, `itemsToday` and `callsToday` count from midnight UTC. */
const shown = { ...added, isRevoked: t.flag, goldToday: t.int, itemsToday: t.int, callsToday: t.int };
export type ShownCaller = ObjectOf<typeof shown>;

const pausedCount = { programs: t.int, people: t.int };
export type PausedCount = ObjectOf<typeof pausedCount>;

export const callerParts = {
  rewinds,
  /** `former` lists earlier keys, which keep the same rights until they expire. */
  callers: table({
    ...added,
    name: name.name.key,
    addedAtMs: t.int,
    isRevoked: t.flag,
    former: t.list(t.object({ keyNumber: t.int, endsAtMs: t.int }), FORMER_MAX),
  }),
  /** Holds each caller's totals for the day of their last call. For `paidAtMs`, see `base/pace`. */
  spent: table({ name: name.name.key, day: t.int, gold: t.int, items: t.int, calls: t.int, paidAtMs: t.int }),
};
const desk = feature('linearizable', callerParts);
type Desk = Pick<ContextOf<typeof desk>, 'callers' | 'spent' | 'rewinds' | 'now'>;
type Seen = {
  readonly rewinds: Pick<Rewinds, 'has'>;
  readonly callers: Pick<Desk['callers'], 'get'> & Iterable<Caller>;
  readonly spent: Pick<Desk['spent'], 'get'>;
  readonly now: number;
};
type Caller = ReturnType<Desk['callers']['insert']>;

export const callerCommands = {
  addCaller: call(
    { takes: added, refuses: ['name-taken', 'too-many-callers'] },
    ({ callers, spent, now }: Desk, asked) => {
      const known = callers.get(asked.name);
      if (asked.name === OPERATOR || (known !== undefined && isInForce(known, now))) return reject('name-taken');
      if (known === undefined && callers.count >= CALLERS_MAX) {
        const over = [...callers].find((each) => !isInForce(each, now));
        if (over === undefined) return reject('too-many-callers');
        callers.delete(over.name);
        spent.delete(over.name);
      }
      callers.put({ ...asked, addedAtMs: now, isRevoked: false, former: [] });
    },
  ),
  /** Replaces a valid key. Orders keep their Idempotency-Keys, so none is delivered twice. */
  renewCaller: call(
    {
      takes: { ...name, keyNumber: added.keyNumber, endsAtMs: added.endsAtMs },
      refuses: ['no-such-caller'],
    },
    (state: Desk, { name: of, ...renewed }) => {
      const { callers, now } = state;
      const known = callers.get(of);
      if (known === undefined || !isInForce(known, now)) return reject('no-such-caller');
      // Only the key that the operator names stays valid. Earlier ones may have been revoked.
      if (isPaused(known, state)) return void callers.update(of, { ...renewed, former: [], addedAtMs: now });
      const last = { keyNumber: known.keyNumber, endsAtMs: Math.min(known.endsAtMs, now + RENEWING_MS) };
      // After many renewals in a day, keep the first keys. The program has one, and the others may be unused.
      const working = known.former.filter((each) => each.endsAtMs > now);
      const former = firstWithin([...working, last], FORMER_MAX, 'renewed-keys');
      callers.update(of, { ...renewed, former });
    },
  ),
  revokeCaller: call({ takes: name, refuses: ['no-such-caller'] }, ({ callers }: Desk, asked) => {
    if (callers.get(asked.name) === undefined) return reject('no-such-caller');
    callers.update(asked.name, { isRevoked: true });
  }),
};

/** Lets a provider's account sign in as this person from now on. The address has proven that once. */
export const bindAccount = call(
  {
    takes: { ...name, email: t.text(1, 64), account: t.text(1, 64) },
    refuses: ['no-such-caller', 'already-bound', 'same-person'],
  },
  ({ callers, now }: Desk, { name: of, email, account }) => {
    const known = callers.get(of);
    if (known === undefined || known.role === 'program' || !isInForce(known, now) || markIn(known, 'email') !== email)
      return reject('no-such-caller');
    const bound = markIn(known, 'account');
    if (bound !== undefined) return bound === account ? undefined : reject('already-bound');
    const others = [...callers].filter((each) => each.name !== of && isInForce(each, now));
    if (others.some(({ may }) => may.includes(account) || may.includes(email))) return reject('same-person');
    callers.update(of, { may: [...new Set([email, account])] });
  },
);

export const callerQueries = {
  /** Counts the keys that a restore or a loss has paused. It omits names, because `/v1/audit` needs no key. */
  pausedCount: call({ returns: pausedCount }, (state: Seen) => {
    const all = pausedIn(state);
    const programs = all.filter(({ role }) => role === 'program').length;
    return { programs, people: all.length - programs };
  }),
  /** Lists the programs and people whose keys are paused. */
  paused: call({ takes: {}, returns: t.list(name.name, CALLERS_MAX) }, (state: Seen) =>
    pausedIn(state).map((caller) => caller.name),
  ),
  /** Lists the studio's programs, or its people. */
  callers: call(
    { takes: { programs: t.flag }, returns: t.list(t.object(shown), CALLERS_MAX) },
    ({ callers, spent, now }: Seen, { programs }) =>
      [...callers]
        .filter(({ role }) => (role === 'program') === programs)
        .map((caller) => {
          const { gold, items, calls } = today({ spent, now }, caller.name);
          return { ...caller, goldToday: gold, itemsToday: items, callsToday: calls };
        }),
  ),
};

type Asking = Pick<Seen, 'now' | 'rewinds'> & { readonly callers: Pick<Desk['callers'], 'get'> };

/** Returns why the caller may not make this call, or `undefined` if they may. */
export function refusalOf(
  { callers, rewinds, now }: Asking,
  { by, call: name, keyNumber, role }: CallerOf,
  isForPeople = false,
): Rejection<'wrong-key'> | Rejection<'not-in-key'> | Rejection<'role-too-low'> | undefined {
  // Whoever has the world's key may do everything.
  if (keyNumber === 0) return undefined;
  const caller = callers.get(by);
  if (caller === undefined || !isInForce(caller, now) || !isKeyOf(caller, keyNumber, now)) return reject('wrong-key');
  if (isPaused(caller, { rewinds }))
    return reject('wrong-key', caller.role === 'program' ? PAUSED_KEY.program : PAUSED_KEY.person);
  if (caller.role === 'program') return caller.may.includes(name) && !isForPeople ? undefined : reject('not-in-key');
  return roleReaches(caller.role, role) ? undefined : reject('role-too-low', role);
}

/** Returns the state of a caller's key. A name without a row belongs to somebody with the world's key. */
export function keyStateOf(state: Asking, by: string): 'works' | 'paused' | 'ended' {
  const caller = state.callers.get(by);
  if (caller === undefined) return 'works';
  if (!isInForce(caller, state.now)) return 'ended';
  return isPaused(caller, state) ? 'paused' : 'works';
}

/** Returns whether the call affects the caller's own players. Holders of the world's key are matched by name. */
export function actsOnOwn(
  state: Pick<Asking, 'callers'> & InLog,
  { by, players }: Pick<WantedCall, 'by' | 'players'>,
): boolean {
  const own = (state.callers.get(by)?.players ?? []).flatMap((player) => charactersOf(state, player));
  return players.some((player) => own.includes(player));
}

export type SeenCallers = Pick<Seen, 'callers' | 'rewinds' | 'now'>;

/** Lists the own players of the people whose keys work now. */
export function playersOfStaff(state: SeenCallers): { readonly player: number; readonly endsAtMs: number }[] {
  return [...state.callers]
    .filter(({ name: by, role }) => role !== 'program' && keyStateOf(state, by) === 'works')
    .flatMap(({ players, endsAtMs }) => players.map((player) => ({ player, endsAtMs })));
}

/** Returns those of the players that belong to any caller. */
export function ownedAmong(state: Pick<Seen, 'callers'> & InLog, players: readonly number[]): number[] {
  const accounts = Array.from(state.callers, (caller) => caller.players).flat();
  const owned = new Set(accounts.flatMap((player) => charactersOf(state, player)));
  return players.filter((player) => owned.has(player));
}

/**
 * Counts a permitted call. Returns a rejection if it exceeds the limit per day or per minute. A person over the daily
 * limit gets `needs-second` instead, and another person must confirm the call. Its goods then count only with
 * `countsExcess`, so that it blocks no smaller call while it waits.
 */
export function spend(
  { callers, spent, now }: Desk,
  { by, keyNumber, gold, items }: Pick<WantedCall, 'by' | 'keyNumber' | 'gold' | 'items'>,
  countsExcess: boolean,
): Rejection<'over-limit'> | Rejection<'too-fast'> | 'needs-second' | undefined {
  const caller = keyNumber === 0 ? undefined : callers.get(by);
  if (caller === undefined) return undefined;
  const { goldADay, itemsADay, callsAMinute, role } = caller;
  const used = today({ spent, now }, by);
  const pace = { everyMs: Math.ceil(MINUTE_MS / callsAMinute), burst: callsAMinute };
  if (earlyMs(pace, used.paidAtMs, now) > 0) return reject('too-fast');
  const tooMuch =
    gold > 0 && used.gold + gold > goldADay
      ? `${goldADay} gold a day, and has given ${used.gold}`
      : items > 0 && used.items + items > itemsADay
        ? `${itemsADay} items a day, and has given ${used.items}`
        : undefined;
  if (tooMuch !== undefined && role === 'program') return reject('over-limit', `${by} may give ${tooMuch} today`);
  const isCounted = tooMuch === undefined || countsExcess;
  spent.put({
    ...used,
    ...(isCounted && { gold: sum(used.gold, gold), items: sum(used.items, items) }),
    calls: used.calls + 1,
    paidAtMs: paidAfter(pace, used.paidAtMs, now),
  });
  return tooMuch === undefined ? undefined : 'needs-second';
}

/** Refunds the daily limit for a call that was rejected, and so gave nothing. */
export function refundDailyLimit(state: Pick<Desk, 'spent'>, refused: Counted): void {
  count(state, refused, (used, own) => Math.max(0, used - own));
}

/** Counts a call that exceeded the limit, once somebody has confirmed it. It belongs to the day of its request. */
export function chargeDailyLimit(state: Pick<Desk, 'spent'>, confirmed: Counted): void {
  count(state, confirmed, sum);
}

type Counted = Pick<WantedCall, 'by' | 'gold' | 'items'> & { readonly atMs: number };

function count({ spent }: Pick<Desk, 'spent'>, { by, gold, items, atMs }: Counted, total: typeof sum): void {
  const used = spent.get(by);
  if (used === undefined || used.day !== dayOf(atMs) || gold + items === 0) return;
  spent.update(by, { gold: total(used.gold, gold), items: total(used.items, items) });
}

/** Caps the sum, so that a caller far over the limit can't overflow it. */
function sum(one: number, other: number): number {
  return Math.min(Number.MAX_SAFE_INTEGER, one + other);
}

function today(
  { spent, now }: { readonly spent: Pick<Desk['spent'], 'get'>; readonly now: number },
  name: string,
): NonNullable<ReturnType<Desk['spent']['get']>> {
  const used = spent.get(name);
  const day = dayOf(now);
  return used?.day === day ? used : { name, day, gold: 0, items: 0, calls: 0, paidAtMs: used?.paidAtMs ?? 0 };
}

function isKeyOf({ keyNumber, former }: Caller, number: number, now: number): boolean {
  return number === keyNumber || former.some((each) => each.keyNumber === number && each.endsAtMs > now);
}

function isInForce({ isRevoked, endsAtMs }: Pick<Caller, 'isRevoked' | 'endsAtMs'>, now: number): boolean {
  return !isRevoked && endsAtMs > now;
}

function pausedIn(state: Seen): readonly Caller[] {
  return [...state.callers].filter((caller) => isInForce(caller, state.now) && isPaused(caller, state));
}

function isPaused({ addedAtMs }: Pick<Caller, 'addedAtMs'>, state: Pick<Seen, 'rewinds'>): boolean {
  return state.rewinds.has({ ofKeysAddedAtMs: addedAtMs });
}

function dayOf(atMs: number): number {
  return Math.floor(atMs / DAY_MS);
}
