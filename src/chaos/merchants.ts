// The merchants of a drill: they sell at auctions, bid, write letters with goods, send items through regions, claim land.
//
// `run.ts` opens them on a cluster, beside the traders. They deal with each other alone. What they are answered stands in
// no history: in the end their gold, their items and their land must be what they began with.
import type { Outcome } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import { retryUntilDecided } from '../crowd/insist.ts';
import type { Player } from '../crowd/player.ts';
import type { HoldingsView, Place } from '../wire/calls/calls.ts';
import type { WorldView } from '../wire/status/world-view.ts';
import { CLAIM_GOLD } from '../wire/calls/land-calls.ts';
import { itemsOwnedOnce } from '../verify/invariants.ts';
import { check, type Check } from './check.ts';
import type { Party, Playing } from './party.ts';
import { patience } from './patience.ts';

const PAUSE_MS = [1, 40] as const;
const HOLD_MS_MAX = 30_000;
const BID_MAX = 60;
const GIFT_MAX = 20;
/** As short as may be, so that lots end while the drill lasts. */
const LOT_MS = 60_000;
/** Iowa: one drill after the other in the same world runs for other rows of its fields. */
const RUSH_AT: Place = { lat: 410_000_000, lon: -935_000_000 };
const ROWS = 400;
/** Of latitude and longitude between two parcels that are raced for. */
const FIELD = 100_000;
const FIELDS = 40;

/** What a merchant has in the end. */
interface Estate {
  readonly player: number;
  readonly holdings: HoldingsView;
  readonly parcels: readonly string[];
}

/** Who they are, for a `Party`. */
export const MERCHANTS = { count: 6, firstNumber: 30_001, deadlineMs: 15_000 } as const;

/** A world has merchants only if it has one of these stock features. */
export const MARKETS: readonly string[] = ['auctions', 'mail', 'freight', 'land'];

export interface MerchantsOptions<Players extends Playing> {
  readonly party: Players;
  readonly regions: readonly string[];
  readonly seed: number;
  /** Merchants use only the stock features that the world has. */
  readonly hasStock: (name: string) => boolean;
}

export class Merchants<Players extends Playing = Party> {
  readonly party: Players;
  readonly #regions: readonly string[];
  readonly #rushAt: Place;
  readonly #hasStock: (name: string) => boolean;
  /** Parcels that a player was told are theirs. */
  readonly #claimed: { readonly player: number; readonly cell: string }[] = [];
  #opening: readonly HoldingsView[] = [];
  #longestHoldMs = 0;
  #hasShards = false;
  /** Since when every group has had a leader whenever somebody looked. */
  #ledSinceMs = 0;

  constructor({ party, regions, seed, hasStock }: MerchantsOptions<Players>) {
    this.party = party;
    this.#regions = regions;
    this.#hasStock = hasStock;
    this.#rushAt = { ...RUSH_AT, lon: RUSH_AT.lon + FIELD * (seed % ROWS) };
  }

  /** Lets everybody in and begins; false when not all could be let in. */
  async begin(): Promise<boolean> {
    const opened = await this.party.letIn();
    if (opened === undefined) return false;
    // Players of an earlier drill have land and letters of then, of which nothing is known.
    if (opened.some(({ kind }) => kind !== 'done')) return true;
    // The operator may have given them goods since they opened their holdings.
    const giveUp = patience();
    const read = await Promise.all(
      this.party.players.map((player) => retryUntilDecided(() => player.call('holdings.mine', null), giveUp)),
    );
    const opening = read.flatMap((outcome) => (outcome?.kind === 'done' ? [outcome.value] : []));
    if (opening.length < read.length) return false;
    this.#opening = opening;
    this.party.begin((player, random) => this.#act(player, random), PAUSE_MS);
    return true;
  }

  /** Somebody has looked at the world, while faults last or afterwards. A group without a leader may hold what it has. */
  looked({ holdings, groups, upMs }: WorldView): void {
    if (groups.some(({ leader }) => leader === undefined)) this.#ledSinceMs = upMs;
    this.#hasShards ||= holdings?.between !== undefined;
    const heldMs = Math.min(holdings?.between?.oldestMs ?? 0, upMs - this.#ledSinceMs);
    this.#longestHoldMs = Math.max(this.#longestHoldMs, heldMs);
  }

  /** When all is quiet. */
  async judge(giveUp: AbortSignal): Promise<readonly Check[]> {
    const holds = check('nothing was held between shards for longer than 30 s while all were led', this.#holdFaults());
    // Without merchants, only the traders send goods between shards.
    if (this.#opening.length === 0) return this.party.players.length === 0 && this.#hasShards ? [holds] : [];
    const hasLand = this.#hasStock('land');
    const found = await Promise.all(this.party.players.map((player) => estateOf(player, hasLand, giveUp)));
    const estates = found.filter((estate) => estate !== undefined);
    if (estates.length < found.length) {
      return [{ name: 'merchants have what they earned', result: 'unknown', sentences: ['some could not be asked'] }];
    }
    const gold = hasLand ? 'the gold of merchants went into land, or is there' : 'the gold of merchants is conserved';
    const ifAny = (features: readonly string[], made: Check): readonly Check[] =>
      features.some(this.#hasStock) ? [made] : [];
    return [
      ...ifAny(['auctions', 'mail', 'land'], check(gold, this.#goldFaults(estates))),
      ...ifAny(
        ['auctions', 'mail', 'freight'],
        check('each item of merchants is with exactly one of them', this.#itemFaults(estates)),
      ),
      ...ifAny(['land'], check('no parcel was claimed by two', this.#landFaults(estates))),
      holds,
    ];
  }

  #goldFaults(estates: readonly Estate[]): readonly string[] {
    const sum = (all: readonly HoldingsView[]): number =>
      all.reduce((gold, one) => gold + one.gold + one.goldLocked, 0);
    const land = estates.reduce((gold, { parcels }) => gold + parcels.length * CLAIM_GOLD, 0);
    const [before, after] = [sum(this.#opening), sum(estates.map(({ holdings }) => holdings))];
    return before === after + land ? [] : [`${before} before; ${after} after, and ${land} in land`];
  }

  #itemFaults(estates: readonly Estate[]): readonly string[] {
    const items = this.#opening.flatMap((one) => one.items.map(({ id }) => String(id)));
    return itemsOwnedOnce(
      estates.map(({ player, holdings }) => [String(player), holdings.items.map(({ id }) => String(id))]),
      items,
    );
  }

  #holdFaults(): readonly string[] {
    return this.#longestHoldMs <= HOLD_MS_MAX ? [] : [`for ${this.#longestHoldMs} ms`];
  }

  #landFaults(estates: readonly Estate[]): readonly string[] {
    const owners = new Map<string, number>();
    const faults: string[] = [];
    for (const { player, parcels } of estates) {
      for (const cell of parcels) {
        const other = owners.get(cell);
        if (other !== undefined) faults.push(`${cell} is of players ${other} and ${player}`);
        owners.set(cell, player);
      }
    }
    const lost = this.#claimed.filter(({ player, cell }) => owners.get(cell) !== player);
    return [
      ...faults,
      ...lost.map(({ player, cell }) => `player ${player} was told that ${cell} is theirs, and it is not`),
    ];
  }

  async #act(player: Player, random: Random): Promise<unknown> {
    const draw = random.integer(1, 100);
    if (draw <= 40) return this.#hasStock('auctions') && this.#auction(player, random, draw <= 15);
    if (draw <= 70) return this.#hasStock('mail') && this.#mail(player, random, draw <= 55);
    if (draw > 90) return this.#hasStock('land') && this.#claim(player, random);
    if (!this.#hasStock('freight')) return;
    if (draw > 80) return this.#hasStock('stash') && this.#fetchBack(player, random);
    const item = await someItem(player, random);
    return item && player.call('freight.store', { item, region: random.pick(this.#regions) ?? '' });
  }

  /** Opens a lot, or bids for one. */
  async #auction(player: Player, random: Random, isSeller: boolean): Promise<unknown> {
    if (isSeller) {
      const item = await someItem(player, random);
      return item && player.call('auctions.open', { items: [item], gold: 1, forMs: LOT_MS });
    }
    const lots = valueOf(await player.call('auctions.search', { kind: null, after: 0 }));
    // A bid on another player's lot would change the merchants' sums.
    const lot = random.pick(lots.filter(({ seller }) => this.party.numbers.includes(seller)));
    return lot && player.call('auctions.bid', { lot: lot.lot, gold: lot.gold + random.integer(1, BID_MAX) });
  }

  /** Sends a letter with goods, or takes or returns one. */
  async #mail(player: Player, random: Random, isSender: boolean): Promise<unknown> {
    if (isSender) {
      const item = random.chance(1, 3) ? await someItem(player, random) : undefined;
      const to = random.pick(this.party.numbers.filter((number) => number !== player.number)) ?? 0;
      const items = item === undefined ? [] : [item];
      return player.call('mail.send', { to, text: 'as agreed', gold: random.integer(0, GIFT_MAX), items });
    }
    const letters = valueOf(await player.call('mail.mine', null)).filter(({ to }) => to === player.number);
    const letter = random.pick(letters)?.letter;
    return letter && player.call(random.chance(1, 5) ? 'mail.return' : 'mail.take', { letter });
  }

  /** Out of the region in which an item lies: home, into another region, or to somebody else. */
  async #fetchBack(player: Player, random: Random): Promise<unknown> {
    const found = random.pick(valueOf(await player.call('freight.mine', null)));
    if (found === undefined) return;
    const region = random.chance(1, 2) ? null : (random.pick(this.#regions) ?? null);
    const to = random.chance(1, 3) ? (random.pick(this.party.numbers) ?? null) : null;
    return player.call('stash.send', { item: found.item, region, to }, { region: found.region });
  }

  /** All run for the same few parcels. */
  async #claim(player: Player, random: Random): Promise<void> {
    const { lat, lon } = this.#rushAt;
    const outcome = await player.call('land.claim', { at: { lat: lat + FIELD * random.integer(0, FIELDS), lon } });
    if (outcome.kind === 'done') this.#claimed.push({ player: player.number, cell: outcome.value.cell });
  }
}

async function someItem(player: Player, random: Random): Promise<number | undefined> {
  const mine = await player.call('holdings.mine', null);
  return mine.kind === 'done' ? random.pick(mine.value.items.filter(({ locked }) => !locked))?.id : undefined;
}

/** Of a list that could not be read, nothing. */
function valueOf<Each>(outcome: Outcome<readonly Each[]>): readonly Each[] {
  return outcome.kind === 'done' ? outcome.value : [];
}

async function estateOf(player: Player, hasLand: boolean, giveUp: AbortSignal): Promise<Estate | undefined> {
  const holdings = await retryUntilDecided(() => player.call('holdings.mine', null), giveUp);
  if (holdings?.kind !== 'done') return undefined;
  if (!hasLand) return { player: player.number, holdings: holdings.value, parcels: [] };
  const parcels = await retryUntilDecided(() => player.call('land.mine', null), giveUp);
  if (parcels?.kind !== 'done') return undefined;
  return { player: player.number, holdings: holdings.value, parcels: parcels.value.map(({ cell }) => cell) };
}
