// Copies the files of a new project from one of the templates.
//
// `new.ts` calls it. Every project gets its settings from `bin/new-game`. The game is the one there, or an example.
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const TEMPLATES = ['waves', 'quest', 'homestead', 'phaser', 'three', 'godot'] as const;
export type Template = (typeof TEMPLATES)[number];

const ROOT: string = fileURLToPath(new URL('../../', import.meta.url));
const WAVES: string = join(ROOT, 'bin/new-game');
const SETTINGS = ['.dockerignore', 'gitignore', 'tsconfig.json'];

interface Manifest {
  readonly scripts: { readonly start: string };
  readonly dependencies: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

const VITE = {
  scripts: {
    start: 'vite',
    dev: 'vite',
    build: 'vite build',
    world: 'bluemarble up --world ./world.ts',
    test: 'tsc && vitest run',
  },
  devDependencies: { vite: '^8.4.6', vitest: '^5.1.2' },
};

/** A `package.json` in an example would hide this package from that folder's imports. */
const WITH_VITE: Record<'phaser' | 'three', Partial<Record<keyof Manifest, Readonly<Record<string, string>>>>> = {
  phaser: {
    dependencies: { nodemailer: '^11.4.4', phaser: '^4.3.0', react: '^19.3.1', 'react-dom': '^19.3.1' },
    devDependencies: { '@types/react': '^19.3.5', '@types/react-dom': '^19.3.0', '@vitejs/plugin-react': '^6.4.0' },
  },
  three: {
    scripts: { level: 'node level/generate.ts' },
    dependencies: {
      '@dimforge/rapier3d-compat': '^0.21.0',
      '@gltf-transform/core': '^4.5.1',
      '@gltf-transform/extensions': '^4.5.1',
      meshoptimizer: '^1.3.0',
      'recast-navigation': '^0.44.0',
      three: '^0.188.0',
    },
    devDependencies: { '@types/three': '^0.188.0' },
  },
};

/** Godot's project lies in `game`, so the editor scans neither `node_modules` nor a world's data. */
const GODOT_SCRIPTS = {
  dev: 'bluemarble dev ./world.ts --types ./game/world.gd',
  start: 'bluemarble up --world ./world.ts',
  godot: 'node copy-addon.js && bluemarble feature types --gdscript world.ts --out game/world.gd',
};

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
  insertBefore(join(folder, 'world.ts'), 'stock: [', "topology: 'small', ");
  if (template === 'phaser') insertBefore(join(folder, 'tsconfig.json'), '"strict"', '"jsx": "react-jsx",\n    ');
  if (template === 'phaser' || template === 'three') return withVite(manifest, template, folder);
  if (template === 'godot') return withGodot(manifest, folder);
  return { ...manifest, scripts: { ...manifest.scripts, start: `${manifest.scripts.start} --bots ./bots/main.ts` } };
}

function withVite(manifest: Manifest, template: keyof typeof WITH_VITE, folder: string): Manifest {
  const { scripts, dependencies = {}, devDependencies } = WITH_VITE[template];
  insertBefore(join(folder, '.gitignore'), '.bluemarble/', 'dist/\n');
  return {
    ...manifest,
    scripts: { ...manifest.scripts, ...VITE.scripts, ...scripts },
    dependencies,
    devDependencies: { ...manifest.devDependencies, ...devDependencies, ...VITE.devDependencies },
  };
}

function withGodot(manifest: Manifest, folder: string): Manifest {
  insertBefore(join(folder, '.gitignore'), '.bluemarble/', '.godot/\n');
  return { ...manifest, scripts: { ...manifest.scripts, ...GODOT_SCRIPTS } };
}

function insertBefore(file: string, mark: string, text: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(mark, text + mark));
}
