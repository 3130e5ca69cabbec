// Spawns finds and beasts near players, and a forge where they gather.
//
// It's the region task of `wilds`. Each round checks around a few players, and returns a command that adds what's
// missing. So the world is alive around its players, and empty areas cost nothing.
import { distanceMm, LAT_MAX, normalPlace, UNITS_PER_METRE } from '../base/earth.ts';
import type { Random } from '../base/random.ts';
import type { Place } from '../wire/calls/calls.ts';
import type { TaskCommand, TaskRegion } from '../world/hooks/region-task.ts';

export const findKinds = ['herb', 'wood', 'stone', 'hide', 'fang', 'claw'] as const;
export const beastKinds = ['deer', 'wolf', 'bear', 'guard'] as const;

/** Each round checks the surroundings of this many players. */
const PLAYERS = 8;
/** After a while, a player has this many finds and beasts in sight. */
const FINDS = 8;
const BEASTS = 4;
/** A crowd of this many players gets a guard, which keeps wolves and bears away. */
const GUARDED_PLAYERS = 6;
const TOWN_METRES = 40;
const [NEAR_METRES, FAR_METRES] = [12, 70];

type FindKind = (typeof findKinds)[number];
export type BeastKind = (typeof beastKinds)[number];
interface Grown<Kind> {
  readonly kind: Kind;
  readonly place: Place;
}

export function growNature(region: TaskRegion): TaskCommand | undefined {
  // A studio that places its own things decides for itself what lives there.
  if (region.hasOwnThings()) return undefined;
  const { random } = region;
  const people = region.people();
  const finds: Grown<FindKind>[] = [];
  const beasts: Grown<BeastKind>[] = [];
  for (let looks = Math.min(PLAYERS, people.length); looks > 0; looks--) {
    const player = people[random.integer(0, people.length - 1)];
    if (player === undefined) return undefined;
    const near = region.thingsNear(player).map(({ of, row }) => ({ of, isGuard: row.includes('"guard"') }));
    const place = placeNear(region, player);
    if (place === undefined) continue;
    // Add half of what's missing. The first player soon sees something, and nothing respawns all at once.
    const lie = near.filter(({ of }) => of === 'wilds.finds').length + finds.filter(isNear(player)).length;
    for (const at of placesNear(region, player, (FINDS - lie) / 2)) finds.push({ kind: drawFind(random), place: at });
    const live =
      near.filter(({ of, isGuard }) => of === 'wilds.beasts' && !isGuard).length + beasts.filter(isNear(player)).length;
    for (const at of placesNear(region, player, (BEASTS - live) / 2))
      beasts.push({ kind: drawBeast(random), place: at });
    const isTown = people.filter((other) => distanceMm(other, player) < TOWN_METRES * 1_000).length >= GUARDED_PLAYERS;
    if (isTown && !near.some(({ of }) => of === 'forges.forges') && region.hasStock('forges'))
      return { feature: 'forges', call: 'build', args: { place } };
    if (isTown && !near.some(({ isGuard }) => isGuard) && !beasts.some(({ kind }) => kind === 'guard'))
      beasts.push({ kind: 'guard', place: player });
  }
  return finds.length + beasts.length === 0 ? undefined : { feature: 'wilds', call: 'grow', args: { finds, beasts } };
}

function placesNear(region: TaskRegion, player: Place, count: number): readonly Place[] {
  return Array.from({ length: Math.max(0, Math.ceil(count)) }, () => placeNear(region, player) ?? []).flat();
}

function placeNear({ random, isLand, serves }: TaskRegion, player: Place): Place | undefined {
  const reach = Math.round(FAR_METRES * UNITS_PER_METRE);
  const [north, east] = [random.integer(-reach, reach), random.integer(-reach, reach)];
  const place = normalPlace({ lat: Math.max(-LAT_MAX, Math.min(LAT_MAX, player.lat + north)), lon: player.lon + east });
  return distanceMm(player, place) >= NEAR_METRES * 1_000 && isLand(place) && serves(place) ? place : undefined;
}

function drawFind(random: Random): FindKind {
  return random.chance(1, 2) ? 'herb' : random.chance(3, 5) ? 'wood' : 'stone';
}

function drawBeast(random: Random): BeastKind {
  return random.chance(3, 5) ? 'deer' : random.chance(9, 10) ? 'wolf' : 'bear';
}

/** Matches things spawned near the player in the same round, because players often stand close together. */
function isNear(player: Place): (grown: Grown<string>) => boolean {
  return ({ place }) => distanceMm(place, player) < 2 * FAR_METRES * 1_000;
}
