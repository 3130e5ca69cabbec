// Shows who of the staff did and saw what, from the audit logs of all machines.
//
// `bluemarble world audit staff` shows the same in a terminal.
import { t } from '../../wire/columns.ts';
import { STAFF_LOG } from '../../wire/staff/gateway-questions.ts';
import { staffName } from '../../wire/staff/staff-calls.ts';
import { readStory } from '../staff/limited-story.ts';
import { allowLook, type Desk, desk } from './desk.ts';

const PAGE_LINES = 100;

const staffLog = desk(
  'staff-log',
  { by: staffName.optional, player: t.player.optional, beforeMs: t.int.optional },
  async ({ by, player, beforeMs }, visit) => {
    const barred = await allowLook(visit, { right: STAFF_LOG });
    if (barred !== undefined) return barred;
    // A player's history has all calls about them, and the files have an index for it.
    const subject = player === null ? ({ kind: 'staff', id: 0 } as const) : ({ kind: 'player', id: player } as const);
    const { told, notes } = await readStory(subject, visit.world, visit.clock);
    const all = [...new Set(told.flatMap(({ staff }) => staff ?? []))]
      .filter((line) => by === null || line.by === by || line.confirmedBy === by)
      .filter(({ atMs }) => beforeMs === null || atMs < beforeMs)
      .toSorted((one, other) => other.atMs - one.atMs || other.staffCall - one.staffCall);
    // A page never ends within a millisecond, so the next one skips nothing.
    const endMs = all[PAGE_LINES - 1]?.atMs ?? 0;
    const lines = all.filter(({ atMs }) => atMs >= endMs).map(({ command: _, ...line }) => line);
    return { kind: 'staff-log', lines, notes, ...(lines.length < all.length ? { nextMs: endMs } : {}) };
  },
);

export const staffLogDesks: readonly Desk[] = [staffLog];
