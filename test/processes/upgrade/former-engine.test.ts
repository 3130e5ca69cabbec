// The packed engine of 0.4.0 is what its sources and its patch give.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import { buildFormerEngine, PACK } from '../../../tools/former-engine.ts';
import { untilNight } from '../../support/nightly.ts';

test('a new build of the former engine has the same modules as the pack', { skip: untilNight }, () => {
  const [built, packed] = [buildFormerEngine(), JSON.parse(brotliDecompressSync(readFileSync(PACK)).toString())];
  assert.deepEqual([...built.keys()].toSorted(), Object.keys(packed));
  const different = [...built].filter(([name, text]) => packed[name] !== text).map(([name]) => name);
  assert.deepEqual(different, [], 'run `npm run former-engine`, and both checks of stored worlds');
});
