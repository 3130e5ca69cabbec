// The pages of the manual, for the tests that check or follow them.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');

export const readPage = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** All pages for users, by their paths from the project's root. */
export const PAGES: readonly string[] = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && !/^(?:internals|dependencies)\b/.test(name))
    .map((name) => `docs/${name.replaceAll('\\', '/')}`),
];

/** Returns the pages that a newcomer reads in order, by following each "Next" link. */
export function learningPath(page: string = 'docs/learn/project.md'): readonly string[] {
  const next = /^Next: .*\((.+)\)/m.exec(readPage(page))?.[1];
  return [page, ...(next === undefined ? [] : learningPath(posix.join(posix.dirname(page), next)))];
}
