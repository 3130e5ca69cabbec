// Keeps the open requests of a region. For each reply, it runs the rules of `.replied()` and answers the player.
//
// `world()` adds this feature to a world with requests, and `ask.ts` opens requests in it.
// 1. A reply closes its request, runs the rules and fills the player's session in one entry. So it takes effect once.
// 2. Open requests are replicated state, so a new primary takes their replies.
// 3. A request never times out, because the other log may have done it.
// 4. A restore or an accepted loss may lose replies. So the requests that were open then no longer count toward the
//    limit, and are forgotten after some days and a probe. No rule runs for them without a reply: an undo could double goods.
// 5. With zones, a request stays open in the log that asked, which fetches the player's rows for the reply. If the rules
//    need a row that has left, the request joins the player's partition, and the reply follows that row.
import { type Decision, done, InvalidInputError, invariant, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { noteCall } from '../../base/rule-call.ts';
import { decodeReply, encodeReply } from '../../wire/calls/command.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import {
  DOUBTFUL_REQUESTS,
  OPEN_REQUESTS,
  regionRestored,
  REPLIES,
  replyPassed,
  REQUEST_BYTES_MAX,
  requested,
  REQUESTS,
} from '../../wire/events/requests.ts';
import { decodeWith, encodeExactly, formOf, integer, nothing, text } from '../../wire/schema.ts';
import {
  command as commandBy,
  type CommandContext,
  type EntryContext,
  type EventContext,
  type Feature,
  taker,
} from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { ANSWERED_EVENTS_MAX } from '../../world/core/outboxes.ts';
import { type Answer, answered } from '../../world/shards/events.ts';
import { createTable, ofTables, withLaterTables } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { playerTable } from '../../world/partitions/table-zoning.ts';
import { type LateReply, zoneHooksOf } from '../../world/division/zone-guard.ts';
import { anything } from '../core/answer.ts';
import { OutcomeShape } from '../core/argument-shapes.ts';
import type { RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { partNamed } from '../core/part-named.ts';
import { type Waiting, waitingRunOf } from '../core/unpaid-waits.ts';
import type { RejectedEvent } from '../../world/core/skipped-events.ts';
import { type Hearer, pendingTakers, recordIdOf as idOf, takeOutcome } from '../pending/outcomes.ts';
import { pendingPersonal } from '../pending/erased-changes.ts';
import { doubtOutcomes, expirePending, lostIfDropped } from '../pending/lost-outcomes.ts';
import { PendingRows } from '../pending/pending-rows.ts';
import { PendingZoning } from '../pending/pending-zoning.ts';
import type { RepliedRun } from '../core/plan.ts';
import { TOO_BUSY } from '../core/reject.ts';
import { type KnownRequest, readArgs, type Requests } from './requests.ts';
import { notePlace } from '../../world/tables/rule-use.ts';
import { runsHere } from '../zones/runs-here.ts';
import { ZonedRules } from '../zones/zoned-rules.ts';
import { routesOf } from '../../world/homes/routes-feature.ts';
import { noteGiven, textMarks } from '../core/typed-texts.ts';
import { argumentMarks } from '../core/untraced-texts.ts';

/** This covers a full outbox, and as many requests that wait for a shard. Further commands that ask are `unavailable`. */
const OPEN_REQUESTS_MAX: number = ANSWERED_EVENTS_MAX;

const DAY_MS = 86_400_000;
/** A restored region waits this many days for older replies. Downtime counts as one day, however long it was. */
const RESTORED_WAIT_DAYS = 8;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(1, 64);
/** `feature` and `command` name the command that asked. `call` and `args` are those of its request. */
const columns = {
  id: name,
  player: count,
  feature: name,
  command: name,
  call: name,
  args: text(0, REQUEST_BYTES_MAX),
};
type OpenRequest = RowOf<typeof columns>;

/** An erasure leaves this in place of a request's arguments. No JSON is empty. */
const ERASED_ARGS = '';

/** Begins the ID of a request whose reply is on its way to another zone. */
const PASSED = '>';

/** Brings a reply again that an operator has dropped. It runs no rule, but still ends its request and its locks. */
const replyDropped: typeof replyPassed = { name: `${REPLIES}.dropped`, args: replyPassed.args };

/** With this mark, support and exports find a player's open requests. */
const personal = { player: { kind: 'player' } } as const;
const openPlan = { name: OPEN_REQUESTS, columns, key: 'id', told: [], isFrozen: false, personal } as const;
const zoning = new PendingZoning<State>(REPLIES, [
  { ...playerTable(OPEN_REQUESTS, openPlan), travels: ({ id }) => String(id).startsWith(PASSED) },
]);

/** It's set if a rule must wait for an unpaid row. The request then stays open, and the log takes the reply again. */
type Wait = RejectedEvent | undefined;
type Reply = Pick<Answer, 'session' | 'number' | 'reply' | 'isUndone'>;
type PassedReply = Reply & { readonly player: number };

function create() {
  const undoLog = new UndoLog();
  const open = createTable(openPlan, undoLog);
  /** These requests were open when the region was restored. */
  const doubtful = createTable(
    {
      name: DOUBTFUL_REQUESTS,
      columns: { ...columns, daysLeft: count, nextDayMs: count },
      key: 'id',
      timer: { column: 'nextDayMs', of: 'player', isInRow: true },
      told: [],
      isFrozen: false,
      // These rows can stay for days, and their arguments may have the player's texts.
      personal: { ...personal, args: { kind: 'text', blank: ERASED_ARGS } },
    },
    undoLog,
  );
  const zoned = new ZonedRules(REPLIES);
  const pending = new PendingRows(REPLIES, undoLog);
  const tables = [open, doubtful] as readonly unknown[] as readonly Table[];
  return {
    undoLog,
    tables,
    open,
    doubtful,
    zoned,
    pending,
    whole: { undoLog, tables: [...tables, ...pending.tables] },
  };
}
type State = ReturnType<typeof create>;

/** A rule of `.replied()`, with the feature that has it and the request that it's for. */
export interface ReplyRule {
  readonly feature: string;
  readonly request: KnownRequest;
  readonly run: RepliedRun['run'];
  readonly options: RuleOptions;
}

/** `askers` names the world's regional features. */
export function repliesFeature(
  requests: Requests,
  askers: readonly string[],
  rules: readonly ReplyRule[],
): Feature<State> {
  const runRules = rulesOfReplies(requests, rules);
  // A passed reply is a new event, so the request names the seed.
  const finish: typeof runRules = (state, open, answer, context) => {
    const reruns = zoneHooksOf(context)?.reruns;
    if (reruns === undefined) return runRules(state, open, answer, context);
    return reruns.seeded(`reply ${open.player} ${idOf(answer)}`, () => runRules(state, open, answer, context));
  };
  const take = (state: State, answer: Answer, context: EventContext): Wait => {
    const open = openWith(state, idOf(answer));
    // A region that went back to an older checkpoint doesn't know the request.
    if (open === undefined) return undefined;
    const guard = state.zoned.follow(context);
    if (guard === undefined) return finish(state, open, answer, context);
    guard.touches(open.player);
    let waits: Wait;
    const hasRun = runsHere(guard, context, () => void (waits = finish(state, open, answer, context)));
    if (!hasRun) passOn(state, open, answer, context);
    // The trial has cleared the guard. If the partition is absent, `$zones` undoes all this, and the reply waits for
    // the partition.
    guard.touches(open.player);
    return hasRun ? waits : undefined;
  };
  const takePassed = (state: State, answer: PassedReply, context: EventContext): Wait => {
    state.zoned.follow(context)?.touches(answer.player);
    const open = openWith(state, PASSED + idOf(answer));
    return open && finish(state, open, answer, context);
  };
  const takeDropped = (state: State, answer: PassedReply, context: EventContext): Wait => {
    state.zoned.follow(context)?.touches(answer.player);
    const open = openWith(state, PASSED + idOf(answer)) ?? openWith(state, idOf(answer));
    return open && finish(state, { ...open, args: ERASED_ARGS }, answer, context);
  };
  return vouched<Feature<State>>({
    ...withLaterTables(ofTables<State>(create), ({ pending }) => pending.tables),
    stockTraits: { personal: pendingPersonal(REPLIES) },
    name: REPLIES,
    promise: 'regional',
    version: 1,
    needs: askers,
    zoning,
    tables: ({ whole }) => whole.tables,
    commands: { restored: commandBy('service', regionRestored.shape, doubtOpenRequests) },
    queries: {},
    events: [
      { ...taker(answered, take), dropped: dropAnswer },
      { ...taker(replyPassed, takePassed), dropped: dropPassed },
      lostIfDropped<State>(taker(replyDropped, takeDropped)),
      ...pendingTakers<State>(REPLIES),
    ],
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance: (state, _nowMs, _tell, _here, context) => context && countDays(state, context),
    due: dueMsOf,
    [isIdle]: () => true,
  });
}

/** Returns the function that gives a reply to its rules, and then answers the player. */
function rulesOfReplies(requests: Requests, rules: readonly ReplyRule[]) {
  return (state: State, open: OpenRequest, answer: Reply, context: EventContext): Wait => {
    const [outcome, asker] = [outcomeOf(answer), partNamed(open.feature, context)];
    const [request, own, { player }] = [requests.find(open.call), asker?.state as FeatureState, open];
    const hearers = (open.args === ERASED_ARGS ? [] : rules)
      .filter((rule) => rule.request === request && rule.feature === asker?.feature.name)
      .map((rule): Hearer => ({
        state: own,
        run: (waiting) => runReplied(rule, own, { open, outcome, context, waiting }),
      }));
    const heard = { id: idOf(answer), isRefused: outcome.kind === 'rejected', player, line: String(player), hearers };
    const waits = takeOutcome(state, heard, context);
    if (waits !== undefined) return waits;
    close(state, open);
    const reply = replyTo(open, forCaller(outcome), context);
    const { session, number } = answer;
    return void answerCommand({ feature: REPLIES, player, session, number, reply }, context);
  };
}

/** Replaces `AWAITS_REPLY` in the player's session. With zones, the entry then needs their partition. */
export function answerCommand(late: LateReply, context: EntryContext): void {
  const { session, number, reply } = late;
  nestedContextOf(context).answerLate({ session, number, reply, isUndone: false });
  zoneHooksOf(context)?.answerLate(late);
}

function openWith({ open, doubtful }: State, id: string): OpenRequest | undefined {
  return open.get(id) ?? doubtful.get(id);
}

function close({ open, doubtful }: State, { id }: OpenRequest): void {
  if (doubtful.has(id)) doubtful.delete(id);
  else open.delete(id);
}

/** Sends the reply to this log again, in a form that any log of the region can take. */
function passOn(state: State, request: OpenRequest, answer: Reply, { here, emit }: EventContext): void {
  const { id, player, feature, command, call, args } = request;
  const { session, number, reply, isUndone } = answer;
  close(state, request);
  state.open.put({ id: PASSED + id, player, feature, command, call, args });
  if (!emit(replyPassed, { session, number, player, reply, isUndone }, { to: here.number, keep: 'always' }))
    throw new InvalidInputError('the reply found no room on its way to another zone, because too many events wait');
}

function dropAnswer(state: State, answer: Answer, context: EventContext): void {
  const open = openWith(state, idOf(answer));
  if (open !== undefined) dropPassed(state, { ...answer, player: open.player }, context);
}

function dropPassed(_state: State, answer: PassedReply, context: EventContext): void {
  const { session, number, player, reply, isUndone } = answer;
  nestedContextOf(context).emitSurely(replyDropped, { session, number, player, reply, isUndone }, context.here.number);
}

function doubtOpenRequests(state: State, _none: null, context: CommandContext): Decision<number, never> {
  const [{ open, doubtful }, { nowMs }] = [state, context];
  doubtOutcomes(state, context);
  // A passed request has its reply, and must still travel with its player.
  const requests = [...open].filter(({ id }) => !id.startsWith(PASSED));
  for (const request of requests) {
    open.delete(request.id);
    doubtful.put({ ...request, daysLeft: RESTORED_WAIT_DAYS, nextDayMs: nowMs + DAY_MS });
  }
  return done(requests.length);
}

function dueMsOf({ doubtful, pending }: State): number | undefined {
  const dueMs = Math.min(doubtful.dueMs ?? Infinity, pending.dueMs);
  return dueMs === Infinity ? undefined : dueMs;
}

function countDays({ doubtful, pending }: State, context: EntryContext): void {
  const { nowMs } = context;
  expirePending(pending, context);
  for (let row = doubtful.first('nextDayMs'); row && row.nextDayMs <= nowMs; row = doubtful.first('nextDayMs')) {
    // A refusal that is only late must still take its rows back.
    if (row.daysLeft === 1 && pending.lossMs === undefined) doubtful.delete(row.id);
    else doubtful.update(row.id, { daysLeft: Math.max(1, row.daysLeft - 1), nextDayMs: nowMs + DAY_MS });
  }
}

export interface NewRequest extends Pick<OpenRequest, 'feature' | 'command' | 'args'> {
  readonly request: KnownRequest;
}

/** Sends a request of the entry's command, and notes it. Returns `false` if too many requests or events wait. */
export function openRequest({ feature, command, request, args }: NewRequest, context: CommandContext): boolean {
  const state = partNamed(REPLIES, context)?.state as State | undefined;
  invariant(state !== undefined, 'a region with requests keeps the open ones');
  const { session, number } = nestedContextOf(context);
  const { player, here, emit } = context;
  const { call } = request;
  const to = here.homeOf(request.feature);
  if (to === undefined || state.open.size >= OPEN_REQUESTS_MAX) return false;
  notePlace(state.open.size, OPEN_REQUESTS_MAX);
  state.open.put({ id: idOf({ session, number }), player, feature, command, call, args });
  const [asked, routes] = [{ session, number, player, call, args }, routesOf(context)];
  if (routes?.hub === to) return routes.send(player, { taker: REQUESTS, body: encodeEvent(requested, asked) });
  return emit(requested, asked, { to, keep: 'always' });
}

function outcomeOf({ reply: bytes, isUndone }: Reply): Decision<unknown> {
  // A shard had no room for the request. The command can't be repeated under its number, because it has run.
  if (isUndone) return rejected(TOO_BUSY);
  const reply = decodeReply(bytes);
  return reply.kind === 'done' ? done(decodeWith(anything, reply.value)) : rejected(reply.reason, reply.detail);
}

/** Clients take `TOO_BUSY` for a call that hasn't happened. But the asking command has run under its number. */
function forCaller(outcome: Decision<unknown>): Decision<unknown> {
  const isBusy = outcome.kind === 'rejected' && outcome.reason === TOO_BUSY;
  return isBusy ? rejected('too-busy') : outcome;
}

/** If the rule throws, the log keeps the reply as a skipped event, and the request stays open until a retry. */
function runReplied(
  { request, run, options }: ReplyRule,
  state: FeatureState,
  o: {
    readonly open: OpenRequest;
    readonly outcome: Decision<unknown>;
    readonly context: EventContext;
    readonly waiting: Waiting;
  },
): Decision<unknown> {
  const { open, outcome, context, waiting } = o;
  const checked = readArgs(request, open.args);
  // After a publish, the request may no longer take these arguments. The rule must still undo the first step.
  const args: unknown = checked instanceof InvalidInputError ? JSON.parse(open.args) : checked;
  const entry = { ...context, player: playerId(open.player) };
  // Each rule gets its own copy, so that none changes the player's answer.
  const copy: unknown = JSON.parse(JSON.stringify(outcome));
  noteCall(options.at, open.player, { outcome, args }, new OutcomeShape(() => ({ args: formOf(request.args) })));
  const work = (given: object): unknown => {
    noteGiven(textMarks(argumentMarks(request.run)), args, open.player);
    return run(given, copy, args);
  };
  return waitingRunOf(state)(entry, options, work, waiting);
}

/** Writes the outcome as the asking command's answer. It has this entry's place, so the player reads what the rules did. */
export function replyTo(
  open: Pick<OpenRequest, 'feature' | 'command'>,
  outcome: Decision<unknown>,
  context: EventContext,
): Uint8Array {
  const { order } = context;
  if (outcome.kind === 'rejected') return encodeReply({ ...outcome, order });
  const schema = partNamed(open.feature, context)?.feature.commands[open.command]?.value ?? anything;
  const value = schema === nothing ? null : outcome.value;
  try {
    return encodeReply({ kind: 'done', order, value: encodeExactly(schema, value) });
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    // A repeat gets the same refusal if a publish has changed the result of a command that is done.
    nestedContextOf(context).failed(`${open.feature}.${open.command}`, cause);
    return encodeReply({ ...rejected('already-answered', "it's done, but its result no longer fits the call"), order });
  }
}
