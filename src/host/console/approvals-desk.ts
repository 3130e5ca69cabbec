// Lists the calls that wait for a second person, with what each would move.
//
// The page confirms and declines them by the question `call`. `bluemarble access confirm` shows the same list.
import { t } from '../../wire/columns.ts';
import type { AwaitedCall } from '../../wire/console/call-questions.ts';
import { callWorld } from '../staff/calls.ts';
import { giftLines, reviewed } from '../staff/confirm/confirm.ts';
import { type Desk, desk, refusalOf } from './desk.ts';

const waiting = desk('waiting', { after: t.int.default(0) }, async ({ after }, { world, clock }) => {
  const page = await callWorld(world, { call: 'staff.waiting', args: { after } }, clock);
  if (page.kind !== 'done') return refusalOf(page);
  const calls: AwaitedCall[] = [];
  for (const each of page.value) {
    const notes: string[] = [];
    const review = await reviewed(each, world, { clock, terminal: { note: (text) => void notes.push(text.trim()) } });
    const { staffCall, by, call, shownArgs, args, why, atMs, totals, isInRole = true } = review;
    calls.push({
      staffCall,
      by,
      call,
      shownArgs,
      args,
      why,
      atMs,
      totals,
      isInRole,
      notes: [...giftLines(review), ...notes],
    });
  }
  return { kind: 'waiting', calls };
});

export const approvalsDesks: readonly Desk[] = [waiting];
