// The Phaser template stays small. `test/processes/phaser-template.test.ts` plays it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';

test('the Phaser template has under 40 lines of network glue, with comments and blank lines', () => {
  const glue = readFileSync(new URL('../../examples/phaser/page/net.ts', import.meta.url), 'utf8');
  assert.ok(glue.split('\n').length < 40);
});
