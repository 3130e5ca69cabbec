// What the rules of a region see and do in space: who is near, and how a thing walks.
//
// `entry.ts` puts these functions into the context of each rule. They know only what stands in the entry.
import { InvalidInputError } from '../../base/errors.ts';
import { isSamePlace, placeFrom, straightMm } from '../../base/height.ts';
import { playerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt, type Spot, spot } from '../../wire/spot.ts';
import type { NearPlayer, SeenPast } from '../../wire/space/turns.ts';
import type { Tell } from '../../world/core/feature.ts';
import { MOVED_PUSH } from '../../world/hooks/shown-rows.ts';
import type { EntryMoves } from '../../world/core/entry-moves.ts';
import { mustBeSpeed, straightWalk } from '../../world/space/straight-walk.ts';
import { lacksPositions } from './positions.ts';

/** A player that `near` has found. */
export interface Near {
  /** The player's number. */
  readonly player: number;
  /** Where the player stands. */
  readonly place: Place;
}

/**
 * The methods by which a rule of a regional feature finds players and moves things. The feature needs a table with a
 * `t.place` column.
 */
export interface Sight {
  /**
   * Returns up to 32 players within `metres` of a place, nearest first. Throws if `metres` exceeds the rule's `sees`,
   * as in `.at('wolves.turnsAt', rule, { sees: 40 })`. The rule's `max` raises the number to 256 at most.
   */
  near(place: Spot, metres: number): readonly Near[];
  /**
   * Returns where a player stands. It knows the caller, the players that the rule's `locates` names, and those within
   * its `sees`. For anybody else, and for a player outside the region, it returns `undefined`.
   */
  placeOf(player: number | null | undefined): Place | undefined;
  /**
   * Returns a place that moves in a straight line from `from` to `to`. Write it into the row. A walk ends after one
   * minute or 500 metres at most. The highest speed is 100 metres per second.
   */
  walk(from: Spot, to: Spot, metresPerSecond: number): Spot;
  /**
   * Teleports a player. On the Earth, the player must still be in the region, and the target may be at sea. On maps, the
   * move is durable and also reaches a player who is offline. The target must then be ground.
   */
  move(player: number, to: Spot): void;
}

/** Adds the caller's own position to `Sight`. A regional feature's commands get it if it has `positions`, places or maps. */
export interface OwnSight extends Sight {
  /** Where the player stands, or `undefined` if the player isn't in this region. */
  readonly standsAt: Place | undefined;
  /** Returns whether the player stands within `metres` of a place. It uses the position that other players see. */
  isNear(place: Spot, metres: number): boolean;
}

/** What an entry says of space. */
export interface Seen {
  readonly nowMs: number;
  readonly tell: Tell;
  /** Where the caller stood. */
  readonly at?: Place;
  readonly player?: number;
  /** The players near the row or the caller, how far the look reached, and the players that `locates` has named. */
  readonly look?: {
    readonly near: readonly NearPlayer[];
    readonly metres: number;
    readonly located?: readonly NearPlayer[] | undefined;
    /** A rule of `.met` finds this one of `near` at the row, wherever they have gone since. */
    readonly comer?: NearPlayer | undefined;
    readonly past?: SeenPast | undefined;
  };
}

type Look = NonNullable<Seen['look']>;

/** Returns a look with the places to which rules have moved its players since. See `EntryMoves.placeOf`. */
export function lookAfter(moves: EntryMoves, look: Look, seenAtMs?: number): Look {
  const { near, located, comer } = look;
  return {
    ...look,
    near: comer === undefined ? moves.placesOf(near, seenAtMs) : [comer, ...moves.placesOf(near.slice(1), seenAtMs)],
    located: located && moves.placesOf(located, seenAtMs),
  };
}

/** The players of a look by their distance from a place. Rules ask several times from where their row stands. */
class NearestFirst {
  #of: readonly NearPlayer[] = [];
  #from: Place = { lat: 0, lon: 0 };
  #all: readonly { readonly seen: NearPlayer; readonly mm: number }[] = [];

  within(of: readonly NearPlayer[], from: Place, mm: number): readonly Near[] {
    if (of !== this.#of || !isSamePlace(from, this.#from)) {
      [this.#of, this.#from] = [of, from];
      const all = of.map((seen) => ({ seen, mm: straightMm(from, seen) }));
      this.#all = all.sort((a, b) => a.mm - b.mm || a.seen.player - b.seen.player);
    }
    const near: Near[] = [];
    for (const each of this.#all) {
      if (each.mm > mm) break;
      near.push({ player: each.seen.player, place: placeFrom(each.seen) });
    }
    return near;
  }
}

const withoutPlaces = (): never => {
  throw new InvalidInputError(
    'no table of this feature has a place: add a column t.place, and its rules can ask who is near',
  );
};
const withoutRegion = (): never => {
  throw new InvalidInputError(
    'no table of this feature has a place, and no command names isNear: write ({ isNear }) => … in the command itself. ' +
      "For a helper, import positions, and write feature('regional', { positions })",
  );
};
/** A feature without positions gets these methods. */
const NO_SIGHT: Omit<OwnSight, 'isNear' | 'standsAt' | 'placeOf'> = {
  near: withoutPlaces,
  walk: withoutPlaces,
  move: withoutPlaces,
};

/**
 * A feature's rules can ask about all places, only about the caller's, or about none. A regional feature without
 * positions has `undeclared`: reading `standsAt` then throws too.
 */
export type Reach = 'all' | 'caller' | 'none' | 'undeclared';

/** Hears of each move on the Earth. */
type Moved = (player: number, place: Place) => void;

/** Returns the methods for a feature's rules. Those beyond its reach throw. `entry`: that of the rule under way. */
export function sightWithin(reach: Reach, entry: () => Seen, moved: Moved): Omit<OwnSight, 'standsAt'> {
  const placeOf: Sight['placeOf'] = (player) => placeIn(entry(), player, reach);
  if (reach === 'undeclared') return { ...NO_SIGHT, isNear: () => lacksPositions('isNear'), placeOf };
  if (reach === 'none') return { ...NO_SIGHT, isNear: withoutRegion, placeOf };
  const sight = sightOf(entry, moved);
  if (reach === 'all') return { ...sight, placeOf };
  return {
    ...NO_SIGHT,
    isNear: (place, metres) => sight.isNear(place, metres),
    near: (place, metres) => sight.near(place, metres),
    placeOf,
  };
}

/** Throws if no player can stand at the place. `who` names the method that got it. */
export type CheckPlace = (who: string, place: unknown) => void;

/** Returns true for a saved place of a map that has closed. Nobody and nothing is near it. */
export type IsGone = (place: unknown) => boolean;

export function withCheckedPlaces(sight: Omit<OwnSight, 'standsAt'>, isGone: IsGone, check?: CheckPlace): typeof sight {
  return {
    ...sight,
    near(place, metres) {
      if (isGone(place)) return [];
      check?.('near()', place);
      return sight.near(place, metres);
    },
    isNear(place, metres) {
      if (isGone(place)) return false;
      check?.('isNear()', place);
      return sight.isNear(place, metres);
    },
  };
}

/** Returns where a player stands, as `placeOf` does. */
export function placeIn(
  { look, at, player: caller }: Seen,
  player: number | null | undefined,
  reach: Reach,
): Place | undefined {
  if (player === null || player === undefined) return undefined;
  const isCaller = player === caller;
  if (isCaller && at !== undefined) return { ...at };
  if (isCaller && reach === 'undeclared') lacksPositions('placeOf(player)');
  if (look === undefined && (!isCaller || reach === 'none')) {
    throw new InvalidInputError(
      'this rule asks where a player stands, but names nobody: say { locates: (context, args) => [player] } behind it',
    );
  }
  const isAsked = (each: NearPlayer): boolean => each.player === player;
  const found = look?.located?.find(isAsked) ?? look?.near.find(isAsked);
  return found && placeFrom(found);
}

/** A player who stands nowhere is near nothing. */
export function standsNear(at: Place | undefined, place: Spot, metres: number, nowMs: number): boolean {
  return at !== undefined && straightMm(at, placeAt(place, nowMs)) <= metres * 1_000;
}

function sightOf(entry: () => Seen, moved: Moved): Omit<OwnSight, 'standsAt' | 'placeOf'> {
  const near = new NearestFirst();
  return {
    move(player, to) {
      const [whom, place] = [playerId(player), placeAt(spot.parse(to, 'the place of move()'), entry().nowMs)];
      entry().tell(whom, MOVED_PUSH, place);
      moved(whom, place);
    },
    isNear(place, metres) {
      const { at, nowMs } = entry();
      return standsNear(at, place, metres, nowMs);
    },
    near(place, metres) {
      const { look, nowMs } = entry();
      if (look === undefined || metres > look.metres) {
        const reach = look === undefined ? 'does not look' : `looks ${look.metres} metres far`;
        throw new InvalidInputError(
          `this rule ${reach}, and asks who is within ${metres}: say { sees: ${metres} } behind it`,
        );
      }
      return near.within(look.near, placeAt(place, nowMs), metres * 1_000);
    },
    walk(from, to, metresPerSecond) {
      mustBeSpeed(metresPerSecond);
      return straightWalk(from, to, metresPerSecond, entry().nowMs);
    },
  };
}
