// Land: players own cells of the Earth's surface, and each cell has one owner.
//
// Players call it. Guarantee: linearizable, in the log of `holdings`. Two claims to one parcel are two entries, and the
// first wins. The gateway finds a position's cell and whether it's land, because that needs floating point. Cells of
// one size never overlap, even at the poles, the pentagons and the antimeridian.
import {
  call,
  type ContextOf,
  event,
  feature,
  holdings,
  push,
  reject,
  type StockFeature,
  stockFeature,
  table,
} from '../authoring/index.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { GOLD_MAX } from '../wire/calls/calls.ts';
import { type ObjectOf, schemaOf, t } from '../wire/columns.ts';
import { CLAIM_GOLD, DAY_MS } from '../wire/calls/land-calls.ts';
import { integer, type Schema } from '../wire/schema.ts';
import { dealRefusal, giftRefusal, noTradeRefusal } from '../world/ledger/trade-limits.ts';

/** An owner pays this for each parcel every day. */
export const TAX_GOLD = 5;
/** A parcel becomes free after this many days of unpaid tax. */
const UNPAID_MAX = 3;
export const PARCELS_OF_A_PLAYER_MAX = 100;
export const NEWEST_PARCELS_MAX = 1_000;

const LAT_MAX = 900_000_000;
const LON_MAX = 1_800_000_000;
/** A coordinate is saved in four bytes. */
const degree: Schema<number> = {
  ...integer(-LON_MAX, LON_MAX),
  encode: (writer, value) => void writer.i32(value),
  decode: (reader) => reader.i32(),
};

const place = { cell: t.text(15), lat: t.int(-LAT_MAX, LAT_MAX), lon: t.int(-LON_MAX, LON_MAX) };
/** `gold` is the asking price, or 0 if the parcel isn't for sale. */
export const parcel = { ...place, owner: t.int, gold: t.int };
export type ParcelView = ObjectOf<typeof parcel>;
const at = t.parcel;
const newest = {
  takes: { max: t.int(1, NEWEST_PARCELS_MAX) },
  returns: { count: t.int, parcels: t.list(t.object(parcel), NEWEST_PARCELS_MAX) },
};
/** The dashboard calls `newest` with this shape. */
export const newestParcels = shape(schemaOf(newest.takes), schemaOf(newest.returns), []);

/** `land` and `land-staff` share these parts. */
export const lands = feature('linearizable', {
  holdings,
  parcels: table({
    claim: t.serial,
    ...place,
    cell: place.cell.key,
    owner: t.player.index,
    gold: t.int,
    /** The owner has failed to pay the tax for this many days in a row. */
    unpaidDays: t.int.default(0),
    /** This is `null` while the owner's gold is in transit from another shard. */
    taxAtMs: t.time.optional,
  }),
  received: push(parcel),
  sold: push(parcel),
  lost: push(parcel),
  /** The feature sends this event to itself. Whoever owns the parcel by then pays. */
  taxDue: event({ claim: t.int(1), owner: t.int(1) }),
}).savedAs(1, {
  parcels: {
    name: 'land',
    told: ['lat', 'lon', 'owner', 'gold'],
    timer: { column: 'taxAtMs', of: 'claim' },
    ordered: [],
    columns: { lat: degree, lon: degree },
  },
});

type Lands = Pick<ContextOf<typeof lands>, 'holdings' | 'parcels' | 'tell' | 'now'>;
type Parcel = ReturnType<Lands['parcels']['insert']>;

const calls = lands
  .commands({
    claim: call(
      {
        takes: { at },
        returns: parcel,
        refuses: ['not-open', 'at-sea', 'taken', 'too-many-parcels', 'not-enough-gold'],
        spends: () => ({ gold: CLAIM_GOLD }),
      },
      (
        { holdings, parcels, player, now },
        {
          at: {
            cell,
            isLand,
            place: { lat, lon },
          },
        },
      ) => {
        if (!holdings.has(player)) return reject('not-open');
        if (!isLand) return reject('at-sea');
        if (parcels.get(cell)) return reject('taken');
        if (isFull(parcels, player)) return reject('too-many-parcels');
        const refused = holdings.spend(player, CLAIM_GOLD);
        if (refused) return reject(refused);
        return parcels.insert({ cell, lat, lon, owner: player, gold: 0, taxAtMs: now + DAY_MS });
      },
    ),
    give: call(
      { takes: { at, to: t.int }, refuses: ['not-yours', 'no-such-player', 'too-many-parcels'] },
      ({ holdings, parcels, player, order, now, tell, here }, { at: { cell }, to }) => {
        const closed = giftRefusal(here);
        if (closed) return closed;
        if (parcels.get(cell)?.owner !== player) return reject('not-yours');
        if (!holdings.has(to)) return reject('no-such-player');
        if (isFull(parcels, to)) return reject('too-many-parcels');
        const forbidden = dealRefusal('land.give', { from: player, to }, { player, order, now, here });
        if (forbidden) return forbidden;
        tell(to, 'received', parcels.update(cell, { owner: to, gold: 0 }));
      },
    ),
    /** Offers the parcel for `gold`. A price of 0 ends the offer. */
    sell: call(
      { takes: { at, gold: t.int(0, GOLD_MAX) }, refuses: ['not-yours'] },
      ({ parcels, player, here }, { at: { cell }, gold }) => {
        const closed = gold > 0 && noTradeRefusal(here);
        if (closed) return closed;
        if (parcels.get(cell)?.owner !== player) return reject('not-yours');
        parcels.update(cell, { gold });
      },
    ),
    /** `gold` is the price that the buyer saw. The call is rejected if the price differs. */
    buy: call(
      {
        takes: { at, gold: t.int(1, GOLD_MAX) },
        returns: parcel,
        refuses: ['not-open', 'not-for-sale', 'your-own', 'too-many-parcels', 'not-enough-gold', 'too-much-gold'],
        spends: ({ gold }) => ({ gold }),
      },
      ({ holdings, parcels, player, order, now, tell, here }, { at: { cell }, gold }) => {
        if (!holdings.has(player)) return reject('not-open');
        const sold = parcels.get(cell);
        if (sold?.gold !== gold) return reject('not-for-sale');
        if (sold.owner === player) return reject('your-own');
        if (isFull(parcels, player)) return reject('too-many-parcels');
        const sale = { from: sold.owner, to: player, want: { gold } };
        const closed = dealRefusal('land.buy', sale, { player, order, now, here });
        if (closed) return closed;
        const refused = holdings.pay(player, sold.owner, gold);
        if (refused) return reject(refused);
        tell(sold.owner, 'sold', sold);
        return parcels.update(cell, { owner: player, gold: 0 });
      },
    ),
    leave: call({ takes: { at }, refuses: ['not-yours'] }, ({ parcels, player }, { at: { cell } }) => {
      if (parcels.get(cell)?.owner !== player) return reject('not-yours');
      parcels.delete(cell);
    }),
  })
  .queries({
    /** Returns the parcel at a position. Its `owner` is 0 if nobody owns it. */
    whose: call(
      { takes: { at }, returns: parcel },
      (
        { parcels },
        {
          at: {
            cell,
            place: { lat, lon },
          },
        },
      ) => {
        return parcels.get(cell) ?? { cell, lat, lon, owner: 0, gold: 0 };
      },
    ),
    mine: call({ returns: t.list(t.object(parcel), PARCELS_OF_A_PLAYER_MAX) }, ({ parcels, player }) =>
      parcels.by('owner', player),
    ),
  })
  .queriesBy('operator', {
    /** Returns the number of parcels and the latest claims, in claim order, for views of the world. */
    newest: call(newest, ({ parcels }, { max }) => ({ count: parcels.count, parcels: parcels.newest(max) })),
  })
  .at('parcels.taxAtMs', (state, taxed) => {
    const { cell, claim, owner } = taxed;
    if (state.holdings.bring(owner, { gold: TAX_GOLD }, 'taxDue', { claim, owner }))
      state.parcels.update(cell, { taxAtMs: null });
    else tax(state, taxed);
  })
  // Taxes an owner from another shard, once their gold has arrived.
  .on(lands, 'taxDue', (state, { claim, owner }) => {
    const [taxed] = state.parcels.by('claim', claim);
    if (taxed?.owner === owner) tax(state, taxed);
    else if (taxed !== undefined) state.parcels.update(taxed.cell, { taxAtMs: state.now });
  });

export const land: StockFeature<typeof calls> = {
  ...stockFeature('land', calls),
  stockTraits: {
    giving: ['land.give', 'land.sell'],
    staffRights: [{ role: 'support', does: 'list new parcels', calls: 'land.newest' }],
  },
};

/** Collects the daily tax. An owner who can't pay for three days loses the parcel. */
function tax({ holdings, parcels, tell, now }: Lands, taxed: Parcel): void {
  const { cell, owner } = taxed;
  const isPaid = (holdings.of(owner)?.gold ?? 0) >= TAX_GOLD;
  if (isPaid) holdings.spend(owner, TAX_GOLD);
  const unpaidDays = isPaid ? 0 : taxed.unpaidDays + 1;
  if (unpaidDays < UNPAID_MAX) {
    parcels.update(cell, { unpaidDays, taxAtMs: now + DAY_MS });
    return;
  }
  tell(owner, 'lost', taxed);
  parcels.delete(cell);
}

export function isFull(parcels: Pick<Lands['parcels'], 'by'>, player: number): boolean {
  return parcels.by('owner', player).length >= PARCELS_OF_A_PLAYER_MAX;
}
