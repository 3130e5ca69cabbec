// Takes a command of staff or of a program to the log of a region that has its row.
//
// `outside-calls.ts` makes regional commands through it. Such a caller has no player whose answers could travel. So each
// hop is a command of its own, and its log remembers that it has sent the caller on.
// Invariant: a repeat begins at the same log and hears the same answers. So it takes the same way, and runs once.
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { ELSEWHERE } from '../../wire/zones/zones.ts';
import type { RegionPlan } from '../topology/topology.ts';
import { refused } from './refusals.ts';

/** Each hop has a mark that no call's name has. It stands in the key of the recorded call, whose length has a limit. */
const HOP_MARKS = ['/', '!', '#', '%', '&', '*'] as const;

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

/** Explains a refusal that names another log. */
export function withZoneNamed(answer: StaffAnswer, regions: readonly RegionPlan[]): StaffAnswer {
  const log = nextLog(answer);
  if (log === undefined) return answer;
  const name = regions.find(({ number }) => number === log)?.name ?? `log ${log}`;
  const why = `what this call needs is in ${name}, so nothing was done: make a new call with ${name} as its region`;
  return { ...answer, ...refused('bad-arguments', why) };
}

function nextLog(answer: StaffAnswer): number | undefined {
  return answer.kind === 'rejected' && answer.reason === ELSEWHERE ? Number(answer.detail) : undefined;
}
