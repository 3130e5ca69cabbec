import assert from 'node:assert/strict';
import { test } from 'node:test';
import { escapeControls, indentFurtherLines } from '../../src/base/plain-text.ts';
import { paintLine, piece } from '../../src/host/core/lines.ts';

const TEXTS = ['\x1b[2J', '\x1b]0;title\x07', '\x9b31m', 'a\rb', 'a\x08\x7f', '\u202egnp.exe', 'a\u2028b', '\x85'];
const ONLY_TEXT = /^[ -~\ufffd]*$/;

test('escaped output has no control character, and escaped JSON keeps its value', () => {
  for (const text of TEXTS) {
    assert.match(escapeControls(text), ONLY_TEXT);
    assert.deepEqual(JSON.parse(escapeControls(JSON.stringify({ [text]: `\\${text}` }))), { [text]: `\\${text}` });
  }
  assert.equal(escapeControls('Zoë\t王\n👩‍🚀'), 'Zoë\t王\n👩‍🚀');
});

test("a player's text can't begin a line of the screen or of a message", () => {
  for (const text of [...TEXTS, 'cat\nTROUBLE  forged'])
    assert.match(
      paintLine([piece(text)], (_, shown) => shown),
      ONLY_TEXT,
    );
  assert.doesNotMatch(indentFurtherLines('cat\nTROUBLE  forged'), /^TROUBLE/m);
});
