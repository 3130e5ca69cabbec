// Reads the history of a player or an item, page by page, from its newest line.
import type { HistoryLine } from '../../wire/console/player-questions.ts';
import type { StoryPage } from '../../wire/console/story-page.ts';
import { ask } from '../kit/server.ts';

/** A page has 1,000 lines. */
export const PAGES_MAX = 20;

/** Reads until `isEnough` says so, or the history ends. `nextMs` in the result says that older lines are left. */
export async function readHistory(
  of: 'player' | 'item',
  id: number,
  isEnough: (lines: readonly HistoryLine[], pages: number) => boolean,
): Promise<StoryPage<HistoryLine>> {
  let read: StoryPage<HistoryLine> = await ask({ kind: 'history', of, id });
  for (let pages = 1; read.nextMs !== undefined && pages < PAGES_MAX && !isEnough(read.lines, pages); pages++) {
    const older = await ask({ kind: 'history', of, id, beforeMs: read.nextMs });
    read = {
      ...older,
      lines: [...read.lines, ...older.lines],
      notes: [...new Set([...read.notes, ...older.notes])],
      isWhole: read.isWhole && older.isWhole,
    };
  }
  return read;
}
