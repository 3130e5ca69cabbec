// Shortens the stretches whose first objects are gone, although the horizon doesn't say so.
//
// `catalog.ts` calls it. A full bucket refuses the horizon, and the sweep still makes room.
// A rider stores each stretch's first bundle itself. So its own oldest object shows what is gone, too.
import { ignoreDamage, valueOf } from './backup-error.ts';
import { type Base, numberIn, type Shelf, shelfFolder, type Stretch } from './format.ts';
import { isSameStretch } from './node-index.ts';
import { readBundle } from './read-bundle.ts';

export interface KeptStretch extends Stretch {
  readonly shelf: Shelf;
  /** Retention has removed the shelf's bundles before this one. */
  readonly firstKept: number;
  /** The stretch has lost its start, so it serves only the moments after `firstBase`. */
  readonly isShortened?: true;
}

/** Returns the parts of one shelf's stretches that the bucket still has. Throws `BackupError`. */
export async function withoutRemoved(shelf: Shelf, stretches: readonly KeptStretch[]): Promise<readonly KeptStretch[]> {
  if (stretches.length === 0) return stretches;
  const [oldest] = valueOf(await shelf.bucket.list(shelfFolder(shelf), { countMax: 1 }));
  const first = oldest === undefined ? Infinity : (numberIn(oldest.key) ?? 0);
  const left: KeptStretch[] = [];
  for (const stretch of stretches) {
    const { base, firstBundle, firstKept } = stretch;
    if (first <= Math.max(firstKept, firstBundle)) left.push(stretch);
    else if (base !== null && base.bundle >= first)
      left.push({ ...stretch, firstKept: first, firstBase: await oldestBase(stretch, base, first), isShortened: true });
  }
  return left;
}

async function oldestBase(stretch: KeptStretch, newest: Base, first: number): Promise<Base> {
  let [best, low, high] = [newest, first, stretch.lastBundle];
  while (low <= high) {
    const middle = Math.floor((low + high) / 2);
    const bundle = await readBundle(stretch.shelf, middle).catch(ignoreDamage);
    const named = bundle?.runs.find((run) => isSameStretch(stretch, run))?.base;
    if (named && named.bundle >= first) [best, high] = [named, middle - 1];
    else low = middle + 1;
  }
  return best;
}
