// Makes and reads the tags that stores keep with our orders.
//
// A tag names its player, so an order finds them even if a restore has lost its row.
// 1. An app passes the tag to its store, and could name any player. So a tag has a seal that only this world can make.
// 2. The seal also keeps worlds apart that share one account at a store, such as a beta and its successor.
// 3. A `number` has room for only 12 bits of that. So it counts only together with the buyer's linked log-in.
// Stores keep tags for years, so this layout must stay.
import { keyedHash } from '../../base/keyed-hash.ts';

/** A player's serials repeat after this many seconds, which are 12 days. The table of orders skips the used ones. */
export const SERIALS: number = 2 ** 20;
const SEAL_DIGITS = 14;
const UUID = /^(\w{8})-(\w{4})-4(\w{3})-8(\w{3})-(\w{12})$/;

/** Returns 64 bits in decimal digits: 32 of the player, 12 of the world, and 20 of the serial. */
export function numberOf(key: Uint8Array, player: number, serial: number): string {
  return String((BigInt(player) << 32n) + BigInt(markOf(key) * SERIALS + (serial % SERIALS)));
}

export function playerIn(number: string): number {
  return Number(BigInt(number) >> 32n);
}

/** Returns a UUID of version 4, as Apple demands. */
export function tagOf(key: Uint8Array, number: string): string {
  const { high, low } = keyedHash(key, new TextEncoder().encode(number));
  const digits = (hex(high, 8) + hex(low, 8)).slice(0, SEAL_DIGITS) + hex(BigInt(number), 16);
  return digits.replace(/^(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-8$4-');
}

/** Returns the number in a tag of this world, or else `undefined`. */
export function numberInTag(key: Uint8Array, tag: string): string | undefined {
  const digits = UUID.exec(tag.toLowerCase())?.slice(1).join('') ?? '';
  if (!/^[\da-f]{30}$/.test(digits)) return undefined;
  const number = String(BigInt(`0x${digits.slice(SEAL_DIGITS)}`));
  return tagOf(key, number) === tag.toLowerCase() ? number : undefined;
}

/** Returns whether this world may have made a bare number. */
export function mayBeOurs(key: Uint8Array, number: string): boolean {
  if (!/^[1-9]\d{9,19}$/.test(number)) return false;
  const player = playerIn(number);
  return player > 0 && player < 2 ** 32 && numberOf(key, player, Number(BigInt(number) % BigInt(SERIALS))) === number;
}

function markOf(key: Uint8Array): number {
  return keyedHash(key, new Uint8Array(0)).low % 2 ** 12;
}

function hex(value: number | bigint, digits: number): string {
  return value.toString(16).padStart(digits, '0');
}
