// The feature `$goods`, which decides the orders and reservations of regions in the shard that keeps their bags.
//
// `region-goods.ts` adds it. It uses the same methods as a studio's rule, so holds, limits and the audit log apply.
// 1. An order is decided once, because its event is taken once. It gets one outcome, also if it throws.
// 2. No time limit ends a reservation here, because its rule may have run. The shard asks the region again instead.
// 3. If a bag's row is gone, its goods wait for staff, unless the region names an heir.
// 4. One entry decides all joined orders of a rule, with its cost. If one is refused, none happens.
// 5. If a realm's shard lacks a player, the hub borrows the player and the bags, and decides in its place.
import type { Decision } from '../../../base/errors.ts';
import { noteLimit } from '../../../base/reached-limits.ts';
import { isBoundSession } from '../../../wire/calls/command.ts';
import { column, t } from '../../../wire/columns.ts';
import { bagNumber, bagOf, isBag, isBagNumber, logOfBag } from '../../../wire/economy/bags.ts';
import { type Catalogue, CatalogueIndex } from '../../../wire/economy/item-catalogue.ts';
import {
  bequeathed,
  type Caller,
  caller,
  type Carried,
  CONTENTS,
  gatheredSet,
  GOODS,
  GOODS_BYTES_MAX,
  joined,
  type JoinedOrder,
  ordered,
  type Refusal,
  reserve,
  reserved,
  reviewed,
  type SentOrder,
  settle,
  settled,
} from '../../../wire/economy/orders.ts';
import { refusalOf } from '../../../wire/economy/restriction-calls.ts';
import { text } from '../../../wire/schema.ts';
import { SANCTIONS } from '../../../wire/staff/sanction-calls.ts';
import { type EventContext, type EventTaker, type Feature, taker } from '../../../world/core/feature.ts';
import type { HasFormerLayout } from '../../../world/core/former-layouts.ts';
import { runningFeaturesOf } from '../../../world/core/log-features.ts';
import { nestedContextOf } from '../../../world/core/nested-context.ts';
import { barredBy, type SanctionList } from '../../../world/core/sanctions.ts';
import { hasSpareRoom } from '../../../world/visits/spare-room.ts';
import { isOwnFeature } from '../../../world/core/stock-mark.ts';
import type { CallUnderWay, Capability } from '../../core/capability.ts';
import { type Call, runRule } from '../../core/entry.ts';
import type { FeatureState } from '../../core/feature-state.ts';
import { type ContextOf, helperFeature } from '../../builder/feature.ts';
import { itemHoldings } from '../../goods/goods-parts.ts';
import type { ItemStake } from '../../goods/item-holdings.ts';
import { type Described, optionsOf } from '../../core/described.ts';
import { Names } from '../../core/names.ts';
import { reject } from '../../core/reject.ts';
import { table } from '../../core/table.ts';
import { takes } from '../../builder/takes.ts';
import { type Contents, contentsIn, delayedFor, oweOutcome } from './contents-feature.ts';
import type { OrderedWork, Payment } from '../order-types.ts';
import { type NotedRule, withNoteMarks } from '../personal-notes.ts';
import type { OrderAlerts } from '../../../world/findings/order-alerts.ts';
import { stakeFor } from '../cost-kinds.ts';
import { answerSet, gather, type SetOutcome } from './order-sets.ts';
import { type Forfeit, forfeiting, forfeitRefund, withForfeits } from './forfeits.ts';
import { carryOut, ownersIn } from '../order-work.ts';
import { abandonedBags, noteHeir, withHeirs } from '../../bags/heirs.ts';
import { encodeEvent, type EventShape } from '../../../wire/events/events.ts';
import { homeHooksOf } from '../../../world/division/home-hooks.ts';
import { probeTaker } from '../../../world/rewinds/outcome-probes.ts';
import type { WithCarriedRows } from '../../homes/row-timers.ts';
import { carrierOf, withCarriedRows } from './carried-rows.ts';

const ASK_AGAIN_MS = 60_000;
const LISTED_MAX = 100;
/** An outcome must fit in an event. */
const DETAIL_CHARACTERS_MAX = 200;
const FAULTY: Refusal = { reason: 'faulty-call', detail: '' };

const regions: Capability<{ readonly contents: Contents; readonly call: CallUnderWay }, 'linearizable'> = {
  kind: 'capability',
  of: CONTENTS,
  guarantee: 'linearizable',
  open: (contents, call) => ({ contents: contents as Contents, call }),
  look: () => ({}),
};

const parts = helperFeature({
  goods: itemHoldings,
  regions,
  reservations: table({
    id: t.text(64).key,
    by: column<Caller>(caller),
    log: t.int,
    stake: column<string>(text(0, GOODS_BYTES_MAX)),
    asksAt: t.time,
  }),
  abandoned: abandonedBags,
});
type Context = ContextOf<typeof parts> & {
  readonly forfeits: { get(id: string): Forfeit | undefined; delete(id: string): boolean };
};

const rules = parts
  .at('reservations.asksAt', ({ reservations, regions: { call }, now }, { id, by, log }) => {
    if (hasSpareRoom(call, log)) call.entry.emit(reserved, { id, by, refusal: null }, { to: log, keep: 'always' });
    reservations.update(id, { asksAt: now + ASK_AGAIN_MS });
  })
  .commandsBy('operator', {
    destroy: takes({ bags: t.distinct(t.int, LISTED_MAX) }, ({ abandoned, goods, regions: { contents } }, { bags }) => {
      const { guard } = contents.ledger;
      // A realm's bag brings its row along.
      for (const bag of bags) if (guard?.keeperOf(logOfBag(bag)) !== undefined) guard.touches(bag);
      for (const bag of bags) {
        if (!abandoned.delete(bag)) return reject('not-abandoned', `bag ${bag} isn't listed, so nothing was destroyed`);
        goods.take(bagOf(bag, 1), 'all');
      }
      return undefined;
    }),
  })
  .queriesBy('operator', {
    abandoned: takes({ after: t.int.default(0) }, ({ abandoned }, { after }) => abandoned.all(after, LISTED_MAX)),
  });

export type Assemble = (described: WithCarriedRows) => Feature<FeatureState>;

const described: Described = {
  name: GOODS,
  plan: {
    ...rules['~plan'],
    storage: { reservations: { told: [] }, abandoned: { told: [] } },
  },
  names: new Names({}),
};

/** `assemble` turns a described feature into the one that a log runs. */
export function goodsFeature(
  catalogue: Catalogue,
  reports: readonly NotedRule[],
  alerts: OrderAlerts,
  assemble: Assemble,
): Feature<FeatureState> & HasFormerLayout {
  const plan = withForfeits(withHeirs(described.plan));
  const made = assemble({ ...described, plan, carrierOf });
  return {
    ...made,
    // Code of 0.3.0 has saved neither heirs nor forfeits.
    '~formerLayout': () => assemble(described) as Feature,
    ...(made.slots && { ...forfeiting, slots: withCarriedRows(made.slots) }),
    events: [
      ...orderTakers(catalogue, reports, alerts),
      naming(({ by }) => [by.player], reserve, takeReservation),
      naming(({ by }) => [by.player], settle, takeVerdict),
      naming(({ bag }) => [bag], reviewed, takeReview),
      naming(({ bag }) => [bag], bequeathed, takeBequest),
      probeTaker<FeatureState>(GOODS, { held: (state, probe) => delayedFor(contentsIn(state), probe) }),
    ],
  };
}

/** Returns a taker that first asks for the owners of a realm's event, because their slots have its rows. */
function naming<Args>(
  ownersOf: (args: Args) => readonly number[],
  event: EventShape<Args>,
  take: EventTaker<FeatureState, Args>['take'],
): EventTaker<FeatureState> {
  const withOwners: typeof take = (state, args, context) => {
    const { guard } = contentsIn(state).ledger;
    if (guard?.keeperOf(context.origin) !== undefined) for (const owner of ownersOf(args)) guard.touches(owner);
    take(state, args, context);
  };
  return { ...taker(event, withOwners), inRealm: { ownersOf } };
}

function orderTakers(
  catalogue: Catalogue,
  reports: readonly NotedRule[],
  alerts: OrderAlerts,
): readonly EventTaker<FeatureState>[] {
  const index = new CatalogueIndex(catalogue);
  // A region may get a new kind before the economy does. Its order then waits for the publish.
  const isUnderstood = (order: SentOrder): boolean => {
    const work = workOf(order);
    if (work.kind !== 'give') return true;
    const props = Object.keys(work.options?.props ?? {});
    return index.has(work.given) && props.every((prop) => catalogue.props.some(({ name }) => name === prop));
  };
  const spoiled = (state: FeatureState, order: SentOrder, context: EventContext): void =>
    oweOutcome(contentsIn(state), { ...order, refusal: FAULTY }, context);
  const count = (orders: readonly (SentOrder | JoinedOrder)[], refusal: Refusal, { here }: EventContext): void => {
    const [first] = orders;
    if (refusal === null || first === undefined) return;
    const refused = { rule: first.by.call, reason: refusal.reason };
    // A player's answer doesn't undo the rule's rows.
    const isAnswered = first.isAwaited && !('set' in first && first.set.hasChanges);
    if (isAnswered || orders.some(({ report }) => report !== null)) alerts.count(here, refused, true);
    else alerts.unhandled(here, refused, 'set' in first);
  };
  const takeSingle = (state: FeatureState, order: SentOrder, context: EventContext): void =>
    count([order], takeOrder(state, order, context), context);
  const ending =
    (decide: typeof decideSet): TakeSet =>
    (state, orders, context) => {
      const outcome = decide(state, orders, context);
      answerSet(contentsIn(state), orders, outcome, context);
      count(orders, outcome.refusal, context);
    };
  const [takeSet, spoilSet] = [ending(decideSet), ending(() => ({ refusal: FAULTY }))];
  return [
    { ...naming(ownersOfOrder, { ...withNoteMarks(ordered, reports), isUnderstood }, takeSingle), spoiled },
    {
      ...taker({ ...withNoteMarks(joined, reports), isUnderstood }, gathering(takeSet)),
      spoiled: gathering(spoilSet),
      inRealm: { gather: gatherInRealm },
    },
    { ...naming((orders) => orders.flatMap(ownersOfOrder), gatheredSet, takeSet), spoiled: spoilSet },
  ];
}

type TakeSet = (state: FeatureState, orders: readonly JoinedOrder[], context: EventContext) => void;

function gathering(takeSet: TakeSet) {
  return (state: FeatureState, order: JoinedOrder, context: EventContext): void => {
    const orders = gather(contentsIn(state), order, homeHooksOf(context)?.hasLateWork !== true);
    return orders === undefined ? fetchPlayers(state, order) : takeSet(state, orders, context);
  };
}

function gatherInRealm(state: FeatureState, order: JoinedOrder): Uint8Array | undefined {
  const orders = gather(contentsIn(state), order, true);
  return orders && encodeEvent(gatheredSet, orders);
}

function ownersOfOrder(order: SentOrder): readonly number[] {
  const work = workOf(order);
  if (work.kind === 'pay') return [order.by.player];
  // A rule may pass on a client's number, which is no player if it looks like a bag.
  return ownersIn(work).flatMap((owner) => (isBag(owner) ? bagNumber(owner) : isBagNumber(owner) ? [] : owner));
}

function takeOrder(state: FeatureState, order: SentOrder, context: EventContext): Refusal {
  const { by, isAwaited, isByStaff } = order;
  // A command that doesn't wait for its order has succeeded already, so a later ban doesn't concern it.
  const refusal = refusalIn(
    (isAwaited ? barred(by, context) : undefined) ??
      runFor(state, { by, heedsOwners: !isByStaff, isAwaited }, context, (given) => runOrder(given, order)),
  );
  oweOutcome(contentsIn(state), { ...order, refusal }, context);
  return refusal;
}

function decideSet(state: FeatureState, orders: readonly JoinedOrder[], context: EventContext): SetOutcome {
  const [first] = orders as readonly [JoinedOrder];
  const [{ by, isByStaff, isAwaited, set }, work] = [first, workOf(first)];
  for (const order of orders) fetchPlayers(state, order);
  let culprit: JoinedOrder | undefined;
  const runAll = (given: Context): unknown => {
    for (const order of orders) {
      const refused = runOrder(given, order);
      if (refused === undefined) continue;
      culprit = order;
      return refused;
    }
    return undefined;
  };
  const takeBack = nestedContextOf(context).mark();
  // A rule that has changed rows has succeeded already, so a later ban doesn't concern it.
  const ban = isAwaited && !set.hasChanges ? barred(by, context) : undefined;
  const refusal = refusalIn(ban ?? runFor(state, { by, heedsOwners: !isByStaff, isAwaited }, context, runAll));
  if (refusal !== null && work.kind === 'pay') {
    // Otherwise the audit log would name the command twice.
    takeBack();
    runFor(state, { by, heedsOwners: false }, context, (given) => refund(given, by.player, work.id));
  }
  return { refusal, culprit };
}

/** Lets the hub borrow all players of a set at once. A try would stop at the first one who is absent. */
function fetchPlayers(state: FeatureState, order: SentOrder): void {
  const work = workOf(order);
  for (const owner of work.kind === 'pay' ? [order.by.player] : ownersIn(work))
    if (typeof owner === 'number') contentsIn(state).ledger.holder(owner);
}

/** Returns the order's refusal. */
function runOrder(context: Context, order: SentOrder): unknown {
  const [{ goods, abandoned }, { contents, call }, work] = [context, context.regions, workOf(order)];
  if (work.kind === 'pay') return refusing(pay(context, order.by.player, work));
  // A row has these bags. If it's gone by now, the region reports that again when it gets their contents.
  for (const bag of order.bags) abandoned.delete(bag);
  return refusing(carryOut(work, { goods, call, ledger: contents.ledger })) ?? (call as Call).pendingRefusal;
}

/** If a loss has ended the reservation, the player pays from their free goods. */
function pay(context: Context, player: number, { id, cost }: Payment): string | undefined {
  const stake = release(context, id) ?? stakeFor(JSON.stringify(cost), player, context.goods);
  const refusal = typeof stake === 'string' ? stake : context.goods.take(player, stake);
  // The rule has run, so a hold doesn't stop its payment.
  (context.regions.call as Call).pendingRefusal = undefined;
  return refusal;
}

/** Ends a reservation, and returns its goods. */
function release({ goods, reservations, forfeits }: Context, id: string): ItemStake | undefined {
  const row = reservations.get(id);
  if (row === undefined) return undefined;
  const stake = JSON.parse(row.stake) as ItemStake;
  reservations.delete(id);
  forfeits.delete(id);
  goods.free(row.by.player, stake);
  return stake;
}

/** Gives a cost back, unless its player has died meanwhile. */
function refund(context: Context, player: number, id: string): void {
  const [{ goods, regions }, forfeit] = [context, context.forfeits.get(id)];
  const stake = release(context, id);
  if (stake === undefined || forfeit === undefined) return;
  forfeitRefund({ goods, call: regions.call, ledger: regions.contents.ledger }, player, stake, forfeit);
}

function workOf({ work }: SentOrder): OrderedWork | Payment {
  return JSON.parse(work) as OrderedWork | Payment;
}

function takeReservation(state: FeatureState, { id, by, stake }: Carried<typeof reserve>, context: EventContext): void {
  const { origin: log } = context;
  const decision =
    barred(by, context) ??
    runFor(state, { by, heedsOwners: false }, context, ({ goods, reservations, now }) => {
      // A guest may use goods up, though `hold` counts as giving.
      if (goods.restriction(by.player) === 'goods-held') return refusalOf('goods-held', by.player);
      const held = stakeFor(stake, by.player, goods);
      if (typeof held === 'string') return refusing(held);
      reservations.insert({ id, by, log, stake: JSON.stringify(held), asksAt: now + ASK_AGAIN_MS });
      return refusing(goods.hold(by.player, held));
    });
  nestedContextOf(context).emitSurely(reserved, { id, by, refusal: refusalIn(decision) }, log);
}

/** The rule has run, so neither a ban nor a hold stops its payment. */
function takeVerdict(state: FeatureState, { id, by, isPaid }: Carried<typeof settle>, context: EventContext): void {
  runFor(state, { by, heedsOwners: false }, context, (given) => {
    if (!isPaid) return refund(given, by.player, id);
    const stake = release(given, id);
    if (stake !== undefined) given.goods.take(by.player, stake);
  });
  nestedContextOf(context).emitSurely(settled, { id, by }, context.origin);
}

function takeReview(state: FeatureState, { bag, isGone }: Carried<typeof reviewed>, context: EventContext): void {
  const by = { call: reviewed.name, player: 0, session: 0, number: 0 };
  runFor(state, { by, heedsOwners: false }, context, ({ abandoned, regions: { contents }, now }) => {
    if (!isGone || !contents.ledger.isFilled(bag)) abandoned.delete(bag);
    else if (abandoned.get(bag) === undefined) {
      abandoned.insert({ bag, reportedAt: now });
      noteLimit('abandoned-bags', GOODS);
    }
  });
  if (!isGone)
    oweOutcome(contentsIn(state), { by, isAwaited: false, report: null, bags: [bag], refusal: null }, context);
}

function takeBequest(state: FeatureState, bequest: Carried<typeof bequeathed>, context: EventContext): void {
  const by = { call: bequeathed.name, player: 0, session: 0, number: 0 };
  runFor(state, { by, heedsOwners: false }, context, (given) => noteHeir(given, bequest));
}

const OPTIONS = optionsOf(described, GOODS);

/** Runs work as the regional rule `by`. The audit log names that rule, and a command is judged by its own session. */
function runFor(
  state: FeatureState,
  { by, heedsOwners, isAwaited }: { readonly by: Caller; readonly heedsOwners: boolean; readonly isAwaited?: boolean },
  context: EventContext,
  work: (context: Context) => unknown,
): Decision<unknown> {
  const means = nestedContextOf(context);
  const restrictionOf: typeof means.restrictionOf = (owner) =>
    means.restrictionOf(owner) ?? (owner === by.player && isBoundSession(by.session) ? 'may-not-give' : undefined);
  const entry = { ...context, within: { ...means, restrictionOf } };
  means.sends(by);
  const askingPlayer = isAwaited === true ? by.player : 0;
  const options = { ...OPTIONS, at: `${by.call} in the economy`, heedsOwners, askingPlayer };
  return runRule(state, entry, options, (given) => work(given as Context));
}

/** A region may hear of a ban later than the economy. */
function barred(by: Caller, context: EventContext): Decision<never> | undefined {
  const part = runningFeaturesOf(context).find(
    (each) => each.feature.name === SANCTIONS && !isOwnFeature(each.feature),
  );
  return part && barredBy(part.state as SanctionList, { ...by, nowMs: context.nowMs });
}

function refusing(reason: string | undefined): { readonly kind: 'rejected'; readonly reason: string } | undefined {
  return reason === undefined ? undefined : { kind: 'rejected', reason };
}

function refusalIn(decision: Decision<unknown>): Refusal {
  if (decision.kind === 'done') return null;
  return { reason: decision.reason, detail: (decision.detail ?? '').slice(0, DETAIL_CHARACTERS_MAX).toWellFormed() };
}
