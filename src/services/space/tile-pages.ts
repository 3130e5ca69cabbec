// Answers `position.tiles` on a gateway. It fetches each page from the primary once, and keeps it.
//
// `spaces.ts` has one. It asks only for tiles that a primary has named, so invented hashes cost the primary nothing.
import { toBase64Url } from '../../base/base64url.ts';
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { PAGE_TILES } from '../../wire/space/map-calls.ts';
import type { SpaceMessage } from '../../wire/space/space.ts';

/** The gateway forgets the oldest beyond these. A page takes at most 44 KB. */
const HASHES_MAX = 4_096;
const PAGES_MAX = 256;
/** After so long without an answer of the primary, the call is `unavailable`. */
const WAIT_MS = 1_000;

type Page = Outcome<{ readonly tiles: string; readonly next: number | null }>;

export class TilePages {
  readonly #clock: Clock;
  readonly #toPrimary: (message: SpaceMessage) => void;
  /** Maps a hash to its number of tiles. */
  readonly #named = new Map<string, number>();
  readonly #pages = new Map<string, Page>();
  /** Each connection has a limit of open calls, which limits these lists. */
  readonly #waiting = new Map<string, { readonly answers: ((page: Page) => void)[]; cancel(): void }>();

  constructor(clock: Clock, toPrimary: (message: SpaceMessage) => void) {
    this.#clock = clock;
    this.#toPrimary = toPrimary;
  }

  /** A player of this gateway has been told of these tiles. */
  named(hash: string, count: number): void {
    keep(this.#named, hash, count, HASHES_MAX);
  }

  ask({ hash, from }: { readonly hash: string; readonly from: number }, answer: (page: Page) => void): void {
    const count = this.#named.get(hash);
    if (count === undefined) return answer(rejected('no-such-map'));
    if (from % PAGE_TILES !== 0 || from >= count)
      return answer(rejected('bad-arguments', 'from must be 0, or the next of the page before'));
    const key = `${hash} ${from}`;
    const page = this.#pages.get(key);
    if (page !== undefined) return answer(page);
    const waiting = this.#waiting.get(key);
    if (waiting !== undefined) return void waiting.answers.push(answer);
    const giveUp = (): void => this.#settle(key, { kind: 'unavailable', retryAfterMs: 0 });
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + WAIT_MS, giveUp);
    this.#waiting.set(key, { answers: [answer], cancel });
    this.#toPrimary({ kind: 'want-tiles', hash, from });
  }

  received({ hash, from, count, packed }: Extract<SpaceMessage, { kind: 'tiles' }>): void {
    const key = `${hash} ${from}`;
    if (count === 0) {
      this.#named.delete(hash);
      return this.#settle(key, rejected('no-such-map'));
    }
    const page = done({ tiles: toBase64Url(packed), next: from + PAGE_TILES < count ? from + PAGE_TILES : null });
    keep(this.#pages, key, page, PAGES_MAX);
    this.#settle(key, page);
  }

  stop(): void {
    for (const { cancel } of this.#waiting.values()) cancel();
  }

  #settle(key: string, page: Page): void {
    const waiting = this.#waiting.get(key);
    this.#waiting.delete(key);
    waiting?.cancel();
    for (const answer of waiting?.answers ?? []) answer(page);
  }
}

function keep<Value>(kept: Map<string, Value>, key: string, value: Value, sizeMax: number): void {
  kept.delete(key);
  kept.set(key, value);
  const [oldest] = kept.keys();
  if (kept.size > sizeMax && oldest !== undefined) kept.delete(oldest);
}
