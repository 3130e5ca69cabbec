// Lets a creature chase a target over a level, as a studio's timer does, and watches each moment of its legs.
import { LEVEL_UP } from '../../src/base/height.ts';
import { type Barriers, boxShare, NO_BARRIERS } from '../../src/base/levels/boxes.ts';
import { straightCm, wholeAt } from '../../src/base/levels/floor-lines.ts';
import { LevelFrame } from '../../src/base/levels/level-frame.ts';
import { type At, type Box, type LevelMeshes, type Point3, USUAL_BODY } from '../../src/base/levels/level.ts';
import { Solids } from '../../src/base/levels/solids.ts';
import { placeAt, type Spot } from '../../src/wire/spot.ts';
import { walkOnLevel } from '../../src/world/maps/level-walks.ts';
import type { OpenLevel } from '../../src/world/terrain/open-level.ts';

/** At a step's edge or over a crack, the nearest ground lies to the side. */
const AROUND = [0, 3, -3, 8, -8, 15, -15].flatMap((x, _, all) => all.map((z) => [x, z] as const));

export interface ChaseOptions {
  readonly speed?: number;
  readonly turnMs?: number;
  readonly turnsMax?: number;
}

export interface Chase {
  /** `stands` means that the creature is as near as it gets. */
  readonly outcome: 'stands' | 'no-path' | 'still-walks';
  readonly end: Point3;
  readonly turns: number;
  readonly metres: number;
  /** The share of the time in which the creature moved, without its last turn. */
  readonly busy: number;
  /** The largest distance from the ground, above or below it. */
  readonly offGroundCm: number;
  /** The largest distance between the end of a turn and the start of the next leg. */
  readonly jumpCm: number;
  /** How many legs passed a solid or entered a closed door. */
  readonly trespasses: number;
  readonly trail: readonly Point3[];
}

export function barriersOf(boxes: readonly Box[]): Barriers {
  return { near: () => boxes };
}

export function openLevel({ solids, floor }: LevelMeshes, closed: readonly Box[] = []): OpenLevel {
  const doors = barriersOf(closed);
  const frame = new LevelFrame({ lat: -184_320, lon: 184_320 });
  return { frame, solids: new Solids(solids), floor, body: USUAL_BODY, closed: doors, doors, water: NO_BARRIERS };
}

export function chase(level: OpenLevel, from: Point3, to: Point3, options: ChaseOptions = {}): Chase {
  const { speed = 4, turnMs = 400, turnsMax = 500 } = options;
  const { frame } = level;
  const seen = { turns: 0, metres: 0, offGroundCm: 0, jumpCm: 0, trespasses: 0, trail: [from] };
  let [place, movedMs, lastMs] = [frame.placeOf(from), 0, 0];
  const ended = (outcome: Chase['outcome']): Chase => {
    const busy = seen.turns > 1 ? (movedMs - lastMs) / ((seen.turns - 1) * turnMs) : 1;
    return { ...seen, outcome, busy, end: frame.pointOf(place) };
  };
  for (; seen.turns < turnsMax; seen.turns++) {
    const nowMs = seen.turns * turnMs;
    const leg = walkOnLevel(level, place, frame.placeOf(to), { speed, nowMs });
    if (leg === undefined) return ended('no-path');
    const [start, next] = [frame.atOf(leg), placeAt(leg, nowMs + turnMs)];
    seen.jumpCm = Math.max(seen.jumpCm, straightCm(frame.atOf(place), start));
    place = { ...next, up: next.up ?? LEVEL_UP };
    if (!leg.way) return ended('stands');
    lastMs = Math.min(turnMs, leg.way.until - nowMs);
    movedMs += lastMs;
    seen.metres += straightCm(start, frame.atOf(place)) / 100;
    seen.offGroundCm = Math.max(seen.offGroundCm, offGroundCm(level, leg, 50 / speed));
    if (trespasses(level, start, frame.atOf(placeAt(leg, Infinity)))) seen.trespasses++;
    seen.trail.push(frame.pointOf(place));
  }
  return ended('still-walks');
}

/** It watches the whole leg, because a rule may not ask again. */
function offGroundCm({ frame, solids }: OpenLevel, leg: Spot, everyMs: number): number {
  const { since = 0, until = 0 } = leg.way ?? {};
  let worst = 0;
  for (let ms = since; ms < until + everyMs; ms += everyMs) {
    const { x, y, z } = frame.atOf(placeAt(leg, Math.floor(ms)));
    let gap = Infinity;
    for (const [east, south] of AROUND) {
      if (gap <= worst) break;
      const ground = solids.below({ x: x + east, y: y + 90, z: z + south }, 500) ?? Infinity;
      gap = Math.min(gap, Math.hypot(east, ground - y, south));
    }
    worst = Math.max(worst, gap);
  }
  return worst;
}

function trespasses({ solids, closed }: OpenLevel, from: At, to: At): boolean {
  return [70, 130].some((upCm) => {
    const [one, other] = [wholeAt(from, upCm), wholeAt(to, upCm)];
    const shares = closed.near(one, other, 0).map((door) => boxShare(door, one, other));
    return !solids.isClear(one, other) || shares.some((share) => share > 0 && share <= 1);
  });
}
