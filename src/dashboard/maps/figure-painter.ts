// Paints what changes on a map: doors, things, players with their names, and the ring around the selection.
//
// `map-stage.ts` calls it for each frame in which something moves.
import type { Point } from '../../base/tile-grid.ts';
import type { SceneMap } from '../../wire/page/map-views.ts';
import { colourOf } from '../look.ts';
import type { MapCamera } from './map-camera.ts';
import type { Mark } from './map-model.ts';

/** With more players in view, only the selected one gets a name. */
const NAMES_MAX = 40;
const NAME_PIXELS = 11;
const RADIUS_MIN = 2;
const RADIUS_MAX = 11;

export interface Figures {
  readonly map: SceneMap;
  readonly marks: readonly Mark[];
  isSelected(mark: Mark): boolean;
  /** Returns the name of a table's colour in the style sheet. */
  hueOf(table: string): string;
  nameOf(player: number): string;
}

type Placed = Mark & { readonly at: Point };

export function paintFigures(pen: CanvasRenderingContext2D, camera: MapCamera, figures: Figures): void {
  const { width, height } = camera.canvas;
  const radius = Math.max(RADIUS_MIN, Math.min(RADIUS_MAX, camera.scale * 0.36));
  const inView = figures.marks
    .map((mark): Placed => ({ ...mark, at: camera.pixelOf(mark) }))
    .filter(({ at: { x, y } }) => x > -radius && y > -radius && x < width + radius && y < height + radius);
  paintDoors(pen, camera, figures.map);
  const shapes = inView.filter(({ isDoor }) => !isDoor);
  for (const [table, marks] of Map.groupBy(shapes, ({ of }) => of)) {
    pen.beginPath();
    for (const { at } of marks) (table === undefined ? disc : diamond)(pen, at, radius);
    pen.lineWidth = Math.min(3, radius / 2);
    pen.strokeStyle = colourOf('ground');
    pen.fillStyle = colourOf(table === undefined ? 'region-1' : figures.hueOf(table));
    pen.stroke();
    pen.fill();
  }
  const selected = inView.filter((mark) => figures.isSelected(mark));
  pen.beginPath();
  for (const { at } of selected) disc(pen, at, radius + 4);
  pen.lineWidth = 2;
  pen.strokeStyle = colourOf('ink');
  pen.stroke();
  const players = inView.filter(({ of }) => of === undefined);
  const named = [...selected.filter(({ of }) => of === undefined), ...(players.length > NAMES_MAX ? [] : players)];
  paintNames(pen, named, radius, figures);
}

/** A closed door fills its tile, and an open one is a frame. */
function paintDoors(pen: CanvasRenderingContext2D, camera: MapCamera, { doors, width }: SceneMap): void {
  const side = Math.max(2, camera.scale - 2);
  pen.lineWidth = 1.5;
  pen.strokeStyle = colourOf('door');
  pen.fillStyle = colourOf('door');
  for (const [tile, isClosed] of doors) {
    const { x, y } = camera.pixelOf({ x: (tile % width) + 0.5, y: Math.floor(tile / width) + 0.5 });
    pen.strokeRect(x - side / 2, y - side / 2, side, side);
    if (isClosed) pen.fillRect(x - side / 2, y - side / 2, side, side);
  }
}

/** Leaves out a name that would cover an earlier one. */
function paintNames(pen: CanvasRenderingContext2D, players: readonly Placed[], radius: number, figures: Figures): void {
  pen.font = `550 ${NAME_PIXELS}px system-ui, sans-serif`;
  pen.textAlign = 'center';
  pen.lineJoin = 'round';
  pen.lineWidth = 3;
  pen.strokeStyle = colourOf('ground');
  pen.fillStyle = colourOf('ink');
  const taken: (Point & { readonly reach: number })[] = [];
  for (const { number, at } of players) {
    const name = figures.nameOf(number);
    const label = { x: at.x, y: at.y - radius - 8, reach: pen.measureText(name).width / 2 + 2 };
    const covers = ({ x, y, reach }: typeof label): boolean =>
      Math.abs(x - label.x) < reach + label.reach && Math.abs(y - label.y) < NAME_PIXELS;
    if (taken.some(covers)) continue;
    taken.push(label);
    pen.strokeText(name, label.x, label.y);
    pen.fillText(name, label.x, label.y);
  }
}

function disc(pen: CanvasRenderingContext2D, { x, y }: Point, radius: number): void {
  pen.moveTo(x + radius, y);
  pen.arc(x, y, radius, 0, 2 * Math.PI);
}

function diamond(pen: CanvasRenderingContext2D, { x, y }: Point, radius: number): void {
  pen.moveTo(x, y - radius);
  pen.lineTo(x + radius, y);
  pen.lineTo(x, y + radius);
  pen.lineTo(x - radius, y);
  pen.closePath();
}
