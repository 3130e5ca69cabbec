// Fits a straight leg to the ground under it.
//
// A creature moves in straight lines, and the floor only roughly follows the solids. So this file probes the solids
// along a leg, and ends the leg where a straight line would leave them. Its results must never change.
// Source: the swinging door (Bristol, 1990): each probe narrows the range of slopes that still fit.
import { hipCm } from './floor-footing.ts';
import { between, flatCm, wholeAt } from './floor-lines.ts';
import type { FlooredLevel } from './floor.ts';
import type { At } from './level.ts';

/** A leg strays at most this far from the probed ground. Rounding adds a few centimetres. */
const STRAY_CM_MAX = 25;
const HOVER_CM_MAX = 29;
/** A leg keeps this close, unless that makes it too short. Otherwise a creature would hover long before a ramp. */
const CLOSE_CM = 10;
const PROBE_CM = 20;
/** Where two probes differ by more, further probes find the edge between them. */
const EDGE_CM = 8;
const EDGE_WIDTH_CM = 3;
/** The floor leads over cracks, such as those between planks. These probes find their rims. */
const RIMS = [
  [8, 8],
  [-8, -8],
  [8, -8],
  [-8, 8],
] as const;

interface Probe {
  /** The distance from the leg's start, as seen from above. */
  readonly cm: number;
  readonly y: number;
}

/** Returns the height of the ground at a creature's feet, within a step or so. */
function groundAtFeet({ solids, body }: FlooredLevel, feet: At): number | undefined {
  const hip = hipCm(body);
  const from = wholeAt(feet, hip);
  const y = solids.below(from, 2 * hip);
  if (y !== undefined && feet.y - y <= body.step * 100 + CLOSE_CM) return y;
  const rims = RIMS.map(([x, z]) => solids.below({ x: from.x + x, y: from.y, z: from.z + z }, 2 * hip) ?? -Infinity);
  const highest = Math.max(y ?? -Infinity, ...rims);
  return highest === -Infinity ? undefined : highest;
}

/** Returns the point itself if ground lies under or right beside it, and otherwise the ground at its feet. */
export function onGround(level: FlooredLevel, feet: At): At | undefined {
  const y = groundAtFeet(level, feet);
  if (y !== undefined && Math.abs(y - feet.y) <= STRAY_CM_MAX) return feet;
  const from = wholeAt(feet, HOVER_CM_MAX);
  const isCarried = [[0, 0], ...RIMS].some(
    ([x = 0, z = 0]) => level.solids.below({ x: from.x + x, y: from.y, z: from.z + z }, 2 * HOVER_CM_MAX) !== undefined,
  );
  if (isCarried) return feet;
  return y === undefined ? undefined : { ...feet, y };
}

/**
 * Returns the end of the longest straight leg towards `aim` that follows the ground, or `undefined` if the ground ends
 * at once. A leg of `wantedCm` keeps the creature moving until it's asked again.
 */
export function legOverGround(level: FlooredLevel, start: At, aim: At, wantedCm: number): At | undefined {
  const lengthCm = flatCm(start, aim);
  const ground = groundAtFeet(level, start) ?? start.y;
  const close = new Slopes(start.y, Math.max(CLOSE_CM, Math.abs(ground - start.y)));
  const loose = new Slopes(start.y, STRAY_CM_MAX);
  const probeAt = (cm: number, { y }: Probe): Probe | undefined => {
    const { x, z } = between(start, aim, cm / lengthCm);
    const found = groundAtFeet(level, { x, y, z });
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
