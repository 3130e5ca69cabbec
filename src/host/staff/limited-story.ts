// Reads a history from the audit logs of all machines, for somebody who has no world's folder.
//
// The console's desks call it, once a gateway has allowed the look. This process is the supervisor, so it reads in
// pages, and within limits.
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { StoryLimit, Subject } from '../audit/audit-lines.ts';
import type { World } from '../core/world-folder.ts';
import { openOthers } from '../machines/far-world.ts';
import { type AuditLineWithStaff, storyAbout } from './audit.ts';

const READ_MAX: StoryLimit = { lines: 2_000 };
/** Each reader holds one file of an audit log in memory. Further questions are refused. */
const READERS_MAX = 4;

export interface LimitedStory {
  /** The oldest first. */
  readonly told: readonly AuditLineWithStaff[];
  /** Each says what the story lacks. */
  readonly notes: readonly string[];
}

let readers = 0;

export async function readStory(subject: Subject, world: World, clock: Clock): Promise<LimitedStory> {
  if (readers >= READERS_MAX)
    return onlyNote(`${READERS_MAX} other histories are being read. Open this one again soon.`);
  readers += 1;
  try {
    return await readAll(subject, world, clock);
  } catch (cause) {
    if (cause instanceof StartError) return onlyNote(cause.message);
    if (cause instanceof InvalidInputError) return onlyNote(`A file of the audit log is damaged: ${cause.message}.`);
    throw cause;
  } finally {
    readers -= 1;
  }
}

async function readAll(subject: Subject, { folder, topology }: World, clock: Clock): Promise<LimitedStory> {
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text.trim());
  const others = await openOthers(folder);
  const { told, silent, missing, expected, isCut } = await storyAbout(
    subject,
    { folder, others, topology, clock },
    { note },
    READ_MAX,
  );
  if (silent.length > 0) note(`Lines may be missing, because these machines don't answer: ${silent.join(', ')}.`);
  for (const sentence of [...expected, ...missing]) note(sentence);
  const named = subject.id === 0 ? subject.kind : `${subject.kind} ${subject.id}`;
  if (isCut)
    note(`Older lines weren't read. Run \`bluemarble world audit ${named}\` with the world's folder to see them.`);
  return { told, notes };
}

function onlyNote(note: string): LimitedStory {
  return { told: [], notes: [note] };
}
