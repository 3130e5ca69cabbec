// Implements `maps.boost`, `maps.allowDash` and `maps.shove`. Wrong use throws a sentence for the author.
//
// `rule-maps.ts` adds them to `maps`. A shove is a `move` that the client shows as a glide, so no client can ignore it.
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { DASH_METRES_MAX, GLIDE_MS_MAX } from '../../wire/space/map-calls.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import type { Plots } from '../../world/maps/plots.ts';
import type { Call } from '../core/entry.ts';
import { placeIn, type Sight } from '../core/sight.ts';
import type { Maps } from './maps-api.ts';

const BOOST_MS_MAX = 3_600_000;
const BOOST_TIMES_MAX = 100;
const SHOVE_MS = 200;

/** The parts of `maps` on which impulses build. */
interface MapMethods extends Pick<Maps, 'ray'>, Pick<Sight, 'move'> {
  /** Throws unless this rule may change the player's stay. */
  begin(method: string, player: number): void;
}

export function impulseMethods(
  plots: Plots,
  call: Call,
  { begin, ray, move }: MapMethods,
): Pick<Maps, 'boost' | 'allowDash' | 'shove'> {
  const { impulses, stays } = plots;
  return {
    boost(player, options) {
      begin('maps.boost', player);
      const times = within(options?.times, BOOST_TIMES_MAX, 'times of maps.boost()');
      const forMs = within(options?.forMs, BOOST_MS_MAX, 'forMs of maps.boost()');
      addSteps(STEPS_OF.write);
      impulses.boost(player, times, call.nowMs + Math.ceil(forMs));
    },
    allowDash(player, options) {
      begin('maps.allowDash', player);
      if (!plots.hasDashes)
        throw new InvalidInputError('maps.allowDash() needs a strict check of speed: write dashes: true in tilemaps()');
      addSteps(STEPS_OF.write);
      impulses.allowDash(player, within(options?.metres, DASH_METRES_MAX, 'metres of maps.allowDash()'), call.nowMs);
    },
    shove(player, direction, options) {
      begin('maps.shove', player);
      const metres = within(options?.metres, DASH_METRES_MAX, 'metres of maps.shove()');
      const overMs = within(options.overMs ?? SHOVE_MS, GLIDE_MS_MAX, 'overMs of maps.shove()');
      const seen = placeIn(call.entry, player, 'all');
      // This rule may have moved the player already.
      const from = seen && (movesOf(call)?.placeOf(player, seen) ?? seen);
      const way = ray(from, direction, { metres, stops: 'steps' });
      const map = way && plots.mapAt(way.end);
      // A player in a closing door may not get out of it.
      if (!way?.metres || map?.tiles.isFree(map.tiles.tileAt(way.end), map.closed) !== true) return way;
      addSteps(STEPS_OF.write);
      move(player, way.end);
      impulses.shoved(player, stays.of(player), Math.ceil(overMs), call.nowMs);
      return way;
    },
  };
}

function within(value: unknown, max: number, what: string): number {
  if (typeof value === 'number' && value >= 0 && value <= max) return value;
  throw new InvalidInputError(`${what} is ${String(value)}: pass a number from 0 to ${max}`);
}
