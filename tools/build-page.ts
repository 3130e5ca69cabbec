// Builds the page that shows the world: one script, one style sheet and the frame that they hang in.
//
// `launch.cjs` calls it in a clone when a source is newer than what was built, npm when it installs from git, and
// `pack.ts` for the package. What it makes is served by `src/adapters/node/http/page-server.ts`.
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';

const ROOT: string = join(import.meta.dirname, '..');
const SOURCES: string = join(ROOT, 'src/dashboard');
const FOLDER: string = join(ROOT, 'dist/dashboard');

/** Puts the page into a folder, as a whole or not at all. */
export async function buildPage(folder: string): Promise<void> {
  const draft = `${folder}.${process.pid}.draft`;
  mkdirSync(draft, { recursive: true });
  try {
    const bundle = await rolldown({
      input: join(SOURCES, 'main.tsx'),
      platform: 'browser',
      tsconfig: join(SOURCES, 'tsconfig.json'),
    });
    await bundle.write({ file: join(draft, 'main.js'), format: 'esm', minify: true });
    await bundle.close();
    for (const name of ['index.html', 'style.css']) cpSync(join(SOURCES, name), join(draft, name));
    mkdirSync(dirname(folder), { recursive: true });
    rmSync(folder, { recursive: true, force: true });
    moveInto(draft, folder);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** Where another process has built the same meanwhile, its page is as good. */
function moveInto(draft: string, folder: string): void {
  try {
    renameSync(draft, folder);
  } catch (cause) {
    if (!existsSync(join(folder, 'main.js'))) throw cause;
  }
}

if (import.meta.main) await buildPage(process.argv[2] ?? FOLDER);
