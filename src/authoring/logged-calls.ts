// The calls of a feature in a log, and its work at a time, out of the functions that its author wrote.
//
// `logged-feature.ts` gives them to the feature. Each runs as one rule of an entry: `entry.ts`.
import { supports } from '../base/api-level.ts';
import { type Decision, InvalidInputError, rejected } from '../base/errors.ts';
import { StepLimitError, withinBudget } from '../base/step-budget.ts';
import { type ArgumentShape, noteCall, noted } from '../base/rule-call.ts';
import { shapeOfPart } from './argument-shapes.ts';
import {
  type Command,
  command,
  type CommandContext,
  type EntryContext,
  type EventTaker,
  type Query,
  query,
  type QueryContext,
  taker,
  travelling,
} from '../world/core/feature.ts';
import { type CheckedRule, reach } from '../world/findings/rule-reach.ts';
import { bookedAs } from '../world/ledger/booked.ts';
import { callName } from '../world/core/named-calls.ts';
import { nestedContextOf } from '../world/core/nested-context.ts';
import { isRevised } from '../world/core/revision.ts';
import { waitsForSpending } from '../world/shards/event-spending.ts';
import { rowId } from '../world/zones/pointers.ts';
import { keyText } from '../world/partitions/table-zoning.ts';
import { ABSENT_MS, attempt, zoneHooksOf } from '../world/division/zone-guard.ts';
import type { ZoneGuard } from '../world/partitions/zoning.ts';
import { answerOf, asDescribed, shapeOf } from './arguments.ts';
import { applyAsking } from './ask.ts';
import { type DueRow, DueRows, type DueWork } from './due-rows.ts';
import { type Entry, type RuleOptions, runRule } from './entry.ts';
import { routeTo, type Taker } from './event-routes.ts';
import type { FeatureState } from './feature-state.ts';
import { lookingCommand } from './looks.ts';
import type { Names } from './names.ts';
import { runForOutsider } from './outsider-query.ts';
import type { DueRun, FeaturePlan, Run, SomeFeature, TakenRun } from './plan.ts';
import { sentEvents, sentPushes } from './push.ts';
import type { Requests } from './requests.ts';
import type { ReadRows, Row } from './rows.ts';
import { decide } from './rule.ts';
import { readingStandIn } from './rule-stand-ins.ts';
import { outsideTest, withNotHere } from './visits.ts';
import { ownerIn } from './homes/owned-events.ts';
import { NOT_HERE } from '../wire/accounts/region-visits.ts';
import { orderRefusals } from './region-goods/cost-types.ts';
import { awaitingOrders, runCostly, withCost } from './region-goods/costs.ts';
import { bagRefusalsOf, catalogueListedBy } from './region-goods/region-part.ts';
import { readerOf } from './event-schema.ts';
import { withoutBags } from '../wire/economy/bags.ts';
import { querySight } from './query-sight.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** How many due rows one entry of the log sees to: the next entry goes on. */
const DUE_PER_ENTRY_MAX = 256;
/** A row whose rule rejects or throws at its time rests for so long. */
const AGAIN_MS = 60_000;
/** A row that had a reduced budget rests this much longer, so that it doesn't follow the same endless rows again. */
const APART_MS = 11_000;

export interface Described {
  readonly name: string;
  readonly plan: FeaturePlan;
  readonly names: Names;
  /** The features that take an event of this one. */
  readonly takersOf: (event: string) => readonly Taker[];
  /** Some table of the world has a bag. */
  readonly isAmongBags?: boolean;
  /** Absent in a world without requests. */
  readonly requests?: Requests | undefined;
  /** What its state has for features that are written by hand. */
  readonly methods?: ((parts: never) => object) | undefined;
}

/** `at`: the rule's name, for messages. */
export function optionsOf({ name, plan, names, takersOf }: Described, at: string): RuleOptions {
  const isStock = plan.isStock === true;
  const events = sentEvents(name, plan.parts, (event) => ({
    shape: names.event(plan, event, name),
    ...routeTo(takersOf(event), plan),
    keep: 'always',
  }));
  return {
    at,
    pushes: sentPushes(name, plan.parts, isStock),
    events,
    isStock,
    findings: plan.findings,
    reports: plan.reported && new Map(plan.reported.map((rule) => [rule.name, readerOf(rule.values, rule.name)])),
    author: isStock ? undefined : { feature: name, rule: at, apiLevel: plan.apiLevel },
    heedsOwners: supports(plan, 'restricted-owners'),
  };
}

/** Lets a player's command wait for its orders, or have a cost. */
function withGoods(o: Described, run: Run, options: RuleOptions, bare: Command<FeatureState>): Command<FeatureState> {
  const index = catalogueListedBy(o.plan);
  if (index === undefined) return bare;
  const listsRefusals = run.answered !== undefined && supports(o.plan, 'joined-orders');
  const made = listsRefusals ? { ...bare, refusals: [...new Set([...bare.refusals, ...orderRefusals])] } : bare;
  if (run.costs === undefined) return { ...made, apply: awaitingOrders(made.apply, options) };
  const isOutside = outsideTest(o.name, o.plan);
  const apply: typeof made.apply = (state, args, context) => {
    // The player may have left while the economy reserved the cost.
    if (isOutside?.(state, context.player) === true) return rejected(NOT_HERE);
    noteCall(options.at, context.player, args, made.args);
    return runRule(state, context, options, (given) => runCostly(state, run, given, args));
  };
  return withCost(made, { costs: run.costs, options, apply, index });
}

export function commandOf(o: Described, call: string, run: Run): Command<FeatureState> {
  const usual = optionsOf(o, callName(o, call));
  // Staff take from a player while they hold the player's goods.
  const heedsOwners = usual.heedsOwners && o.plan.callers[call] !== 'operator';
  const options = { ...usual, heedsOwners, answered: run.answered, hasCaller: true };
  const apply = (state: FeatureState, args: unknown, context: CommandContext): Decision<unknown> =>
    runRule(state, context, options, (given) => run(given, args));
  const { requests, name: feature, plan } = o;
  const by = plan.callers[call] ?? 'player';
  const mayAsk = requests !== undefined && plan.guarantee === 'regional' && by === 'player';
  const asking = mayAsk ? applyAsking({ requests, feature, command: call, run, options }) : undefined;
  const bare = command(by, shapeFor(o, by, run), asking ?? apply);
  const ofBags = run.answered === undefined ? [] : bagRefusalsOf(plan);
  const made = ofBags.length === 0 ? bare : { ...bare, refusals: [...new Set([...bare.refusals, ...ofBags])] };
  const plainCommand = lookingCommand(options.at, plan, run, withGoods(o, run, options, made));
  const { spends } = run;
  const brought =
    spends === undefined ? plainCommand : travelling((args) => withinBudget(options.at, spends, args), plainCommand);
  return asDescribed(run, brought);
}

function shapeFor({ isAmongBags }: Described, by: Command['by'], run: Run): ReturnType<typeof shapeOf> {
  const shape = shapeOf(run);
  const mayNameBags = isAmongBags === true && by === 'player' && run.args !== undefined;
  return mayNameBags ? { ...shape, args: withoutBags(shape.args) } : shape;
}

export function queryOf(o: Described, call: string, run: Run): Query<FeatureState> {
  const { name: feature, plan } = o;
  const name = `${feature}.${call}`;
  const by = plan.callers[call] ?? 'player';
  const isOutside = by === 'player' ? outsideTest(feature, plan) : undefined;
  const checked = { at: name, findings: plan.findings, hasCaller: true };
  const sight = by === 'player' ? querySight(plan) : undefined;
  const read = (state: FeatureState, args: unknown, asked: QueryContext): Decision<unknown> => {
    const { player, nowMs, here } = asked;
    const { reading } = state;
    const guard = state.call.zoned?.follow(asked);
    // Only the log with the player's slot knows whether they have joined.
    if (isOutside !== undefined) guard?.touches(player);
    // Only stock features get `here`, for `partsOf`.
    const context =
      plan.isStock === true ? { here, ...reading, player, now: nowMs } : { ...reading, player, now: nowMs };
    const standIn = plan.isStock === true ? undefined : readingStandIn(name, plan, context);
    beginQuery(checked, state, asked);
    const work = (): unknown => (isOutside?.(state, player) ? runForOutsider(run, context, args) : run(context, args));
    const seeing = sight === undefined ? work : () => sight(state, asked, context, work);
    return reach.run(() => answerOf(run, decide(name, seeing, undefined, standIn)));
  };
  const described = asDescribed(run, query(by, shapeFor(o, by, run), read));
  return isOutside === undefined ? described : withNotHere(described);
}

/** Starts to look for the findings of a query. */
export function beginQuery(rule: CheckedRule, { call }: FeatureState, asked: QueryContext): void {
  reach.begin(rule, asked.here);
  if (rule.findings !== undefined) call.zoned?.check(asked, 'query');
}

export function takerOf(
  o: Described,
  { from, event: name, shape, described, run, by, spends, owner }: TakenRun,
): EventTaker<FeatureState> {
  const event = shape ?? o.names.event(from as SomeFeature, name, o.name);
  const options = optionsOf(o, `${o.name} on ${event.name}`);
  const valueShape = described ?? shape?.args ?? shapeOfPart((from as SomeFeature).parts[name]);
  const plain = taker(event, (state: FeatureState, value, context) => {
    noted.shape = valueShape;
    const travel = supports(o.plan, 'spending-events') && spends !== undefined ? (spends(value) ?? {}) : undefined;
    const needsGoods = travel !== undefined && (Object.keys(travel).length > 0 || !supports(o.plan, 'empty-spends'));
    if (needsGoods && waitsForSpending({ taker: o.name, event, value }, travel, context)) return;
    if (by !== undefined) bookedAs(context, by, value as Parameters<typeof bookedAs>[2]);
    runRule(state, context, options, (given) => run(given, value));
    // Nobody repeats an event as a player repeats a call. The log keeps an event that throws.
    if (state.call.isCrowded && supports(o.plan, 'kept-events'))
      throw new InvalidInputError('the event that it sends found no room, because too many wait for another log');
  });
  return owner === undefined ? plain : { ...plain, ownerOf: (value) => ownerIn(value, owner) };
}

/** Sees to the rows whose time has come. One that fails rests, and the others go on. */
export function dueWork(o: Described): (state: FeatureState, entry: EntryContext) => void {
  const rules = dueRules(o);
  return (state, entry) => {
    for (let count = duePerEntry(o); count > 0; count--) {
      const due = state.due.take(entry.nowMs);
      const rule = due && rules.get(due.at);
      if (due === undefined || rule === undefined) return;
      seeTo(state, entry, { due, rule, work: state.due });
    }
  };
}

export function duePerEntry({ plan }: Described): number {
  return plan.saved?.duePerEntry ?? DUE_PER_ENTRY_MAX;
}

interface DueRule extends DueRun {
  readonly options: RuleOptions;
  /** Its rows travel under this name. */
  readonly table: string;
  readonly rowShape: ArgumentShape;
}

interface DueTask {
  readonly due: DueRow;
  readonly rule: DueRule;
  readonly work: Pick<DueWork, 'done' | 'postpone'>;
}

/**
 * Names the rules by their columns. A further `.met` for a column gets a number, as in `guards.place#2`. A further `.at`
 * never runs, because logs are replayed that way.
 */
export function dueRules(o: Described): ReadonlyMap<string, DueRule> {
  const rules = new Map<string, DueRule>();
  for (const [index, rule] of o.plan.due.entries()) {
    const earlier = o.plan.due.slice(0, index).filter(({ at }) => at === rule.at).length;
    if (earlier > 0 && rule.metres === undefined) {
      if (!supports(o.plan, 'one-timer-rule')) continue;
      throw new InvalidInputError(`"${o.name}" has two rules for ${rule.at}, and only one can run: join them`);
    }
    const name = earlier === 0 ? rule.at : `${rule.at}#${earlier + 1}`;
    const options = { ...optionsOf(o, `${o.name}.${name}`), staysHere: true } as const;
    const [part = ''] = rule.at.split('.');
    const rowShape = shapeOfPart(o.plan.parts[part]);
    rules.set(name, { ...rule, run: fromOwnRow(o, rule), options, table: `${o.name}.${part}`, rowShape });
  }
  return rules;
}

/** A timer's own row counts as the first thing of its rule. */
function fromOwnRow({ plan }: Described, { at, run }: DueRun): DueRun['run'] {
  if (plan.findings === undefined || plan.guarantee !== 'regional') return run;
  const [part = ''] = at.split('.');
  return (context, row, player) => {
    (context as Readonly<Record<string, ReadRows | undefined>>)[part]?.watch?.startsAt(row as Row);
    return run(context, row, player);
  };
}

/**
 * Runs a rule with its row. Afterwards the row has another time: that of the rule, or a later one where it failed.
 * Returns `false` if the rule was undone, because another zone has rows of a player that it needs.
 */
export function seeTo(state: FeatureState, entry: Entry, task: DueTask): boolean {
  const { zoned } = state.call;
  const guard = zoned?.follow(entry, true);
  if (zoned === undefined || guard === undefined || !isRevised(entry.here, 'steady-reruns'))
    return runDue(state, entry, task, guard);
  const { due, rule, work } = task;
  // A turn waits for its primary's look in any log, so calls may come before it.
  const isTimer = work instanceof DueRows;
  return attempt(entry, { subject: rowId(rule.table, keyText(due.key)), rule: rule.options.at, isTimer }, () => {
    zoned.runsFor(rule.table, due.row);
    return runDue(state, entry, task, guard);
  });
}

/** Runs the timers that have waited for another zone, in the order in which they came due. */
export function waitingWork(o: Described): (state: FeatureState, entry: EntryContext) => void {
  const rules = new Map(Array.from(dueRules(o).values(), (rule) => [rule.options.at, rule]));
  return (state, entry) => {
    const [work, reruns] = [state.due, zoneHooksOf(entry)?.reruns];
    if (reruns === undefined || !(work instanceof DueRows)) return;
    let room = DUE_PER_ENTRY_MAX;
    for (const timer of reruns.waitingTimers()) {
      const rule = rules.get(timer.rule);
      if (rule === undefined) continue;
      const key = timer.subject.slice(rowId(rule.table, '').length);
      // An empty try ends the holds of a timer that an older one has cancelled.
      if (work.isCancelled(rule.at, key)) reruns.attempt(timer, () => true);
      const due = timer.isReady ? work.takeEarly(rule.at, key) : undefined;
      if (due === undefined) continue;
      seeTo(state, entry, { due, rule, work });
      if (--room === 0) return;
    }
  };
}

function runDue(state: FeatureState, entry: Entry, { due, rule, work }: DueTask, guard?: ZoneGuard): boolean {
  const againMs = entry.nowMs + AGAIN_MS;
  state.call.tap?.due(due);
  noteCall(rule.options.at, 0, due.row, rule.rowShape);
  const within = nestedContextOf(entry);
  const takeBack = within.mark();
  const waitForRows = (): false => {
    takeBack();
    work.postpone(due, entry.nowMs + ABSENT_MS);
    return false;
  };
  try {
    const decision = runRule(state, entry, rule.options, (context) => rule.run(context, due.row));
    if (guard?.wasAbsent() === true) return waitForRows();
    if (decision.kind === 'rejected') work.postpone(due, againMs);
    else work.done(due);
  } catch (cause) {
    if (guard?.wasAbsent() === true) return waitForRows();
    takeBack();
    const atMs = cause instanceof StepLimitError && cause.isReduced ? againMs + APART_MS : againMs;
    within.failed(rule.options.at, cause, atMs);
    work.postpone(due, atMs);
  }
  return true;
}
