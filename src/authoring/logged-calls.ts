// Turns the functions that an author wrote into the commands, queries and event handlers of a feature in a log.
//
// `logged-feature.ts` gives them to the feature. Each runs as one rule of an entry: see `entry.ts`.
import { type Decision, InvalidInputError, rejected } from '../base/errors.ts';
import { withinBudget } from '../base/step-budget.ts';
import { noteCall, noted } from '../base/rule-call.ts';
import { shapeOfPart } from './core/argument-shapes.ts';
import { handleIfLacked, type RepairedEvent } from './homes/repaired-events.ts';
import {
  type Command,
  command,
  type CommandContext,
  type EventContext,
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
import { waitsForSpending } from '../world/shards/older/event-spending.ts';
import { answerOf, asDescribed, shapeOf } from './core/arguments.ts';
import { applyAsking } from './requests/ask.ts';
import { type RuleOptions, runRule } from './core/entry.ts';
import type { FeatureState } from './core/feature-state.ts';
import { lookingCommand } from './places/looks.ts';
import { runForOutsider } from './queries/outsider-query.ts';
import type { Run, SomeFeature, TakenRun } from './core/plan.ts';
import { decide } from './core/rule.ts';
import { textMarks, typedByAuthors, typedByCaller } from './core/typed-texts.ts';
import { argumentMarks } from './core/untraced-texts.ts';
import { readingStandIn } from './core/rule-stand-ins.ts';
import { outsideTest, withNotHere } from './visits/visits.ts';
import { ownerIn } from './homes/owned-events.ts';
import { NOT_HERE } from '../wire/accounts/region-visits.ts';
import { orderRefusals } from './region-goods/cost-types.ts';
import { awaitingOrders, withCost, withoutAsk } from './region-goods/costs.ts';
import { bagRefusalsOf, catalogueListedBy } from './region-goods/region-part.ts';
import { withoutBags } from '../wire/economy/bags.ts';
import { querySight } from './queries/query-sight.ts';
import { type Described, optionsOf } from './core/described.ts';
import { askedAgain, pendingCommand, type RunCommand, runForStaff } from './pending/pending-command.ts';
import { meetsUnpaid, pendingHandler, type RunHandler } from './pending/pending-work.ts';
import { RejectedEvent } from '../world/core/skipped-events.ts';
import { fateOf } from './events/rejected-events.ts';
import { isRevised } from '../world/core/revision.ts';
import type { Requests } from './requests/requests.ts';
import { settingsAmong } from './settings/settings.ts';

/** Adds what only the assembly needs to know of a feature. */
export interface Assembled extends Described {
  /** Some table of the world has a bag. */
  readonly isAmongBags?: boolean;
  /** Some feature of the world answers requests, or orders goods in a region. */
  readonly hasOutcomes?: boolean;
  /** It's absent in a world without requests. */
  readonly requests?: Requests | undefined;
  /** Returns the methods that hand-written features find in its state. */
  readonly methods?: ((parts: never) => object) | undefined;
}

interface WrittenCommand {
  readonly run: Run;
  readonly options: RuleOptions;
  readonly runCommand: RunCommand;
}

/** Lets a player's command wait for its orders, or have a cost. */
function withGoods(o: Described, written: WrittenCommand, bare: Command<FeatureState>): Command<FeatureState> {
  const { run, options, runCommand } = written;
  const index = catalogueListedBy(o.plan);
  if (index === undefined) return bare;
  const listsRefusals = run.answered !== undefined;
  const made = listsRefusals ? { ...bare, refusals: [...new Set([...bare.refusals, ...orderRefusals])] } : bare;
  if (run.costs === undefined) return { ...made, apply: awaitingOrders(made.apply, options) };
  const isOutside = outsideTest(o.name, o.plan);
  const apply: typeof made.apply = (state, args, context) => {
    // The player may have left while the economy reserved the cost.
    if (isOutside?.(state, context.player) === true) return rejected(NOT_HERE);
    noteCall(options.at, context.player, args, made.args);
    return runCommand(state, context, (given) => run(withoutAsk(given), args));
  };
  const settings = settingsAmong(o.plan.parts).map(([name]) => name);
  return withCost(made, { costs: run.costs, options, apply, index, settings });
}

export function commandOf(o: Assembled, call: string, own: Run): Command<FeatureState> {
  const typed = o.plan.isStock === true ? own : typedByCaller(own, textMarks(argumentMarks(own)));
  const run = meetsUnpaid(o) ? withOwnValues(typed) : typed;
  const usual = optionsOf(o, callName(o, call));
  // Staff take from a player while they hold the player's goods.
  const heedsOwners = usual.heedsOwners && o.plan.callers[call] !== 'operator';
  const options = { ...usual, heedsOwners, answered: run.answered, hasCaller: true };
  const { requests, name: feature, plan } = o;
  const by = plan.callers[call] ?? 'player';
  const mayWait = o.hasOutcomes === true && plan.guarantee === 'regional' && by === 'player';
  const runCommand: RunCommand = mayWait
    ? pendingCommand(options, run.keepsRows === true)
    : (state, context, work) => runRule(state, context, options, work);
  const written = { run, options, runCommand };
  const runOwn = meetsUnpaid(o) ? runForStaff : runRule;
  const apply = (state: FeatureState, args: unknown, context: CommandContext): Decision<unknown> =>
    runOwn(state, context, options, (given) => run(given, args));
  const waiting: typeof apply =
    requests === undefined
      ? (state, args, context) => runCommand(state, context, (given) => run(given, args))
      : applyAsking({ ...written, requests, feature, command: call });
  const bare = command(
    by,
    shapeFor(o, by, run),
    mayWait ? (state, args, context) => askedAgain(waiting(state, args, context), state, context) : apply,
  );
  // Any command may ask, and a shard may turn its request away.
  const ofRequests = mayWait && requests !== undefined ? ['too-busy'] : [];
  const unlisted = run.answered === undefined ? [] : [...bagRefusalsOf(plan), ...ofRequests];
  const made = unlisted.length === 0 ? bare : { ...bare, refusals: [...new Set([...bare.refusals, ...unlisted])] };
  const plainCommand = lookingCommand(options.at, run, withGoods(o, written, made));
  const { spends } = run;
  const brought =
    spends === undefined ? plainCommand : travelling((args) => withinBudget(options.at, spends, args), plainCommand);
  const { anyRegion, webhook } = run;
  return asDescribed(run, { ...brought, ...(anyRegion === true && { anyRegion }), ...(webhook && { webhook }) });
}

/** A rule may change its values, and `pending-rule.ts` may run it a second time. */
function withOwnValues<Rule extends (context: never, values: never) => unknown>(rule: Rule): Rule {
  return Object.assign((context: never, values: never) => rule(context, copyOf(values) as never), rule);
}

/** `structuredClone` takes twenty times as long. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const name in copy) if (typeof copy[name] === 'object') copy[name] = copyOf(copy[name]);
  return copy;
}

function shapeFor({ isAmongBags }: Assembled, by: Command['by'], run: Run): ReturnType<typeof shapeOf> {
  const shape = shapeOf(run);
  const mayNameBags = isAmongBags === true && by === 'player' && run.args !== undefined;
  return mayNameBags ? { ...shape, args: withoutBags(shape.args) } : shape;
}

export function queryOf(o: Assembled, call: string, run: Run): Query<FeatureState> {
  const { name: feature, plan } = o;
  const name = `${feature}.${call}`;
  const by = plan.callers[call] ?? 'player';
  const isOutside = by === 'player' ? outsideTest(feature, plan) : undefined;
  const checked = { at: name, findings: plan.findings, hasCaller: true };
  const sight = by === 'player' ? querySight(plan) : undefined;
  const read = (state: FeatureState, args: unknown, asked: QueryContext): Decision<unknown> => {
    const { player, nowMs, here } = asked;
    const { reading } = state;
    const guard = state.call.guard?.follow(asked);
    // Only the log with the player's slot knows whether they have joined.
    if (isOutside !== undefined) guard?.touches(player);
    // Only stock features get `here`, for `partsOf`.
    const context =
      plan.isStock === true ? { here, ...reading, player, now: nowMs } : { ...reading, player, now: nowMs };
    const standIn = plan.isStock === true ? undefined : readingStandIn(name, context);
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
  if (rule.findings !== undefined) call.guard?.check(asked, 'query');
}

export function takerOf(
  o: Assembled,
  { from, event: name, shape, described, run, by, spends, owner }: TakenRun,
): EventTaker<FeatureState> {
  const event = shape ?? o.names.event(from as SomeFeature, name, o.name);
  const options = optionsOf(o, `${o.name} on ${event.name}`);
  const valueShape = described ?? shape?.args ?? shapeOfPart((from as SomeFeature).parts[name]);
  const isOfStudio = !options.isStock && !o.name.startsWith('$');
  const runHandler: RunHandler = meetsUnpaid(o)
    ? pendingHandler(o.name, options)
    : (state, context, work) => runRule(state, context, options, work);
  const typed = isOfStudio ? typedByAuthors(run, textMarks(event.personal?.erased ?? event.personal?.marks)) : run;
  const handle = meetsUnpaid(o) ? withOwnValues(typed) : typed;
  const take = (state: FeatureState, value: unknown, context: EventContext): RejectedEvent | undefined => {
    noted.shape = valueShape;
    const travel = spends?.(value) ?? undefined;
    const needsGoods = travel !== undefined && Object.keys(travel).length > 0;
    if (needsGoods && waitsForSpending({ taker: o.name, event, value }, travel, context)) return undefined;
    if (by !== undefined) bookedAs(context, by, value as Parameters<typeof bookedAs>[2]);
    const handled = { at: options.at, event, value };
    const work = (given: object): unknown => {
      // Only an effect's outcome is described. The effect began in this log.
      const sentBy = described === undefined ? context.origin : context.here.number;
      state.call.payer = { kind: 'event', name: event.name, sentBy };
      return handle(given, value);
    };
    const decision = runHandler(state, context, work, handled);
    if (decision instanceof RejectedEvent) return decision;
    // Nobody repeats an event as a player repeats a call. The log keeps an event that throws.
    // A stock handler must not throw, because that reports a fault of the engine.
    if (state.call.isOutboxFull && !options.isStock)
      throw new InvalidInputError('the event that it sends found no room, because too many wait for another log');
    const isKept = decision.kind === 'rejected' && isOfStudio && isRevised(context.here, 'rows-taken-back');
    return isKept ? fateOf(decision, handled, state.call) : undefined;
  };
  const takeIfLacked: typeof take = (state, value, context) =>
    handleIfLacked(value as RepairedEvent, context, () => take(state, value, context));
  const keptFor = (value: unknown): number => (value as RepairedEvent).player;
  const plain = from?.['~plan'].repairsEvents ? { ...taker(event, takeIfLacked), keptFor } : taker(event, take);
  return owner === undefined ? plain : { ...plain, ownerOf: (value) => ownerIn(value, owner) };
}
