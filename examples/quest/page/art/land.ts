// A map as the art sees it: the server's tiles, and the objects that the map's author drew over them.

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** An object of the map, in tiles. `x` and `y` are its middle. */
export interface Landmark extends Point {
  readonly id: number;
  readonly kind: string;
  readonly label: string;
  readonly width: number;
  readonly height: number;
}

/** The part of the client's map that the art needs. */
export interface Tiles {
  readonly width: number;
  readonly height: number;
  readonly isInstance: boolean;
  tileAt(point: Point): 'ground' | 'water' | 'wall';
}

/** These kinds lie flat. Later ones cover earlier ones. */
const FLOORS = ['field', 'road', 'plaza', 'carpet'];
/** These kinds stand on walls or water, and say what these look like. */
const SOLIDS = ['ruin', 'house', 'pillar', 'fountain', 'fence'];

export class Land {
  readonly tiles: Tiles;
  readonly landmarks: readonly Landmark[];
  readonly isDungeon: boolean;
  readonly #floors: Map<number, string>;
  readonly #solids: Map<number, string>;

  constructor(tiles: Tiles, landmarks: readonly Landmark[]) {
    this.tiles = tiles;
    this.landmarks = landmarks;
    this.isDungeon = tiles.isInstance;
    this.#floors = this.#cover(FLOORS);
    this.#solids = this.#cover(SOLIDS);
  }

  /** Returns a kind such as `road`, or an empty text. */
  floorOf(x: number, y: number): string {
    return this.#floors.get(this.#numberOf(x, y)) ?? '';
  }

  /** Returns a kind such as `house`, or an empty text. */
  solidOf(x: number, y: number): string {
    return this.#solids.get(this.#numberOf(x, y)) ?? '';
  }

  isWater(x: number, y: number): boolean {
    return this.#tile(x, y) === 'water' && this.solidOf(x, y) === '';
  }

  /** A road becomes a bridge where it crosses a gap in a river. */
  isBridge(x: number, y: number): boolean {
    if (this.floorOf(x, y) !== 'road') return false;
    const endsInWater = (step: number) =>
      this.isWater(x, this.floorOf(x, y + step) === 'road' ? y + step * 2 : y + step);
    return endsInWater(-1) || endsInWater(1);
  }

  /** Outdoors, plain walls and everything beyond the map are a forest. */
  isForest(x: number, y: number): boolean {
    return !this.isDungeon && this.#tile(x, y) === 'wall' && this.solidOf(x, y) === '';
  }

  isStoneWall(x: number, y: number): boolean {
    return this.#tile(x, y) === 'wall' && this.solidOf(x, y) === (this.isDungeon ? '' : 'ruin');
  }

  #tile(x: number, y: number): string {
    return this.tiles.tileAt({ x: x + 0.5, y: y + 0.5 });
  }

  #numberOf(x: number, y: number): number {
    return x < 0 || x >= this.tiles.width ? -1 : y * this.tiles.width + x;
  }

  #cover(kinds: readonly string[]): Map<number, string> {
    const covers = new Map<number, string>();
    for (const landmark of kinds.flatMap((kind) => this.landmarks.filter((each) => each.kind === kind))) {
      const [width, height] = [Math.max(1, landmark.width), Math.max(1, landmark.height)];
      const [left, top] = [Math.round(landmark.x - width / 2), Math.round(landmark.y - height / 2)];
      for (let y = top; y < top + height; y++) {
        for (let x = left; x < left + width; x++) covers.set(this.#numberOf(x, y), landmark.kind);
      }
    }
    return covers;
  }
}

export function distance(from: Point, to: Point): number {
  return Math.hypot(to.x - from.x, to.y - from.y);
}

export function nearest<Thing extends Point>(things: Iterable<Thing>, to: Point): Thing | undefined {
  return [...things].sort((a, b) => distance(a, to) - distance(b, to))[0];
}
