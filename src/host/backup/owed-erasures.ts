// Keeps a restored node's ports closed until the world has repeated its erasures, and each log has its sanctions.
//
// A restore leaves a note in the world's folder, so the wait outlasts restarts. It ends when the note is gone. The first
// node that sees all erasures done removes it. If an erasure is stuck, the operator may remove it.
import { publishJson, readJson, removeFile } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { WorldNode } from '../../services/node.ts';
import { waitFor } from '../core/waits.ts';

const FILE = 'owed-erasures.json';
const LOOK_MS = 250;
/** Most restored worlds are through before this time, and their operators need no advice. */
const REPORT_MS = 15_000;

export function noteOwedErasures(worldFolder: string, count: number): void {
  publishJson(worldFolder, FILE, count);
}

/** Returns 0 if the folder has no note. */
export function owedErasures(worldFolder: string): number {
  const note = readJson(worldFolder, FILE);
  return note.kind === 'json' ? Number(note.value) : 0;
}

interface WaitingNode {
  readonly node: Pick<WorldNode, 'unerasedLogs' | 'logsWithoutSanctions'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Shows the operator why the node isn't ready. */
  report(sentence: string): void;
}

/** Throws `StartError` if the note is damaged. */
export async function awaitOwedErasures(worldFolder: string, o: WaitingNode): Promise<void> {
  const { node, clock, logger } = o;
  const wayOut = `To open the world anyway, delete ${worldFolder}/${FILE}. Players may then see erased data until \`bluemarble player erasures\` shows all done.`;
  for (let reportAtMs = clock.monotonicMs() + REPORT_MS; ; await waitFor(clock, LOOK_MS).over) {
    const note = readJson(worldFolder, FILE);
    if (note.kind === 'absent') return;
    if (note.kind !== 'json' || typeof note.value !== 'number')
      throw new StartError(`${FILE} is damaged. Restore the backup again, into a new folder. ${wayOut}`);
    const unerased = note.value === 0 ? [] : await node.unerasedLogs(note.value);
    const logs = unerased.length > 0 ? unerased : await node.logsWithoutSanctions();
    if (logs.length === 0) return removeFile(worldFolder, FILE);
    if (clock.monotonicMs() < reportAtMs) continue;
    reportAtMs = clock.monotonicMs() + REPORT_MS;
    logger.log('warn', 'awaits-erasures', { count: note.value, logs });
    const awaited = unerased.length > 0 ? 'its erasures are done in' : 'its sanctions have reached';
    o.report(`The restored world lets nobody in until ${awaited} ${logs.join(', ')}. ${wayOut}`);
  }
}
