// Builds the dashboard, the console and the viewer of levels. Each has one script, one style sheet and an HTML frame.
//
// `launch.cjs` calls it in a clone when a source is newer than what was built, npm when it installs from git, and
// `pack.ts` for the package. The servers in `src/adapters/node/http` serve the files.
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { rolldown } from 'rolldown';

const ROOT: string = join(import.meta.dirname, '..');
const PAGES: readonly string[] = ['dashboard', 'console', 'viewer'];
const PACKAGE_FOLDER = /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;

/** Puts each page into a folder of its name, inside this one. */
export async function buildPages(folder: string): Promise<void> {
  await Promise.all(PAGES.map((page) => buildPage(join(ROOT, 'src', page), join(folder, page))));
}

/** Puts a page into a folder, as a whole or not at all. */
async function buildPage(sources: string, folder: string): Promise<void> {
  const draft = `${folder}.${process.pid}.draft`;
  mkdirSync(draft, { recursive: true });
  try {
    const bundle = await rolldown({
      input: join(sources, 'main.tsx'),
      platform: 'browser',
      tsconfig: join(sources, 'tsconfig.json'),
    });
    await bundle.write({
      file: join(draft, 'main.js'),
      format: 'esm',
      minify: true,
      postFooter: ({ moduleIds }) => licencesOf(moduleIds),
    });
    await bundle.close();
    cpSync(join(sources, 'index.html'), join(draft, 'index.html'));
    writeFileSync(join(draft, 'style.css'), stylesIn(sources));
    mkdirSync(dirname(folder), { recursive: true });
    rmSync(folder, { recursive: true, force: true });
    moveInto(draft, folder);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** The packages' licences ask for their notice in each copy, and the minifier drops comments. */
function licencesOf(modules: readonly string[]): string {
  const folders = new Set(modules.flatMap((path) => PACKAGE_FOLDER.exec(path)?.[0] ?? []));
  const notices = [...folders].toSorted().map((folder) => {
    const [file = 'LICENSE'] = globSync('LICEN[CS]E*', { cwd: folder });
    return `/*! ${basename(folder)}\n\n${readFileSync(join(folder, file), 'utf8').trim()}\n*/`;
  });
  return notices.join('\n');
}

/** Joins a page's style sheets. `style.css` comes first, so that those of subfolders can override it. */
function stylesIn(sources: string): string {
  const files = ['style.css', ...globSync('*/**/*.css', { cwd: sources }).toSorted()];
  return files.map((file) => readFileSync(join(sources, file), 'utf8')).join('');
}

/** Where another process has built the same meanwhile, its page is as good. */
function moveInto(draft: string, folder: string): void {
  try {
    renameSync(draft, folder);
  } catch (cause) {
    if (!existsSync(join(folder, 'main.js'))) throw cause;
  }
}

if (import.meta.main) await buildPages(process.argv[2] ?? join(ROOT, 'dist'));
