// Chooses the calls of a seeded twin test: mostly by the studio's `nextAction`, and otherwise from the calls' descriptions.
//
// `simulate/twin-play.ts` has one. IDs of shards and zones are too large to guess, so it learns them from answers.
import type { Random } from '../../base/random.ts';
import { withEconomyActions } from '../../presets/goods-deeds.ts';
import { giveGold, giveItem, learn, makeOffer, settleOffer } from '../../presets/stock-deeds.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import type { Deed, DrawDeed, Known } from '../../world/test-players/deed.ts';
import { argsFor, isDrawable, type OwnDraws } from '../../world/test-players/drawn-calls.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isEngineCall, isForClients, type NamedCall, namedCalls } from '../../world/core/named-calls.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { catalogueOf } from '../../world/core/world-setup.ts';

/** Players remember this many values for each field name. */
const VALUES_MAX = 6;
/** Rules trust their staff, so a large number could make thousands of rows in each call. */
const STAFF_NUMBER_MAX = 5;
const GOLD_MAX = 20;
const READ_HOLDINGS: Deed = { call: 'holdings.mine', args: null };

type Sight = () => readonly { readonly key: unknown }[];

export interface ActionOptions {
  readonly features: readonly Feature[];
  readonly nextAction?: DrawDeed | undefined;
  readonly known: Known;
  /** Returns a place near the edge of a zone. */
  place(): Place;
}

export class TwinActions {
  readonly #o: ActionOptions;
  readonly #calls: readonly NamedCall[];
  readonly #own: ReadonlySet<string>;
  readonly #kinds: readonly string[];
  readonly #draw: DrawDeed;
  /** Has the latest values in the studio's answers, by field. An answer that is a number counts as an `id`. */
  readonly #values = new Map<string, readonly unknown[]>();
  #seen: Sight = () => [];

  constructor(options: ActionOptions) {
    const own = studioFeatures(options.features);
    const isOfStaff = ({ by, mode, name }: NamedCall): boolean =>
      by === 'operator' && mode === 'command' && !isEngineCall(name);
    const calls = namedCalls(own.filter(({ promise }) => promise === 'linearizable' || promise === 'regional'));
    this.#o = options;
    this.#calls = calls.filter(
      (call) => (isForClients(call) || isOfStaff(call)) && isDrawable(formOf(call.args), isPlace),
    );
    this.#own = new Set(own.map(({ name }) => name));
    this.#kinds = catalogueOf(options.features)?.kinds.map(({ kind }) => kind) ?? [];
    this.#draw = withEconomyActions(options.features, (random, player) => this.#ofGame(random, player));
  }

  /** `seen` returns the things in the player's sight. */
  next(random: Random, player: number, seen: Sight): Deed {
    this.#seen = seen;
    return random.chance(1, 2) ? this.#draw(random, player, this.#o.known) : this.#ofGame(random, player);
  }

  learn(player: number, call: string, value: unknown): void {
    if (this.#own.has(call.slice(0, call.indexOf('.')))) this.#remember('id', value);
    else learn(this.#o.known, { player }, call, value);
  }

  #ofGame(random: Random, player: number): Deed {
    const { nextAction, known } = this.#o;
    if (random.chance(1, 8)) return this.#kinds.length > 0 ? READ_HOLDINGS : plainTrade(random, player, known);
    const call = random.pick(this.#calls);
    if (nextAction !== undefined && (call === undefined || random.chance(7, 8)))
      return nextAction(random, player, known);
    if (call === undefined) return READ_HOLDINGS;
    const items = known.items.get(player) ?? [];
    const goods = Object.entries({ kind: this.#kinds, item: items, items: [items, items.slice(0, 1)] });
    const values = new Map([...this.#values, ...goods.filter(([, all]) => all.length > 0)]);
    const own: OwnDraws = (form) => {
      if (isPlace(form)) return this.#o.place();
      if (form.kind !== 'integer') return undefined;
      if (call.by !== 'player') return Math.min(form.max, Math.max(form.min, 0) + random.integer(0, STAFF_NUMBER_MAX));
      const numbers =
        random.pick([[], known.players, this.#values.get('id') ?? [], this.#seen().map(({ key }) => key)]) ?? [];
      return random.pick(numbers.filter((each) => typeof each === 'number' && each >= form.min && each <= form.max));
    };
    return { call: call.name, args: argsFor(call.args, random, values, own) };
  }

  #remember(name: string, value: unknown): void {
    if (Array.isArray(value)) for (const each of value.slice(0, VALUES_MAX)) this.#remember(name, each);
    else if (typeof value === 'object') for (const field of Object.entries(value ?? {})) this.#remember(...field);
    else if (typeof value === 'number' || (typeof value === 'string' && name !== 'id'))
      this.#values.set(name, [...new Set([value, ...(this.#values.get(name) ?? [])])].slice(0, VALUES_MAX));
  }
}

function isPlace(form: Form): boolean {
  return form.kind === 'any' && form.layout === 'place';
}

/** Returns a trade for a world without a catalogue. */
function plainTrade(random: Random, player: number, known: Known): Deed {
  const trader = { random, player, to: random.pick(known.players) ?? player, known };
  const trades = [
    giveGold(trader, GOLD_MAX),
    giveItem(trader),
    makeOffer(trader, GOLD_MAX),
    settleOffer(trader, 'accept'),
  ];
  return random.pick([...trades, READ_HOLDINGS]) ?? READ_HOLDINGS;
}
