// Reads the history of a player or an item for the support console, as `bluemarble audit` does for a terminal.
//
// `support-desk.ts` hands the question in.
import { StartError } from '../../adapters/node/start-error.ts';
import type { HistoryLine, SupportAnswer } from '../../wire/support-questions.ts';
import type { Subject } from '../audit/audit-lines.ts';
import { staffLine } from '../audit/staff-history.ts';
import { openOthers } from '../machines/far-world.ts';
import { type AuditLineWithStaff, causeOf, changesOf, storyAbout } from '../staff/audit.ts';
import type { World } from '../world-folder.ts';

/** `bluemarble audit` shows the older ones. */
const LINES_MAX = 100;

export async function historyShown(subject: Subject, { folder, topology }: World): Promise<SupportAnswer> {
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text.trim());
  try {
    const others = await openOthers(folder);
    const { told, silent } = await storyAbout(subject, { folder, others, topology }, { note });
    if (silent.length > 0) note(`Lines may be missing, because these machines don't answer: ${silent.join(', ')}.`);
    return { kind: 'history', lines: told.slice(-LINES_MAX).map(lineOf).toReversed(), count: told.length, notes };
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return { kind: 'history', lines: [], count: 0, notes: [cause.message] };
  }
}

function lineOf(line: AuditLineWithStaff): HistoryLine {
  const { atMs, staff } = line;
  const changes = changesOf(line);
  if (staff === undefined || changes.length > 0) return { atMs, cause: causeOf(line), changes };
  // The page shows the time by itself.
  return { atMs, cause: staffLine(staff).replace(/^\S+\s+/, ''), changes };
}
