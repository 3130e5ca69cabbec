// Says how the rows of a feature are divided into partitions, and how its rules learn whether a partition is in their
// log.
//
// A partition is the smallest thing that changes logs: a tile, a player, or one row that has left its tile. Features
// implement `Zoning`, and `$zones` implements `ZoneGuard`.
import type { LatLon } from '../../base/earth.ts';
import type { TileOwners, ZoneTile } from '../../base/zone-tiles.ts';

export interface Portion {
  rows: number;
  bytes: number;
}

export type Partition =
  /** With `room`, a feature subtracts each thing that it gives up, and stops once no room is left. */
  | { readonly kind: 'tile'; readonly tile: ZoneTile; readonly room?: Portion }
  /** With `max`, a feature gives up at most that many of the player's rows. */
  | { readonly kind: 'player'; readonly player: number; readonly max?: number }
  | { readonly kind: 'row'; readonly table: string; readonly key: string }
  /** Rows that belong to a row which a rule has deleted. A zone that is emptied sends them to its region. */
  | { readonly kind: 'orphans' };

/** One row between two logs. The receiver may run other code, so `bytes` must name their columns. */
export interface CarriedRow {
  readonly table: string;
  /** The row's key as text, the same that `ZoneGuard.missed` gets. */
  readonly key: string;
  /** The key of the row with a place that decides where this row lives. That may be the row itself. It's absent for a player's row. */
  readonly anchor?: { readonly table: string; readonly key: string };
  readonly bytes: Uint8Array;
}

/** Things are about to leave a log. */
export interface Departure {
  readonly from: number;
  readonly to: number;
  /** Names them as pointers do. It's `undefined` for a whole tile. */
  readonly things: ReadonlySet<string> | undefined;
}

/** What a zoned feature offers to `$zones`. Every change goes through the feature's undo log. */
export interface Zoning<State = unknown> {
  /** Has one sentence for each table that can't be zoned. No tile moves unless it's empty. */
  readonly faults: readonly string[];
  /**
   * Says by table which column decides a row's partition. A publish must not change that while the region has zones.
   */
  readonly homes?: ReadonlyMap<string, string>;
  /** Deletes the rows of a partition and returns them, with the rows that belong to them. No rule runs. */
  take(state: State, partition: Partition): readonly CarriedRow[];
  /** Returns rows that the next log must `put` before it gets the things. No pointer follows them. */
  sendsAhead?(state: State, departure: Departure): readonly CarriedRow[];
  /** Returns whether more rows or bytes than `max` belong to one thing of this tile. */
  hasLargeThing?(state: State, tile: ZoneTile, max: Portion): boolean;
  /** Inserts a row as it was. Returns a sentence instead, and changes nothing, if its key is taken or it doesn't fit. */
  put(state: State, row: CarriedRow): string | undefined;
  /** Whether this code has the row's table with exactly its columns. Otherwise `put` converts the row, as a publish does. */
  understands(row: CarriedRow): boolean;
  /** Whether the log has nothing of this feature that belongs in another zone once this one is merged. */
  isEmpty(state: State): boolean;
  /** Whether this log has a row in one of the tables of `homes`. */
  hasRows?(state: State, table: string): boolean;
  /** Returns the rows with a place that the current entry has written. `$zones` sends on those outside its tiles. */
  placed(state: State): readonly { readonly table: string; readonly key: string; readonly place: LatLon }[];
  /** Whether this is a table of the feature whose key is a `t.id`. */
  hasId?(table: string): boolean;
  /** Returns the rows that the current entry has deleted or taken, apart from those of players. */
  removed?(state: State): readonly { readonly table: string; readonly key: string }[];
  /** It's set if every log of the region keeps a copy of some of the feature's rows. */
  readonly copying?: Copying<State>;
}

/** A log of a region with zones, as a feature with copies sees it. */
export interface ZoneLink {
  readonly number: number;
  /** The number of the region's own log. */
  readonly region: number;
  /** The time of the entry under way. */
  readonly nowMs: number;
  readonly owners: TileOwners;
  /** Whether this log has the player's partition. */
  has(player: number): boolean;
  /** Sends news to the feature in all other logs. The region's own log may name one zone instead. */
  tell(feature: string, news: string, to?: number): void;
}

/** Keeps a feature's copies alike. News arrive once, in order, and before the rows and players that leave after them. */
export interface Copying<State> {
  /** The region's own log tells a zone all that it has, before the zone gets its first tile or player. */
  introduce(state: State, zone: number, link: ZoneLink): void;
  hear(state: State, news: string, link: ZoneLink): void;
  /** The log is about to send a tile away. */
  seals(state: State, tile: ZoneTile, link: ZoneLink): void;
  /** The log has got a tile with its rows. */
  opens(state: State, tile: ZoneTile): void;
}

/** Watches what a rule touches in a zoned log. The rule runs on, and is undone afterwards if something was absent. */
export interface ZoneGuard {
  /** The rule reads or writes a row of this player. */
  touches(player: number): void;
  /** The rule looked in vain for a row with a place, or for a row that belongs to one. */
  missed(table: string, key: string): void;
  /** The missed row must not look deleted. A query then follows it, even if it has read a player's rows before. */
  insists?(): void;
  /** The query may ask where this player stands. So it fetches their rows, and doesn't follow them to another log. */
  fetches?(player: number): void;
  /** The rule found such a row by its key. It's then about a thing of this log, wherever its caller stands. */
  found(): void;
  /** The rule asks for this row by its key, or has it in a list. It must wait if a timer holds the row. */
  reaches(table: string, key: unknown, how: 'key' | 'list'): void;
  /** The rule counts or ranks the rows of this table. It must wait if a timer holds one of them. */
  counts(table: string): void;
  /** Returns whether a timer waits in this log. Otherwise nobody needs to report the rows of lists. */
  hasHolds(): boolean;
  /** Returns whether the rule will be undone for an absent player, and should run on to name its other players. */
  isGathering(): boolean;
  /** The rule asks for the rows around a place. Unless it finds a row by its key, the first such place decides its log. */
  looked(place: LatLon): void;
  /** Returns whether a map leaves or arrives in portions. Otherwise nobody needs to call `usesPlace`. */
  hasMovingMap?(): boolean;
  /** The rule uses something at this place. It must wait if the map there moves in portions. */
  usesPlace?(place: LatLon): void;
  /** The rule must wait for a map or a player that is about to arrive. */
  awaitsMap?(): void;
  /** The rule stays with this player, and needs the map at this place. So the player's rows go to that map's log. */
  follows?(player: number, place: LatLon): void;
  /**
   * Returns whether the rules since the last call needed something that another log has. Timers and turns ask after each
   * row. They then undo that row's rule and run it again later, when the players' rows have come.
   */
  wasAbsent(): boolean;
  serves(place: LatLon): boolean;
}
