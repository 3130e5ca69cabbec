// Lists the hooks by which BlueMarble's own features, and those from `feature()`, work with the engine.
//
// The package doesn't export this type. `Feature` inherits it, and `HandWrittenFeature` leaves it out.
// Add a new hook here, unless authors should write it.
import type { Move } from '../../wire/staff/audit-log.ts';
import type { ShownTable } from '../../wire/calls/world-description.ts';
import type { LookingRules } from './looking.ts';
import type { Schema } from '../../wire/schema.ts';
import type { ShownRow } from './shown-rows.ts';
import type { GoodsRecord } from '../goods/held-rows.ts';
import type { RowKeeping } from './row-keeping.ts';
import type { Renaming } from '../tables/renaming.ts';
import type { SightRule } from './player-sight.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { StockTraits } from './stock-traits.ts';
import type { Zoning } from '../partitions/zoning.ts';
import type { RowTimers, SlotPart } from '../partitions/slot-part.ts';
import type { Bag } from '../../wire/economy/bags.ts';

/** BlueMarble fills these in. Leave them out of your features. */
export interface EngineHooks<State> {
  /** BlueMarble's stock features repeat their name here. */
  readonly stockName?: string | undefined;
  /** BlueMarble's stock features declare further duties here. */
  readonly stockTraits?: StockTraits<State>;
  /** Whether the feature may be in several groups, which then are the shards of the economy. */
  readonly isSharded?: boolean;
  /**
   * Whether the feature runs in the log of every group and region. Callers address each log separately. Such a feature
   * can't have `needs` or handle events.
   */
  readonly isEverywhere?: boolean;
  /** Whether other logs can fill the state again. If you remove such a feature, the log keeps none of its data. */
  readonly isCache?: boolean;
  /**
   * Whether the feature reads positions, but has no rows with a place. The demo's `wilds` then still fills the world.
   */
  readonly placesNothing?: boolean;
  /** Divides the rows among the zones of a region. BlueMarble fills it in for features with tables. */
  readonly zoning?: Zoning<State>;
  /** Lets the feature run in every shard of the economy, and moves its players' rows there. */
  readonly slots?: SlotPart<State>;
  /** Lets the feature's due rows wait for slots one by one. */
  readonly timers?: RowTimers<State>;
  /** The rules that need to know which players are near their rows. */
  readonly looking?: LookingRules<State>;
  /**
   * Lets the feature call other logs, as sagas do. Its query `steps` returns the calls to make, and its command
   * `answer` receives the results. `bytesMax` limits the arguments and the result of each call.
   */
  readonly asksLogs?: { readonly bytesMax: number };
  /** Returns the rows that players in sight can see. */
  shown?(state: State): Iterable<ShownRow>;
  /** Names the seen tables whose rows move with their players, as `feature.table`. */
  readonly playerTables?: readonly string[];
  /** Gateways check players' poses by it. */
  readonly pose?: Schema<unknown>;
  /** Says which groups each player belongs to, and which groups see them. */
  readonly sight?: SightRule<State>;
  /**
   * The features in other logs that a stock feature sends events or background tasks to. It can't work without them.
   */
  readonly sendsTo?: readonly string[];
  /** Returns the gold and items that changed owner since the last call of this method. The audit log records them. */
  moves?(state: State): readonly Move[];
  /** Returns how many moves `moves` would return now. */
  moved?(state: State): number;
  /** Returns what `moves` would return now, without consuming it. */
  movesSoFar?(state: State): readonly Move[];
  /**
   * Returns the log that undoes the current entry's changes, if the whole state is in tables. If all features of a
   * rollback scope have one, a call that throws is simply undone. The node then keeps no copy of their states.
   */
  undoLog?(state: State): UndoLog;
  /**
   * Returns an undo log that is used only for exceptions, for a stock feature that was released without `undoLog`. Such
   * a feature can't gain an `undoLog`, because the rule for held goods would then decide its old entries differently.
   */
  faultUndoLog?(state: State): UndoLog;
  /**
   * Returns the tables, if they hold the whole state. Their rows carry over when the rules change, so you need no
   * `migrate`.
   */
  tables?(state: State): readonly Table[];
  /** The feature under whose name players get these pushes, if it's another feature. */
  readonly pushesUnder?: string;
  /** Describes the feature's tables, by name. */
  readonly shownTables?: Readonly<Record<string, ShownTable>>;
  /** Moves the hidden state of a studio's feature when its tables or columns are renamed. */
  readonly renaming?: Renaming<State>;
  /** Lets a restore give single rows their newest state. */
  readonly keeping?: RowKeeping<State>;
  /** The record of the gold and items that a studio's feature has set aside. */
  readonly goods?: GoodsRecord<State>;
  /** A feature with bag columns shares their numbering with the other features of its log. */
  readonly bags?: {
    /** Names the columns of stored code whose goods could end without a row. */
    readonly warnings: readonly string[];
    goodsOf(state: State, bag: Bag): object | undefined;
    lastCount(state: State): number;
    countFrom(state: State, count: number): void;
    /** Returns `false` if the log can't know. */
    isEmpty(state: State, bag: Bag): boolean;
    /** A region asks its copy, and counts a bag with an open order as filled. */
    isFilled(state: State, bag: Bag): boolean;
  };
  /** Returns why the state that it has taken over doesn't fit its code. The log then refuses the change of rules. */
  refusesChange?(state: State): string | undefined;
  /** Returns why the log must refuse rules that lack this feature. */
  refusesRemoval?(state: State): string | undefined;
  /** The names of former tables. Their rows are deleted when these rules take effect. */
  readonly removed?: readonly string[];
}
