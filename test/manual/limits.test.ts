// The page of limits has only tables, and takes its values from the code. test/checks.test.ts compares those values.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Sources, withLimits } from '../../tools/reference/limits.ts';
import { readPage } from '../support/manual.ts';

const PAGE = readPage('docs/reference/limits.md');
const FILES: Readonly<Record<string, string>> = {
  'src/wire/frame.ts': 'export const FRAME_BYTES_MAX: number = 32 * 1024;',
  'src/client/frame.ts': 'const OTHER = 1;',
  'src/gateway/pace.ts': `import { FRAME_BYTES_MAX } from '../wire/frame.ts';
const PACE: Pace = {
  // One call in two seconds.
  everyMs: 2_000,
  burst: FRAME_BYTES_MAX / 8,
};`,
};
const SOURCES: Sources = { paths: Object.keys(FILES), read: (path) => FILES[path] ?? '' };

test("a changed constant changes its value on the page, in the page's unit", () => {
  const row = (size: string, time: string, burst: string): string =>
    `| frames | ${size}<!--frame: FRAME_BYTES_MAX-->, ${time}<!--pace: PACE.everyMs--> | ${burst}<!--pace: PACE.burst--> |`;
  assert.equal(withLimits(row('16 KiB', '1 s', '7'), SOURCES), row('32 KiB', '2 s', '4,096'));
});

test('a value without a source is refused, and so is a source that is gone', () => {
  assert.throws(() => withLimits('| frames | 16 KiB | closed |', SOURCES), /without a source/);
  assert.throws(() => withLimits('| frames | 16<!--frame: GONE_MAX--> | closed |', SOURCES), /declares GONE_MAX/);
  assert.throws(() => withLimits('| frames | 16<!--pace: PACE.gone--> | closed |', SOURCES), /gives no number/);
});

test('the page has tables, and no prose but two pointers to other pages', () => {
  const prose = PAGE.split('\n').filter((line) => !/^(?:$|#|\||<!--)/.test(line));
  assert.ok(prose.length <= 2, `move behaviour to its subject's page:\n${prose.join('\n')}`);
});

test('each limit that a node can report has a row', () => {
  const names = readPage('src/base/reached-limits.ts').match(/(?<=^ {2}\| ')[a-z-]+/gm) ?? assert.fail('no limits');
  const page = readPage('docs/reference/limit-reached.md');
  assert.deepEqual(
    names.filter((name) => !page.includes(`\n| \`${name}\``)),
    [],
  );
});
