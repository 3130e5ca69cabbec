// From which side the Earth is seen, and where on the page a place is: an orthographic view of a sphere.
//
// `stage.ts` turns it, `globe.ts` draws by it. Places are in degrees, x and y in CSS pixels from the upper left. Pure.

export interface LatLon {
  readonly lat: number;
  readonly lon: number;
}
export interface Point {
  readonly x: number;
  readonly y: number;
}

const RAD: number = Math.PI / 180;
/** The coasts have no more detail. */
export const ZOOM_MAX = 8;
/** The smallest tile of a zone is then about 40 pixels high. */
export const TILES_ZOOM_MAX = 4_096;
const LAT_SEEN_MAX = 85;
/** Of the smaller side of the stage; the rest is for the air around it. */
const RADIUS_SHARE = 0.46;
/** Nearer to the rim nothing can be told apart. */
const DEPTH_MIN = 0.12;

export class Camera {
  lat = 24;
  lon = 15;
  zoom = 1;
  zoomMax: number = ZOOM_MAX;
  #width = 0;
  #height = 0;

  get x(): number {
    return this.#width / 2;
  }

  get y(): number {
    return this.#height / 2;
  }

  get radius(): number {
    return Math.min(this.#width, this.#height) * RADIUS_SHARE * this.zoom;
  }

  fit(width: number, height: number): void {
    this.#width = width;
    this.#height = height;
  }

  /** As a hand on the sphere would that moves by so many pixels. */
  turn(x: number, y: number): void {
    this.lookAt({ lat: this.lat + y / this.radius / RAD, lon: this.lon - x / this.radius / RAD });
  }

  lookAt({ lat, lon }: LatLon): void {
    this.lat = Math.max(-LAT_SEEN_MAX, Math.min(LAT_SEEN_MAX, lat));
    this.lon = normal(lon);
  }

  nearer(factor: number): void {
    this.zoom = Math.max(1, Math.min(this.zoomMax, this.zoom * factor));
  }

  /** Looks at a place from so near that this many degrees take about half of the page. */
  frame({ degrees, ...middle }: LatLon & { readonly degrees: number }): void {
    this.lookAt(middle);
    this.nearer(1 / (degrees * RAD) / this.zoom);
  }

  /** `undefined` behind the horizon. */
  project({ lat, lon }: LatLon): Point | undefined {
    const [a, b, c] = [lat * RAD, (lon - this.lon) * RAD, this.lat * RAD];
    const front = Math.cos(a) * Math.cos(b);
    if (Math.sin(a) * Math.sin(c) + front * Math.cos(c) < DEPTH_MIN) return undefined;
    return {
      x: this.x + this.radius * Math.cos(a) * Math.sin(b),
      y: this.y - this.radius * (Math.sin(a) * Math.cos(c) - front * Math.sin(c)),
    };
  }

  /** The place that is seen at a point; `undefined` beside the Earth. */
  placeAt({ x, y }: Point): LatLon | undefined {
    const [right, up] = [(x - this.x) / this.radius, (this.y - y) / this.radius];
    const depth = 1 - right * right - up * up;
    if (depth < 0) return undefined;
    const [near, c] = [Math.sqrt(depth), this.lat * RAD];
    const lat = Math.asin(up * Math.cos(c) + near * Math.sin(c)) / RAD;
    return { lat, lon: normal(this.lon + Math.atan2(right, near * Math.cos(c) - up * Math.sin(c)) / RAD) };
  }

  /** Column by column: from the sphere (x east, y north, z towards latitude 0, longitude 0) to the page. */
  get rotation(): readonly number[] {
    const [s, c] = [Math.sin(this.lat * RAD), Math.cos(this.lat * RAD)];
    const [sl, cl] = [Math.sin(this.lon * RAD), Math.cos(this.lon * RAD)];
    return [cl, -s * sl, c * sl, 0, c, s, -sl, -s * cl, c * cl];
  }
}

/** From -180 (included) to 180 degrees. */
export function normal(lon: number): number {
  return ((((lon + 180) % 360) + 360) % 360) - 180;
}
