// Code in the manual is code that works: each fragment stands in a file that the compiler reads, or that other tests run.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

const ROOT = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const filesIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(join(ROOT, folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name}`);

const PAGES = [
  'README.md',
  ...filesIn('docs', '.md'),
  ...filesIn('docs/build', '.md'),
  ...filesIn('docs/learn', '.md'),
  ...filesIn('docs/operate', '.md'),
  'docs/scale/realms.md',
  'docs/scale/zones.md',
];
const WORKING = [...filesIn('test/manual', '.ts'), ...filesIn('examples', '.ts')];

/** Without indentation, and without the paths by which a project of one's own imports. */
const plain = (code: string): string =>
  code
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('import '))
    .join('\n');

test('each piece of code in the manual stands in code that works', () => {
  // Listings with a name are compared and run by other tests.
  const listings = filesIn('docs/reference', '.md').flatMap((path) =>
    [...read(path).matchAll(/^```ts\n\/\/ [a-z-]+\.ts\n([^]*?)^```$/gm)].map(([, code = '']) => code),
  );
  const working = [...WORKING.map(read), ...listings].map(plain).join('\n');
  const fragments = PAGES.flatMap((path) =>
    [...read(path).matchAll(/^```tsx?\n(?!\/\/ [a-z./-]+\.ts\n)([^]*?)^```$/gm)].map(([, code = '']) => ({
      path,
      code,
    })),
  );
  assert.ok(fragments.length > 8, `${fragments.length} fragments`);
  assert.deepEqual(
    fragments.filter(({ code }) => !working.includes(plain(code))),
    [],
  );
});
