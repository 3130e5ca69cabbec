// Keeps a ban with the identities that leave the banned account: by unlinking, by staff, by a reset code or by erasure.
//
// `proofs.ts` includes these parts, so an identity leaves and is barred in one entry.
// 1. A barred identity makes no new player, and no other player can link it.
// 2. The bar checks the player's ban each time, so it lasts exactly as long as that ban.
// 3. Only a hash of the identity stays, and only until a day after the ban.
import { type ContextOf, type feature, t, table } from '../authoring/index.ts';
import { toBase64Url } from '../base/base64url.ts';
import { ByteWriter } from '../base/bytes.ts';
import { KEY_BYTES, keyedHash } from '../base/keyed-hash.ts';
import { banList } from './moderation.ts';

/** A row is deleted at most this long after its ban has ended. */
export const BAR_CHECK_MS = 86_400_000;
/** These keys give two 64-bit hashes. They aren't secret, because players can't choose their ID at an issuer. */
const KEYS: readonly Uint8Array[] = [1, 2].map((byte) => new Uint8Array(KEY_BYTES).fill(byte));

export const barParts = {
  bans: banList,
  barred: table({ hash: t.text(22, 22).key, player: t.player.index, checkAtMs: t.time }),
};
type Parts = ContextOf<ReturnType<typeof feature<'linearizable', typeof barParts>>>;
export type Bars = Pick<Parts, 'bans' | 'barred' | 'now'>;

export interface Identity {
  readonly issuer: string;
  readonly subject: string;
}

/** Call it for each identity that leaves a player. */
export function barIfBanned({ bans, barred, now }: Bars, player: number, identity: Identity): void {
  if (bans.has(player)) barred.put({ hash: hashOf(identity), player, checkAtMs: now + BAR_CHECK_MS });
}

/** Returns the banned player whom this identity has left, if there is one. */
export function bannedOwnerOf({ bans, barred }: Bars, identity: Identity): number | undefined {
  const player = barred.get(hashOf(identity))?.player;
  return player !== undefined && bans.has(player) ? player : undefined;
}

/** Call it when a player gets the identity. A later ban of the former owner must not reach it. */
export function unbar({ barred }: Bars, identity: Identity): void {
  barred.delete(hashOf(identity));
}

/** Deletes the row if its ban is over. */
export function checkBar({ bans, barred, now }: Bars, row: { readonly hash: string; readonly player: number }): void {
  if (bans.has(row.player)) barred.update(row.hash, { checkAtMs: now + BAR_CHECK_MS });
  else barred.delete(row.hash);
}

/** Returns 22 characters of base64url. */
export function hashOf({ issuer, subject }: Identity): string {
  const message = new ByteWriter().text(issuer).text(subject).finish();
  const hash = new ByteWriter();
  for (const key of KEYS) {
    const { low, high } = keyedHash(key, message);
    hash.u32(low >>> 0).u32(high >>> 0);
  }
  return toBase64Url(hash.finish());
}
