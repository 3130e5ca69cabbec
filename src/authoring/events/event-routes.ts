// Finds the logs that get a studio's event: those of the features that handle it, and the regions that the sender names.
//
// `world.ts` asks for one route for each event. An event travels once to each log, however many handlers it has there.
import { InvalidInputError } from '../../base/errors.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { isRevised } from '../../world/core/revision.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import type { FeaturePlan } from '../core/plan.ts';
import type { Route } from '../core/push.ts';
import { regionOf, whereaboutsIn } from './whereabouts.ts';
import { type Handler, emitToHomes } from '../homes/owned-events.ts';

/** A feature that handles the event. */
export interface Taker extends Handler {
  readonly guarantee: string;
  /** In a world with maps, all players stand in one region. An event goes there, unless it names another. */
  readonly isOnMaps?: boolean;
}

/** A world with `realms: true` passes `inRealms`, which then chooses the regions. */
export function routeTo(
  takers: readonly Taker[],
  { guarantee, repairsEvents }: Pick<FeaturePlan, 'guarantee' | 'repairsEvents'>,
  inRealms?: (here: Surroundings, aim: unknown) => readonly number[],
): Pick<Route, 'to' | 'aimed' | 'emitIn'> {
  const inGroups = takers.filter((taker) => taker.guarantee !== 'regional');
  const reachesRegions = inGroups.length < takers.length;
  const logs = (here: Surroundings, regions: readonly number[]): readonly (number | undefined)[] => {
    const homes = inGroups.map(({ name }) => here.homeOf(name));
    const all = reachesRegions ? [...homes, ...regions] : homes;
    return all.length > 1 ? [...new Set(all)] : all;
  };
  const isOnMaps = takers.some((taker) => taker.isOnMaps === true);
  const mapsRegion = (here: Surroundings): number | undefined => (isOnMaps ? here.regionAt?.(MAPS_ORIGIN) : undefined);
  const allRegions = (here: Surroundings): readonly number[] => {
    if (inRealms !== undefined && reachesRegions) return inRealms(here, undefined);
    const only = mapsRegion(here);
    if (only !== undefined) return [only];
    // A region takes each event in its own log, whichever of its zones has sent it.
    const own = here.zoneOf ?? here.number;
    return reachesRegions && guarantee === 'regional' ? [own, ...here.otherRegions] : here.otherRegions;
  };
  return {
    ...(inGroups.some(({ owner }) => owner !== undefined) ? { emitIn: emitToHomes.bind(undefined, inGroups) } : {}),
    to: (here) => logs(here, allRegions(here)),
    aimed(here, aim) {
      if (reachesRegions) return logs(here, inRealms?.(here, aim) ?? regionsBy(aim, here, mapsRegion(here)));
      // `purchases` doesn't know its handlers, so it always names the buyer.
      if (repairsEvents) return logs(here, []);
      throw new InvalidInputError('no regional feature handles this event: leave out { player } or { region }');
    },
  };
}

/** Node runs world files without checking their types, so `aim` may be anything. */
function regionsBy(aim: unknown, here: Surroundings, mapsRegion: number | undefined): readonly number[] {
  const { region, player } = Object(aim) as { readonly region?: unknown; readonly player?: unknown };
  if (typeof region === 'string' && player === undefined) {
    const number = here.regionNamed?.(region);
    if (number === undefined) throw new InvalidInputError(`the world has no region "${region}": name one that it has`);
    return [number];
  }
  if (typeof player !== 'number' || !Number.isSafeInteger(player) || player < 1 || region !== undefined) {
    throw new InvalidInputError(
      `${JSON.stringify(aim)} is no destination of an event: pass { player } with a player's number, or { region } with a name`,
    );
  }
  if (mapsRegion !== undefined) return [mapsRegion];
  const known = whereaboutsIn(here);
  if (known === undefined) {
    throw new InvalidInputError(
      `only the economy knows a player's region, and this rule runs in ${here.name}: pass { region }, or leave it out`,
    );
  }
  const last = regionOf(known, player);
  // A player without a position makes their commands there.
  const own = last ?? (isRevised(here, 'lasting-places') ? here.regionAt?.(MAPS_ORIGIN) : undefined);
  return own === undefined ? here.otherRegions.slice(0, 1) : [own];
}
