// Carries the own player along a straight line for a moment: in a dash, or after a shove.
//
// `map-stay.ts` has one while it lasts. It's pure: time comes in.
import { hasHeight } from '../base/height.ts';
import type { Place } from '../wire/calls/calls.ts';

export interface Glide {
  readonly from: Place;
  readonly to: Place;
  readonly sinceMs: number;
  readonly overMs: number;
  /** A dash makes steps. After a shove the world has the player at `to` already, and only the screen follows. */
  readonly isDash: boolean;
}

export function isOver({ sinceMs, overMs }: Glide, nowMs: number): boolean {
  return nowMs >= sinceMs + overMs;
}

export function glidedTo(glide: Glide, nowMs: number): Place {
  const { from, to, sinceMs, overMs } = glide;
  const share = isOver(glide, nowMs) ? 1 : (nowMs - sinceMs) / overMs;
  const place = {
    lat: from.lat + Math.trunc((to.lat - from.lat) * share),
    lon: from.lon + Math.trunc((to.lon - from.lon) * share),
  };
  return hasHeight(from) && hasHeight(to) ? { ...place, up: from.up + Math.trunc((to.up - from.up) * share) } : place;
}
