// Operates a small world of real processes that has a continuous backup.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { CORRECTED, hangingWorld } from './hanging-world.ts';
import { runCommand } from './program.ts';
import { allUp, until, type Up } from './real-world.ts';
import { studioFolder } from './studio-folder.ts';

export async function run(folder: string, ...words: string[]): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  assert.equal(code, 0, `${words.join(' ')}: ${out}${err}`);
  return out;
}

export function worldFile(t: TestContext): string {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, hangingWorld(CORRECTED));
  return file;
}

export async function gatewaysOf(world: Up): Promise<readonly string[]> {
  const { nodes } = await until(world, (view) => allUp(view) && view.spareNodes === 1);
  return nodes.flatMap(({ playersAt }) => playersAt ?? []);
}

export async function untilBackedUp(world: Up): Promise<void> {
  const nowMs = Date.now();
  await until(world, ({ backup }) => (backup?.newestAtMs ?? 0) > nowMs);
}
