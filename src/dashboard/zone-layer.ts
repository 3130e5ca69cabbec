// Draws the zones' tiles over the globe, each zone in the colour of its row under Health.
//
// `stage.ts` calls it after each move of the camera, and after each look.
import type { Camera } from './globe/camera.ts';
import { counted, loadWords } from './growth-words.ts';
import { hueOf } from './look.ts';
import type { WorldModel } from './world-model.ts';
import { shapeOf } from './zone-shapes.ts';

const SVG = 'http://www.w3.org/2000/svg';

export function drawZones(layer: SVGElement, model: WorldModel, camera: Camera, nowMs: number): void {
  const { regions = [], zones = [] } = model.facts ?? {};
  const shapes = zones.flatMap(({ name, tiles }, at): readonly SVGElement[] => {
    const { path, nameAt } = shapeOf(tiles, camera);
    if (path === '') return [];
    // Zones follow the regions in the view, as they do in the topology.
    const place = regions.length + at;
    const view = model.look?.view.regions[place];
    const outline = element('path', { d: path });
    outline.style.color = `var(--${model.isLive(place, nowMs) ? hueOf(place) : 'soft'})`;
    if (nameAt === undefined || view === undefined) return [outline];
    const lines = [`${name}, ${counted(view.players, 'player')}`, loadWords(view)];
    return [outline, ...lines.map((line, row) => element('text', { ...nameAt, dy: `${row * 1.3}em` }, line))];
  });
  // Names lie above the tiles of all zones.
  layer.replaceChildren(...shapes.toSorted((a, b) => Number(a.tagName === 'text') - Number(b.tagName === 'text')));
}

function element(tag: string, attributes: Readonly<Record<string, string | number>>, text: string = ''): SVGElement {
  const made = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.textContent = text;
  return made;
}
