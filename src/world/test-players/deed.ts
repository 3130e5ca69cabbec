// Defines the actions of simulated players, and what those players know about the world.
//
// A world file exports a `DrawDeed`. The simulator and the fault tests call it. `presets/stock-deeds.ts` has the
// actions for stock features.
import { InvalidInputError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import type { ItemsView, Stacks } from '../../wire/economy/goods.ts';
import type { MapPoint } from '../terrain/ground.ts';

/** An action of a simulated player: a call and its arguments. */
export interface Deed {
  /** The name of a command or query that players may make, as `feature.call`. */
  readonly call: string;
  /** The call's arguments. */
  readonly args: unknown;
  /** In a world with maps, the player first goes to this point of their map: in tiles, or `{ x, y, z }` on a level. */
  readonly at?: MapPoint | undefined;
}

/** A row that a simulated player sees on their map. `x` and `y` are in tiles. On a level, it also has `z`. */
export interface KnownThing extends MapPoint {
  /** The row's table, as `feature.table`. */
  readonly of: string;
  /** The row's key. */
  readonly key: unknown;
  /** The row's columns that are marked `.seen`. */
  readonly row: Readonly<Record<string, unknown>>;
}

/** What simulated players have learned about the world. Actions use it to name things that exist. */
export interface Known {
  /** The numbers of the players. */
  readonly players: number[];
  /** The IDs of each player's items, as last seen. */
  readonly items: Map<number, readonly number[]>;
  /** The numbers of the latest trade offers. */
  readonly offers: number[];
  /** The crafting jobs as last seen, by player and region. */
  readonly jobs: Map<string, readonly number[]>;
  /** The numbers of the latest guilds. */
  readonly guilds?: number[];
  /** The lock that each player was last seen to hold. */
  readonly locks?: Map<number, { readonly lock: number; readonly token: number }>;
  /** What players last saw of their goods. It has holdings only in a world with a catalogue. */
  readonly goods?: KnownGoods;
  /** The things that each player sees on their map, nearest first. It has none in a world without maps. */
  readonly things?: Map<number, readonly KnownThing[]>;
}

/** What simulated players have seen in a world with a catalogue. */
export interface KnownGoods {
  /** Each player's last answer from `holdings.mine`. */
  readonly holdings: Map<number, ItemsView>;
  /** The open offers that each player has seen, and hasn't answered yet. */
  readonly offers: Map<number, { readonly offer: number; readonly to: number; readonly want: { stacks?: Stacks } }[]>;
  /** The numbers of the letters that wait for each player. */
  readonly letters: Map<number, number[]>;
  /** The latest lots of these players. `gold` is the last bid that was seen. */
  readonly lots: { readonly lot: number; readonly seller: number; readonly gold: number }[];
}

/** Returns the knowledge of players who have seen no goods yet. */
export function noGoodsKnown(): KnownGoods {
  return { holdings: new Map(), offers: new Map(), letters: new Map(), lots: [] };
}

/**
 * A function that chooses the next action of a simulated player. It must use only its arguments, so that a seed repeats
 * the same run. A regional call may run in any region.
 */
export type DrawDeed = (random: Random, player: number, known: Known) => Deed;

/** Finds the function among a world file's exports, under either of its names. */
export function nextActionIn({ nextAction, drawDeed = nextAction }: Readonly<Record<string, unknown>>): {
  nextAction?: DrawDeed;
} {
  return typeof drawDeed === 'function' ? { nextAction: drawDeed as DrawDeed } : {};
}

/** Returns the result of `check`. Throws `InvalidInputError` for an impossible action, because it would test nothing. */
export function sound<Checked>({ call }: Deed, isAskable: boolean, check: () => Checked): Checked {
  if (!isAskable) throw new InvalidInputError(`drawDeed drew "${call}", which players can't ask`);
  try {
    return check();
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new InvalidInputError(`drawDeed drew "${call}" with arguments that it can't have: ${why}`, { cause });
  }
}
