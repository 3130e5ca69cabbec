// Keeps a copy of a guest's key in a cookie of the page's own host, and brings it back if the storage was deleted.
//
// `device-keys.ts` calls it. Safari deletes `localStorage` after seven days without a visit, but keeps such a cookie.
// 1. The storage counts. The cookie is read only until a mark in the storage says that this has happened.
// 2. Nothing overwrites a cookie that wasn't read, because it may hold a guest's only key.
// 3. A failed request stops no log-in. The copy is then one key behind, which the world still accepts.
import { type DeviceStore, isPageStore } from './device-store.ts';
import { playersIn, readPlayers, type Remembered, writePlayers } from './remembered-players.ts';
import { gatewayRoot, isOnThisMachine, type PageLocation, storedAddress } from './world-addresses.ts';
import { KEEP_GUEST_PATH, RECALL_GUEST_PATH } from '../wire/accounts/guest-cookie.ts';

const ANSWER_MS = 3_000;
/** A world that goes back to a backup needs an older key. The cookie has room for this many. */
const OLDER_MAX = 16;

interface Answer {
  readonly ok: boolean;
  text(): Promise<string>;
}
/** Only a browser gets here, and each has these. */
interface Page {
  readonly location: PageLocation;
  readonly AbortSignal: { timeout(ms: number): unknown };
  fetch(url: string, options: object): Promise<Answer>;
}

/** Requests go one after another, so that no older key overtakes a newer one. */
let latest: Promise<void> = Promise.resolve();

export class GuestCookie {
  readonly #store: DeviceStore;
  readonly #roots: readonly string[];
  readonly #addresses: readonly string[];
  /** Each world on a host has its own prefix, and so its own cookie. */
  readonly #mark: string;

  /** Returns `undefined` unless the store is the page's own, and a gateway has the page's host and TLS. */
  static of(store: DeviceStore, urls: readonly string[]): GuestCookie | undefined {
    if (!isPageStore(store)) return undefined;
    const { hostname, protocol } = (globalThis as unknown as Page).location;
    if (protocol !== 'https:' && !isOnThisMachine(`${hostname}/`)) return undefined;
    const roots = urls
      .map(gatewayRoot)
      .filter((root) => root.startsWith(protocol) && new URL(root).hostname === hostname);
    return roots.length === 0 ? undefined : new GuestCookie(store, [...new Set(roots)], urls.map(storedAddress));
  }

  private constructor(store: DeviceStore, roots: readonly string[], addresses: readonly string[]) {
    this.#store = store;
    this.#roots = roots;
    this.#addresses = addresses;
    this.#mark = `bluemarble.cookie ${new URL(roots[0] ?? '').pathname}`;
  }

  /** Adds the cookie's guest to a storage that hasn't seen the cookie yet. */
  recall(): Promise<void> {
    return inTurn(async () => {
      if (this.#store.getItem(this.#mark) !== null) return;
      const text = await this.#post(RECALL_GUEST_PATH, '');
      if (text === undefined) return;
      const known = readPlayers(this.#store);
      const lost = playersIn(text).filter(({ device }) => !known.some((each) => each.device === device));
      const back = lost.map((guest) => ({ ...guest, addresses: this.#addresses }));
      // A guest from a visit at which the cookie couldn't be read stays behind the older one.
      const [guests, others] = [known.filter(({ isGuest }) => isGuest), known.filter(({ isGuest }) => !isGuest)];
      if (back.length > 0) writePlayers(this.#store, [...others, ...back, ...guests]);
      this.#store.setItem(this.#mark, 'read');
    });
  }

  /** Writes the guest into the cookie, or deletes the cookie if there is none. */
  keep(findGuest: () => Remembered | undefined): Promise<void> {
    return inTurn(async () => {
      const mark = this.#store.getItem(this.#mark);
      const guest = findGuest();
      // Only a page with a guest gets a cookie.
      if (mark === null || (guest === undefined && mark === 'read')) return;
      const copy = guest && { ...guest, older: guest.older.slice(0, OLDER_MAX), addresses: [] };
      this.#store.setItem(this.#mark, 'written');
      const answer = await this.#post(KEEP_GUEST_PATH, copy === undefined ? '' : JSON.stringify(copy));
      if (answer !== undefined && copy === undefined) this.#store.setItem(this.#mark, 'read');
    });
  }

  /** Returns the first gateway's answer, or `undefined` if none takes the request. */
  async #post(path: string, body: string): Promise<string | undefined> {
    const page = globalThis as unknown as Page;
    const signal = page.AbortSignal.timeout(ANSWER_MS);
    for (const root of this.#roots) {
      const options = { method: 'POST', body, credentials: 'include', keepalive: true, signal };
      const answer = await page.fetch(root + path, options).catch(() => undefined);
      if (answer?.ok === true) return answer.text();
    }
    return undefined;
  }
}

/** A full store throws, and so does a broken answer. Neither may stop a log-in. */
function inTurn(work: () => Promise<void>): Promise<void> {
  latest = latest.then(work).catch(() => undefined);
  return latest;
}
