// Keeps a service from founding an empty world, unless an operator has said so for this very folder.
//
// `up.ts` calls it if neither the folder nor another machine has a world. An option would stay in the service's line,
// and found the next world on a disk that isn't mounted. A file goes with its disk, and is used up by the founding.
import { hasFile, removeFile } from '../adapters/node/files/process-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { shellWord } from '../base/shell-word.ts';
import type { CommandPorts } from './core/commands.ts';
import { waitFor } from './core/waits.ts';
import type { World } from './core/world-folder.ts';
import type { AskOthers } from './joining/joining.ts';
import { onceBooted } from './machines/booting.ts';
import { FOUND_FILE } from './backup/empty-machine.ts';

const AGAIN_MS = 2_000;

export function mayFound(folder: string): boolean {
  return hasFile(`${folder}/${FOUND_FILE}`);
}

/** Call it once the folder has a world. */
export function endFounding(folder: string): void {
  if (mayFound(folder)) removeFile(folder, FOUND_FILE);
}

function notFounded(folder: string): StartError {
  const touch = `mkdir -p ${shellWord(folder)} && touch ${shellWord(`${folder}/${FOUND_FILE}`)}`;
  return new StartError(
    `${folder} has no world, so nothing was started. Mount its disk, or add --backup ADDRESS to restore it. ` +
      `To found a new world, run \`${touch}\` as the service's user, and start again.`,
  );
}

/** Throws `StartError` on a single machine. One of several waits instead, because another may bring the world. */
export async function awaitFounding(
  { folder, topology: given, here }: World,
  askOthers: AskOthers,
  { clock, terminal }: CommandPorts,
): Promise<void> {
  if (here === undefined) throw notFounded(folder);
  const ask = () => onceBooted(() => askOthers({ found: undefined, given, here }), { clock, note: terminal.note });
  terminal.note(
    `Neither ${folder} nor another machine has a world, so this machine waits. Check that all disks are mounted. ` +
      `To found a new world, run \`touch ${shellWord(`${folder}/${FOUND_FILE}`)}\` on one machine.\n`,
  );
  do await waitFor(clock, AGAIN_MS).over;
  while (!mayFound(folder) && (await ask()) === undefined);
}
