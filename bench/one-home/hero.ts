// A hero with a real connection, who makes the economy's calls of a quest bot and keeps books of them.
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '../../src/base/random.ts';
import { connect, type Pending, type Player } from '../../src/client/index.ts';
import { prove, untilDone } from '../proof.ts';
import { FIRST_GOODS } from './first-goods.ts';
import type world from './world.ts';
import { REALM } from './realm.ts';

/** The heroes of `quest-shards` make these calls in an hour, counted from their 6th to their 15th minute. */
const OWN_CALLS = { slay: 210, pick: 224, sellStack: 27, equip: 21, drink: 20, sell: 16, buy: 13 };
/** They also bid this often in their first three minutes. Here each lot gets one bid, which buys it. */
const SALES = 15;
/** A hero scores once a minute. */
export const CALLS_PER_HOUR = { ...OWN_CALLS, open: SALES, bid: SALES, score: 60 };
export type Action = keyof typeof CALLS_PER_HOUR;

/** Quest's wolves and bandits drop these kinds, with these chances in percent. */
const DROPS = weighted({ gold: 90, pelt: 60, flask: 25, axe: 15, mail: 12, sword: 10, amulet: 3 });
const XP = 23;
/** Heroes stand 28 m apart, so nobody sees another. */
const [SPACING, HEROES_PER_ROW] = [28, 142];
/** One of so many heroes has the auction and the ladder open. The home runs each list once for a whole gateway. */
const HEROES_PER_WATCHER = 50;
const WATCH_MS_MAX = 60_000;
const BUYOUT = 5;

type Me = Player<typeof world>;
type ValueOf<Query> = Query extends () => Pending<infer Value, string> ? Value : never;
/** Amounts by the kind of item. Gold and experience count as kinds. */
type Amounts = Readonly<Record<string, number>>;

/** Lists each key as often as its weight says, for `Random.pick`. */
export function weighted<Key extends string>(weights: Record<Key, number>): readonly Key[] {
  return (Object.keys(weights) as Key[]).flatMap((key) => Array<Key>(weights[key]).fill(key));
}

export class Hero {
  /** The open lots of all heroes, the oldest first. */
  static readonly #lots: { readonly seller: Hero; readonly lot: number; readonly kind: string }[] = [];
  readonly #me: Me;
  readonly #random: Random;
  readonly #expected = new Map<string, number>([['gold', FIRST_GOODS.gold]]);
  #goods: ValueOf<Me['holdings']['mine']> | undefined;
  #wares: ValueOf<Me['shop']['catalogue']> = [];
  #equipped: number | undefined;

  /** Resolves once the hero stands in the region, and their live queries have answered. */
  static async enter(url: string, number: number, random: Random): Promise<Hero> {
    const me = await connect<typeof world>(url).enter({ remember: false, realm: REALM, inLine: () => {} });
    // `enter` leaves the holdings closed if the economy is too busy.
    await untilDone<unknown>('holdings.open', async () => {
      const held = await me.holdings.mine();
      return held.kind === 'rejected' ? me.holdings.open() : held;
    });
    const place = { y: SPACING * (1 + Math.floor(number / HEROES_PER_ROW)), x: SPACING * (number % HEROES_PER_ROW) };
    await untilDone('position.enter', async () => me.position.enter());
    await untilDone('field.stand', async () => me.field.stand(place));
    const hero = new Hero(me, random);
    await watched('holdings.mine', (shown, refused) =>
      me.holdings.mine.watch((goods) => shown((hero.#goods = goods)), refused),
    );
    await watched('shop.catalogue', (shown, refused) =>
      me.shop.catalogue.watch((wares) => shown((hero.#wares = wares)), refused),
    );
    if (number % HEROES_PER_WATCHER === 0) {
      await watched('market.lots', (shown, refused) => me.market.lots.watch(shown, refused));
      await watched('seasons.top', (shown, refused) => me.seasons.top.watch({}, shown, refused));
    }
    return hero;
  }

  private constructor(me: Me, random: Random) {
    [this.#me, this.#random] = [me, random];
    for (const kind of FIRST_GOODS.items) this.#book({ [kind]: 1 });
  }

  /** Resolves with the kind of the outcome. Returns `undefined` if the hero lacks the goods or the room. */
  act(action: Action): Promise<string> | undefined {
    const [{ field, heroes }, random, goods] = [this.#me, this.#random, this.#goods];
    if (goods === undefined) return undefined;
    const hasRoom = goods.bag.used < goods.bag.size;
    const spare = random.pick(goods.items.filter(({ slot, locked }) => !slot && !locked));
    const ware = (kind: string) => this.#wares.find((each) => each.kind === kind);
    const sale = (kind: string, count: number) => ({ [kind]: -count, gold: count * (ware(kind)?.sellsFor ?? 0) });
    switch (action) {
      case 'slay':
        return this.#booked(field.slay({ xp: XP }), { xp: XP });
      case 'pick': {
        const kind = random.pick(DROPS) as string;
        const count = kind === 'gold' ? random.integer(9, 18) : 1;
        const props = ware(kind)?.slot ? { bonus: random.integer(0, 3), crit: random.integer(0, 10) } : null;
        return hasRoom ? this.#booked(field.pick({ kind, count, props }), { [kind]: count }) : undefined;
      }
      case 'score':
        return this.#booked(field.score({ points: XP }), {});
      case 'open':
        return spare && this.#open(spare);
      case 'bid':
        return hasRoom ? this.#bid() : undefined;
      case 'drink':
        return this.#has('flask') > 0 ? this.#booked(field.drink({}), { flask: -1 }) : undefined;
      case 'buy': {
        const gold = 2 * (ware('flask')?.price ?? 0);
        if (!hasRoom || this.#has('gold') < gold) return undefined;
        return this.#booked(field.buy({ kind: 'flask', count: 2 }), { flask: 2, gold: -gold });
      }
      case 'sellStack': {
        const count = Math.min(this.#has('pelt'), 20);
        return count > 0 ? this.#booked(field.sellStack({ kind: 'pelt', count }), sale('pelt', count)) : undefined;
      }
      case 'sell':
        return spare && this.#booked(field.sell({ item: spare.id }), sale(spare.kind, 1));
      case 'equip':
        if (spare === undefined) return undefined;
        this.#equipped = spare.id;
        return this.#booked(heroes.equip({ item: spare.id }), {});
    }
  }

  /** Says whether the watched bag and the region's mirror of the experience show all calls that were done. */
  async isRight(): Promise<boolean> {
    const xp = await untilDone('field.xp', async () => this.#me.field.xp());
    const { gold = 0, items = [], stacks = [] } = this.#goods ?? {};
    const found = new Map([...this.#expected.keys()].map((kind) => [kind, 0]));
    const amounts = [{ kind: 'gold', count: gold }, ...stacks, ...items.map(({ kind }) => ({ kind, count: 1 }))];
    for (const { kind, count } of amounts) found.set(kind, (found.get(kind) ?? 0) + count);
    if (xp > 0) found.set('xp', xp);
    const wearsLast = this.#equipped === undefined || items.some(({ id, slot }) => id === this.#equipped && slot);
    return wearsLast && isDeepStrictEqual(found, this.#expected);
  }

  close(): void {
    void this.#me.session.close();
  }

  async #open({ id: lot, kind }: { readonly id: number; readonly kind: string }): Promise<string> {
    const outcome = await this.#me.market.open({ item: lot, buyout: BUYOUT });
    if (outcome.kind === 'done') Hero.#lots.push({ seller: this, lot, kind });
    return outcome.kind;
  }

  /** Without a lot, the hero opens one instead. A bid that fails ends the benchmark, so the seller books at once. */
  #bid(): Promise<string> | undefined {
    if (this.#has('gold') < BUYOUT || Hero.#lots[0]?.seller === this) return undefined;
    const offered = Hero.#lots.shift();
    if (offered === undefined) return this.act('open');
    const { seller, lot, kind } = offered;
    seller.#book({ [kind]: -1, gold: BUYOUT });
    const bid = this.#me.market.bid({ seller: seller.#me.session.player, lot, gold: BUYOUT });
    return this.#booked(bid, { [kind]: 1, gold: -BUYOUT });
  }

  async #booked(call: PromiseLike<{ readonly kind: string }>, change: Amounts): Promise<string> {
    const { kind } = await call;
    if (kind === 'done') this.#book(change);
    return kind;
  }

  #book(change: Amounts): void {
    for (const [kind, count] of Object.entries(change)) this.#expected.set(kind, this.#has(kind) + count);
  }

  #has(kind: string): number {
    return this.#expected.get(kind) ?? 0;
  }
}

type Listener = (value: unknown) => void;

/** Waits for a watch's first result. A refused watch resumes by itself. */
async function watched(call: string, watch: (shown: Listener, refused: Listener) => unknown): Promise<void> {
  let refusal: unknown = null;
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), WATCH_MS_MAX);
  watch(
    () => resolve(true),
    (outcome) => (refusal = outcome),
  );
  prove(await promise, `${call} has shown nothing, and its last refusal is ${JSON.stringify(refusal)}`);
  clearTimeout(timer);
}
