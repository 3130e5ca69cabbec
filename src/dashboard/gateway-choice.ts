// Chooses the gateways for the page's own player. Pure.
import type { NodePlace } from '../wire/page/watch.ts';
import type { NodeView } from '../wire/status/world-view.ts';
import { normal } from './globe/camera.ts';

const UNITS = 1e7;

/**
 * Returns the gateways' addresses, the nearest first. `places` has the nodes that the world had when the page was
 * loaded. The page's security policy names only those, so the browser would refuse a later one.
 */
export function nearestGateways(
  { lon }: { readonly lon: number },
  nodes: readonly NodeView[],
  places: readonly NodePlace[],
): readonly string[] {
  const away = new Map(places.map((place) => [place.name, Math.abs(normal((place.lon - lon) / UNITS))]));
  return nodes
    .filter(({ name, isDraining }) => away.has(name) && isDraining !== true)
    .toSorted((a, b) => (away.get(a.name) ?? 0) - (away.get(b.name) ?? 0))
    .flatMap(({ playersAt }) => playersAt ?? []);
}
