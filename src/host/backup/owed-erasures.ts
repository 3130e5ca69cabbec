// Keeps a restored node's ports closed until the world has repeated its erasures.
//
// A restore leaves a note in each node's folder, so the wait outlasts restarts. Later starts find no note.
import { publishJson, readJson, removeFile } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { WorldNode } from '../../services/node.ts';

const FILE = 'owed-erasures.json';

export function noteOwedErasures(nodeFolder: string, count: number): void {
  publishJson(nodeFolder, FILE, count);
}

/** Throws `StartError` if the note is damaged. */
export async function awaitOwedErasures(
  nodeFolder: string,
  node: Pick<WorldNode, 'whenErased'>,
  logger: Logger,
): Promise<void> {
  const note = readJson(nodeFolder, FILE);
  if (note.kind === 'absent') return;
  if (note.kind !== 'json' || typeof note.value !== 'number')
    throw new StartError(`${FILE} in ${nodeFolder} is damaged. Restore the backup again, into a new folder.`);
  logger.log('info', 'awaits-erasures', { count: note.value });
  await node.whenErased(note.value);
  removeFile(nodeFolder, FILE);
}
