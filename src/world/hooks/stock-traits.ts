// Defines what a stock feature can declare beyond its calls and state, so that the engine needs no list of names.
//
// Features set `stockTraits`. The state machine and the services read them with `traitsOf` of `stock-mark.ts`.
import type { LatLon } from '../../base/earth.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { LeastRole } from '../../wire/staff/staff-calls.ts';
import type { Lock } from '../goods/stake.ts';
import type { PersonalRules } from './personal-rules.ts';
import type { RegionTask } from './region-task.ts';
import type { Value } from '../tables/slots.ts';
import type { Table } from '../tables/table.ts';
import type { PlayerId } from '../../base/id.ts';

export interface StockTraits<State = unknown> {
  /** Says where the feature keeps data of players, if the columns of its tables don't. */
  readonly personal?: PersonalRules<State>;
  /**
   * Names the commands, as `feature.call`, that give goods away without a move in this log's ledger. Guests and
   * players with held goods can't make them.
   */
  readonly giving?: readonly string[];
  /** The feature creates items of fixed kinds, and knows no stacks or slots. A world with a catalogue refuses it. */
  readonly refusesCatalogue?: true;
  /** The feature calls `lostNumbers`, so its log must record each rewind. The economy's hub always does. */
  readonly skipsLostNumbers?: true;
  /** It keeps stacks. Gateways then count a call's argument `stacks` against the daily limits of staff. */
  readonly keepsStacks?: true;
  /** Returns the players' gold and items that the feature holds, if any. Its log then refuses to remove it. */
  heldGoods?(state: State): HeldGoods | undefined;
  /**
   * Returns the feature's locks on a player's goods. No studio's rule can free those. The caller asks about one `item`,
   * named as in `HeldRow`, so the feature may leave out the locks without it.
   */
  locks?(state: State, player: number, item: number): readonly Lock[];
  /** Ends the offers of players who live in another shard, before a switch to homes. Returns how many it has ended. */
  endOffers?(state: State, whose: Guests, entry: never): number;
  /** Ends the rows that lock a player's goods, for a rule that takes those goods. The caller frees the returned locks. */
  withdraw?(state: State, asked: Withdrawal): readonly EndedLock[];
  /** Says what a restore of the region must keep, because another log has the other half. */
  readonly outlivesRestore?: OutlivesRestore;
  /** The primary of each region runs this task regularly. */
  readonly regionTask?: RegionTask;
  /**
   * Names a service query that takes `player` and `place`. A joining player must appear at the place that it returns,
   * even in the sea. `null` allows any place.
   */
  readonly keptAt?: string;
  /** Whether the feature needs this place in the region's own log. A split by players leaves out those who stand there. */
  readonly isSetAside?: (place: LatLon) => boolean;
  /** Keeps a regional feature's rows from being zoned. `each` zone has a state of its own, or `none` has the feature. */
  readonly inZones?: 'each' | 'none';
  /** The feature divides its log. It returns those features of the log whose rows it moves, or whose rules it runs. */
  divides?(features: readonly object[]): readonly object[];
  /** Lists the staff roles that may make the feature's calls for operators. */
  readonly staffRights?: readonly StaffRight[];
}

export interface Withdrawal {
  readonly player: PlayerId;
  /** Without it, only trade offers end. */
  readonly isAll: boolean;
  /** Whether the player's bids end too, and their lots that have one. */
  readonly endsBids: boolean;
  readonly tell: (player: PlayerId, push: string, value: unknown) => void;
}

export interface EndedLock extends Lock {
  /** It's set if the goods belong to another player. */
  readonly owner?: number;
}

export interface Guests {
  isGuest(player: number): boolean;
  /** One entry ends at most this many offers. */
  readonly max: number;
}

export interface OutlivesRestore {
  /** These events carry goods. The restored region still sends those that were on their way. */
  readonly events: readonly { readonly name: string }[];
  /** The name under which the table with those goods is saved. */
  readonly table: string;
  /** Returns the rows that get their newest state. `since` returns what the region sent or took between the two states. */
  keys(restored: Table, newest: Table, since: <Args>(event: EventShape<Args>) => readonly Args[]): readonly Value[];
}

/** A row of the manual's table of staff roles. */
export interface StaffRight {
  /** The least role that may make the calls. */
  readonly role: LeastRole;
  /** The manual shows this text. */
  readonly does: string;
  /** The calls, with spaces between them. */
  readonly calls: string;
  /** Another person confirms the call before it's made. */
  readonly needsSecond?: true;
  /** The command needs no reason. */
  readonly needsNoReason?: true;
  /** The console refuses it. */
  readonly isAboutServers?: true;
  /** The call would bring an erased player back, so gateways refuse it for them. */
  readonly refusesErased?: true;
}

/** Describes the goods that keep a stock feature in its log. */
export interface HeldGoods {
  /** Completes the sentence "it holds …". */
  readonly goods: string;
  /** Tells the operator how the goods get back to the players. */
  readonly advice: string;
  /** The goods never expire, so the feature has the command `returnGoods` for absent owners. */
  readonly needsOwners?: true | undefined;
}
