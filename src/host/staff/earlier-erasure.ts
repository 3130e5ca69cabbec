// Finds an erasure that is already asked for, so that `player erase` and `access confirm` never postpone it.
//
// The log's rule replaces an earlier erasure, and old entries must replay by that rule. So the commands look first.
import type { Clock } from '../../runtime/ports.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { WAIT_DAYS } from '../../system/erasures.ts';
import { callWorld } from './calls.ts';
import type { AnswerOf, ArgsOf, WaitingCall } from './operator-calls.ts';
import type { World } from '../core/world-folder.ts';

export const ERASE = 'erasures.erase';
const DAY_MS = 86_400_000;

export interface AskedErasure {
  readonly player: number;
  readonly days: number;
}

export type EarlierErasure = StaffAnswer<NonNullable<AnswerOf<'erasures.mine'>>>;

/**
 * Answers `done` with the time of the player's erasure, if the asked one would come no sooner.
 * Returns `undefined` if there is none. Any other answer means that the world couldn't tell.
 */
export async function scheduledErasure(
  world: World,
  { player, days, why }: AskedErasure & { readonly why: string },
  clock: Clock,
): Promise<EarlierErasure | undefined> {
  const answer = await callWorld(world, { call: 'erasures.mine', args: null, as: player, why }, clock);
  if (answer.kind !== 'done') return answer;
  const known = answer.value;
  return known !== null && known.dueAtMs <= clock.wallMs() + days * DAY_MS ? { ...answer, value: known } : undefined;
}

/** Answers `waiting` if this erasure or a sooner one awaits a second person. Other results match `scheduledErasure`. */
export async function unconfirmedErasure(
  world: World,
  { player, days }: AskedErasure,
  clock: Clock,
): Promise<EarlierErasure | undefined> {
  for (let after = 0; ;) {
    const answer = await waitingAfter(world, after, clock);
    if (answer.kind !== 'done') return answer;
    const page = answer.value;
    const same = page.find((each) => {
      const asked = erasureIn(each);
      return asked?.player === player && asked.days <= days;
    });
    if (same !== undefined) return { kind: 'waiting', staffCall: same.staffCall };
    const last = page.at(-1);
    if (last === undefined) return undefined;
    after = last.staffCall;
  }
}

/** Returns sentences for the second person if this call is an erasure that they must not confirm now. */
export async function whyNotToErase(world: World, staffCall: number, clock: Clock): Promise<string | undefined> {
  const answer = await waitingAfter(world, Math.max(0, staffCall - 1), clock);
  const [waiting] = answer.kind === 'done' ? answer.value : [];
  const asked = waiting?.staffCall === staffCall ? erasureIn(waiting) : undefined;
  const earlier = asked && (await scheduledErasure(world, { ...asked, why: `staff call ${staffCall}` }, clock));
  if (asked === undefined || earlier === undefined) return undefined;
  if (earlier.kind !== 'done')
    return `The world can't say whether player ${asked.player} has an erasure already, so nothing was confirmed. Repeat the command.`;
  // The log itself refuses to erase a player again, and so ends the call.
  if (earlier.value.dueAtMs <= clock.wallMs()) return undefined;
  return (
    `The erasure of player ${asked.player} is already scheduled for ${dateOf(earlier.value.dueAtMs)}. ` +
    `Staff call ${staffCall} would postpone it, so nothing was confirmed. End the call with \`bluemarble access decline ${staffCall} --why …\`.`
  );
}

export function dateOf(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

function waitingAfter(world: World, after: number, clock: Clock): Promise<StaffAnswer<readonly WaitingCall[]>> {
  return callWorld(world, { call: 'staff.waiting', args: { after } }, clock);
}

/** The whole arguments are missing during an upgrade. The shown ones are JSON, unless they were cut off. */
function erasureIn({ call, shownArgs, args }: WaitingCall): AskedErasure | undefined {
  if (call !== ERASE) return undefined;
  const text = args === undefined ? shownArgs : JSON.stringify(args);
  const digitsOf = (name: keyof ArgsOf<typeof ERASE>) => new RegExp(`"${name}":(\\d+)`).exec(text)?.[1];
  const [player, days = WAIT_DAYS] = [digitsOf('player'), digitsOf('days')];
  return player === undefined ? undefined : { player: Number(player), days: Number(days) };
}
