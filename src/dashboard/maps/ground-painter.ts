// Paints the tiles of a map: ground, water and walls.
//
// `map-stage.ts` calls it only when the view, the tiles or the theme have changed. Figures have a canvas of their own.
import { drawnAt, GROUND, isBlank, type TileGrid, WALL, WATER } from '../../base/tile-grid.ts';
import { colourOf } from '../look.ts';
import type { MapCamera } from './map-camera.ts';

/** From this many pixels a tile, the painter draws the grid and outlines the walls. */
const LINES_SCALE = 6;
/** By the tile's value. */
const COLOURS = ['ground', 'water', 'wall'] as const;

/** The tiles in view. `right` and `bottom` are the first ones beyond it. */
interface Range {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

export class GroundPainter {
  /** It has one pixel for each tile. */
  readonly #picture = document.createElement('canvas');
  #pictured: { readonly grid: TileGrid; readonly key: string } | undefined;

  /** Tiles from number `loaded` on haven't arrived, and stay empty. */
  paint(pen: CanvasRenderingContext2D, camera: MapCamera, grid: TileGrid, loaded: number): void {
    const { scale } = camera;
    const corner = camera.pixelOf({ x: 0, y: 0 });
    pen.imageSmoothingEnabled = scale < 1;
    if (isBlank(grid)) {
      pen.fillStyle = colourOf('ground');
      pen.fillRect(corner.x, corner.y, grid.width * scale, grid.height * scale);
    } else {
      this.#picturize(grid, loaded);
      pen.drawImage(this.#picture, corner.x, corner.y, grid.width * scale, grid.height * scale);
    }
    pen.strokeStyle = colourOf('hair');
    pen.strokeRect(corner.x, corner.y, grid.width * scale, grid.height * scale);
    if (scale < LINES_SCALE) return;
    const [left, top, right, bottom] = camera.inView;
    const rows = isBlank(grid) ? grid.height : Math.floor(loaded / grid.width);
    const range = { left, top, right: right + 1, bottom: Math.min(rows, bottom + 1) };
    pen.globalAlpha = 0.35;
    stroke(pen, edges(camera, grid, range, areBothGround), 'hair');
    stroke(pen, edges(camera, grid, range, isShore), 'region-1');
    pen.globalAlpha = 1;
    stroke(pen, edges(camera, grid, range, isWallFace), 'line');
  }

  #picturize(grid: TileGrid, loaded: number): void {
    const colours = COLOURS.map(colourOf);
    const key = [loaded, ...colours].join();
    if (this.#pictured?.grid === grid && this.#pictured.key === key) return;
    this.#pictured = { grid, key };
    this.#picture.width = grid.width;
    this.#picture.height = grid.height;
    const image = new ImageData(grid.width, grid.height);
    const pixels = new Uint32Array(image.data.buffer);
    const values = colours.map((colour) => pixelOf(colour));
    for (let tile = 0; tile < loaded; tile++) pixels[tile] = values[grid.tiles[tile] ?? WALL] ?? 0;
    this.#picture.getContext('2d')?.putImageData(image, 0, 0);
  }
}

/** Converts `#rrggbb` to the four bytes of an image. */
export function pixelOf(colour: string, alpha = 255): number {
  const channels = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16));
  return new Uint32Array(Uint8Array.of(...channels, alpha).buffer)[0] ?? 0;
}

function areBothGround(one: number, other: number): boolean {
  return one === GROUND && other === GROUND;
}

function isShore(one: number, other: number): boolean {
  return Math.min(one, other) === GROUND && Math.max(one, other) === WATER;
}

function isWallFace(one: number, other: number): boolean {
  return (one === WALL) !== (other === WALL);
}

/** Returns the edges between neighbouring tiles that pass the test. */
function edges(camera: MapCamera, grid: TileGrid, range: Range, isEdge: typeof isShore): Path2D {
  const path = new Path2D();
  const { scale } = camera;
  const { width } = grid;
  for (let y = range.top; y < range.bottom; y++) {
    for (let x = range.left; x < range.right; x++) {
      const tile = drawnAt(grid, y * width + x);
      const corner = camera.pixelOf({ x, y });
      if (x > 0 && isEdge(tile, drawnAt(grid, y * width + x - 1))) {
        path.moveTo(corner.x, corner.y);
        path.lineTo(corner.x, corner.y + scale);
      }
      if (y > 0 && isEdge(tile, drawnAt(grid, (y - 1) * width + x))) {
        path.moveTo(corner.x, corner.y);
        path.lineTo(corner.x + scale, corner.y);
      }
    }
  }
  return path;
}

function stroke(pen: CanvasRenderingContext2D, path: Path2D, colour: string): void {
  pen.strokeStyle = colourOf(colour);
  pen.stroke(path);
}
