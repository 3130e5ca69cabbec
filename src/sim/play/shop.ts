// A shop whose sagas go through two other logs and a bank: a sword is put aside, money is taken, a title is given.
//
// `test/sim/steps` plays it with a fault at every step, and `market-world.ts` in whole worlds. Whatever is sold can be
// counted, so that what was done twice, or only half, shows.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Decision, done, rejected } from '../../base/errors.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { integer, nothing, object, type Schema } from '../../wire/schema.ts';
import { command, type Feature, query } from '../../world/core/feature.ts';
import { type SagaFeature, type SagaFeatureDescription, sagaFeature } from '../../world/sagas/feature.ts';
import { saga, type StepCall } from '../../world/sagas/saga.ts';

export type Shelf = Map<number, number>;
export interface Buyer {
  readonly player: number;
}
export interface Stock {
  readonly now: number;
}

/** He gets no title, and is told so at the last step. */
export const NAMELESS = 13;
/** The bank refuses this price, and never says what became of that one. */
export const DECLINED_CENTS = 404;
export const UNKNOWN_CENTS = 500;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const buyer: Schema<Buyer> = object({ player: count });
const stock: Schema<Stock> = object({ now: count });
export const price: Schema<{ readonly cents: number }> = object({ cents: count });
const change: Shape<Buyer, Stock, 'none-left'> = shape(buyer, stock, ['none-left']);
export const stockOf: Shape<Buyer, Stock> = shape(buyer, stock, []);
/** Of all players together. */
export const allStock: Shape<null, Stock> = shape(nothing, stock, []);

/** What is given to players and taken back, and how much each has. */
export function shelf(name: string): Feature<Shelf> {
  const changing =
    (by: number) =>
    (all: Shelf, { player }: Buyer): Decision<Stock, 'none-left'> => {
      const now = (all.get(player) ?? 0) + by;
      if (now < 0 || (name === 'titles' && player === NAMELESS)) return rejected('none-left');
      all.set(player, now);
      return done({ now });
    };
  return {
    name,
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: { give: command('service', change, changing(1)), back: command('service', change, changing(-1)) },
    queries: {
      of: query('service', stockOf, (all: Shelf, { player }) => done({ now: all.get(player) ?? 0 })),
      all: query('service', allStock, (all: Shelf) =>
        done({ now: [...all.values()].reduce((sum, now) => sum + now, 0) }),
      ),
    },
    create: () => new Map(),
    advance() {},
    save(all, writer: ByteWriter) {
      writer.varint(all.size);
      for (const [player, now] of all) writer.varint(player).varint(now);
    },
    *load(reader: ByteReader) {
      return new Map(Array.from({ length: reader.varint() }, () => [reader.varint(), reader.varint()] as const));
    },
  };
}

export const swords: Feature<Shelf> = shelf('swords');
export const titles: Feature<Shelf> = shelf('titles');

/** The step that gives out of a shelf. */
export function giving(name: string): StepCall<Buyer, Stock> {
  return { name: `${name}.give`, args: buyer, value: stock };
}

const charge = { name: 'charge', args: price, value: object({ receipt: count }), isOutside: true } as const;

/** One after the other. */
export const buySword = saga('buySword', 1, price)
  .step('sword', giving('swords'), ({ player }) => ({ player }), { undo: { name: 'swords.back' } })
  .step('payment', charge, ({ input }) => input, { undo: { name: 'refund', isOutside: true }, tries: 3 })
  .step('title', giving('titles'), ({ player }) => ({ player }), { undo: { name: 'titles.back' } });

/** All at once, within a time that is soon over. */
export const buyAtOnce = saga('buyAtOnce', 1, price, { withinMs: 900 })
  .step('sword', giving('swords'), ({ player }) => ({ player }), { undo: { name: 'swords.back' } })
  .step('payment', charge, ({ input }) => input, { undo: { name: 'refund', isOutside: true }, isBeside: true })
  .step('title', giving('titles'), ({ player }) => ({ player }), { undo: { name: 'titles.back' }, isBeside: true });

/** Outside of the world: it knows each payment by its key, and does it once. */
export class Bank {
  /** Cents, by key. */
  readonly charged: Map<string, number> = new Map();
  /** Also of what was never charged: that is then worth nothing, whenever it comes. */
  readonly refunded: Set<string> = new Set();
  asks = 0;

  charge({ key, args }: { readonly key: string; readonly args: { readonly cents: number } }): Decision<unknown> {
    this.asks += 1;
    if (args.cents === DECLINED_CENTS) return rejected('card-declined');
    if (args.cents === UNKNOWN_CENTS) throw new Error('no answer');
    this.charged.set(key, args.cents);
    return done({ receipt: this.charged.size });
  }

  refund({ key }: { readonly key: string }): Decision<unknown> {
    this.refunded.add(key.replace('/undo', ''));
    return done(null);
  }

  /** What it still has. */
  get earned(): number {
    return [...this.charged].reduce((sum, [key, cents]) => sum + (this.refunded.has(key) ? 0 : cents), 0);
  }
}

export function shopOf(bank: Bank, sagas: SagaFeatureDescription['sagas'] = [buySword, buyAtOnce]): SagaFeature {
  return sagaFeature({
    name: 'shop',
    version: 1,
    sagas,
    outside: { charge: (asked) => bank.charge(asked), refund: (asked) => bank.refund(asked) },
  });
}
