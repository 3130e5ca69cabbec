// Lists the versions of stock features that only a world with a catalogue of items has.
//
// `worldFeatures` puts each in place of the stock feature of its name. Other worlds keep their versions and bytes.
import { catalogueAuctions } from '../stock/auctions.ts';
import { catalogueMail } from '../stock/mail.ts';
import { catalogueMailStaff } from '../stock/mail-staff.ts';
import { catalogueRewards } from '../stock/rewards.ts';
import { catalogueTrade } from '../system/catalogue-trade.ts';
import { catalogueGifts } from '../system/gifts.ts';
import { itemHoldingsFeature } from '../system/item-holdings.ts';
import { itemHoldingsStaff } from '../system/item-holdings-staff.ts';
import { itemUndo } from '../system/item-undo.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import type { Feature } from '../world/core/feature.ts';
import { itemShards } from '../world/shards/older/item-feature.ts';

/** A log finds a stock feature by name and version alone. So the catalogue may change its descriptions, and nothing else. */
const VERSIONS: readonly ((catalogue?: Catalogue) => Feature)[] = [
  // The ledger comes first.
  itemHoldingsFeature,
  catalogueTrade,
  () => itemShards as Feature,
  catalogueMail,
  catalogueMailStaff,
  catalogueAuctions,
  catalogueGifts,
  catalogueRewards,
  itemHoldingsStaff,
  itemUndo,
];

const made = new WeakMap<Catalogue, readonly Feature[]>();
let newest: { readonly text: string; readonly versions: readonly Feature[] } | undefined;

/** These serve replays, in which no description matters. */
export const catalogueVersions: readonly Feature[] = VERSIONS.map((version) => version());

/** Returns the stock features as a world with this catalogue has them. */
export function withCatalogue(stock: readonly Feature[], catalogue: Catalogue | undefined): readonly Feature[] {
  if (catalogue === undefined) return stock;
  const versions = made.get(catalogue) ?? versionsFor(catalogue);
  made.set(catalogue, versions);
  return stock.map((feature) => versions.find(({ name }) => name === feature.name) ?? feature);
}

/** A process keeps all code that it has loaded. So a publish that leaves the catalogue alone reuses these features. */
function versionsFor(catalogue: Catalogue): readonly Feature[] {
  const text = JSON.stringify(catalogue);
  if (newest?.text !== text) newest = { text, versions: VERSIONS.map((version) => version(catalogue)) };
  return newest.versions;
}
