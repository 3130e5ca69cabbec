// Has the audit logs of a node forget erased players, in a thread, so that its loop never waits for old files.
//
// `cli/node` starts it. `adapters/node/audit/audit-log-erasures.ts` knows the files.
import { forgetErased, hasErasures } from '../adapters/node/audit/audit-log-erasures.ts';
import { systemClock } from '../adapters/node/clock.ts';
import { startThread, workInThread } from '../adapters/node/processes/thread.ts';
import type { Clock, Logger } from '../runtime/ports.ts';
import { waitFor } from './waits.ts';

/** Files end days later than what they tell. */
const LOOK_MS = 3_600_000;
/** Disks and processors are left to the game in between. */
const REST_MS = 500;

/** Until the process ends. */
export function startForgetting(
  folder: string,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): void {
  let isBusy = false;
  const failed = (cause: unknown): void => logger.log('error', 'audit-log-not-erased', { cause });
  const lookLater = (): void => void clock.wakeAt(clock.monotonicMs() + LOOK_MS, look);
  const look = (): void => {
    lookLater();
    try {
      if (isBusy || !hasErasures(folder)) return;
    } catch (cause) {
      return failed(cause);
    }
    isBusy = true;
    startThread(import.meta.url, folder, {
      said: () => undefined,
      ended(cause) {
        isBusy = false;
        // An hour later it goes on.
        if (cause !== undefined) failed(cause);
      },
    });
  };
  lookLater();
}

workInThread(import.meta.url, async (folder) => {
  const steps = forgetErased(folder as string);
  while (steps.next().done !== true) await waitFor(systemClock, REST_MS).over;
});
