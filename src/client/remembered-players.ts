// The text in a device's store: the players whom the device remembers, with the keys of each.
//
// `device-keys.ts` reads and writes it. `RememberedPlayers.cs` has the same text.
// 1. The latest player stands at the top. The rest stand in `others`.
// 2. Only a key proves a guest, so no limit drops it. Worlds on this machine are the exception: developers make many.
// 3. `world` has the highest rank that the device has met. A store may keep only one text, so it stands here too.
import type { DeviceStore } from './device-store.ts';
import { isOnThisMachine } from './world-addresses.ts';
import type { WorldRank } from '../wire/clients/world-rank.ts';

const NAME = 'bluemarble.player';
/** The device keeps this many players whom it may forget. Each costs one question in an unknown world. */
const DISPENSABLE_MAX = 8;

interface Stored {
  readonly others?: unknown;
  readonly world?: WorldRank;
}

export interface Remembered {
  /** 0 before the world has let the guest in. */
  readonly player: number;
  readonly device: string;
  /** Of `key`. */
  readonly keyNumber: number;
  readonly key: string;
  readonly next: string;
  /** The last one first. */
  readonly older: readonly string[];
  /** Nothing but this device proves the player. */
  readonly isGuest: boolean;
  /** The gateways at which the key has worked. An old record has none. */
  readonly addresses: readonly string[];
}

/** Returns the latest player first. It skips any text that is nobody's key. */
export function readPlayers(store: DeviceStore): readonly Remembered[] {
  return playersIn(store.getItem(NAME) ?? '');
}

export function playersIn(text: string): readonly Remembered[] {
  const stored = parsed(text);
  const others: unknown = stored?.others;
  return [stored, ...(Array.isArray(others) ? others : [])].flatMap((each) => playerIn(each ?? {}));
}

/** Throws if the store has no room. */
export function writePlayers(
  store: DeviceStore,
  players: readonly Remembered[],
  world: WorldRank | undefined = readRank(store),
): void {
  const dropped = players.filter(isDispensable).slice(DISPENSABLE_MAX);
  const [latest, ...others] = players.filter((each) => !dropped.includes(each));
  store.setItem(NAME, (latest ?? world) ? JSON.stringify({ ...latest, others, world }) : '');
}

export function readRank(store: DeviceStore): WorldRank | undefined {
  return parsed(store.getItem(NAME) ?? '')?.world;
}

function isDispensable({ player, isGuest, addresses }: Remembered): boolean {
  return player === 0 || !isGuest || (addresses.length > 0 && addresses.every(isOnThisMachine));
}

function parsed(text: string): Stored | null {
  try {
    return JSON.parse(text) as Stored | null;
  } catch (cause) {
    if (cause instanceof SyntaxError) return null;
    throw cause;
  }
}

function playerIn(stored: Partial<Remembered>): readonly Remembered[] {
  const { player = 0, device, keyNumber, key, next, older = [], isGuest, addresses = [] } = stored;
  const isSound =
    typeof device === 'string' && typeof keyNumber === 'number' && typeof key === 'string' && typeof next === 'string';
  return isSound ? [{ player, device, keyNumber, key, next, older, isGuest: isGuest === true, addresses }] : [];
}
