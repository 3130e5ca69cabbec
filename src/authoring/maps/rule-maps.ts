// Implements `maps` and `move` for the rules of a world with maps. Wrong use throws a sentence for the author.
import { InvalidInputError } from '../../base/errors.ts';
import { placeFrom } from '../../base/height.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { NearPlayer } from '../../wire/space/turns.ts';
import { placeAt, type Spot, spot } from '../../wire/spot.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { OBJECT_IDS } from '../../world/terrain/atlas.ts';
import { isLargePlot, plotAt } from '../../world/terrain/plot-grid.ts';
import { holdsMaps, type Plots } from '../../world/maps/plots.ts';
import { seatingOf } from '../../world/maps/channel-choice.ts';
import type { Destination } from '../../world/maps/waiting-moves.ts';
import { isOutdated, isStamped, onOriginal } from '../../world/maps/place-stamps.ts';
import { metresOnTiles } from '../../world/maps/tile-ground.ts';
import { canSeeOn, walkOn } from '../../world/maps/walks.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { Call, Entry } from '../core/entry.ts';
import { mustBeUncovered, needCover } from '../layers/rule-layers.ts';
import { ground } from '../zones/rule-ground.ts';
import { gameMapOf, objectsOf } from './game-map.ts';
import type { LevelMaps } from './levels-api.ts';
import type { Maps } from './maps-api.ts';
import { mustBeOnChannel } from './original-places.ts';
import { castRay } from './rays.ts';
import { type ImpulseMethods, impulseMethods, type MapMethods } from './rule-impulses.ts';
import { isDoorInWay } from './rule-doors.ts';
import { closingTime, waitsForStun } from './rule-stuns.ts';
import { plotsJoinedWith } from '../../world/maps/joined-maps.ts';

/** About thirty years. */
const LASTS_MS_MAX = 1_000_000_000_000;

type ReadMaps = Pick<Maps, 'get' | 'at' | 'of' | 'object' | 'distance' | 'speedOf' | 'boostsOf'> &
  Pick<LevelMaps, 'movementOf'>;

/** Returns the methods that only read. `placeNow` says where a thing is that may be walking. */
export function readMaps(plots: Plots, placeNow: (place: Spot) => Place = standing): ReadMaps {
  const { register, maps } = plots;
  return {
    get(name) {
      const map = register.originalOf(name) ?? register.named(name);
      if (map !== undefined) return gameMapOf(map);
      if (maps.atlas.blueprints.has(name))
        throw new InvalidInputError(`the map "${name}" is instanced: make an instance with maps.open('${name}')`);
      throw new InvalidInputError(`there is no map "${name}": name one of ${listedNames(plots)}`);
    },
    at(place) {
      const known = place && placeToday(plots, place);
      const map = known ? register.at(known) : undefined;
      if (map !== undefined) return gameMapOf(map);
      throw new InvalidInputError(
        `maps.at() got ${JSON.stringify(place)}, which is on no map: pass a place from a map, such as map.spawn`,
      );
    },
    of: (player) => gameMapOf(plots.stayOf(playerOf(plots, player, 'maps.of')).map),
    speedOf: (player) => plots.stayOf(playerOf(plots, player, 'maps.speedOf')).speed,
    movementOf: (player) => plots.stays.onLevels.movementOf(playerOf(plots, player, 'maps.movementOf')),
    boostsOf: (player) =>
      plots.impulses
        .boostsOf(playerOf(plots, player, 'maps.boostsOf'))
        .map(({ name, permille, untilMs }) => ({ name, times: permille / 1_000, endsAt: untilMs })),
    object(id) {
      const map = register.withId(Math.floor(id / OBJECT_IDS));
      return map && objectsOf(map).get(id);
    },
    distance(from, to) {
      if (!from || !to || plotAt(from) < 0 || isOutdated(register, from) || isOutdated(register, to)) return Infinity;
      if (plotAt(from) !== plotAt(to)) {
        if (plots.channels !== undefined) mustBeOnChannel(plots, 'maps.distance()', from, to);
        return Infinity;
      }
      if (isLargePlot(plotAt(from)) && register.at(from) === undefined) return Infinity;
      const [start, end] = [placeNow(from), placeNow(to)];
      const level = plots.hasLevels ? register.at(from)?.level : undefined;
      if (level !== undefined) return level.metresBetween(start, end);
      // A closed instance has no ground any more, and its places keep their distance.
      return metresOnTiles(start, end, maps.atlas);
    },
  };
}

/** Returns the methods for the rules that `call` runs. */
export function mapsApi(plots: Plots, call: Call): Maps {
  const { register, instances } = plots;
  // Doors and edited tiles are rows, which only the zone of their map has.
  const needDoors = (from: Spot | null | undefined, to: Spot | null | undefined): void => {
    if (!from || !to) return;
    if (plots.channels !== undefined) mustBeOnChannel(plots, 'a method of maps', from, to);
    if (plotAt(from) !== plotAt(to)) return;
    if (plots.maps.doorColumns.length > 0) ground.usesTiles("a map's doors", from);
    if (register.layers.all.length > 0) needCover(register.at(from));
  };
  return {
    ...readMaps(plots, (place) => placeAt(place, call.nowMs)),
    ...actionMethods(plots, call, needDoors),
    walk(from, to, speed) {
      if (isOutdated(register, from) || isOutdated(register, to)) return undefined;
      needDoors(from, to);
      return walkOn(plots, from, to, { speed, nowMs: call.nowMs });
    },
    canSee(from, to) {
      if (isOutdated(register, from) || isOutdated(register, to)) return false;
      needDoors(from, to);
      return canSeeOn(plots, from, to, call.nowMs);
    },
    isFree(at) {
      const found = onOpenMap(plots, call, at && spot.parse(at, 'the place of maps.isFree()'));
      if (found?.map.isOriginal === false) needDoors(found.place, found.place);
      return found?.map.ground.isFree(found.place) === true;
    },
    groundAt(at) {
      const found = onOpenMap(plots, call, at && spot.parse(at, 'the place of maps.groundAt()'));
      return found?.map.ground.groundAt(found.place);
    },
    open: (name, options) => openInstance(plots, call, name, options),
    close(instance, { inMs = 0 } = {}) {
      beginChange(plots, call, 'maps.close');
      if (typeof instance?.id !== 'number' || register.withId(instance.id)?.isInstance === false)
        throw new InvalidInputError('maps.close() closes only instances: pass a map whose isInstance is true');
      mustBeSpan(inMs, 'inMs', 0);
      const atMs = closingTime(plots, call, instance.id, call.nowMs + inMs);
      instances.closeAt(instance.id, atMs, call.nowMs);
      plots.copies.tell({ kind: 'closes', id: instance.id, atMs });
    },
  };
}

function actionMethods(
  plots: Plots,
  call: Call,
  needDoors: (from: Spot, to: Spot) => void,
): Pick<Maps, 'ray'> & ImpulseMethods {
  const ray: MapMethods['ray'] = (from, direction, options, isAloft) => {
    if (!from || isOutdated(plots.register, from)) return undefined;
    const start = placeAt(spot.parse(from, 'the start of maps.ray()'), call.nowMs);
    needDoors(start, start);
    const under = plots.mapAt(start)?.ground;
    return under?.holds(start) === true
      ? castRay({ ground: under, nowMs: call.nowMs, isAloft }, start, direction, options)
      : undefined;
  };
  const begin = (method: string, player: number): void => {
    beginChange(plots, call, method);
    playerOf(plots, player, method);
  };
  return {
    ray: (from, direction, options) => ray(from, direction, options, false),
    ...impulseMethods(plots, call, { begin, ray, move: tryMove(plots, call) }),
  };
}

function openInstance(
  plots: Plots,
  call: Call,
  name: string,
  { lastsMs, partOf }: Parameters<Maps['open']>[1] = {},
): ReturnType<Maps['open']> {
  const { register, instances } = plots;
  beginChange(plots, call, 'maps.open');
  const blueprint = plots.maps.atlas.blueprints.get(name);
  if (blueprint?.isInstanced !== true)
    throw new InvalidInputError(`"${name}" is no instanced map: list it under instanced in tilemaps()`);
  if (lastsMs !== undefined) mustBeSpan(lastsMs, 'lastsMs', 1);
  const floor = partOf !== undefined ? Number(partOf?.id) : undefined;
  if (floor !== undefined && register.open(floor)?.isInstance !== true)
    throw new InvalidInputError('partOf is no open instance: pass a map that maps.open() has returned');
  const beside = floor === undefined ? undefined : register.open(floor)?.plot;
  const id = instances.open(blueprint, call.nowMs, { lastsMs, partOf: floor, beside });
  const instance = id === undefined ? undefined : register.withId(id);
  if (instance === undefined) return undefined;
  ground.opens(instance.plot, beside);
  const { player } = call.entry;
  if (player) instances.charge({ id: instance.id, player, order: call.order }, call.nowMs);
  return gameMapOf(instance);
}

/** Returns the `move` of a rule's context. It writes the stay, which the primary follows. */
export function moveOnMaps(plots: Plots, call: Call): (player: number, to: Spot) => void {
  const move = tryMove(plots, call);
  return (player, to) => void move(player, to, false);
}

function tryMove(plots: Plots, call: Call): (player: number, to: Spot, isShove: boolean) => boolean {
  const { stays, waitingMoves } = plots;
  return (player, to, isShove) => {
    beginChange(plots, call, 'move');
    const wanted = destinationOf(plots, call, player, to);
    const { map } = wanted;
    // A shove has checked its end, which may lie in the air.
    const place = isShove ? wanted.place : map.ground.landingAt(wanted.place);
    if (place === undefined)
      throw new InvalidInputError(`move() can't put a player ${map.ground.whyNoLanding(wanted.place, map.name)}`);
    const destination = { ...wanted, place };
    if (isDoorInWay(plots, map, place))
      throw new InvalidInputError(
        `move() can't put a player into a closed door of "${map.name}": check maps.isFree(place) first`,
      );
    const left = stays.of(playerOf(plots, player, 'move')).map;
    if (left === map || plotsJoinedWith(plots, map.plot).includes(left.plot)) mustBeUncovered(map, place);
    if (waitsForStun(plots, call, player, isShove)) {
      waitingMoves.add(player, destination);
      return false;
    }
    waitingMoves.moveNow(player, destination, call.placeBeforeMove(player), call);
    call.noteMove(player, place, true);
    return true;
  };
}

/** A place on a map with channels leads to the same spot of one of them. */
function destinationOf(plots: Plots, call: Call, player: number, to: Spot): Destination {
  const { place, map: named } = onOpenMap(plots, call, spot.parse(to, 'the place of move()')) ?? {};
  if (place === undefined || named === undefined)
    throw new InvalidInputError('the place of move() is on no open map: pass a place such as maps.get(name).spawn');
  const map = plots.channels?.targetOf(named, playerOf(plots, player, 'move'), seatingOf(call.entry)) ?? named;
  return { map, named, place: map === named ? place : map.sameSpot(named, place) };
}

/** Returns where a place is now, unless it lies on no open map. */
function onOpenMap(plots: Plots, call: Call, at: Spot | null | undefined): Omit<Destination, 'named'> | undefined {
  const known = at && placeToday(plots, at);
  if (!known) return undefined;
  const place = placeAt(known, call.nowMs);
  const map = plots.register.open(plots.register.at(place)?.id ?? 0);
  return map && { map, place };
}

/** A saved place of a closed channel means the same spot of any channel. One of a closed instance means none. */
function placeToday({ register }: Plots, place: Spot): Spot | undefined {
  const isClosing = isStamped(place) && register.open(register.at(place)?.id ?? 0) === undefined;
  return isClosing || isOutdated(register, place) ? onOriginal(register, place) : place;
}

/** The primary notes places before earlier entries apply. So an entry behind a portal may have those of the old map. */
export function onMapOfStay(plots: Plots, entry: Entry): Entry {
  const { at, player, look } = entry;
  const zone = zoneHooksOf(entry)?.link;
  const corrected = (whose: number, seen: Place): Place | undefined =>
    zone?.has(whose) === false ? undefined : placeOnOtherMap(plots, whose, seen);
  const own = at === undefined || !player ? undefined : corrected(player, at);
  const placed = own === undefined ? entry : { ...entry, at: own };
  if (look === undefined) return placed;
  const onOwnMap = (each: NearPlayer): NearPlayer => {
    const place = corrected(each.player, each);
    const { up: _, ...flat } = each;
    return place === undefined ? each : { ...flat, ...place };
  };
  const isNearOutdated = hasAnyLeft(plots, look.near);
  if (!isNearOutdated && !look.located?.some((each) => corrected(each.player, each))) return placed;
  const near = look.near.map((each) => (isNearOutdated && each !== look.comer ? onOwnMap(each) : each));
  return { ...placed, look: { ...look, near, located: look.located?.map(onOwnMap) } };
}

/** It runs for each turn of a creature, so it reads only one row for each player. All of them were seen on one map. */
function hasAnyLeft({ register, stays }: Plots, near: readonly NearPlayer[]): boolean {
  const map = near[0] && register.at(near[0])?.id;
  return near.some(({ player }) => {
    const row = stays.rows.get(player);
    return row !== undefined && (row.instance || row.map) !== map;
  });
}

/** Returns the place of a player's stay, unless the primary saw them on the same map. */
function placeOnOtherMap(plots: Plots, player: number, seen: Place): Place | undefined {
  const { map, place } = plots.stayOf(player);
  return plotAt(seen) === map.plot ? undefined : placeFrom(place);
}

function standing(place: Spot): Place {
  if (!place.way || isStamped(place)) return place;
  throw new InvalidInputError('in a query, maps.distance() needs to know where a thing is: pass placeAt(place, now)');
}

function listedNames({ maps }: Plots): string {
  const blueprints = [...maps.atlas.blueprints.values()].filter(({ isInstanced }) => !isInstanced);
  return blueprints.map(({ name }) => name).join(', ');
}

/** Throws unless this log may change maps. In a region with zones, it lets the other logs hear of the change. */
function beginChange({ copies, register }: Plots, { here }: Call, method: string): void {
  register.noteRegion(here);
  copies.link = zoneHooksOf({ here })?.link;
  if (holdsMaps(here)) return;
  throw new InvalidInputError(
    `${method}() ran in the region ${here.name}, but the maps lie in another: name no region in the call or event`,
  );
}

/** Checks the number of a player whose stay the rule needs. In a region with zones, the log then fetches that stay. */
function playerOf({ zoned }: Plots, player: number, method: string): number {
  if (!Number.isSafeInteger(player) || player <= 0)
    throw new InvalidInputError(`${method}() needs a player's number, and got ${String(player)}`);
  zoned?.guard?.touches(player);
  reach.touches(player);
  return player;
}

function mustBeSpan(ms: number, option: string, min: number): void {
  if (Number.isInteger(ms) && ms >= min && ms <= LASTS_MS_MAX) return;
  throw new InvalidInputError(`${option} is ${String(ms)}: pass a whole number of milliseconds, from ${min}`);
}
