// Indexes a running node's audit files, so that an operator's first search finds most of the work done.
//
// `run-node.ts` starts it. A thread reads the files, so commands never wait for it. The thread starts only when enough
// new lines repay its start. A line's index costs a third as much as its command, so a busy machine leaves it for later.
import { auditFilesBeyond, wasRemoved } from '../../adapters/node/audit/audit-log-file.ts';
import { withFileName } from '../../adapters/node/audit/damaged-audit-file.ts';
import { indexedFilesIn, removeIndexOf } from '../../adapters/node/audit/line-index-files.ts';
import { unindexedBytes, updateIndex } from '../../adapters/node/audit/line-index.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import { hasIdleTime } from '../../adapters/node/processes/spare-room.ts';
import { resultOfThread, workInThread } from '../../adapters/node/processes/thread.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import { waitFor } from '../core/waits.ts';
import { LINE_KEYS } from './line-keys.ts';

const LOOK_MS = 60_000;
/** A damaged file or a full disk would fail again at each look. */
const AFTER_FAILURE_MS = 3_600_000;
/** Below this many new bytes, a search indexes them itself in a fraction of a second. */
const UNINDEXED_BYTES_MAX: number = 8 * 1024 * 1024;
/** The game gets the disks and processors between two files. */
const REST_MS = 500;

interface IndexingPorts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isIdle?: typeof hasIdleTime;
}

/** Runs until the process ends. */
export async function keepIndexing(
  folder: string,
  { clock, logger, isIdle = hasIdleTime }: IndexingPorts,
): Promise<never> {
  // A crash or an earlier release may have left a stale index, which only its parts' heads show.
  let isChecked = false;
  for (let periodMs = LOOK_MS; ;) {
    const nowMs = clock.monotonicMs();
    await waitFor(clock, nextTickMs(nowMs + periodMs - LOOK_MS, LOOK_MS) - nowMs).over;
    try {
      const hasWork = (!isChecked && indexedFilesIn(folder).length > 0) || (await isBehind(folder));
      if (hasWork && !(await isIdle())) continue;
      if (hasWork) await resultOfThread(import.meta.url, folder);
      [isChecked, periodMs] = [true, LOOK_MS];
    } catch (cause) {
      logger.log('warn', 'audit-log-not-indexed', { cause });
      periodMs = AFTER_FAILURE_MS;
    }
  }
}

async function isBehind(folder: string): Promise<boolean> {
  let bytes = 0;
  for (const { file, upTo } of auditFilesBeyond(folder, () => undefined)) {
    bytes += await unindexedBytes(file, upTo !== undefined);
    if (bytes >= UNINDEXED_BYTES_MAX) return true;
  }
  return false;
}

/** Yields each file that it has indexed, the newest first. A damaged file holds up no other, and throws at the end. */
export async function* indexAuditFiles(folder: string): AsyncGenerator<string, void> {
  const indexed = indexedFilesIn(folder);
  const files = auditFilesBeyond(folder, () => undefined);
  for (const gone of new Set(indexed).difference(new Set(files.map(({ file }) => file)))) removeIndexOf(gone);
  const failures: unknown[] = [];
  for (const { file, upTo } of files.toReversed()) {
    try {
      if (await updateIndex(file, upTo !== undefined, LINE_KEYS)) yield file;
    } catch (cause) {
      // A trim or another writer of the index came first.
      if (!wasRemoved(cause)) failures.push(withFileName(cause, file));
    }
  }
  if (failures.length > 0) throw failures[0];
}

workInThread(import.meta.url, async (folder) => {
  for await (const _ of indexAuditFiles(String(folder))) {
    do await waitFor(systemClock, REST_MS).over;
    while (!(await hasIdleTime()));
  }
});
