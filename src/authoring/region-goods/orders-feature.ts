// The feature `$orders`, which takes the economy's answers in a region: contents of bags, outcomes and reservations.
//
// `region-goods.ts` adds it to a world whose regional features list the goods.
// 1. An outcome runs its rule of `.reported()` and answers its player in one entry. So it takes effect once.
// 2. The economy sends a bag's contents ahead of the outcome, and both follow the row. So a player reads their own move.
import { type Decision, done, rejected } from '../../base/errors.ts';
import { noteCall } from '../../base/rule-call.ts';
import { formOfColumns, OutcomeShape } from '../core/argument-shapes.ts';
import { shape } from '../../wire/calls/call-shape.ts';
import {
  contentsSent,
  decided,
  expectedEnded,
  type OrderOutcome,
  ORDERS,
  OTHER_REFUSED,
  reserved,
  settled,
} from '../../wire/economy/orders.ts';
import { integer, nothing, object } from '../../wire/schema.ts';
import { command, type EventContext, type Feature, taker } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { ofTables, withLaterTables } from '../../world/tables/of-tables.ts';
import { playerTable } from '../../world/partitions/table-zoning.ts';
import type { RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { ReportedRun } from '../core/plan.ts';
import { partNamed } from '../core/part-named.ts';
import { waitingRunOf } from '../core/unpaid-waits.ts';
import type { RejectedEvent } from '../../world/core/skipped-events.ts';
import { type Hearer, pendingTakers, recordIdOf, standInId, takeOutcome } from '../pending/outcomes.ts';
import { pendingPersonal } from '../pending/erased-changes.ts';
import { doubtOutcomes, expirePending } from '../pending/lost-outcomes.ts';
import { PendingZoning } from '../pending/pending-zoning.ts';
import { isRevised } from '../../world/core/revision.ts';
import { answerCommand, replyTo } from '../requests/replies-feature.ts';
import { checkCopies, sendReviews } from './copied-bags.ts';
import { doubtOrdered, namesIn, pursueCosts, rejectionOf, takeKeptReply, takeReserved, takeSettled } from './costs.ts';
import { costsPlan, OrdersState } from './orders-state.ts';
import { type NotedRule, withNoteMarks } from './personal-notes.ts';
import type { HasOrderAlerts, OrderAlerts } from '../../world/findings/order-alerts.ts';
import { isMerged } from '../../world/realms/realm-end.ts';
import type { EndingCalls } from './ending-bags.ts';
import { noteGiven, textMarks } from '../core/typed-texts.ts';
import { erasedMarks } from '../core/written-texts.ts';

export interface ReportRule extends ReportedRun, NotedRule {
  readonly options: RuleOptions;
  /** Reads the values that an order has stored. */
  readonly read: (values: unknown) => unknown;
}

/** `settling-calls.ts` expects these counts. No job of a player waits here. */
const wentBack = shape(nothing, object({ asked: integer(0, 0), unasked: integer(0, 0) }), []);

export function ordersFeature(
  rules: readonly ReportRule[],
  alerts: OrderAlerts,
  ending: EndingCalls,
): Feature<OrdersState> {
  const tables = ofTables(() => new OrdersState(alerts));
  const released = withLaterTables(tables, ({ later }) => later);
  return vouched<Feature<OrdersState> & HasOrderAlerts>({
    ...withLaterTables(released, ({ pending }) => pending.tables, 2),
    stockTraits: { personal: pendingPersonal(ORDERS) },
    '~alerts': alerts,
    name: ORDERS,
    promise: 'regional',
    version: 1,
    needs: [],
    zoning: new PendingZoning<OrdersState>(ORDERS, [playerTable(costsPlan.name, costsPlan)]),
    tables: ({ whole }) => whole.tables,
    commands: {
      ...ending.commands,
      wentBack: command('service', wentBack, (state: OrdersState, _none, context) => {
        state.doubts.put({ id: 0, beforeMs: context.nowMs + 1 });
        doubtOutcomes(state, context);
        doubtOrdered(state);
        return done({ asked: 0, unasked: 0 });
      }),
    },
    queries: { ...ending.queries },
    events: [
      taker(contentsSent, (state: OrdersState, piece, context) => {
        state.zoned.follow(context);
        state.store(piece);
        if (isMerged(context.here)) state.ending.put({ id: 0 });
      }),
      {
        ...taker(withNoteMarks(decided, rules), (state: OrdersState, outcome, context) =>
          takeDecided(state, outcome, rules, context),
        ),
        dropped: dropReport,
      },
      taker(expectedEnded, (state: OrdersState, ended, context) => {
        state.zoned.follow(context);
        state.endExpected(ended);
      }),
      taker(reserved, takeReserved),
      taker(settled, takeSettled),
      ...pendingTakers<OrdersState>(ORDERS),
    ],
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(state, _nowMs, _tell, _here, context) {
      if (context === undefined) return;
      if (state.ending.size > 0 && !ending.endSome(state, context.here)) state.ending.delete(0);
      checkCopies(state);
      sendReviews(state, context);
      pursueCosts(state, context);
      expirePending(state.pending, context);
    },
    due: dueMsOf,
    [isIdle]: () => true,
  });
}

function dueMsOf({ doubts, ending, reviews, costs, pending }: OrdersState): number | undefined {
  if (doubts.size + ending.size > 0) return 0;
  const dueMs = Math.min(reviews.oldest?.dueMs ?? Infinity, costs.first('dueMs')?.dueMs ?? Infinity, pending.dueMs);
  return dueMs === Infinity ? undefined : dueMs;
}

/** If the rule throws, the log keeps the outcome as a skipped event, and the player waits until a retry. */
function takeDecided(
  state: OrdersState,
  sent: OrderOutcome,
  rules: readonly ReportRule[],
  context: EventContext,
): RejectedEvent | undefined {
  const { by, isAwaited, bags, refusal } = sent;
  const [guard, id] = [state.zoned.follow(context), by.player === 0 ? standInId(by.number, context) : recordIdOf(by)];
  // The player's partition has the command's earlier rows.
  if (by.player > 0 && isRevised(context.here, 'rows-taken-back')) guard?.touches(by.player);
  const hearers = reportFor(sent, rules, context);
  // The search sends the outcome to the bag's zone, behind the bag's contents.
  // A rule without a caller has left its earlier rows in this log.
  if (hearers.length === 0) for (const bag of by.player === 0 && isAwaited ? [] : bags.slice(0, 1)) state.find(bag);
  const line = String(by.player || (bags[0] ?? by.call));
  const waits = takeOutcome(state, { id, isRefused: refusal !== null, player: by.player, line, hearers }, context);
  if (waits !== undefined || !isAwaited || by.player === 0) return waits;
  const kept = takeKeptReply(state, by, context);
  const answer = refusal?.reason === OTHER_REFUSED ? rejected(refusal.detail) : decisionOf(sent);
  const reply = (refusal === null ? kept : undefined) ?? replyTo(namesIn(by.call), answer, context);
  return void answerCommand({ ...by, feature: ORDERS, reply }, context);
}

/** The outcome comes again without its report. So a refusal still takes the rows back, and the locks end. */
function dropReport(state: OrdersState, sent: OrderOutcome, context: EventContext): void {
  if (sent.report === null) doubtOutcomes(state, context);
  else nestedContextOf(context).emitSurely(decided, { ...sent, report: null }, context.here.number);
}

function decisionOf({ refusal }: OrderOutcome): Decision<null> {
  return refusal === null ? done(null) : rejectionOf(refusal);
}

/** Returns the rule of `.reported()` that the order names, if the world still has it. */
function reportFor(sent: OrderOutcome, rules: readonly ReportRule[], context: EventContext): readonly Hearer[] {
  const { by, report } = sent;
  const part = report === null ? undefined : partNamed(report.feature, context);
  const rule = rules.find(({ feature, name }) => feature === part?.feature.name && name === report?.name);
  if (rule === undefined || report === null) return [];
  const [{ run, options, read }, state] = [rule, part?.state as FeatureState];
  const got = { outcome: decisionOf(sent), values: JSON.parse(report.note) as unknown };
  const work = (given: object): unknown => {
    state.call.payer = { kind: 'report', player: by.player };
    noteGiven(textMarks(erasedMarks({ columns: rule.values })), got.values, by.player || undefined);
    return run(given, got.outcome, read(got.values));
  };
  const hear: Hearer['run'] = (waiting) => {
    noteCall(options.at, by.player, got, new OutcomeShape(() => ({ values: formOfColumns(rule.values) })));
    return waitingRunOf(state)(context, options, work, waiting);
  };
  return [{ state, run: hear }];
}
