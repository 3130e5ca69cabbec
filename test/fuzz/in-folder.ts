// Gives a case a folder of its own, and removes it afterwards.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Verdict } from './target.ts';

export async function inFolder(work: (folder: string) => Promise<Verdict>): Promise<Verdict> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-fuzz-'));
  return work(folder).finally(() => rmSync(folder, { recursive: true }));
}
