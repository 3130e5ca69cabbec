// `npm run docs` builds the manual as a website with search, and serves it on loopback.
//
// VitePress has a package of its own in `website`, so only this command installs it.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { renameSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Command } from 'commander';
import { writePages } from './website/pages.ts';

const ROOT = join(import.meta.dirname, '..');
const WEBSITE = join(ROOT, 'website');
const { runNpm } = createRequire(import.meta.url)('../bin/find-node.cjs') as {
  readonly runNpm: (words: readonly string[], folder: string) => string | undefined;
};

/** Returns the folder of the finished site. Throws when a step fails. `base` is its path on a web server. */
export function buildWebsite(base = '/'): string {
  const hindrance = runNpm(['ci', '--include=dev', '--ignore-scripts', '--prefer-offline'], WEBSITE);
  if (hindrance !== undefined) throw new Error(`npm couldn't install VitePress in ${WEBSITE}: ${hindrance}`);
  const [pages, draft, site] = [join(WEBSITE, 'dist/pages'), join(WEBSITE, 'dist/draft'), join(WEBSITE, 'dist/html')];
  for (const folder of [pages, draft]) rmSync(folder, { recursive: true, force: true });
  writePages(ROOT, pages);
  const words = ['node_modules/vitepress/bin/vitepress.js', 'build', '--base', base];
  execFileSync(process.execPath, words, { cwd: WEBSITE, stdio: ['ignore', 2, 2] });
  // An earlier run may still serve the site, so only a finished build replaces it.
  rmSync(site, { recursive: true, force: true });
  renameSync(draft, site);
  return site;
}

/** Returns the arguments of Node.js that serve the built site. `vitepress preview` would listen on every interface. */
export function serverWords(folder: string, port: string, base = '/'): readonly string[] {
  const vite = join(WEBSITE, 'node_modules/vite/bin/vite.js');
  return [vite, 'preview', WEBSITE, '--outDir', folder, '--host', '127.0.0.1', '--port', port, '--base', base];
}

if (import.meta.main) {
  const { buildOnly, port, base } = new Command('npm run docs --')
    .description('Builds the manual as a website with search, and serves it until Ctrl-C.')
    .option('--build-only', 'print the folder of static files, and serve nothing')
    .option('--port <port>', 'serve at this port, or at the next free one', '4173')
    .option('--base <path>', "the site's path on your web server, such as /manual/", '/')
    .parse()
    .opts<{ buildOnly?: boolean; port: string; base: string }>();
  const folder = buildWebsite(base);
  console.log(folder);
  if (!buildOnly)
    [process.exitCode] = await once(
      spawn(process.execPath, serverWords(folder, port, base), { stdio: 'inherit' }),
      'exit',
    );
}
