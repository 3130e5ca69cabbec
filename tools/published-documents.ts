// Keeps the package's pages free of dead links, although it lacks our sources.
//
// `pack.ts` calls it for the archive, and `build.ts` in the clone from which npm installs.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { finderOf, isPage, relink } from './links.ts';
import type { Manifest } from './published-manifest.ts';
import { readTree } from './tree.ts';

/** Returns the files and folders that go into the package without a build. */
export function publishedSources({ files }: Manifest): readonly string[] {
  return ['README.md', 'LICENSE', 'package.json', ...files.filter((each) => each !== 'dist' && !each.startsWith('!'))];
}

/** Rewrites the pages in `copy`, which must be a throwaway copy. A link to an unpublished file becomes its path. */
export function unlinkUnpublished(copy: string, manifest: Manifest): void {
  const isBelow = (path: string, starts: readonly string[]): boolean =>
    starts.some((start) => `${path}/`.startsWith(`${start}/`));
  const included = publishedSources(manifest);
  const excluded = manifest.files.filter((each) => each.startsWith('!')).map((each) => each.slice(1));
  const published = [...readTree(copy)].filter(([path]) => isBelow(path, included) && !isBelow(path, excluded));
  const exists = finderOf(published.map(([path]) => path));
  for (const [page, text] of published.filter(([path]) => isPage(path))) {
    writeFileSync(
      join(copy, page),
      relink(page, text, (path) => (exists(path) ? path : undefined)),
    );
  }
}
