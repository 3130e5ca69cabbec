// Stores this release's packed engine beside a world's code, and finds the engines of earlier releases.
//
// A later release replays today's entries with the stored pack. So it needs no branch for them, and no second pack.
// Each engine has a folder that travels like kept code. Its name has a dot, so no release takes it for a studio's code.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { namesIn } from '../files/process-files.ts';
import { OURS } from './import-trace.ts';
import { keepReceived } from './kept-module.ts';

const PACK = 'engine.pack';

/** The engine of 0.4.0. It decides all entries from before worlds kept their engines. */
export const FORMER_ENGINE: string = fileURLToPath(new URL('../former-engine/0.4.0.pack', OURS));

export function engineName(revision: number): string {
  return `engine.${revision}`;
}

export function isEngineName(name: string): boolean {
  return /^engine\.\d+$/.test(name);
}

/** Returns the names of the engines in a folder of kept code. */
export function keptEngines(folder: string): readonly string[] {
  return existsSync(folder) ? namesIn(folder).filter(isEngineName) : [];
}

/** Returns the path of a kept engine's pack, or `undefined` if the folder lacks it. */
export function keptEngine(folder: string, revision: number): string | undefined {
  const path = join(folder, engineName(revision), PACK);
  return existsSync(path) ? path : undefined;
}

/** Keeps this release's engine, whole or not at all. Only a build has a pack, so a run of the sources keeps none. */
export function keepEngine(folder: string, revision: number): void {
  const own = fileURLToPath(new URL(PACK, OURS));
  if (keptEngine(folder, revision) === undefined && existsSync(own))
    keepReceived(folder, engineName(revision), [[PACK, readFileSync(own)]]);
}
