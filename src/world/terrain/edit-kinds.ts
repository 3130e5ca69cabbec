// Compares two versions of a map, and finds out whether stored places still mean the same spots.
//
// `map-edits.ts` asks. Landmarks vote on how far the drawing has moved: the corners of walls and water, and the objects.
// Invariant: swapping the versions gives the same kind of edit, so a studio can take an accepted edit back.
import { isBlank, type MapObjectData, type Point, type TileGrid, WALL } from '../../base/tile-grid.ts';
import type { Blueprint } from './atlas.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** At most this many corners vote, spread evenly over the map. */
const CORNERS_MAX = 64;
/** An object has an ID, so it counts more than a corner. */
const OBJECT_VOTES = 2;
/** A single wall that has moved has this many corners. It's no sign of a larger move. */
const WALL_VOTES = 4;

export type EditKind =
  /** The drawing lies where the versions' `shift` says. */
  | { readonly kind: 'in-place' }
  /** The drawing has moved by so many tiles within its grid. */
  | { readonly kind: 'shifted'; readonly by: Point }
  /** The size has changed, and the tiles don't show at which side. */
  | { readonly kind: 'resized' }
  /** Part of the drawing has moved, or too little of it is left to compare. */
  | { readonly kind: 'unclear' };

/** The four tiles around a corner make its pattern. */
interface Corner extends Point {
  readonly pattern: number;
}

interface Version extends Blueprint {
  /** Each corner as `y * (width + 1) + x`. */
  readonly corners: readonly number[];
}

export function editKindOf(before: Blueprint, after: Blueprint): EditKind {
  const expected = between(before.shift, after.shift);
  const isResized = before.grid.width !== after.grid.width || before.grid.height !== after.grid.height;
  const moves = objectMoves(before, after);
  const staysPut = !isResized && isSame(expected, { x: 0, y: 0 });
  // A blank map has no landmarks. Its layers count from the top left corner, so it grows at the other edges.
  if (isBlank(before.grid) || isBlank(after.grid))
    return { kind: staysPut || isBlank(before.grid) === isBlank(after.grid) ? 'in-place' : 'unclear' };
  if (staysPut && isMajority(moves, expected)) return { kind: 'in-place' };
  const [one, other] = [withCorners(before, isResized), withCorners(after, isResized)];
  // Landmarks come from the plainer version, because the other has those of the added areas too.
  const isPlainer = (one.corners.length - other.corners.length || (one.edition < other.edition ? -1 : 1)) < 0;
  const found = isPlainer ? compare(one, other, staysPut) : compare(other, one, staysPut);
  return found.kind === 'shifted' && !isPlainer ? { ...found, by: between(found.by, { x: 0, y: 0 }) } : found;
}

function compare(from: Version, to: Version, staysPut: boolean): EditKind {
  const expected = between(from.shift, to.shift);
  const [corners, moves] = [sampleOf(from), objectMoves(from, to)];
  const fits = ({ x, y, pattern }: Corner, by: Point): boolean => patternAt(to.grid, x + by.x, y + by.y) === pattern;
  const votesFor = (by: Point, voters = corners): number =>
    voters.filter((each) => fits(each, by)).length + OBJECT_VOTES * moves.filter((move) => isSame(move, by)).length;
  const all = corners.length + OBJECT_VOTES * moves.length;
  const [kept, rival] = [votesFor(expected), strongestRival(from, to, { corners, moves, expected })];
  // Only the studio can decide a tie, as when an empty room grows.
  const losesTie = !staysPut && isSame(expected, { x: 0, y: 0 }) && rival.votes === kept;
  const isConvincing = 2 * rival.votes >= all || isMajority(moves, rival.by);
  if (rival.votes > Math.max(kept, staysPut ? OBJECT_VOTES : 0) || losesTie)
    return isConvincing ? { kind: 'shifted', by: rival.by } : { kind: 'unclear' };
  if (staysPut) return { kind: 2 * kept < all && all - kept > 2 * WALL_VOTES ? 'unclear' : 'in-place' };
  // Columns or rows in the middle leave each side of the drawing with its own edge.
  const lost = corners.filter((each) => !fits(each, expected));
  const [wider, higher] = [to.grid.width - from.grid.width, to.grid.height - from.grid.height];
  const edges = [0, wider].flatMap((x) => [0, higher].map((y) => ({ x, y })));
  const isTorn = edges.some(
    (by) => !isSame(by, expected) && votesFor(by, lost) > Math.max(WALL_VOTES, (all - kept) / 2),
  );
  if (isTorn || (2 * kept < all && !isMajority(moves, expected))) return { kind: 'unclear' };
  if (!isSame(expected, { x: 0, y: 0 })) return { kind: 'in-place' };
  // Objects prove nothing here, because a plain grid keeps their numbers whichever side grows.
  const witnesses = lost.length === 0 ? corners : corners.filter((each) => isInner(from.grid, each));
  const support = (by: Point): number => witnesses.filter((each) => fits(each, by)).length;
  return {
    kind: edges.every((by) => isSame(by, expected) || support(by) < support(expected)) ? 'in-place' : 'resized',
  };
}

/** A room's outer wall moves with the edge that grows, so its corners don't show where the floor belongs. */
function isInner({ width, height }: TileGrid, { x, y }: Point): boolean {
  return x > 1 && y > 1 && x < width - 1 && y < height - 1;
}

/** Returns the move with the most votes, other than the expected one. Each corner votes for all corners of its pattern. */
function strongestRival(
  { grid: { width, height } }: Version,
  to: Version,
  voters: { readonly corners: readonly Corner[]; readonly moves: readonly Point[]; readonly expected: Point },
): { readonly by: Point; readonly votes: number } {
  const columns = width + to.grid.width + 1;
  const tally = new Uint32Array(columns * (height + to.grid.height + 1));
  let best = { by: voters.expected, votes: 0 };
  const vote = (x: number, y: number, weight: number): void => {
    const at = (y + height) * columns + x + width;
    const votes = (tally[at] = (tally[at] ?? 0) + weight);
    if (votes > best.votes && !isSame({ x, y }, voters.expected)) best = { by: { x, y }, votes };
  };
  for (const { x, y } of voters.moves) vote(x, y, OBJECT_VOTES);
  const byPattern = Map.groupBy(voters.corners, ({ pattern }) => pattern);
  for (const number of to.corners) {
    const { x, y, pattern } = cornerOf(to.grid, number);
    for (const corner of byPattern.get(pattern) ?? []) vote(x - corner.x, y - corner.y, 1);
  }
  return best;
}

/** The grid's own four corners count only if its size has changed. Otherwise they stay, whatever the drawing does. */
function withCorners(blueprint: Blueprint, isResized: boolean): Version {
  const { grid } = blueprint;
  const corners: number[] = [];
  for (let y = 0; y <= grid.height; y++) {
    for (let x = 0; x <= grid.width; x++) {
      if (patternAt(grid, x, y) < 0) continue;
      if (isResized || x % grid.width > 0 || y % grid.height > 0) corners.push(y * (grid.width + 1) + x);
    }
  }
  return { ...blueprint, corners };
}

function sampleOf({ grid, corners }: Version): readonly Corner[] {
  const length = Math.min(corners.length, CORNERS_MAX);
  return Array.from({ length }, (_, at) => cornerOf(grid, corners[Math.floor((at * corners.length) / length)] ?? 0));
}

function cornerOf(grid: TileGrid, number: number): Corner {
  const x = number % (grid.width + 1);
  const y = (number - x) / (grid.width + 1);
  return { x, y, pattern: patternAt(grid, x, y) };
}

/** Names the four tiles around the top left corner of a tile. Returns -1 for a plain area or a straight edge. */
function patternAt(grid: TileGrid, x: number, y: number): number {
  const topLeft = tileAt(grid, x - 1, y - 1);
  const top = tileAt(grid, x, y - 1);
  const left = tileAt(grid, x - 1, y);
  const own = tileAt(grid, x, y);
  if ((topLeft === top && left === own) || (topLeft === left && top === own)) return -1;
  return (topLeft << 6) | (top << 4) | (left << 2) | own;
}

function tileAt({ width, height, tiles }: TileGrid, x: number, y: number): number {
  return x < 0 || y < 0 || x >= width || y >= height ? WALL : (tiles[y * width + x] ?? WALL);
}

/** Returns how many tiles each object has moved that both versions have. */
function objectMoves(from: Blueprint, to: Blueprint): readonly Point[] {
  const heirs = new Map(to.objects.map((object) => [object.id, object]));
  return from.objects.flatMap((object) => {
    const heir = heirs.get(object.id);
    return heir?.type === object.type ? [between(tileOf(object), tileOf(heir))] : [];
  });
}

/** Returns an object of `before` that is still there, but whose old or new ID belongs to another object. */
export function renumberedObject(before: Blueprint, after: Blueprint): MapObjectData | undefined {
  const [was, is] = [looksById(before), looksById(after)];
  const newIds = new Map([...is].filter(([id, look]) => was.get(id) !== look).map(([id, look]) => [look, id]));
  return before.objects.find(({ id }) => {
    const newId = is.get(id) === was.get(id) ? undefined : newIds.get(was.get(id) ?? '');
    return newId !== undefined && (is.has(id) || was.has(newId));
  });
}

function looksById({ objects, shift }: Blueprint): ReadonlyMap<number, string> {
  return new Map(
    objects.map((each) => [each.id, JSON.stringify([each.type, each.name, between(shift, tileOf(each))])]),
  );
}

function tileOf({ x, y }: Point): Point {
  return { x: Math.floor(x), y: Math.floor(y) };
}

function between(from: Point, to: Point): Point {
  return { x: to.x - from.x, y: to.y - from.y };
}

function isSame(one: Point, other: Point): boolean {
  return one.x === other.x && one.y === other.y;
}

function isMajority(moves: readonly Point[], by: Point): boolean {
  return 2 * moves.filter((move) => isSame(move, by)).length > moves.length;
}
