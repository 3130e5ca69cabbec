// Configuration files as people write them: read like JSON, or refused with the place.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { parseJsonText } from '../../src/adapters/json/json-text.ts';
import { InvalidInputError } from '../../src/base/errors.ts';

test('what is JSON is read as Node reads it', async () => {
  await fc.assert(
    fc.property(fc.json(), fc.constantFrom(0, 2), (text, indent) => {
      const value: unknown = JSON.parse(text);
      for (const comment of ['', '// the end'])
        assert.deepEqual(parseJsonText(JSON.stringify(value, null, indent) + comment), value);
    }),
  );
  assert.deepEqual(parseJsonText('{"__proto__":1}'), JSON.parse('{"__proto__":1}'));
  assert.deepEqual(parseJsonText('{"__proto__":{"a":1},}'), JSON.parse('{"__proto__":{"a":1}}'));
  assert.deepEqual(parseJsonText(' [-0.5e+3, 1E2, 0] '), [-500, 100, 0]);
});

test('comments and a comma behind the last item are no part of it', () => {
  const text = `// The world of "my" game
{
  "host": "http://a//b", /* not, a comment: { */
  "ports": [1, 2, /* the last */],
  // }
}
// the end`;
  assert.deepEqual(parseJsonText(text), { host: 'http://a//b', ports: [1, 2] });
});

test('what is no JSON is refused with its line and column, and what is wrong there', () => {
  const quotes = 'a name in double quotes or a value';
  for (const [text, place, needed, found] of [
    ['{"a": 1\r\n "b": 2}', 'line 2, column 2', 'a comma', 'it has "b"'],
    ['{"a": [1, 2', 'line 1, column 12', 'a comma or ]', 'the file ends'],
    ['{\n  "a" 1}', 'line 2, column 7', 'a colon', 'it has "1"'],
    ['{a: 1}', 'line 1, column 2', quotes, 'it has "a"'],
    ["['x']", 'line 1, column 2', quotes, `it has "'x'"`],
    ['[“x”]', 'line 1, column 2', quotes, 'it has "“x”"'],
    ['[\u00a01]', 'line 1, column 2', quotes, 'it has an invisible character, such as a non-breaking space'],
    ['[1,,2]', 'line 1, column 4', 'a value', 'it has ","'],
    ['["C:\\data"]', 'line 1, column 2', '\\\\ for each backslash', 'it has "C:\\data"'],
    ['["a\n"]', 'line 1, column 2', 'a text that ends on its line', 'it has "a'],
    ['[01]', 'line 1, column 3', 'a comma', 'it has "1"'],
    ['{} {}', 'line 1, column 4', 'the end of the file', 'it has "{"'],
    ['', 'line 1, column 1', 'a value', 'the file ends'],
    ['['.repeat(100_000), 'line 1, column 1001', 'at most 1000 open brackets', 'it has "["'],
  ] as const) {
    assert.throws(
      () => parseJsonText(text),
      new InvalidInputError(`${place}: JSON needs ${needed} here, but ${found}`),
    );
  }
});
