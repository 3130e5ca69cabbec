// Where a player of a test stands, and what they see: `ann.position.enter(place)`, `ann.position.things`.
//
// `game.ts` gives each player one. Nobody walks in a test: the player stands there at once.
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls.ts';
import type { ShownRow } from '../../world/shown-rows.ts';
import type { VirtualSpace } from '../cluster/virtual-space.ts';

/** A player's position in a simulated world. Players don't walk there, but arrive immediately. */
export interface Position {
  /** Puts the player at this place. It must be in the region that the player is connected to. */
  enter(place: Place): void;
  /** Moves the player to this place immediately, like `enter`. */
  moveTo(place: Place): void;
  /** Takes the player out of the world. */
  leave(): void;
  /** Where the player stands, including moves by rules. It's `undefined` if the player isn't in the world. */
  readonly place: Place | undefined;
  /** The rows that the player sees. */
  readonly things: readonly Pick<ShownRow, 'of' | 'key' | 'row'>[];
}

export function positionIn(space: VirtualSpace, player: PlayerId): Position {
  const stands = (place: Place | undefined): void => space.stands(player, place);
  return {
    enter: stands,
    moveTo: stands,
    leave: () => stands(undefined),
    get place() {
      return space.placeOf(player);
    },
    get things() {
      return space.seenBy(player).map(({ of, key, row }) => ({ of, key, row }));
    },
  };
}
