// The feature `$goods`, which decides the orders and reservations of regions in the economy's hub.
//
// `region-goods.ts` adds it. It uses the same methods as a studio's rule, so holds, limits and the audit log apply.
// 1. An order is decided once, because its event is taken once. It gets one outcome, also if it throws.
// 2. No time limit ends a reservation here, because its rule may have run. The hub asks the region again instead.
// 3. Only staff destroy the goods of a bag whose row is gone, because a restore or a publish may bring the row back.
import { FIRST_LEVELS } from '../../base/api-level.ts';
import type { Decision } from '../../base/errors.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { isBoundSession } from '../../wire/calls/command.ts';
import { column, t } from '../../wire/columns.ts';
import { bagOf } from '../../wire/economy/bags.ts';
import { type Catalogue, CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import {
  type Caller,
  caller,
  type Carried,
  CONTENTS,
  GOODS,
  GOODS_BYTES_MAX,
  ordered,
  type Refusal,
  reserve,
  reserved,
  reviewed,
  type SentOrder,
  settle,
  settled,
} from '../../wire/economy/orders.ts';
import { refusalOf } from '../../wire/economy/restriction-calls.ts';
import { text } from '../../wire/schema.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { type EventContext, type Feature, taker } from '../../world/feature.ts';
import { runningFeaturesOf } from '../../world/log-features.ts';
import { nestedContextOf } from '../../world/nested-context.ts';
import { barredBy, type SanctionList } from '../../world/sanctions.ts';
import { hasSpareRoom } from '../../world/spare-room.ts';
import { isOwnFeature } from '../../world/stock-mark.ts';
import type { CallUnderWay, Capability } from '../capability.ts';
import { runRule } from '../entry.ts';
import type { FeatureState } from '../feature-state.ts';
import { type ContextOf, feature } from '../feature.ts';
import { itemHoldings } from '../holdings.ts';
import type { ItemStake } from '../item-holdings.ts';
import { type Described, optionsOf } from '../logged-calls.ts';
import { loggedFeature } from '../logged-feature.ts';
import { Names } from '../names.ts';
import { reject } from '../reject.ts';
import { table } from '../table.ts';
import { takes } from '../takes.ts';
import { type Contents, oweContents, oweOutcome } from './contents-feature.ts';
import type { OrderedWork } from './order-types.ts';
import { type NotedRule, withNoteMarks } from './personal-notes.ts';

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

const parts = feature('linearizable', {
  goods: itemHoldings,
  regions,
  reservations: table({
    id: t.text(64).key,
    by: column<Caller>(caller),
    log: t.int,
    stake: column<string>(text(0, GOODS_BYTES_MAX)),
    asksAt: t.time,
  }),
  abandoned: table({ bag: t.int.key, reportedAt: t.int }),
});
type Context = ContextOf<typeof parts>;

const rules = parts
  .at('reservations.asksAt', ({ reservations, regions: { call }, now }, { id, by, log }) => {
    if (hasSpareRoom(call, log)) call.entry.emit(reserved, { id, by, refusal: null }, { to: log, keep: 'always' });
    reservations.update(id, { asksAt: now + ASK_AGAIN_MS });
  })
  .commandsBy('operator', {
    destroy: takes({ bags: t.distinct(t.int, LISTED_MAX) }, ({ abandoned, goods }, { bags }) => {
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

const described: Described = {
  name: GOODS,
  plan: {
    ...rules['~plan'],
    apiLevel: FIRST_LEVELS.bags,
    storage: { reservations: { told: [] }, abandoned: { told: [] } },
  },
  names: new Names({}),
  takersOf: () => [],
};

export function goodsFeature(catalogue: Catalogue, reports: readonly NotedRule[]): Feature<FeatureState> {
  const index = new CatalogueIndex(catalogue);
  // A region may get a new kind before the economy does. Its order then waits for the publish.
  const isUnderstood = (order: SentOrder): boolean => {
    const work = JSON.parse(order.work) as OrderedWork;
    if (work.kind !== 'give') return true;
    const props = Object.keys(work.options?.props ?? {});
    return index.has(work.given) && props.every((prop) => catalogue.props.some(({ name }) => name === prop));
  };
  const spoiled = (state: FeatureState, order: SentOrder, { origin }: EventContext): void =>
    oweOutcome(contentsIn(state), { ...order, refusal: FAULTY }, origin);
  return {
    ...loggedFeature(described),
    events: [
      { ...taker({ ...withNoteMarks(ordered, reports), isUnderstood }, takeOrder), spoiled },
      taker(reserve, takeReservation),
      taker(settle, takeVerdict),
      taker(reviewed, takeReview),
    ],
  };
}

function takeOrder(state: FeatureState, order: SentOrder, context: EventContext): void {
  const { by, isAwaited, isByStaff } = order;
  const work = JSON.parse(order.work) as OrderedWork;
  // A command that doesn't wait for its order has succeeded already, so a later ban doesn't concern it.
  const decision =
    (isAwaited ? barred(by, context) : undefined) ??
    runFor(state, { by, heedsOwners: !isByStaff }, context, ({ goods, abandoned }) => {
      // A row has these bags. If it's gone by now, the region reports that again when it gets their contents.
      for (const bag of order.bags) abandoned.delete(bag);
      if (work.kind === 'move') return refusing(goods.move(work.from, work.to, work.stake, work));
      return refusing(
        work.kind === 'give' ? goods.give(work.to, work.given, work.options) : goods.take(work.from, work.stake, work),
      );
    });
  oweOutcome(contentsIn(state), { ...order, refusal: refusalIn(decision) }, context.origin);
}

function takeReservation(state: FeatureState, { id, by, stake }: Carried<typeof reserve>, context: EventContext): void {
  const { origin: log } = context;
  const decision =
    barred(by, context) ??
    runFor(state, { by, heedsOwners: false }, context, ({ goods, reservations, now }) => {
      // A guest may use goods up, though `hold` counts as giving.
      if (goods.restriction(by.player) === 'goods-held') return refusalOf('goods-held', by.player);
      reservations.insert({ id, by, log, stake, asksAt: now + ASK_AGAIN_MS });
      return refusing(goods.hold(by.player, JSON.parse(stake) as ItemStake));
    });
  nestedContextOf(context).emitSurely(reserved, { id, by, refusal: refusalIn(decision) }, log);
}

/** The rule has run, so neither a ban nor a hold stops its payment. */
function takeVerdict(state: FeatureState, { id, by, isPaid }: Carried<typeof settle>, context: EventContext): void {
  runFor(state, { by, heedsOwners: false }, context, ({ goods, reservations }) => {
    const row = reservations.get(id);
    if (row === undefined) return;
    const stake = JSON.parse(row.stake) as ItemStake;
    reservations.delete(id);
    goods.free(by.player, stake);
    if (isPaid) goods.take(by.player, stake);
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
  if (!isGone) oweContents(contentsIn(state), bag, context.origin);
}

const OPTIONS = optionsOf(described, GOODS);

/** Runs work as the regional rule `by`. The audit log names that rule, and a command is judged by its own session. */
function runFor(
  state: FeatureState,
  { by, heedsOwners }: { readonly by: Caller; readonly heedsOwners: boolean },
  context: EventContext,
  work: (context: Context) => unknown,
): Decision<unknown> {
  const means = nestedContextOf(context);
  const restrictionOf: typeof means.restrictionOf = (owner) =>
    means.restrictionOf(owner) ?? (owner === by.player && isBoundSession(by.session) ? 'may-not-give' : undefined);
  const entry = { ...context, within: { ...means, restrictionOf } };
  means.sends(by);
  return runRule(state, entry, { ...OPTIONS, at: `${by.call} in the economy`, heedsOwners }, (given) =>
    work(given as Context),
  );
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

function contentsIn(state: FeatureState): Contents {
  return (state.parts as Pick<Context, 'regions'>).regions.contents;
}
