// Keeps rows on the ground when a publish replaces a level, so that no creature and no loot is buried or left in the air.
//
// `map-edits.ts` calls it in the entry that changes the rules, because only that entry has both versions of a level.
// Invariant: a row whose ground is unchanged keeps its place. So does one that was in the air, unless it's buried now.
import { isWithinLevel, LINE_CM_MAX } from '../../base/levels/body-room.ts';
import { type Footing, raised } from '../../base/levels/footing.ts';
import type { LevelFrame } from '../../base/levels/level-frame.ts';
import type { At } from '../../base/levels/level.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import type { Blueprint, LevelBlueprint } from '../terrain/atlas.ts';
import type { PlacedRows } from '../terrain/placed-rows.ts';
import type { LaidMap } from './laid-map.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** A row up to this high above the ground stands on it. */
const STANDS_CM = 100;
/** Ground that has moved less is unchanged. */
const SAME_CM = 10;
/** New ground is looked for this far above a row, and on this many surfaces below that. */
const ABOVE_CM = 10_000;
const SURFACES_MAX = 32;
/** Without ground in its column, a row goes to the nearest ring that has some. The rows of a square share that search. */
const RINGS_CM = [100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800];
const SQUARE_CM = 200;
const AROUND = [-1, 0, 1].flatMap((x) => [-1, 0, 1].map((z) => ({ x, z }))).filter(({ x, z }) => x !== 0 || z !== 0);

export function regroundRows(placed: PlacedRows, map: LaidMap, was: Blueprint): void {
  const [level, is] = [map.level, map.blueprint.level];
  if (level === undefined || is === undefined || was.level === undefined || was.level.known.digest === is.known.digest)
    return;
  const { frame } = level;
  const edit = new LevelEdit(was.level, is, frame.atOf(map.spawn));
  const marks = new Set(map.blueprint.objects.map((object) => keyOf(frame.atOf(level.placeOf(object)))));
  placed.replacePlaces(map, (place, isOfObject) => {
    const ends = level.holds(place) ? endsOf(frame, place) : [];
    const at = ends.at(-1);
    if (at === undefined || !ends.some((end) => edit.displaces(end))) return undefined;
    // A portal must not wander away from its node.
    const to = isOfObject && marks.has(keyOf(at)) ? edit.inColumn(at) : edit.nearest(at);
    return to && frame.placeAt(to);
  });
}

/** Returns how far a level's solids and all its objects have moved together, if they have. */
export function levelMove(was: Blueprint, is: Blueprint): At | undefined {
  if (was.level === undefined || is.level === undefined) return undefined;
  const [from, to] = [was.level.known, is.level.known];
  const by = { x: to.corner.x - from.corner.x, y: to.corner.y - from.corner.y, z: to.corner.z - from.corner.z };
  const heirs = new Map(is.objects.map((object) => [object.id, object]));
  const followed = was.objects.flatMap((object) => {
    const heir = heirs.get(object.id);
    const offBy = (axis: keyof At): number => Math.abs(100 * ((heir?.[axis] ?? 0) - (object[axis] ?? 0)) - by[axis]);
    return heir === undefined ? [] : Math.max(offBy('x'), offBy('y'), offBy('z')) <= SAME_CM;
  });
  const isFar = Math.max(Math.abs(by.x), Math.abs(by.y), Math.abs(by.z)) > STANDS_CM;
  return isFar && followed.length > 0 && followed.every(Boolean) ? by : undefined;
}

class LevelEdit {
  readonly #was: Footing;
  readonly #is: Footing;
  readonly #spawn: At;
  readonly #nearSquares = new Map<string, At>();

  constructor(was: LevelBlueprint, is: LevelBlueprint, spawn: At) {
    this.#was = was.footing;
    this.#is = is.footing;
    this.#spawn = spawn;
  }

  displaces(at: At): boolean {
    const [former, next] = [this.#was.groundUnder(at), this.#is.groundUnder(at)];
    if (former === undefined) return false;
    if (next === undefined || (this.#is.isInBlock(at) && !this.#was.isInBlock(at))) return true;
    return at.y - former.y <= STANDS_CM && Math.abs(next.y - former.y) > SAME_CM;
  }

  /** Returns the nearest ground above or below from which a creature can walk to an object. A roof has none. */
  inColumn(at: At): At | undefined {
    const found: At[] = [];
    let surface = isWithinLevel(at) ? this.#is.groundUnder(raised(at, ABOVE_CM)) : undefined;
    for (let count = 0; surface !== undefined && count < SURFACES_MAX; count++) {
      found.push(surface);
      const y = this.#is.solids.below(raised(surface, -SAME_CM), LINE_CM_MAX);
      surface = y === undefined ? undefined : { ...at, y };
    }
    for (const each of found.sort((one, other) => Math.abs(one.y - at.y) - Math.abs(other.y - at.y))) {
      const feet = this.#is.landing(each);
      if (feet !== undefined && feet.y >= each.y - SAME_CM && this.#is.isInUse(feet)) return feet;
    }
    return undefined;
  }

  nearest(at: At): At {
    const own = this.inColumn(at);
    if (own !== undefined) return own;
    const rounded = (cm: number): number => Math.round(cm / SQUARE_CM) * SQUARE_CM;
    const middle = { x: rounded(at.x), y: rounded(at.y), z: rounded(at.z) };
    const found = this.#nearSquares.get(keyOf(middle)) ?? this.#inRings(middle) ?? this.#spawn;
    this.#nearSquares.set(keyOf(middle), found);
    return found;
  }

  #inRings({ x, y, z }: At): At | undefined {
    for (const cm of RINGS_CM) {
      for (const way of AROUND) {
        const found = this.inColumn({ x: x + way.x * cm, y, z: z + way.z * cm });
        if (found !== undefined) return found;
      }
    }
    return undefined;
  }
}

/** A creature that is under way has two. */
function endsOf(frame: LevelFrame, place: Spot): readonly At[] {
  return (place.way ? [place, placeAt(place, Infinity)] : [place]).map((end) => frame.atOf(end));
}

function keyOf({ x, y, z }: At): string {
  return `${x} ${y} ${z}`;
}
