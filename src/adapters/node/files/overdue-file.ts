// Keeps the names of a node's failed timers, so that `status` still calls them overdue after a restart.
//
// `runtime/troubles.ts` writes it while a log applies an entry. So nothing is synced, and no failure throws.
// The file has no player, no arguments and no message of a rule.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FollowUpStore, KeptFollowUp, Logger } from '../../../runtime/ports.ts';
import { readJson } from './process-files.ts';

const NAME = 'overdue.json';

/** A missing or damaged file counts as empty. */
export function overdueFile(nodeFolder: string, logger: Logger): FollowUpStore {
  const file = join(nodeFolder, NAME);
  return {
    read() {
      const found = readJson(nodeFolder, NAME);
      return found.kind === 'json' && Array.isArray(found.value) ? found.value.filter(isFollowUp) : [];
    },
    write(all) {
      try {
        writeFileSync(`${file}.tmp`, JSON.stringify(all), { mode: 0o600 });
        renameSync(`${file}.tmp`, file);
      } catch (cause) {
        logger.log('warn', 'call-not-kept', { cause: String(cause) });
      }
    },
  };
}

function isFollowUp(value: Partial<KeptFollowUp> | null): value is KeptFollowUp {
  return typeof value?.about === 'string' && typeof value.text === 'string' && typeof value.untilMs === 'number';
}
