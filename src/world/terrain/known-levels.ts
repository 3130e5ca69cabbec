// Unpacks and indexes each level once, however many maps and versions of the code have it.
//
// `level-blueprint.ts` calls it while code loads, so no rule pays for it. Each result depends only on the packed text.
import type { At, Mesh } from '../../base/levels/level.ts';
import { unpackLevel } from '../../base/levels/packed-level.ts';
import { Solids } from '../../base/levels/solids.ts';

export interface KnownLevel {
  readonly solids: Solids;
  readonly floor: Mesh;
  /** The width, height and depth of all solids together. */
  readonly size: At;
  /** Names the packed text. */
  readonly digest: string;
}

/** A level stays here only while some loaded code has it. */
const known = new Map<string, WeakRef<KnownLevel>>();

/** Keep the result, or it may be forgotten. Throws `InvalidInputError` for a damaged text. */
export function knownLevel(packed: string, digestOf: (packed: string) => string): KnownLevel {
  for (const [text, level] of known) if (level.deref() === undefined) known.delete(text);
  const found = known.get(packed)?.deref();
  if (found !== undefined) return found;
  const { solids, floor } = unpackLevel(packed);
  const level = { solids: new Solids(solids), floor, size: sizeOf(solids), digest: digestOf(packed) };
  // This builds the index, which no rule should wait for.
  void level.solids.lowest;
  known.set(packed, new WeakRef(level));
  return level;
}

export function forgetLevels(): void {
  known.clear();
}

function sizeOf({ points }: Mesh): At {
  const along = (axis: number): number => {
    let [min, max] = [Infinity, -Infinity];
    for (let at = axis; at < points.length; at += 3) {
      min = Math.min(min, points[at] ?? 0);
      max = Math.max(max, points[at] ?? 0);
    }
    return Math.max(0, max - min);
  };
  return { x: along(0), y: along(1), z: along(2) };
}
