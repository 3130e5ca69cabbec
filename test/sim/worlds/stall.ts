// A stall that sells for gold: what sagas ask of a feature that works on holdings, wherever their players live.
//
// `sim/steps` plays it in an economy of several shards, with a fault at every step.
import { type Decision, done, rejected } from '../../../src/base/errors.ts';
import { GOLD_MAX } from '../../../src/wire/calls/calls.ts';
import { type Shape, shape } from '../../../src/wire/calls/call-shape.ts';
import { integer, nothing, object, type Schema } from '../../../src/wire/schema.ts';
import { command, type Feature, travelling } from '../../../src/world/core/feature.ts';
import type { Ledger } from '../../../src/world/ledger/ledger.ts';
import { ledgerOf } from '../../../src/world/ledger/ledger.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { type Buyer, giving } from '../../../src/sim/play/shop.ts';

export interface Payment extends Buyer {
  readonly gold: number;
}
export interface Melting extends Buyer {
  readonly item: number;
}

const number = integer(1, Number.MAX_SAFE_INTEGER);
const buyer: Schema<Buyer> = object({ player: number });
const gold = integer(0, GOLD_MAX);
const payment: Schema<Payment> = object({ player: number, gold });
const sword: Schema<{ readonly item: number }> = object({ item: number });
const pay: Shape<Payment, null, 'not-open' | 'not-enough-gold'> = shape(payment, nothing, [
  'not-open',
  'not-enough-gold',
]);
const payBack: Shape<Payment, null, 'not-open'> = shape(payment, nothing, ['not-open']);
const give: Shape<Buyer, { readonly item: number }, 'not-open'> = shape(buyer, sword, ['not-open']);
const melting: Schema<Melting> = object({ player: number, item: number });
const melt: Shape<Melting, null, 'not-yours'> = shape(melting, nothing, ['not-yours']);
const remake: Shape<Melting, null, 'not-open'> = shape(melting, nothing, ['not-open']);

export const stall: Feature<Ledger> = {
  name: 'stall',
  promise: 'linearizable',
  version: 1,
  needs: ['holdings'],
  commands: {
    pay: travelling(
      ({ player, gold }) => ({ player, gold }),
      command('service', pay, (ledger: Ledger, { player, gold }): Decision<null, 'not-open' | 'not-enough-gold'> => {
        const holder = ledger.holder(player);
        if (holder === undefined) return rejected('not-open');
        if (holder.gold.balance < gold) return rejected('not-enough-gold');
        ledger.move(holder.gold, ledger.mint, gold);
        return done(null);
      }),
    ),
    payBack: command('service', payBack, (ledger: Ledger, { player, gold }) => {
      const holder = ledger.holder(player);
      if (holder === undefined) return rejected('not-open');
      ledger.move(ledger.mint, holder.gold, gold);
      return done(null);
    }),
    give: command('service', give, (ledger: Ledger, { player }) => {
      const holder = ledger.holder(player);
      return holder === undefined ? rejected('not-open') : done({ item: ledger.mintItem('sword', holder).id });
    }),
    melt: travelling(
      ({ player, item }) => ({ player, items: [item] }),
      command('service', melt, (ledger: Ledger, { player, item: id }) => {
        const item = ledger.item(id);
        if (item?.owner !== player || item.lockedIn !== 0) return rejected('not-yours');
        ledger.burn(id);
        return done(null);
      }),
    ),
    remake: command('service', remake, (ledger: Ledger, { player }) => {
      const holder = ledger.holder(player);
      if (holder === undefined) return rejected('not-open');
      ledger.mintItem('lantern', holder);
      return done(null);
    }),
  },
  queries: {},
  create: ledgerOf,
  advance() {},
  save() {},
  *load(_reader, needed) {
    return ledgerOf(needed);
  },
};

/** A title costs gold and a lantern, and comes from another feature. */
export const buyTitle = saga('buyTitle', 1, object({ gold, item: number }))
  .step(
    'gold',
    { name: 'stall.pay', args: payment, value: nothing },
    ({ player, input }) => ({ player, gold: input.gold }),
    {
      undo: { name: 'stall.payBack' },
    },
  )
  .step(
    'lantern',
    { name: 'stall.melt', args: melting, value: nothing },
    ({ player, input }) => ({ player, item: input.item }),
    {
      undo: { name: 'stall.remake' },
    },
  )
  .step('title', giving('titles'), ({ player }) => ({ player }), { undo: { name: 'titles.back' } });
