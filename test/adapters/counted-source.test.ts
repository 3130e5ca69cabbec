// Counting steps changes nothing else about a studio's code.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { runInNewContext } from 'node:vm';
import { isFromAsyncCode } from '../../src/adapters/node/code/counted-source.ts';
import { tryKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { StepLimitError, useStepLimits, withinBudget } from '../../src/base/step-budget.ts';
import { studioFolder } from '../support/studio-folder.ts';

type Functions = Record<string, () => unknown>;

/** Returns the module as `dev` loads it, and as nodes load its kept copy. */
async function loadBoth(t: TestContext, files: Record<string, string>) {
  const folder = studioFolder(t);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const loaded = await loadModule(join(folder, 'main.ts'), '');
  return [loaded.exports, await tryKept(loaded)] as Functions[];
}

test('every kind of loop and function counts, in TypeScript and in CommonJS', async (t) => {
  const modules = await loadBoth(t, {
    'old.cjs': 'exports.common = function () { for (;;); }',
    'main.ts': `\ufeffexport { common } from './old.cjs';
      export const plain = <T,>(): T => { while (true) {} };
      export function once() { do{continue}while (true) }
      export function labelled() { outer: for (;;) for (const key in { a: 1 }) continue outer; }
      export function growing() { const list = [1]; for (const each of list) list.push(each); }
      export const spread = () => [...{ [Symbol.iterator]: () => ({ next: () => ({ done: false }) }) }];
      export function method() { const set = new Set([0]); class A { static #add(n: number) { set.add(n + 1); } static go = set.forEach(A.#add); } }
      export function stubborn() { for (;;) try { plain(); } catch { continue; } }`,
  });
  const usual = useStepLimits({ of: () => 1_000, exceeded() {} });
  try {
    const rules = modules.flatMap((module) => Object.entries(module).filter(([name]) => name !== '__esModule'));
    assert.equal(rules.length, 16);
    for (const [name, rule] of rules) assert.throws(() => withinBudget(name, rule), StepLimitError, name);
  } finally {
    useStepLimits(usual);
  }
});

test('counted code keeps its meaning, and its errors keep their line and column', async (t) => {
  const failing = 'export const fail = () => [1].map(() => { for (;;) throw new Error("é"); });';
  const modules = await loadBoth(t, {
    'old.cjs': 'exports.strict = function () { "use strict"\n return this === undefined }',
    'main.ts': `${failing}
      import { strict } from './old.cjs'
      const found: unknown[] = [strict()]
      const curried = () => () => {}
      [1].forEach((one) => found.push(one))
      if (found.length > 5) while (false) found.push('loop'); else found.push('else')
      class Late extends Array { own = 2; constructor() { super() } }
      found.push(new Late().own, (() => ({ a: 3 }) as const)().a, (true ? () => 4 : 0)())
      export const results = () => found
      export const portable = () => 5`,
  });
  for (const { results, portable, fail } of modules) {
    assert.deepEqual(results?.(), [true, 1, 'else', 2, 3, 4]);
    assert.equal(runInNewContext(`(${String(portable)})()`), 5);
    assert.throws(() => fail?.(), { stack: new RegExp(`main\\.ts:1:${failing.indexOf('new Error') + 1}\\n`) });
  }
});

test("a node tells the errors of a studio's async functions from those that interrupt its own code", async (t) => {
  const modules = await loadBoth(t, {
    'main.ts': `export const plain = () => JSON.parse('{');
      export async function waiting() {
        plain();
      }`,
  });
  for (const { plain, waiting } of modules) {
    await assert.rejects(async () => waiting?.(), isFromAsyncCode);
    await assert.rejects(
      async () => plain?.(),
      (cause) => !isFromAsyncCode(cause),
    );
  }
});

test('an endless loop that fills a collection gets no spare steps', async (t) => {
  const [module] = await loadBoth(t, {
    'main.ts': `const list = { length: 0, push: Boolean };
      export const fill = () => { while (list.length < 3) list.push({}); };
      export const count = () => { let sum = 0; while (sum < 21e6) sum++; return sum; };`,
  });
  const { fill, count } = module as Record<'fill' | 'count', () => unknown>;
  const usual = useStepLimits({ of: () => 20_000_000, exceeded() {}, hasSpare: () => true });
  t.after(() => useStepLimits(usual));
  assert.throws(() => withinBudget('fill', fill), /more than 20000000 steps/);
  assert.equal(withinBudget('count', count), 21e6);
});
