// Lends `publish` and `backup` a hidden folder for copies of the world's state.
//
// `far-publish.ts`, `fetched-logs.ts` and `take.ts` call it. The copies have players' data, so they go when the work ends.
import { serveControl } from '../../adapters/node/processes/control.ts';
import { makeFolder, removeFolder } from '../../adapters/node/files/process-files.ts';

const WORK_FOLDER = '.publish';

/** Removes the copies that a killed command has left. */
export function removeWorkFolder(folder: string): void {
  removeFolder(`${folder}/${WORK_FOLDER}`);
}

/** `work` gets a path below `folder` that doesn't exist yet. Throws `StartError` while another command uses it. */
export async function withWorkFolder<Result>(
  folder: string,
  work: (state: string) => Promise<Result>,
): Promise<Result> {
  const hidden = makeFolder(`${folder}/${WORK_FOLDER}`);
  const inUse = `Another \`bluemarble publish\` or \`backup\` runs in ${folder}. Wait until it has ended.`;
  const claim = await serveControl({ folder: hidden, inUse }, async () => null);
  const state = `${hidden}/state`;
  try {
    removeFolder(state);
    return await work(state);
  } finally {
    await claim.close();
    removeFolder(hidden);
  }
}
