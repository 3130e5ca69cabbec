// No size that a player sends lets one call fill a small heap.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { BYTES_MAX, enterLogBudget, leaveLogBudget } from '../../src/base/rule-memory.ts';
import { withStandIn } from '../../src/base/sealing/stand-in.ts';
import { StepLimitError, stepsTaken, withinBudget } from '../../src/base/step-budget.ts';
import { studioFolder } from '../support/studio-folder.ts';

type Rule = (n: number) => unknown;

const SMALL_BUDGET = 8_000_000;
const SEALED = { name: 'rule', player: 0, isSealed: true, nowMs: () => 0, random: () => 0 };

/** Each is the body of a rule, with a number `n` that needs more than the small budget. */
const GREEDY: Readonly<Record<string, number>> = {
  'return Array.from({ length: n }, () => ({ eyes: 3, bonus: 0 })).length': 240_000,
  'return new Set(Array(n).keys()).size': 900_000,
  'return new Float64Array(n).length': 1e9,
  'const { from } = Array; return from({ length: String(n) }).length': 1e9,
  'const list = []; list.length = n; return list.fill(0).length': 1e9,
  'const list = []; list[n] = 1; return list.join().length': 1e9,
  'const all = []; for (let at = 0; at < n; at++) all.push({ at }); return all.length': 1e6,
  'const all = []; for (let at = 0; at < n; at++) all[at] = at.toString(2); return all.length': 5e5,
  'return word.repeat(n).length': 1e7,
  "return word['padEnd'](n).length": 1e8,
  'return word.padStart(n, word).length': 1e8,
  'const all = []; for (let at = 0; at < n; at++) all.push(word.padEnd(1e5).slice(1)); return all.length': 1e4,
  'return Array(n).fill(1).join(line).length': 1e5,
  'return Array(n).fill(line).join().length': 1e5,
  'return String(Array(n).fill(row)).length': 1e5,
  'return Array(n).fill(row).flat().length': 1e5,
  'return Array(n).fill(0).flatMap(() => row).length': 1e5,
  'return [].concat(...Array(n).fill(row)).length': 5_000,
  'let list = []; while (n--) list = [list, list]; return list.flat(Infinity).length': 60,
  'let list = [1]; while (n--) list = [list, list]; return JSON.stringify(list).length': 60,
  'return JSON.stringify(Array(n).fill({ line })).length': 1e5,
  "return 'a'.repeat(n).replaceAll('a', line).length": 1e5,
  "return 'a'.repeat(n).replace(/a/g, '$`').length": 1e4,
  "return Array(n).fill(line).join('').split('').length": 1_000,
  'let text = word; while (n--) text = text.concat(text); return text.length': 24,
  'const twice = (text, n) => (n > 0 ? twice(text + text, n - 1) : text); return twice(word, n).length': 24,
  'let [a, b] = [word, word]; while (n--) [a, b] = [b, `${a}${b}`]; return b.length': 35,
  "let all = ''; while (n--) all += line; return all.length": 1e4,
  'return (3n ** BigInt(n)) % 7n': 5e8,
  'return ((1n << 4_000n) ** BigInt(n)) % 7n': 1e5,
  'return (1n << BigInt(n)) % 7n': 1e9,
  'let x = 3n; while (n--) x *= x; return x % 7n': 29,
  'let x = 3n; while (n--) x = x * x; return x % 7n': 29,
  'let x = 1n; for (let at = 1n; at <= n; at++) x *= at; return x % 7n': 1e7,
};
const HEAD = "const word = 'gold', line = 'x'.repeat(1_000), row = Array(1_000).fill(1);";

async function rulesOf(t: TestContext, bodies: readonly string[]): Promise<readonly Rule[]> {
  const file = join(studioFolder(t), 'main.ts');
  writeFileSync(file, `${HEAD}\nexport default [${bodies.map((body) => `(n) => { ${body} }`).join(',\n')}]`);
  t.after(leaveLogBudget);
  return (await loadModule(file, '')).exports['default'] as readonly Rule[];
}

function asRule(run: () => unknown): unknown {
  return withinBudget('rule', () => withStandIn(SEALED, run));
}

test('a rule ends before it makes a value beyond its memory, and small sizes give their usual results', async (t) => {
  const rules = await rulesOf(t, Object.keys(GREEDY));
  enterLogBudget(SMALL_BUDGET, false);
  for (const [at, [body, n]] of Object.entries(GREEDY).entries()) {
    const rule = rules[at] ?? assert.fail();
    assert.throws(() => asRule(() => rule(n)), { stack: /^StepLimitError[^]*main\.ts/ }, body);
    assert.equal(
      asRule(() => rule(3)),
      new Function('n', HEAD + body)(3),
      body,
    );
  }
});

test("a rule can't catch the end of its memory, and a schema has the same budget", async (t) => {
  const [stubborn, schema] = await rulesOf(t, ['try { word.repeat(n) } catch {}', 'return new Array(n).length']);
  enterLogBudget(SMALL_BUDGET, false);
  assert.throws(() => asRule(() => stubborn?.(1e8)), /8 MB of memory can't hold/);
  assert.throws(() => withinBudget('a schema', () => schema?.(2e6)), StepLimitError);
});

test('beside the previous release, a rule counts only what that release counts', async (t) => {
  const [rule] = await rulesOf(t, ['return word.padEnd(n).length + Number((2n ** BigInt(n)) % 2n)']);
  enterLogBudget(BYTES_MAX, true);
  assert.deepEqual(
    asRule(() => [rule?.(1e6), stepsTaken()]),
    [1e6, 1],
  );
});
