// One player of `fault sim --realms`. They make calls without waiting for earlier ones, and remember each answer.
//
// `realm-run.ts` has a few, and `travel-checks.ts` compares their answers with the world.
import type { Outcome } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import { pick } from '../plan/pick.ts';
import type { Player } from '../simulate/index.ts';
import type { travelWorld } from './travel-world.ts';

/** Seeds prove nothing unless each of these was done. */
export const DEED_KINDS = ['travel', 'sale', 'bid within a realm', 'bid across realms', 'loot', 'request'] as const;

export type Hero = Player<typeof travelWorld>;

export interface Deed {
  readonly number: number;
  readonly kind: (typeof DEED_KINDS)[number];
  /** A travel has its goal. */
  readonly to?: string;
  /** The player made the call in this realm, at this virtual time. */
  readonly realm: string | undefined;
  readonly askedMs: number;
  answeredMs?: number;
  outcome?: Outcome<unknown>;
}

export interface Company {
  readonly random: Random;
  readonly all: readonly Traveller[];
  /** Some may not be open yet, or merged by now. */
  readonly realms: readonly string[];
  note(what: string): void;
  nowMs(): number;
}

/** A hero's tables have room for the rows of this many deeds. */
const DEEDS_MAX = 250;

export class Traveller {
  readonly hero: Hero;
  readonly deeds: Deed[] = [];
  readonly #company: Company;

  constructor(hero: Hero, company: Company) {
    this.hero = hero;
    this.#company = company;
  }

  /** Makes one call, and resolves with its answer. */
  async act(): Promise<void> {
    if (this.deeds.length === DEEDS_MAX) return;
    const { player, realm } = this.hero.session;
    const number = player * 1_000 + this.deeds.length;
    const [drawn, answer] = this.#draw(number);
    const deed: Deed = { ...drawn, number, realm, askedMs: this.#company.nowMs() };
    this.deeds.push(deed);
    const what = `player ${player} in ${realm}: ${deed.kind} ${deed.to ?? number}`;
    this.#company.note(what);
    deed.outcome = await answer;
    deed.answeredMs = this.#company.nowMs();
    this.#company.note(`${what} is ${deed.outcome.kind === 'rejected' ? deed.outcome.reason : deed.outcome.kind}`);
  }

  #draw(deed: number): readonly [Pick<Deed, 'kind' | 'to'>, PromiseLike<Outcome<unknown>>] {
    const { session, market, field } = this.hero;
    const { random, realms, all } = this.#company;
    const kind = pick(random, ['travel', 'travel', 'sale', 'sale', 'bid', 'bid', 'bid', 'loot', 'request'] as const);
    if (kind === 'sale') return [{ kind }, market.sell({ deed })];
    if (kind === 'request') return [{ kind }, field.buy({ deed })];
    if (kind === 'bid') {
      const seller = pick(
        random,
        all.filter((other) => other !== this),
      ).hero.session;
      const bid = seller.realm === session.realm ? 'bid within a realm' : 'bid across realms';
      return [{ kind: bid }, market.bid({ deed, seller: seller.player })];
    }
    if (kind === 'loot' || this.deeds.some(({ to, outcome }) => to !== undefined && outcome === undefined))
      return [{ kind: 'loot' }, field.loot({ deed })];
    const to = pick(
      random,
      realms.filter((name) => name !== (session.realm ?? realms[0])),
    );
    return [{ kind, to }, session.travel(to)];
  }
}
