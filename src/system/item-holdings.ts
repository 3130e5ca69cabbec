// Version 4 of `holdings`, for worlds with a catalogue. Its answers also show stacks, properties and slots.
//
// `presets/catalogue-versions.ts` puts it in place of version 3, whose rules it shares. It loads that version's state.
import { type Decision, done, rejected } from '../base/errors.ts';
import { amountWithin, firstWithin } from '../base/reached-limits.ts';
import { GOLD_MAX, HELD_ITEMS_MAX } from '../wire/calls/calls.ts';
import { itemShapes, type ItemsView, NO_STACKS, STACK_KINDS_MAX } from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import type { CountedQuery } from '../world/core/counting.ts';
import { command, type Feature, query, travelling } from '../world/core/feature.ts';
import { vouched } from '../world/core/idle-promise.ts';
import { ItemLedger } from '../world/ledger/item-ledger.ts';
import { type Ledger, wireKind } from '../world/ledger/ledger.ts';
import { applyOpen, holdings } from './holdings.ts';
import { watchedHoldings } from './watched-holdings.ts';
import { BAGS_PER_PAGE, filledBags, isBagNumber } from '../wire/economy/bags.ts';

const VERSION = 4;

/** Returns whether a world has stacks, given its version of `holdings`. */
export function hasStacks(version: number | undefined): boolean {
  return version === VERSION;
}

/** The catalogue only describes the answers. The rules read the one that the ledger has recorded. */
export function itemHoldingsFeature(catalogue?: Catalogue): Feature {
  const shapes = itemShapes(catalogue);
  const open = command('player', shapes.open, (ledger: ItemLedger, _none, context) => {
    const opened = applyOpen(ledger, null, context);
    return opened.kind === 'done' ? done(viewOf(ledger, context.player)) : opened;
  });
  const audit: CountedQuery<ItemLedger> = {
    ...query('operator', shapes.audit, (ledger: ItemLedger) => done(ledger.audit())),
    count: (ledger) => ledger.count(),
  };
  const mine = query('player', shapes.mine, (ledger: ItemLedger, _none, { player }) => readOf(ledger, player));
  return vouched<Feature<ItemLedger>>({
    ...(holdings as Feature<ItemLedger>),
    version: VERSION,
    stockTraits: { ...holdings.stockTraits, keepsStacks: true },
    migrate: { [holdings.version]: (plain: Ledger) => ItemLedger.from(plain) },
    commands: { open: travelling(() => ({ isFirst: true }), open) },
    queries: {
      mine: { ...mine, isAtHome: true },
      of: query('operator', shapes.of, (ledger: ItemLedger, { player }) => readOf(ledger, player)),
      audit,
      bags: query('operator', filledBags, (ledger: ItemLedger, { after }) =>
        done(
          ledger
            .filledBags(after, BAGS_PER_PAGE)
            .map((bag) => ({ bag, gold: ledger.bag(bag).gold.balance, used: ledger.placesOf(bag) })),
        ),
      ),
      ...watchedHoldings(shapes.mine.value, readOf),
    },
    create: () => new ItemLedger(),
    load: (reader) => ItemLedger.load(reader),
    facts: (ledger) => ledger.takeFacts(),
  }) as Feature;
}

function readOf(ledger: ItemLedger, player: number): Decision<ItemsView, 'not-open'> {
  if (isBagNumber(player)) {
    // Only a bag's row knows its size.
    const bag = { used: ledger.placesOf(player), size: 0 };
    return done({ ...viewOf(ledger, player), gold: ledger.bag(player).gold.balance, bag });
  }
  return ledger.rows.balance(player) === undefined ? rejected('not-open') : done(viewOf(ledger, player));
}

/** Goods that are locked in other shards count as locked. Those are accepted even above the limits. */
function viewOf(ledger: ItemLedger, player: number): ItemsView {
  const { rows, catalogue, equipment } = ledger;
  const { gold = 0, goldLocked = 0 } = rows.balance(player) ?? {};
  const there = ledger.others?.standing(player);
  const here = rows.itemsOf(player).map(({ id, kind, lockedIn }) => {
    const slot = equipment.slotOf(id) ?? null;
    return { id, kind: wireKind(kind), locked: lockedIn !== 0, props: ledger.propsOf(id), slot };
  });
  const standing = [...(ledger.others?.wornAway?.(player) ?? []), ...(there?.items ?? [])].map(
    ({ id, kind, packed = '', slot = '' }) => {
      return { id, kind, locked: true, props: catalogue.unpack(packed), slot: slot === '' ? null : slot };
    },
  );
  const stacks = new Map(ledger.stacks.of(player).map(({ kind, count, locked }) => [kind, { kind, count, locked }]));
  for (const { kind, count } of there?.stacks ?? NO_STACKS) {
    const known = stacks.get(kind) ?? { kind, count: 0, locked: 0 };
    stacks.set(kind, { ...known, locked: known.locked + count });
  }
  return {
    gold: amountWithin(gold, GOLD_MAX, 'shown-gold'),
    goldLocked: amountWithin(goldLocked + (there?.gold ?? 0), GOLD_MAX, 'shown-gold'),
    items: firstWithin([...here, ...standing], HELD_ITEMS_MAX, 'listed-holdings'),
    stacks: firstWithin([...stacks.values()], STACK_KINDS_MAX, 'listed-holdings'),
    bag: { used: ledger.placesOf(player), size: catalogue.data.bag },
  };
}
