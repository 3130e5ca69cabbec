// The code of a released world: the stock features, its studio's kept code, and the engines that decided its entries.
//
// `logs.ts` replays its logs with it.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keptFeatures, studioCode } from '../../src/host/core/kept-code.ts';
import { stockFeatures, worldFeatures } from '../../src/presets/registry.ts';
import type { WorldCode } from '../../src/services/topology/log-rules.ts';
import { type Files, unpackFiles } from './archive.ts';

/** A former engine reads the code from a folder, so each stays until the process ends. */
const folders: string[] = [];
process.once('exit', () => folders.forEach((folder) => rmSync(folder, { recursive: true, force: true })));

export function codeOfWorld(files: Files): WorldCode {
  const { own } = JSON.parse(Buffer.from(files.get('world.json') ?? []).toString()) as { own?: { digest: string } };
  const folder = mkdtempSync(join(tmpdir(), 'bm-released-'));
  folders.push(folder);
  unpackFiles(new Map([...files].filter(([path]) => path.startsWith('code/'))), folder);
  const features = own === undefined ? stockFeatures : worldFeatures(keptFeatures(folder, own.digest));
  return { features, studio: studioCode(folder, own?.digest ?? '') };
}
