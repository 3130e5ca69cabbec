// A copy of the manual keeps the links whose files it has, and names the other files.
import assert from 'node:assert/strict';
import test from 'node:test';
import { relink } from '../../tools/links.ts';

const PLACES = new Map([
  ['docs/a.md', 'docs/a.md'],
  ['README.md', 'index.md'],
]);
const copied = (text: string): string => relink('docs/a.md', text, (path) => PLACES.get(path));

test('a link to a missing file becomes its path in the repository', () => {
  assert.equal(copied('See [the `log`](../src/log.ts).'), 'See the `log` (`src/log.ts` in the repository).');
  assert.equal(copied('[log](../test/log.test.ts), [`src/`](../src/)'), '`test/log.test.ts`, `src`');
  assert.equal(copied('[two\nlines](gone.md#b)'), 'two\nlines (`docs/gone.md` in the repository)');
});

test('a link follows a file that moves, and keeps its heading', () => {
  assert.equal(copied('[Why](../README.md#why)'), '[Why](../index.md#why)');
});

test('code, addresses and links to files that stay are left alone', () => {
  const text = '`[a](gone.md)` [b](https://example.com) [c](#c) [d](a.md#d)\n```ts\ncalls[name](gone);\n```\n';
  assert.equal(copied(text), text);
});
