// A studio's regular expressions end within the rule's budget, and give the answers that V8 gives.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { runInNewContext } from 'node:vm';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { countedPattern, programOf } from '../../src/adapters/node/patterns/counted-patterns.ts';
import { PatternWalk } from '../../src/adapters/node/patterns/pattern-walk.ts';
import { Random } from '../../src/base/random.ts';
import { BYTES_MAX, enterLogBudget, leaveLogBudget } from '../../src/base/rule-memory.ts';
import { REDUCED_STEPS_MAX, stepsTaken, useStepLimits, withinBudget } from '../../src/base/step-budget.ts';
import { studioFolder } from '../support/studio-folder.ts';

type Rule = (word: string) => unknown;

/** V8 alone needs about a second for this word, so a miss fails the test instead of hanging it. */
const POISON = `${'a'.repeat(26)}!`;
const PACKAGE = "const words = new RegExp('^(a+)+$'); exports.isWords = (word) => words.test(word)";
const EXPLODING = String.raw`/^(\w+\s?)+$/.test(word)
  /^(A+)+$/i.exec(word)
  /^(\p{L}+)+$/u.test(word)
  /^[\q{a|aa|aaa}]+$/v.test(word)
  /^(?=(a+)+$)/msd.test(word)
  /(?<=^b(a+)+)!/.test(word)
  /^(a*)*\1$/.test(word)
  /^(?<one>a+?)+?$/y.test(word)
  /^(?i:A|a)*$/.test(word)
  /^(?:a|a){0,30}$/.test(word)
  /a*a*a*a*a*a*a*b/.test(word)
  RegExp('^(a+)+$').test(word)
  new globalThis.RegExp(/^(a+)+$/, 'g').test(word)
  new (class extends RegExp {})('^(a+)+$').test(word)
  (() => { const R = RegExp, Same = R; return new Same('^(a+)+$').test(word) })()
  (({ RegExp: Made }) => Made('^(a+)+$').test(word))(globalThis)
  new ({ Pattern: RegExp }).Pattern('^(a+)+$').test(word)
  ((other) => new (other.constructor)('^(a+)+$').test(word))(/a/)
  Reflect.construct(RegExp, ['^(a+)+$']).test(word)
  RegExp.apply(null, ['^(a+)+$']).test(word)
  RegExp.prototype.exec.call(/^(a+)+$/, word)
  RegExp.prototype.test.call(/^(a+)+$/, word)
  Reflect.apply(RegExp.prototype.exec, /^(a+)+$/, [word])
  (() => { const run = /./.exec; return run.call(/^(a+)+$/, word) })()
  word.match('^(a+)+$')
  [...word.matchAll('^(a+)+$')]
  word.search('^(a+)+$')
  word.match(/^(a+)+$/g)
  [...word.matchAll(/^(a+)+$/g)]
  word.replace(/^(a+)+$/, '<$1>')
  word.replaceAll(/(a+)+$/g, (all) => all.length)
  word.split(/(a+)+$/)
  isWords(word)`.split('\n');

async function rulesOf(t: TestContext, expressions: readonly string[]): Promise<readonly Rule[]> {
  const folder = studioFolder(t);
  mkdirSync(join(folder, 'lib/node_modules/words'), { recursive: true });
  writeFileSync(join(folder, 'lib/node_modules/words/index.js'), PACKAGE);
  const rules = expressions.map((each) => `(word) => ${each}`).join(',\n');
  writeFileSync(join(folder, 'lib/main.ts'), `import { isWords } from 'words'\nexport default [${rules}]`);
  return (await loadModule(join(folder, 'lib/main.ts'), '')).exports['default'] as readonly Rule[];
}

test('every way to run an exploding pattern ends within the budget, and keeps its answers for other words', async (t) => {
  const rules = await rulesOf(t, EXPLODING);
  const usual = useStepLimits({ of: () => REDUCED_STEPS_MAX, exceeded() {} });
  t.after(() => useStepLimits(usual));
  for (const [at, text] of EXPLODING.entries()) {
    const rule = rules[at] ?? assert.fail();
    assert.throws(() => withinBudget('rule', rule, POISON), { stack: /Regular expressions count[^]*main\.ts/ }, text);
    for (const word of ['aaa', 'baa!', 'a\naa', '']) {
      const plain: unknown = runInNewContext(`const exports = {}; ${PACKAGE}; const { isWords } = exports; ${text}`, {
        word,
      });
      assert.equal(JSON.stringify(withinBudget('rule', rule, word)), JSON.stringify(plain), text);
    }
  }
});

test("a counted pattern passes for a plain one, and a studio's own `search` still gets its text", async (t) => {
  const [rule] = await rulesOf(t, [
    `{ const found = [/a/.constructor === RegExp, /a/g instanceof RegExp, String(/a/g), Object.keys(/a/)]
      ;/a/.test(word) && found.push(({ search: (text) => typeof text }).search(word))
      return found }`,
  ]);
  assert.deepEqual(
    withinBudget('rule', () => rule?.('a')),
    [true, true, '/a/g', [], 'string'],
  );
});

function stepsOf(pattern: RegExp, text: string): number {
  return withinBudget('rule', () => (countedPattern(pattern).test(text), stepsTaken()));
}

test('honest patterns stay far within the budget, also a filter of 2,000 words', () => {
  const chat = 'does anybody want to trade a sword for two potions? '.repeat(4);
  const words = Array.from({ length: 2_000 }, (_, at) => `word${at.toString(36)}`).join('|');
  assert.ok(stepsOf(/^[\w.]+@\w+(\.\w+)+$/, 'ann.lee@mail.example.org') < 300);
  assert.ok(stepsOf(new RegExp(`\\b(?:${words})\\b`, 'i'), chat) < 200_000);
  assert.ok(stepsOf(new RegExp(`\\b(?:${words})\\w*`, 'i'), chat) < 2_000_000);
});

test('beside the previous release, a pattern costs no step, because that release counts none', (t) => {
  t.after(leaveLogBudget);
  enterLogBudget(BYTES_MAX, true);
  assert.equal(stepsOf(/^(a+)+$/, 'aaaa!'), 0);
});

const ATOMS = String.raw`a a b A . \w \W \s [ab] [^a] 😀 ſ \b \B ^ $ \1 \2 \k<n> [\q{ab|a|}😀] \p{Lu} \01 {`.split(' ');
const GROUPS = ['(', '(', '(?:', '(?<n>', '(?=', '(?!', '(?<=', '(?<!', '(?i:', '(?-i:', '(?s:'];
const QUANTIFIERS = ['', '', '', '*', '+', '?', '*?', '+?', '??', '{2}', '{0,2}', '{1,3}?'];

test('the walk finds the same match as V8, for random patterns, flags and texts', () => {
  const random = new Random('patterns');
  const pick = (choices: readonly string[]): string => choices[random.integer(0, choices.length - 1)] ?? '';
  const some = (most: number, make: () => string): string[] => Array.from({ length: random.integer(1, most) }, make);
  const term = (depth: number): string =>
    (depth > 0 && random.integer(0, 2) === 0 ? `${pick(GROUPS)}${choice(depth - 1)})` : pick(ATOMS)) +
    pick(QUANTIFIERS);
  const choice = (depth: number): string => some(2, () => some(3, () => term(depth)).join('')).join('|');
  let compared = 0;
  for (let round = 0; round < 6_000; round++) {
    const pattern = validPattern(choice(2), pick(['', 'i', 'm', 's', 'u', 'iu', 'v', 'y']));
    const program = pattern && (programOf(pattern) ?? assert.fail(String(pattern)));
    for (let texts = 0; pattern !== undefined && program !== undefined && texts < 4; texts++, compared++) {
      const text = some(7, () => pick(['a', 'a', 'b', 'A', ' ', '\n', '😀', 's'])).join('');
      pattern.lastIndex = 0;
      const found = pattern.exec(text);
      // V8 can begin an empty match inside a surrogate pair, which the standard doesn't.
      if (found !== null && program.isWide && !text.slice(found.index).isWellFormed()) continue;
      const walked = new PatternWalk(program, text, test).find(0, pattern.sticky);
      const expected = found === null ? undefined : [found.index, found.index + found[0].length];
      assert.deepEqual(walked, expected, `${String(pattern)} on ${JSON.stringify(text)}`);
    }
  }
  assert.ok(compared > 5_000, String(compared));
});

function validPattern(source: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(source, flags);
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

test("a module's pattern begins each rule at the start of its text, and keeps its place within the rule", () => {
  const [rude, letter] = [countedPattern(/damn/g), countedPattern(/\w/y)];
  const twoLetters = (word: string): unknown => {
    const first = letter.exec(word)?.[0];
    assert.ok(withinBudget('index', () => rude.test('oh damn')));
    return [first, letter.exec(word)?.[0]];
  };
  for (let call = 0; call < 3; call++) assert.deepEqual(withinBudget('rule', twoLetters, 'abc'), ['a', 'b']);
});

test('a filter with more patterns than the node keeps still finds most of their programs', () => {
  const patterns = Array.from({ length: 1_000 }, (_, at) => new RegExp(`${'a'.repeat(190)}${at}`));
  // The first rounds push out the programs of other tests.
  for (let round = 0; round < 4; round++) for (const each of patterns) programOf(each);
  const programs = patterns.map((each) => programOf(each));
  const found = patterns.filter((each, at) => programOf(each) === programs[at]);
  assert.ok(found.length > 600 && found.length < 1_000, `${found.length} programs`);
});
