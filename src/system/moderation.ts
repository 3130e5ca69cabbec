// Moderation: staff ban, mute and hold players, end their sessions, close calls for everybody, and keep the door.
//
// It decides in the log of `accounts`. Every other log learns each change at once, and rejects calls with its own copy
// (`sanctions.ts`). Guarantee: linearizable. Change numbers also rise with the log's time. So they exceed those in
// other logs, even after this log is restored from an older checkpoint.
// A player has at most one ban, one mute and one hold. If there are two, the one that ends later stays, unless staff
// `replace` it. These sanctions and sign-outs are written for all characters of an account, whichever one is named.
import { firstWithin } from '../base/reached-limits.ts';
import {
  type ContextOf,
  call,
  eventTo,
  feature,
  push,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import type { Capability } from '../authoring/core/capability.ts';
import type { Call } from '../authoring/core/entry.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { sessionPlace } from '../wire/calls/command.ts';
import {
  ABOUT_MAX,
  sanctionKeyOf,
  gonePlayers,
  isInForce,
  isTombstone,
  searchedPage,
  searchStart,
  TOMBSTONE_SESSION,
  MODERATION,
  type Sanction,
  sanctionColumns,
  type SanctionKind,
  SANCTION_REASON_MAX,
  sanctionsAfter,
  sanctionsPage,
} from '../wire/staff/sanction-calls.ts';
import { adoption, isCoveredBy, isReceipt } from '../wire/staff/realm-sanctions.ts';
import { isRevised } from '../world/core/revision.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import { hasEnded, inForce } from '../world/core/sanctions.ts';
import { type InLog, otherCharacters } from './account-characters.ts';
import { type AccountBook, accountBook } from './accounts.ts';
import { SESSION_OPEN_MS } from '../wire/accounts/session-length.ts';
import { doorCommands, doorQueries, doorUpkeep, passQueries } from './door.ts';
import { isDoorRow } from '../wire/staff/door-calls.ts';
import {
  appealableQueries,
  appealCommands,
  appealParts,
  appealQueries,
  decideAppeal,
  decision,
  ownAppeals,
} from './appeals.ts';
import { changesAfter, nextChange } from './sanctions.ts';
import { type PersonalRules, PLAYER_MARK } from '../world/hooks/personal-rules.ts';
import { bannedForLong, SUCCESSION } from './events/succession-events.ts';
import { isBagNumber } from '../wire/economy/bags.ts';
import { departureOf, searchGone } from './gone-players.ts';

const DAY_MS = 86_400_000;
/** Only a lead can decide longer bans. */
export const BAN_MS_MAX: number = 30 * DAY_MS;
/** At this limit, ending one session ends all of that player's, which takes one row. Manual bans never come near it, and always have room. */
export const SANCTIONS_MAX = 1_000_000;
/** After a ban of this length, the player's guild gets a new leader. */
export const GUILD_KEPT_MS: number = 14 * DAY_MS;
/** A deleted character keeps its guild this long, so that support can still restore it with its rank. */
export const DELETED_GUILD_KEPT_MS: number = 7 * DAY_MS;
/** The guilds' log normally has a tombstone by this time. */
const SPREAD_MS = 60_000;
export const NOTE_MAX = 400;
export const THE_PLAYER = 'the player';
const LISTED_MAX = 100;
/** Ended sessions aren't listed, because they're too common. */
const ON_PLAYERS: readonly SanctionKind[] = ['ban', 'mute', 'hold'];
/** In a world with many sanctions in force, this many of the latest changes usually fill the list. */
const RECENT_CHANGES = 4 * LISTED_MAX;
/** Gateways answer these calls by themselves, and players need them to learn what is closed. */
const ALWAYS_OPEN: readonly string[] = ['account', 'position', MODERATION];

/** Whether nobody may close this call or feature. */
export function isAlwaysOpen(name: string): boolean {
  return ALWAYS_OPEN.some((each) => name === each || name.startsWith(`${each}.`));
}

const imposed = {
  ...sanctionColumns,
  /** This number identifies the sanction. */
  number: t.serial,
  by: staffName,
  /** Only staff see the note. */
  note: t.text(NOTE_MAX),
  /** This case led to the sanction. */
  report: t.int.optional,
  /** A banned or deleted leader's guild gets a new leader at this time. */
  guildKeptUntilMs: t.time.optional,
};

/** Other features in this log that act on players share these parts. */
export const moderationDefinition = feature('linearizable', {
  accounts: accountBook,
  list: table({
    about: t.text(1, ABOUT_MAX).key,
    ...imposed,
    kind: imposed.kind.index,
    player: imposed.player.index,
    change: imposed.change.index,
  }),
  changed: push({ kind: imposed.kind, reason: imposed.reason, untilMs: imposed.untilMs }),
  bannedForLong: eventTo(bannedForLong),
  ...appealParts,
});
export type Desk = Pick<ContextOf<typeof moderationDefinition>, 'list' | 'now' | 'order' | 'here' | 'tell'>;
type Row = ReturnType<Desk['list']['insert']>;

interface Imposed
  extends Pick<Row, 'kind' | 'reason' | 'by'>, Partial<Pick<Row, 'player' | 'session' | 'call' | 'note' | 'report'>> {
  /** `null` means forever. */
  readonly forMs: number | null;
}

/** Imposes a sanction on all characters of the player's account. It replaces an earlier one of the same kind. */
export function impose(state: Desk, said: Imposed): Row {
  const row = imposeAlone(state, said);
  for (const player of otherCharacters(state, row.player)) imposeAlone(state, { ...said, player });
  return row;
}

/** Imposes a sanction on one player, and not on the account's other characters. */
export function imposeAlone({ list, now, tell }: Desk, { forMs, ...said }: Imposed): Row {
  const row = { player: 0, session: 0, call: '', note: '', report: null, ...said };
  const about = sanctionKeyOf(row);
  const untilMs = forMs === null ? null : now + forMs;
  const former = list.get(about);
  const forgottenAtMs = former === undefined ? untilMs : later(former.forgottenAtMs, untilMs);
  // Consecutive bans count as one for the guild.
  const keptUntilMs = former !== undefined && isInForce(former, now) ? former.guildKeptUntilMs : now + GUILD_KEPT_MS;
  const guildKeptUntilMs = row.kind === 'ban' ? keptUntilMs : null;
  const put = list.put({
    about,
    ...row,
    guildKeptUntilMs,
    atMs: now,
    untilMs,
    change: nextChange(list, now),
    forgottenAtMs,
  });
  if (isPushedToPlayer(put.kind)) tell(put.player, 'changed', put);
  return put;
}

type Lifted = Pick<Sanction, 'kind'> & Partial<Pick<Sanction, 'player' | 'session' | 'call'>>;

/** Lifts a sanction for all characters of the player's account. Returns false if none is in force. */
export function lift(state: Desk, of: Lifted): boolean {
  if (!liftAlone(state, of)) return false;
  for (const player of otherCharacters(state, of.player ?? 0)) liftAlone(state, { ...of, player });
  return true;
}

function liftAlone({ list, now, tell }: Desk, of: Lifted): boolean {
  const about = sanctionKeyOf({ player: 0, session: 0, call: '', ...of });
  const row = list.get(about);
  if (row === undefined || !isInForce(row, now)) return false;
  const lifted = list.update(about, { untilMs: 0, change: nextChange(list, now) });
  if (isPushedToPlayer(row.kind)) tell(row.player, 'changed', lifted);
  return true;
}

/** Adds, changes or lifts a player's tombstone, so that it says whether they are deleted or erased. */
export function updateTombstone(state: Desk, player: number): void {
  if (hasRightTombstone(state, player)) return;
  const departure = departureOf(state, player);
  if (departure === undefined) return void liftAlone(state, tombstoneOf(player));
  const { reason, atMs } = departure;
  const { about } = imposeAlone(state, { ...tombstoneOf(player), reason, by: THE_PLAYER, forMs: null });
  const keptUntilMs = Math.max(atMs + DELETED_GUILD_KEPT_MS, state.now + SPREAD_MS);
  state.list.update(about, { atMs, guildKeptUntilMs: reason === 'deleted' ? keptUntilMs : null });
}

function hasRightTombstone(state: InLog & { readonly list: Pick<Desk['list'], 'get'> }, player: number): boolean {
  const row = state.list.get(sanctionKeyOf(tombstoneOf(player)));
  return (row?.untilMs === null ? row.reason : undefined) === departureOf(state, player)?.reason;
}

function tombstoneOf(player: number): Required<Lifted> {
  return { kind: 'ended', player, session: TOMBSTONE_SESSION, call: '' };
}

type SigningOut = Desk & { readonly accounts: AccountBook };

/** Ends the current sessions of the player, and of the account's other characters. */
export function signOut(state: SigningOut, player: number, by: string): void {
  signOutAlone(state, player, by);
  signOutOthers(state, player, by);
}

function signOutOthers(state: SigningOut, player: number, by: string): void {
  for (const other of otherCharacters(state, player)) signOutAlone(state, other, by);
}

/** If a player has too many rows for one answer, it leaves out ended sessions, and never a ban. */
function listable<Row extends { readonly kind: SanctionKind }>(rows: readonly Row[]): readonly Row[] {
  if (rows.length <= LISTED_MAX) return rows;
  const endedLast = rows.toSorted((a, b) => Number(a.kind === 'ended') - Number(b.kind === 'ended'));
  return firstWithin(endedLast, LISTED_MAX, 'listed-rows', MODERATION);
}

/** Ends the current sessions of one player. */
export function signOutAlone(state: SigningOut, player: number, by: string): void {
  const session = state.accounts.sessionAt(state.order);
  imposeAlone(state, { kind: 'signed-out', player, session, reason: '', by, forMs: SESSION_OPEN_MS });
}

/** An earlier sign-out stays as it is if it ends more sessions. */
function endBefore(state: Desk, player: number, first: number): void {
  const ending = { kind: 'signed-out', player, session: sessionPlace(first), call: '' } as const;
  if ((state.list.get(sanctionKeyOf(ending))?.session ?? 0) >= ending.session) return;
  imposeAlone(state, { ...ending, reason: '', by: THE_PLAYER, forMs: SESSION_OPEN_MS });
}

/** Ends one session. It may have opened those of other characters, so these end too, and renew through the account. */
export function endSession(
  state: SigningOut,
  { player, session, by }: { readonly player: number; readonly session: number; readonly by: string },
): void {
  imposeAlone(state, { kind: 'ended', player, session, reason: '', by, forMs: SESSION_OPEN_MS });
  signOutOthers(state, player, by);
}

/** Ends sessions for the features in this log that let players change how they log in. */
export interface SessionEnder {
  /** Ends the player's sessions, except one that this entry opens. `by` names staff. */
  signOut(player: number, by?: string): void;
  endSession(player: number, session: number): void;
  /** Ends all of the player's sessions that began before this one. */
  endBefore(player: number, session: number): void;
  /** Ends the sessions of the account's later characters, so that they get new ones. */
  renewCharacters(account: number): void;
  hasEnded(player: number, session: number): boolean;
}

export const sessionEnder: Capability<SessionEnder, 'linearizable'> = {
  kind: 'capability',
  of: MODERATION,
  guarantee: 'linearizable',
  open(state, call) {
    const { parts, call: own } = state as FeatureState;
    const list = parts['list'] as Desk['list'];
    const accounts = parts['accounts'] as AccountBook;
    const sanctions = { of: (player: number) => list.by('player', player) };
    const change = (end: (state: Parameters<typeof signOut>[0]) => unknown): void => {
      (call as Call).lendTo(own);
      const state = { list, accounts, now: own.nowMs, order: call.order, here: own.here, tell: () => undefined };
      end(state);
    };
    return {
      signOut: (player, by = THE_PLAYER) => change((state) => signOut(state, player, by)),
      endSession: (player, session) =>
        change((state) =>
          list.count < SANCTIONS_MAX
            ? endSession(state, { player, session, by: THE_PLAYER })
            : signOut(state, player, THE_PLAYER),
        ),
      endBefore: (player, session) => change((state) => endBefore(state, player, session)),
      renewCharacters: (account) => change((state) => signOutOthers(state, account, THE_PLAYER)),
      hasEnded: (player, session) => hasEnded(sanctions, { player, session, nowMs: (call as Call).nowMs }),
    };
  },
  look: () => ({}),
};

/** Tells other features of this log who is banned. */
export interface BanList {
  has(player: number): boolean;
}

export const banList: Capability<BanList, 'linearizable'> = {
  kind: 'capability',
  of: MODERATION,
  guarantee: 'linearizable',
  open(state, call) {
    const list = (state as FeatureState).parts['list'] as Desk['list'];
    return { has: (player) => inForce(list.by('player', player), 'ban', (call as Call).nowMs) !== undefined };
  },
  look: () => ({}),
};

const who = { player: t.player };
const why = { reason: t.text(1, SANCTION_REASON_MAX), note: t.text(NOTE_MAX).default(''), by: staffName };
const untilWhen = { forMs: t.int(1_000, Number.MAX_SAFE_INTEGER - 2 ** 50).optional };
const sanctionArgs = { ...who, ...why, ...untilWhen, report: t.int(1).optional };
const ended = { number: t.int, untilMs: imposed.untilMs };
const closing = { call: t.text(1, 64) };
const { change: _change, forgottenAtMs: _forgotten, guildKeptUntilMs: _kept, ...listed } = imposed;
const { number: _number, ...repeated } = listed;
const shown = {
  kind: imposed.kind,
  reason: imposed.reason,
  atMs: imposed.atMs,
  untilMs: imposed.untilMs,
  number: t.int,
};

type SanctionRequest = Omit<Imposed, 'kind'> & { readonly player: number };

type Impose = (state: Desk, said: SanctionRequest & Pick<Imposed, 'kind'>) => Row;
type Imposer = Desk & Pick<ContextOf<typeof moderationDefinition>, 'accounts' | 'here'>;

/** Imposes a sanction, but returns the current one unchanged if that ends later. */
const imposeUnlessShorter: Impose = (state, said) => {
  const known = state.list.get(sanctionKeyOf({ session: 0, call: '', ...said }));
  const endsLater = known !== undefined && (known.untilMs ?? Infinity) > state.now + (said.forMs ?? Infinity);
  return endsLater ? known : impose(state, said);
};

function imposeOnPlayer(state: Imposer, said: Parameters<Impose>[1], how: Impose) {
  if (said.kind === 'hold' && isBagNumber(said.player)) return how(state, said);
  return state.accounts.of(said.player) === undefined ? reject('no-such-player') : how(state, said);
}

function imposing(kind: SanctionKind) {
  return (state: Imposer, said: SanctionRequest) => imposeOnPlayer(state, { ...said, kind }, imposeUnlessShorter);
}

/** Imposes what a realm has imposed by itself, once. Staff elsewhere couldn't know of it, so only a longer sanction wins. */
function adopt(state: Imposer, realm: string, own: Sanction): void {
  const { kind, player, session, reason, call: by, atMs, untilMs } = own;
  if (by === '' || !isRevised(state.here, 'realm-closings')) return;
  if (state.list.by('player', player).some((each) => isCoveredBy(own, each))) return;
  const forMs = untilMs === null ? null : untilMs - state.now;
  const note = `Imposed in the realm ${realm}.`;
  if ((forMs ?? 1) > 0 && state.accounts.of(player) !== undefined)
    imposeUnlessShorter(state, { kind, player, reason, note, by, forMs });
  // The receipt outlasts the realm's own sanction, whatever that realm's clock says.
  const keptMs = forMs === null ? null : Math.min(Math.max(forMs, 0) + DAY_MS, Number.MAX_SAFE_INTEGER - state.now);
  imposeAlone(state, { kind: 'ended', player, session, call: String(atMs), reason: '', by, forMs: keptMs });
}

const replacement = { ...sanctionArgs, kind: t.word('ban', 'mute', 'hold') };

const calls = moderationDefinition
  .commandsBy('operator', {
    ban: call({ takes: sanctionArgs, returns: ended, refuses: ['no-such-player', 'too-long'] }, (state, said) => {
      if (isLong(said.forMs) || hasLongBan(state, said.player))
        return reject('too-long', 'a lead decides about bans of more than 30 days, with moderation.banLonger');
      return imposing('ban')(state, said);
    }),
    banLonger: call({ takes: sanctionArgs, returns: ended, refuses: ['no-such-player'] }, imposing('ban')),
    mute: call({ takes: sanctionArgs, returns: ended, refuses: ['no-such-player'] }, imposing('mute')),
    hold: call({ takes: sanctionArgs, returns: ended, refuses: ['no-such-player'] }, imposing('hold')),
    /** Replaces the sanction in force, even if that ends later. */
    replace: call({ takes: replacement, returns: ended, refuses: ['no-such-player', 'too-long'] }, (state, said) => {
      if (said.kind === 'ban' && (isLong(said.forMs) || hasLongBan(state, said.player)))
        return reject('too-long', 'a lead decides about bans of more than 30 days, with moderation.replaceLonger');
      return imposeOnPlayer(state, said, impose);
    }),
    replaceLonger: call({ takes: replacement, returns: ended, refuses: ['no-such-player'] }, (state, said) =>
      imposeOnPlayer(state, said, impose),
    ),
    unban: call({ takes: who, refuses: ['not-banned', 'too-long'] }, (state, { player }) => {
      if (hasLongBan(state, player))
        return reject('too-long', 'a lead decides about bans of more than 30 days, with moderation.unbanLonger');
      return lift(state, { kind: 'ban', player }) ? undefined : reject('not-banned');
    }),
    unbanLonger: call({ takes: who, refuses: ['not-banned'] }, (state, { player }) =>
      lift(state, { kind: 'ban', player }) ? undefined : reject('not-banned'),
    ),
    unmute: call({ takes: who, refuses: ['not-muted'] }, (state, { player }) =>
      lift(state, { kind: 'mute', player }) ? undefined : reject('not-muted'),
    ),
    release: call({ takes: who, refuses: ['not-held'] }, (state, { player }) =>
      lift(state, { kind: 'hold', player }) ? undefined : reject('not-held'),
    ),
    close: call({ takes: { ...closing, ...why }, refuses: ['always-open'] }, (state, { call: name, ...said }) => {
      if (isAlwaysOpen(name)) return reject('always-open');
      impose(state, { kind: 'closed', call: name, forMs: null, ...said });
    }),
    decideAppeal: call(decision, (state, said) => decideAppeal(state, said, (of) => void lift(state, of))),
    open: call({ takes: closing, refuses: ['not-closed'] }, (state, { call: name }) =>
      !isAlwaysOpen(name) && lift(state, { kind: 'closed', call: name }) ? undefined : reject('not-closed'),
    ),
    ...doorCommands,
  })
  .commands(appealCommands)
  .commandsBy('service', {
    /** Erasures use this call. Staff use `proofs.signOut`, which signs devices out too. */
    signOut: call({ takes: { ...who, by: staffName }, refuses: ['no-such-player'] }, (state, { player, by }) => {
      if (state.accounts.of(player) === undefined) return reject('no-such-player');
      updateTombstone(state, player);
      signOut(state, player, by);
    }),
    adopt: call({ takes: adoption }, (state, { realm, sanction }) => adopt(state, realm, sanction)),
    /** A restore imposes or lifts a sanction as the lost history did. The restore may have lost the player, too. */
    repeat: call({ takes: repeated }, (state, { atMs, untilMs, ...said }) => {
      if (!isInForce({ untilMs }, state.now)) return void liftAlone(state, said);
      const { about } = imposeAlone(state, { ...said, forMs: untilMs === null ? null : untilMs - state.now });
      state.list.update(about, { atMs });
    }),
    addTombstones: call({ takes: gonePlayers }, (state, { players }) => {
      for (const player of players) updateTombstone(state, player);
    }),
    ...doorUpkeep,
  })
  .queriesBy('operator', {
    ...appealQueries,
    ...doorQueries,
    /**
     * Lists sanctions in force: closed calls, then the newest on players. With `player`, it lists only that player's,
     * including past ones.
     */
    list: call(
      { takes: { player: t.player.optional }, returns: t.list(t.object(listed), LISTED_MAX) },
      ({ list, now }, { player }) => {
        if (player !== null)
          return listable(
            list.by('player', player).filter((each) => !isTombstone(each) && !isReceipt(each) && !isDoorRow(each)),
          );
        const closed = list.by('kind', 'closed').filter((each) => isInForce(each, now) && !isDoorRow(each));
        return firstWithin([...closed, ...newestInForce(list, now)], LISTED_MAX, 'listed-rows', MODERATION);
      },
    ),
  })
  .queriesBy('service', {
    ...passQueries,
    ...appealableQueries,
    changes: call({ takes: sanctionsAfter, returns: sanctionsPage }, ({ list }, { after }) => ({
      list: changesAfter(list, after),
    })),
    missingTombstones: call({ takes: searchStart, returns: searchedPage }, (state, start) => {
      const log: InLog & typeof state = state;
      const { players, next } = searchGone(log, start);
      return { players: players.filter((player) => !hasRightTombstone(log, player)), next };
    }),
  })
  .queries({
    ...ownAppeals,
    /** Lists the sanctions in force against the caller. */
    mine: call({ returns: t.list(t.object(shown), LISTED_MAX), forBanned: true }, (state) => {
      // A watch that reads `now` runs each second, so only a player with sanctions reads it.
      const own = state.list.by('player', state.player);
      const inForce = own.filter((each) => isPushedToPlayer(each.kind) && isInForce(each, state.now));
      return firstWithin(inForce, LISTED_MAX, 'listed-rows', MODERATION);
    }),
  })
  .at('list.forgottenAtMs', ({ list }, { about }) => void list.delete(about))
  .at('list.guildKeptUntilMs', ({ list, now, send, here }, row) => {
    // A world without stock guilds has no feature that takes the event.
    if (isInForce(row, now) && here.homeOf(SUCCESSION) !== undefined) send('bannedForLong', row);
    list.update(row.about, { guildKeptUntilMs: null });
  })
  .at('appeals.endsAtMs', ({ appeals }, { appeal }) => void appeals.delete(appeal));

function isLong(forMs: number | null): boolean {
  return forMs === null || forMs > BAN_MS_MAX;
}

function hasLongBan({ list, now }: Pick<Desk, 'list' | 'now'>, player: number): boolean {
  const ban = list.by('player', player).find(({ kind }) => kind === 'ban');
  return ban !== undefined && isInForce(ban, now) && isLong(ban.untilMs && ban.untilMs - ban.atMs);
}

/** Returns whether players are notified of this kind. They notice an ended session by themselves. */
function isPushedToPlayer(kind: SanctionKind): boolean {
  return kind === 'ban' || kind === 'mute' || kind === 'hold';
}

/** Lists the bans, mutes and holds in force, the newest first. It may stop once it has more than `LISTED_MAX`. */
function newestInForce(list: Pick<Desk['list'], 'by' | 'range'>, nowMs: number): readonly Row[] {
  const isListed = (row: Row): boolean => ON_PLAYERS.includes(row.kind) && isInForce(row, nowMs);
  const recent = list.range('change', { descending: true, max: RECENT_CHANGES }).filter(isListed);
  if (recent.length > LISTED_MAX) return recent;
  return ON_PLAYERS.flatMap((kind) => list.by('kind', kind).filter(isListed)).sort((a, b) => b.change - a.change);
}

function later(one: number | null, other: number | null): number | null {
  return one === null || other === null ? null : Math.max(one, other);
}

const personal: PersonalRules = {
  tables: {
    'moderation.list': {
      // The column `player` is a plain number, because a closed call has no player.
      marks: { player: PLAYER_MARK, note: { kind: 'text', blank: '', isUnexported: true } },
      versionColumn: 'change',
    },
  },
  showsNoPlay: true,
};

const made = stockFeature(MODERATION, calls);

/** An earlier version had the same tables, so the version also names the rule that differs. */
export const moderation: StockFeature<typeof calls> = {
  ...made,
  sendsTo: ['sanctions'],
  stockTraits: { personal },
  version: describedVersion(`${made.version}, and the longer sanction stays`),
};
