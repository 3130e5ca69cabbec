// The archiving of one node: a thread that enters the node's audit log, so that its loop never waits for a database.
//
// `node-engines.ts` starts it where the topology names an archive. The thread enters what the node leads; what another one
// leads and does not enter (its machine may be gone) it takes up after a while.
import { openArchive } from '../../adapters/archive/open.ts';
import type { ArchivedWorld } from '../../adapters/archive/tables.ts';
import { AuditLogReader } from '../../adapters/node/audit/audit-log-file.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { type StartedThread, startThread, workInThread } from '../../adapters/node/processes/thread.ts';
import type { ArchivedLog, Clock, Logger } from '../../runtime/ports.ts';
import type { Archiving } from '../../services/core/node-role.ts';
import { waitFor } from '../core/waits.ts';
import { LostHistory, rewindIn } from './lost-history.ts';
import { type LogProgress, Projector } from './projector.ts';

/** What is written down within it is entered together. */
const LOOK_MS = 250;
const AWAY_MS = 1_000;
/** A log that stands for so long though there is more: whoever leads it does not enter it. */
const ABANDONED_MS = 5_000;
/** So long other members have had to bring lines that are missing here. */
const MISSING_MS = 30_000;
/** Its database hangs: what it was asked it may still do. */
const SILENT_MS = 15_000;
/** A thread that ended by itself is started again. */
const AGAIN_MS = 5_000;

export interface ArchivingTask extends ArchivedWorld {
  readonly address: string;
  /** The world's, for an archive in a file. */
  readonly worldFolder: string;
  /** The node's own. */
  readonly folder: string;
}

type ArchiverMessage =
  | { readonly kind: 'stands'; readonly progress: LogProgress }
  | { readonly kind: 'away'; readonly why: string }
  | { readonly kind: 'well' };

export function startArchiving(
  task: ArchivingTask,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Archiving {
  const standing = new Map<string, LogProgress>();
  let [trouble, leads, isStopped]: [string | undefined, readonly string[], boolean] = [undefined, [], false];
  let heardMs = clock.monotonicMs();
  let cancel = (): void => {};
  const start = (): StartedThread => {
    const started = startThread(import.meta.url, task, {
      said(message) {
        const said = message as ArchiverMessage;
        heardMs = clock.monotonicMs();
        if (said.kind === 'stands') standing.set(said.progress.log, said.progress);
        else trouble = said.kind === 'away' ? said.why : undefined;
      },
      ended(cause) {
        if (isStopped) return;
        trouble = cause instanceof Error ? cause.message : 'its thread has ended';
        logger.log('error', 'archiving-ended', { cause });
        cancel = clock.wakeAt(clock.monotonicMs() + AGAIN_MS, () => (thread = start()));
      },
    });
    started.notify(leads);
    return started;
  };
  let thread = start();
  return {
    leads(logs) {
      const isSame = logs.length === leads.length && logs.every((log, place) => log === leads[place]);
      leads = logs;
      if (!isSame) thread.notify(logs);
    },
    standing(log) {
      const known = standing.get(log);
      if (known === undefined) return undefined;
      const { place, nextAtMs } = known;
      return { log, place, lagMs: nextAtMs === undefined ? 0 : Math.max(0, clock.wallMs() - nextAtMs) };
    },
    get trouble() {
      const silentMs = clock.monotonicMs() - heardMs;
      return (
        trouble ?? (silentMs > SILENT_MS ? `it has not answered for ${Math.round(silentMs / 1_000)} s` : undefined)
      );
    },
    stop() {
      isStopped = true;
      cancel();
      void thread.end();
    },
  };
}

/** How long each log has stood where it stands. */
class Standstill {
  readonly #since = new Map<string, { readonly place: number; readonly sinceMs: number }>();

  msOf(log: string, { place }: ArchivedLog): number {
    const nowMs = systemClock.monotonicMs();
    const known = this.#since.get(log);
    if (known?.place === place) return nowMs - known.sinceMs;
    this.#since.set(log, { place, sinceMs: nowMs });
    return 0;
  }
}

workInThread(import.meta.url, async (given, say, hear) => {
  const { address, worldFolder, world, stock, folder } = given as ArchivingTask;
  let leads: readonly string[] = [];
  hear((logs) => (leads = logs as readonly string[]));
  const notify = (said: ArchiverMessage): void => say(said);
  const still = new Standstill();
  try {
    const projector = new Projector({
      archive: await openArchive(address, { folder: worldFolder, world, stock }),
      readers: [new AuditLogReader(folder)],
      lostHistory: new LostHistory([new AuditLogReader(folder)], () => rewindIn(worldFolder)),
      isOurs: (log, at) => leads.includes(log) || still.msOf(log, at) >= ABANDONED_MS,
      mayPassGap: (log, at) => still.msOf(log, at) >= MISSING_MS,
      notify: (progress) => notify({ kind: 'stands', progress }),
    });
    for (;;) {
      const round = await projector.round();
      notify(round.kind === 'done' ? { kind: 'well' } : { kind: 'away', why: round.why });
      await waitFor(systemClock, round.kind === 'done' ? LOOK_MS : AWAY_MS).over;
    }
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    // Nothing changes before somebody installs a driver: the node goes on without its archive.
    notify({ kind: 'away', why: cause.message });
    await waitFor(systemClock, undefined).over;
  }
});
