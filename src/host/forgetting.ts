// Has the audit logs of a node forget erased players, and the oldest history of its regions.
//
// `cli/node` starts it. Threads change the files, one after the other, so the node's loop never waits for them.
import type { AuditHistoryFiles } from '../adapters/node/audit/audit-history.ts';
import { forgetErased, hasErasures } from '../adapters/node/audit/audit-log-erasures.ts';
import { type FullAuditFile, removeAuditFiles } from '../adapters/node/audit/audit-log-file.ts';
import { systemClock } from '../adapters/node/clock.ts';
import { startThread, workInThread } from '../adapters/node/processes/thread.ts';
import type { Clock, Logger } from '../runtime/ports.ts';
import { type RegionHistory, surplusFiles } from './audit/region-history.ts';
import { waitFor } from './waits.ts';

/** Files end days later than what they tell. */
const LOOK_MS = 3_600_000;
/** Disks and processors are left to the game in between. */
const REST_MS = 500;

interface ForgettingPorts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly files: Pick<AuditHistoryFiles, 'inTurn'>;
}

type Task =
  | { readonly kind: 'erase'; readonly folder: string }
  | { readonly kind: 'trim'; readonly folder: string; readonly surplus: readonly FullAuditFile[] };

/** Runs until the process ends. After a failure, it goes on an hour later. */
export async function keepForgetting(history: RegionHistory, ports: ForgettingPorts): Promise<never> {
  const { clock, logger, files } = ports;
  for (;;) {
    // Lines from another node must not replace the mark of a trim.
    await files
      .inTurn(() => trim(history, ports))
      .catch((cause: unknown) => logger.log('error', 'audit-log-not-trimmed', { cause }));
    await waitFor(clock, LOOK_MS).over;
    await erase(history.folder).catch((cause: unknown) => logger.log('error', 'audit-log-not-erased', { cause }));
  }
}

async function trim(history: RegionHistory, { clock, logger }: ForgettingPorts): Promise<void> {
  const surplus = surplusFiles(history, clock.wallMs());
  if (surplus.length === 0) return;
  await inThread({ kind: 'trim', folder: history.folder, surplus });
  logger.log('info', 'audit-log-trimmed', { upTo: Object.fromEntries(surplus.map(({ log, upTo }) => [log, upTo])) });
}

async function erase(folder: string): Promise<void> {
  if (hasErasures(folder)) await inThread({ kind: 'erase', folder });
}

function inThread(task: Task): Promise<void> {
  return new Promise((resolve, reject) => {
    const ended = (cause: unknown): void => (cause === undefined ? resolve() : reject(cause));
    startThread(import.meta.url, task, { said: () => undefined, ended });
  });
}

workInThread(import.meta.url, async (given) => {
  const task = given as Task;
  if (task.kind === 'trim') return removeAuditFiles(task.folder, task.surplus);
  const steps = forgetErased(task.folder);
  while (steps.next().done !== true) await waitFor(systemClock, REST_MS).over;
});
