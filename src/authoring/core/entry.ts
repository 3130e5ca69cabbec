// Runs one rule within an entry of the log. Either all of the rule's work counts, or none.
//
// A rule is a function that an author wrote: a command, a timer or an event handler. Each runs through `runRule`.
// 1. If a rule rejects, `runRule` undoes its rows, events and pushes.
// 2. If a rule throws, the exception goes on to the log, which undoes the rule and reports the fault.
// 3. A rule that returns can still be refused, for example if it took goods that staff hold. See `decideRule`.
import { type Decision, done, InvalidInputError, invariant, rejected } from '../../base/errors.ts';
import { copyTemplate, flatCopy } from '../../base/flat-copy.ts';
import { playerId } from '../../base/id.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { callWatcher } from '../../base/rule-call.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { EntryContext, Surroundings } from '../../world/core/feature.ts';
import { type CheckedRule, reach } from '../../world/findings/rule-reach.ts';
import { commandIn } from '../../world/ledger/booked.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { refusalOf, type Restriction } from '../../wire/economy/restriction-calls.ts';
import { plain } from './answer.ts';
import type { Answered } from './call-types.ts';
import type { CallUnderWay, RuleAuthor } from './capability.ts';
import type { DueRow } from './due-rows.ts';
import { lacksPositions } from './positions.ts';
import { picked, type SentEvents, type SentPushes } from './push.ts';
import { isRejection, TOO_BUSY } from './reject.ts';
import { decide } from './rule.ts';
import { chargeRule, type Payer } from './rule-shares.ts';
import { STORAGE_FULL, STORAGE_USED_UP } from '../../world/core/share-service.ts';
import { ruleUse } from '../../world/tables/rule-use.ts';
import { EntryStandIn } from './rule-stand-ins.ts';
import { type Reach, type Seen, sightWithin, withCheckedPlaces, type CheckPlace, type IsGone } from './sight.ts';
import { divisionIn } from '../../world/core/event-division.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import type { Form } from '../../wire/form.ts';
import { formOf } from '../../wire/schema.ts';
import { NEAR_PUSH } from '../../wire/space/nearby.ts';
import { checkedNearPush, type TellNearOptions } from './tell-near.ts';
import type { Row } from './rows.ts';
import { beginSources, endSources } from './typed-texts.ts';

/** Describes one rule. `described.ts` makes it once, when the world loads. */
export interface RuleOptions extends CheckedRule {
  /** Names the rule in messages, such as `shop.buy`. */
  readonly at: string;
  readonly pushes: SentPushes;
  readonly events: SentEvents;
  /** Whether the rule belongs to one of BlueMarble's stock features. */
  readonly isStock: boolean;
  /** Names the feature that the rule belongs to. A stock rule has none, so it skips the checks of its goods. */
  readonly author?: RuleAuthor | undefined;
  /** Whether the rule is rejected if it takes the goods of a restricted owner. */
  readonly heedsOwners: boolean;
  /** This player's command in another log waits for the rule. */
  readonly askingPlayer?: number;
  /** The rule runs in this log, even if a row that it needs has moved to another zone. */
  readonly staysHere?: true;
  /** Checks the values of `reportTo`, by the name of their `.reported()` rule. */
  readonly reports?: ReadonlyMap<string, ReportValues> | undefined;
  /** The result and the refusals that the author has declared with `call()`, if any. */
  readonly answered?: Answered | undefined;
}

/** Describes what `reportTo` passes on to one rule. */
export interface ReportValues {
  readonly form: Form;
  readonly read: (values: unknown) => unknown;
}

/** The entry as a rule sees it. In an event handler, `origin` is the log that sent the event. */
export type Entry = EntryContext & { readonly player?: number; readonly origin?: number } & Pick<Seen, 'at' | 'look'>;

/** Lets the twin test watch a feature's rules. A real node has none. */
export interface RuleTap {
  /** Announces that the next rule is the timer of this row. */
  due(due: DueRow): void;
  /** Returns the `t.id` for a new row, in place of the log's own `id`. */
  id(id: number): number;
  /** Replaces `runRule`. It calls `proceed` to run the rule. */
  run(
    entry: Entry,
    options: RuleOptions,
    work: (context: object) => unknown,
    proceed: () => Decision<unknown>,
  ): Decision<unknown>;
}

/** Watches one rule in a log that may lack some of its rows. */
export interface FollowedRule {
  /** The rule reads or writes a row of this player. */
  touches(player: number): void;
  /** Returns whether the rule has needed something that another log has. The caller must then undo it. */
  wasAbsent(): boolean;
}

/** Tracks the players and rows that each rule uses, in a feature whose rows may lie in several zones. */
export interface RuleGuard {
  /** Reports a player whom the current rule needs. */
  touches(player: number): void;
  /** Begins to follow the next rule. Returns `undefined` if this log has all rows. */
  follow(context: { readonly here?: Surroundings | undefined }, staysHere?: boolean): FollowedRule | undefined;
  /** Checks the rule that has just begun for findings: accesses that a split of the region would break. */
  check(context: { readonly here?: Surroundings | undefined }, movement: 'moves' | 'query' | 'stays'): void;
  /** Reports a timer's own row, because the rule gets it without a read. */
  runsFor(table: string, row: Row): void;
}

/** Runs after a rule has returned. A refusal undoes the rule. */
type EndCheck = () => Decision<never> | undefined;

/** Says what a command waits for. */
export interface Outstanding {
  /** This feature gets the outcomes. */
  readonly feature: string;
  readonly outcomes: number;
  /** A rule without a caller gets this number in place of its command's, and names a player of its orders. */
  readonly standIn?: { readonly number: number; readonly player: number } | undefined;
  /** The command keeps its rows, and no rule hears of its outcome. */
  readonly isHalfDone?: boolean;
  /** An order of the command stands alone, and its rows stay with it. */
  readonly keepsRows?: boolean;
  /** Returns whether a row that the command has deleted must stay deleted. */
  isForGood?(row: Row | null): boolean;
}

/** A rule whose rows a later refusal can take back. */
export interface UndoableRule {
  /** The author wants the command's changes to stay. */
  readonly keepsRows: boolean;
  readonly hasChangedRows: boolean;
  /** The rule's orders or its request call it, before they send anything. */
  waitFor(outstanding: Outstanding): void;
  /** This run will be undone, and a second one will replace it. */
  readonly runsAgain: boolean;
  /** Returns the work that must replace the run that has just succeeded, if any. */
  secondRun(options: RuleOptions, work: (context: object) => unknown): typeof work | undefined;
}

/** Collects a regional rule's orders for goods, and sends them to the economy if the rule succeeds. */
export interface PendingOrders {
  /** Says whether the last rule's player waits for an order. */
  readonly isAwaited: boolean;
  /** Counts the entry's changes to the region's copies of bags. */
  readonly changed: number;
  /** Returns the bags that the last rule's orders name. */
  bags(): readonly number[];
  /** Forgets the orders of the previous rule. */
  begin(): void;
  /** Returns whether the value is one of this rule's orders. */
  has(result: unknown): boolean;
  /** Throws if the rule's orders can't go with its request. */
  mustAllowRequest(): void;
  readonly count: number;
  /** Throws if the rule has passed an order to `reject`. */
  mustBeReason(reason: unknown, options: RuleOptions): void;
  /** Sends the orders, or returns the refusal that undoes the rule. */
  send(result: unknown, options: RuleOptions): Decision<never> | undefined;
}

const ASK_FIRST = '. To go on without the goods, ask fits(player, { stacks }) for all of them before you give';

/** Runs `work` with the rule's context. If the result is a refusal, nothing has changed. */
export function runRule(
  { call }: { readonly call: Call },
  entry: Entry,
  options: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  if (call.tap === undefined) return runAtomically(call, entry, options, work);
  return call.tap.run(entry, options, work, runAtomically.bind(undefined, call, entry, options, work));
}

/** Runs a linearizable rule for a player, as a part of the rule of `outer`. It undoes nothing. */
export function runInnerRule(
  outer: Call,
  { call, player }: { readonly call: Call; readonly player: number },
  own: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  const options = { ...own, heedsOwners: outer.heedsOwners };
  const resume = outer.suspend();
  try {
    return decideRule(call, call.begin({ ...outer.entry, player }, options), options, work);
  } finally {
    resume();
  }
}

function runAtomically(
  call: Call,
  entry: Entry,
  options: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  const takeBack = nestedContextOf(entry).mark();
  const context = call.begin(entry, options);
  let decision: Decision<unknown>;
  reach.begin(options, entry.here);
  if (options.findings !== undefined) call.guard?.check(entry, options.staysHere === true ? 'stays' : 'moves');
  const { bytes, places, crowdedPlaces, overfullWrites } = ruleUse;
  try {
    decision = decideRule(call, context, options, work);
    if (decision.kind === 'done' && (ruleUse.bytes !== bytes || ruleUse.places !== places)) {
      const spent = chargeRule(call, options, { bytes, places, crowdedPlaces, overfullWrites });
      if (spent === 'places') decision = tooBusy(options);
      else if (spent !== undefined) decision = spent === 'full' ? STORAGE_FULL : STORAGE_USED_UP;
    }
  } catch (cause) {
    decision = reach.endWith(cause);
  }
  decision = reach.end() ?? decision;
  const again = decision.kind === 'done' ? call.undoable?.secondRun(options, work) : undefined;
  if (again !== undefined) {
    takeBack();
    return runAtomically(call, entry, options, again);
  }
  callWatcher?.decided(decision);
  if (decision.kind === 'rejected') takeBack();
  return decision;
}

/** Runs the rule, and then the checks that can still refuse it. The order of the checks decides the reply. */
function decideRule(
  call: Call,
  context: object,
  options: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  let result: unknown;
  const outerSources = beginSources();
  try {
    result = decide(options.at, work, context, options.author && new EntryStandIn(options.at, call.entry));
  } finally {
    endSources(outerSources);
    call.isRunning = false;
    // Missing goods also explain an exception of the rule, so their fault replaces it.
    if (call.absentGoods !== undefined) throwFirst(call.absentGoods.values());
  }
  if (isRejection(result)) {
    call.orders?.mustBeReason(result.reason, options);
    return result;
  }
  if (call.lastRefusal !== undefined) {
    const advice = call.lastRefusal.startsWith('holdings.give ') ? ASK_FIRST : '';
    throw new InvalidInputError(
      `${options.at} went on although ${call.lastRefusal}: return reject(…) with that reason, so that nothing happens${advice}`,
    );
  }
  if (call.pendingRefusal !== undefined) return call.pendingRefusal;
  const refusedOrder = call.orders?.send(result, options);
  if (refusedOrder !== undefined) return refusedOrder;
  if (call.orders?.has(result) === true) result = null;
  const failedCheck = call.endChecks
    ?.values()
    .map((check) => check())
    .find((refusal) => refusal !== undefined);
  if (failedCheck !== undefined) return failedCheck;
  if (call.isOutboxFull) return tooBusy(options);
  return done(options.answered === undefined ? plain(result) : result);
}

function tooBusy({ answered }: RuleOptions): Decision<never> {
  return rejected(answered?.refusals.includes('too-busy') === true ? 'too-busy' : TOO_BUSY);
}

function throwFirst(faults: Iterable<(() => Error) | undefined>): void {
  for (const fault of faults) if (fault !== undefined) throw fault();
}

type Context = Readonly<Record<string, unknown>>;
/** A part with one of these names replaces that field of the context. */
const REPLACEABLE_FIELDS = ['order', 'origin', 'here', 'standsAt'];
/** Makes `standsAt` throw in a feature without positions. It isn't enumerable, so a rule can still copy its context. */
const UNDECLARED_POSITION: PropertyDescriptor = { enumerable: false, get: () => lacksPositions('standsAt') };

/**
 * Holds the state of the running rule. It builds the rule's context, and passes its events and pushes to the log.
 * All rules of a feature reuse one `Call`, because a new object would cost each rule half a microsecond.
 */
export class Call implements CallUnderWay {
  /** Describes the last refusal by a method of `holdings`. The rule must then reject, or else it throws. */
  lastRefusal: string | undefined;
  /** Refuses the rule when it ends, because it took a restricted owner's goods or an inner rule has rejected. */
  pendingRefusal: Decision<never> | undefined;
  /** Whether an event didn't fit into its outbox. The rule is then refused when it ends. */
  isOutboxFull = false;
  isRunning = false;
  /** Tells one rule from the next. It's no part of the state. */
  rulesBegun = 0;
  /** Whether the rule has sent a push. */
  hasTold = false;
  /** Has an error for each player whose goods the rule has read in another shard, unless the rule fetches them. */
  absentGoods: Map<number, (() => Error) | undefined> | undefined;
  /** In a world with maps, it corrects the places of players whom an earlier entry has moved to another map. */
  correctPlaces: ((entry: Entry) => Entry) | undefined;
  /** Throws for a place that lies in no channel. Only a world with channels has it. */
  checkPlace: CheckPlace | undefined;
  /** Only a world with maps has it. */
  isGone: IsGone | undefined;
  /** In a world with maps, it stamps the places in a value that leaves the log. */
  stampPlaces: ((form: Form, value: unknown) => unknown) | undefined;
  /** Only a regional feature has a guard. */
  guard: RuleGuard | undefined;
  tap: RuleTap | undefined;
  /** It's set while a rule runs whose rows can wait for the economy's outcome. */
  undoable: UndoableRule | undefined;
  /** Only a regional feature that lists the goods has `orders` and `onNewBag`. */
  orders: PendingOrders | undefined;
  onNewBag: ((bag: number) => void) | undefined;
  onDroppedBag: CallUnderWay['onDroppedBag'];
  endChecks: EndCheck[] | undefined;
  /** A rule without a caller sets it when it begins. */
  payer: Payer | undefined;
  /** Names the events that the rule has caused. Their handlers' rows are billed to its player. */
  causes: string[] | undefined;
  /** The call whose rule writes this feature's tables now. It's another feature's call while that one borrows them. */
  #writer: Call = this;
  #entry: Entry | undefined;
  #hasMovedCaller = false;
  /** The new places of the players whom this rule has moved. `tellNear` needs them before the primary knows them. */
  #movedTo: Map<unknown, Place> | undefined;
  #refusesStandsAt = false;
  #options: RuleOptions | undefined;
  #context: Record<string, unknown> = {};
  /** The feature's parts, if one of them has a name from `REPLACEABLE_FIELDS`. */
  #replacingParts: Context | undefined;
  /** The calls of the features whose tables this feature writes. */
  #lenders: readonly Call[] | undefined;

  /** Prepares the context, once for each state. `places` says which places its rules can ask about. */
  prepareContext(parts: Context, places: Reach): void {
    const { tell, tellRegion, tellNear, send, trySend } = this;
    const sight = sightWithin(places, () => this.#runningEntry(), this.noteMove.bind(this));
    this.#refusesStandsAt = places === 'undeclared' && !Object.hasOwn(parts, 'standsAt');
    this.#context = copyTemplate({
      order: 0,
      origin: undefined,
      here: undefined,
      ...(this.#refusesStandsAt ? {} : { standsAt: undefined }),
      ...(this.isGone === undefined ? sight : withCheckedPlaces(sight, this.isGone, this.checkPlace)),
      tellRegion,
      tellNear,
      trySend,
      ...parts,
      player: 0,
      now: 0,
      random: undefined,
      tell,
      send,
    });
    this.#replacingParts = REPLACEABLE_FIELDS.some((name) => Object.hasOwn(parts, name)) ? parts : undefined;
  }

  /** Starts the next rule, and returns its context. A studio's rule gets a copy, because it may change the object. */
  begin(given: Entry, options: RuleOptions): object {
    const entry = this.correctPlaces === undefined ? given : this.correctPlaces(given);
    this.#entry = entry;
    this.#options = options;
    this.guard?.follow(entry, options.staysHere);
    this.lastRefusal = undefined;
    this.pendingRefusal = undefined;
    this.isOutboxFull = false;
    this.isRunning = true;
    this.rulesBegun += 1;
    this.hasTold = false;
    this.absentGoods = undefined;
    this.orders?.begin();
    this.endChecks = undefined;
    this.payer = undefined;
    this.causes = undefined;
    this.#writer = this;
    this.#hasMovedCaller = false;
    this.#movedTo = undefined;
    if (this.#lenders !== undefined) for (const lender of this.#lenders) this.lendTo(lender);
    const context = this.#context;
    context['order'] = entry.order;
    context['origin'] = entry.origin;
    context['here'] = entry.here;
    if (!this.#refusesStandsAt) context['standsAt'] = entry.at;
    context['player'] = entry.player;
    context['now'] = entry.nowMs;
    context['random'] = entry.chance;
    if (this.#replacingParts !== undefined)
      for (const name of REPLACEABLE_FIELDS) context[name] = this.#replacingParts[name] ?? context[name];
    if (options.isStock) return context;
    const own = flatCopy(context);
    return this.#refusesStandsAt ? Object.defineProperty(own, 'standsAt', UNDECLARED_POSITION) : own;
  }

  /** Saves the running rule, so that an inner rule can use this call. Call the result to continue. */
  suspend(): () => void {
    const { lastRefusal, pendingRefusal, isOutboxFull, absentGoods, endChecks, payer, causes } = this;
    const [entry, options] = [this.#runningEntry(), this.#runningRule()];
    return () => {
      this.begin(entry, options);
      Object.assign(this, { lastRefusal, pendingRefusal, isOutboxFull, absentGoods, endChecks, payer, causes });
    };
  }

  /** Lets the running rule write the tables of the feature that `call` belongs to. */
  lendTo(call: Call): void {
    call.#entry = this.#entry;
    call.#writer = this;
  }

  /** Each rule of this feature may change the tables of the feature that `call` belongs to. */
  borrowsFrom(call: Call): void {
    this.#lenders = [...(this.#lenders ?? []), call];
  }

  /** Runs the check when the rule that now writes this feature's tables has ended. A refusal undoes that rule. */
  checkAtEnd(check: EndCheck): void {
    (this.#writer.endChecks ??= []).push(check);
  }

  trying<Result>(work: () => Result): Result {
    const { lastRefusal } = this;
    const result = work();
    this.lastRefusal = lastRefusal;
    return result;
  }

  get entry(): Entry {
    return this.#runningEntry();
  }

  get heedsOwners(): boolean {
    return this.#runningRule().heedsOwners;
  }

  get hasCaller(): boolean {
    return this.#runningRule().hasCaller === true;
  }

  get askingPlayer(): number {
    return this.#runningRule().askingPlayer ?? (this.hasCaller ? (this.entry.player ?? 0) : 0);
  }

  get order(): number {
    return this.#runningEntry().order;
  }

  get author(): RuleAuthor | undefined {
    return this.#runningRule().author;
  }

  get nowMs(): number {
    return this.#runningEntry().nowMs;
  }

  get here(): Surroundings {
    return this.#runningEntry().here;
  }

  /** Returns where the caller stands, at the first move by their own command. Otherwise returns `undefined`. */
  placeBeforeMove(player: number): Seen['at'] {
    if (this.#runningEntry().player !== player || this.#hasMovedCaller) return undefined;
    this.#hasMovedCaller = true;
    return this.#runningEntry().at;
  }

  /** Lets later rules see the player at this place. In a divided region, that news travels with the player's rows. */
  noteMove(player: number, place: Place, isOnMap: boolean = false): void {
    if (!Number.isSafeInteger(player) || player < 1) return;
    this.guard?.touches(player);
    (this.#movedTo ??= new Map()).set(player, place);
    movesOf(this)?.note(player, place, isOnMap);
  }

  event(name: string): EventShape<unknown> {
    return this.#runningRule().events(name).shape;
  }

  restrictionOf(owner: number): Restriction | undefined {
    return nestedContextOf(this.#runningEntry()).restrictionOf(owner);
  }

  takesFrom(owner: number, way: 'given' | 'otherwise'): void {
    const restriction = this.#options?.heedsOwners === true ? this.restrictionOf(owner) : undefined;
    // A guest may use their goods up. A held player may not.
    if (restriction === undefined || (restriction === 'may-not-give' && way !== 'given')) return;
    this.pendingRefusal ??= refusalOf(restriction, owner);
  }

  lacksGoods(player: number, fault: () => Error): void {
    // The rule has ended, and its result is being read. No later check would throw the fault.
    if (!this.isRunning) throw fault();
    if (this.absentGoods?.has(player) !== true) (this.absentGoods ??= new Map()).set(player, fault);
  }

  bringsGoods(player: number): void {
    (this.absentGoods ??= new Map()).set(player, undefined);
  }

  refuse<Reason extends string>(at: string, reason: Reason): Reason {
    this.lastRefusal = `${at} refused with "${reason}"`;
    return reason;
  }

  // These two are methods, because V8 leaves optimized code for each call of a private getter.
  #runningEntry(): Entry {
    invariant(this.#entry !== undefined, 'a rule runs');
    return this.#entry;
  }

  #runningRule(): RuleOptions {
    invariant(this.#options !== undefined, 'a rule runs');
    return this.#options;
  }

  readonly tell = (player: number, push: string, value: unknown): void => {
    const { name, valueOf } = this.#runningRule().pushes(push);
    addSteps(STEPS_OF.message);
    this.hasTold = true;
    this.#runningEntry().tell(playerId(player), name, valueOf(value));
  };

  readonly tellRegion = (push: string, value: unknown): void => {
    const { name, valueOf } = this.#runningRule().pushes(push);
    addSteps(STEPS_OF.message);
    this.hasTold = true;
    this.#runningEntry().tellRegion(name, valueOf(value));
  };

  readonly tellNear = (
    around: unknown,
    metres: number,
    ...[push, value, options]: readonly [string, unknown, TellNearOptions?]
  ): void => {
    const { name, valueOf } = this.#runningRule().pushes(push);
    addSteps(STEPS_OF.message);
    this.hasTold = true;
    if (this.isGone?.(around) === true) return;
    if (typeof around === 'object') this.checkPlace?.('tellNear()', around);
    const call = { around, movedTo: this.#movedTo?.get(around), metres, push: name, value: valueOf(value), options };
    this.#runningEntry().tellRegion(NEAR_PUSH, checkedNearPush(call, this.#runningEntry()));
  };

  readonly send = (event: string, value: unknown, aim?: unknown): void => {
    if (!this.trySend(event, value, aim)) this.isOutboxFull = true;
  };

  readonly trySend = (event: string, value: unknown, aim?: unknown): boolean => {
    addSteps(STEPS_OF.message);
    const { here, origin } = this.#runningEntry();
    divisionIn(this.#runningEntry())?.sends(event);
    const { name, shape, to, aimed, keep, columns, emitIn } = this.#runningRule().events(event);
    const emit = emitIn === undefined ? this.#runningEntry().emit : emitIn(this.#runningEntry());
    const parsed =
      columns === undefined
        ? withCommand(this.#runningEntry(), value as object)
        : shape.args.parse(picked(columns, value), name);
    const args = this.stampPlaces?.(formOf(shape.args), parsed) ?? parsed;
    const isAimed = aimed !== undefined && typeof aim !== 'number';
    const logs = aim === undefined ? to(here, origin) : isAimed ? aimed(here, aim) : [aim as number];
    // A studio's event reaches all its logs, or none. An event of `eventTo` stays in the outboxes that had room.
    const takeBack =
      (isAimed && logs.length > 1) || emitIn !== undefined ? nestedContextOf(this.#runningEntry()).mark() : undefined;
    // Only the handlers of a studio's event are sure to leave restricted goods alone.
    const heedsOwners = this.#runningRule().heedsOwners && columns !== undefined;
    let isSent = true;
    for (const each of logs)
      isSent = each !== undefined && emit(shape, args, { to: each, keep, heedsOwners }) && isSent;
    if (!isSent) takeBack?.();
    // Each log that takes the event sends bills of its own.
    else if (columns !== undefined) (this.causes ??= []).push(...logs.map(() => shape.name));
    return isSent;
  };
}

/** Adds the running command to an event, unless the event names one. */
function withCommand(entry: Entry, value: object): object {
  return 'command' in value ? value : { ...value, command: commandIn(entry) };
}
