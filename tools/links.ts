// Finds and rewrites the relative links of Markdown pages.
//
// `check-docs.ts` looks for dead ones. The package and the website lack most source files, so both call `relink`.
import { posix } from 'node:path';
import type { Tree, Violation } from './tree.ts';

/** Code comes first, so that nothing inside it counts as a link. The groups are a link's words and its target. */
const CODE_OR_LINK = /^[ \t]*```[^]*?^[ \t]*```|`[^`\n]*`|!?\[((?:`[^`\n]*`|[^[\]`])*)\]\(([^)\s]+)[^)\n]*\)/gm;
const NOT_RELATIVE = /^(?:[a-z]+:|\/)/;

export interface Link {
  readonly words: string;
  /** As the page writes it. */
  readonly target: string;
  /** The file or folder that it leads to, from the tree's root. */
  readonly path: string;
  readonly heading: string | undefined;
  /** The link's whole Markdown, and its place in the page's text. */
  readonly source: string;
  readonly index: number;
}

export const isPage = (path: string): boolean => path.endsWith('.md') || path === 'llms.txt';

/** Returns the relative links of a page, in order. `page` is its path from the tree's root. */
export function linksOf(page: string, text: string): readonly Link[] {
  return [...text.matchAll(CODE_OR_LINK)].flatMap(({ 0: source, 1: words = '', 2: target, index }) => {
    if (target === undefined || NOT_RELATIVE.test(target)) return [];
    const [file = '', heading] = target.split('#');
    const path = file === '' ? page : posix.join(posix.dirname(page), file).replace(/\/$/, '');
    return [{ words, target, path, heading, source, index }];
  });
}

/**
 * Returns the page for a copy of the tree that has only some files. `placeOf` gives a file's path in that copy. If it
 * gives `undefined`, the link becomes plain text with the file's path in the repository.
 */
export function relink(page: string, text: string, placeOf: (path: string) => string | undefined): string {
  return linksOf(page, text).reduceRight((result, link) => {
    const rest = result.slice(link.index + link.source.length);
    return result.slice(0, link.index) + rewritten(page, link, placeOf(link.path)) + rest;
  }, text);
}

function rewritten(page: string, { words, target, path, heading, source }: Link, place: string | undefined): string {
  if (place === path || (place !== undefined && target.startsWith('#'))) return source;
  if (place !== undefined)
    return `[${words}](${posix.relative(posix.dirname(page), place)}${heading === undefined ? '' : `#${heading}`})`;
  const name = words.replaceAll('`', '').replace(/\/$/, '');
  const isFileName = name === posix.basename(path).split('.')[0] || `/${path}`.endsWith(`/${name}`);
  return isFileName ? `\`${path}\`` : `${words} (\`${path}\` in the repository)`;
}

/** Returns each link to a file, folder or heading that the tree lacks. */
export function deadLinks(tree: Tree): readonly Violation[] {
  const exists = finderOf(tree.keys());
  const isAlive = ({ path, heading }: Link): boolean =>
    heading === undefined ? exists(path) : headingsOf(tree.get(path)).has(heading);
  return [...tree].flatMap(([path, text]) =>
    (isPage(path) ? linksOf(path, text) : [])
      .filter((link) => !isAlive(link))
      .map(({ target, index }) => ({
        path,
        line: text.slice(0, index).split('\n').length,
        text: `links to ${target}, which does not exist: mend the link`,
      })),
  );
}

/** Returns a function that says whether a path is one of these files, or a folder above one. */
export function finderOf(files: Iterable<string>): (path: string) => boolean {
  const paths = new Set<string>(['.']);
  for (const file of files) for (let up = file; up !== '.'; up = posix.dirname(up)) paths.add(up);
  return (path) => paths.has(path.replace(/\/$/, ''));
}

/** Returns a heading's name in links, by the rule of GitHub. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w\- ]/g, '')
    .replaceAll(' ', '-');
}

function headingsOf(text = ''): ReadonlySet<string> {
  const headings = [...text.replace(/^```[^]*?^```/gm, '').matchAll(/^#+ (.*)$/gm)];
  return new Set(headings.map(([, words = '']) => anchorOf(words)));
}
