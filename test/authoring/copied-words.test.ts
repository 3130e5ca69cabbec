// An erasure blanks a plain text that copies a player's words, and none that resembles them by chance.
import assert from 'node:assert/strict';
import test from 'node:test';
import { authorsOfText, beginSources, endSources, noteRead } from '../../src/authoring/core/typed-texts.ts';

/** Returns whether a rule that has read this name would note its player as the author of the plain text. */
function isOwnedAfter(name: string, written: string): boolean {
  const outer = beginSources();
  noteRead({ player: { kind: 'player' }, name: { kind: 'text', blank: '-' } }, [{ player: 7, name }]);
  const authors = authorsOfText(written, { isPlain: true, isOwned: false });
  endSources(outer);
  return authors.includes(7);
}

test("a studio's word doesn't belong to a player whose name shares some of its letters", () => {
  assert.equal(isOwnedAfter('Wolfgang', 'wolf'), false);
  assert.equal(isOwnedAfter('Ash', 'flash'), false);
  assert.equal(isOwnedAfter('Ore', 'forest'), false);
});

test('a name in a sentence, and the beginning of a long text, belong to their player', () => {
  assert.equal(isOwnedAfter('Ash', "A flash hit Ash's house"), true);
  assert.equal(isOwnedAfter('王小明', '恭喜王小明获胜'), true);
  assert.equal(isOwnedAfter('I live in Elm Street', 'I live in El'), true);
});
