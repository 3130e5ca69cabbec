// Takes a command of staff or of a program to the log of a region that has its row.
//
// `outside-calls.ts` makes regional commands through it. Such a caller has no player whose answers could travel. So each
// hop is a command of its own, and its log remembers that it has sent the caller on.
// Invariant: a repeat begins at the same log and hears the same answers. So it takes the same way, and runs once.
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { ELSEWHERE } from '../../wire/zones/zones.ts';
import type { RegionPlan } from '../topology/topology.ts';
import { refused } from './refusals.ts';
import { GOES_ON, HOP_MARKS } from '../../wire/staff/hop-keys.ts';

export interface Hop {
  readonly log: number;
  /** Counts from 1. */
  readonly number: number;
  readonly mark: string;
}

/** Returns the first answer that doesn't send the command on, or else the last one. */
export async function followRow(first: number, make: (hop: Hop) => Promise<StaffAnswer>): Promise<StaffAnswer> {
  for (let [log, number] = [first, 1]; ; number++) {
    const answer = await make({ log, number, mark: HOP_MARKS[number - 1] ?? '' });
    const next = nextLog(answer);
    if (next === undefined || number === HOP_MARKS.length) return answer;
    log = next;
  }
}

/** Confirms a call, and returns the answer of its last hop. The log has confirmed the later hops already. */
export async function followConfirmed(
  staffCall: number,
  confirm: (staffCall: number) => Promise<StaffAnswer>,
): Promise<StaffAnswer> {
  const answer = await confirm(staffCall);
  const next = answer.kind === 'rejected' && answer.reason === ELSEWHERE ? answer.detail?.split(GOES_ON)[1] : undefined;
  if (next === undefined) return answer;
  const last = await followConfirmed(Number(next), confirm);
  // The call is under way, so a failed question doesn't mean that nothing was done.
  return 'staffCall' in last ? last : { kind: 'uncertain', staffCall };
}

/** Explains a refusal that names another log. */
export function withZoneNamed(answer: StaffAnswer, regions: readonly RegionPlan[]): StaffAnswer {
  const log = nextLog(answer);
  if (log === undefined) return answer;
  const name = regions.find(({ number }) => number === log)?.name ?? `log ${log}`;
  const why = `what this call needs is in ${name}, so nothing was done: make a new call with ${name} as its region`;
  return { ...answer, ...refused('bad-arguments', why) };
}

function nextLog(answer: StaffAnswer): number | undefined {
  return answer.kind === 'rejected' && answer.reason === ELSEWHERE
    ? Number.parseInt(answer.detail ?? '', 10)
    : undefined;
}
