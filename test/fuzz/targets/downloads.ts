// Damages the file in which a restore keeps its finished downloads.
//
// The next try must get exactly the bucket's objects, and so must the try after it. Damage may only cost downloads.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { openBucket } from '../../../src/adapters/buckets/open.ts';
import type { Random } from '../../../src/base/random.ts';
import { anyOf, spoiledBytes } from '../../support/odd-values.ts';
import { damaged, spliced } from '../byte-sample.ts';
import { inFolder } from '../in-folder.ts';
import type { Draw } from '../target.ts';

/** The first two have one size, so the bucket's list can't tell them apart. */
const OBJECTS = ['first', 'other', '', Array.from({ length: 600 }, (_, at) => at ** 3).join()].map((text, at) => ({
  key: `${at}.bundle`,
  text,
  packed: gzipSync(text),
}));

export const draw: Draw = (random) => () =>
  inFolder(async (folder) => {
    const file = join(folder, 'downloads');
    for (const { key, packed } of OBJECTS) writeFileSync(join(folder, key), packed);
    await restore(folder, file);
    writeFileSync(file, anyOf(random, [damaged, damaged, spoiledBytes, misplaced])(readFileSync(file), random));
    const fetched = await restore(folder, file);
    await restore(folder, file);
    return fetched === 0 ? 'taken' : 'refused';
  });

/** Returns how many objects came from the bucket. */
async function restore(folder: string, file: string): Promise<number> {
  let count = 0;
  const bucket = openBucket(folder, {
    keys: '',
    downloads: { file, isWrittenOnce: () => true },
    fetched: (_, isResumed) => void (count += Number(!isResumed)),
  });
  try {
    for (const { key, text } of OBJECTS)
      assert.deepEqual(await bucket.get(key), { kind: 'done', value: new TextEncoder().encode(text) });
    return count;
  } finally {
    await bucket.close();
  }
}

/** After a power cut, a new head may stand before the bytes of an earlier record. */
function misplaced(bytes: Uint8Array, random: Random): Uint8Array {
  const [{ packed }, other] = [anyOf(random, OBJECTS), anyOf(random, OBJECTS)];
  const at = Buffer.from(bytes).indexOf(packed);
  return spliced(bytes, at, at + other.packed.length, other.packed);
}
