// Builds all that the package has and the sources do not: the program, its types, the dashboard and the console.
//
// npm calls it when it installs from git, and `pack.ts` for the archive.
import { spawnSync } from 'node:child_process';
import { copyFileSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildPages } from './build-page.ts';
import { buildProgram, exported } from './build-program.ts';
import { unlinkUnpublished } from './published-documents.ts';
import { publishedManifest } from './published-manifest.ts';

const ROOT: string = join(import.meta.dirname, '..');
const RELATIVE_IMPORT = /\b(?:from |import[ (])["'](\.\.?\/[^"']+)\.[jt]s["']/g;

/** Throws when a step fails. */
export async function buildAll(folder: string): Promise<void> {
  await Promise.all([buildProgram(folder), buildPages(folder)]);
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  // The checks of the tree find wrong types. To look for them here, too, would take most of the build.
  const words = [compiler, '-p', join(ROOT, 'tsconfig.build.json'), '--outDir', folder, '--noCheck'];
  const { status, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`the types could not be built:\n${stdout}`);
  removeUnusedTypes(folder);
  addDataFileTypes(folder);
}

/** The compiler declares every module. A studio can reach only those that the exports refer to. */
function removeUnusedTypes(folder: string): void {
  const used = new Set(exported().map((name) => join(folder, `${name}.d.ts`)));
  for (const file of used) {
    // An example in a comment may import a studio's file.
    const code = readFileSync(file, 'utf8').replaceAll(/^\s*\/?\*.*$/gm, '');
    for (const [, path] of code.matchAll(RELATIVE_IMPORT)) used.add(join(dirname(file), `${path}.d.ts`));
  }
  for (const name of globSync('**/*.d.ts', { cwd: folder }))
    if (!used.has(join(folder, name))) rmSync(join(folder, name));
}

/** The compiler neither copies a declaration file nor keeps the reference to it. */
function addDataFileTypes(folder: string): void {
  const [name, index] = ['data-files.d.ts', join(folder, 'index.d.ts')];
  copyFileSync(join(ROOT, 'src', name), join(folder, name));
  writeFileSync(index, `/// <reference path="./${name}" />\n${readFileSync(index, 'utf8')}`);
}

if (import.meta.main) {
  await buildAll(join(ROOT, 'dist'));
  // Or npm, which packs this tree and removes it, would build a second time.
  if (process.argv.includes('--as-published')) {
    const manifest = publishedManifest();
    writeFileSync(join(ROOT, 'package.json'), JSON.stringify(manifest, null, 2));
    unlinkUnpublished(ROOT, manifest);
  }
}
