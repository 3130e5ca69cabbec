// Holds the table in `docs/internals/compatibility.md` to the sources.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

const ROOT = join(import.meta.dirname, '..');
const PAGE = 'docs/internals/compatibility.md';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const pathsIn = (cell: string): readonly string[] => cell.match(/(?<=\]\(\.\.\/\.\.\/)[^)]+/g) ?? [];
const sources = (): readonly string[] =>
  globSync('src/**/*.{ts,tsx}', { cwd: ROOT }).map((path) => path.replaceAll('\\', '/'));

const [, table = ''] = read(PAGE).split('## Readers of old bytes');
const rows = (table.match(/^\|.*/gm) ?? []).slice(2).map((line) => {
  const [, stored = '', release = '', files = '', tests = ''] = line.split(/ ?\| ?/);
  return { stored, release, files: pathsIn(files), tests: pathsIn(tests) };
});

/** Only data that a release has stored may bring such a file or such a question. */
function needsRow(path: string, source: string): boolean {
  return path.includes('/frozen/') || /(?<!function )\bisLoadingFormerCode\(/.test(source);
}

test('each reader of old bytes has a release, and files and tests that exist', () => {
  assert.ok(rows.length > 0);
  for (const { stored, release, files, tests } of rows) {
    assert.match(release, /^(\d+\.\d+\.\d+|[0-9a-f]{7})$/, stored);
    assert.ok(files.length > 0 && tests.length > 0 && tests.every((path) => path.endsWith('.test.ts')), stored);
  }
  const paths = rows.flatMap(({ files, tests }) => [...files, ...tests]);
  assert.deepEqual(
    paths.filter((path) => !existsSync(join(ROOT, path))),
    [],
  );
});

test('the table lists each file that is frozen, or that asks for former code', () => {
  const listed = new Set(rows.flatMap(({ files }) => files));
  const unlisted = sources().filter((path) => !listed.has(path) && needsRow(path, read(path)));
  assert.equal(unlisted.length, 0, `Add these files to ${PAGE}: ${unlisted.join(', ')}`);
});

test('a frozen file and a question for former code each need a row, and other files need none', () => {
  assert.ok(needsRow('src/world/frozen/a.ts', ''));
  assert.ok(needsRow('src/world/a.ts', 'if (isLoadingFormerCode()) return;'));
  assert.ok(!needsRow('src/world/a.ts', 'refuseNewCode(sentence);'));
});

test('no source asks for an API level', () => {
  const asking = sources().filter((path) => /\b(?:supports|authoredWith|needApiLevel)\(/.test(read(path)));
  assert.deepEqual(asking, []);
});
