// Runs the compiler and the linter for the checks of the whole tree.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');

export function runTool(tool: string, words: readonly string[], folder = root) {
  const script = join(root, 'node_modules', tool);
  return spawnSync(process.execPath, [script, ...words], { cwd: folder, encoding: 'utf8' });
}

export function checkTypes(project: string): void {
  // What has not changed since the last run is not checked again.
  const info = join(root, 'node_modules/.cache', `types-${project.replace(/\W/g, '')}.json`);
  const words = ['--noEmit', '--pretty', 'false', '--incremental', '--tsBuildInfoFile', info, '-p', project];
  // Each further thread would infer the features' types again, and other tests fill the cores anyway.
  const { status, stdout } = runTool('typescript/bin/tsc', [...words, '--singleThreaded']);
  assert.equal(status, 0, stdout);
}
