// Describes how a feature takes part in an economy with homes: its rows in players' slots, and its timers.
import type { Slot } from '../../wire/economy/home-letters.ts';
import type { AnyRow } from '../tables/row-form.ts';
import type { Table } from '../tables/table.ts';

/** A player owns at most this many rows of one table, so that one entry can move their slot. */
export const OWNED_ROWS_MAX = 1_000;

/** Hears what the rule under way touches. Outside a rule it ignores everything. */
export interface SlotGuard {
  /** The rule needs a player's slot. Returns `true` if the slot is elsewhere, so that this run will be undone. */
  touches(player: number, feature?: string): boolean;
  /** The rule needs something that only the hub has or does. `cause` names it for people. */
  needsHub(cause: string): void;
  /** The rule uses a shared table. `key` is set if it asks for one row. */
  shares(feature: string, table: string, key?: unknown): void;
  /** The rule asks for an item that isn't in this log, without naming its owner. */
  missesItem(): void;
  /** Returns whether this log has a player's rows now. */
  holds(player: number): boolean;
  /** Returns whether some of a resident's goods or rows are pledged to the hub. */
  hasStaked(player: number): boolean;
  /** Returns the shard that keeps the bags of a realm's region or zone. A home knows only its own. */
  keeperOf(log: number): number | undefined;
  /** It's true in the shard of a realm, which keeps that realm's bags. */
  readonly isKeeper: boolean;
  /** Names the player of the rule under way. It's 0 if there is none. */
  readonly caller: number;
  /** Counts the shards from 0, which is the hub. */
  readonly shard: number;
  /** Has the time of the log's latest entry. */
  readonly nowMs: number;
  /** It's true if the log has lost entries, or may have without knowing it yet. */
  readonly mayHaveLost: boolean;
}

/** Says who lives in the realm of a rule with `perRealm`. */
export interface Residents {
  has(player: number): boolean;
  /** Returns whether a resident's slot has been away for so long that a rule would wait in vain. */
  isStranded?(player: number): boolean;
  /** Returns the residents' slots that are away, as they left. */
  lent(): readonly Slot[];
  /** Returns the players whose rows in this table don't count. */
  guests(table: Table<AnyRow>): readonly number[];
  /** Makes a watched query run again when this lent or borrowed slot moves. */
  follow(player: number): void;
}

/** A feature with this part can run in every shard. */
export interface SlotPart<State = unknown> {
  /** Names the tables whose rows belong to players. A slot that was packed with other names must pass the hub again. */
  readonly owned: readonly string[];
  /** Names the rules that run only in their player's home. */
  readonly perRealm?: readonly string[];
  /** Makes the state of a log without homes report each use of a shared table. */
  watchShared?(state: State): void;
  /** `take` and `put` also get the numbers of bags. */
  readonly hasBagRows?: boolean;
  /** Its rows can change outside of a job, as an offer does when it expires. So no pledge stakes them. */
  readonly needsWholeSlot?: boolean;
  /** Makes the state report to the guard from now on. */
  watch(state: State, guard: SlotGuard): void;
  /** Removes a player's rows, and returns them. Returns `undefined` if there are none. */
  take?(state: State, player: number, isInHub?: boolean): Uint8Array | undefined;
  /** Stores the rows of an arriving player, also if older code wrote them. Throws if they don't fit. */
  put?(state: State, player: number, rows: Uint8Array | undefined): void;
  /** A home calls it when rules can use a pledged slot again. No `take` or `put` has reported the changes. */
  resume?(state: State, player: number, hasChanged: boolean): void;
  /** The hub calls it when it becomes the home of a player whose slot it has borrowed. */
  adopt?(state: State, player: number): void;
}

/** Lets a feature's due rows wait for slots one by one. Any other `advance` waits as a whole. */
export interface RowTimers<State = unknown> {
  /** A copy of the feature with another `advance` doesn't count. */
  readonly advance: unknown;
  /** The feature pauses while this many of its shared rows wait. */
  readonly waitingMax: number;
  /** Runs the rule of a row that has waited, unless the row has changed its time. */
  run(state: State, row: Uint8Array, entry: never): void;
  /** Makes a row due again some time later, because a shard is away. */
  rest(state: State, row: Uint8Array, nowMs: number): void;
}

/** Names one row of a shared table. */
export function rowName(table: string, key: unknown): string {
  return `${table}/${String(key)}`;
}

/** Says how the shard of a realm takes an event of that realm's regions. */
export type RealmTaking<State, Args> =
  /** The event waits only for earlier ones that name one of these players or bags. */
  | { ownersOf(args: Args): readonly number[] }
  /** The event is a part of another. The last part returns that event's bytes, so that any shard can decide it. */
  | { gather(state: State, args: Args): Uint8Array | undefined };
