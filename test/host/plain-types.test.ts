// Types as the compiler writes them, read as forms of a description.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { InvalidInputError } from '../../src/base/errors.ts';
import { TypeReader } from '../../src/host/code/call-answers.ts';

const formOf = (text: string) => new TypeReader(text, 0).form();
const text = { kind: 'text', min: 0, max: 60_000 };

test('each type of plain data has its form', () => {
  const forms: readonly (readonly [string, object])[] = [
    ['number', { kind: 'number' }],
    ['true | false', { kind: 'flag' }],
    ['"b" | "a\\"" | null', { kind: 'optional', of: { kind: 'word', words: ['a"', 'b'] } }],
    ['(string | null)[]', { kind: 'list', of: { kind: 'optional', of: text }, max: 60_000 }],
    ["{\n    readonly 'is-wet'?: boolean;\n    [x: string]: number;\n}", { kind: 'record', of: { kind: 'number' } }],
    [
      '{ a?: `x-${number}`; "b c": {}; }',
      { kind: 'object', fields: { a: { kind: 'optional', of: text }, 'b c': { kind: 'object', fields: {} } } },
    ],
    ['unknown', { kind: 'any' }],
    ['/*elided*/ any', { kind: 'any' }],
    ['never', { kind: 'nothing' }],
  ];
  for (const [written, form] of forms) assert.deepEqual(formOf(written), form, written);
});

test('a union has one form, in whatever order the compiler names its types', async () => {
  const members = ['"a"', '"b"', 'number', 'null', '{ a: number; }', '{ b: string; }[]', 'boolean'];
  const [first] = members;
  assert.ok(first !== undefined);
  await fc.assert(
    fc.property(fc.shuffledSubarray(members, { minLength: 1 }), (some) => {
      assert.deepEqual(formOf(some.join(' | ')), formOf(some.toSorted().join(' | ')));
    }),
  );
});

test('what no plain data has is refused', () => {
  for (const written of ['() => void', '{ a: number', 'import("x").Lot', '']) {
    assert.throws(() => new TypeReader(`{ of: ${written}; }`, 0).form(), InvalidInputError, written);
  }
});
