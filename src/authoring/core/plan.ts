// A feature at run time: its parts, and the functions that its author wrote.
//
// `feature.ts` collects the plan step by step, and `world.ts` turns it into the `Feature` that logs run.
import type { ArgumentShape } from '../../base/rule-call.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { NeededStates } from '../../world/core/feature.ts';
import type { Findings } from '../../world/findings/findings.ts';
import type { WorldMaps } from '../../world/maps/plots.ts';
import type { Fields, Plan } from '../../world/tables/plan.ts';
import type { Spending, Taken, Answered } from './call-types.ts';
import type { Columns } from '../../wire/columns.ts';
import type { SomePart, SomeParts } from './some-part.ts';

/** A call as its author wrote it, without its types. */
export interface Run extends LookOptions {
  (context: object, args?: unknown): unknown;
  readonly args?: Taken;
  /** The author's own function, if `takes` or `call` has wrapped it. */
  readonly written?: unknown;
  /** It's `undefined` if only the compiler knows the answer's type. */
  readonly answered?: Answered | undefined;
  spends?(args: unknown): Spending;
  readonly costs?: (args: unknown) => unknown;
}
export type Runs = Readonly<Record<string, Run>>;

/** Returns whether a rule has `{ perRealm: true }`. */
export function isPerRealm(run: object | undefined): boolean {
  return (run as { readonly perRealm?: boolean } | undefined)?.perRealm === true;
}

/** Names the callers other than players. */
export type OutsideCaller = 'operator' | 'service';

/** A rule of `.at` or `.met`. `at` names its column as `table.column`. */
export interface DueRun extends LookOptions {
  readonly at: string;
  /** How many metres it looks around. It's 0 if it only locates players, and absent if it needs no look. */
  readonly sees?: number | undefined;
  /** It runs when a player comes within so many metres, and at no time. */
  readonly metres?: number;
  run(context: object, row: object, player?: number): unknown;
}

/** A handler for another feature's event, or for an event with a shape of its own. */
export interface TakenRun {
  readonly from?: SomeFeature;
  readonly event: string;
  readonly shape?: EventShape<unknown>;
  /** Describes the value for reports, if `shape` doesn't. */
  readonly described?: ArgumentShape;
  /** Names the call in another log that causes the event, for the audit log. */
  readonly by?: string | undefined;
  run(context: object, value: unknown): unknown;
  /** The handler runs in the home of the player in this column of the event. */
  readonly owner?: string | undefined;
  readonly spends?: ((value: unknown) => Spending) | undefined;
}

/** A rule for the replies to one request. */
export interface RepliedRun {
  readonly from: SomeFeature;
  readonly request: string;
  run(context: object, outcome: unknown, args: unknown): unknown;
}

/** A rule for each player of whom a part shows something new. */
export interface ChangedRun {
  readonly part: string;
  readonly run: Run;
}

/** A rule for the outcomes of orders. `values` describes what `reportTo` passes on. */
export interface ReportedRun {
  readonly name: string;
  readonly values: Columns;
  run(context: object, outcome: unknown, values: unknown): unknown;
}

/** A rule for the outcomes of one effect. */
export type FinishedRun = (context: object, outcome: unknown, input: unknown) => unknown;

/** A rule for each map or instance that opens. */
export type OpenedRun = (context: object, map: object) => unknown;

/** Describes to `savedAs` how a table was saved before it had columns. */
export interface SavedTable<Row = never, Tables = never> {
  /** The table's name in the archive. */
  readonly name: string;
  /** The columns that the archive stores in addition to the key. The default is all columns. */
  readonly told?: readonly string[];
  /** Returns the values that the archive stores for a row, if they aren't the row's columns. */
  archived?(row: Row, tables: Tables): Readonly<Record<string, number | string>>;
  /** Returns the values that the archive keeps for a deleted row. By default it keeps nothing. */
  archivedLast?(row: Row): Readonly<Record<string, number | string>>;
  /** New rows leave out the numbers of lost ones. The feature needs the stock trait of this name. */
  readonly skipsLostNumbers?: true;
  /** Returns further changes for a due row that gets a later time, because its rule needs a shard that is away. */
  delayed?(row: Row, now: number): object;
  /**
   * The columns that `range` uses, in addition to the key and the timer. Each one slows writes down. The default is all
   * indexed columns.
   */
  readonly ordered?: readonly string[];
  /** The columns that `foundBy` reads. Changes of other columns are then cheaper. The default is all columns. */
  readonly manyOf?: readonly string[];
  /** Saves the table as the values of its only row, without the key. An unwritten row has the defaults. */
  readonly isSingle?: boolean;
  /** The schemas of columns that were saved in a different encoding. A function gets the states of needed features. */
  readonly columns?: Fields | ((needed: NeededStates) => Fields);
  /**
   * Saves the times in `column` after the rows, as `Timers` does. The column `of` has each timer's subject. With
   * `isInRow`, the rows contain the times, too.
   */
  readonly timer?: { readonly column: string; readonly of: string; readonly isInRow?: boolean };
}

/** The state of a feature that was written by hand before. */
export interface SavedState {
  readonly version: number;
  readonly tables: Readonly<Record<string, SavedTable>>;
  /** One entry runs this many timers, if the former code had another limit. */
  readonly duePerEntry?: number | undefined;
}

/** How a stock feature keeps a table in memory. This changes neither its answers nor its saved bytes. */
export type Storage = Pick<Plan<Fields>, 'isPacked' | 'ordered' | 'owner' | 'told'>;

export interface FeaturePlan {
  /** By table. Only BlueMarble's own features have it. */
  readonly storage?: Readonly<Record<string, Storage>>;
  readonly guarantee: Guarantee;
  readonly parts: SomeParts;
  /** Has the kind of each part. Read it with `kindsOf`: a `PartKind` takes plans, so this file can't name that type. */
  readonly kinds: readonly { readonly name: string }[];
  readonly commands: Runs;
  readonly queries: Runs;
  /** The calls that regional commands make with `ask`. Absent in a feature without any. */
  readonly requests?: Runs;
  readonly replied?: readonly RepliedRun[];
  readonly changed?: readonly ChangedRun[];
  readonly reported?: readonly ReportedRun[];
  readonly finished?: ReadonlyMap<string, FinishedRun>;
  readonly opened?: readonly OpenedRun[];
  readonly trading?: readonly Run[];
  readonly endOffers?: readonly Run[];
  readonly departing?: readonly Run[];
  readonly travelled?: readonly Run[];
  /** It holds the rules of `.sight`. `world()` refuses more than one. */
  readonly sight?: readonly Run[];
  /** `world()` sets it for the regional features of a world with maps. */
  readonly maps?: WorldMaps | undefined;
  /** `world()` sets it for a studio's features, unless the world has `divisible: false`. */
  readonly findings?: Findings | undefined;
  /** `world()` sets it for kept code that uses positions without declaring them. */
  readonly needsPositions?: true;
  /** The feature keeps no record of the goods that it sets aside. Only a removed feature of 0.1.0 has it. */
  readonly lacksRecord?: true;
  /** Says who may make each call. */
  readonly callers: Readonly<Record<string, 'player' | OutsideCaller>>;
  /** These rules run when a player comes or goes. */
  readonly joined: readonly Run[];
  readonly left: readonly Run[];
  /** The feature's former name. */
  readonly formerly: string | undefined;
  /** It's `undefined` unless the feature has `.savedAs()`. */
  readonly saved: SavedState | undefined;
  readonly due: readonly DueRun[];
  readonly taken: readonly TakenRun[];
  /** Its rows are neither frozen nor kept in the order of their keys: see the plan of a table. */
  readonly isStock?: boolean;
  /** Says for each query how old a watched result may be. */
  readonly maxAgesMs?: ReadonlyMap<string, number>;
}

/** A feature of `feature()`, without the types of its parts and calls. */
export interface SomeFeature {
  readonly kind: 'feature';
  readonly guarantee: Guarantee;
  readonly parts: SomeParts;
  readonly '~plan': FeaturePlan;
}

/** The options by which a rule asks for other players, without their types. */
export interface LookOptions {
  readonly sees?: number | undefined;
  readonly max?: number | undefined;
  readonly locates?: ((context: never, given: never) => unknown) | undefined;
  /** Names the argument that has the time of the caller's screen. */
  readonly rewinds?: string | undefined;
}

/**
 * The consistency that a feature keeps through crashes and network splits. It decides where the feature lives.
 *
 * - `linearizable`: one order for the whole world, for gold, items and names.
 * - `regional`: one order for each region, for creatures, crafting and chat.
 * - `tunable`: copies merge their changes, and each call chooses how many copies it waits for.
 * - `convergent`: one copy answers, and the copies merge their changes afterwards.
 * - `ephemeral`: nothing is stored. Only positions use it, so `world()` refuses it.
 */
export type Guarantee = 'linearizable' | 'regional' | 'tunable' | 'convergent' | 'ephemeral';

/** The guarantees whose copies change independently and merge afterwards. */
export type Merging = 'tunable' | 'convergent';

/** Describes another feature that you list among your feature's parts. Both share a log, and you can use its tables. */
export interface Other<K = string, P = unknown> {
  readonly kind: 'feature';
  readonly guarantee: K;
  readonly parts: P;
}

export type PartsThatAre<P, Kind extends string> = {
  [Name in keyof P]: P[Name] extends { readonly kind: Kind } ? Name : never;
}[keyof P];

export function isFeature(part: SomePart | undefined): part is SomeFeature {
  return part?.kind === 'feature';
}
