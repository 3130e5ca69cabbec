// Lets a player of a studio's features look around their map, and walk to where their next action takes place.
//
// `own-player.ts` uses it. The shipped client finds the path, and the region checks each step.
import type { Client } from '../client/index.ts';
import { pause } from '../crowd/insist.ts';
import type { Atlas } from '../world/terrain/atlas.ts';
import type { MapPoint } from '../world/terrain/ground.ts';
import { floorWalker } from '../world/test-players/floor-walker.ts';
import { nearestFirst, standingPoint } from '../world/test-players/test-sight.ts';
import type { Known } from '../world/test-players/deed.ts';

const STEP_MS = 100;
/** After so long the player makes their call from wherever they are, so that a far goal doesn't silence them. */
const WALK_MS_MAX = 5_000;

/** Writes the things that the player sees into `known`. A player who is on no map sees none. */
export function lookAround({ player, map, point }: Client, known: Known): void {
  if (map === undefined || point === undefined) known.things?.delete(player);
  else known.things?.set(player, nearestFirst(map.things.values(), point));
}

/** Resolves when the player has arrived, finds no way, or is on another map. */
export async function walkNear(client: Client, goal: MapPoint, atlas: Atlas | undefined): Promise<void> {
  const { map, point } = client;
  const to = map && point && standingPoint(goal, point, (each) => 'z' in point || map.isFree(each));
  if (to === undefined) return;
  const walkTo = floorWalker(client, { '~atlas': atlas });
  const giveUp = AbortSignal.timeout(WALK_MS_MAX);
  while (client.map === map && walkTo(to, STEP_MS) === 'walking') {
    if (!(await pause(STEP_MS, giveUp))) return;
  }
}
