// The version of `trade` for worlds with a catalogue: stakes also carry stacks, and offers show properties.
//
// It runs the rules of `trade.ts` with other terms, and adds two checks to `accept`.
// 1. The accepting player repeats the stacks that they pay. So an old client can't give away what it doesn't show.
// 2. Wanted items aren't locked, so their properties could change. The offer then can't be accepted any more.
import { type Decision, rejected } from '../base/errors.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { GOLD_MAX, OPEN_OFFERS_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import { column, type Columns, type ObjectOf, type SaidOf, saidSchema, schemaOf, t } from '../wire/columns.ts';
import { NO_STACKS, type Stacks } from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import { list, nothing, type Schema } from '../wire/schema.ts';
import {
  type Command,
  command,
  type CommandContext,
  type Feature,
  type NeededStates,
  query,
  travelling,
} from '../world/core/feature.ts';
import { vouched } from '../world/core/idle-promise.ts';
import { type ItemLedger, itemLedgerOf } from '../world/ledger/item-ledger.ts';
import { KIND_MAX, type RoomRefusal, type Stake, type StakeRefusal } from '../world/ledger/ledger.ts';
import { UndoLog } from '../world/tables/undo-log.ts';
import { catalogueGoods } from './carried-goods.ts';
import {
  acceptOffer,
  applyAccept,
  applyGive,
  applyOffer,
  createOffers,
  give,
  type KeptOffer,
  listOffers,
  loadOffers,
  makeOffer,
  type Offer,
  type OfferNumber,
  openOffer,
  type Terms,
  type Trade,
  trade,
} from './trade.ts';
import { offerSlots } from './offer-slots.ts';

/** `asOffered` describes the wanted items at the time of the offer. It's empty if the offer predates the catalogue. */
type Wanted = Stake & { readonly asOffered?: string };

const { stacks, giveRefusals, bagRefusals } = catalogueGoods();
const stake = { gold: t.int(0, GOLD_MAX), items: t.items(TRADE_ITEMS_MAX), ...stacks };
const gift = { to: t.player, ...stake };
const accepting = { offer: t.int(1), ...stacks };
const KEPT = { give: stacks, want: { ...stacks, asOffered: t.text(Number.MAX_SAFE_INTEGER) } };

/** Callers may leave `stacks` out. */
function said<C extends Columns>(columns: C): Schema<ObjectOf<C>> {
  return saidSchema(columns) as Schema<ObjectOf<C>>;
}

const giveStacks = shape(said(gift), give.value, [...give.refusals, ...giveRefusals, ...bagRefusals]);
const offerStacks = shape(
  schemaOf({ to: t.player, give: column(said(stake)), want: column(said(stake)) }),
  makeOffer.value,
  [...makeOffer.refusals, ...giveRefusals],
);
const acceptStacks = shape(said(accepting), acceptOffer.value, [
  ...acceptOffer.refusals,
  ...giveRefusals,
  ...bagRefusals,
  'stacks-differ',
  'item-changed',
]);

/** `details` has the kind and the properties of each item that is given. */
function shownOf(catalogue?: Catalogue) {
  const item = t.object({ id: t.int(1), kind: t.text(KIND_MAX), ...catalogueGoods(catalogue).props });
  const details = t.list(item, TRADE_ITEMS_MAX);
  const sides = { to: t.player, give: t.object(stake), want: t.object(stake) };
  return {
    received: { from: t.player, ...stake, details },
    offered: { offer: t.int(1), from: t.player, ...sides, expiresAtMs: t.int, details },
  };
}

/** The types of this version's calls and pushes, for clients. */
export interface CatalogueTrade {
  readonly shapes: { give: typeof giveStacks; offer: typeof offerStacks; accept: typeof acceptStacks };
  readonly args: {
    readonly give: SaidOf<typeof gift>;
    readonly offer: { to: number; give: SaidOf<typeof stake>; want: SaidOf<typeof stake> };
    readonly accept: SaidOf<typeof accepting>;
  };
  readonly received: ObjectOf<ReturnType<typeof shownOf>['received']>;
  readonly offered: ObjectOf<ReturnType<typeof shownOf>['offered']>;
}

/** The catalogue only describes the properties to clients. */
export function catalogueTrade(catalogue?: Catalogue): Feature<Trade> {
  const shown = shownOf(catalogue);
  const offered = schemaOf(shown.offered) as Schema<Offer>;
  const commands: Readonly<Record<string, Command<Trade>>> = {
    give: travelling(({ to, ...given }) => ({ to, ...given }), command('player', giveStacks, applyGive)),
    offer: travelling(({ to, give: given }) => ({ to, ...given }), command('player', offerStacks, offerWithStacks)),
    accept: travelling(
      ({ offer: made }, state?: Trade) => ({ made, ...state?.offers.get(made)?.want }),
      command('player', acceptStacks, acceptWithStacks),
    ),
  };
  const myOffers = shape(nothing, list(offered, 2 * OPEN_OFFERS_MAX), []);
  return vouched<Feature<Trade>>({
    ...trade,
    version: 2,
    slots: offerSlots(withStacks),
    commands: { ...trade.commands, ...commands },
    queries: { offers: { ...query('player', myOffers, listOffers), isGathered: true } },
    pushes: { ...trade.pushes, received: schemaOf(shown.received), offered },
    create,
    load: (reader, needed) => loadOffers(create(needed), reader),
    migrate: { [trade.version]: withEmptyStacks },
  });
}

function offerWithStacks(
  state: Trade,
  { want, ...rest }: ReturnType<typeof offerStacks.args.decode>,
  context: CommandContext,
): Decision<OfferNumber, (typeof offerStacks.refusals)[number]> {
  const ledger = state.ledger as ItemLedger;
  const unknown = want.stacks.find(({ kind }) => !ledger.catalogue.isStack(kind));
  if (unknown !== undefined) return rejected('unknown-kind', unknown.kind);
  const wanted: Wanted = { ...want, asOffered: describe(ledger, want) };
  return applyOffer(state, { ...rest, want: wanted }, context);
}

function acceptWithStacks(
  state: Trade,
  args: ObjectOf<typeof accepting>,
  context: CommandContext,
): Decision<{ readonly gold: number }, (typeof acceptStacks.refusals)[number]> {
  const offer = openOffer(state, args.offer, context);
  if (offer?.to === context.player) {
    const want: Wanted = offer.want;
    if (!areSame(args.stacks, want.stacks)) return rejected('stacks-differ', 'repeat the stacks that the offer wants');
    const taker = state.ledger.holder(offer.to);
    // An item that the player can't give at all gets the refusal that says why.
    const canPay = taker !== undefined && state.terms.stakeRefusal(taker, want) === undefined;
    const isChanged = want.asOffered !== '' && want.asOffered !== describe(state.ledger as ItemLedger, want);
    if (canPay && isChanged) return rejected('item-changed');
  }
  return applyAccept(state, args, context);
}

function describe(ledger: ItemLedger, { items }: Stake): string {
  return JSON.stringify(ledger.described(items));
}

function areSame(named: Stacks, wanted: Stacks = NO_STACKS): boolean {
  const isWanted = ({ kind, count }: Stacks[number]): boolean =>
    wanted.some((each) => each.kind === kind && each.count === count);
  return named.length === wanted.length && named.every(isWanted);
}

function create(needed: NeededStates): Trade {
  const ledger = itemLedgerOf(needed);
  return { ledger, offers: createOffers(ledger.undoLog, KEPT), terms: termsOf(ledger) };
}

/** The rules pass any refusal on, and this version's shapes list the further ones. */
function termsOf(ledger: ItemLedger): Terms {
  const counted = ({ gold, items, stacks: some = NO_STACKS }: Stake) => ({ gold, items: items.length, stacks: some });
  return {
    stakeRefusal: (holder, given) =>
      (ledger.giveRefusal(holder, given) ?? ledger.tradeRefusal(given)) as StakeRefusal | undefined,
    roomRefusal: (holder, comes, goes) =>
      ledger.bagRefusal(holder, counted(comes), counted(goes)) as RoomRefusal | undefined,
    stacks: ledger.stacks,
    showGift: ({ from, gold, items }, given) => ({
      from,
      gold,
      items,
      stacks: given.stacks,
      details: ledger.described(items),
    }),
    showOffer(offer) {
      const { asOffered: _, ...want }: Wanted = offer.want;
      return { ...offer, want, details: ledger.described(offer.give.items) };
    },
  };
}

/** The log saves the result and loads it again, so only its offers count. */
function withEmptyStacks(former: Trade): Trade {
  const offers = createOffers(new UndoLog(), KEPT);
  for (const offer of former.offers) offers.insert(withStacks(offer));
  return { ...former, offers };
}

/** Adds the fields that an offer from before the catalogue lacks. */
function withStacks(offer: KeptOffer): KeptOffer {
  const want: Wanted = { stacks: NO_STACKS, asOffered: '', ...offer.want };
  return { ...offer, give: { stacks: NO_STACKS, ...offer.give }, want };
}
