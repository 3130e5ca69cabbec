// Heroes who hunt and trade as the bots of `examples/quest` do, but who neither walk nor fight nor raid.
//
// The economy's rules, the loot table and the way of experience are quest's own. Each `yield` waits for some milliseconds.
import 'bluemarble/register';
import { readFileSync } from 'node:fs';
import type { Random } from '../../src/base/random.ts';
import { feature, t, takes, world } from '../../src/index.ts';
import { JOINED } from '../../src/wire/accounts/visit-calls.ts';
import type { LinkedHomes, Loose } from '../../test/support/linked-homes.ts';
import { mustEqual } from '../proof.ts';

const QUEST = new URL('../../examples/quest/', import.meta.url);
const quest: Loose = {};
for (const file of [
  'heroes',
  'shop',
  'market',
  'season',
  'dungeon',
  'field-parts',
  'fighters',
  'goods',
  'levels',
  'monsters',
])
  Object.assign(quest, await import(new URL(`rules/${file}.ts`, QUEST).href));
const { heroes, shop, market, ITEMS } = quest;
const LOOT = readFileSync(new URL('data/loot.csv', QUEST), 'utf8')
  .split('\n')
  .map((line) => line.split(','));
/** A kill takes this long with the walk and the rest. So does a chore in town. */
const [KILL_MS, CHORE_MS] = [8_000, 6_000];

const field = quest.fieldParts
  .commandsBy('service', {
    slay: takes({ player: t.player, xp: t.int }, (it, { player, xp }) => quest.earn(it, player, xp)),
  })
  .queriesBy('operator', { sheet: takes({ player: t.player }, (it, { player }) => quest.sheetOf(it, player)) });
const hands = feature('regional', {}).commands({
  ask: takes({ call: t.text(32), json: t.text(200) }, ({ ask }: Loose, { call, json }) => {
    const [name = '', request] = call.split('.');
    return ask(quest[name], request, JSON.parse(json));
  }),
});
export const game = world(
  { heroes, shop, market, field, hands, dungeon: quest.dungeon },
  { stock: [quest.party, quest.season], newPlayers: { gold: 60, items: ['dagger', 'flask'] } },
);

type Steps = Generator<number, void>;
/** Amounts by the kind of item. Gold counts as a kind. */
type Amounts = Record<string, number>;

export class Hero {
  readonly player: number;
  /** Counts the bids that succeeded. */
  bids = 0;
  #wasDone = false;
  readonly #homes: LinkedHomes;
  readonly #random: Random;
  readonly #life: Steps;
  readonly #expected: Amounts = { gold: 60, dagger: 1, flask: 1 };
  #asked: { answer(): Loose; readonly change: Amounts } | undefined;
  #goods: Loose;
  #lots: Loose[] = [];
  #xp = 0;
  #wakesAtMs = 0;

  constructor(homes: LinkedHomes, player: number, random: Random) {
    this.#life = this.#live();
    [this.#homes, this.player, this.#random] = [homes, player, random];
    homes.enter(player);
    homes.region.serve(`$mirrors.${JOINED}`, { player });
    this.#book({});
  }

  act(lots: Loose[]): void {
    const { timeMs } = this.#homes.hub;
    this.#lots = lots;
    if (this.#asked === undefined && timeMs >= this.#wakesAtMs)
      this.#wakesAtMs = timeMs + (this.#life.next().value ?? 0);
  }

  hear(push: string, { kind, gold, isSeller }: Loose): void {
    this.#book(push !== 'market.sold' ? {} : isSeller ? { [kind]: -1, gold } : { [kind]: 1, gold: -gold });
  }

  /** Throws unless the hero has what their answers and pushes say. */
  check(): void {
    const [{ player }, { routes, region }] = [this, this.#homes];
    mustEqual('the last answer', Number(this.takeAnswer()), 1);
    const { gold, goldLocked, items, stacks } = this.#homes.goodsOf(player);
    const rest: Amounts = { ...this.#expected };
    for (const { kind, count = 1 } of [{ kind: 'gold', count: gold + goldLocked }, ...items, ...stacks])
      rest[kind] = (rest[kind] ?? 0) - count;
    for (const [kind, count] of Object.entries(rest)) mustEqual(`the missing ${kind} of hero ${player}`, count, 0);
    const sheet = region.query(0, 'field.sheet', { player }).value;
    const score = routes.get(player).query(player, 'seasons.around', { season: null, max: 5 }).value.mine;
    mustEqual('the mirrored experience', sheet.xp, this.#xp);
    mustEqual('the mirrored armor', sheet.armor, this.#wornPower('armor'));
    mustEqual('the score', score?.points ?? 0, this.#xp);
  }

  *#live(): Steps {
    const random = this.#random;
    for (yield random.integer(0, 60_000); ; yield CHORE_MS) {
      yield 2 * CHORE_MS;
      yield* this.#visitVendor();
      yield* this.#equipBest();
      if (random.chance(2, 3)) yield* this.#visitAuction();
      if (this.player % 3 === 2 && random.chance(9, 10)) continue;
      for (let leftMs = random.integer(30_000, 90_000); leftMs > 0; leftMs -= KILL_MS) yield* this.#slay();
    }
  }

  *#slay(): Steps {
    yield KILL_MS;
    const random = this.#random;
    const prey = random.pick(quest.levelOf(this.#xp) < 3 ? ['slime', 'boar'] : ['wolf', 'bandit']);
    const { xp } = quest.statsOf({ kind: prey });
    this.#xp += xp;
    this.#homes.region.serve('field.slay', { player: this.player, xp });
    if (random.chance(1, 10)) yield this.#request('heroes.drink', {}, { flask: -1 });
    for (const [monster, kind = '', chance, most] of LOOT) {
      if (monster !== prey || !random.chance(Number(chance), 100)) continue;
      const count = random.integer(Math.ceil(Number(most) / 2), Number(most));
      const props = ITEMS.get(kind)?.slot ? { bonus: random.integer(0, 3), crit: random.integer(0, 10) } : null;
      yield this.#request('heroes.loot', { kind, count, props }, { [kind]: count });
    }
    yield* this.#equipBest();
  }

  *#equipBest(): Steps {
    for (const { id, kind, props } of this.#spareItems())
      if (this.#isUpgrade(kind, props.bonus)) yield this.#call('heroes.equip', { item: id });
  }

  *#visitVendor(): Steps {
    const sale = (kind: string, count: number) => ({
      [kind]: -count,
      gold: count * Math.floor(ITEMS.get(kind).price / 4),
    });
    const buy = (kind: string, count: number) =>
      this.#request('shop.buy', { kind, count }, { [kind]: count, gold: -count * ITEMS.get(kind).price });
    for (const { kind, count: all } of this.#goods.stacks) {
      const count = Math.min(all, 20);
      if (kind !== 'flask') yield this.#request('shop.sellStack', { kind, count }, sale(kind, count));
    }
    for (const [at, { id, kind, props }] of this.#spareItems().entries()) {
      const isSpare = (ITEMS.get(kind).isSold && props.bonus === 0) || at >= 4;
      if (isSpare && !this.#isUpgrade(kind, props.bonus)) yield this.#request('shop.sell', { item: id }, sale(kind, 1));
    }
    const wares = ITEMS.all().filter(
      ({ kind, isSold, price }: Loose) => isSold && price <= this.#goods.gold && this.#isUpgrade(kind, 0),
    );
    if (wares.length > 0) yield buy(this.#random.pick<Loose>(wares).kind, 1);
    if ((this.#expected['flask'] ?? 0) < 4) yield buy('flask', 2);
  }

  *#visitAuction(): Steps {
    yield 3 * CHORE_MS;
    for (const { id, kind, props } of this.#spareItems()) {
      const { isSold, price } = ITEMS.get(kind);
      if ((isSold && props.bonus === 0) || this.#isUpgrade(kind, props.bonus)) continue;
      yield this.#call('market.open', { item: id, buyout: Math.ceil(price / 2) + 10 * props.bonus });
    }
    const others = this.#lots.filter(({ seller, bidder }) => seller !== this.player && bidder !== this.player);
    const lot = this.#random.pick(others.filter(({ kind, bonus }) => this.#isUpgrade(kind, bonus)));
    if (lot === undefined) return;
    const gold = this.#goods.gold >= lot.buyout ? lot.buyout : Math.max(lot.bid + 5, Math.ceil(lot.buyout / 3));
    if (gold > this.#goods.gold) return;
    yield this.#call('market.bid', { seller: lot.seller, lot: lot.lot, gold });
    this.bids += Number(this.#wasDone);
  }

  #spareItems(): Loose[] {
    return this.#goods.items.filter(({ slot, locked }: Loose) => !slot && !locked);
  }

  #isUpgrade(kind: string, bonus: number): boolean {
    const { slot, power } = ITEMS.get(kind);
    return slot !== null && power + bonus > this.#wornPower(slot);
  }

  #wornPower(slot: string): number {
    const worn = this.#goods.items.find((item: Loose) => item.slot === slot);
    return worn === undefined ? 0 : ITEMS.get(worn.kind).power + worn.props.bonus;
  }

  #call(call: string, args: object): number {
    this.#asked = { answer: this.#homes.ask(this.player, call, args), change: {} };
    return 0;
  }

  #request(call: string, args: object, change: Amounts): number {
    const homes = this.#homes;
    this.#asked = {
      answer: homes.ask(this.player, 'hands.ask', { call, json: JSON.stringify(args) }, homes.region),
      change,
    };
    return 0;
  }

  /** Returns `false` while a call is open. No slot may be under way. */
  takeAnswer(): boolean {
    const answer = this.#asked?.answer();
    if (answer?.kind === 'done') this.#book(this.#asked?.change ?? {});
    if (answer !== undefined) [this.#asked, this.#wasDone] = [undefined, answer.kind === 'done'];
    return this.#asked === undefined;
  }

  /** The hero's live query of their goods runs after each change. */
  #book(change: Amounts): void {
    for (const [kind, count] of Object.entries(change)) this.#expected[kind] = (this.#expected[kind] ?? 0) + count;
    this.#goods = this.#homes.goodsOf(this.player);
  }
}
