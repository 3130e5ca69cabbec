// The manual keeps its shape: one short path, pages for look-up, and releases only on the upgrade pages.
import assert from 'node:assert/strict';
import test from 'node:test';
import { learningPath, PAGES, readPage } from '../support/manual.ts';

const PATH_WORDS_MAX = 7_000;
/** A studio should read at most 30,000 words, and it also looks some things up. */
const LIVE_GAME_WORDS_MAX = 28_000;
/** A version in a path or an address, such as `upgrade/0.5.0.md` or `10.0.0.1`, doesn't count. */
const DIARY = new RegExp(
  [
    /(?<![\w./-])0\.\d+\.\d+(?!\.?\w)/,
    /\b(?:this|that|first|last|next|earlier|later|newer) releases?\b/,
    /\b(?:now also|works? as before|(?:was|has been|which is) fixed|used to be)\b/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);
const MIXED_WORDS = /world's map\b|\bwithout a map\b|world (?:with|has) a map\b|smallest tile|zone's tiles|row's slot/i;

function linesWith(words: RegExp, pages: readonly string[]): readonly string[] {
  return pages.flatMap((page) =>
    readPage(page)
      .split('\n')
      .flatMap((line, index) => (words.test(line) ? [`${page}:${index + 1} ${words.exec(line)?.[0]}`] : [])),
  );
}

const outside = (start: string): readonly string[] => PAGES.filter((page) => !page.startsWith(start));
const countWords = (pages: readonly string[]): number => pages.map(readPage).join(' ').trim().split(/\s+/).length;

test('the README and the path have at most 7,000 words, code included', () => {
  const words = countWords(['README.md', ...learningPath()]);
  assert.ok(words <= PATH_WORDS_MAX, `${words} words: move details to a page for look-up`);
});

test('the README, the path and the pages of a live game have at most 28,000 words, code included', () => {
  const [, section = ''] = /^## A live game$(.*?)^## /ms.exec(readPage('docs/README.md')) ?? [];
  const pages = Array.from(section.matchAll(/\]\((.+?\.md)\)/g), ([, page]) => `docs/${page}`);
  assert.ok(pages.includes('docs/build/across-logs.md') && pages.includes('docs/operate/players.md'));
  const words = countWords(['README.md', ...learningPath(), ...pages]);
  assert.ok(words <= LIVE_GAME_WORDS_MAX, `${words} words: move a topic to a page for look-up`);
});

test('the path has all pages of docs/learn, and no other page names a next one', () => {
  assert.deepEqual(learningPath().toSorted(), PAGES.filter((page) => page.startsWith('docs/learn/')).sort());
  assert.deepEqual(linesWith(/^Next\b.*\]\(/, outside('docs/learn/')), []);
});

test('docs/README.md lists every page', () => {
  const index = readPage('docs/README.md');
  const unlisted = PAGES.filter((page) => !index.includes(`(${page.replace('docs/', '')})`));
  assert.deepEqual(unlisted, ['README.md', 'docs/README.md']);
});

test('only the upgrade pages speak of releases or fixes', () => {
  for (const line of ['Since 0.3.0.', 'Earlier releases refuse it.', 'That was fixed.']) assert.match(line, DIARY);
  assert.deepEqual(linesWith(DIARY, outside('docs/upgrade/')), []);
});

test('only the upgrade page speaks of API levels', () => {
  const pages = PAGES.filter((page) => !/^docs\/upgrade\/\d/.test(page));
  assert.deepEqual(linesWith(/\bapi ?levels?\b|\blevel [1-4]\b/i, [...pages, 'llms.txt']), []);
});

test('one page lists limits, and one defines terms', () => {
  assert.deepEqual(linesWith(/^##+ (?:Limits|Words|Glossary)$/, PAGES), []);
  const terms = readPage('docs/glossary.md').match(/(?<=^\| \*\*)[^*]+/gm) ?? assert.fail('no terms');
  assert.deepEqual(terms, [...new Set(terms)]);
});

test('no page calls the topology a map, a cell a tile, or a partition a slot', () => {
  assert.deepEqual(linesWith(MIXED_WORDS, PAGES), []);
});
