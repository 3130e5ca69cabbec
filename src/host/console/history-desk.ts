// Shows the history of a player or an item, as `bluemarble world audit` does in a terminal.
//
// It comes from files that no gateway decides about. So a gateway allows the look first, and records whom it's about.
import { t } from '../../wire/columns.ts';
import type { HistoryLine } from '../../wire/console/player-questions.ts';
import { HISTORY, playersOfHistory } from '../../wire/staff/gateway-questions.ts';
import type { AuditLineWithStaff } from '../audit/staff-lines.ts';
import { PAGE_LINES_MAX, readStory } from '../staff/limited-story.ts';
import { allowLook, type Desk, desk, lookReason } from './desk.ts';
import { readableCallsFor } from './readable-calls.ts';

const history = desk(
  'history',
  { of: t.word('player', 'item'), id: t.int(1), beforeMs: t.int.optional, why: lookReason },
  async ({ of, id, beforeMs, why }, visit) => {
    const barred = await allowLook(visit, { right: HISTORY });
    if (barred !== undefined) return barred;
    const page = await readStory({ kind: of, id }, { lines: PAGE_LINES_MAX, beforeMs }, visit.world, visit.clock);
    const readable = readableCallsFor(visit);
    // Only the staff log says who has looked at a player.
    const lines = page.lines
      .filter(({ staff }) => staff?.staffCall !== 0)
      .map((line) => ({ ...lineOf(line), ...(line.staff && { staff: readable(line.staff) }) }));
    const unnoted = await allowLook(visit, { right: HISTORY, players: playersOfHistory({ of, id }, lines), why });
    return unnoted ?? { kind: 'history', ...page, lines };
  },
);

export const historyDesks: readonly Desk[] = [history];

function lineOf(line: AuditLineWithStaff): HistoryLine {
  const { group: log, order, atMs, call, player, commandId, moves, facts = [] } = line;
  return { log, order, atMs, call, player, commandId, moves, facts };
}
