// What a simulated player does about things in sight: picks up what lies there, and strikes beasts.
//
// Test players of the crowd and the fighters of `fault chaos` call it again and again. Their walker takes them there
// meanwhile.
import { distanceMm } from '../base/earth.ts';
import type { Outcome } from '../base/errors.ts';
import type { CallOptions, SeenThing } from '../client/index.ts';
import type { Player } from './player.ts';
import type { Walker } from './walker.ts';

/** Rules ask for 3 metres, and a beast may take a step meanwhile. */
const ARM_METRES = 2;
/** What lies farther away is left to others. */
const SEEN_METRES = 60;

export interface Hunter {
  readonly player: Player;
  readonly walker: Walker;
  /** For the calls. */
  readonly options?: CallOptions;
}

/** The nearest thing of these; `undefined` where there is none nearby. */
export function nearestOf({ player, walker }: Hunter, isWanted: (thing: SeenThing) => boolean): SeenThing | undefined {
  const near = [...player.client.things.values()]
    .filter(isWanted)
    .map((thing) => ({ thing, mm: distanceMm(walker.place, thing.place) }));
  return near.filter(({ mm }) => mm <= SEEN_METRES * 1_000).sort((a, b) => a.mm - b.mm)[0]?.thing;
}

/** Picks the thing up or strikes it, if it is within reach; else sets out for it, and `undefined` is returned. */
export async function reachFor(
  { player, walker, options = {} }: Hunter,
  { of, key, place }: SeenThing,
): Promise<Outcome<unknown> | undefined> {
  if (distanceMm(walker.place, place) > ARM_METRES * 1_000) {
    walker.headFor(place);
    return undefined;
  }
  if (of === 'wilds.finds') return player.call('wilds.pick', { find: Number(key) }, options);
  return player.call('wilds.strike', { beast: Number(key) }, options);
}
