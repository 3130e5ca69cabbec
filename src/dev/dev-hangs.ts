// Names a rule that hangs in `bluemarble dev`, and leaves the notes that `bluemarble feature skip` needs.
//
// `cli/dev.ts` calls it once, before the world starts.
import { announceHangs, HANGING_RULE } from '../adapters/node/processes/watchdog.ts';
import { shellWord } from '../base/shell-word.ts';
import { holderNames, noteFinished } from '../host/hangs/finished-entries.ts';
import { findWorld } from '../host/core/world-folder.ts';

/** `folder` has the world's data, and `pid` is this process. */
export function watchDevHangs(folder: string, pid: number): void {
  const advice =
    `Look for a slow regular expression. End this process with \`kill -9 ${pid}\`, and correct the rule. ` +
    `Then run \`bluemarble feature skip '${HANGING_RULE}' --data ${shellWord(folder)}\`, and start again. Your data stays.`;
  announceHangs(folder, advice, (entry) => {
    // All copies share this thread, so any of them may be the one that finished.
    const topology = findWorld(folder)?.topology;
    if (topology !== undefined)
      for (const name of holderNames(topology, entry)) noteFinished(`${folder}/${name}`, entry);
  });
}
