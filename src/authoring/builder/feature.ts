// Builds a feature step by step: first its parts, then its calls, then the rules that run by themselves.
//
// Each step returns a new feature. The compiler infers arguments, results, refusals, rows, pushes and events, so an
// author writes no types. `world.ts` runs features.
import { InvalidInputError } from '../../base/errors.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { Call, FeatureOffer, Rejection } from '../../wire/calls/offer.ts';
import type { Deal } from '../../world/ledger/trade-limits.ts';
import type {
  CommandContext,
  DueContext,
  OutsideQueryContext,
  Parts,
  QueryContext,
  QueryContextIn,
  ReadParts,
  ToldIn,
} from './context.ts';
import type { LayersIn } from '../layers/layer-api.ts';
import type { RowLooks } from '../places/look-types.ts';
import type { PoseIn } from '../places/pose.ts';
import { dueLooks } from '../places/looks.ts';
import { allWithSteps } from '../core/declared-steps.ts';
import type { OpenedMap } from '../maps/levels-api.ts';
import type { PlayerGroups, SightContext, ThingsIn } from './audience-types.ts';
import { economyCopiesIn, mirroredIn } from '../mirrors/mirror-source.ts';
import type {
  DueRun,
  FeaturePlan,
  FinishedRun,
  OpenedRun,
  OutsideCaller,
  RepliedRun,
  ReportedRun,
  Run,
  Runs,
  SavedState,
  SavedTable,
  SomeFeature,
  TakenRun,
  LookOptions,
  Guarantee,
  Merging,
  Other,
  PartsThatAre,
} from '../core/plan.ts';
import type {
  Answering,
  CheckedOf,
  OutcomeOf,
  Replied,
  RequestOf,
  RequestsOf,
  Settled,
} from '../requests/request-types.ts';
import type { Marked, NumberColumn, Table } from '../core/table.ts';
import type { Spending, Answer, SaidArgs } from '../core/call-types.ts';
import { allWithPerZone, type PerZone, withPerZone } from '../zones/per-zone.ts';
import type { playerStatus } from '../players/player-status.ts';
import type { Columns, ObjectOf } from '../../wire/columns.ts';
import type { Order, OrderRefusal } from '../region-goods/order-types.ts';
import { withFinished } from '../effects/effect-rules.ts';
import type { InputOfEffect, OutcomeOfEffect } from '../effects/effect.ts';
import type { PartKind } from '../core/part-kind.ts';
import type { SomePart, SomeParts } from '../core/some-part.ts';
import { capabilityKind, removedKind, tableKind } from '../core/basic-kinds.ts';
import { allWithPerRealm, type PerRealm } from '../homes/per-realm.ts';
import type { NamedSettings } from '../settings/settings.ts';
import type { Trip } from '../travel/travel-rules.ts';

/**
 * The functions that you pass to `.commands()` or `.queries()`, by the name of the call.
 *
 * This type is no union, so that the compiler points at the line with the mistake.
 */
export type Calls<Context> = Readonly<Record<string, (context: Context) => Answer>>;

/** A call as its callers see it: its arguments and its result, without its context or code. */
export type CallOf<Written, Further = never> = Written extends (...context: never) => infer Result
  ? Call<Written extends { readonly args: infer Args } ? SaidArgs<Args> : null, Settled<Result> | Further>
  : never;

type MarksIn<Part> = Part extends Table<unknown, unknown, unknown, unknown, infer Marks> ? Marks : never;
/** A command of a feature with bags may try to delete a row that must stay. */
type Undeleted<K, P> = [Extract<MarksIn<P[keyof P]>, `bag:${string}`>] extends [never]
  ? never
  : Rejection<'bag-not-empty' | (K extends 'regional' ? 'bag-busy' : never)>;

/** Columns of time, as `table.column`, with their rows. */
export type Times<P> = {
  [
    Name in keyof P & string as P[Name] extends Table<unknown, unknown, unknown, unknown, infer Marks>
      ? `${Name}.${Marked<Marks, 'time'>}`
      : never
  ]: RowIn<P[Name]>;
};
type RowIn<Part> = Part extends Table<infer Row, unknown, unknown, unknown, unknown> ? Readonly<Row> : never;

/** Columns of places, as `table.column`, with their rows. */
export type Standing<P> = {
  [
    Name in keyof P & string as P[Name] extends Table<unknown, unknown, unknown, unknown, infer Marks>
      ? `${Name}.${Marked<Marks, 'place'>}`
      : never
  ]: RowIn<P[Name]>;
};

/** The options of `.at()` and `.met()`. They set the radius within which the rule's `near` finds players. */
export interface LooksAround {
  /**
   * The radius around the row within which `near` finds players, up to 5,000 metres. A timer rule that sets it must
   * give its row a later time, or `null`.
   */
  readonly sees?: number;
  /** `near` finds at most this many players, up to 256. The default is 32. */
  readonly max?: number;
}

declare const OFFERED: unique symbol;
/** Attaches a feature's offer to a type that isn't a `Feature`. It adds nothing at run time. */
export interface Offers<Offer> {
  readonly [OFFERED]?: Offer;
}
/** What a feature offers its callers: see `wire/calls/offer.ts`. */
export type OfferedBy<F> = F extends { readonly [OFFERED]?: infer O } ? Exclude<O, undefined> : never;

type None = Record<never, never>;

/** `joined` and `left` need one order, which only features in a log have. */
type Hearing<K, P> = K extends Merging
  ? 'only linearizable and regional features hear of players'
  : (context: CommandContext<K, P>) => Answer;
/** `joined` marks the commands of a regional feature with `~joined`. Each of its calls can then answer `not-here`. */
type OfferedCalls<C, Own> = C extends { readonly '~joined': true }
  ? {
      [Name in Exclude<keyof Own, '~joined'>]: Own[Name] extends Call<infer Args, infer Result>
        ? Call<Args, Result | Rejection<'not-here'>>
        : never;
    }
  : Own;
/** Names the parts that `.changed` can follow. */
type Followed<P> = {
  [Name in keyof P]: P[Name] extends { readonly '~source': unknown } | typeof playerStatus ? Name : never;
}[keyof P];
type ByOthers<K> = K extends Merging
  ? 'operators and services call linearizable and regional features only'
  : OutsideCaller;

/** A feature that `feature()` has made. Each method returns a new feature, so you can chain them. */
export interface Feature<
  K extends Guarantee = Guarantee,
  P extends Parts = Parts,
  C = unknown,
  Q = unknown,
  O = unknown,
> extends SomeFeature {
  /** The guarantee that you passed to `feature()`. */
  readonly guarantee: K;
  /** The parts that you passed to `feature()`. */
  readonly parts: P;
  readonly [OFFERED]?: FeatureOffer<K, OfferedCalls<C, C>, OfferedCalls<C, Q>, ToldIn<P, 'push'>> & {
    readonly things: ThingsIn<P>;
    readonly layers: LayersIn<P>;
    readonly pose: PoseIn<P>;
    readonly settings: NamedSettings<P>;
    /** The calls for operators and services. */
    readonly outside: O;
  };
  /** Adds commands: calls by which players change something. */
  commands<More extends Calls<CommandContext<K, P>>>(
    calls: More,
    options?: PerZone,
  ): Feature<K, P, C & { [Name in keyof More]: CallOf<More[Name], Undeleted<K, P>> }, Q, O>;
  /**
   * Adds queries: calls by which players only read. Clients can watch them. With `maxAgeMs`, a watch of these queries runs
   * at most once in that time, so its result may be that old. A plain call always runs the query.
   */
  queries<More extends Calls<QueryContextIn<K, P>>>(
    calls: More,
    options?: { readonly maxAgeMs?: number } & PerZone,
  ): Feature<K, P, C, Q & { [Name in keyof More]: CallOf<More[Name]> }, O>;
  /**
   * Adds requests: commands that only a regional feature can make for a player, with `ask`. Players can't call them.
   * A request runs as that player's command, so bans, holds, `spends` and the audit log apply.
   */
  requests<More extends Calls<CommandContext<K, P>>>(
    calls: K extends 'linearizable' ? More : 'only a linearizable feature answers requests',
    options?: PerRealm,
  ): Feature<K, P & Answering<{ [Name in keyof More]: RequestOf<More[Name]> }>, C, Q, O>;
  /**
   * Adds a rule that runs once for each reply to a request of this feature, before the player gets the answer. Use it
   * to finish the command's own changes, or to undo them after a refusal.
   */
  replied<Theirs extends Other, Name extends keyof RequestsOf<Theirs>>(
    from: K extends 'regional' ? Theirs : 'only a regional feature asks, and gets replies',
    request: Name,
    run: (
      context: DueContext<K, P> & { readonly player: number },
      outcome: OutcomeOf<RequestsOf<Theirs>[Name]>,
      args: CheckedOf<RequestsOf<Theirs>[Name]>,
    ) => Answer,
    options?: PerZone,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a rule that runs once for each order with `.reportTo(name, values)`, when the economy has decided it. It runs
   * before a waiting player gets the answer. `values` describes what the order passes on.
   */
  reported<Values extends Columns>(
    name: K extends 'regional' ? string : 'only a regional feature orders goods',
    values: Values,
    run: (
      context: DueContext<K, P>,
      outcome: Replied<Order<OrderRefusal | 'other-order-refused'>['~asked']>,
      values: ObjectOf<Values>,
    ) => Answer,
    options?: PerZone,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds the rule that gets the outcome of each start of an effect, exactly once. If the rule throws, the log keeps the
   * outcome as a skipped event. If it rejects, nothing changes, and the outcome doesn't come again.
   */
  finished<Name extends PartsThatAre<P, 'effect'>>(
    effect: Name,
    run: (context: DueContext<K, P>, outcome: OutcomeOfEffect<P[Name]>, input: InputOfEffect<P[Name]>) => Answer,
    options?: PerZone,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds commands for operators (`bluemarble feature call`), or also for your own services with a key (`bluemarble access service-key`). A
   * player who calls one gets `not-allowed`. Their context has no `player`.
   */
  commandsBy<More extends Calls<DueContext<K, P>>>(
    caller: ByOthers<K>,
    calls: More,
    options?: PerZone,
  ): Feature<K, P, C, Q, O & { [Name in keyof More]: CallOf<More[Name]> }>;
  /** Adds queries for operators, or also for your own services. See `commandsBy`. */
  queriesBy<More extends Calls<OutsideQueryContext<P>>>(
    caller: ByOthers<K>,
    calls: More,
    options?: PerZone,
  ): Feature<K, P, C, Q, O & { [Name in keyof More]: CallOf<More[Name]> }>;
  /**
   * Adds a rule that runs when `player` enters the world. It runs once until `left`, however many devices the player
   * uses. A connection that breaks for a few seconds doesn't count as leaving.
   *
   * In a regional feature, it runs when the player comes to stand in the region. The player's calls wait for it.
   * Players outside the region get `not-here` from commands, and from queries that read `player`.
   */
  joined(
    run: Hearing<K, P>,
    options?: PerZone,
  ): Feature<K, P, K extends 'regional' ? C & { readonly '~joined': true } : C, Q, O>;
  /**
   * Adds a rule that runs after the last device of `player` has left. It runs a few seconds later, or half a minute
   * later if a server failed. In a regional feature, it runs 5 seconds after the player has left the region.
   */
  left(run: Hearing<K, P>, options?: PerZone): Feature<K, P, C, Q, O>;
  /**
   * Adds a rule that runs when a mirror or `playerStatus` shows something new for `player`, who needn't act or be
   * online. It may skip a value, but always runs for the last one. If it rejects, it runs again a minute later.
   */
  changed(
    part: Followed<P>,
    run: (context: DueContext<K, P> & { readonly player: number }) => Answer,
    options?: PerZone,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a rule that runs once for each map and each new instance. Use it to turn the map's objects into rows. It runs
   * again when a publish changes the map, so write the rows with `put`.
   */
  opened(
    run: K extends 'regional'
      ? (context: DueContext<K, P>, map: OpenedMap<P>) => Answer
      : 'maps lie in a region: make the feature regional',
    options?: PerZone,
  ): Feature<K, P, C, Q, O>;
  /**
   * Says which groups a player belongs to, and which groups see the player. It reads only that player's rows and mirrors,
   * and runs again when they change. Players' calls wait as for `joined`. A world has one such rule.
   */
  sight(
    run: K extends 'regional'
      ? (context: SightContext<P>) => PlayerGroups
      : 'players stand in regions: make the feature regional',
  ): Feature<K, P, C & { readonly '~joined': true }, Q, O>;
  /**
   * Adds a rule that judges each stock call that passes goods between players. If it rejects, the player gets
   * `call-closed`, with your reason as its `detail`. It changes nothing.
   */
  trading(
    run: K extends 'linearizable'
      ? (context: QueryContext<P>, deal: Deal) => Rejection<string> | undefined | void
      : 'trade runs in the economy: make the feature linearizable',
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a rule that runs just before the stake `'all'` takes the goods of `player`. Free what this feature holds for
   * them, and delete those rows. A refused move undoes this rule. If it rejects or throws, it's undone and reported,
   * and the move goes on.
   */
  endOffers(
    run: K extends 'linearizable'
      ? (context: CommandContext<K, P>) => Answer
      : 'only a linearizable feature holds goods',
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a rule that runs as a part of a player's travel to another realm, and may charge for it. If it rejects, nothing
   * changes, and the player gets `travel-refused`, with your reason as its `detail`.
   */
  departing(
    run: K extends 'linearizable'
      ? (context: CommandContext<K, P>, trip: Trip) => Rejection<string> | undefined | void
      : 'travel runs in the economy: make the feature linearizable',
  ): Feature<K, P, C, Q, O>;
  /** Adds a rule that runs once after `player` has changed realms, also by a merge. */
  travelled(
    run: K extends 'linearizable'
      ? (context: CommandContext<K, P>, trip: Trip) => Answer
      : 'travel runs in the economy: make the feature linearizable',
  ): Feature<K, P, C, Q, O>;
  /** Names the feature's former name. The feature keeps its tables, and calls under the former name still work. */
  was(
    name: K extends Merging ? 'copies that change apart find a feature by its name alone' : string,
  ): Feature<K, P, C, Q, O>;
  /**
   * Keeps the `version` and the saved bytes of a feature that used to write its own bytes, so existing worlds open.
   *
   * Each table is saved as its row count, followed by the rows' columns in order. A `t.id` gets the number of the call
   * that inserts the row, so each call can insert only one. A rule of `at` must delete its row or give it a later time.
   * `duePerEntry` limits how many due rows one log entry handles.
   */
  savedAs(
    version: K extends Merging ? 'copies that change apart keep what their tables say' : number,
    tables: { readonly [Name in PartsThatAre<P, 'table'>]: SavedTable<RowIn<P[Name]>, ReadParts<P>> },
    duePerEntry?: number,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a timer: a rule that runs when the time in a row's column has come. Name the column as `table.column`. The
   * rule runs once for each time, even if servers fail. If it rejects, nothing changes and it runs again a minute
   * later.
   */
  at<Column extends keyof Times<P>, Sees extends number | undefined = undefined>(
    column: K extends Merging ? 'copies that change apart have no time in common' : Column,
    run: (context: DueContext<K, P, [Sees] extends [number] ? true : false>, row: Times<P>[Column]) => Answer,
    options?: PerZone & LooksAround & { readonly sees?: Sees } & RowLooks<OutsideQueryContext<P>, Times<P>[Column]>,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a rule that runs when a player comes within `metres` of a row that had nobody near it. It may run again after
   * a server has failed. The rule sees `metres` far, unless `options.sees` is larger.
   * From 0.5 up to 15 metres, it runs for each player who comes that close, however fast.
   */
  met<Column extends keyof Standing<P>>(
    column: K extends 'regional' ? Column : 'players stand in regions: make the feature regional',
    metres: number,
    run: (context: DueContext<K, P, true>, row: Standing<P>[Column], player: number) => Answer,
    options?: PerZone & LooksAround & RowLooks<OutsideQueryContext<P>, Standing<P>[Column]>,
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a handler for another feature's event. Several features can handle one event, and each fails alone.
   */
  on<Theirs extends Other, Name extends keyof ToldIn<Theirs['parts'], 'event'>>(
    from: K extends Merging ? 'only linearizable and regional features have a log that takes events' : Theirs,
    event: Name,
    run: (context: DueContext<K, P>, value: ToldIn<Theirs['parts'], 'event'>[Name]) => Answer,
    options?: PerZone & {
      /**
       * Names the event's `t.player` column. With shards, the handler then runs in that player's home, and events keep
       * their order only for each player.
       */
      readonly owner?: K extends 'linearizable'
        ? NumberColumn<ToldIn<Theirs['parts'], 'event'>[Name]>
        : 'only handlers of linearizable features have an owner';
      /** BlueMarble still accepts it, but no rule needs it: shards find a rule's goods by themselves. */
      readonly spends?: (
        value: ToldIn<Theirs['parts'], 'event'>[Name],
      ) => (Spending & { readonly player: number }) | Record<string, never>;
    },
  ): Feature<K, P, C, Q, O>;
  /**
   * Adds a handler for an event from a feature that writes its own bytes. `context.origin` is the number of the sending
   * log. `by` names the call that caused the event, such as `stash.send`, for the audit log.
   */
  onEvent<Value>(
    shape: EventShape<Value>,
    run: (context: DueContext<K, P> & { readonly origin: number }, value: Value) => Answer,
    by?: string,
    options?: PerZone,
  ): Feature<K, P, C, Q, O>;
}

/** Starts a feature whose parts have these kinds. Throws `InvalidInputError` with a sentence for the author. */
export function startFeature(kinds: readonly PartKind[], guarantee: string, given: unknown): SomeFeature {
  const listed = mustBeParts(kinds, given);
  const parts = guarantee === 'linearizable' ? inEconomy(listed) : listed;
  for (const kind of kinds)
    for (const [name, part] of Object.entries(parts)) if (part.kind === kind.name) kind.check?.(part, name, guarantee);
  return built({
    commands: {},
    queries: {},
    callers: {},
    left: [],
    due: [],
    taken: [],
    guarantee: guarantee as Guarantee,
    // A copy tells features apart that are made of the same parts.
    parts: guarantee === 'regional' ? inRegion(parts) : { ...parts },
    kinds,
    // An empty rule makes players' calls wait for their mirrored rows.
    joined: mirroredIn(parts).length === 0 ? [] : [() => {}],
    formerly: undefined,
    saved: undefined,
  });
}

/** Starts a helper feature of the economy. It can have tables and capabilities. */
export function helperFeature<P extends Parts>(parts: P): Feature<'linearizable', P, None, None> {
  return startFeature([tableKind, removedKind, capabilityKind], 'linearizable', parts) as never;
}

/** The economy has its own copy of some mirrors. */
function inEconomy(parts: SomeParts): SomeParts {
  const entries = Object.entries(parts).map(([name, part]) => {
    const [copy] = economyCopiesIn({ part });
    return [name, copy === undefined ? part : { ...copy.part, '~economy': copy }];
  });
  return Object.fromEntries(entries);
}

/** The economy's goods have other methods in a region. */
function inRegion(parts: SomeParts): SomeParts {
  return Object.fromEntries(
    Object.entries(parts).map(([name, part]) => [name, '~regional' in part ? (part['~regional'] as SomePart) : part]),
  );
}

interface Steps extends SomeFeature {
  commands(more: Runs, options?: PerZone): Steps;
  queries(more: Runs, options?: { readonly maxAgeMs?: number } & PerZone): Steps;
  requests(more: Runs, options?: PerRealm): Steps;
  replied(from: SomeFeature, request: string, run: RepliedRun['run'], options?: PerZone): Steps;
  reported(name: string, values: Columns, run: ReportedRun['run'], options?: PerZone): Steps;
  finished(effect: string, run: FinishedRun, options?: PerZone): Steps;
  commandsBy(caller: OutsideCaller, more: Runs, options?: PerZone): Steps;
  queriesBy(caller: OutsideCaller, more: Runs, options?: PerZone): Steps;
  joined(run: Run, options?: PerZone): Steps;
  left(run: Run, options?: PerZone): Steps;
  changed(part: string, run: Run, options?: PerZone): Steps;
  opened(run: OpenedRun, options?: PerZone): Steps;
  sight(run: Run): Steps;
  trading(run: Run): Steps;
  endOffers(run: Run): Steps;
  departing(run: Run): Steps;
  travelled(run: Run): Steps;
  was(name: string): Steps;
  savedAs(version: number, tables: SavedState['tables'], duePerEntry?: number): Steps;
  at(at: string, run: DueRun['run'], options?: LookOptions & PerZone): Steps;
  met(at: string, metres: number, run: DueRun['run'], options?: LookOptions & PerZone): Steps;
  on(
    from: SomeFeature,
    event: string,
    run: TakenRun['run'],
    options?: Pick<TakenRun, 'spends' | 'owner'> & PerZone,
  ): Steps;
  onEvent(shape: EventShape<unknown>, run: TakenRun['run'], by?: string, options?: PerZone): Steps;
}

/** A day. */
const AGE_MS_MAX = 86_400_000;

function withMaxAge(plan: FeaturePlan, queries: Runs, maxAgeMs = 0): FeaturePlan {
  if (!Number.isInteger(maxAgeMs) || maxAgeMs < 0 || maxAgeMs > AGE_MS_MAX)
    throw new InvalidInputError(`maxAgeMs is ${String(maxAgeMs)}: give a whole number from 0 to ${AGE_MS_MAX}`);
  const ages = Object.keys(queries).map((call) => [call, maxAgeMs] as const);
  return { ...plan, maxAgesMs: new Map([...(plan.maxAgesMs ?? []), ...ages]) };
}

function withChanged(plan: FeaturePlan, part: string, run: Run): FeaturePlan {
  return { ...plan, changed: [...(plan.changed ?? []), { part, run }] };
}

function built(plan: FeaturePlan): Steps {
  const { guarantee, parts, commands, queries, callers, due, taken } = plan;
  const by = (caller: 'player' | OutsideCaller, more: Runs): Pick<FeaturePlan, 'callers'> => ({
    callers: { ...callers, ...Object.fromEntries(Object.keys(more).map((call) => [call, caller])) },
  });
  return {
    kind: 'feature',
    guarantee,
    parts,
    '~plan': plan,
    commands: (more, options) =>
      built({ ...plan, ...by('player', more), commands: { ...commands, ...allWithPerZone(more, options) } }),
    queries: (more, options) =>
      built({
        ...withMaxAge(plan, more, options?.maxAgeMs),
        ...by('player', more),
        queries: { ...queries, ...allWithPerZone(more, options) },
      }),
    requests: (more, options) =>
      built({ ...plan, requests: { ...plan.requests, ...allWithPerRealm(allWithSteps(more), options) } }),
    replied: (from, request, run, options) =>
      built({ ...plan, replied: [...(plan.replied ?? []), { from, request, run: withPerZone(run, options) }] }),
    reported: (name, values, run, options) =>
      built({ ...plan, reported: [...(plan.reported ?? []), { name, values, run: withPerZone(run, options) }] }),
    finished: (effect, run, options) => built(withFinished(plan, effect, withPerZone(run, options))),
    commandsBy: (caller, more, options) =>
      built({ ...plan, ...by(caller, more), commands: { ...commands, ...allWithPerZone(more, options) } }),
    queriesBy: (caller, more, options) =>
      built({ ...plan, ...by(caller, more), queries: { ...queries, ...allWithPerZone(more, options) } }),
    joined: (run, options) => built({ ...plan, joined: [...plan.joined, withPerZone(run, options)] }),
    left: (run, options) => built({ ...plan, left: [...plan.left, withPerZone(run, options)] }),
    changed: (part, run, options) => built(withChanged(plan, part, withPerZone(run, options))),
    opened: (run, options) => built({ ...plan, opened: [...(plan.opened ?? []), withPerZone(run, options)] }),
    // An empty `joined` makes the log track its players, and keep their rows in the zone where they stand.
    sight: (run) => built({ ...plan, sight: [...(plan.sight ?? []), run], joined: [...plan.joined, () => {}] }),
    trading: (run) => built({ ...plan, trading: [...(plan.trading ?? []), run] }),
    endOffers: (run) => built({ ...plan, endOffers: [...(plan.endOffers ?? []), run] }),
    departing: (run) => built({ ...plan, departing: [...(plan.departing ?? []), run] }),
    travelled: (run) => built({ ...plan, travelled: [...(plan.travelled ?? []), run] }),
    was: (formerly) => built({ ...plan, formerly }),
    savedAs: (version, tables, duePerEntry) => built({ ...plan, saved: { version, tables, duePerEntry } }),
    at: (at, run, options = {}) =>
      built({ ...plan, due: [...due, { at, run: withPerZone(run, options), ...dueLooks(options) }] }),
    met: (at, metres, run, { sees = metres, ...options } = {}) =>
      built({
        ...plan,
        due: [...due, { at, run: withPerZone(run, options), metres, ...dueLooks({ ...options, sees }) }],
      }),
    on: (from, event, run, options) =>
      built({
        ...plan,
        taken: [
          ...taken,
          { from, event, run: withPerZone(run, options), spends: options?.spends, owner: options?.owner },
        ],
      }),
    onEvent: (shape, run, by, options) =>
      built({ ...plan, taken: [...taken, { event: shape.name, shape, run: withPerZone(run, options), by }] }),
  };
}

/**
 * The context type of a feature's commands, for helper functions. Write `ContextOf<typeof house>`, where `house` is the
 * feature before you add its calls.
 */
export type ContextOf<F> = F extends { readonly guarantee: infer K; readonly parts: infer P }
  ? CommandContext<K, P>
  : never;

/** Dots separate the names of features, tables and columns. Hidden tables begin with a dollar. */
const NAME = /^[^.$][^.]*$/;

/** Node runs world files without checking their types. Throws `InvalidInputError` with a sentence for the author. */
function mustBeParts(kinds: readonly PartKind[], given: unknown): SomeParts {
  if (typeof given !== 'object' || given === null) {
    throw new InvalidInputError('a feature is made of parts: feature(guarantee, { lots: table({ … }) })');
  }
  for (const [name, part] of Object.entries(given)) {
    if (!NAME.test(name))
      throw new InvalidInputError(`"${name}" can't name a part: leave out dots, and a dollar at the beginning`);
    const isPart =
      typeof part === 'object' && part !== null && 'kind' in part && kinds.some((kind) => kind.name === part.kind);
    if (!isPart)
      throw new InvalidInputError(`"${name}" is no part of a feature: make it with table(), push() or event()`);
  }
  return given as SomeParts;
}
