// Runs one rule within an entry of the log. The rule gets its context, and either all of its work counts or none.
//
// Commands, timers and event handlers all run through `runRule`. An exception goes on to the log, which undoes the rule.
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
import { EntryStandIn } from './rule-stand-ins.ts';
import { type Reach, type Seen, sightWithin, withCheckedPlaces, type CheckPlace } from './sight.ts';
import { divisionIn } from '../../world/core/event-division.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import { NEAR_PUSH } from '../../wire/space/nearby.ts';
import { checkedNearPush, type TellNearOptions } from './tell-near.ts';
import type { Row } from './rows.ts';

export interface RuleOptions extends CheckedRule {
  /** `feature.call`, for messages. */
  readonly at: string;
  readonly pushes: SentPushes;
  readonly events: SentEvents;
  readonly isStock: boolean;
  /** Only a studio's rule has it. */
  readonly author?: RuleAuthor | undefined;
  /** Whether the rule is rejected if it takes the goods of a restricted owner. */
  readonly heedsOwners: boolean;
  /** Whether the rule must run in this log, though a row that it looks for has gone to another log. */
  readonly staysHere?: true;
  /** Has a function for each rule of `.reported()`, which checks its values. */
  readonly reports?: ReadonlyMap<string, (values: unknown) => unknown> | undefined;
  /** A call has it if its author has described the answer. */
  readonly answered?: Answered | undefined;
}

/** In an event handler, `origin` is the log that sent the event. */
export type Entry = EntryContext & { readonly player?: number; readonly origin?: number } & Pick<Seen, 'at' | 'look'>;

/** The twin test watches a feature's rules through this. No state of a node has one. */
export interface RuleTap {
  /** The next rule runs for this row. */
  due(due: DueRow): void;
  /** Returns the `t.id` of a new row. The log would give it `id`. */
  id(id: number): number;
  /** Stands in for `runRule`. `proceed` runs the rule. */
  run(
    entry: Entry,
    o: RuleOptions,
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

/** Hears what each rule touches, in a feature whose rows may lie in several logs. */
export interface RuleGuard {
  /** Reports a player whom the current rule needs. */
  touches(player: number): void;
  /** Begins to follow the next rule. Returns `undefined` if this log has all rows. */
  follow(context: { readonly here?: Surroundings | undefined }, staysHere?: boolean): FollowedRule | undefined;
  /** Looks for findings in the rule that has just begun. */
  check(context: { readonly here?: Surroundings | undefined }, movement: 'moves' | 'query' | 'stays'): void;
  /** Reports the row of a timer, which its rule gets without asking. */
  runsFor(table: string, row: Row): void;
}

type EndCheck = () => Decision<never> | undefined;

/** Collects what a rule sends to another log once it has succeeded, such as its orders for goods. */
export interface SentAtEnd {
  /** Says whether the last rule's player waits for an order. */
  readonly isAwaited: boolean;
  begin(): void;
  has(result: unknown): boolean;
  /** Throws if the rule's orders can't go with its request. */
  mustAllowRequest(): void;
  /** Throws if the rule has passed an order to `reject`. */
  mustBeReason(reason: unknown, options: RuleOptions): void;
  /** A refusal undoes the rule. */
  send(result: unknown, options: RuleOptions): Decision<never> | undefined;
}

const ASK_FIRST = '. To go on without the goods, ask fits(player, kind, { count }) before you give';

/** Runs a rule. If it rejects, nothing has changed. */
export function runRule(
  { call }: { readonly call: Call },
  entry: Entry,
  o: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  if (call.tap === undefined) return runAtomically(call, entry, o, work);
  return call.tap.run(entry, o, work, runAtomically.bind(undefined, call, entry, o, work));
}

/** Runs a linearizable rule for a player, as a part of the rule of `outer`. If it rejects, so does the outer rule. */
export function runInnerRule(
  outer: Call,
  { call, player }: { readonly call: Call; readonly player: number },
  options: RuleOptions,
  work: (context: object) => unknown,
): void {
  const o = { ...options, heedsOwners: outer.heedsOwners };
  const resume = outer.suspend();
  let decision: Decision<unknown>;
  try {
    decision = decideRule(call, call.begin({ ...outer.entry, player }, o), o, work);
  } finally {
    resume();
  }
  if (decision.kind === 'done') return;
  if (decision.reason === TOO_BUSY) outer.isCrowded = true;
  else outer.restricted ??= decision as Decision<never>;
}

function runAtomically(
  call: Call,
  entry: Entry,
  o: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  const takeBack = nestedContextOf(entry).mark();
  const context = call.begin(entry, o);
  let decision: Decision<unknown>;
  reach.begin(o, entry.here);
  if (o.findings !== undefined) call.guard?.check(entry, o.staysHere === true ? 'stays' : 'moves');
  try {
    decision = decideRule(call, context, o, work);
  } catch (cause) {
    decision = reach.endWith(cause);
  }
  decision = reach.end() ?? decision;
  callWatcher?.decided(decision);
  if (decision.kind === 'rejected') takeBack();
  return decision;
}

function decideRule(
  call: Call,
  context: object,
  o: RuleOptions,
  work: (context: object) => unknown,
): Decision<unknown> {
  let result: unknown;
  try {
    result = decide(o.at, work, context, o.author && new EntryStandIn(o.at, call.entry));
  } finally {
    call.isRunning = false;
    // Missing goods also explain an exception of the rule, so their fault replaces it.
    if (call.lacking !== undefined) throwFirst(call.lacking.values());
  }
  if (isRejection(result)) {
    call.orders?.mustBeReason(result.reason, o);
    return result;
  }
  if (call.refused !== undefined) {
    const advice = call.refused.startsWith('holdings.give ') ? ASK_FIRST : '';
    throw new InvalidInputError(
      `${o.at} went on although ${call.refused}: return reject(…) with that reason, so that nothing happens${advice}`,
    );
  }
  if (call.restricted !== undefined) return call.restricted;
  const unsent = call.orders?.send(result, o);
  if (unsent !== undefined) return unsent;
  if (call.orders?.has(result) === true) result = null;
  const kept = call.endChecks
    ?.values()
    .map((check) => check())
    .find((refusal) => refusal !== undefined);
  if (kept !== undefined) return kept;
  if (call.isCrowded) return rejected(o.answered?.refusals.includes('too-busy') === true ? 'too-busy' : TOO_BUSY);
  return done(o.answered === undefined ? plain(result) : result);
}

function throwFirst(faults: Iterable<(() => Error) | undefined>): void {
  for (const fault of faults) if (fault !== undefined) throw fault();
}

type Context = Readonly<Record<string, unknown>>;
/** Later releases added these fields to the context. An older feature may have a part with such a name, which wins. */
const YOUNGER = ['order', 'origin', 'here', 'standsAt'];
/** It isn't enumerable, so a rule can still copy its context. */
const UNDECLARED_POSITION: PropertyDescriptor = { enumerable: false, get: () => lacksPositions('standsAt') };

/**
 * The running call. It builds its rule's context, and takes what the rule sends. The log sends that once the entry is safe.
 * All calls of a state share one, because a new one would cost each call half a microsecond.
 */
export class Call implements CallUnderWay {
  refused: string | undefined;
  /** The refusal for the first restricted owner whose goods the rule took, or that of an inner rule. */
  restricted: Decision<never> | undefined;
  /** Whether an event found no room. */
  isCrowded = false;
  isRunning = false;
  /** The fault for each player whose absent goods the rule has read. It's `undefined` if the rule brings them. */
  lacking: Map<number, (() => Error) | undefined> | undefined;
  /** In a world with maps, it corrects the places of players whom an earlier entry has moved to another map. */
  placed: ((entry: Entry) => Entry) | undefined;
  /** Only a world with channels has it. */
  checkPlace: CheckPlace | undefined;
  /** Only a regional feature has it. */
  guard: RuleGuard | undefined;
  tap: RuleTap | undefined;
  /** Only a regional feature that lists the goods has these two. */
  orders: SentAtEnd | undefined;
  onNewBag: ((bag: number) => void) | undefined;
  onDroppedBag: CallUnderWay['onDroppedBag'];
  endChecks: EndCheck[] | undefined;
  /** The rule of this call changes the feature's tables now. */
  #writer: Call = this;
  #entry: Entry | undefined;
  #hasMovedCaller = false;
  /** Where this rule has moved players. The primary learns it only after the rule's `tellNear`. */
  #movedTo: Map<unknown, Place> | undefined;
  #refusesStandsAt = false;
  #o: RuleOptions | undefined;
  #context: Record<string, unknown> = {};
  /** The parts, if one of them has a younger name. */
  #renamed: Context | undefined;
  /** The calls of the features whose tables this feature writes. */
  #lenders: readonly Call[] | undefined;

  /** Prepares the context, once for each state. `asked` says what rules can ask about places. */
  sees(parts: Context, asked: Reach): void {
    const { tell, tellRegion, tellNear, send, trySend } = this;
    const sight = sightWithin(asked, () => this.#now(), this.moved.bind(this));
    this.#refusesStandsAt = asked === 'undeclared' && !Object.hasOwn(parts, 'standsAt');
    this.#context = copyTemplate({
      order: 0,
      origin: undefined,
      here: undefined,
      ...(this.#refusesStandsAt ? {} : { standsAt: undefined }),
      ...(this.checkPlace === undefined ? sight : withCheckedPlaces(sight, this.checkPlace)),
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
    this.#renamed = YOUNGER.some((name) => Object.hasOwn(parts, name)) ? parts : undefined;
  }

  /** Returns the context of the next rule. Only stock rules are known to leave it as it is. */
  begin(given: Entry, o: RuleOptions): object {
    const entry = this.placed === undefined ? given : this.placed(given);
    this.#entry = entry;
    this.#o = o;
    this.guard?.follow(entry, o.staysHere);
    this.refused = undefined;
    this.restricted = undefined;
    this.isCrowded = false;
    this.isRunning = true;
    this.lacking = undefined;
    this.orders?.begin();
    this.endChecks = undefined;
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
    if (this.#renamed !== undefined) for (const name of YOUNGER) context[name] = this.#renamed[name] ?? context[name];
    if (o.isStock) return context;
    const own = flatCopy(context);
    return this.#refusesStandsAt ? Object.defineProperty(own, 'standsAt', UNDECLARED_POSITION) : own;
  }

  /** Another rule may use this call or its lenders, until you call the result. */
  suspend(): () => void {
    const { refused, restricted, isCrowded, lacking, endChecks } = this;
    const [entry, o] = [this.#now(), this.#rule()];
    return () => {
      this.begin(entry, o);
      Object.assign(this, { refused, restricted, isCrowded, lacking, endChecks });
    };
  }

  /** Tables of another feature are changed in this call, too: `call` is that feature's. */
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
    const { refused } = this;
    const result = work();
    this.refused = refused;
    return result;
  }

  get entry(): Entry {
    return this.#now();
  }

  get heedsOwners(): boolean {
    return this.#rule().heedsOwners;
  }

  get order(): number {
    return this.#now().order;
  }

  get author(): RuleAuthor | undefined {
    return this.#rule().author;
  }

  get nowMs(): number {
    return this.#now().nowMs;
  }

  get here(): Surroundings {
    return this.#now().here;
  }

  /** Notes that the rule moves a player. Returns where they stand, if this is their own command's first move of them. */
  movesFrom(player: number): Seen['at'] {
    if (this.#now().player !== player || this.#hasMovedCaller) return undefined;
    this.#hasMovedCaller = true;
    return this.#now().at;
  }

  /** Lets later rules see the player at this place. In a divided region, that news travels with the player's rows. */
  moved(player: number, place: Place, isOnMap: boolean = false): void {
    if (!Number.isSafeInteger(player) || player < 1) return;
    this.guard?.touches(player);
    (this.#movedTo ??= new Map()).set(player, place);
    movesOf(this)?.note(player, place, isOnMap);
  }

  event(name: string): EventShape<unknown> {
    return this.#rule().events(name).shape;
  }

  restrictionOf(owner: number): Restriction | undefined {
    return nestedContextOf(this.#now()).restrictionOf(owner);
  }

  takesFrom(owner: number, way: 'given' | 'otherwise'): void {
    const restriction = this.#o?.heedsOwners === true ? this.restrictionOf(owner) : undefined;
    // A guest may use their goods up. A held player may not.
    if (restriction === undefined || (restriction === 'may-not-give' && way !== 'given')) return;
    this.restricted ??= refusalOf(restriction, owner);
  }

  lacksGoods(player: number, fault: () => Error): void {
    // The rule has returned the goods as its result.
    if (!this.isRunning) throw fault();
    if (this.lacking?.has(player) !== true) (this.lacking ??= new Map()).set(player, fault);
  }

  bringsGoods(player: number): void {
    (this.lacking ??= new Map()).set(player, undefined);
  }

  refuse<Reason extends string>(at: string, reason: Reason): Reason {
    this.refused = `${at} refused with "${reason}"`;
    return reason;
  }

  // These two are methods, because V8 leaves optimized code for each call of a private getter.
  #now(): Entry {
    invariant(this.#entry !== undefined, 'a rule runs');
    return this.#entry;
  }

  #rule(): RuleOptions {
    invariant(this.#o !== undefined, 'a rule runs');
    return this.#o;
  }

  readonly tell = (player: number, push: string, value: unknown): void => {
    const { name, valueOf } = this.#rule().pushes(push);
    addSteps(STEPS_OF.message);
    this.#now().tell(playerId(player), name, valueOf(value));
  };

  readonly tellRegion = (push: string, value: unknown): void => {
    const { name, valueOf } = this.#rule().pushes(push);
    addSteps(STEPS_OF.message);
    this.#now().tellRegion(name, valueOf(value));
  };

  readonly tellNear = (
    around: unknown,
    metres: number,
    ...[push, value, options]: readonly [string, unknown, TellNearOptions?]
  ): void => {
    const { name, valueOf } = this.#rule().pushes(push);
    addSteps(STEPS_OF.message);
    if (typeof around === 'object') this.checkPlace?.('tellNear()', around);
    const call = { around, movedTo: this.#movedTo?.get(around), metres, push: name, value: valueOf(value), options };
    this.#now().tellRegion(NEAR_PUSH, checkedNearPush(call, this.#now()));
  };

  readonly send = (event: string, value: unknown, aim?: unknown): void => {
    if (!this.trySend(event, value, aim)) this.isCrowded = true;
  };

  readonly trySend = (event: string, value: unknown, aim?: unknown): boolean => {
    addSteps(STEPS_OF.message);
    const { here, origin } = this.#now();
    divisionIn(this.#now())?.sends(event);
    const { name, shape, to, aimed, keep, columns, emitIn } = this.#rule().events(event);
    const emit = emitIn === undefined ? this.#now().emit : emitIn(this.#now());
    const args =
      columns === undefined ? askedBy(this.#now(), value as object) : shape.args.parse(picked(columns, value), name);
    const isAimed = aimed !== undefined && typeof aim !== 'number';
    const logs = aim === undefined ? to(here, origin) : isAimed ? aimed(here, aim) : [aim as number];
    // All logs get the event, or none does. Other routes than those of `event-routes.ts` must replay as they were decided.
    const takeBack =
      (isAimed && logs.length > 1) || emitIn !== undefined ? nestedContextOf(this.#now()).mark() : undefined;
    const heedsOwners = this.#rule().heedsOwners && columns !== undefined;
    let isSent = true;
    for (const each of logs)
      isSent = each !== undefined && emit(shape, args, { to: each, keep, heedsOwners }) && isSent;
    if (!isSent) takeBack?.();
    return isSent;
  };
}

/** Adds the running command to an event, unless the event names one. */
function askedBy(entry: Entry, value: object): object {
  return 'command' in value ? value : { ...value, command: commandIn(entry) };
}
