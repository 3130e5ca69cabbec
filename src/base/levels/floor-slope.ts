// Fits a straight leg to the ground under it.
//
// A creature moves in straight lines, and the floor only roughly follows the solids. So this file probes the solids
// along a leg, and ends the leg where a straight line would leave them. Its results must never change.
// Source: the swinging door (Bristol, 1990): each probe narrows the range of slopes that still fit.
import { hipCm } from './floor-footing.ts';
import { between, flatCm, shareAlong, wholeAt } from './floor-lines.ts';
import { creatureOf, type FlooredLevel } from './floor.ts';
import type { At } from './level.ts';

/** A leg strays at most this far from the probed ground. Rounding adds a few centimetres. */
const STRAY_CM_MAX = 25;
const HOVER_CM_MAX = 28;
/** A leg keeps this close, unless that makes it too short. Otherwise a creature would hover long before a ramp. */
const CLOSE_CM = 10;
const PROBE_CM = 20;
/** Where two probes differ by more, further probes find the edge between them. */
const EDGE_CM = 8;
const EDGE_WIDTH_CM = 3;
/** The floor leads over cracks, such as those between planks or treads. After a larger drop, probes look for rims. */
const CRACK_CM = 22;
/** Each of these leads to one rim, and its opposite to the other. */
const ACROSS = [
  [6, 6],
  [6, -6],
  [18, 0],
  [0, 18],
] as const;

export interface Line {
  readonly start: At;
  readonly aim: At;
  /** Points of the floor along it, in order. Without them, a probe through a crack could lead under a ramp. */
  readonly crossings: readonly At[];
}

interface Probe {
  /** The distance from the leg's start, as seen from above. */
  readonly cm: number;
  readonly y: number;
}

/** Returns the point itself if ground lies under or right beside it, and otherwise the ground at its feet. */
export function onGround(level: FlooredLevel, feet: At): At | undefined {
  const y = groundAtFeet(level, feet, feet.y);
  if (y !== undefined && Math.abs(y - feet.y) <= HOVER_CM_MAX) return feet;
  const rims = rimsAround(level, wholeAt(feet, HOVER_CM_MAX), 2 * HOVER_CM_MAX);
  if (rims.slice(0, 2).some((pair) => Math.max(...pair) > -Infinity)) return feet;
  return y === undefined ? undefined : { ...feet, y };
}

/**
 * Returns the end of the longest straight leg towards `aim` that follows the ground, or `undefined` if the ground ends
 * at once. A leg of `wantedCm` keeps the creature moving until it's asked again.
 */
export function legOverGround(level: FlooredLevel, { start, aim, crossings }: Line, wantedCm: number): At | undefined {
  const lengthCm = flatCm(start, aim);
  const floor = crossings.map((at) => ({ cm: shareAlong(start, aim, at) * lengthCm, y: at.y }));
  const ground = groundAtFeet(level, start, heightAmong(floor, 0)) ?? start.y;
  const close = new Slopes(start.y, Math.max(CLOSE_CM, Math.abs(ground - start.y)));
  const loose = new Slopes(start.y, STRAY_CM_MAX);
  const probeAt = (cm: number, { y }: Probe): Probe | undefined => {
    const { x, z } = between(start, aim, cm / lengthCm);
    const found = groundAtFeet(level, { x, y, z }, heightAmong(floor, cm));
    return found === undefined ? undefined : { cm, y: found };
  };
  let first: Probe | undefined;
  for (let last: Probe | undefined = { cm: 0, y: ground }; last.cm < lengthCm;) {
    const next = probeAt(Math.min(lengthCm, last.cm + PROBE_CM), last);
    if (next === undefined) break;
    first ??= next;
    for (const probe of probesUpTo(last, next, probeAt)) for (const slopes of [close, loose]) slopes.narrow(probe);
    for (const slopes of [close, loose]) slopes.offerEnd(next);
    if (!loose.isOpen || (!close.isOpen && (close.end?.cm ?? 0) >= wantedCm)) break;
    last = next;
  }
  // No line fits a very high step. The creature then takes it in one short leg.
  const end =
    close.end !== undefined && close.end.cm >= Math.min(wantedCm, lengthCm) ? close.end : (loose.end ?? first);
  return end && { ...between(start, aim, end.cm / lengthCm), y: end.y };
}

/** Interpolates between the nearest two. */
function heightAmong(probes: readonly Probe[], cm: number): number {
  const index = probes.findIndex((probe) => probe.cm > cm);
  const [before, after] = index < 0 ? [probes.at(-1)] : [probes[index - 1], probes[index]];
  if (before === undefined || after === undefined) return (before ?? after)?.y ?? -Infinity;
  return before.y + ((after.y - before.y) * (cm - before.cm)) / (after.cm - before.cm);
}

/** Returns the height of the ground within a step or so of the feet, or of the floor if that lies higher. */
function groundAtFeet(level: FlooredLevel, feet: At, floorY: number): number | undefined {
  const hip = hipCm(level);
  const topY = Math.max(feet.y, floorY);
  const from = wholeAt({ x: feet.x, y: topY, z: feet.z }, hip);
  const depthCm = from.y - Math.floor(feet.y) + hip;
  const y = level.solids.below(from, depthCm) ?? -Infinity;
  if (topY - y <= CRACK_CM) return y;
  const rims = rimsAround(level, from, depthCm);
  const bridged = Math.max(...rims.map((pair) => Math.min(...pair)));
  if (bridged - y > CLOSE_CM) return bridged;
  // The floor leads down no cliff, so the creature is at its edge.
  const highest = feet.y - y <= creatureOf(level).stepCm + CRACK_CM ? y : Math.max(y, ...rims.slice(0, 2).flat());
  return highest === -Infinity ? undefined : highest;
}

/** Returns the ground's heights on opposite sides of a point, the nearest pairs first. */
function rimsAround({ solids }: FlooredLevel, { x, y, z }: At, depthCm: number): number[][] {
  return ACROSS.map(([east, south]) =>
    [1, -1].map((sign) => solids.below({ x: x + sign * east, y, z: z + sign * south }, depthCm) ?? -Infinity),
  );
}

/** Returns `to`, after any probes that close in on an edge before it. */
function probesUpTo(from: Probe, to: Probe, probeAt: (cm: number, near: Probe) => Probe | undefined): Probe[] {
  if (Math.abs(to.y - from.y) <= EDGE_CM) return [to];
  // The edge may lie anywhere in between, so both heights count on both sides.
  if (to.cm - from.cm <= EDGE_WIDTH_CM) return [{ cm: from.cm, y: to.y }, { cm: to.cm, y: from.y }, to];
  const middle = probeAt((from.cm + to.cm) / 2, from);
  if (middle === undefined || Math.abs(2 * middle.y - from.y - to.y) <= EDGE_CM / 2) return [to];
  return [...probesUpTo(from, middle, probeAt), ...probesUpTo(middle, to, probeAt)];
}

/** The slopes at which a line from the start stays near all probes so far. */
class Slopes {
  /** The farthest end of such a line that lies close to the ground. */
  end: Probe | undefined;
  readonly #startY: number;
  readonly #strayCm: number;
  #least = -Infinity;
  #most = Infinity;

  constructor(startY: number, strayCm: number) {
    this.#startY = startY;
    this.#strayCm = Math.min(strayCm, STRAY_CM_MAX);
  }

  get isOpen(): boolean {
    return this.#least <= this.#most;
  }

  narrow({ cm, y }: Probe): void {
    if (cm === 0) return;
    this.#least = Math.max(this.#least, (y - this.#strayCm - this.#startY) / cm);
    this.#most = Math.min(this.#most, (y + this.#strayCm - this.#startY) / cm);
  }

  offerEnd({ cm, y }: Probe): void {
    if (!this.isOpen) return;
    const nearest = Math.max(this.#startY + this.#least * cm, Math.min(this.#startY + this.#most * cm, y));
    if (Math.abs(nearest - y) <= this.#strayCm / 2) this.end = { cm, y: nearest };
  }
}
