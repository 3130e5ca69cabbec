// The Phaser template stays small. `test/processes/templates/phaser-template.test.ts` plays it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';

test('the Phaser template has under 40 lines of network glue, with comments and blank lines', () => {
  const read = (name: string) => readFileSync(new URL(`../../examples/phaser/page/${name}`, import.meta.url), 'utf8');
  assert.ok((read('entrance.ts') + read('net.ts')).split('\n').length < 40);
});
