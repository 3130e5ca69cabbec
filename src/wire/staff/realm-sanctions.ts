// Describes the bans, mutes and holds that a realm imposes by itself, and how they join the world's record.
//
// Such a sanction has the change `ONLY_HERE`, and its `call` names the operator. `moderation` adopts it once, and adds a
// receipt: an ended session that no player has. Every log learns the adopted sanction first, and then the receipt, which
// ends the realm's own. So the player is never free in between, and no late repeat can undo a later `unban`.
import { shape } from '../calls/call-shape.ts';
import type { ServiceCall } from '../calls/command.ts';
import { type ObjectOf, schemaOf, t } from '../columns.ts';
import { nothing, type Schema } from '../schema.ts';
import {
  MODERATION,
  ONLY_HERE,
  type Sanction,
  SANCTION_REASON_MAX,
  sanctionColumns,
  SANCTIONS,
  sanctionsAfter,
  sanctionsPage,
  TOMBSTONE_SESSION,
} from './sanction-calls.ts';

/** Gateways answer it themselves. It imposes or lifts a sanction in one realm's logs. */
export const SANCTION_IN_REALM = '$sanctions.inRealm';
/** A realm has this many sanctions of its own. Its gateways read all of them each second. */
export const OWN_SANCTIONS_MAX = 1_024;

const KINDS = ['ban', 'mute', 'hold'] as const;
/** No log has such a number. */
const LOGS_MAX = 2 ** 24;

const asked = {
  realm: t.text(1, 32),
  kind: t.word(...KINDS),
  player: t.player,
  /** It's `null` for good, and 0 to lift the realm's own sanction. */
  forMs: t.int(0, Number.MAX_SAFE_INTEGER - 2 ** 50).optional,
  reason: t.text(1, SANCTION_REASON_MAX),
  mayShorten: t.flag,
};
export type RealmSanction = ObjectOf<typeof asked>;
export const realmSanction: Schema<RealmSanction> = schemaOf(asked);

export interface RealmSanctioned {
  readonly untilMs: number | null;
  /** The realm has a sanction of its own that ends later. */
  readonly isLongerKept: boolean;
  /** Names the logs that haven't confirmed the change. */
  readonly unreached: readonly string[];
}

/** Returns the `session` of a realm's own sanctions of one kind, and of their receipts. */
export function receiptSession(shard: number, kind: RealmSanction['kind']): number {
  return TOMBSTONE_SESSION - 1 - (shard * KINDS.length + KINDS.indexOf(kind));
}

/** A receipt's `call` has the `atMs` of the latest sanction that `moderation` has adopted. */
export function isReceipt({ kind, session }: Pick<Sanction, 'kind' | 'session'>): boolean {
  return kind === 'ended' && session < TOMBSTONE_SESSION && session >= TOMBSTONE_SESSION - LOGS_MAX * KINDS.length;
}

export function isOwnSanction({ change, player }: Pick<Sanction, 'change' | 'player'>): boolean {
  return change === ONLY_HERE && player > 0;
}

/** Returns whether another sanction of the same player is the receipt for this one. */
export function isCoveredBy({ session, atMs }: Pick<Sanction, 'session' | 'atMs'>, other: Sanction): boolean {
  return isReceipt(other) && other.session === session && Number(other.call) >= atMs;
}

export const ofPlayer = { player: t.player };
export const ownSanctionsOf = { ...sanctionsPage, count: t.int };
/** Returns a player's own sanctions and receipts in one log, and counts the own sanctions of all players. */
export const ownAbout = {
  name: `${SANCTIONS}.ownAbout`,
  shape: shape(schemaOf(ofPlayer), schemaOf(ownSanctionsOf), []),
} satisfies ServiceCall<unknown, unknown>;

/** Returns a page of a log's own sanctions. `after` counts those of the earlier pages. */
export const ownSanctions = {
  name: `${SANCTIONS}.own`,
  shape: shape(schemaOf(sanctionsAfter), schemaOf(sanctionsPage), []),
} satisfies ServiceCall<unknown, unknown>;

export const adoption = { realm: asked.realm, sanction: t.object(sanctionColumns) };
export const adoptSanction = {
  name: `${MODERATION}.adopt`,
  shape: shape(schemaOf(adoption), nothing, []),
} satisfies ServiceCall<unknown, unknown>;
