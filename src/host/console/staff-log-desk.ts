// Shows who of the staff did and saw what, from the audit logs of all machines.
//
// `bluemarble world audit staff` shows the same in a terminal.
import { t } from '../../wire/columns.ts';
import { STAFF_LOG } from '../../wire/staff/gateway-questions.ts';
import { staffName } from '../../wire/staff/staff-calls.ts';
import { PAGE_LINES_MAX, readStory } from '../staff/limited-story.ts';
import { allowLook, type Desk, desk } from './desk.ts';

const PAGE_LINES = 100;

const staffLog = desk(
  'staff-log',
  {
    by: staffName.optional,
    player: t.player.optional,
    beforeMs: t.int.optional,
    max: t.int(1, PAGE_LINES_MAX).default(PAGE_LINES),
  },
  async ({ by, player, beforeMs, max }, visit) => {
    const barred = await allowLook(visit, { right: STAFF_LOG });
    if (barred !== undefined) return barred;
    const limit = { lines: max, beforeMs, by, player };
    const page = await readStory({ kind: 'staff', id: 0 }, limit, visit.world, visit.clock);
    return { kind: 'staff-log', ...page, lines: page.lines.flatMap(({ staff }) => staff ?? []) };
  },
);

export const staffLogDesks: readonly Desk[] = [staffLog];
