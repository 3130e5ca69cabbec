// The coasts of the Earth as a flat picture that the globe is wrapped in: land in red, the shore line in green.
//
// `globe.ts` asks for it once. Source: Natural Earth's land at 1:50 million, from the folder `earth`: the very
// coast that players walk on.
import { feature } from 'topojson-client';
import type { GeometryCollection, Topology } from 'topojson-specification';

type Pen = OffscreenCanvasRenderingContext2D;

export function paintLand(land: Topology, width: number): OffscreenCanvas {
  const canvas = new OffscreenCanvas(width, width / 2);
  // Opaque, so that a pixel of the shore says how much of it is land.
  const pen = canvas.getContext('2d', { alpha: false });
  if (pen === null) return canvas;
  pen.scale(width / 360, width / 360);
  pen.beginPath();
  for (const { geometry } of feature(land, land.objects['land'] as GeometryCollection).features) {
    if (geometry.type === 'MultiPolygon') for (const ring of geometry.coordinates.flat()) trace(pen, ring);
  }
  Object.assign(pen, { fillStyle: '#f00', strokeStyle: '#0f0', lineWidth: 0.15, globalCompositeOperation: 'lighter' });
  pen.fill('evenodd');
  pen.stroke();
  return canvas;
}

/** Rings run on over the antimeridian, so each is drawn in three turns; one around a pole is closed there. */
function trace(pen: Pen, ring: readonly (readonly number[])[]): void {
  let [turn, before] = [0, ring[0]?.[0] ?? 0];
  const flat = ring.map(([lon = 0, lat = 0]): readonly [number, number] => {
    if (lon - before > 180) turn -= 360;
    else if (before - lon > 180) turn += 360;
    before = lon;
    return [lon + turn + 180, 90 - lat];
  });
  const [first, last] = [flat[0], flat.at(-1)];
  if (turn !== 0 && first !== undefined && last !== undefined) flat.push([last[0], 181], [first[0], 181]);
  for (const shift of [-360, 0, 360]) {
    flat.forEach(([x, y], place) => (place === 0 ? pen.moveTo(x + shift, y) : pen.lineTo(x + shift, y)));
  }
}
