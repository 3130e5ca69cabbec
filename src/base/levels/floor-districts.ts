// Groups a floor's triangles into districts, and finds routes through them.
//
// A search among triangles reaches only so far. For a far target, a route of districts says where to head, also around
// a lake or out of a valley. It knows no doors. Replays depend on its results, so they must never change.
// Source: hierarchical path-finding (Botea, Müller and Schaeffer, 2004).
import { straightCm } from './floor-lines.ts';
import type { FloorLinks } from './floor-links.ts';
import { FloorQueue } from './floor-queue.ts';
import { cornerOf } from './floor-squares.ts';
import type { At, Mesh } from './level.ts';

const DISTRICT_TRIANGLES_MAX = 48;
/** It's enough for a floor of about a million triangles. */
const ROUTE_VISITS_MAX = 32_768;
/** A route from middle to middle is about this much longer than a straight line. A lower estimate floods the level. */
const ZIGZAG = 1.125;

/** Some triangles, between which a creature can walk without leaving them. */
export interface District {
  /** The average of their corners. */
  readonly middle: At;
  readonly size: number;
  readonly beside: District[];
  island: number;
}

/** Returns each triangle's district. */
export function districtsOf(mesh: Mesh, { starts, links }: FloorLinks): readonly District[] {
  const count = mesh.corners.length / 3;
  const districts = Array.from<District>({ length: count });
  const isTaken = new Uint8Array(count);
  for (let first = 0; first < count; first++) {
    if (isTaken[first] === 1) continue;
    const members = [first];
    const beside = new Set<District>();
    isTaken[first] = 1;
    for (const triangle of members) {
      for (let link = starts[triangle] ?? 0; link < (starts[triangle + 1] ?? 0); link += 3) {
        const next = links[link] ?? 0;
        const earlier = districts[next];
        if (earlier !== undefined) beside.add(earlier);
        if (isTaken[next] === 1 || members.length === DISTRICT_TRIANGLES_MAX) continue;
        isTaken[next] = 1;
        members.push(next);
      }
    }
    const district = { middle: middleOf(mesh, members), size: members.length, beside: [...beside], island: -1 };
    for (const earlier of beside) earlier.beside.push(district);
    for (const triangle of members) districts[triangle] = district;
  }
  numberIslands(districts);
  return districts;
}

/** Returns the districts after `start`, up to `goal`. There are none if the search gives up. */
export function routeBetween(start: District, goal: District, work: { visits: number }): District[] {
  const reached = new Map<District, { readonly cm: number; readonly before?: District }>([[start, { cm: 0 }]]);
  const visited = new Set<District>();
  const queue = new FloorQueue<District>();
  for (let at: District | undefined = start; at !== goal; at = queue.take()) {
    if (at === undefined || visited.size === ROUTE_VISITS_MAX) return [];
    if (visited.has(at)) continue;
    visited.add(at);
    work.visits++;
    for (const next of at.beside) {
      const cm = (reached.get(at)?.cm ?? 0) + straightCm(at.middle, next.middle);
      if (visited.has(next) || cm >= (reached.get(next)?.cm ?? Infinity)) continue;
      reached.set(next, { cm, before: at });
      queue.add(next, cm + ZIGZAG * straightCm(next.middle, goal.middle));
    }
  }
  const route: District[] = [];
  for (let at = goal; at !== start; at = reached.get(at)?.before ?? start) route.push(at);
  return route.toReversed();
}

function middleOf(mesh: Mesh, triangles: readonly number[]): At {
  const sum = { x: 0, y: 0, z: 0 };
  for (const triangle of triangles) {
    for (let corner = 3 * triangle; corner < 3 * triangle + 3; corner++) {
      const { x, y, z } = cornerOf(mesh, corner);
      sum.x += x;
      sum.y += y;
      sum.z += z;
    }
  }
  const count = 3 * triangles.length;
  return { x: sum.x / count, y: sum.y / count, z: sum.z / count };
}

function numberIslands(districts: readonly District[]): void {
  let islands = 0;
  for (const first of districts) {
    if (first.island >= 0) continue;
    const found = new Set([first]);
    for (const district of found) {
      district.island = islands;
      for (const next of district.beside) found.add(next);
    }
    islands++;
  }
}
