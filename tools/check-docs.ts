// Checks that documents point at what exists: relative links, and paths of this tree in back-ticks; that
// comments in `src` name files that are there; that no sentence begins with "Who"; that what operators read of a node, events in its log
// and names of its metrics, is in the documents; that the manual lists the examples as they are; and that nothing
// installs this package by its name.
//
// `npm test` runs it on the whole tree. A path with a placeholder (`*`, `<name>`) is left alone.
import { deadLinks, finderOf } from './links.ts';
import type { Tree, Violation } from './tree.ts';

/** Events that nodes log, and names under which they measure themselves. */
const TOLD = [/\.log\('(?:info|warn|error)', '([a-z-]+)'/g, /'bluemarble_([a-z_]+)'/g];
/** Whoever owns the name in npm's registry would be run: only an archive or a git address leads to this package. */
const BY_NAME: readonly RegExp[] = [
  /\b(?:npm|pnpm|yarn|bun)\s+(?:i|install|add|create|init|exec|x|dlx)\s+(?:-\S+\s+)*(?:create-)?bluemarble(?:@[\w.^~*-]*)?(?![\w./@:-])/,
  /\b(?:npx|bunx)\s+(?:-\S+\s+)*bluemarble@/,
  /\bnpx\s+(?:-\S+\s+)*(?:-y|--yes)\s+bluemarble\b/,
  /"bluemarble":\s*"(?:latest|[\^~*<>=\d])/,
];
/** Questions may. */
const BEGINS_WITH_WHO = /(?:^|[.:;|>*-] +)\**Who(?:ever)? (?![^.|]*(?:\?|$))/;
const OUR_PATH = /^(?:src|test|tools|bench|docs|bin|examples)\/[\w./-]*$/;

export function checkDocs(tree: Tree): readonly Violation[] {
  const violations: Violation[] = [];
  const exists = finderOf(tree.keys());
  for (const [path, text] of tree) {
    if (!path.endsWith('.md')) continue;
    let inFence = false;
    for (const [index, line] of text.split('\n').entries()) {
      if (line.trimStart().startsWith('```')) inFence = !inFence;
      if (inFence) continue;
      const found = (what: string): void => {
        violations.push({ path, line: index + 1, text: what });
      };
      if (BEGINS_WITH_WHO.test(line)) found('has a sentence that begins with "Who": name the person');
      for (const named of pathsOf(line)) {
        if (exists(named) || exists(`${named}.ts`)) continue;
        found(`names ${named}, which does not exist: mend the path`);
      }
    }
  }
  return [
    ...deadLinks(tree),
    ...violations,
    ...unreported(tree),
    ...goneFiles(tree, exists),
    ...staleListings(tree),
    ...installsByName(tree),
  ];
}

function installsByName(tree: Tree): readonly Violation[] {
  return [...tree].flatMap(([path, text]) =>
    text.split('\n').flatMap((line, index) => {
      if (!BY_NAME.some((words) => words.test(line))) return [];
      return [
        {
          path,
          line: index + 1,
          text: "installs bluemarble by name, which isn't ours in npm's registry: name an archive or a git address",
        },
      ];
    }),
  );
}

/** The other pages of the reference have listings of their own. */
const LISTS_EXAMPLES = /^docs\/(?:build\/|scale\/|reference\/(?:events|holdings|hooks|orders)\.md)/;
/** This page lists the files of a new project. Its tests copy them from the page itself. */
const OWN_PROJECT_PAGE = 'docs/build/map-game.md';

/** Listings of files in `examples`, which tests run: only the comment in the first line may differ. */
function staleListings(tree: Tree): readonly Violation[] {
  const violations: Violation[] = [];
  for (const [path, text] of tree) {
    if (!LISTS_EXAMPLES.test(path) || path === OWN_PROJECT_PAGE) continue;
    for (const { 1: name = '', 2: source, index } of text.matchAll(/^```ts\n\/\/ ([a-z.-]+\.ts)\n([^]*?)^```$/gm)) {
      if (tree.get(`examples/${name}`)?.replace(/^.*\n/, '') === source) continue;
      const line = text.slice(0, index).split('\n').length;
      violations.push({ path, line, text: `lists a ${name} that differs from examples/${name}: copy that file` });
    }
  }
  return violations;
}

/** Files that a comment names in back-ticks and that are not there any more. */
function goneFiles(tree: Tree, exists: (path: string) => boolean): readonly Violation[] {
  const paths = [...tree.keys()];
  return paths
    .filter((path) => path.startsWith('src/'))
    .flatMap((path) =>
      (tree.get(path) ?? '').split('\n').flatMap((line, index) => {
        if (!/^\s*(?:\/\/|\/?\*)/.test(line)) return [];
        return [...line.matchAll(/`(\w[\w/-]*?)(\.ts)?`/g)].flatMap(([, name = '', ending]) => {
          const isRoom = name.includes('/') && exists(`src/${name.split('/')[0]}`);
          if (ending === undefined && !isRoom) return [];
          if (exists(`src/${name}`) || paths.some((each) => each.endsWith(`/${name}.ts`))) return [];
          return [{ path, line: index + 1, text: `names ${name}, which does not exist: mend the comment` }];
        });
      }),
    );
}

/** What an operator meets and no document explains; each is in back-ticks where it is explained. */
function unreported(tree: Tree): readonly Violation[] {
  const documents = [...tree]
    .filter(([path]) => path.startsWith('docs/'))
    .map(([, text]) => text)
    .join('\n');
  const violations: Violation[] = [];
  for (const [path, text] of tree) {
    if (!path.startsWith('src/')) continue;
    for (const [index, line] of text.split('\n').entries()) {
      for (const [, name = ''] of TOLD.flatMap((reported) => [...line.matchAll(reported)])) {
        if (documents.includes(`\`${name}\``)) continue;
        const what = `tells operators of ${name}, which no document explains: add it to docs/reference/monitoring.md`;
        violations.push({ path, line: index + 1, text: what });
      }
    }
  }
  return violations;
}

/** What stands in back-ticks and looks like a path of this tree; a line number after it is dropped. */
function pathsOf(line: string): readonly string[] {
  return [...line.matchAll(/`([^`]+)`/g)]
    .map((match) => (match[1] as string).replace(/:\d+$/, ''))
    .filter((path) => OUR_PATH.test(path));
}
