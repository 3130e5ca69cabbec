// Lets nodes write their newest audit lines before a command reads the files.
//
// Nodes gather lines in memory. Without this wait, a history could silently lack the call that was made just before.
import { WAIT_MS_MAX } from '../../adapters/node/audit/audit-log-appender.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';
import type { Clock } from '../../runtime/ports.ts';

/** One wait covers all machines. It leaves a busy node as much time again for the write itself. */
export function waitForRecentLines(clock: Clock): Promise<void> {
  return pauseFor(clock, 2 * WAIT_MS_MAX);
}
