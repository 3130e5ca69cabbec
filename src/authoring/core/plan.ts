// Describes a feature as its author wrote it: its parts, such as tables, and its rules, which are plain functions.
//
// Each method of `builder/feature.ts` adds to the plan. `world.ts` then turns it into the `Feature` that logs run.
// The plan drops the author's types, so the engine treats all features alike. Each `…Run` is a kind of rule.
import type { ArgumentShape } from '../../base/rule-call.ts';
import type { WebhookReader } from '../../wire/calls/webhooks.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import type { NeededStates } from '../../world/core/feature.ts';
import type { Findings } from '../../world/findings/findings.ts';
import type { WorldMaps } from '../../world/maps/plots.ts';
import type { Fields, Plan } from '../../world/tables/plan.ts';
import type { Spending, Taken, Answered } from './call-types.ts';
import type { Columns } from '../../wire/columns.ts';
import type { SomePart, SomeParts } from './some-part.ts';

/** A command, a query or another rule. Its options are properties of the function. */
export interface Run extends LookOptions {
  (context: object, args?: unknown): unknown;
  /** Describes the arguments. It's absent if the rule takes none. */
  readonly args?: Taken;
  /** The author's own function, if `takes` or `call` has wrapped it. */
  readonly written?: unknown;
  /** The result and the refusals that `call()` declares. Without it, only the compiler knows them. */
  readonly answered?: Answered | undefined;
  /** Names the goods that the rule needs. Only shards without homes depend on it. */
  spends?(args: unknown): Spending;
  /** Whether a player may make the regional command in a region in which they don't stand. */
  readonly anyRegion?: boolean | undefined;
  /** Returns the price of a regional command. */
  readonly costs?: (args: unknown, settings?: unknown) => unknown;
  /** A refusal by the economy leaves the command's rows. */
  readonly keepsRows?: boolean | undefined;
  /** Only a command of `webhook()` has it. */
  readonly webhook?: WebhookReader;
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
  /** The radius in metres within which the rule finds players. It's 0 if the rule has only `locates`. */
  readonly sees?: number | undefined;
  /** Only a rule of `.met` has it. The rule runs when a player comes within this distance. */
  readonly metres?: number;
  run(context: object, row: object, player?: number): unknown;
}

/** A handler for another feature's event, or for an event with a shape of its own. */
export interface TakenRun {
  /** The feature that sends the event, for `.on`. */
  readonly from?: SomeFeature;
  readonly event: string;
  /** The event's encoding, for `.onEvent`. */
  readonly shape?: EventShape<unknown>;
  /** Describes the event's value in reports of faults, if `shape` doesn't. */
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

/** A rule of `.changed`. It runs for each player whose value in `part` has changed. */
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

/** Tells `.savedAs()` how a hand-written feature has saved and archived this table. */
export interface SavedTable<Row = never, Tables = never> {
  /** The table's name in the archive. */
  readonly name: string;
  /** The columns that the archive stores in addition to the key. The default is all columns. */
  readonly told?: readonly string[];
  /** Returns the values that the archive stores for a row, if they aren't the row's columns. */
  archived?(row: Row, tables: Tables): Readonly<Record<string, number | string>>;
  /** Returns the values that the archive keeps for a deleted row. By default it keeps nothing. */
  archivedLast?(row: Row): Readonly<Record<string, number | string>>;
  /** New rows skip the IDs that a restore has lost. The feature needs the stock trait of this name. */
  readonly skipsLostNumbers?: true;
  /** Returns further changes for a row whose timer is postponed, because its shard can't be reached. */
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

/** The arguments of `.savedAs()`. With them, a rewritten feature keeps the bytes of its hand-written version. */
export interface SavedState {
  readonly version: number;
  readonly tables: Readonly<Record<string, SavedTable>>;
  /** Limits the timers that one entry runs, as the hand-written version did. */
  readonly duePerEntry?: number | undefined;
}

/** How a stock feature keeps a table in memory. This changes neither its answers nor its saved bytes. */
export type Storage = Pick<Plan<Fields>, 'isPacked' | 'ordered' | 'owner' | 'told'>;

/** Has all that the builder has collected for one feature. Most lists are named after the method that fills them. */
export interface FeaturePlan {
  readonly guarantee: Guarantee;
  readonly parts: SomeParts;
  /** Has the kind of each part. Read it with `kindsOf`: a `PartKind` takes plans, so this file can't name that type. */
  readonly kinds: readonly { readonly name: string }[];
  /** The feature's former name, from `.was()`. */
  readonly formerly: string | undefined;
  /** It's `undefined` unless the feature has `.savedAs()`. */
  readonly saved: SavedState | undefined;

  // Players, staff and other features call these rules.
  readonly commands: Runs;
  readonly queries: Runs;
  /** The calls that regional commands make with `ask`. */
  readonly requests?: Runs;
  /** Says who may make each command and query. */
  readonly callers: Readonly<Record<string, 'player' | OutsideCaller>>;
  /** Says for each query how old a watched result may be. */
  readonly maxAgesMs?: ReadonlyMap<string, number>;

  // The engine runs these rules by itself.
  /** The rules of `.at` and `.met`. */
  readonly due: readonly DueRun[];
  /** The event handlers of `.on` and `.onEvent`. */
  readonly taken: readonly TakenRun[];
  readonly joined: readonly Run[];
  readonly left: readonly Run[];
  readonly replied?: readonly RepliedRun[];
  readonly changed?: readonly ChangedRun[];
  readonly reported?: readonly ReportedRun[];
  /** Has each rule under the name of its effect. */
  readonly finished?: ReadonlyMap<string, FinishedRun>;
  readonly opened?: readonly OpenedRun[];
  readonly trading?: readonly Run[];
  readonly endOffers?: readonly Run[];
  readonly departing?: readonly Run[];
  readonly travelled?: readonly Run[];
  /** `world()` refuses more than one such rule. */
  readonly sight?: readonly Run[];

  // The engine sets these fields. No author does.
  /** The world's maps. Each regional feature of a world with maps has them. */
  readonly maps?: WorldMaps | undefined;
  /** Counts the accesses that shards or zones would break. A world with `divisible: false` counts none. */
  readonly findings?: Findings | undefined;
  /** Marks a feature that BlueMarble ships. It skips checks that guard a studio's rules, such as frozen rows. */
  readonly isStock?: boolean;
  /** Says for each table how it's kept in memory. Only BlueMarble's own features have it. */
  readonly storage?: Readonly<Record<string, Storage>>;
  /** Only `purchases` has it. The rule gets the gains of a player who has rows in the table, right after they arrive. */
  readonly debts?: { readonly table: string; run(context: object, gains: readonly Move[]): void };
  /** Its events are a `RepairedEvent` of `homes/repaired-events.ts`. */
  readonly repairsEvents?: true;
  /** Marks kept code that uses positions without declaring them. See `places/former-positions.ts`. */
  readonly needsPositions?: true;
  /** Marks a removed feature that 0.1.0 has saved without a record of held goods. */
  readonly lacksRecord?: true;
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

/** Names the parts of one kind, such as all tables. */
export type PartsThatAre<P, Kind extends string> = {
  [Name in keyof P]: P[Name] extends { readonly kind: Kind } ? Name : never;
}[keyof P];

export function isFeature(part: SomePart | undefined): part is SomeFeature {
  return part?.kind === 'feature';
}
