// Erasures: the world deletes a player's data when the player or the studio asks for it.
//
// 1. An erasure waits some days, in which the player can cancel it, because thieves erase accounts.
// 2. An erasure gets a number when it's due. In that order, this log's leader makes every other log blank what the
//    player wrote (`services/erasures`).
// 3. Players keep their number forever, so moves of gold and items stay unchanged, and sums balance.
// 4. An erasure covers all characters of the account. Each has its own row, and all are due at the same time.
//    Later characters can neither ask for it nor cancel it.
// Guarantee: linearizable, in the log of `accounts`.
import { firstWithin } from '../base/reached-limits.ts';
import type { Capability } from '../authoring/core/capability.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import {
  call,
  type ContextOf,
  feature,
  push,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { STORE } from '../wire/calls/levels.ts';
import { schemaOf } from '../wire/columns.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import { LOG_NUMBER_MAX } from '../wire/topology/topology-calls.ts';
import { charactersOf, refusalOfCharacter } from './account-characters.ts';

const DAY_MS = 86_400_000;
/** An erasure waits this many days, unless the studio chooses another number. */
export const WAIT_DAYS = 3;
export const WAIT_DAYS_MAX = 30;
export const LISTED_MAX = 100;
export const REPEATED_MAX = 1_000;
/** Erasures repeat in the CRDT store for this long, because an isolated replica may still bring data back. */
const RECENT_MS: number = 7 * DAY_MS;
const RECENT_MAX = 10_000;
/** `bluemarble player erasures` waits a day for every erasure, which covers shorter delays. */
const LATE_MS: number = DAY_MS / 2;

const player = { player: t.player };
/** `number` is 0 while the erasure can be cancelled. */
const erasure = { ...player, askedAtMs: t.int, dueAtMs: t.int, by: t.text(64), number: t.int };
/** The log has applied all erasures up to the number `upTo`. */
const progress = { log: t.int(1), upTo: t.int, atMs: t.int };
/** No log has this number. Its row says that erasures up to `upTo` may have reached some log as late as `atMs`. */
export const LATE_LOGS: number = STORE + 1;
/** Each log has one, and so have the store and `LATE_LOGS`. */
const STANDINGS_MAX: number = LOG_NUMBER_MAX;
/** All erasures with numbers above `recent` were due within the last week. */
const standing = { last: t.int, recent: t.int, logs: t.list(t.object(progress), STANDINGS_MAX) };
const next = { number: t.int(1), ...player };

/** The erasure service calls with these shapes. */
export const erasuresStanding = shape(schemaOf({}), schemaOf(standing), []);
export const erasureAfter = shape(schemaOf({ after: t.int }), t.object(next).optional['~column'].schema, []);
export const logErased = shape(schemaOf({ log: progress.log, upTo: progress.upTo }), schemaOf({ upTo: t.int }), []);

const office = feature('linearizable', {
  erasures: table({
    ...erasure,
    player: t.player.key,
    number: t.int.index,
    beginsAtMs: t.time.optional,
  }),
  logs: table({ ...progress, log: progress.log.key }),
  /** The player gets this push when their erasure is requested or cancelled. */
  changed: push({ dueAtMs: t.int.optional }),
});
type Office = Omit<ContextOf<typeof office>, 'player'>;

const asked = { dueAtMs: t.int };

const calls = office
  .commands({
    /** Asks the world to erase the player in three days. */
    ask: call(
      { returns: asked, refuses: ['already-erased'], forBanned: true },
      (state) => refusalOfCharacter(state) ?? begin(state, { player: state.player, by: '', days: WAIT_DAYS }),
    ),
    cancel: call(
      { refuses: ['no-erasure', 'already-erased'], forBanned: true },
      (state) => refusalOfCharacter(state) ?? cancel(state, state.player),
    ),
  })
  .queries({
    /** Returns when the player's erasure is due, or `null` if none is requested. */
    mine: call(
      { returns: t.object(asked).optional, forBanned: true },
      ({ erasures, player }) => erasures.get(player) ?? null,
    ),
  })
  .commandsBy('operator', {
    erase: call(
      {
        takes: { ...player, by: staffName, days: t.int(0, WAIT_DAYS_MAX).default(WAIT_DAYS) },
        returns: asked,
        refuses: ['already-erased'],
      },
      begin,
    ),
    /** Erases players again after the whole world was restored from a backup that still had them. */
    repeat: call(
      { takes: { players: t.list(t.player, REPEATED_MAX), by: staffName }, returns: { begun: t.int } },
      (state, { players, by }) => ({
        begun: players.filter((player) => 'dueAtMs' in begin(state, { player, by, days: 0 })).length,
      }),
    ),
    keep: call({ takes: player, refuses: ['no-erasure', 'already-erased'] }, (state, { player }) =>
      cancel(state, player),
    ),
  })
  .queriesBy('operator', {
    /** Lists waiting erasures, then started ones, newest first. With `before`, it lists only lower numbers. */
    list: call(
      {
        takes: { before: t.int.optional },
        returns: { erasures: t.list(t.object(erasure), LISTED_MAX), logs: standing.logs },
      },
      ({ erasures, logs }, { before }) => {
        const found = before === null ? erasures.by('number', 0, { max: LISTED_MAX + 1 }) : [];
        const waiting = firstWithin(found, LISTED_MAX, 'listed-rows', 'erasures');
        const begun = erasures.range('number', {
          from: 1,
          descending: true,
          max: LISTED_MAX - waiting.length,
          ...(before === null ? {} : { below: before }),
        });
        return { erasures: [...waiting, ...begun], logs: logs.all(undefined, STANDINGS_MAX) };
      },
    ),
  })
  .queriesBy('service', {
    standing: call({ takes: {}, returns: standing }, ({ erasures, logs, now }) => {
      const newest = erasures.range('number', { from: 1, descending: true, max: RECENT_MAX });
      const recent =
        newest.find(({ dueAtMs }) => dueAtMs < now - RECENT_MS)?.number ??
        Math.max(0, (newest.at(-1)?.number ?? 1) - 1);
      return { last: newest[0]?.number ?? 0, recent, logs: logs.all(undefined, STANDINGS_MAX) };
    }),
    after: call({ takes: { after: t.int }, returns: t.object(next).optional }, ({ erasures }, { after }) => {
      const [found] = erasures.range('number', { from: after + 1, max: 1 });
      return found ?? null;
    }),
  })
  .commandsBy('service', {
    erased: call(
      { takes: { log: progress.log, upTo: progress.upTo }, returns: { upTo: t.int } },
      (state, { log, upTo }) => {
        noteIfLate(state, log, upTo);
        return state.logs.put({ log, upTo, atMs: state.now });
      },
    ),
  })
  .at('erasures.beginsAtMs', ({ erasures }, { player }) => {
    erasures.update(player, { number: lastOf(erasures) + 1, beginsAtMs: null });
  });

function begin(
  { erasures, now, tell, here }: Office,
  { player, by, days }: { readonly player: number; readonly by: string; readonly days: number },
) {
  if (hasBegun({ erasures, here }, player)) return reject('already-erased');
  const dueAtMs = now + days * DAY_MS;
  for (const each of charactersOf({ here }, player)) {
    erasures.put({ player: each, by, askedAtMs: now, dueAtMs, number: 0, beginsAtMs: dueAtMs });
    tell(each, 'changed', { dueAtMs });
  }
  return { dueAtMs };
}

function cancel({ erasures, tell, here }: Office, player: number) {
  if (erasures.get(player) === undefined) return reject('no-erasure');
  if (hasBegun({ erasures, here }, player)) return reject('already-erased');
  for (const each of charactersOf({ here }, player)) {
    erasures.delete(each);
    tell(each, 'changed', { dueAtMs: null });
  }
}

/** The next erasure overwrites a log's own time. A new log counts as late, because it looks like one that was down. */
function noteIfLate({ erasures, logs, now }: Office, log: number, upTo: number): void {
  const late = logs.get(LATE_LOGS) ?? logs.put(latenessOf(logs.all(undefined, STANDINGS_MAX)));
  const [first] = erasures.range('number', { from: (logs.get(log)?.upTo ?? 0) + 1, max: 1 });
  if (first === undefined || now < first.dueAtMs + LATE_MS) return;
  logs.put({ log: LATE_LOGS, upTo: Math.max(upTo, late.upTo), atMs: now });
}

export interface Progress {
  readonly log: number;
  readonly upTo: number;
  readonly atMs: number;
}

/** Returns the row of `LATE_LOGS`. An old state may lack it. Then each erasure may be as late as its last one. */
export function latenessOf(logs: readonly Progress[]): Progress {
  const highest = (column: keyof Progress): number => Math.max(0, ...logs.map((each) => each[column]));
  return logs.find(({ log }) => log === LATE_LOGS) ?? { log: LATE_LOGS, upTo: highest('upTo'), atMs: highest('atMs') };
}

/** The erasures of one account may begin in two entries. Nothing may stop the rest in between. */
function hasBegun({ erasures, here }: Pick<Office, 'erasures' | 'here'>, player: number): boolean {
  return charactersOf({ here }, player).some((each) => (erasures.get(each)?.number ?? 0) > 0);
}

function lastOf(erasures: Pick<Office['erasures'], 'range'>): number {
  return erasures.range('number', { descending: true, max: 1 })[0]?.number ?? 0;
}

export interface ErasureList {
  /** Returns whether this player's erasure has begun, so that nobody can cancel it. */
  has(player: number): boolean;
  /** Returns whether this player's erasure is waiting or has begun. */
  isAsked(player: number): boolean;
}

export const erasureList: Capability<ErasureList, 'linearizable'> = {
  kind: 'capability',
  of: 'erasures',
  guarantee: 'linearizable',
  open: (state) => listIn((state as FeatureState).parts),
  look: (state) => listIn((state as FeatureState).reading),
};

function listIn(tables: FeatureState['parts']): ErasureList {
  const rows = tables['erasures'] as Office['erasures'];
  return { has: (player) => (rows.get(player)?.number ?? 0) > 0, isAsked: (player) => rows.get(player) !== undefined };
}

export const erasures: StockFeature<typeof calls> = { ...stockFeature('erasures', calls), needs: ['accounts'] };
