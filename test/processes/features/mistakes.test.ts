// The mistakes that people make in features: the compiler finds each, and says what its file shows.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { withWords } from '../../../tools/mistakes.ts';

test('the compiler answers each mistake with the words beside it', () => {
  for (const [path, text] of withWords()) {
    assert.equal(
      readFileSync(path, 'utf8'),
      text,
      `${path}: read what the compiler says now, then run \`npm run mistakes\``,
    );
    // Each mistake has a comment before it, and the compiler's words behind it.
    const mistakes = text.split('\n').filter((line) => /^\s*\/\/ [A-Z]/.test(line)).length - 1;
    const answers = text
      .split('\n')
      .filter((line, place, lines) => /\/\/! /.test(line) && !/\/\/! /.test(lines[place - 1] ?? '')).length;
    assert.equal(answers, mistakes, `${path}: a mistake is not found any more`);
  }
});
