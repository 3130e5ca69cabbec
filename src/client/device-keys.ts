// The keys by which this device proves its players, one for each world. Each log-in replaces the key.
//
// `proofs.ts` logs in with them. The world knows the present key of the device by its number, and the former one works
// until the present one was used. An older one is a stolen copy: the world signs the device out.
// 1. The next key is written down before it is sent, and is the same in every window of the game. So neither a lost
//    answer nor two windows shut the player out.
// 2. Older keys are kept for a while: a world that went back to a backup says which one it knows.
// 3. A world has many addresses, and they change. So addresses only say which key to try first.
// 4. A stored key only changes in the store. If it went on in memory, the stored copy would soon look stolen.
import type { DeviceStore } from './device-store.ts';
import { GuestCookie } from './guest-cookie.ts';
import { readPlayers, type Remembered, writePlayers } from './remembered-players.ts';
import { isOnThisMachine, storedAddress } from './world-addresses.ts';
import type { DeviceProof, LoggedIn, NewDevice } from '../wire/calls/calls.ts';

const OLDER_MAX = 32;
/** The device keeps this many addresses for each player, and drops the oldest first. */
const ADDRESSES_MAX = 32;
const ID_BYTES = 16;
const KEY_BYTES = 32;

type Session = Pick<LoggedIn, 'player' | 'isGuest'>;

/** The guests whom a store couldn't take. They last as long as the page, and never hide a stored player. */
const unsaved = new WeakMap<DeviceStore, readonly Remembered[]>();

/** Each method reads the store again, because another window may have written to it. */
export class DeviceKeys {
  readonly #store: DeviceStore;
  readonly #addresses: readonly string[];
  readonly #cookie: GuestCookie | undefined;
  /** Resolves once the page's cookie has the latest change, or can't take it. */
  kept: Promise<void> | undefined;

  /** `urls`: the gateways of the world that the game enters. */
  constructor(store: DeviceStore, urls: readonly string[]) {
    this.#store = store;
    this.#addresses = urls.map(storedAddress);
    this.#cookie = GuestCookie.of(store, urls);
  }

  /** Brings back a guest whose key the browser has deleted. Returns `undefined` if the page can have no cookie. */
  recall(): Promise<void> | undefined {
    return this.#cookie?.recall();
  }

  /** Returns this world's guest. A guest who has signed up also has a newer record. */
  #findGuest(): Remembered | undefined {
    const all = this.players().filter((each) => this.isOfHere(each));
    return all.find(({ player }) => all.every((each) => each.player !== player || each.isGuest));
  }

  /** Returns the players whom this world may know, the likeliest first. */
  players(): readonly Remembered[] {
    const all = this.#read().filter(({ player }) => player !== 0);
    return [...all.filter((each) => this.isOfHere(each)), ...all.filter((each) => !this.isOfHere(each))];
  }

  /** Whether the key has worked at one of this world's addresses. */
  isOfHere({ addresses }: Remembered): boolean {
    return addresses.some((each) => this.#addresses.includes(each));
  }

  /** Whether the world runs on this machine, where many worlds take turns at one address. */
  get isLocal(): boolean {
    return this.#addresses.every(isOnThisMachine);
  }

  /** The ID of the device, if it remembers this player of this world. */
  idFor(player: number): string | undefined {
    return this.players().find((each) => each.player === player && this.#mayBeOfHere(each))?.device;
  }

  /** Whether the store has this player's key, so that they can enter after a restart of the game. */
  isSaved(player: number): boolean {
    const device = this.idFor(player);
    return device !== undefined && !this.#isUnsaved({ device });
  }

  /** For a guest: remembered at once, so that a repeat finds the same one. */
  begin(): NewDevice {
    const all = this.#read();
    const begun = all.find((each) => each.player === 0 && this.#mayBeOfHere(each));
    if (begun !== undefined)
      return { device: begun.device, key: begun.key, name: deviceName(), isKept: !this.#isUnsaved(begun) };
    const device = this.make();
    const guest = this.#first(device, { player: 0, isGuest: true });
    if (this.#mayWrite([guest, ...all])) return device;
    unsaved.set(this.#store, [guest, ...this.#unsaved]);
    return { ...device, isKept: false };
  }

  /** For a player whom something else proves, too: `adopt` remembers it once the world does. */
  make(): NewDevice {
    return { device: random(ID_BYTES), key: random(KEY_BYTES), name: deviceName(), isKept: true };
  }

  /**
   * Remembers the player in place of this world's former one. A guest stays behind them. Returns false if the store has
   * no room: then the device goes on as it was.
   */
  adopt(device: NewDevice, session: Session): boolean {
    const kept = this.#read().filter((each) => each.isGuest || !this.#mayBeOfHere(each));
    return this.#mayWrite([this.#first(device, session), ...kept]);
  }

  /** For one attempt. `undefined` if the store doesn't have this device. */
  proof(device: string): DeviceProof | undefined {
    const known = this.#read().find((each) => each.device === device);
    return known && { device, key: known.key, keyNumber: known.keyNumber, next: known.next };
  }

  /** The world has let the player in by `sent`. If the store has no room, the former key stays, and still works. */
  confirm({ player, isGuest }: Session, sent: Pick<NewDevice, 'device'> | DeviceProof): void {
    this.#change(sent.device, (known) => {
      // Another window may have logged in since.
      const isPresent = 'keyNumber' in sent && known.keyNumber === sent.keyNumber && known.key === sent.key;
      const addresses = [...new Set([...this.#addresses, ...known.addresses])].slice(0, ADDRESSES_MAX);
      return { ...(isPresent ? after(known) : known), player, isGuest, addresses };
    });
  }

  /** The world knows the key with this number. False if it isn't here any more. */
  goTo(device: string, keyNumber: number): boolean {
    return this.#change(device, (known) => {
      const back = known.keyNumber - keyNumber;
      if (back === -1) return after(known);
      if (back === 0) return known;
      const key = known.older[back - 1];
      if (key === undefined) return undefined;
      return { ...known, keyNumber, key, next: random(KEY_BYTES), older: known.older.slice(back) };
    });
  }

  /** This world doesn't know the device. The key stays, because another world or a later backup may know it. */
  setAside(device: string): void {
    const elsewhere = (addresses: readonly string[]): string[] =>
      addresses.filter((each) => !this.#addresses.includes(each));
    this.#mayWrite(
      this.#read().map((each) => (each.device === device ? { ...each, addresses: elsewhere(each.addresses) } : each)),
    );
  }

  /** The world has signed the device out. The key that the player had as a guest ended before. */
  forget({ device, player }: Pick<Remembered, 'device' | 'player'>): void {
    const isEnded = (each: Remembered): boolean =>
      each.device === device || (each.player === player && this.isOfHere(each));
    this.#mayWrite(this.#read().filter((each) => !isEnded(each)));
  }

  /** The world may have had other addresses, and `enter` tries their keys too. A guest's key stays, because nothing replaces it. */
  forgetAtAnyAddress(player: number): void {
    const all = this.#read();
    const kept = all.filter((each) => each.player !== player || each.isGuest);
    if (kept.length < all.length) this.#mayWrite(kept);
  }

  #mayBeOfHere(known: Remembered): boolean {
    return known.addresses.length === 0 || this.isOfHere(known);
  }

  #first({ device, key }: NewDevice, { player, isGuest }: Session): Remembered {
    const addresses = this.#addresses.slice(0, ADDRESSES_MAX);
    return { player, device, keyNumber: 1, key, next: random(KEY_BYTES), older: [], isGuest, addresses };
  }

  /** Makes the changed player the latest. Returns false if nothing was written. */
  #change(device: string, change: (known: Remembered) => Remembered | undefined): boolean {
    const all = this.#read();
    const known = all.find((each) => each.device === device);
    const changed = known && change(known);
    if (changed === undefined) return false;
    return this.#mayWrite([changed, ...all.filter((each) => each !== known)]) || this.#isUnsaved(changed);
  }

  get #unsaved(): readonly Remembered[] {
    return unsaved.get(this.#store) ?? [];
  }

  #isUnsaved({ device }: Pick<Remembered, 'device'>): boolean {
    return this.#unsaved.some((each) => each.device === device);
  }

  /** A blocked store throws when it's read. */
  #read(): readonly Remembered[] {
    try {
      return [...readPlayers(this.#store), ...this.#unsaved];
    } catch {
      return this.#unsaved;
    }
  }

  /** Browsers and disks refuse a text for which they have no room. */
  #mayWrite(players: readonly Remembered[]): boolean {
    const inMemory = players.filter((each) => this.#isUnsaved(each));
    unsaved.set(this.#store, inMemory);
    try {
      // A text that can't be read may hold a guest's only key, so it stays.
      readPlayers(this.#store);
      writePlayers(
        this.#store,
        players.filter((each) => !inMemory.includes(each)),
      );
      this.kept = this.#cookie?.keep(() => this.#findGuest());
      return true;
    } catch {
      return false;
    }
  }
}

/** The next key is the present one. */
function after(known: Remembered): Remembered {
  const older = [known.key, ...known.older].slice(0, OLDER_MAX);
  return { ...known, keyNumber: known.keyNumber + 1, key: known.next, next: random(KEY_BYTES), older };
}

/** As hexadecimal digits. */
export function random(bytes: number): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (byte) => byte.toString(16).padStart(2, '0')).join(
    '',
  );
}

interface Surroundings {
  readonly navigator?: { readonly platform?: string; readonly userAgentData?: { readonly platform?: string } };
}

/** Such as `Windows`: enough for a player to tell their devices apart. */
function deviceName(): string {
  const { navigator } = globalThis as Surroundings;
  return (navigator?.userAgentData?.platform || navigator?.platform || '').slice(0, 64);
}
