// Runs a native Godot 4, where the machine has one. It follows Godot's documented command line, but hasn't run yet.
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { onPath } from '../browser.ts';
import type { Ending } from '../players.ts';
import type { Engine, Launch } from './launch.ts';

/** Returns the program in `GODOT`, or else a Godot 4 on the PATH. Debian's Godot 3 doesn't count. */
export function nativeGodot(): string | undefined {
  if (process.env['GODOT']) return process.env['GODOT'];
  const found = onPath('godot4', 'godot');
  return found !== undefined && String(execFileSync(found, ['--version'])).startsWith('4.') ? found : undefined;
}

export function startNativeEngine(t: Ending, program: string, { files, words, onLine, onExit }: Launch): Engine {
  const folder = mkdtempSync(join(tmpdir(), 'bm-godot-'));
  const project = join(folder, 'project');
  for (const [path, body] of files) {
    mkdirSync(dirname(join(project, path)), { recursive: true });
    writeFileSync(join(project, path), body);
  }
  // `user://` lies below one of these on each system, and must start empty.
  const env = { ...process.env, XDG_DATA_HOME: folder, APPDATA: folder, HOME: folder };
  const child = spawn(program, ['--path', project, ...words], { env });
  t.after(() => {
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine);
  for (const source of [child, child.stdin]) source.on('error', ({ message }: Error) => onLine(`ERROR: ${message}`));
  child.on('close', (code) => onExit(code ?? -1));
  return { send: (line) => void child.stdin.write(`${line}\n`) };
}
