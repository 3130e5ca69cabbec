// The texts that lead newcomers through the code: what they say is what happens.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { traces } from '../../../tools/traces.ts';

const LINES_MAX = 40;

test('a trade, a craft and a friend go the way that their texts tell', async () => {
  for (const { path, text } of await traces()) {
    const file = join(import.meta.dirname, '../../..', path);
    const written = existsSync(file) ? readFileSync(file, 'utf8') : '';
    assert.equal(
      written,
      text,
      `${path}: this call takes another way now. Run \`npm run traces\`, and read what has changed`,
    );
    assert.ok(
      text.split('\n').length <= LINES_MAX,
      `${path} is too long to read: take words out of tools/traces/words.ts`,
    );
  }
});
