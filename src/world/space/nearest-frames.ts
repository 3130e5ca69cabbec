// Turns things into frames for the players of one cell, with the nearest things first.
//
// `scenes.ts` calls it. Players share frames, so a crowd costs a gateway little more than a few players.
import { distanceMm } from '../../base/earth.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt } from '../../wire/spot.ts';
import { encodeThings, type NumberedThing, type ThingsShown } from '../../wire/space/things.ts';

/** More rows than this take a link long enough that players notice. */
const MANY_THINGS = 400;
/** About this many rows arrive in one frame, so their order doesn't matter. */
const FEW_THINGS = 64;
/** Players within this share of their sight of each other get many things in the same order. */
const TOGETHER = 1 / 4;

/** Frames that several players are to be sent, in this order. */
export interface SceneFrames {
  readonly frames: readonly Uint8Array[];
  readonly players: readonly PlayerId[];
}

export interface Viewers {
  readonly players: readonly PlayerId[];
  readonly places: ReadonlyMap<PlayerId, Place>;
  readonly sightMetres: number;
}

/** Returns frames that show each viewer all these things. */
export function nearestFrames(shown: ThingsShown, viewers: Viewers, nowMs: number): readonly SceneFrames[] {
  const rows = shown.put.reduce((count, { isMoved }) => count + Number(isMoved !== true), 0);
  if (rows <= FEW_THINGS) return [{ frames: encodeThings(shown, nowMs), players: viewers.players }];
  const metres = rows > MANY_THINGS ? viewers.sightMetres * TOGETHER : Infinity;
  return groupsWithin(metres, viewers).map(({ place, players }) => ({
    frames: encodeThings({ ...shown, put: nearestFirst(shown.put, place, nowMs) }, nowMs),
    players,
  }));
}

/** Sorts things by their distance from a place at `nowMs`. */
export function nearestFirst(things: readonly NumberedThing[], from: Place, nowMs: number): readonly NumberedThing[] {
  return things
    .map((each) => ({ each, mm: distanceMm(from, placeAt(each.thing.place, nowMs)) }))
    .sort((a, b) => a.mm - b.mm)
    .map(({ each }) => each);
}

interface Group {
  readonly place: Place;
  readonly players: PlayerId[];
}

function groupsWithin(metres: number, { players, places }: Viewers): readonly Group[] {
  const groups: Group[] = [];
  for (const player of players) {
    const place = places.get(player);
    if (place === undefined) continue;
    const near = groups.find((group) => distanceMm(group.place, place) <= metres * 1_000);
    if (near === undefined) groups.push({ place, players: [player] });
    else near.players.push(player);
  }
  return groups;
}
