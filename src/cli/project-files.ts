// Copies the files of a new project from one of the templates.
//
// `new.ts` calls it. Every project gets its settings from `bin/new-game`. The game is the one there, or an example.
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const TEMPLATES = ['waves', 'quest', 'homestead'] as const;
export type Template = (typeof TEMPLATES)[number];

const ROOT: string = fileURLToPath(new URL('../../', import.meta.url));
const WAVES: string = join(ROOT, 'bin/new-game');
const SETTINGS = ['.dockerignore', 'gitignore', 'tsconfig.json'];

interface Manifest {
  readonly scripts: { readonly start: string };
}

/** Copies the template's files into a folder. Returns the project's `package.json`, which the caller completes. */
export function copyTemplate(template: Template, folder: string): Manifest {
  // A project's own tsconfig.json covers its page.
  const filter = (file: string): boolean => basename(file) !== 'tsconfig.json';
  cpSync(template === 'waves' ? WAVES : join(ROOT, 'examples', template), folder, { recursive: true, filter });
  for (const name of SETTINGS) cpSync(join(WAVES, name), join(folder, name));
  // npm leaves files of this name out of every package.
  renameSync(join(folder, 'gitignore'), join(folder, '.gitignore'));
  const manifest = JSON.parse(readFileSync(join(WAVES, 'package.json'), 'utf8')) as Manifest;
  if (template === 'waves') return manifest;
  // The example runs on the standard topology, and a project starts small.
  const worldFile = join(folder, 'world.ts');
  writeFileSync(worldFile, readFileSync(worldFile, 'utf8').replace('stock: [', "topology: 'small', stock: ["));
  return { ...manifest, scripts: { ...manifest.scripts, start: `${manifest.scripts.start} --bots ./bots/main.ts` } };
}
