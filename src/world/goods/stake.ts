// Names the goods that a call moves, why a move can be refused, and what the ledger asks of other shards.
import type { EventShape } from '../../wire/events/events.ts';
import type { Stacks } from '../../wire/economy/goods.ts';

/** A holder can't give up a stake for one of these reasons. */
export const stakeRefusals = ['not-enough-gold', 'not-yours', 'item-locked'] as const;
/** These rejections mean that a holder would exceed the limit on gold or items. */
export const roomRefusals = ['too-much-gold', 'too-many-items'] as const;
export type StakeRefusal = (typeof stakeRefusals)[number];
export type RoomRefusal = (typeof roomRefusals)[number];

/** A stake is the gold and items that a player gives or wants. */
export interface Stake {
  readonly gold: number;
  /** Lists item IDs. */
  readonly items: readonly number[];
  /** Only a world with a catalogue has stacks. */
  readonly stacks?: Stacks | undefined;
}

/** Names a player's goods that one row of a stock feature has locked. */
export interface Lock extends Stake {
  /** The items have this number as their `lockedIn`. */
  readonly number: number;
}

/** A purse holds gold and items in transit. */
export interface Purse {
  readonly gold: number;
  readonly items: readonly PurseItem[];
  readonly stacks?: Stacks | undefined;
}

export interface PurseItem {
  readonly id: number;
  readonly kind: string;
  /** Holds the item's packed properties, in a world with a catalogue. */
  readonly packed?: string;
  /** Names the slot in which the item is equipped. It's empty or absent for other items. */
  readonly slot?: string;
}

export interface Needed {
  readonly player: number;
  readonly gold?: number;
  readonly items?: readonly number[];
  readonly stacks?: Stacks | undefined;
}

/** Goods in other shards fill `places` in a player's bag, and `stacks` besides. */
export interface PlacesElsewhere {
  readonly places: number;
  readonly stacks: Stacks;
}

/** Gives this shard's view of the other shards (`world/shards`). An economy with one log has none. */
export interface OtherShards {
  /** Returns a local player's goods in other shards, except those that a command has taken along. */
  standing(player: number): Purse;
  /** Returns whether a local player's item is in another shard, or a command has taken it along. */
  hasElsewhere(player: number, item: number): boolean;
  /**
   * Fetches the goods that an event needs if its player lives in another shard. The event is then handled again. `from`
   * is the log that sent it, or `undefined` if this log sent it to itself.
   */
  fetch<Args>(needed: Needed, event: EventShape<Args>, args: Args, from: number | undefined): boolean;
  /** Returns how much a visiting player has in their home shard, while this shard decides their command. */
  atHome(player: number): { readonly gold: number; readonly items: number };
  /** Returns whether a player lives in another shard, and the current rule hasn't asked for their goods. */
  isAbsent?(player: number): boolean;
  /** Returns whether a player's goods are in another shard. Only a world with a catalogue has it. */
  livesElsewhere?(player: number): boolean;
  /** Returns a local player's equipped items that are visiting another shard. Only a world with a catalogue has it. */
  wornAway?(player: number): readonly PurseItem[];
  /** Returns a local player's locked and travelling goods, or a visitor's goods at home. */
  placesElsewhere?(player: number): PlacesElsewhere;
  /** Returns a player's goods that are locked in other shards. For a visitor, it knows only those that were asked for. */
  lockedElsewhere?(player: number): Stake | undefined;
}
