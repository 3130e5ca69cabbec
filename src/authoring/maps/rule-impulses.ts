// Implements `maps.setSpeed`, `setMovement`, `boost`, `allowDash` and `shove`. Wrong use throws a sentence for the author.
//
// `rule-maps.ts` adds them to `maps`. A shove is a `move` that the client shows as a glide, so no client can ignore it.
import { InvalidInputError } from '../../base/errors.ts';
import { MOVEMENTS } from '../../base/levels/level.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { BOOST_NAME_MAX, BOOSTS_MAX } from '../../wire/space/boosts.ts';
import { DASH_METRES_MAX, GLIDE_MS_MAX } from '../../wire/space/map-calls.ts';
import type { Spot } from '../../wire/spot.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import { isRevised } from '../../world/core/revision.ts';
import { NEUTRAL_PERMILLE } from '../../world/maps/boost-stack.ts';
import type { Plots } from '../../world/maps/plots.ts';
import { PLAYER_SPEED_MAX } from '../../world/terrain/atlas.ts';
import type { Call } from '../core/entry.ts';
import { placeIn } from '../core/sight.ts';
import type { LevelMaps } from './levels-api.ts';
import type { Maps } from './maps-api.ts';
import { noteStun } from './rule-stuns.ts';

const BOOST_MS_MAX = 3_600_000;
const BOOST_TIMES_MAX = 100;
const SHOVE_MS = 200;

/** The parts of `maps` on which impulses build. */
export interface MapMethods {
  /** A body that is aloft keeps its height. */
  ray(...given: [...Parameters<Maps['ray']>, isAloft: boolean]): ReturnType<Maps['ray']>;
  /** Returns `false` if the move waits for the end of a stun. */
  move(player: number, to: Spot, isShove: boolean): boolean;
  /** Throws unless this rule may change the player's stay. */
  begin(method: string, player: number): void;
}

export type ImpulseMethods = Pick<Maps, 'setSpeed' | 'boost' | 'allowDash' | 'shove'> & Pick<LevelMaps, 'setMovement'>;

export function impulseMethods(plots: Plots, call: Call, methods: MapMethods): ImpulseMethods {
  const { begin } = methods;
  const { impulses, stays, departures, waitingMoves } = plots;
  const stacks = (): boolean => isRevised(call.here, 'stacked-boosts');
  const passOn = (player: number): void => {
    if (!departures.passOn(player, call.entry)) call.isOutboxFull = true;
  };
  return {
    setSpeed(player, metresPerSecond) {
      begin('maps.setSpeed', player);
      if (typeof metresPerSecond !== 'number' || !(metresPerSecond >= 0 && metresPerSecond <= PLAYER_SPEED_MAX))
        throw new InvalidInputError(`${metresPerSecond} is no speed: pass 0 to ${PLAYER_SPEED_MAX} metres per second`);
      stays.setSpeed(player, metresPerSecond);
      if (metresPerSecond === 0 && stacks()) impulses.endDash(player);
      passOn(player);
    },
    setMovement(player, movement) {
      begin('maps.setMovement', player);
      if (!MOVEMENTS.includes(movement))
        throw new InvalidInputError(`${String(movement)} is no movement: pass one of ${MOVEMENTS.join(', ')}`);
      addSteps(STEPS_OF.write);
      if (!departures.setMovement(player, movement, call.entry)) call.isOutboxFull = true;
    },
    boost(player, options) {
      begin('maps.boost', player);
      const times = within(options?.times, BOOST_TIMES_MAX, 'times of maps.boost()');
      const forMs = within(options?.forMs, BOOST_MS_MAX, 'forMs of maps.boost()');
      const [permille, untilMs] = [Math.round(times * 1_000), call.nowMs + Math.ceil(forMs)];
      addSteps(STEPS_OF.write);
      if (!stacks()) return impulses.setBoosts(player, [{ name: '', permille, untilMs }]);
      const boost = { name: nameOf(options.name), permille: forMs === 0 ? NEUTRAL_PERMILLE : permille, untilMs };
      if (boost.permille === 0 && !impulses.isStunned(player)) noteStun(call, player);
      if (!impulses.boost(player, boost))
        throw new InvalidInputError(`player ${player} has ${BOOSTS_MAX} boosts already: give them fewer names`);
      const movedTo = waitingMoves.release(player, call);
      if (movedTo !== undefined) call.noteMove(player, movedTo, true);
      passOn(player);
    },
    allowDash(player, options) {
      begin('maps.allowDash', player);
      if (!plots.hasDashes)
        throw new InvalidInputError('maps.allowDash() needs a strict check of speed: write dashes: true in tilemaps()');
      addSteps(STEPS_OF.write);
      const metres = within(options?.metres, DASH_METRES_MAX, 'metres of maps.allowDash()');
      if (plots.stayOf(player).speed > 0 || !stacks()) impulses.allowDash(player, metres, call.nowMs);
    },
    shove: shoveMethod(plots, call, methods),
  };
}

function shoveMethod(plots: Plots, call: Call, { begin, ray, move }: MapMethods): Maps['shove'] {
  const { impulses, stays } = plots;
  return (player, direction, options) => {
    begin('maps.shove', player);
    const metres = within(options?.metres, DASH_METRES_MAX, 'metres of maps.shove()');
    const overMs = within(options.overMs ?? SHOVE_MS, GLIDE_MS_MAX, 'overMs of maps.shove()');
    const seen = placeIn(call.entry, player, 'all');
    // This rule may have moved the player already.
    const from = seen && (movesOf(call)?.placeOf(player, seen) ?? seen);
    const way = ray(from, direction, { metres, stops: 'steps' }, isAloft(plots, player, from));
    const map = way && plots.mapAt(way.end);
    // A player in a closing door may not get out of it.
    if (!way?.metres || map?.ground.hasRoom(way.end) !== true) return way;
    addSteps(STEPS_OF.write);
    if (move(player, way.end, true)) impulses.shoved(player, stays.of(player), Math.ceil(overMs), call.nowMs);
    return way;
  };
}

function isAloft(plots: Plots, player: number, place: Spot | undefined): boolean {
  const movement = plots.hasLevels ? plots.stays.onLevels.movementOf(player) : 'walk';
  return movement === 'fly' || (movement === 'swim' && !!place && plots.mapAt(place)?.level?.isInWater(place) === true);
}

function nameOf(name: unknown = ''): string {
  if (typeof name === 'string' && name.length <= BOOST_NAME_MAX) return name;
  throw new InvalidInputError(`name of maps.boost() is ${String(name)}: pass up to ${BOOST_NAME_MAX} characters`);
}

function within(value: unknown, max: number, what: string): number {
  if (typeof value === 'number' && value >= 0 && value <= max) return value;
  throw new InvalidInputError(`${what} is ${String(value)}: pass a number from 0 to ${max}`);
}
