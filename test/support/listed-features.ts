// The features of a file that a page of the manual lists: what readers copy is what the test runs.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Feature } from '../../src/world/core/feature.ts';
import { studioFolder } from './studio-folder.ts';

const DOCS = join(import.meta.dirname, '../../docs');

/** `page` below `docs`; the listing begins with the name of its file, and its default export is a list. */
export async function listedFeatures(
  t: TestContext,
  page: string,
  file: string,
  edit: (source: string) => string = (source) => source,
): Promise<readonly Feature[]> {
  const listings = readFileSync(join(DOCS, page), 'utf8').matchAll(/^```ts\n\/\/ ([a-z-]+\.ts)\n([^]*?)^```$/gm);
  const [, , source = assert.fail(`${page} has no ${file}`)] = [...listings].find(([, name]) => name === file) ?? [];
  const path = join(studioFolder(t), file);
  writeFileSync(path, edit(source));
  return ((await import(pathToFileURL(path).href)) as { readonly default: readonly Feature[] }).default;
}
