// Lets `bluemarble dev` go on after a rule has hung, or has filled the heap.
//
// `cli/dev.ts` calls it before the world starts. All nodes share one thread, so the whole process must end. The launcher
// (`bin/new-node.cjs`) starts it again, and the new process skips the rule.
import { announceHangs, readHang, RESTART_MS } from '../adapters/node/processes/watchdog.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { codeFolder } from '../host/core/kept-code.ts';
import { keptSkips } from '../host/core/kept-skips.ts';
import { findWorld } from '../host/core/world-folder.ts';
import { holderNames, noteFinished } from '../host/hangs/finished-entries.ts';
import { followReadSkips } from '../host/hangs/node-skips.ts';
import { skipInStopped } from '../host/hangs/skip-command.ts';

/** Whether the launcher has started this process in place of one that has ended. */
export const isRestart: boolean = process.env['BLUEMARBLE_RESTARTS'] !== undefined;

/** Skips the rule in which the previous process has ended, and returns what that means. `folder` has the world's data. */
export async function skipLastHang(folder: string): Promise<readonly string[]> {
  const hang = readHang(folder);
  const world = hang && (isRestart || hang.forMs >= RESTART_MS) ? findWorld(folder) : undefined;
  if (hang === undefined || world === undefined) {
    if (isRestart)
      throw new StartError('`dev` has ended outside your rules. Its heap may be too small for your world.');
    return [];
  }
  const question = { kind: 'skip', rule: hang.rule, untilPublish: false, acceptLoss: false } as const;
  const answer = await skipInStopped(question, world);
  if (answer.kind === 'refused') return [answer.sentence];
  if (isRestart) followReadSkips(keptSkips(codeFolder(folder)), world.own?.digest ?? '');
  return answer.lines;
}

/** Call it when a saved file is in force. */
export function endReadSkips(): void {
  followReadSkips([], '');
}

export function watchDevHangs(folder: string): void {
  // Windows has no signals.
  const restarts = process.platform !== 'win32' && process.env['BLUEMARBLE_LAUNCHER'] === String(process.ppid);
  const advice = restarts
    ? '`dev` restarts in a moment, and skips it. Your data stays.'
    : `End this process with \`kill -9 ${process.pid}\`, and start it again. It then skips the rule. Your data stays.`;
  announceHangs(folder, { advice, restarts }, (entry) => {
    // All copies share this thread, so any of them may be the one that finished.
    const topology = findWorld(folder)?.topology;
    if (topology !== undefined)
      for (const name of holderNames(topology, entry)) noteFinished(`${folder}/${name}`, entry);
  });
}
