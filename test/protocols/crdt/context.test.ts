// Contexts with very many spans, as a copy has them while it's being fed.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { atOnce } from '../../../src/base/slices.ts';
import { decodeInSlices, encodeInSlices } from '../../../src/protocols/crdt/codec.ts';
import { SPANS_PER_SLICE } from '../../../src/protocols/crdt/context.ts';
import { Context, decodeContext, encodeContext, ORSet, State } from '../../../src/protocols/crdt/index.ts';

const NUMBERS = 3_000;
const MANY = 10 * SPANS_PER_SLICE;

/** Every second number, from `first` on. */
function comb(count: number, first: number): Context {
  const context = new Context();
  for (let i = 0; i < count; i++) context.add(1, first + i * 2);
  return context;
}

/** The rows of a context that has the numbers for which `has` is true. */
function rowsOf(has: (number: number) => boolean): Context['rows'] {
  const spans: number[] = [];
  for (let number = 1; number <= NUMBERS * 2; number++) {
    if (!has(number)) continue;
    if (spans.at(-1) === number - 1) spans[spans.length - 1] = number;
    else spans.push(number, number);
  }
  return spans.length === 0 ? [] : [{ replica: 1, spans }];
}

const numberUpTo = (max: number): fc.Arbitrary<number> => fc.noBias(fc.integer({ min: 1, max }));
const additions = fc.array(fc.tuple(numberUpTo(NUMBERS), fc.oneof(numberUpTo(3), numberUpTo(3), numberUpTo(700))));
const filled = fc.tuple(numberUpTo(NUMBERS / 2), numberUpTo(4), additions).map(([count, first, spans]) => {
  const context = comb(count, first);
  const numbers = new Set(Array.from({ length: count }, (_, i) => first + i * 2));
  for (const [from, length] of spans) {
    context.add(1, from, from + length - 1);
    for (let i = 0; i < length; i++) numbers.add(from + i);
  }
  return { context, numbers };
});

test('a context of many pages behaves like a set of numbers', async () => {
  const property = fc.property(filled, filled, (a, b) => {
    const own = rowsOf((number) => a.numbers.has(number));
    const both = rowsOf((number) => a.numbers.has(number) || b.numbers.has(number));
    const rest = rowsOf((number) => a.numbers.has(number) && !b.numbers.has(number));
    assert.deepEqual(a.context.rows, own);
    assert.deepEqual(
      rowsOf((number) => a.context.has(1, number)),
      own,
    );
    assert.deepEqual(a.context.without(b.context).rows, rest);
    assert.equal(b.context.covers(a.context), rest.length === 0);
    assert.deepEqual(atOnce(a.context.unionInSlices(b.context)).rows, both);
    const read = decodeContext(encodeContext(a.context));
    assert.deepEqual(read.kind === 'done' && read.value.rows, own);
    a.context.join(b.context);
    assert.deepEqual(a.context.rows, both);
    assert.ok(a.context.covers(b.context));
    assert.deepEqual(encodeContext(a.context), encodeContext(new Context(both)), 'pages leave no trace in the bytes');
    a.context.cut(1, NUMBERS / 2);
    assert.deepEqual(
      a.context.rows,
      rowsOf((n) => n <= NUMBERS / 2 && (a.numbers.has(n) || b.numbers.has(n))),
    );
  });
  await fc.assert(property, { numRuns: 60, seed: 1 });
});

test('a join rewrites as much of a large context as of a small one', () => {
  const rewritten = [MANY / 2, MANY * 2].map((count) => {
    const context = comb(count, 1);
    const before = new Map(context.pagedRows[0]?.pages.map((page) => [page, page.join()]));
    const message = new Context();
    for (let i = 1; i <= 100; i++) message.add(1, i * 400);
    context.join(message);
    const changed = context.pagedRows[0]?.pages.filter((page) => before.get(page) !== page.join());
    return changed?.flat().length ?? 0;
  });
  assert.ok((rewritten[0] ?? 0) > 0);
  assert.equal(rewritten[1], rewritten[0]);
});

test('each step with a long context pauses after a bounded number of spans', () => {
  const context = comb(MANY, 2);
  const delta = new State(ORSet.shape, { context });
  const steps = {
    subtracting: new Context([{ replica: 1, spans: [1, MANY * 2] }]).withoutInSlices(context),
    encoding: encodeInSlices(delta),
    decoding: decodeInSlices(ORSet, atOnce(encodeInSlices(delta))),
    joining: new State(ORSet.shape).joinInSlices(delta),
  };
  for (const [name, step] of Object.entries(steps)) assert.ok([...step].length >= MANY / SPANS_PER_SLICE - 1, name);
});

test('a union in slices has the numbers that came meanwhile, also from another union', () => {
  const [context, expected] = [comb(MANY, 1), comb(MANY, 1)];
  const [first, second] = [comb(MANY, MANY), comb(MANY / 4, 2)];
  const slow = context.unionInSlices(first);
  let step = slow.next();
  for (let slices = 1; step.done !== true; slices++, step = slow.next()) {
    for (const each of [context, expected]) {
      each.add(1, MANY - slices * 1_000, MANY - slices * 1_000 + 600);
      each.add(1, each.last(1) + 1);
      each.add(slices + 1, 1);
    }
    if (slices === 15) context.adopt(atOnce(context.unionInSlices(second)));
  }
  context.adopt(step.value);
  for (const each of [first, second]) expected.join(each);
  assert.deepEqual(context.rows, expected.rows);
});
