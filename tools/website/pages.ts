// Copies the manual's Markdown and pictures into the folder that VitePress builds.
//
// A README becomes its folder's index, and a folder of `docs` without one gets a list of its pages. A link to a source
// file becomes its path, because the repository has no public address.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { relink } from '../links.ts';
import { readTree, type Tree } from '../tree.ts';

const PAGE = /^(?:[A-Z]+|docs\/.*|(?:examples\/\w+|clients\/vectors|earth)\/README)\.md$/;
const PICTURE = /^(?:docs|examples)\/.*\.(?:png|svg)$/;

export function writePages(root: string, folder: string): void {
  const tree = readTree(root);
  const written = new Map([...tree].filter(([path]) => PAGE.test(path)));
  const pages = new Map([...folderLists(written), ...written]);
  const placeOf = (path: string): string | undefined => {
    if (PICTURE.test(path)) return path;
    return [path, `${path}/README.md`].find((each) => pages.has(each))?.replace(/README\.md$/, 'index.md');
  };
  for (const [page, text] of pages) {
    const file = join(folder, placeOf(page) ?? page);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, relink(page, text, placeOf));
  }
  for (const path of tree.keys()) if (PICTURE.test(path)) cpSync(join(root, path), join(folder, path));
}

/** Returns a README for each folder of `docs`. */
function folderLists(pages: Tree): Tree {
  const inDocs = [...pages].filter(([path]) => path.startsWith('docs/'));
  const folders = Map.groupBy(inDocs, ([path]) => posix.dirname(path));
  return new Map(
    Array.from(folders, ([folder, members]) => {
      const title = posix.basename(folder).replace(/^./, (first) => first.toUpperCase());
      const lines = members.map(([path, text]) => `- [${/^# (.*)/m.exec(text)?.[1] ?? path}](${posix.basename(path)})`);
      return [`${folder}/README.md`, `---\nsearch: false\n---\n# ${title}\n\n${lines.join('\n')}\n`];
    }),
  );
}
