// Works out what a bot must own from the outcomes of its calls, and compares that with the world.
import { isDeepStrictEqual } from 'node:util';
import { untilDone } from '../../examples/quest/bots/bot.ts';
import type { LightBot } from './light-bot.ts';

/** Amounts by the kind of item. Gold and experience count as kinds. */
type Amounts = readonly (readonly [kind: string, amount: number])[];
interface Args {
  readonly drop: number;
  readonly item: number;
  readonly kind: string;
  readonly count: number;
}
interface Blow {
  readonly hp: number;
}

const NEW_PLAYER: Amounts = Object.entries({ gold: 60, dagger: 1, flask: 1 });

export class Books {
  readonly #bot: LightBot;
  readonly #expected = new Map(NEW_PLAYER);
  readonly #drops = new Map<number, Amounts>();
  /** An outcome was `uncertain`, or a reconnect may have cost a push. */
  #isInDoubt = false;
  /** The last check found other amounts, which a lost answer or push may explain. */
  isExcused = false;
  /** The bot's deadly blows, less the pushes about kills. It's 0 unless a push was lost, or a party shared a kill. */
  #unheardKills = 0;

  constructor(bot: LightBot) {
    this.#bot = bot;
    const { session, field, market, position } = bot.me;
    session.on(() => (this.#isInDoubt = true));
    position.onThing(({ thing: { of, key, row } }) => {
      if (of === 'field.drops' && row['owner'] === bot.player)
        this.#drops.set(Number(key), [[String(row['kind']), Number(row['count'])]]);
    });
    field.slew.on(({ xp }) => {
      add(this.#expected, [['xp', xp]]);
      this.#unheardKills -= 1;
    });
    market.sold.on(({ kind, gold, isSeller }) => add(this.#expected, purchase(kind, isSeller ? -1 : 1, gold)));
    const ask = session.client.ask.bind(session.client);
    session.client.ask = async (call, args, options) => {
      const change = this.#changeBy(call, args as Args);
      const outcome = await ask(call, args, options);
      if (outcome.kind === 'done') add(this.#expected, change);
      if (outcome.kind === 'done' && call === 'field.attack' && (outcome.value as Blow).hp === 0) this.#unheardKills++;
      if (outcome.kind === 'uncertain') this.#isInDoubt = true;
      return outcome;
    };
  }

  /** Lists each wrong amount, and each live query that doesn't show what its query returns. */
  async differences(): Promise<readonly string[]> {
    const bot = this.#bot;
    const { holdings, field, shop, parties, market, seasons } = bot.me;
    const [goods, sheet, catalogue, party, lots, best, around] = await Promise.all([
      untilDone(() => holdings.mine()),
      untilDone(() => field.me()),
      untilDone(() => shop.catalogue()),
      untilDone(() => parties.mine()),
      untilDone(() => market.lots()),
      untilDone(() => seasons.top({})),
      untilDone(() => seasons.around({})),
    ]);
    const stale = Object.entries({ goods, sheet, catalogue, party, lots, best, around })
      .filter(([name, value]) => !isDeepStrictEqual(Reflect.get(bot, name), value))
      .map(([name]) => `its live query of ${name} is out of date`);
    const found = new Map(Object.entries({ gold: goods.gold + goods.goldLocked, xp: sheet.xp }));
    for (const { kind } of goods.items) add(found, [[kind, 1]]);
    for (const { kind, count } of goods.stacks) add(found, [[kind, count]]);
    const wrong = [...new Set([...found.keys(), ...this.#expected.keys()])].flatMap((kind) => {
      const [has = 0, expected = 0] = [found.get(kind), this.#expected.get(kind)];
      const isRight = kind === 'xp' && this.#unheardKills !== 0 ? has >= expected : has === expected;
      return isRight ? [] : [`it has ${has} ${kind} instead of ${expected}`];
    });
    this.isExcused = this.#isInDoubt && wrong.length > 0;
    return this.isExcused ? stale : [...wrong, ...stale];
  }

  #changeBy(call: string, args: Args): Amounts {
    const { catalogue, goods } = this.#bot;
    const wareOf = (kind: string) => catalogue.find((ware) => ware.kind === kind) ?? { price: NaN, sellsFor: NaN };
    const sale = (kind: string, count: number): Amounts => purchase(kind, -count, wareOf(kind).sellsFor);
    switch (call) {
      case 'field.pick':
        return this.#drops.get(args.drop) ?? [];
      case 'field.drink':
        return [['flask', -1]];
      case 'vendor.buy':
        return purchase(args.kind, args.count, wareOf(args.kind).price);
      case 'vendor.sellStack':
        return sale(args.kind, args.count);
      case 'vendor.sell':
        return sale(goods?.items.find(({ id }) => id === args.item)?.kind ?? 'unknown', 1);
      default:
        return [];
    }
  }
}

/** A negative count is a sale. */
function purchase(kind: string, count: number, price: number): Amounts {
  return Object.entries({ [kind]: count, gold: -count * price });
}

function add(totals: Map<string, number>, amounts: Amounts): void {
  for (const [kind, amount] of amounts) totals.set(kind, (totals.get(kind) ?? 0) + amount);
}
