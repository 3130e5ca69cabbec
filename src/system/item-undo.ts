// The version of `undo` for worlds with a catalogue: it also takes stacks, and keeps the properties of taken items.
//
// `presets/catalogue-versions.ts` puts it in place of `undo.ts`, whose invariants and other calls it keeps.
// 1. A stack is taken like gold. Its locked part waits until it's free.
// 2. An equipped item isn't locked, so it's taken at once. It comes back with its number and properties, unequipped.
// 3. Stacks that a player paid to the exploit are refunded like gold, even into a full bag.
import type { OfferedBy } from '../authoring/builder/feature.ts';
import { call, feature, itemLedger, type ObjectOf, push, reject, stockFeature, t, table } from '../authoring/index.ts';
import { HELD_ITEMS_MAX } from '../wire/calls/calls.ts';
import { column, saidSchema } from '../wire/columns.ts';
import {
  type Props,
  propsSchema,
  STACK_MAX,
  type Stacks,
  stacksColumn,
  STAKE_KINDS_MAX,
} from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import type { Schema } from '../wire/schema.ts';
import type { Feature } from '../world/core/feature.ts';
import type { ItemLedger } from '../world/ledger/item-ledger.ts';
import { KIND_MAX } from '../world/ledger/ledger.ts';
import type { WideTravel } from '../world/shards/older/transfers.ts';
import {
  addLosses,
  type Desk,
  dueLoss,
  fetchingRefunds,
  giveBack,
  LOSSES_AT_ONCE,
  type LossRow,
  lossesOf,
  PLANS_MAX,
  refundWithin,
  settle,
  type StackColumn,
  TAKEN_AT_ONCE,
  takeFrom,
  takenFrom,
  takenLoss,
  takenShareOf,
  undoCalls,
  undoColumns,
} from './undo.ts';
import { isBagNumber } from '../wire/economy/bags.ts';
import { amountWithin } from '../base/reached-limits.ts';

/** One loss names at most this many kinds of stacks. */
const KINDS_MAX = 1_000;
/** The JSON of an item's properties is much shorter. */
const PROPS_TEXT_MAX = 20_000;

const { gold, items, numbered, one, planned, loss, text } = undoColumns;
const stacks = t.list(t.object({ kind: t.text(1, KIND_MAX), count: t.int(1, STACK_MAX) }), KINDS_MAX);
const someStacks = stacks.default([]);
const plannedStacks = { stacks: someStacks, stacksRefund: someStacks };
/** `t.object` would fill in no defaults, and commands leave out the stacks of a loss that has none. */
const plannedColumns = { ...planned, ...plannedStacks };
const plannedLoss = column(saidSchema(plannedColumns) as Schema<ObjectOf<typeof plannedColumns>>);
const stackLoss = { ...loss, ...plannedStacks, stacksLeft: someStacks, stacksTaken: someStacks };
const goods = { gold, items, stacks };

const desk = feature('linearizable', {
  ...undoCalls.parts,
  ledger: itemLedger,
  losses: table({
    plan: t.int.key,
    ...stackLoss,
    player: t.player.key.index,
    stacksRefunded: someStacks,
    /** The properties are JSON, so that the saved bytes don't depend on the catalogue. */
    propsTaken: t.list(t.object({ id: t.int, props: t.text(PROPS_TEXT_MAX) }), HELD_ITEMS_MAX).default([]),
  }),
  taken: push({ plan: t.int, ...goods, text }),
  givenBack: push({ plan: t.int, ...goods }),
});

const commands = desk.commandsBy('operator', {
  add: call(
    {
      takes: { ...numbered, losses: t.list(plannedLoss, LOSSES_AT_ONCE) },
      refuses: ['no-such-plan', 'already-approved', 'too-many-players'],
    },
    (state, { plan, losses }) => {
      const whole = losses.map((each) => ({
        ...each,
        stacks: summed(each.stacks),
        stacksRefund: summed(each.stacksRefund),
      }));
      const fresh = whole.map((each) => ({
        ...each,
        stacksLeft: each.stacks,
        stacksTaken: [],
        stacksRefunded: [],
        propsTaken: [],
      }));
      const refused = addLosses(shared(state), plan, fresh);
      if (refused) return reject(refused);
    },
  ),
  take: call(
    {
      takes: { ...one, goldLeft: gold, itemsLeft: t.items(TAKEN_AT_ONCE), stacksLeft: stacksColumn.default([]) },
      returns: { ...goods, left: t.int },
      refuses: ['not-in-plan', 'not-approved', 'not-open'],
      spends: ({ player, goldLeft, itemsLeft, stacksLeft }) => {
        return { player, gold: goldLeft, items: itemsLeft, stacks: stacksLeft, isAtMost: true };
      },
    },
    (state, { plan, player, goldLeft, itemsLeft, stacksLeft }) => {
      const due = dueLoss(shared(state), { plan, player });
      if (typeof due === 'string') return reject(due);
      const { ledger } = state;
      const { row, holder } = due;
      const seen = ledger.described(itemsLeft.filter((id) => ledger.rows.item(id) !== undefined));
      const { taken: stacksTaken, rest } = takeStacks(ledger, row, stacksLeft);
      const after = takeFrom(ledger, holder, rest, { gold: goldLeft, items: itemsLeft });
      const gone = seen.filter(({ id }) => ledger.rows.item(id) === undefined);
      const kept = gone.map(({ id, props }) => ({ id, props: JSON.stringify(props) }));
      const propsTaken = [...(row.propsTaken ?? []), ...kept];
      const stacksRefunded = refundStacks(ledger, after);
      const { left, ...plain } = settle(shared(state), due, { ...after, propsTaken, stacksRefunded });
      const taken = { plan, ...plain, stacks: stacksTaken };
      if (taken.gold + taken.items.length + taken.stacks.length > 0 && !isBagNumber(player))
        state.tell(player, 'taken', { ...taken, text: due.text });
      return { ...taken, left };
    },
  ),
  /** `unknown-kind` means that the catalogue has changed since, and can't hold a taken kind any more. */
  giveBack: call(
    {
      takes: one,
      returns: goods,
      refuses: [
        'not-in-plan',
        'nothing-taken',
        'not-open',
        'unknown-kind',
        'too-much-gold',
        'too-many-items',
        'bag-full',
      ],
    },
    (state, { plan, player }) => {
      const found = takenLoss(shared(state), { plan, player });
      if (typeof found === 'string') return reject(found);
      const { ledger } = state;
      const { goldTaken, itemsTaken, stacksTaken = [], propsTaken = [], stacksRefunded = [] } = found.row;
      const unfit =
        stacksTaken.find(({ kind }) => !ledger.catalogue.isStack(kind)) ??
        itemsTaken.find(({ kind }) => ledger.catalogue.isStack(kind));
      if (unfit !== undefined) return reject('unknown-kind', unfit.kind);
      const refund = summed(
        stacksRefunded.map(({ kind, count }) => ({
          kind,
          count: refundWithin(state, count, ledger.stacks.free(player, kind)),
        })),
      );
      const comes = { gold: goldTaken, items: itemsTaken.length, stacks: stacksTaken };
      const refused = ledger.bagRefusal(found.holder, comes, { stacks: refund });
      if (refused !== undefined) return reject(refused);
      const back = { ...giveBack(shared(state), found), stacks: stacksTaken };
      for (const { id, props } of propsTaken) ledger.setProps(id, JSON.parse(props) as Props, ledger.catalogue.stored);
      ledger.stacks.burn(player, refund);
      ledger.stacks.mint(player, stacksTaken);
      if (!isBagNumber(player)) state.tell(player, 'givenBack', back);
      return back;
    },
  ),
});

/** These commands replace those of `undo.ts` in a world with a catalogue. */
export type ItemUndoCommands = OfferedBy<typeof commands>['outside'];

/** The catalogue only describes the properties to clients. */
export function itemUndo(catalogue?: Catalogue): Feature {
  const thing = t.object({ id: t.int, kind: t.text(1_000), props: column(propsSchema(catalogue)) });
  const lost = { plan: t.int, gold, items: t.list(thing, HELD_ITEMS_MAX), stacks, text, isGivenBack: t.flag };
  const own = commands
    .queriesBy('operator', {
      losses: call(
        { takes: { ...numbered, after: t.int }, returns: t.list(t.object(stackLoss), LOSSES_AT_ONCE) },
        (state, { plan, after }) => lossesOf(shared(state), plan, after).map(withStacks),
      ),
    })
    .queries({
      mine: call({ returns: t.list(t.object(lost), PLANS_MAX) }, (state) =>
        takenFrom(shared(state), state.player).map(({ row, shown }) => ({
          ...shown,
          items: row.itemsTaken.map((item) => ({ ...item, props: propsIn(state.ledger, row, item.id) })),
          stacks: row.stacksTaken ?? [],
        })),
      ),
    });
  const [former, plan] = [undoCalls['~plan'], own['~plan']];
  const all = {
    ...former,
    parts: plan.parts,
    commands: { ...former.commands, ...plan.commands },
    queries: { ...former.queries, ...plan.queries },
  };
  return fetchingRefunds(stockFeature('undo', { ...own, '~plan': all }) as Feature, refundOf);
}

function refundOf(row: LossRow): WideTravel {
  const { refund, stacksRefunded = [] } = row;
  const [first, furtherStacks] = [stacksRefunded.slice(0, STAKE_KINDS_MAX), stacksRefunded.slice(STAKE_KINDS_MAX)];
  return { gold: takenShareOf(row, refund), stacks: first, furtherStacks, isAtMost: true };
}

/** Returns the context as the rules of `undo.ts` see it. They pass the further columns of a loss through. */
function shared(state: { readonly losses: object }): Desk {
  return state as unknown as Desk;
}

function withStacks(row: LossRow): LossRow & Record<StackColumn, Stacks> {
  return { stacks: [], stacksLeft: [], stacksTaken: [], stacksRefund: [], ...row };
}

/** Burns the free stacks, and leaves locked ones for a later try. The player no longer has the rest. */
function takeStacks(
  ledger: ItemLedger,
  row: LossRow,
  asked: Stacks,
): { readonly taken: Stacks; readonly rest: LossRow } {
  const { player, stacksLeft = [], stacksTaken = [] } = row;
  const away = ledger.others?.lockedElsewhere?.(player)?.stacks ?? [];
  const parts = stacksLeft.map(({ kind, count: owed }) => {
    const wanted = Math.min(owed, asked.find((each) => each.kind === kind)?.count ?? 0);
    const count = Math.min(wanted, ledger.stacks.free(player, kind));
    const locked = ledger.stacks.locked(player, kind) + (away.find((each) => each.kind === kind)?.count ?? 0);
    return { kind, count, left: owed - wanted + Math.min(wanted - count, locked) };
  });
  const taken = summed(parts);
  ledger.stacks.burn(player, taken);
  const left = summed(parts.map(({ kind, left: count }) => ({ kind, count })));
  return { taken, rest: { ...row, stacksLeft: left, stacksTaken: summed([...stacksTaken, ...taken]) } };
}

/** Pays the stacks that are due for the goods taken so far. Returns all stacks that this loss has refunded. */
function refundStacks(ledger: ItemLedger, row: LossRow): Stacks {
  const { player, stacksRefund = [], stacksRefunded = [] } = row;
  const due = stacksRefund
    .filter(({ kind }) => ledger.catalogue.isStack(kind))
    .map(({ kind, count: whole }) => {
      const paid = stacksRefunded.find((each) => each.kind === kind)?.count ?? 0;
      const room = STACK_MAX - ledger.stacks.free(player, kind) - ledger.stacks.locked(player, kind);
      return { kind, count: amountWithin(takenShareOf(row, whole) - paid, room, 'undo-refunds') };
    });
  ledger.stacks.mint(player, summed(due));
  return summed([...stacksRefunded, ...due]);
}

/** Returns each kind once, and leaves out those with a count of 0. */
function summed(some: Stacks): Stacks {
  const sums = new Map<string, number>();
  for (const { kind, count } of some) if (count > 0) sums.set(kind, Math.min(STACK_MAX, (sums.get(kind) ?? 0) + count));
  return Array.from(sums, ([kind, count]) => ({ kind, count }));
}

/** A property that the catalogue got after the item was taken has its default. */
function propsIn({ catalogue }: Pick<ItemLedger, 'catalogue'>, { propsTaken = [] }: LossRow, id: number): Props {
  const kept = propsTaken.find((each) => each.id === id)?.props ?? '{}';
  return { ...catalogue.unpack(catalogue.pack({})), ...(JSON.parse(kept) as Props) };
}
