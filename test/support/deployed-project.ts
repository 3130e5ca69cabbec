// Makes a small project for `bluemarble world deploy`, and runs that command in it.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ending } from './players.ts';
import { PROGRAM } from './program.ts';
import { folderOf } from './real-world.ts';

const ROOT = join(import.meta.dirname, '../..');

/** The project uses this clone in place of an installed package. */
export function linkedProject(t: Ending, dependencies = {}): string {
  const folder = folderOf(t);
  cpSync(join(ROOT, 'bin/new-game'), folder, { recursive: true });
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules/bluemarble'));
  const manifest = {
    name: '@studio/My_Game',
    type: 'module',
    dependencies: { bluemarble: 'file:a.tgz', ...dependencies },
  };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(folder, 'package-lock.json'), '{}');
  return folder;
}

export function deploy(project: string, ...words: readonly string[]) {
  return spawnSync(process.execPath, [...PROGRAM, 'world', 'deploy', ...words], { cwd: project, encoding: 'utf8' });
}
