// What a test player owns besides their purse: for some a piece of land, for others a lot in the auction house.
//
// `test-player.ts` has one each. So a visitor sees land with owners, and finds something to bid for. What land cost is
// read from what they own, so that a lost answer spoils no books.
// 1. Nobody keeps a parcel for a day, and takes none over from an earlier run: no tax is due that the ledger could not
//    know of.
// 2. Test players do not bid: the end of an auction has no place in the log that the ledger could sort it by.
import type { Random } from '../base/random.ts';
import type { HoldingsView, Place } from '../wire/calls/calls.ts';
import { CLAIM_GOLD, DAY_MS } from '../wire/calls/land-calls.ts';
import { retryUntilDecided } from './insist.ts';
import type { Ledger } from './ledger.ts';
import type { Player } from './player.ts';

/** One of so many has land, another one a lot. */
const ONE_OF = 8;
const LAND_MS_MAX: number = DAY_MS / 2;
/** With less they trade on. */
const LAND_GOLD_MIN: number = 2 * CLAIM_GOLD;
const LOT_MS = 120_000;
const LOT_GOLD_MAX = 30;
/** With fewer things they keep them. */
const ITEMS_MIN = 2;

interface EstateOptions {
  /** Which player of the crowd they are, from 1. */
  readonly number: number;
  readonly player: Pick<Player, 'number' | 'call'>;
  readonly ledger: Ledger;
  /** Returns true if the world has this stock feature now. */
  hasStock(name: string): boolean;
}

export class Estate {
  readonly #o: EstateOptions;
  #claimedAtMs: number | undefined;
  #lot: { readonly lot: number; readonly items: readonly number[] } | undefined;

  constructor(options: EstateOptions) {
    this.#o = options;
  }

  /** Before their holdings are read: they give up the land that they had. */
  async begin(giveUp: AbortSignal): Promise<void> {
    if (!this.#isOne(1) || !this.#o.hasStock('land')) return;
    for (const { lat, lon } of await this.#parcels(giveUp)) {
      await retryUntilDecided(() => this.#o.player.call('land.leave', { at: { lat, lon } }), giveUp);
    }
  }

  /** True when their holdings may have changed. */
  async live(mine: HoldingsView, place: Place, random: Random): Promise<boolean> {
    if (this.#isOne(1)) return this.#o.hasStock('land') && this.#claim(mine.gold, place);
    return this.#isOne(2) && this.#o.hasStock('auctions') && this.#sell(mine, random);
  }

  /** The push `auctions.ended`: a visitor may have bought their lot. */
  ended({ lot, winner, gold }: { readonly lot: number; readonly winner: number; readonly gold: number }): void {
    if (this.#lot?.lot !== lot) return;
    if (winner > 0) this.#o.ledger.sold(this.#o.player.number, { gold, items: this.#lot.items });
    this.#lot = undefined;
  }

  /** Enters what their land has cost, and takes their lot back, unless somebody has bid for it. */
  async settle(giveUp: AbortSignal): Promise<void> {
    const { player, ledger } = this.#o;
    if (this.#claimedAtMs !== undefined) {
      // A world that has removed land since can't list the one parcel that they paid for.
      const parcels = this.#o.hasStock('land') ? (await this.#parcels(giveUp)).length : 1;
      ledger.spent(player.number, parcels * CLAIM_GOLD);
    }
    if (this.#lot !== undefined && this.#o.hasStock('auctions'))
      await player.call('auctions.cancel', { lot: this.#lot.lot });
  }

  /** The place where they stood when they first could pay for it. */
  async #claim(gold: number, place: Place): Promise<boolean> {
    const nowMs = Date.now();
    if (this.#claimedAtMs !== undefined) {
      if (nowMs - this.#claimedAtMs < LAND_MS_MAX) return false;
      const giveUp = AbortSignal.timeout(LAND_MS_MAX);
      await this.settle(giveUp);
      await this.begin(giveUp);
      this.#claimedAtMs = undefined;
    }
    if (gold < LAND_GOLD_MIN) return false;
    const { kind } = await this.#o.player.call('land.claim', { at: place });
    if (kind === 'rejected' || kind === 'unavailable') return false;
    this.#claimedAtMs = nowMs;
    return true;
  }

  async #sell({ items }: HoldingsView, random: Random): Promise<boolean> {
    const free = items.filter(({ locked }) => !locked);
    const item = random.pick(free);
    if (this.#lot !== undefined || item === undefined || free.length < ITEMS_MIN) return false;
    const lot = { items: [item.id], gold: random.integer(1, LOT_GOLD_MAX), forMs: LOT_MS };
    const outcome = await this.#o.player.call('auctions.open', lot);
    if (outcome.kind === 'done') this.#lot = { lot: outcome.value.lot, items: lot.items };
    return true;
  }

  #isOne(kind: number): boolean {
    return this.#o.number % ONE_OF === kind;
  }

  async #parcels(giveUp: AbortSignal): Promise<readonly Place[]> {
    const outcome = await retryUntilDecided(() => this.#o.player.call('land.mine', null), giveUp);
    return outcome?.kind === 'done' ? outcome.value : [];
  }
}
