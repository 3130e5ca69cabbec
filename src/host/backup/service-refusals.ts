// Keeps a service from waiting until a live world pauses, and then replacing it.
//
// `restore-options.ts` restores through it. A service manager repeats a refused start for ever. So a service that keeps
// `--replace` in its line would take the bucket at the real world's next reboot, and close that world.
import { makeFolder, publishJson, readJson, removeFile } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { StillRunning } from './running-world.ts';

export const REFUSALS_FILE = '.refused-restores.json';
/** So many starts take about two minutes. An old world that is just stopping ends sooner. */
export const REFUSALS_MAX = 10;

/** Runs `restore`, unless the old world has refused it too often. Throws `StartError`. */
export async function restoreUnattended<Result>(folder: string, restore: () => Promise<Result>): Promise<Result> {
  const refusals = refusalsIn(folder);
  if (refusals >= REFUSALS_MAX) {
    throw new StartError(
      `The old world was running at ${refusals} starts, so this service no longer replaces it by itself. ` +
        `For a copy, use --trial. To replace that world, stop it, and delete ${folder}/${REFUSALS_FILE}.`,
    );
  }
  try {
    const result = await restore();
    removeFile(folder, REFUSALS_FILE);
    return result;
  } catch (cause) {
    if (cause instanceof StillRunning) publishJson(makeFolder(folder), REFUSALS_FILE, refusals + 1);
    throw cause;
  }
}

/** Returns how many restores into this folder the old world has refused. */
export function refusalsIn(folder: string): number {
  const file = readJson(folder, REFUSALS_FILE);
  return file.kind === 'json' && typeof file.value === 'number' ? Math.max(0, file.value) : 0;
}
