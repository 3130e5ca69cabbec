// Counting steps changes nothing else about a studio's code.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { runInNewContext } from 'node:vm';
import { isFromAsyncCode } from '../../src/adapters/node/code/counted-source.ts';
import { tryKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { withStandIn } from '../../src/base/sealing/stand-in.ts';
import {
  addReadSteps,
  countBytes,
  raiseBudget,
  StepLimitError,
  stepsTaken,
  useStepLimits,
  withinBudget,
} from '../../src/base/step-budget.ts';
import { SIZE_COUNTERS } from '../../src/base/value-sizes.ts';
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

test('a counted CommonJS module exports the names that Node.js finds in its own text', async (t) => {
  const modules = await loadBoth(t, {
    'one.cjs': 'const list = [1]; module.exports = { list, copy: list.slice() }',
    'two.cjs': "exports.parts = 'a b'.split(' '); Object.defineProperty(exports, 'all', { value: [...'ab'] })",
    'both.cjs': "module.exports = { ...require('./one.cjs'), ...require('./two.cjs') }",
    'main.ts': "export { list, copy, parts } from './both.cjs'; export { all } from './two.cjs'",
  });
  for (const { list, copy, parts, all } of modules) assert.equal(String([list, copy, parts, all]), '1,1,a,b,a,b');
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

test('a rule counts as in stored logs, whichever tree a newer parser makes of its types and imports', async (t) => {
  const modules = await loadBoth(t, {
    'main.ts': `export function typed(name: string) { const id: \`item-\${string}\` = name; }
      export const lazy = (folder: string, name: string) => import(folder + name);`,
  });
  for (const { typed, lazy } of modules) {
    assert.match(String(typed), /\$bluemarbleTakes\(32\)/);
    assert.match(String(lazy), /\$bluemarble_grown/);
  }
});

/** Runs a rule that has used its usual steps, and all but a megabyte. It declares further steps. */
function nearItsLimits(rule: () => unknown): unknown {
  const usual = useStepLimits({ of: () => 20_000_000, exceeded() {} });
  try {
    return withinBudget('rule', () => {
      raiseBudget(22_000_000);
      addReadSteps(20_000_000);
      countBytes(799_000_000);
      try {
        return rule();
      } finally {
        assert.ok(stepsTaken() < 21_000_000, String(rule));
      }
    });
  } finally {
    useStepLimits(usual);
  }
}

test('an endless loop that fills the memory ends, although it has spare or declared steps', async (t) => {
  const [module = {}] = await loadBoth(t, {
    'main.ts': `const keep = (list, each) => list?.push(each), link = (next) => ({ next });
      class Link { constructor(next) { this.next = next } }
      function* numbers() { for (;;) yield 1 }
      export function helper() { const list = []; for (;;) keep(list, 1) }
      export function indexed() { const list = []; for (let at = 0; ; at++) list[at] = at }
      export function chain() { let head; while (true) head = link(head) }
      export function inHead() { for (let head; ; head = new Link(head)); }
      export function closures() { let last; for (;;) { const before = last; last = () => before } }
      export function text(piece = 'ab') { let all = ''; for (;;) all += piece }
      export function member(piece = 'ab') { const log = { all: '' }; for (;;) log.all = log.all + piece }
      export const generated = () => Array.from(numbers())
      export const tree = (depth = 60) => depth && [tree(depth - 1), tree(depth - 1)]`,
  });
  assert.equal(Object.keys(module).length, 9);
  for (const [name, rule] of Object.entries(module))
    assert.throws(() => nearItsLimits(rule), /made more than about 800 MB/, name);
});

test('a long loop keeps its larger budget if it only computes, or seldom keeps a value', async (t) => {
  const [module] = await loadBoth(t, {
    'main.ts': `export function search() {
      let sum = 0
      const found = []
      for (const at of [].keys.call({ length: 300_000 })) {
        sum += at
        if (at === 7) found.push({ at })
        else if (at < 0) throw new Error('never')
        else continue
        found.push(sum)
      }
      return found
    }`,
  });
  const { search } = module as Record<'search', () => unknown>;
  assert.deepEqual(nearItsLimits(search), [{ at: 7 }, 28]);
});

/** Runs a function as a sealed rule, or as a stock feature's. */
function asRule(rule: () => unknown, isSealed: boolean): unknown {
  const standIn = { name: 'rule', player: 0, isSealed, nowMs: () => 0, random: () => 0 };
  return withinBudget('rule', () => withStandIn(standIn, rule));
}

test('a rule that would fill the heap through built-in functions runs out of steps first', async (t) => {
  const modules = await loadBoth(t, {
    'main.ts': `const many = 3e9, big = Array.from({ length: 5_000 }, (_, at) => at), text = big.join();
      const byName = Object.fromEntries(big.map((at) => ['n' + at, at]));
      export const filled = () => new Array(many).fill(0).length
      export const ranged = () => [...Array(many).keys()].length
      export const listed = () => Array.from({ length: many }).length
      export const typed = () => new Float64Array(many).fill(1).length
      export const letters = () => 'x'.repeat(4e8).split('').length
      export function padded() { const line = 'x'.padEnd(4e8); return line.split('') }
      export function doubled() { let list = [1]; for (;;) list = list.concat(list) }
      export function paths() { const queue = [[0, []]]; for (const [at, path] of queue) queue.push([at, [...path, at]]) }
      export function sorted() { const all = []; for (;;) all.push({ list: big.slice().reverse() as number[] }) }
      export function sets() { const all = []; for (;;) all.push(all.length < 0 ? null : new Set(big)) }
      export function objects() { const all = []; for (;;) all.push({ ...byName, [all.length]: 1 }) }
      export function texts() { const all = []; for (;;) all.push(text?.split(',')) }
      export function stubborn() { for (;;) try { filled() } catch { continue } }`,
  });
  const usual = useStepLimits({ of: () => 100_000, exceeded() {} });
  t.after(() => useStepLimits(usual));
  const rules = modules.flatMap((module) => Object.entries(module));
  assert.equal(rules.length, 26);
  for (const [name, rule] of rules)
    assert.throws(() => asRule(rule, true), { stack: /^StepLimitError.*Large lists.*\n.*main\.ts/ }, name);
});

test('each common way to copy a large value costs steps by its size', async (t) => {
  /** Each copy takes at least so many bytes for each of 1,000 elements. */
  const copies = {
    'structuredClone({ state: { rows } }).state': 64,
    'structuredClone(new Map([[1, new Set([cells])]]))': 8,
    'structuredClone(ring)': 64,
    'JSON.parse(json).state': 64,
    'JSON.stringify(rows)': 16,
    'all.push(...big)': 8,
    'all.unshift(0, ...big.slice(), ...big, 1)': 16,
    'all.splice(0, 0, ...map.values())': 8,
    'all.push(...map)': 64,
    'all.push(...(big ?? []))': 8,
    'all.push(...(big ? big : []))': 8,
    'all.push(...[0].flatMap(() => big))': 8,
    'Array.prototype.push.apply(all, big)': 8,
    'Object.assign({}, byName).n1': 32,
    'Object.assign({}, ...[byName])': 32,
    '{ ...byName }': 32,
    '(({ n1, ...rest }) => rest)(byName)': 32,
    '(() => { const [head, ...tail] = big\n return tail })()': 8,
    'Object.entries(byName)': 64,
    'Object.entries(byName).toReversed().slice(1)': 64,
    '[...map]': 64,
    'Array.from(map)': 64,
    'new Map(map)': 32,
    'set.difference(new Set())': 32,
    '[big].flat()': 8,
    'new Float64Array(cells)': 8,
    'cells.buffer.slice(0)': 8,
    'Buffer.alloc(8_000)': 8,
    'json.toUpperCase()': 16,
    "json.split(',')": 32,
    "(() => { let text = 'ab'; for (let at = 0; at < 12; at++) text += text })()": 8,
    "(() => { const it = { text: 'ab' }; for (let at = 0; at < 12; at++) it.text = `${it.text},${it.text}` })()": 8,
  };
  const [module] = await loadBoth(t, {
    'main.ts': `const big = Array.from({ length: 1_000 }, (_, at) => at), cells = Float64Array.from(big)
      const rows = big.map((at) => ({ x: at, y: at })), json = JSON.stringify({ state: { rows } })
      const map = new Map(big.entries()), set = new Set(big), byName = Object.fromEntries(big.map((at) => ['n' + at, at]))
      const ring = big.map(() => ({}))
      ring.forEach((each, at) => Object.freeze(Object.assign(each, { last: ring.at(at - 1), first: ring[0] })))
      export default [${Object.keys(copies).map((copy) => `(all = []) => { const made = ${copy} }`)}]`,
  });
  const rules = module?.['default'] as unknown as readonly (() => void)[];
  for (const [at, [copy, bytes]] of Object.entries(copies).entries()) {
    const stepsOf = (isSealed: boolean) => asRule(() => (rules[at]?.(), stepsTaken()), isSealed) as number;
    const [before, steps] = [stepsOf(false), stepsOf(true)];
    assert.ok(before < 20 && steps >= (bytes * 1_000) / 16 && steps < 100_000, `${copy}: ${before}, then ${steps}`);
  }
});

test('a deep copy costs the same steps whether or not a state shares its parts', () => {
  const stepsOf = (value: unknown) => asRule(() => (SIZE_COUNTERS.deep(value), stepsTaken()), true);
  const chain = Array.from({ length: 200 }).reduce((next) => ({ next }), null);
  const states = {
    rows: (part: () => object) => [0, 1].map(() => Object.freeze({ list: Object.freeze(part()) })),
    'a hand-written state': (part: () => object) => new Map([0, 1].map((key) => [key, { list: part() }])),
    'rows beside a long chain': (part: () => object) => [chain, Object.freeze(part()), Object.freeze(part()), chain],
    'a cycle': (part: () => object) => {
      const guild = { members: new Array<object>() };
      guild.members.push({ guild, list: part() }, { guild, list: part() });
      return guild;
    },
  };
  for (const [name, stateOf] of Object.entries(states)) {
    const shared = Array(100).fill(1);
    assert.equal(stepsOf(stateOf(() => shared)), stepsOf(stateOf(() => [...shared])), name);
  }
});

test('a rule that makes too many small objects ends before its steps do', async (t) => {
  const [{ grow } = {}] = await loadBoth(t, {
    'main.ts': 'export function grow() { const all = []; for (let at = 0; at < 100; at++) all.push({ at }); return 1 }',
  });
  const late = () => (countBytes(800_000_000 - 10_000), grow?.());
  assert.throws(() => asRule(late, true), { stack: /^StepLimitError: rule made more than about 800 MB.*\n.*main\.ts/ });
  assert.equal(asRule(late, false), 1);
});

test('large values cost steps only from API level 4, and change no result or error', async (t) => {
  const noLists =
    `none; (none); list.missing; list.length; list[list.length]; list['no such']; list.slice(1)[20]; this.#own
    list.slice(9).pop(); list.at(0); 'a'.match(/b/); JSON.parse('null'); none?.slice(); none ? list : none
    list ? list.at(9) : 0; none ?? none; none && [1]; list.length ?? []; none.deep; list.missing()
    clans.map(); clans.filter(1).slice(); Object.keys(none); none ?? clans.map(); none || []; list?.[9]; list?.missing; none?.a.b
    clans.join(); (0, none); \`a\`.length; -1; null; undefined; ({}); new Date(0); !list; list[0 + 9]; list[-1]; (none = none)
    list ? clans.map() : 0; list ? none ?? none : 0; (() => {})(); (() => {}); new.target; list[list]; Array.from(none)
    clans.concat(); clans.with()`.split(/[;\n]/);
  const additions = noLists.flatMap((each) =>
    [`...${each}`, `1, ...${each}`, `...${each}, 1`, `...list, ...${each}`].map((all) => `(none) => [].push(${all})`),
  );
  const source = `const list = [3, 1, 2], clans = { join: () => 9e15, from: (at) => at, repeat: (ms) => ms, map() {}, concat: () => null, with: () => 5, filter: () => ({ slice() {} }) }
      const cells = Array(1_000).fill(0), grid = { values: () => cells }, pet = { move: () => 0 }
      export function copy() { const seen = grid.values(); return [...new Array(1_000).fill(0)].length + [].concat(list).length }
      export function minified(e){if(e)return 1;else(e||pet).move(1)||(e=2);do(pet).move()||e++;while(0);return[...list,e]}
      export function results() {
        const first = [...list].sort()
        ;[0].map((at) => first.push(at))
        const none = list.missing?.slice(1).length, chain = list?.slice(1).length
        return [first, none, chain, clans.join(), clans.from(9e15), clans.repeat(9e15), Date.parse('2030-01-01')]
      }
      export const portable = () => [...[1, 2]].concat(3)
      export const calling = () => { const made = [...list].slice(1).missing() }
      export const spreading = () => { const made = [...list.missing] }
      export const iterating = () => { for (const each of JSON.parse('1')); }
      export const unpacking = () => { const { one } = JSON.parse('null') }
      export function adding() {
        const all = [], [one, ...others] = list, { length, ...fields } = list
        all.push(...new Set(list), ...'ab', ...list.slice(1), 0)
        all.unshift(one, ...list.values())
        let sum = 1; sum += sum
        return [all, others, fields, sum, Object.assign({}, null, list, ...[{ a: 1 }]), JSON.parse('[1]')]
      }
      export const addingNothing = () => new (class {
        #own
        all = [${additions}]
      })().all.map((add) => { try { add() } catch ({ message }) { return message } })
      export const addingTo = () => clans.push(...list)
      export const negative = () => new Array(-1)`;
  const plain = runInNewContext(`${source.replaceAll('export ', '')}
    ;({ results, minified, calling, spreading, iterating, unpacking, negative,
      adding, addingNothing, addingTo })`) as Functions;
  const outcomeOf = (run: () => unknown) => {
    try {
      return JSON.stringify(run());
    } catch (cause) {
      return String(cause);
    }
  };
  for (const module of await loadBoth(t, { 'main.ts': source })) {
    const stepsOfCopy = (isSealed: boolean) => asRule(() => (module['copy']?.(), stepsTaken()), isSealed);
    assert.deepEqual([stepsOfCopy(false), stepsOfCopy(true)], [2, 502]);
    assert.equal(runInNewContext(`(${String(module['portable'])})().join()`), '1,2,3');
    for (const [name, rule] of Object.entries(plain))
      for (const isSealed of [false, true])
        assert.equal(
          outcomeOf(() => asRule(() => module[name]?.(), isSealed)),
          outcomeOf(rule),
        );
  }
});
