// Sanctions: what players may not do for now, and calls that are closed for all players.
//
// `system/moderation.ts` decides them. Every log has a copy of the list (`system/sanctions.ts`), and so has every
// gateway. Their calls and rows are described here.
import { shape } from '../calls/call-shape.ts';
import { type ObjectOf, schemaOf, t } from '../columns.ts';
import type { GroupRefusal } from '../calls/command.ts';
import type { ServiceCall } from '../calls/command.ts';
import { nothing, type Schema } from '../schema.ts';

export const SANCTIONS = 'sanctions';
export const MODERATION = 'moderation';
/** Sent to gateways, with the sanctions that have changed. */
export const SANCTIONS_PUSH = `${SANCTIONS}.changed`;
/** Gateways answer it themselves, with the names of the logs that lack the latest sanctions. */
export const UNREACHED_LOGS = '$sanctions.unreached';
/** Gateways answer these too. They close a call in one realm's logs, and list such closings. */
export const CLOSE_IN_REALM = '$sanctions.closeInRealm';
export const CLOSED_IN_REALMS = '$sanctions.closedInRealms';
/** The `change` of a closing that `moderation` doesn't know. It applies only in the log that learns it. */
export const ONLY_HERE = 0;
/** Sanctions that travel together: with the longest reasons they fit into one command, and into one push. */
export const SANCTIONS_AT_ONCE = 32;
export const SANCTION_REASON_MAX = 200;

/**
 * - `ban`: the player can make no call but those that are for banned players.
 * - `mute`: the player can send no text that others see.
 * - `hold`: nothing leaves the player's holdings.
 * - `signed-out`: the player's sessions before `session` have ended. `ended`: this one session has.
 * - `closed`: no player can make a call, or any call of a feature.
 */
export const sanctionKinds = ['ban', 'mute', 'hold', 'signed-out', 'ended', 'closed'] as const;
export type SanctionKind = (typeof sanctionKinds)[number];

export const sanctionColumns = {
  kind: t.word(...sanctionKinds),
  /** 0 for a closed call. */
  player: t.int,
  session: t.int,
  /** `feature.call` or `feature`; empty for a player's sanction. */
  call: t.text(64),
  /** Players read it. */
  reason: t.text(SANCTION_REASON_MAX),
  /** Unix ms, as all times here. */
  atMs: t.int,
  /** 0 once it is lifted; `null` for good. */
  untilMs: t.int.optional,
  /** Rises from each change of any sanction to the next. */
  change: t.int,
  /** From then on it could be in force in no log, whatever that has missed; `null` for never. */
  forgottenAtMs: t.time.optional,
};
export type Sanction = ObjectOf<typeof sanctionColumns>;

/** Names a sanction: a later one of the same name takes its place. */
export function sanctionKeyOf({
  kind,
  player,
  session,
  call,
}: Pick<Sanction, 'kind' | 'player' | 'session' | 'call'>): string {
  if (kind === 'closed') return `${kind} ${call}`;
  return kind === 'ended' ? `${kind} ${player} ${session}` : `${kind} ${player}`;
}
export const ABOUT_MAX = 80;

export function isInForce({ untilMs }: Pick<Sanction, 'untilMs'>, nowMs: number): boolean {
  return untilMs === null || untilMs > nowMs;
}

/** `list`: the first changes after `after`, in their order. */
export const sanctionsPage = { list: t.list(t.object(sanctionColumns), SANCTIONS_AT_ONCE) };
/** The list up to there. */
export const sanctionsUpTo = { upTo: t.int };
export const sanctionsAfter = { after: t.int };
export const playersAfter = { player: t.int, ...sanctionsAfter };

const changes = shape(schemaOf(sanctionsAfter), schemaOf(sanctionsPage), []);
/** What the log of `moderation` has decided. */
export const decidedSanctions = { name: `${MODERATION}.changes`, shape: changes } satisfies ServiceCall<
  unknown,
  unknown
>;
/** What some log knows of it. */
export const knownSanctions = { name: `${SANCTIONS}.changes`, shape: changes } satisfies ServiceCall<unknown, unknown>;
/** How far it does. */
export const sanctionsKnown = {
  name: `${SANCTIONS}.known`,
  shape: shape(schemaOf({}), schemaOf(sanctionsUpTo), []),
} satisfies ServiceCall<unknown, unknown>;
/** Returns a page of one player's sanctions. */
export const sanctionsAbout = {
  name: `${SANCTIONS}.about`,
  shape: shape(schemaOf(playersAfter), schemaOf(sanctionsPage), []),
} satisfies ServiceCall<unknown, unknown>;
/** Returns the closings that apply only in this log. */
export const closedHere = {
  name: `${SANCTIONS}.closedHere`,
  shape: shape(schemaOf({}), schemaOf(sanctionsPage), []),
} satisfies ServiceCall<unknown, unknown>;

export interface RealmClosing {
  readonly realm: string;
  readonly call: string;
  readonly reason: string;
  readonly isClosed: boolean;
}
export const realmClosing: Schema<RealmClosing> = schemaOf({
  realm: t.text(1, 32),
  call: t.text(1, 64),
  reason: sanctionColumns.reason,
  isClosed: t.flag,
});

/** Has it know more. */
export const learnSanctions = {
  name: `${SANCTIONS}.learn`,
  shape: shape(schemaOf(sanctionsPage), schemaOf(sanctionsUpTo), []),
} satisfies ServiceCall<unknown, unknown>;

/**
 * Why logs and gateways refuse a call, with the public reason as detail. Nothing of the call has happened.
 * `call-closed`: nobody can make it for now. `may-not-give`: guests can't give goods away, nor can players who have just come in by a
 * code of support.
 */
export type SanctionRefusal =
  | 'player-banned'
  | 'player-muted'
  | 'goods-held'
  | 'may-not-give'
  | 'call-closed'
  | Extract<GroupRefusal, 'session-expired'>;

/** No session has this number. A sanction that ends it is a tombstone: its `reason` is `deleted` or `erased`. */
export const TOMBSTONE_SESSION: number = Number.MAX_SAFE_INTEGER;

export function isTombstone({ kind, session }: Pick<Sanction, 'kind' | 'session'>): boolean {
  return kind === 'ended' && session === TOMBSTONE_SESSION;
}

/** One search for missing tombstones reads this many erasures, and as many characters. */
export const SEARCHED_AT_ONCE = 512;
/** A search begins at this erasure's number, and at this account. */
export const searchStart = { erasure: t.int, account: t.int };
export const gonePlayers = { players: t.list(t.player, 2 * SEARCHED_AT_ONCE) };
/** `next` is `null` after the last page. */
export const searchedPage = { ...gonePlayers, next: t.object(searchStart).optional };

/** Finds the deleted and erased players who have no tombstone. */
export const missingTombstones = {
  name: `${MODERATION}.missingTombstones`,
  shape: shape(schemaOf(searchStart), schemaOf(searchedPage), []),
} satisfies ServiceCall<unknown, unknown>;
export const addTombstones = {
  name: `${MODERATION}.addTombstones`,
  shape: shape(schemaOf(gonePlayers), nothing, []),
} satisfies ServiceCall<unknown, unknown>;
