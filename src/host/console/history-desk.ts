// Shows the history of a player or an item, as `bluemarble world audit` does in a terminal.
//
// It comes from files that no gateway decides about. So a gateway allows the look first, and records whom it's about.
import { t } from '../../wire/columns.ts';
import { HISTORY, playersOfHistory } from '../../wire/staff/gateway-questions.ts';
import type { HistoryLine } from '../../wire/staff/support-questions.ts';
import { staffLine } from '../audit/staff-history.ts';
import { type AuditLineWithStaff, causeOf, changesOf } from '../staff/audit.ts';
import { readStory } from '../staff/limited-story.ts';
import { allowLook, type Desk, desk, lookReason } from './desk.ts';

/** `bluemarble world audit` shows the older ones. */
const LINES_MAX = 100;

const history = desk(
  'history',
  { of: t.word('player', 'item'), id: t.int(1), why: lookReason },
  async ({ of, id, why }, visit) => {
    const barred = await allowLook(visit, { right: HISTORY });
    if (barred !== undefined) return barred;
    const { told, notes } = await readStory({ kind: of, id }, visit.world, visit.clock);
    const shown = told.slice(-LINES_MAX);
    const unnoted = await allowLook(visit, { right: HISTORY, players: playersOfHistory({ of, id }, shown), why });
    return unnoted ?? { kind: 'history', lines: shown.map(lineOf).toReversed(), count: told.length, notes };
  },
);

export const historyDesks: readonly Desk[] = [history];

function lineOf(line: AuditLineWithStaff): HistoryLine {
  const { atMs, staff, call, player, moves, facts = [], group: log, order } = line;
  const changes = changesOf(line);
  // The page shows the time by itself.
  const cause = staff === undefined || changes.length > 0 ? causeOf(line) : staffLine(staff).replace(/^\S+\s+/, '');
  return { atMs, cause, changes, call, player, moves, facts, log, order, ...(staff && { staff }) };
}
