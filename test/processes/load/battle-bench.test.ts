// The benchmark `battle` still runs, on a real world with fewer players.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { untilNight } from '../../support/nightly.ts';

const MAIN = fileURLToPath(new URL('../../../bench/main.ts', import.meta.url));

test('the battle benchmark plays, and checks its books', { skip: untilNight }, async () => {
  const words = ['--conditions=bm-source', MAIN, 'battle', '1', 'players=40', 'warm-up=10', 'seconds=20'];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  assert.match(stderr, /The battle's books are right\. 80 wolves/);
  assert.match(stdout, /\| 40 \| small world \| \d/);
});
