// Decides whether a start without `--world` uses the default world file, which `npm start` names.
//
// `up.ts` asks here. A stored world never gets another file this way, because that would change its rules.
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { readAsInWorld } from './known-files.ts';
import type { FormerWorld } from '../core/world-change.ts';

export interface DefaultWorldOptions {
  /** The absolute path of the world file for a new world. */
  readonly defaultFile?: string | undefined;
  /** The nodes of this machine, if the world has several machines. */
  readonly only?: readonly string[] | undefined;
}

/** Returns the default file if it applies. `found` is the world in the folder, if there is one. */
export async function defaultFileFor(
  found: FormerWorld | undefined,
  { defaultFile, only }: DefaultWorldOptions,
): Promise<string | undefined> {
  // A new machine may be joining a world that has no file.
  if (defaultFile === undefined || only !== undefined) return undefined;
  if (found === undefined) return defaultFile;
  if (found.own === undefined || hasFile(found.own.file)) return undefined;
  // The remembered file is gone. If the default file has the same code, somebody only moved or renamed the clone.
  const { digest } = await readAsInWorld(found, defaultFile);
  return digest === found.own.digest ? defaultFile : undefined;
}
