// Finds the boxes that the rows with `t.flag.blocks` close on a level.
//
// `laid-map.ts` has one for each level. A row closes an object's box if it stands at that object, and either has the
// object's ID in its key, or the object's type is `door`. Any other row closes a crate's box around its own place.
// Invariant: each answer of `near` comes from the rows, so it stays right through writes and rollbacks.
import type { LatLon } from '../../base/earth.ts';
import { hasHeight } from '../../base/height.ts';
import { BoxIndex, overlap, spanAround, spanOf } from '../../base/levels/box-index.ts';
import type { Barriers } from '../../base/levels/boxes.ts';
import type { LevelFrame } from '../../base/levels/level-frame.ts';
import type { At, Box } from '../../base/levels/level.ts';
import { CRATE, crateAt, type Openings } from '../../base/levels/openings.ts';
import { OBJECT_IDS } from './atlas.ts';
import type { Door, PlacedRows } from './placed-rows.ts';
import type { MapOnPlot } from './plot-grid.ts';

const CRATES_MAX = 2 ** 16;
const NONE: readonly Box[] = [];

export class LevelDoors implements Barriers {
  /** Counts the work of all queries so far. A rule pays steps for it. */
  visits = 0;
  readonly #map: MapOnPlot;
  readonly #frame: LevelFrame;
  readonly #openings: Openings;
  readonly #rows: PlacedRows;
  #all = new BoxIndex([]);
  readonly #crates = new Map<string, Box>();
  #doorsVersion = -1;

  constructor(map: MapOnPlot, frame: LevelFrame, openings: Openings, rows: PlacedRows) {
    this.#map = map;
    this.#frame = frame;
    this.#openings = openings;
    this.#rows = rows;
  }

  /** Returns the closed boxes: those of objects in the order of the file, and then the others. */
  near(from: At, to: At, marginCm: number): readonly Box[] {
    if (!this.#rows.hasDoors) return NONE;
    const ofObjects = this.#openings.all.near(from, to, marginCm).filter((box) => {
      const at = this.#openings.rowAt(box);
      return this.#closedWithin(at, at).some((door) => this.#objectBoxOf(door) === box);
    });
    const span = spanAround(from, to, marginCm);
    const [reach, y] = [CRATE.across[0] + 1, 0];
    const corners = [
      { x: span.west - reach, y, z: span.north - reach },
      { x: span.east + reach, y, z: span.south + reach },
    ] as const;
    const crates = this.#closedWithin(...corners)
      .filter((door) => this.#objectBoxOf(door) === undefined)
      .map((door) => this.#crateOf(door))
      .filter((box) => overlap(spanOf(box), span));
    return crates.length === 0 ? ofObjects : [...ofObjects, ...crates];
  }

  /** Has the doors, open or closed. Read it between entries. It stays the same object until a door comes, goes or moves. */
  get all(): Barriers {
    const version = this.#rows.doorsVersion(this.#map.plot);
    if (version === this.#doorsVersion) return this.#all;
    this.#doorsVersion = version;
    const [known, boxes] = [this.#all.boxes, this.boxes()];
    if (boxes.length !== known.length || !new Set(known).isSupersetOf(new Set(boxes))) this.#all = new BoxIndex(boxes);
    return this.#all;
  }

  /** Lists the boxes of all doors, open or closed, as they are now. */
  boxes(): readonly Box[] {
    const doors = this.#rows.doorsOn(this.#map.plot).filter(({ place }) => hasHeight(place));
    return [...new Set(doors.map((door) => this.#objectBoxOf(door) ?? this.#crateOf(door)))];
  }

  /** A crate stays the same object, because the primary and the paths remember boxes. */
  #crateOf({ place }: Door): Box {
    const at = this.#frame.atOf(place);
    const name = `${at.x} ${at.y} ${at.z}`;
    const crate = this.#crates.get(name) ?? crateAt(at);
    if (this.#crates.size >= CRATES_MAX && !this.#crates.has(name)) this.#crates.clear();
    this.#crates.set(name, crate);
    return crate;
  }

  #objectBoxOf({ place, keys }: Door): Box | undefined {
    return this.#openings.boxAt(this.#frame.atOf(place), (id) => keys.includes(this.#map.id * OBJECT_IDS + id));
  }

  #closedWithin(northWest: At, southEast: At): readonly Door[] {
    const corners: readonly [LatLon, LatLon] = [this.#frame.placeAt(northWest), this.#frame.placeAt(southEast)];
    const doors = this.#rows.closedOnLevel(this.#map.plot, ...corners);
    this.visits += 1 + doors.length;
    return doors;
  }
}
