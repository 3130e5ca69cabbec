// Says what a kind of part brings to a feature: its checks, its table, its context and its helper features.
//
// The core knows a part only through its kind. `part-kinds.ts` lists the kinds, and each plan carries that list.
import { invariant } from '../../base/errors.ts';
import type { Form } from '../../wire/schema.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { Table as Stored } from '../../world/tables/table.ts';
import type { Described } from './described.ts';
import type { NewState } from './state-extension.ts';
import type { FeaturePlan, SomeFeature } from './plan.ts';
import type { ReadRows, Row, WrittenRows } from './rows.ts';
import type { Table } from './table.ts';
import type { SomePart } from './some-part.ts';

type Features = Readonly<Record<string, SomeFeature>>;

/** Rules find these values under the name of a part. */
export interface OpenedPart {
  /** Commands, timers and event handlers get it. */
  readonly written: unknown;
  /** Queries get it. Without it, they don't see the part. */
  readonly read?: unknown;
}

/** The rows of the table that stores a part. Zones, shards and timers notice each use of `written` and `read`. */
export interface PartRows {
  readonly written: WrittenRows;
  readonly read: ReadRows;
  /** Zones and timers don't notice its use. A kind that takes it must itself tell the zone what a rule needs. */
  readonly unwatched: Stored<Row>;
}

/** A new state, as the kind of one part sees it. */
export interface PartState extends Omit<NewState, 'tables'> {
  /** Only a kind with `table` may call it. */
  rows(): PartRows;
}

/** Its methods run while a world or a state is built, and never for an entry. Convergent features use only `check`. */
export interface PartKind<Part extends SomePart = SomePart> {
  readonly name: Part['kind'];
  /** Throws `InvalidInputError` if a feature with this guarantee can't have the part. `feature()` calls it. */
  check?(part: Part, name: string, guarantee: string): void;
  /** Returns the table that stores the part. Rules get its rows, unless the kind has `open`. */
  table?(part: Part): Table;
  /** Keeps the columns of that table out of the archive and the audit log. */
  readonly isUnarchived?: true;
  /** Names the feature whose state `open` needs. */
  needs?(part: Part, feature: Described): string;
  /** Connects the part to a new state of its feature. */
  open?(part: Part, name: string, state: PartState): OpenedPart;
  /** Lists the forms of the values that the part stores or sends. */
  forms?(part: Part): readonly Form[];
  /** Says whether the part lets the feature's rules ask about all places. */
  seesPlaces?(part: Part): boolean;
  /** Promises that the part changes nothing outside its feature's log. Staff can then restore rows without a check. */
  readonly staysInLog?: true;
  /** Adds the rules that the kind needs to a feature's plan. */
  extendPlan?(feature: string, plan: FeaturePlan, features: Features): FeaturePlan;
  /** Checks the kind's parts in a whole world, and returns the features that serve them. They follow the studio's. */
  helpers?(features: Features): readonly Feature[];
}

export function kindsOf(plan: FeaturePlan): readonly PartKind[] {
  return plan.kinds;
}

export function kindOf(plan: FeaturePlan, part: SomePart): PartKind {
  const kind = kindsOf(plan).find(({ name }) => name === part.kind);
  invariant(kind !== undefined, 'feature() has refused parts of unknown kinds');
  return kind;
}

/** Returns the tables that store a feature's parts, by the name of each part. */
export function storedTables(plan: FeaturePlan): ReadonlyMap<string, Table> {
  const tables = new Map<string, Table>();
  for (const [name, part] of Object.entries(plan.parts)) {
    const table = kindOf(plan, part).table?.(part);
    if (table !== undefined) tables.set(name, table);
  }
  return tables;
}
