// Random calls of the stock economy, mostly possible: they name what earlier calls have made.
import type { Random } from '../../src/base/random.ts';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import type { ParcelView } from '../../src/demo/land.ts';
import type { Answer, AskedGroup } from './asked-group.ts';

export interface StockCall {
  readonly player: number;
  readonly call: string;
  readonly args: unknown;
}

/** An offer, letter, lot or lock, with the player who made it and the one whom it is for. */
interface Made {
  readonly number: number;
  readonly by: number;
  readonly to: number;
}

/** What calls make, as later calls name it. */
const MAKES: Readonly<Record<string, string>> = {
  'trade.offer': 'offer',
  'mail.send': 'letter',
  'auctions.open': 'lot',
  'locks.acquire': 'lock',
};
/** What is gone after calls, or was before. */
const ENDS: Readonly<Record<string, string>> = {
  'trade.accept': 'offer',
  'trade.withdraw': 'offer',
  'mail.take': 'letter',
  'mail.return': 'letter',
  'auctions.cancel': 'lot',
  'locks.release': 'lock',
};
const RECENT = 8;
const MINUTE_MS = 60_000;
const CELLS = 5;
/** Some can be taken for one another, and some are no names. */
const NAMES = ['Ada', 'ADA', 'Аdа', 'Ada L', 'Bob', 'B0b', 'Кот', 'Кoт', 'x', 'Zoë', 'Zoe'];

export class StockCalls {
  readonly #random: Random;
  /** Where players look up what they have. */
  readonly #group: AskedGroup;
  readonly #players: number;
  readonly #made = new Map<string, readonly Made[]>();

  constructor(random: Random, group: AskedGroup, players: number) {
    this.#random = random;
    this.#group = group;
    this.#players = players;
  }

  next(): StockCall {
    const random = this.#random;
    const [player, to] = [random.integer(1, this.#players), random.integer(1, this.#players)];
    const stake = this.#stakeOf(player);
    const forMs = random.integer(1, 20) * MINUTE_MS;
    const by = (call: string, args: unknown = null): StockCall => ({ player, call, args });
    const lock = {
      names: ['bridge', 'gate', 'tower'].filter(() => random.chance(1, 2)),
      forMs: random.integer(1, MINUTE_MS),
    };
    return this.#oneOf([
      () => by('trade.give', { to, ...stake }),
      () => by('trade.offer', { to, give: stake, want: { gold: random.integer(0, 9), items: [] } }),
      () => this.#of('offer', 'trade.accept', player),
      () => this.#of('offer', 'trade.withdraw', player),
      () => by('mail.send', { to, text: 'grüße', ...stake }),
      () => this.#of('letter', 'mail.take', player),
      () => this.#of('letter', 'mail.return', player),
      () => by('auctions.open', { items: stake.items, gold: 1 + stake.gold, forMs }),
      () => by('auctions.bid', { lot: this.#recent('lot').number, gold: random.integer(1, 90) }),
      () => by('auctions.bid', { lot: this.#recent('lot').number, gold: random.integer(1, 90) }),
      () => this.#of('lot', 'auctions.cancel', player),
      () => this.#atLand(player, to),
      () => this.#atLand(player, to),
      () => this.#atLand(player, to),
      () => by('names.claim', { name: this.#oneOf(NAMES) }),
      () => by('names.release'),
      () => by('locks.acquire', lock),
      () => by('locks.acquire', lock),
      () => this.#of('lock', 'locks.release', player),
      () => this.#of('lock', 'locks.renew', player, { forMs: 5_000 }),
    ])();
  }

  allGoldOf(player: number, to: number): object {
    return { to, gold: this.#holdingsOf(player).gold, items: [] };
  }

  answered({ player, call, args }: StockCall, answer: Answer): void {
    const made = MAKES[call];
    if (made !== undefined && answer.kind === 'done') {
      const { to = player } = args as { readonly to?: number };
      this.#made.set(made, [...(this.#made.get(made) ?? []), { number: answer.order, by: player, to }].slice(-RECENT));
    }
    const ended = ENDS[call];
    if (ended === undefined) return;
    const { [ended]: number } = args as Readonly<Record<string, number>>;
    this.#made.set(
      ended,
      (this.#made.get(ended) ?? []).filter((each) => each.number !== number),
    );
  }

  /** Mostly asked by one of the two whom it concerns. */
  #of(made: string, call: string, player: number, args: object = {}): StockCall {
    const { number, by, to } = this.#recent(made);
    return { player: this.#oneOf([by, to, player]), call, args: { [made]: number, ...args } };
  }

  /** Mostly asked by the owner, where he alone may. */
  #atLand(player: number, to: number): StockCall {
    const at = parcel(this.#random.integer(1, CELLS));
    const whose = this.#group.query(player, 'land.whose', { at });
    const { owner, gold } = whose.kind === 'done' ? (whose.value as ParcelView) : { owner: 0, gold: 0 };
    const asker = owner === 0 ? player : this.#oneOf([owner, owner, player]);
    return this.#oneOf([
      { player, call: 'land.claim', args: { at } },
      { player, call: 'land.buy', args: { at, gold: Math.max(1, gold) } },
      { player: asker, call: 'land.sell', args: { at, gold: this.#random.integer(0, 3) } },
      { player: asker, call: 'land.give', args: { at, to } },
      { player: asker, call: this.#oneOf(['land.claim', 'land.claim', 'land.leave']), args: { at } },
    ]);
  }

  #recent(made: string): Made {
    return this.#random.pick(this.#made.get(made) ?? []) ?? { number: 1, by: 1, to: 1 };
  }

  #stakeOf(player: number): { readonly gold: number; readonly items: readonly number[] } {
    const { items } = this.#holdingsOf(player);
    const given = items.filter(() => this.#random.chance(1, 4)).map(({ id }) => id);
    return { gold: this.#random.integer(0, 40), items: given };
  }

  #holdingsOf(player: number): Pick<HoldingsView, 'gold' | 'items'> {
    const mine = this.#group.query(player, 'holdings.mine');
    return mine.kind === 'done' ? (mine.value as HoldingsView) : { gold: 0, items: [] };
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#random.integer(0, items.length - 1)] as Item;
  }
}

/** A cell, as gateways find it; the first is at sea. */
export function parcel(number: number): object {
  return {
    cell: `8a${number.toString(16).padStart(10, '0')}fff`,
    isLand: number > 1,
    place: { lat: 9 - number, lon: -number },
  };
}
