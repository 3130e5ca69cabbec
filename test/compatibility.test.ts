// Holds the table in `docs/internals/compatibility.md` to the sources.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { formerFeatures } from '../src/system/frozen/released-features.ts';

const ROOT = join(import.meta.dirname, '..');
const PAGE = 'docs/internals/compatibility.md';
const NAMES_A_RELEASE = /(?<![\d.])0\.2\.0\b|before 0\.3\.0|first release\b/i;
const VAGUE = /\b(earlier|older|former|previous) releases?\b/i;

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const pathsIn = (cell: string): readonly string[] => cell.match(/(?<=\]\(\.\.\/\.\.\/)[^)]+/g) ?? [];
/** Joins the comments, because a phrase may span two lines. */
const commentsIn = (source: string): string => (source.match(/(?<=^ *(\/\/|\/\*\*|\*) ).*/gm) ?? []).join(' ');
const sources = (): readonly string[] =>
  globSync('src/**/*.{ts,tsx}', { cwd: ROOT }).map((path) => path.replaceAll('\\', '/'));

const rows = (read(PAGE).match(/^\|.*/gm) ?? []).slice(2).map((line) => {
  const [, kind = '', behaviour = '', release = '', files = '', tests = ''] = line.split(/ ?\| ?/);
  return { kind, behaviour, release, files: pathsIn(files), tests: pathsIn(tests) };
});

/** The simulator and the drills only imitate the past. */
function needsRow(path: string, source: string): boolean {
  if (path.includes('/frozen/')) return true;
  if (/^src\/(sim|chaos)\//.test(path)) return false;
  return /\b(is(World)?Revised|revisionHas)\(/.test(source) || NAMES_A_RELEASE.test(commentsIn(source));
}

test('each behaviour for the past has a kind, a release, and files and tests that exist', () => {
  for (const { kind, behaviour, release, files, tests } of rows) {
    assert.match(kind, /^(bytes|entries|clients|nodes)$/, behaviour);
    assert.match(release, kind === 'nodes' ? /^0\.3\.0$/ : /^(\d+\.\d+\.\d+|[0-9a-f]{7})$/, behaviour);
    assert.ok(files.length > 0 && tests.length > 0 && tests.every((path) => path.endsWith('.test.ts')), behaviour);
  }
  const paths = rows.flatMap(({ files, tests }) => [...files, ...tests]);
  assert.deepEqual(
    paths.filter((path) => !existsSync(join(ROOT, path))),
    [],
  );
});

test('the table lists each file that is frozen, checks the revision or names a release', () => {
  const listed = new Set(rows.flatMap(({ files }) => files));
  const unlisted = sources().filter((path) => !listed.has(path) && needsRow(path, read(path)));
  assert.equal(unlisted.length, 0, `Add these files to ${PAGE}: ${unlisted.join(', ')}`);
});

test('a frozen file, a gate and a comment each need a row, and an address needs none', () => {
  assert.ok(needsRow('src/world/frozen/a.ts', ''));
  assert.ok(needsRow('src/world/a.ts', 'if (isRevised(here)) return;'));
  assert.ok(needsRow('src/world/a.ts', '  // Logs from before\n  // 0.3.0 lack it.'));
  assert.ok(!needsRow('src/world/a.ts', '// Such as 10.0.2.0.'));
});

test('the table names each former version of a stock feature', () => {
  for (const { name } of formerFeatures)
    assert.ok(
      rows.some(({ behaviour }) => behaviour.includes(`\`${name}\``)),
      name,
    );
});

test('comments say which release they mean', () => {
  const vague = sources().filter((path) => VAGUE.test(commentsIn(read(path))));
  assert.equal(vague.length, 0, `Name the release, such as "before 0.2.0", in ${vague.join(', ')}`);
});
