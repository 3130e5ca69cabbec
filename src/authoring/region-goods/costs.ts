// Runs a regional command that has a cost: it reserves the goods, runs the rule, and then pays or refunds.
//
// `logged-calls.ts` builds such commands, and `orders-feature.ts` passes the economy's events on.
// 1. The rule runs once, and only while its cost is reserved. The same entry orders the payment or the refund.
// 2. Only the region ends a reservation. It remembers its verdict until the economy has confirmed it.
// 3. So a reservation that the region doesn't know has paid for nothing, and is refunded.
// 4. A rule's orders take its payment along. Their outcome then ends the reservation and the command.
import { octetsOf, octetText } from '../../base/bytes.ts';
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { decodeReply, encodeReply } from '../../wire/calls/command.ts';
import {
  type Caller,
  type Carried,
  ORDERS,
  type Refusal,
  reserve,
  reserved,
  settle,
  type settled,
} from '../../wire/economy/orders.ts';
import { AWAITS_REPLY } from '../../wire/events/requests.ts';
import { decodeWith, encodeWith, formOf } from '../../wire/schema.ts';
import { describedVersion } from '../../world/core/feature-versions.ts';
import type { Command, CommandContext, EntryContext } from '../../world/core/feature.ts';
import { nestedContext, nestedContextOf } from '../../world/core/nested-context.ts';
import { replyOf, sendable } from '../../world/core/replies.ts';
import { hasSpareRoom } from '../../world/visits/spare-room.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { Entry, RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { Run } from '../core/plan.ts';
import { TOO_BUSY } from '../core/reject.ts';
import { partNamed } from '../core/part-named.ts';
import { WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import { answerCommand } from '../requests/replies-feature.ts';
import { decide } from '../core/rule.ts';
import { type Cost, costRefusals } from './cost-types.ts';
import {
  answerEconomy,
  economyOf,
  OPEN_COSTS_MAX,
  type OpenCost,
  type OrdersState,
  sendToEconomy,
  type WithOrders,
} from './orders-state.ts';
import { callerOf } from './rule-orders.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import { lookAfter } from '../core/sight.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { demandOf } from './cost-kinds.ts';
import type { Payment } from './order-types.ts';
import { mustBeStake } from '../goods/goods-arguments.ts';
import { settingsAt } from '../settings/settings-reader.ts';

/** A command waits this long for its reservation. After that, its position data is too old. */
const RESERVING_MS_MAX = 20_000;
/** A rule that waits for the rows of another command is tried again after this time. */
const BLOCKED_MS = 50;
const SETTLE_AGAIN_MS = 60_000;
/** Only a loss keeps an outcome away for this long. The region then forgets the command. */
const ORDERED_MS_MAX = 86_400_000;
const NO_COST = 'let the arguments allow only what has a price, or return {} for a free call';
const FREE: string = JSON.stringify({ gold: 0, items: [], stacks: {} });

interface Costly extends Command<FeatureState> {
  readonly paid?: {
    /** It changes if a publish changes the command's arguments. */
    readonly form: number;
    stakeOf(args: unknown, state: FeatureState, nowMs: number): string;
    readonly apply: Command<FeatureState>['apply'];
  };
}

/** The log keeps these facts of a command until its rule runs. */
interface Waiting {
  readonly form: number;
  readonly args: string;
  readonly stake: string;
  readonly seen: Pick<Entry, 'at' | 'look'>;
  /** A `blocked` command keeps the end of its wait here. */
  readonly untilMs?: number;
}

/** `apply` runs the rule once the cost is reserved. `settings` names the parts that `costs` gets. */
export function withCost(
  command: Command<FeatureState>,
  {
    costs,
    options,
    apply,
    index,
    settings,
  }: Required<Pick<Run, 'costs'>> &
    Pick<Costly, 'apply'> & {
      readonly options: RuleOptions;
      readonly index: CatalogueIndex;
      readonly settings: readonly string[];
    },
): Costly {
  const form = describedVersion(JSON.stringify(formOf(command.args)));
  const what = `the cost of ${options.at} has`;
  const stakeOf = (args: unknown, { reading }: FeatureState, nowMs: number): string => {
    const values = settings.length === 0 ? undefined : settingsAt(reading, settings, nowMs);
    const given = decide(options.at, values === undefined ? costs : (own: unknown) => costs(own, values), args);
    if ((given ?? null) === null)
      throw new InvalidInputError(`the cost of ${options.at} is ${String(given)}: ${NO_COST}`);
    const cost = given as Cost;
    mustBeStake(cost, options.author, index);
    return demandOf(cost, index, what);
  };
  const applyFree = awaitingOrders(apply, options);
  return {
    ...command,
    ...(options.answered && { refusals: [...new Set([...command.refusals, ...costRefusals])] }),
    paid: { form, stakeOf, apply },
    apply(state, args, context) {
      const [bytes, stake] = [encodeWith(command.args, args), stakeOf(args, state, context.nowMs)];
      if (stake === FREE) return applyFree(state, args, context);
      const orders = (state as WithOrders).orders as OrdersState;
      const [{ player, nowMs }, { at, look }, by] = [context, context as Entry, callerOf(context, options)];
      const id = idOf(by, nowMs);
      if (!orders.hasRoomFor(player) || !sendToEconomy(reserve, { id, by, stake }, context)) return rejected(TOO_BUSY);
      const kept = JSON.stringify({ form, args: octetText(bytes), stake, seen: { at, look } });
      orders.costs.insert({ id, player, by, stage: 'reserving', kept, dueMs: nowMs + RESERVING_MS_MAX });
      return AWAITS_REPLY;
    },
  };
}

/** Lets a command without a cost wait for its orders. The log keeps its result meanwhile. */
export function awaitingOrders(apply: Costly['apply'], options: RuleOptions): Costly['apply'] {
  return (state, args, context) => {
    const decision = apply(state, args, context);
    if (decision.kind !== 'done' || state.call.orders?.isAwaited !== true) return decision;
    if ((decision.value ?? null) === null) return AWAITS_REPLY;
    const [{ player, nowMs }, by] = [context, callerOf(context, options)];
    const kept = keptReply(commandNamed(options.at, context) as NamedCommand, decision);
    (state as WithOrders).orders?.costs.put({
      id: idOf(by, nowMs),
      player,
      by,
      stage: 'ordered',
      kept,
      dueMs: nowMs + ORDERED_MS_MAX,
    });
    return AWAITS_REPLY;
  };
}

/** Forgets a command whose orders are decided. Returns its rule's reply, if the log has kept one. */
export function takeKeptReply({ costs }: OrdersState, by: Caller, context: EntryContext): Uint8Array | undefined {
  const open = costs
    .by('player', by.player)
    .find((each) => awaitsOrders(each) && each.by.session === by.session && each.by.number === by.number);
  if (open !== undefined) costs.delete(open.id);
  return open && replyAt(open.kept, context);
}

/**
 * The economy may have lost these commands' orders. If it asks about their reservations again, they're refunded. Orders
 * that were only late then pay from the player's free goods.
 */
export function doubtOrdered({ costs }: OrdersState): void {
  for (const { id, stage } of Array.from(costs)) if (stage === 'ordered') costs.update(id, { stage: 'doubted' });
}

function awaitsOrders({ stage }: OpenCost): boolean {
  return stage === 'ordered' || stage === 'doubted';
}

/** A log that has lost entries may get the same command again. */
function idOf({ session, number }: Caller, nowMs: number): string {
  return `${session}.${number}.${nowMs}`;
}

export function takeReserved(
  state: OrdersState,
  { id, by, refusal }: Carried<typeof reserved>,
  context: EntryContext,
): void {
  state.zoned.follow(context)?.touches(by.player);
  const open = state.costs.get(id);
  if (open?.stage === 'ordered' || open?.stage === 'blocked') return;
  if (open?.stage !== 'reserving') {
    if (refusal === null) answerEconomy(settle, { id, by, isPaid: open?.stage === 'paid' }, context);
  } else if (refusal === null) runAndSettle(state, open, context);
  else close(state, open, refusedWith(rejectionOf(refusal)), context);
}

export function takeSettled(state: OrdersState, { id, by }: Carried<typeof settled>, context: EntryContext): void {
  state.zoned.follow(context)?.touches(by.player);
  const open = state.costs.get(id);
  if (open?.stage === 'paid' || open?.stage === 'refunded') close(state, open, open.kept, context);
}

/** Gives up the commands whose reservation is overdue, and repeats verdicts that nobody has confirmed. */
export function pursueCosts(state: OrdersState, context: EntryContext): void {
  const { nowMs } = context;
  for (const open of state.costs.inOrder('dueMs', { below: nowMs + 1, max: OPEN_COSTS_MAX })) {
    const { id, by, stage } = open;
    if (awaitsOrders(open)) {
      state.costs.delete(id);
      continue;
    }
    if (stage === 'blocked') {
      // Only an event can fetch the rule's rows from other zones.
      state.costs.update(id, {
        stage: 'reserving',
        dueMs: Math.max((JSON.parse(open.kept) as Waiting).untilMs ?? 0, nowMs + 1),
      });
      nestedContextOf(context).emitSurely(reserved, { id, by, refusal: null }, context.here.number);
      continue;
    }
    if (stage === 'reserving') {
      close(state, open, refusedWith(rejected(TOO_BUSY)), context);
      continue;
    }
    state.costs.update(id, { dueMs: nowMs + SETTLE_AGAIN_MS });
    if (hasSpareRoom(context, economyOf(context))) sendToEconomy(settle, { id, by, isPaid: stage === 'paid' }, context);
  }
}

export function rejectionOf({ reason, detail }: NonNullable<Refusal>): ReturnType<typeof rejected<string>> {
  return rejected(reason, detail === '' ? undefined : detail);
}

function runAndSettle({ costs }: OrdersState, open: OpenCost, context: EntryContext): void {
  const { id, by } = open;
  const within = nestedContextOf(context);
  const takeBack = within.mark();
  let verdict: Verdict;
  try {
    verdict = runPaid(open, context);
  } catch (cause) {
    if (zoneHooksOf(context)?.isLacking !== true) within.failed(by.call, cause);
    verdict = refunded(rejected('faulty-call'));
  }
  if (verdict.stage === 'blocked') {
    takeBack();
    return void costs.update(id, { ...verdict, dueMs: context.nowMs + BLOCKED_MS });
  }
  if (verdict.stage === 'refunded') {
    takeBack();
    answerEconomy(settle, { id, by, isPaid: false }, context);
  } else if (verdict.stage === 'paid') answerEconomy(settle, { id, by, isPaid: true }, context);
  costs.update(id, {
    ...verdict,
    dueMs: context.nowMs + (verdict.stage === 'ordered' ? ORDERED_MS_MAX : SETTLE_AGAIN_MS),
  });
}

type Verdict = Pick<OpenCost, 'stage' | 'kept'>;
type Refused = Extract<Decision<never>, { readonly kind: 'rejected' }>;

/** If a publish or a setting has changed the command's arguments or its cost, the player must call again. */
function runPaid(open: OpenCost, context: EntryContext): Verdict {
  const { by, kept } = open;
  const { form, args: bytes, stake, seen } = JSON.parse(kept) as Waiting;
  const { part, call } = commandNamed(by.call, context) ?? {};
  if (part === undefined || call?.paid?.form !== form) return refunded(rejected(TOO_BUSY));
  const args = decodeWith(call.args, octetsOf(bytes));
  if (call.paid.stakeOf(args, part.state as FeatureState, context.nowMs) !== stake) return refunded(rejected(TOO_BUSY));
  const within = nestedContext(nestedContextOf(context), by.session, by.number);
  const own = { ...context, ...seenNow(seen, open, context), origin: undefined, player: playerId(by.player), within };
  const [state, payment] = [
    part.state as FeatureState,
    { kind: 'pay', id: open.id, cost: JSON.parse(stake) } satisfies Payment,
  ];
  const decision = call.paid.apply(state, args, { ...own, payment } as CommandContext);
  if (decision === WAITS_FOR_ROWS) return blocked(open, context);
  const stage = state.call.orders?.isAwaited === true ? 'ordered' : 'paid';
  return { stage: decision.kind === 'done' ? stage : 'refunded', kept: keptReply({ part, call }, decision) };
}

interface NamedCommand {
  readonly part: RunningFeature;
  readonly call: Costly;
}

function commandNamed(name: string, context: EntryContext): NamedCommand | undefined {
  const { feature, command } = namesIn(name);
  const part = partNamed(feature, context);
  const call = part?.feature.commands[command] as Costly | undefined;
  return part && call && { part, call };
}

function keptReply(command: NamedCommand, decision: Decision<unknown>): string {
  return octetText(sendable(replyOf(command, decision, 0)));
}

/** Rules may have moved players while the economy reserved the cost. */
function seenNow(seen: Waiting['seen'], { player, dueMs }: OpenCost, context: EntryContext): Waiting['seen'] {
  const [moves, seenAtMs] = [movesOf(context), dueMs - RESERVING_MS_MAX];
  if (moves?.isUsed !== true) return seen;
  const at = seen.at && moves.placeOf(player, seen.at, seenAtMs);
  return { ...(at && { at }), ...(seen.look && { look: lookAfter(moves, seen.look, seenAtMs) }) };
}

export function namesIn(call: string): { readonly feature: string; readonly command: string } {
  const dot = call.indexOf('.');
  return { feature: call.slice(0, dot), command: call.slice(dot + 1) };
}

/** Returns the context for a command with costs. A part with the name `ask` keeps it. */
export function withoutAsk(context: object): object {
  return Object.hasOwn(context, 'ask') ? context : Object.assign(context, { ask: refuseAsking });
}

function refuseAsking(): never {
  throw new InvalidInputError("a command with costs can't ask: let the request take the goods");
}

/** The command gives up shortly before its time ends, so that its refund leaves at once. */
function blocked({ kept, dueMs }: OpenCost, { nowMs }: EntryContext): Verdict {
  if (dueMs - nowMs < RESERVING_MS_MAX / 10) return refunded(rejected(TOO_BUSY));
  return { stage: 'blocked', kept: JSON.stringify({ ...(JSON.parse(kept) as Waiting), untilMs: dueMs }) };
}

function refunded(refusal: Refused): Verdict {
  return { stage: 'refunded', kept: refusedWith(refusal) };
}

function refusedWith(refusal: Refused): string {
  return octetText(encodeReply({ ...refusal, order: 0 }));
}

function close({ costs }: OrdersState, { id, by }: OpenCost, kept: string, context: EntryContext): void {
  costs.delete(id);
  answerCommand({ ...by, feature: ORDERS, reply: replyAt(kept, context) }, context);
}

/** The answer gets this entry's place, so the player reads what the rule did. */
function replyAt(kept: string, { order }: EntryContext): Uint8Array {
  return encodeReply({ ...decodeReply(octetsOf(kept)), order });
}
