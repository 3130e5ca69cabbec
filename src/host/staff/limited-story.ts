// Reads one page of a history from the audit logs of all machines, for somebody who has no world's folder.
//
// The console's desks call it, once a gateway has allowed the look. This process is the supervisor, so it reads within
// limits. A page never ends within a millisecond, so the next one skips nothing.
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { StoryPage } from '../../wire/console/story-page.ts';
import { withoutCodes } from '../../wire/staff/staff-records.ts';
import { isWithin, type StoryLimit, type Subject } from '../audit/audit-lines.ts';
import type { World } from '../core/world-folder.ts';
import { openOthers } from '../machines/far-world.ts';
import { type AuditLineWithStaff, storyAbout } from './audit.ts';

export const PAGE_LINES_MAX = 1_000;
/** Each reader holds one file of an audit log in memory. Further questions are refused. */
const READERS_MAX = 4;

type Page = StoryPage<AuditLineWithStaff>;

let readers = 0;

export async function readStory(subject: Subject, limit: StoryLimit, world: World, clock: Clock): Promise<Page> {
  if (readers >= READERS_MAX)
    return onlyNote(`${READERS_MAX} other histories are being read. Open this one again soon.`);
  readers += 1;
  try {
    return await readPage(subject, limit, world, clock);
  } catch (cause) {
    if (cause instanceof StartError) return onlyNote(cause.message);
    if (cause instanceof InvalidInputError) return onlyNote(`A file of the audit log is damaged: ${cause.message}.`);
    throw cause;
  } finally {
    readers -= 1;
  }
}

async function readPage(subject: Subject, limit: StoryLimit, { folder, topology }: World, clock: Clock): Promise<Page> {
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text.trim());
  const sources = { folder, others: await openOthers(folder), topology, clock };
  // The two lines of a transfer between shards become one. So only the newer half of what is read is surely whole.
  const read = { ...limit, lines: 2 * Math.max(limit.lines, PAGE_LINES_MAX) };
  const { told, silent, missing, expected, isCut } = await storyAbout(subject, sources, { note }, read);
  if (silent.length > 0) note(`Lines may be missing, because these machines don't answer: ${silent.join(', ')}.`);
  for (const sentence of [...expected, ...missing]) note(sentence);
  const all = told.filter(({ atMs, staff }) => isWithin(limit, atMs, staff)).toReversed();
  const endMs = (all[limit.lines - 1] ?? all.at(-1))?.atMs ?? 0;
  const lines = all.filter(({ atMs }) => atMs >= endMs).map(withCodesHidden);
  const hasMore = lines.length < all.length || (isCut && lines.length > 0);
  return { lines, notes, isWhole: silent.length + missing.length === 0, ...(hasMore ? { nextMs: endMs } : {}) };
}

function withCodesHidden(line: AuditLineWithStaff): AuditLineWithStaff {
  return line.staff === undefined ? line : { ...line, staff: { ...line.staff, args: withoutCodes(line.staff.args) } };
}

function onlyNote(note: string): Page {
  return { lines: [], notes: [note], isWhole: false };
}
