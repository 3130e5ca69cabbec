// Gives a player's query of a regional feature `isNear` and `standsAt`.
//
// `logged-calls.ts` uses it for plain queries, and `watched.ts` for live ones. See `world/space/query-place.ts`.
import type { Place } from '../../wire/calls/calls.ts';
import type { QueryContext } from '../../world/core/feature.ts';
import { PLACE_NEEDED } from '../../world/space/query-place.ts';
import { zoneGuardOf } from '../../world/division/zone-guard.ts';
import type { Call, Entry } from '../core/entry.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { lacksPositions } from '../core/positions.ts';
import { reachOf } from '../places/shown-parts.ts';
import { type OwnSight, standsNear } from '../core/sight.ts';

type Context = Record<string, unknown>;

/** Adds the two members to `context`, and then calls `run`. */
export type QuerySight<State = { readonly call: Call }> = (
  state: State,
  asked: QueryContext,
  context: Context,
  run: () => unknown,
) => unknown;

/** Returns `undefined` unless this is a studio's regional feature. */
export function querySight(plan: FeaturePlan): QuerySight | undefined {
  if (plan.guarantee !== 'regional' || plan.isStock === true) return undefined;
  return reachOf(plan) === 'undeclared' ? withoutPositions : withPlace;
}

const withoutPositions: QuerySight = (_state, _asked, context, run) => {
  add(context, 'isNear', { enumerable: true, value: () => lacksPositions('isNear') });
  add(context, 'standsAt', { get: () => lacksPositions('standsAt') });
  return run();
};

const withPlace: QuerySight = ({ call }, asked, context, run) => {
  let lacksPlace = false;
  const standsAt = (): Place | undefined => {
    lacksPlace = asked.at === undefined;
    if (lacksPlace) throw PLACE_NEEDED;
    // These reads tell a watch that the result is one player's, and changes with time.
    const entry = { player: context['player'], nowMs: context['now'], here: asked.here, at: asked.at ?? undefined };
    return (call.correctPlaces?.(entry as Entry) ?? entry).at;
  };
  const isNear: OwnSight['isNear'] = (place, metres) => {
    if (call.isGone?.(place) === true) return false;
    call.checkPlace?.('isNear()', place);
    return standsNear(standsAt(), place, metres, asked.nowMs);
  };
  add(context, 'isNear', { enumerable: true, value: isNear });
  add(context, 'standsAt', { enumerable: true, get: standsAt });
  zoneGuardOf(asked)?.fetches?.(asked.player);
  try {
    const result = run();
    if (!lacksPlace) return result;
  } catch (cause) {
    if (!lacksPlace) throw cause;
  }
  // The rule may have caught the first throw.
  throw PLACE_NEEDED;
};

/** A part with the same name wins. */
function add(context: Context, name: string, member: PropertyDescriptor): void {
  if (!(name in context)) Object.defineProperty(context, name, member);
}
