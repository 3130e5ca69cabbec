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
/** The log waits meanwhile. This many take about a second. */
export const EDITED_PLACES_MAX = 30_000;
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
/** A search probes up to 64 columns. After this many searches, the squares become as wide as the widest ring. */
const FINE_SEARCHES_MAX = 256;
const WIDE_SQUARE_CM = 12_800;
const AROUND = [-1, 0, 1].flatMap((x) => [-1, 0, 1].map((z) => ({ x, z }))).filter(({ x, z }) => x !== 0 || z !== 0);

/** Counts the places on a level and its copies under which a publish changes the triangles. */
export function countEditedPlaces(placed: PlacedRows, maps: readonly LaidMap[], was: Blueprint): number {
  let count = 0;
  visitEditedPlaces(placed, maps, was, () => void count++);
  return count;
}

/** `maps` are a level and its copies. Rows beyond the first `EDITED_PLACES_MAX` keep their places. */
export function regroundRows(placed: PlacedRows, maps: readonly LaidMap[], was: Blueprint): void {
  const [first] = maps;
  const [level, is] = [first?.level, first?.blueprint.level];
  if (first === undefined || level === undefined || is === undefined || was.level === undefined) return;
  const edit = new LevelEdit(was.level, is, level.frame.atOf(first.spawn));
  const marks = new Set(first.blueprint.objects.map((object) => keyOf(level.frame.atOf(level.placeOf(object)))));
  let room = EDITED_PLACES_MAX;
  visitEditedPlaces(placed, maps, was, (ends, isOfObject) => {
    const at = ends.at(-1);
    if (room-- <= 0 || at === undefined || !ends.some((end) => edit.displaces(end))) return undefined;
    // A portal must not wander away from its node.
    return edit.onSameLedge(at) ?? (isOfObject && marks.has(keyOf(at)) ? edit.inColumn(at) : edit.nearest(at));
  });
}

/** A place moves to the position that `visit` returns. */
function visitEditedPlaces(
  placed: PlacedRows,
  maps: readonly LaidMap[],
  was: Blueprint,
  visit: (ends: readonly At[], isOfObject: boolean) => At | undefined,
): void {
  for (const map of maps) {
    const [level, before, now] = [map.level, was.level?.known, map.blueprint.level?.known];
    if (level === undefined || before === undefined || now === undefined || before.digest === now.digest) return;
    placed.replacePlaces(map, (place, isOfObject) => {
      const ends = level.holds(place) ? endsOf(level.frame, place) : [];
      const to = ends.every((end) => before.prints.isSameAt(now.prints, end)) ? undefined : visit(ends, isOfObject);
      return to && level.frame.placeAt(to);
    });
  }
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
    return at.y - former.y <= STANDS_CM && (Math.abs(next.y - former.y) > SAME_CM || this.#covers(at));
  }

  /** The old ground is still there under a low platform or a beam, but nobody can stand on it. */
  #covers(at: At): boolean {
    const feet = this.#is.room.landing(at);
    if (feet !== undefined && feet.y - at.y <= SAME_CM) return false;
    const former = this.#was.room.landing(at);
    return former !== undefined && (feet === undefined || feet.y - former.y > SAME_CM);
  }

  /** Returns the ground that has moved a little under a row which no creature could reach before either. */
  onSameLedge(at: At): At | undefined {
    const y = this.#is.solids.below(raised(at, STANDS_CM), 2 * STANDS_CM);
    const ledge = y === undefined || this.#was.isInUse(at) ? undefined : { ...at, y };
    return ledge === undefined || this.#is.isInBlock(ledge) ? undefined : ledge;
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
    const searched = this.#nearSquares;
    const fine = keyOf(roundedTo(at, SQUARE_CM));
    const square =
      searched.size < FINE_SEARCHES_MAX || searched.has(fine) ? fine : `~${keyOf(roundedTo(at, WIDE_SQUARE_CM))}`;
    const found = searched.get(square) ?? this.#inRings(roundedTo(at, SQUARE_CM)) ?? this.#spawn;
    searched.set(square, found);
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

function roundedTo({ x, y, z }: At, cm: number): At {
  return { x: Math.round(x / cm) * cm, y: Math.round(y / cm) * cm, z: Math.round(z / cm) * cm };
}

function keyOf({ x, y, z }: At): string {
  return `${x} ${y} ${z}`;
}
