// Runs a regional command that has a cost: it reserves the goods, runs the rule, and then pays or refunds.
//
// `logged-calls.ts` builds such commands, and `orders-feature.ts` passes the economy's events on.
// 1. The rule runs once, and only while its cost is reserved. The same entry orders the payment or the refund.
// 2. Only the region ends a reservation. It remembers its verdict until the economy has confirmed it.
// 3. So a reservation that the region doesn't know has paid for nothing, and is refunded.
import { octetsOf, octetText } from '../../base/bytes.ts';
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { decodeReply, encodeReply } from '../../wire/calls/command.ts';
import {
  type Carried,
  GOODS_BYTES_MAX,
  ORDERS,
  type Refusal,
  reserve,
  type reserved,
  settle,
  type settled,
} from '../../wire/economy/orders.ts';
import { AWAITS_REPLY } from '../../wire/events/requests.ts';
import { decodeWith, encodeWith, formOf } from '../../wire/schema.ts';
import { describedVersion } from '../../world/feature-versions.ts';
import type { Command, CommandContext, EntryContext } from '../../world/feature.ts';
import { nestedContext, nestedContextOf } from '../../world/nested-context.ts';
import { replyOf, sendable } from '../../world/replies.ts';
import { hasSpareRoom } from '../../world/spare-room.ts';
import { zoneHooksOf } from '../../world/zones/zone-guard.ts';
import { fittingJson } from '../answer.ts';
import type { Entry, RuleOptions } from '../entry.ts';
import type { FeatureState } from '../feature-state.ts';
import type { Run } from '../plan.ts';
import { TOO_BUSY } from '../reject.ts';
import { answerCommand, partNamed } from '../replies-feature.ts';
import { decide } from '../rule.ts';
import { costRefusals } from './cost-types.ts';
import { answerEconomy, economyOf, type OpenCost, type OrdersState, sendToEconomy } from './orders-state.ts';
import { callerOf, checkedStake } from './rule-orders.ts';
import { movesOf } from '../../world/space/entry-moves.ts';
import { lookAfter } from '../sight.ts';

/** Further commands with a cost are `unavailable`. Their verdicts must all fit in the outbox's room for answers. */
const OPEN_COSTS_MAX = 2_048;
/** One player can't use up the log's room. */
const PLAYER_COSTS_MAX = 64;
/** A command waits this long for its reservation. After that, its position data is too old. */
const RESERVING_MS_MAX = 20_000;
const SETTLE_AGAIN_MS = 60_000;
const FREE: string = JSON.stringify({ gold: 0, items: [], stacks: {} });

interface Costly extends Command<FeatureState> {
  readonly paid?: {
    /** It changes if a publish changes the command's arguments. */
    readonly form: number;
    stakeOf(args: unknown): string;
    readonly apply: Command<FeatureState>['apply'];
  };
}

/** The log keeps these facts of a command until its rule runs. */
interface Waiting {
  readonly form: number;
  readonly args: string;
  readonly stake: string;
  readonly seen: Pick<Entry, 'at' | 'look'>;
}

/** `apply` runs the rule once the cost is reserved. */
export function withCost(
  command: Command<FeatureState>,
  { costs, options, apply }: Required<Pick<Run, 'costs'>> & Pick<Costly, 'apply'> & { readonly options: RuleOptions },
): Costly {
  const form = describedVersion(JSON.stringify(formOf(command.args)));
  const stakeOf = (args: unknown): string =>
    fittingJson(checkedStake(decide(options.at, costs, args) ?? {}), `the cost of ${options.at} has`, GOODS_BYTES_MAX);
  return {
    ...command,
    ...(options.answered && { refusals: [...new Set([...command.refusals, ...costRefusals])] }),
    paid: { form, stakeOf, apply },
    apply(state, args, context) {
      const [bytes, stake] = [encodeWith(command.args, args), stakeOf(args)];
      if (stake === FREE) return apply(state, args, context);
      const { costs: open } = state.orders as OrdersState;
      const [{ player, nowMs }, { at, look }, by] = [context, context as Entry, callerOf(context, options)];
      // A log that has lost entries may get the same command again.
      const id = `${by.session}.${by.number}.${nowMs}`;
      const hasRoom = open.size < OPEN_COSTS_MAX && open.count('player', player) < PLAYER_COSTS_MAX;
      if (!hasRoom || !sendToEconomy(reserve, { id, by, stake }, context)) return rejected(TOO_BUSY);
      const kept = JSON.stringify({ form, args: octetText(bytes), stake, seen: { at, look } });
      open.insert({ id, player, by, stage: 'reserving', kept, dueMs: nowMs + RESERVING_MS_MAX });
      return AWAITS_REPLY;
    },
  };
}

export function takeReserved(
  state: OrdersState,
  { id, by, refusal }: Carried<typeof reserved>,
  context: EntryContext,
): void {
  state.zoned.follow(context)?.touches(by.player);
  const open = state.costs.get(id);
  if (open?.stage !== 'reserving') {
    if (refusal === null) answerEconomy(settle, { id, by, isPaid: open?.stage === 'paid' }, context);
  } else if (refusal === null) runAndSettle(state, open, context);
  else close(state, open, refusedWith(rejectionOf(refusal)), context);
}

export function takeSettled(state: OrdersState, { id, by }: Carried<typeof settled>, context: EntryContext): void {
  state.zoned.follow(context)?.touches(by.player);
  const open = state.costs.get(id);
  if (open !== undefined && open.stage !== 'reserving') close(state, open, open.kept, context);
}

/** Gives up the commands whose reservation is overdue, and repeats verdicts that nobody has confirmed. */
export function pursueCosts(state: OrdersState, context: EntryContext): void {
  const { nowMs } = context;
  for (const open of state.costs.inOrder('dueMs', { below: nowMs + 1, max: OPEN_COSTS_MAX })) {
    const { id, by, stage } = open;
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
  // The payment goes ahead of the rule's orders, so that they find room in the player's bag.
  answerEconomy(settle, { id, by, isPaid: true }, context);
  let verdict: Verdict;
  try {
    verdict = runPaid(open, context);
  } catch (cause) {
    if (zoneHooksOf(context)?.isLacking !== true) within.failed(by.call, cause);
    verdict = refunded(rejected('faulty-call'));
  }
  if (verdict.stage === 'refunded') {
    takeBack();
    answerEconomy(settle, { id, by, isPaid: false }, context);
  }
  costs.update(id, { ...verdict, dueMs: context.nowMs + SETTLE_AGAIN_MS });
}

type Verdict = Pick<OpenCost, 'stage' | 'kept'>;
type Refused = Extract<Decision<never>, { readonly kind: 'rejected' }>;

/** If a publish has changed the command's arguments or its cost, the player must call again. */
function runPaid(open: OpenCost, context: EntryContext): Verdict {
  const { by, kept } = open;
  const { form, args: bytes, stake, seen } = JSON.parse(kept) as Waiting;
  const { feature, command } = namesIn(by.call);
  const part = partNamed(feature, context);
  const call = part?.feature.commands[command] as Costly | undefined;
  if (part === undefined || call?.paid?.form !== form) return refunded(rejected(TOO_BUSY));
  const args = decodeWith(call.args, octetsOf(bytes));
  if (call.paid.stakeOf(args) !== stake) return refunded(rejected(TOO_BUSY));
  const within = nestedContext(nestedContextOf(context), by.session, by.number);
  const own = { ...context, ...seenNow(seen, open, context), origin: undefined, player: playerId(by.player), within };
  const decision = call.paid.apply(part.state as FeatureState, args, own as CommandContext);
  const reply = sendable(replyOf({ part, call }, decision, 0), context.here);
  return { stage: decision.kind === 'done' ? 'paid' : 'refunded', kept: octetText(reply) };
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

/** Runs the rule of a command with costs. It must answer by itself, because a later refusal couldn't undo it. */
export function runCostly({ call }: FeatureState, run: Run, context: object, args: unknown): unknown {
  const result = run(withoutAsk(context), args);
  if (call.orders?.has(result) !== true) return result;
  throw new InvalidInputError(
    "a command with costs can't return an order, because the player would pay for a refusal: swap goods in a request",
  );
}

/** A part with the name `ask` keeps it. */
function withoutAsk(context: object): object {
  return Object.hasOwn(context, 'ask') ? context : Object.assign(context, { ask: refuseAsking });
}

function refuseAsking(): never {
  throw new InvalidInputError("a command with costs can't ask: let the request take the goods");
}

function refunded(refusal: Refused): Verdict {
  return { stage: 'refunded', kept: refusedWith(refusal) };
}

function refusedWith(refusal: Refused): string {
  return octetText(encodeReply({ ...refusal, order: 0 }));
}

/** The answer gets this entry's place, so the player reads what the rule did. */
function close({ costs }: OrdersState, { id, by }: OpenCost, kept: string, context: EntryContext): void {
  costs.delete(id);
  const reply = encodeReply({ ...decodeReply(octetsOf(kept)), order: context.order });
  answerCommand({ ...by, feature: ORDERS, reply }, context);
}
