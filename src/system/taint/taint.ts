// Follows gold and items that an exploit has made through every later trade, line by line of the audit log.
//
// `goods-taint.ts` hands it all lines in the order of their time; `verdicts.ts` says what its findings mean. Pure.
// 1. Players spend their own gold first. So a player's tainted gold never exceeds their balance.
// 2. A gift carries the taint on.
// 3. A player who sells something at a usual price keeps clean gold, and the thing that they sold is tainted. The surplus
//    above a much higher price counts as a gift. Any smaller surplus is doubtful: it is taken from helpers alone.
// 4. A tainted thing that is sold is clean again, and its price is tainted.
// 5. The treasury of a guild is a player like any other, whose number is that of the guild below 0.
// 6. Stacks reach it only as gold, or as parcels (`parcels.ts`). A swap with a parcel is a sale, and no gift.
// 7. A row's bag is a player too, but it gives in the order of `own-deposits.ts`.
import type { AuditLine, Move } from '../../wire/staff/audit-log.ts';
import { type SeenMove, unitsOf, UsualPrices } from './usual-prices.ts';
import { OwnDeposits } from './own-deposits.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';

/** Stands for gold where a kind is expected. No kind has an empty name. */
export const GOLD = '';
/** Up to so many times the usual price is a price, however good. */
const FAIR_TIMES = 3;
/** Of those who gave a player tainted gold or things. */
const GIVERS_MAX = 5;
/** `holdings` books the gold of guilds under these calls. */
const [DEPOSIT, WITHDRAW] = ['guilds.deposit', 'guilds.withdraw'];

/** Which lines of the audit log made too much. */
export interface Cause {
  readonly fromMs: number;
  readonly toMs: number;
  /** As the audit log names it: `quests.claim`. Any, if left out. */
  readonly call?: string | undefined;
  /** A kind of which all new items are wrong. */
  readonly item?: string | undefined;
  /** Single entries of logs, as `economy/5120`. */
  readonly entries?: ReadonlySet<string> | undefined;
  /** `item` is a kind of stack, and `rightful` counts that kind. Only the description of a cause needs this. */
  readonly isOfStack?: boolean | undefined;
  /** The gold that a player should have got each time. */
  readonly rightful: number;
  /** A player could use it once, and no more. */
  readonly isOnceRight?: boolean | undefined;
}

export interface LoggedMoves extends Pick<AuditLine, 'order' | 'atMs' | 'call' | 'moves'> {
  readonly log: string;
  /** Players who are in another guild from then on; guild 0 for none. */
  readonly members?: readonly { readonly player: number; readonly guild: number }[] | undefined;
}
/** Returns how much of a stack is too much, if a player got `count` of it and `gold` from the cause. Paid gold is below 0. */
export type StackExcess = (cause: Cause, count: number, gold: number) => number;
type ItemMove = Extract<SeenMove, { readonly item: number }>;
type GoldMove = Extract<Move, { readonly gold: number }>;

/** An item that came from the exploit, or was bought with its gold. */
export interface TaintedItem {
  readonly owner: number;
  readonly kind: string;
  /** The tainted gold that it stands for. */
  readonly gold: number;
  /** Of an item that the exploit itself has made: what its owner paid for it. */
  readonly paid?: number | undefined;
  /** Of a parcel: how much of it is tainted. All of it, if left out. */
  readonly count?: number;
}

/** What is known of a player who used the exploit, or got something from it. */
export interface Trail {
  /** How often they used it, and what that made. */
  uses: number;
  made: number;
  /** The items that those uses made, and their share of `made`. It's absent if they made none. */
  items?: { readonly count: number; readonly worth: number };
  /** Tainted gold, and the worth of tainted things, that they were given. */
  given: number;
  gifts: number;
  /** Tainted gold above the usual price of what they sold. */
  surplus: number;
  sales: number;
  /** From whom it came, the first ones. */
  readonly givers: Set<number>;
  hasMoreGivers?: boolean;
  /** Sales of things that had no usual price yet. `surplus` has all that was paid. */
  readonly unpriced: { readonly kind: string; readonly gold: number; readonly units?: number }[];
}

interface Account {
  gold: number;
  tainted: number;
  /** Surplus of sales for tainted gold. */
  doubtful: number;
}

export class Taint {
  readonly #cause: Cause;
  readonly #parts: readonly Cause[];
  readonly #stackExcess: StackExcess | undefined;
  /** Before it began, and since: an exploit drives prices up. */
  readonly #prices: readonly [UsualPrices, UsualPrices] = [new UsualPrices(), new UsualPrices()];
  readonly #accounts = new Map<number, Account>();
  readonly items: Map<number, TaintedItem> = new Map();
  readonly trails: Map<number, Trail> = new Map();
  readonly #deposits = new OwnDeposits();
  readonly #guilds = new Map<number, number>();
  /** Tainted gold that players spent on something that is gone. */
  lost = 0;
  /** Gold that was spent and that the audit log had never shown: its beginning is missing. */
  unknownGold = 0;

  /**
   * Follows only these parts of the cause. A line counts once, for the first part that has it. With `stackExcess`, its
   * gold stands for a kind of stack.
   */
  constructor(cause: Cause, parts: readonly Cause[] = [cause], stackExcess?: StackExcess) {
    this.#stackExcess = stackExcess;
    this.#cause = cause;
    this.#parts = parts;
  }

  /** What a player had before the first line. */
  open(player: number, gold: number): void {
    this.#account(player).gold += gold;
  }

  /** A player's gold now, and what of it is tainted or doubtful. */
  of(player: number): Readonly<Account> {
    return this.#accounts.get(player) ?? { gold: 0, tainted: 0, doubtful: 0 };
  }

  /** What something usually costs; `undefined` while nobody knows. */
  priceOf(kind: string): number | undefined {
    const [before, since] = this.#prices;
    return before.of(kind) ?? since.of(kind);
  }

  take(line: LoggedMoves): void {
    const { atMs, call, members = [] } = line;
    for (const { player, guild } of members) this.#guilds.set(player, guild);
    const isOfGuild = (call === DEPOSIT || call === WITHDRAW) && this.#stackExcess === undefined;
    const moves = isOfGuild ? line.moves.map((move) => this.#byTreasury(move)) : line.moves;
    if (moves.length > 1) this.#prices[atMs < this.#cause.fromMs ? 0 : 1].note(moves);
    const cause = this.#causeOf(line);
    if (cause === undefined && !this.#concerns(moves)) return this.#count(moves);
    const [pays, things] = [moves.filter(isGold), moves.filter(isItem)];
    const had = new Map<number, TaintedItem>();
    for (const { item } of things) {
      const found = this.items.get(item);
      if (found === undefined) continue;
      had.set(item, found);
      this.items.delete(item);
    }
    const gifts = new Map<number, number>();
    for (const move of pays) this.#pay(move, things, gifts);
    for (const [item, thing] of had) this.#pass(item, thing, { pays, things, gifts });
    if (cause !== undefined) this.#use(cause, pays, things);
  }

  /** The audit log has gold of guilds as nobody's. */
  #byTreasury(move: Move): Move {
    const treasury = -(this.#guilds.get(move.from + move.to) ?? 0);
    return { ...move, from: move.from === 0 ? treasury : move.from, to: move.to === 0 ? treasury : move.to };
  }

  /** Whether something tainted may change hands. */
  #concerns(moves: readonly Move[]): boolean {
    if (this.trails.size === 0) return false;
    for (const move of moves) {
      if (
        'gold' in move ? (this.#accounts.get(move.from)?.tainted ?? 0) > 0 : 'item' in move && this.items.has(move.item)
      )
        return true;
    }
    return false;
  }

  /** Most lines only change balances. */
  #count(moves: readonly Move[]): void {
    for (const move of moves) {
      if (!('gold' in move) || move.from === move.to) continue;
      if (move.from !== 0) this.#spend(move.from, move.to, move.gold);
      if (move.to !== 0) this.#account(move.to).gold += move.gold;
    }
  }

  #causeOf({ log, order, atMs, call }: LoggedMoves): Cause | undefined {
    for (const part of this.#parts) {
      const { fromMs, toMs, call: named, entries } = part;
      if (atMs < fromMs || atMs > toMs || (named !== undefined && named !== call)) continue;
      if (entries === undefined || entries.has(`${log}/${order}`)) return part;
    }
    return undefined;
  }

  /** Returns the tainted gold that has to go, since the player's own doesn't suffice. */
  #spend(player: number, to: number, gold: number): number {
    const account = this.#account(player);
    if (gold > account.gold) {
      this.unknownGold += gold - account.gold;
      account.gold = gold;
    }
    const moved = this.#deposits.follow({ from: player, to, kind: GOLD, count: gold }, account.gold, account.tainted);
    account.gold -= gold;
    account.tainted -= moved;
    account.doubtful = Math.min(account.doubtful, account.gold - account.tainted);
    return moved;
  }

  #pay({ from, to, gold }: GoldMove, things: readonly ItemMove[], gifts: Map<number, number>): void {
    if (to !== 0) this.#account(to).gold += gold;
    if (from === 0) return;
    const moved = this.#spend(from, to, gold);
    if (moved === 0) return;
    const bought = things.filter((thing) => thing.from === to && thing.to === from);
    const gift = to === 0 ? 0 : this.#surplusOf({ from, to, gold, moved }, bought);
    if (gift > 0) gifts.set(to, (gifts.get(to) ?? 0) + gift);
    if (bought.length === 0) this.lost += moved - gift;
    for (const [place, thing] of bought.entries()) {
      // A parcel can be divided, so only the share that tainted gold paid for is tainted.
      const share = 'units' in thing ? { count: Math.ceil((thing.units * (moved - gift)) / (gold - gift || 1)) } : {};
      const worth = partOf(moved - gift, place, bought.length);
      this.items.set(thing.item, { owner: from, kind: thing.kind, gold: worth, ...share });
    }
  }

  /** Of what was paid with tainted gold: so much is a gift. */
  #surplusOf(
    {
      from,
      to,
      gold,
      moved,
    }: { readonly from: number; readonly to: number; readonly gold: number; readonly moved: number },
    bought: readonly ItemMove[],
  ): number {
    const account = this.#account(to);
    const usual = bought.map((thing) => this.#worthOf(thing));
    // Nobody knows what a rare thing is worth: a person has to judge.
    const worth = usual.reduce<number>((sum, price) => sum + (price ?? 0), 0);
    const surplus = Math.min(moved, Math.max(0, gold - worth));
    const isFair = bought.length > 0 && (gold <= FAIR_TIMES * worth || usual.includes(undefined));
    if (surplus > 0) {
      const trail = this.#trail(to, from);
      if (bought.length === 0) [trail.given, trail.gifts] = [trail.given + surplus, trail.gifts + 1];
      else {
        [trail.surplus, trail.sales] = [trail.surplus + surplus, trail.sales + 1];
        for (const [place, thing] of bought.entries()) {
          if (usual[place] !== undefined) continue;
          const size = 'units' in thing ? { units: thing.units } : {};
          trail.unpriced.push({ kind: thing.kind, gold: partOf(surplus, place, bought.length), ...size });
        }
      }
    }
    if (isFair) account.doubtful += surplus;
    else account.tainted += surplus;
    return isFair ? 0 : surplus;
  }

  #worthOf(thing: ItemMove): number | undefined {
    const price = this.priceOf(thing.kind);
    return price === undefined ? undefined : Math.ceil(price * unitsOf(thing));
  }

  /** A tainted thing has a new owner, or is gone. */
  #pass(
    item: number,
    thing: TaintedItem,
    {
      pays,
      things,
      gifts,
    }: {
      readonly pays: readonly GoldMove[];
      readonly things: readonly ItemMove[];
      readonly gifts: ReadonlyMap<number, number>;
    },
  ): void {
    const { from = 0, to = 0 } = things.findLast((move) => move.item === item) ?? {};
    if (to === from) return void this.items.set(item, thing);
    if (to === 0) {
      const made = things.find((each) => each.from === 0 && each.to === from && !this.items.has(each.item));
      if (made === undefined) this.lost += thing.gold;
      else this.items.set(made.item, { owner: from, kind: made.kind, gold: thing.gold });
      return;
    }
    const whole = sumOf(pays, to, from);
    if (whole === 0) {
      const back = things.filter((each) => each.from === to && each.to === from);
      if (back.some((each) => item < 0 || each.item < 0)) return this.#swap(thing, back);
      const trail = this.#trail(to, from);
      [trail.given, trail.gifts] = [trail.given + thing.gold, trail.gifts + 1];
      this.items.set(item, { ...thing, owner: to, ...(thing.paid === undefined ? {} : { paid: 0 }) });
      return;
    }
    const sold = things.reduce((sum, each) => (each.from === from && each.to === to ? sum + unitsOf(each) : sum), 0);
    const price = thing.count === undefined ? whole : Math.floor((whole * thing.count) / sold);
    // What the exploit has made itself should not have been there to be sold.
    const tainted = thing.paid === undefined ? Math.min(thing.gold, price) : Math.max(0, price - thing.paid);
    const account = this.#account(from);
    account.tainted = Math.min(account.gold, account.tainted + Math.max(0, tainted - (gifts.get(from) ?? 0)));
  }

  /** A tainted thing was swapped. It's clean again, and the goods that its owner got for it are tainted. */
  #swap({ owner, gold, paid }: TaintedItem, back: readonly ItemMove[]): void {
    for (const [place, { item, kind }] of back.entries()) {
      const worth = partOf(gold, place, back.length) + (this.items.get(item)?.gold ?? 0);
      this.items.set(item, { owner, kind, gold: worth, ...(paid === undefined ? {} : { paid: 0 }) });
    }
  }

  /** What each player got by the cause, beyond what they should have. */
  #use(cause: Cause, pays: readonly GoldMove[], things: readonly ItemMove[]): void {
    const { rightful, item: kind, isOnceRight = false } = cause;
    for (const player of new Set(
      [...pays, ...things].flatMap(({ from, to }) => (from === 0 && to !== 0 ? [to] : [])),
    )) {
      const got = sumOf(pays, 0, player);
      const paid = sumOf(pays, player, 0);
      const made = things.filter(
        (thing) =>
          thing.from === 0 && thing.to === player && thing.item > 0 && (kind === undefined || thing.kind === kind),
      );
      // Where it gives gold and things, only the gold is in question, unless somebody names the things.
      const isOfItems = this.#stackExcess === undefined && (kind !== undefined || got <= paid);
      const excess =
        this.#stackExcess?.(cause, got - paid, goldParcels(things, 0, player) - goldParcels(things, player, 0)) ??
        (isOfItems ? this.#excessOf(cause, made, paid - got) : got - paid - rightful);
      if (excess <= 0) continue;
      const trail = this.#trail(player);
      trail.uses += 1;
      if (isOnceRight && trail.uses === 1) continue;
      trail.made += excess;
      if (isOfItems)
        trail.items = { count: (trail.items?.count ?? 0) + made.length, worth: (trail.items?.worth ?? 0) + excess };
      if (!isOfItems) this.#account(player).tainted += excess;
      else
        for (const [place, each] of made.entries()) {
          const own = partOf(Math.max(0, paid - got), place, made.length);
          this.items.set(each.item, {
            owner: player,
            kind: each.kind,
            gold: partOf(excess, place, made.length),
            paid: own,
          });
        }
    }
  }

  /** Of things that were made: their usual price without what was paid for them. */
  #excessOf(cause: Cause, made: readonly ItemMove[], paid: number): number {
    if (made.length === 0) return 0;
    const worth = made.reduce((sum, { kind }) => sum + (this.priceOf(kind) ?? 0), 0);
    const isUnknown = made.some(({ kind }) => this.priceOf(kind) === undefined);
    return isUnknown || cause.item !== undefined ? Math.max(1, worth - Math.max(0, paid)) : worth - paid;
  }

  #account(player: number): Account {
    const found = this.#accounts.get(player);
    if (found !== undefined) return found;
    const account = { gold: 0, tainted: 0, doubtful: 0 };
    this.#accounts.set(player, account);
    return account;
  }

  #trail(player: number, giver?: number): Trail {
    const trail = this.trails.get(player) ?? {
      uses: 0,
      made: 0,
      given: 0,
      gifts: 0,
      surplus: 0,
      sales: 0,
      givers: new Set(),
      unpriced: [],
    };
    this.trails.set(player, trail);
    if (giver === undefined) return trail;
    // The evidence names the players who have filled a bag.
    const bag = isBagNumber(giver) ? this.trails.get(giver) : undefined;
    for (const each of bag?.givers ?? [giver]) {
      if (trail.givers.size < GIVERS_MAX) trail.givers.add(each);
      if (!trail.givers.has(each) || bag?.hasMoreGivers === true) trail.hasMoreGivers = true;
    }
    return trail;
  }
}

function isGold(move: Move): move is GoldMove {
  return 'gold' in move && move.from !== move.to;
}

function isItem(move: SeenMove): move is ItemMove {
  return 'item' in move;
}

function sumOf(pays: readonly GoldMove[], from: number, to: number): number {
  return pays.reduce((sum, pay) => (pay.from === from && pay.to === to ? sum + pay.gold : sum), 0);
}

/** Returns the real gold that moved, as the `Taint` of a stack sees it. */
function goldParcels(things: readonly ItemMove[], from: number, to: number): number {
  const meant = things.filter((each) => each.item < 0 && each.kind === GOLD && each.from === from && each.to === to);
  return meant.reduce((sum, each) => sum + unitsOf(each), 0);
}

/** Whole gold for each of `count`; the first ones have one more where it doesn't come out even. */
export function partOf(gold: number, place: number, count: number): number {
  return Math.floor(gold / count) + (place < gold % count ? 1 : 0);
}
