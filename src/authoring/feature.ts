// A feature, step by step: what it is made of, then its calls, then what it does by itself.
//
// Each step returns a new feature. Arguments, results, refusals, rows, pushes and events are inferred, so that an
// author writes no types. `world.ts` runs features.
import { loadingApiLevel } from '../base/api-level.ts';
import { InvalidInputError } from '../base/errors.ts';
import type { EventShape } from '../wire/events.ts';
import type { Call, FeatureOffer } from '../wire/offer.ts';
import type { Faults, Fitting, Supported } from './fitting.ts';
import type {
  CommandContext,
  DueContext,
  Guarantee,
  Merging,
  Other,
  OutsideQueryContext,
  Parts,
  PartsThatAre,
  QueryContext,
  ReadParts,
  ToldIn,
} from './context.ts';
import type {
  DueRun,
  FeaturePlan,
  OutsideCaller,
  Run,
  Runs,
  SavedState,
  SavedTable,
  SomeFeature,
  TakenRun,
} from './plan.ts';
import type { Marked, Table } from './table.ts';
import type { Answer, SaidArgs } from './takes.ts';

/** No union, so that the compiler shows the line that is wrong. */
export type Calls<Context> = Readonly<Record<string, (context: Context) => Answer>>;

/** What remains of a call for those who make it: neither its context nor its code. */
export type CallOf<Written> = Written extends (...context: never) => infer Result
  ? Call<Written extends { readonly args: infer Args } ? SaidArgs<Args> : null, Result>
  : never;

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

/** How far a rule looks around. */
export interface LooksAround {
  /** So many metres around the row `near` finds players. The row's time then has to change in the rule. */
  readonly sees?: number;
}

declare const OFFERED: unique symbol;
/** What a feature offers its callers: see `wire/offer.ts`. */
export type OfferedBy<F> = F extends { readonly [OFFERED]?: infer O } ? Exclude<O, undefined> : never;

type None = Record<never, never>;

/** Who has no one log can't be told in one order who was there first. */
type Hearing<K, P> = K extends 'linearizable'
  ? (context: CommandContext<K, P>) => Answer
  : 'only a linearizable feature hears of players: send an event from one';
type ByOthers<K> = K extends Merging
  ? 'operators and services call linearizable and regional features only'
  : OutsideCaller;

/** A feature that was made with `feature()`. */
export interface Feature<
  K extends Guarantee = Guarantee,
  P extends Parts = Parts,
  C = unknown,
  Q = unknown,
> extends SomeFeature {
  readonly guarantee: K;
  readonly parts: P;
  readonly [OFFERED]?: FeatureOffer<K, C, Q, ToldIn<P, 'push'>>;
  /** Calls that change something. Each keeps its name's place, so that an editor finds where it was written. */
  commands<More extends Calls<CommandContext<K, P>>>(
    calls: More,
  ): Feature<K, P, C & { [Name in keyof More]: CallOf<More[Name]> }, Q>;
  /** Calls that only read. Clients can watch them. */
  queries<More extends Calls<QueryContext<P>>>(
    calls: More,
  ): Feature<K, P, C, Q & { [Name in keyof More]: CallOf<More[Name]> }>;
  /**
   * Calls that only operators may make (`bluemarble call`), or also services of yours, such as a web shop, with a key
   * (`bluemarble key`). A player who tries gets `not-allowed`. There is no `player` in their context.
   */
  commandsBy<More extends Calls<DueContext<K, P>>>(caller: ByOthers<K>, calls: More): Feature<K, P, C, Q>;
  /** The same for calls that only read. */
  queriesBy<More extends Calls<OutsideQueryContext<P>>>(caller: ByOthers<K>, calls: More): Feature<K, P, C, Q>;
  /**
   * Runs when `player` has entered the world: once, by whatever device, until `left`. If a link breaks for a few seconds,
   * the player has not left.
   */
  joined(run: Hearing<K, P>): Feature<K, P, C, Q>;
  /** Runs when `player` has left with the last device: some seconds later, or half a minute if a server failed. */
  left(run: Hearing<K, P>): Feature<K, P, C, Q>;
  /** The name that the feature had before in its world: its tables stay, and calls by that name still find it. */
  was(
    name: K extends Merging ? 'copies that change apart find a feature by its name alone' : string,
  ): Feature<K, P, C, Q>;
  /**
   * Of a feature that was written by hand before: its state keeps the `version` and the bytes of then, so that worlds open. Each
   * table was saved as the number of its rows, then their columns in this order. A number of `t.id` is then that of the call
   * which inserts the row, one for each call, and a rule of `at` deletes its row or gives it a later time.
   */
  savedAs(
    version: K extends Merging ? 'copies that change apart keep what their tables say' : number,
    tables: { readonly [Name in PartsThatAre<P, 'table'>]: SavedTable<RowIn<P[Name]>, ReadParts<P>> },
    duePerEntry?: number,
  ): Feature<K, P, C, Q>;
  /**
   * Does something when the time in a column has come, once for each time, whatever fails meanwhile. If you reject,
   * nothing has happened, and it runs again a minute later.
   */
  at<Column extends keyof Times<P>, Looks extends LooksAround = None>(
    column: K extends Merging ? 'copies that change apart have no time in common' : Column,
    run: (
      context: DueContext<K, P, Looks extends { readonly sees: number } ? true : false>,
      row: Times<P>[Column],
    ) => Answer,
    options?: Looks,
  ): Feature<K, P, C, Q>;
  /**
   * Runs when a player comes within so many metres of a row that nobody was near; after a server has failed, perhaps again.
   * Rules see as far as that, unless you say more.
   */
  met<Column extends keyof Standing<P>>(
    column: K extends 'regional' ? Column : 'players stand in regions: make the feature regional',
    metres: number,
    run: (context: DueContext<K, P, true>, row: Standing<P>[Column]) => Answer,
    options?: LooksAround,
  ): Feature<K, P, C, Q>;
  /** Takes the events that a feature in another log sends. */
  on<Theirs extends Other, Name extends keyof ToldIn<Theirs['parts'], 'event'>>(
    from: K extends 'linearizable' ? Theirs : 'only a linearizable feature has one log that takes events',
    event: Name,
    run: (context: DueContext<K, P>, value: ToldIn<Theirs['parts'], 'event'>[Name]) => Answer,
  ): Feature<K, P, C, Q>;
  /**
   * Takes an event by its shape, from a feature that was written by hand. `origin`: the number of the log that sent it. `by`:
   * the call that led to it there, such as `stash.send`, for the audit log.
   */
  onEvent<Value>(
    shape: EventShape<Value>,
    run: (context: DueContext<K, P> & { readonly origin: number }, value: Value) => Answer,
    by?: string,
  ): Feature<K, P, C, Q>;
}

/**
 * Begins a feature with its guarantee and its parts: tables, pushes, events, `holdings`, and other features whose tables
 * it reads.
 */
export function feature<const K extends Guarantee, P extends Parts>(
  guarantee: Supported<K>,
  parts: [Faults<K, P>] extends [never] ? P : Fitting<K, P>,
): Feature<K, P, None, None> {
  const calls = { commands: {}, queries: {}, callers: {}, joined: [], left: [], due: [], taken: [] };
  if (guarantee !== 'regional') refuseSeen(guarantee, mustBeParts(parts));
  // A copy tells features apart that are made of the same parts.
  const plan = {
    ...calls,
    apiLevel: loadingApiLevel(),
    guarantee,
    parts: { ...mustBeParts(parts) },
    formerly: undefined,
    saved: undefined,
  } as unknown as FeaturePlan;
  return built(plan) as unknown as Feature<K, P, None, None>;
}

/** Node runs world files without checking their types. */
function refuseSeen(guarantee: string, parts: Parts): void {
  for (const [name, part] of Object.entries(parts)) {
    const columns = part.kind === 'table' ? Object.keys(part.columns) : [];
    const seen = columns.find(
      (column) => part.kind === 'table' && part.columns[column]?.['~column'].traits.includes('seen'),
    );
    if (seen === undefined) continue;
    throw new InvalidInputError(
      `players see "${name}.${seen}" where they stand, in a region, and the feature is ${guarantee}: make it regional`,
    );
  }
}

interface Steps extends SomeFeature {
  commands(more: Runs): Steps;
  queries(more: Runs): Steps;
  commandsBy(caller: OutsideCaller, more: Runs): Steps;
  queriesBy(caller: OutsideCaller, more: Runs): Steps;
  joined(run: Run): Steps;
  left(run: Run): Steps;
  was(name: string): Steps;
  savedAs(version: number, tables: SavedState['tables'], duePerEntry?: number): Steps;
  at(at: string, run: DueRun['run'], options?: LooksAround): Steps;
  met(at: string, metres: number, run: DueRun['run'], options?: LooksAround): Steps;
  on(from: SomeFeature, event: string, run: TakenRun['run']): Steps;
  onEvent(shape: EventShape<unknown>, run: TakenRun['run'], by?: string): Steps;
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
    commands: (more) => built({ ...plan, ...by('player', more), commands: { ...commands, ...more } }),
    queries: (more) => built({ ...plan, ...by('player', more), queries: { ...queries, ...more } }),
    commandsBy: (caller, more) => built({ ...plan, ...by(caller, more), commands: { ...commands, ...more } }),
    queriesBy: (caller, more) => built({ ...plan, ...by(caller, more), queries: { ...queries, ...more } }),
    joined: (run) => built({ ...plan, joined: [...plan.joined, run] }),
    left: (run) => built({ ...plan, left: [...plan.left, run] }),
    was: (formerly) => built({ ...plan, formerly }),
    savedAs: (version, tables, duePerEntry) => built({ ...plan, saved: { version, tables, duePerEntry } }),
    at: (at, run, { sees } = {}) => built({ ...plan, due: [...due, { at, run, sees }] }),
    met: (at, metres, run, { sees = metres } = {}) => built({ ...plan, due: [...due, { at, run, metres, sees }] }),
    on: (from, event, run) => built({ ...plan, taken: [...taken, { from, event, run }] }),
    onEvent: (shape, run, by) => built({ ...plan, taken: [...taken, { event: shape.name, shape, run, by }] }),
  };
}

/**
 * What the commands of a feature get first, for functions that stand by themselves: `ContextOf<typeof house>`, where
 * `house` is the feature before its calls.
 */
export type ContextOf<F> = F extends { readonly guarantee: infer K; readonly parts: infer P }
  ? CommandContext<K, P>
  : never;

const KINDS = ['table', 'push', 'event', 'capability', 'crdt', 'feature', 'removed'];
/** A dot stands between the names of a feature, a table and a column; tables that no author sees begin with a dollar. */
const NAME = /^[^.$][^.]*$/;

/** Node runs world files without checking their types. Throws `InvalidInputError` with a sentence for the author. */
export function mustBeParts(given: unknown): Parts {
  if (typeof given !== 'object' || given === null) {
    throw new InvalidInputError('a feature is made of parts: feature(guarantee, { lots: table({ … }) })');
  }
  for (const [name, part] of Object.entries(given)) {
    if (!NAME.test(name))
      throw new InvalidInputError(`"${name}" can't name a part: leave out dots, and a dollar at the beginning`);
    const isPart = typeof part === 'object' && part !== null && 'kind' in part && KINDS.includes(String(part.kind));
    if (!isPart)
      throw new InvalidInputError(`"${name}" is no part of a feature: make it with table(), push() or event()`);
  }
  return given as Parts;
}
