// Configures VitePress for the pages that `tools/website.ts` has copied into `dist/pages`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DefaultTheme, defineConfig } from 'vitepress';
import { anchorOf, linksOf } from '../../tools/links.ts';
import { miniSearch } from './search.ts';

const PAGES = join(import.meta.dirname, '../dist/pages');
const INDEX = 'docs/index.md';
/** The index would answer every question with a link. */
const UNSEARCHED = /^docs\/index\.md$/;

const indexText = readFileSync(join(PAGES, INDEX), 'utf8');

/** Returns the words after a page's link in docs/README.md. */
function subjectOf(page: string): string {
  const link = linksOf(INDEX, indexText).find(({ path }) => path === page);
  return link === undefined ? '' : (/^: (.*)/.exec(indexText.slice(link.index + link.source.length))?.[1] ?? '');
}

/** Each heading of docs/README.md is a group, and each of its links an item. */
function sidebar(): DefaultTheme.SidebarItem[] {
  const [, ...sections] = indexText.split(/^## /m);
  return sections.map((section, at) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: at > 0,
    items: linksOf(INDEX, section).map(({ words, path }) => ({ text: words, link: `/${path}` })),
  }));
}

export default defineConfig({
  title: 'BlueMarble',
  description: 'A TypeScript backend for MMORPGs and other online worlds that never reset.',
  srcDir: PAGES,
  outDir: 'dist/draft',
  cacheDir: 'dist/cache',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  // Otherwise each page carries the sidebar and a list of all pages.
  metaChunk: true,
  // These are the addresses of a reader's own world.
  ignoreDeadLinks: 'localhostLinks',
  // The index for the search is large, and loads only when a reader searches.
  vite: { build: { chunkSizeWarningLimit: 2_000 } },
  markdown: {
    anchor: { slugify: anchorOf },
    // The pages are written for GitHub, so braces are text. Vue would run them.
    attrs: { disable: true },
    config(md) {
      md.core.ruler.push('plain-code', ({ tokens }) => {
        for (const token of tokens.flatMap(({ children }) => children ?? []))
          if (token.type === 'code_inline') token.attrSet('v-pre', '');
      });
    },
  },
  themeConfig: {
    nav: [
      { text: 'Your first game', link: '/docs/learn/project' },
      { text: 'All pages', link: '/docs/' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    // Only the learning path has an order, and its pages name the next one themselves.
    docFooter: { prev: false, next: false },
    search: {
      provider: 'local',
      options: {
        miniSearch,
        _render(source, env, md) {
          // A page's subject counts twice, because it says more than a word in passing.
          const subject = `${subjectOf(env.relativePath)} `.repeat(2);
          const html = md.render(source, env).replace('</h1>', (end) => end + subject);
          return UNSEARCHED.test(env.relativePath) || env.frontmatter?.['search'] === false ? '' : html;
        },
      },
    },
  },
});
