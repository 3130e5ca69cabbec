// The version of `holdings-staff` for worlds with a catalogue: staff also give and take stacks, and give properties.
//
// `presets/catalogue-versions.ts` puts it in place of `holdings-staff.ts`. Staff can take equipped items, or wearing
// loot would protect it. Gateways count stacks against the daily limits (`services/outside/amounts.ts`).
import { actingFeature, call, feature, itemLedger, push, reject, t } from '../authoring/index.ts';
import { InvalidInputError } from '../base/errors.ts';
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import { column } from '../wire/columns.ts';
import { type Props, propsSchema, type Stacks, stacksColumn } from '../wire/economy/goods.ts';
import type { Catalogue, CatalogueIndex } from '../wire/economy/item-catalogue.ts';
import type { Feature } from '../world/core/feature.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import { KIND_MAX } from '../world/ledger/ledger.ts';
import { GIVEN_MAX, holdingsStaff } from './holdings-staff.ts';
import { isBagNumber } from '../wire/economy/bags.ts';

const asked = { player: t.player, gold: t.int(0, GOLD_MAX).default(0), stacks: stacksColumn.default([]) };
const given = {
  ...asked,
  /** Lists the kinds of the items to create. */
  items: t.list(t.text(1, KIND_MAX), GIVEN_MAX).default([]),
  /** Each of the new items gets these properties. The others have their defaults. */
  props: column(propsSchema()).optional,
};
const giveRefusals = [
  'nothing-given',
  'not-open',
  'unknown-kind',
  'bad-props',
  'too-much-gold',
  'too-many-items',
  'bag-full',
] as const;
const takeRefusals = [
  'nothing-given',
  'not-open',
  'unknown-kind',
  'not-enough-gold',
  'not-enough-items',
  'not-yours',
  'item-locked',
] as const;

/** The catalogue only describes the properties to clients. */
export function itemHoldingsStaff(catalogue?: Catalogue): Feature {
  const item = t.object({ id: t.int, kind: t.text(KIND_MAX), props: column(propsSchema(catalogue)) });
  const goods = { gold: t.int, items: t.list(item, GIVEN_MAX), stacks: stacksColumn };
  const desk = feature('linearizable', { ledger: itemLedger, given: push(goods), taken: push(goods) });
  const calls = desk.commandsBy('operator', {
    'holdings.give': call(
      {
        takes: given,
        returns: goods,
        refuses: giveRefusals,
        spends: ({ player }) => ({ player }),
      },
      ({ ledger, tell }, { player, gold, items: kinds, stacks, props }) => {
        if (gold + kinds.length + stacks.length === 0) return reject('nothing-given');
        const holder = ledger.holder(player);
        if (holder === undefined) return reject('not-open');
        const unknown = kindFault(ledger.catalogue, kinds, stacks);
        if (unknown !== undefined) return reject('unknown-kind', unknown);
        const unfit = propsFault(ledger.catalogue, props ?? {});
        if (unfit !== undefined) return reject('bad-props', unfit);
        const refused = ledger.bagRefusal(holder, { gold, items: kinds.length, stacks });
        if (refused) return reject(refused);
        ledger.move(ledger.mint, holder.gold, gold);
        ledger.stacks.mint(player, stacks);
        const ids = kinds.map((kind) => ledger.mintItem(kind, holder, props ?? {}).id);
        const made = { gold, items: ledger.described(ids), stacks };
        tell(player, 'given', made);
        return made;
      },
    ),
    /** `items` lists item IDs. Goods that are locked in an offer, a lot or a letter can't be taken. */
    'holdings.take': call(
      {
        takes: { ...asked, items: t.items(TRADE_ITEMS_MAX).default([]) },
        returns: goods,
        refuses: takeRefusals,
        spends: ({ player, gold, items, stacks }) => ({ player, gold, items, stacks }),
      },
      ({ ledger, tell }, { player, gold, items, stacks }) => {
        if (gold + items.length + stacks.length === 0) return reject('nothing-given');
        const holder = ledger.holderForStaff(player);
        if (holder === undefined) return reject('not-open');
        const refused = ledger.takeRefusal(holder, { gold, items, stacks });
        if (refused) return reject(refused);
        const taken = { gold, items: ledger.described(items), stacks };
        ledger.move(holder.gold, ledger.mint, gold);
        ledger.stacks.burn(player, stacks);
        for (const id of items) ledger.burn(id);
        if (!isBagNumber(player)) tell(player, 'taken', taken);
        return taken;
      },
    ),
  });
  const acting = actingFeature('holdings-staff', 'holdings', calls) as Feature;
  return { ...acting, version: describedVersion('stacks'), migrate: { [holdingsStaff.version]: (state) => state } };
}

/** Returns why a kind can't be given as it's listed, if one can't. */
function kindFault(catalogue: CatalogueIndex, items: readonly string[], stacks: Stacks): string | undefined {
  const kind =
    items.find((each) => !catalogue.isItem(each)) ?? stacks.find((each) => !catalogue.isStack(each.kind))?.kind;
  if (kind === undefined) return undefined;
  if (catalogue.isStack(kind)) return `"${kind}" is counted: list it in stacks`;
  return catalogue.isItem(kind) ? `"${kind}" doesn't stack: list it in items` : `the catalogue has no "${kind}"`;
}

function propsFault(catalogue: CatalogueIndex, props: Props): string | undefined {
  try {
    catalogue.pack(props);
    return undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause.message;
    throw cause;
  }
}
