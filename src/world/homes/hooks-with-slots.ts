// Lets the `advance` and `after` of a hand-written feature wait for slots. Each counts as one timer.
//
// The hook's job only gathers the slots, and holds back the feature's calls. The entry itself runs the hook.
import type { Work } from '../../wire/economy/home-letters.ts';
import type { Job } from './home-state.ts';
import { crowdFault, gather, KEEP_MS } from './jobs.ts';
import { NEW_JOB, newJob, park, remove } from './lines.ts';
import { borrow } from './loans.ts';
import type { Shard } from './shard.ts';
import { tryJob } from './tries.ts';

/** Returns whether the hook with this name waits for a slot. */
export function isHookWaiting(shard: Shard, rule: string): boolean {
  return shard.state.jobs.by('row', rule).some((job) => lacksSlots(shard, job));
}

/** A hook that has waited first runs for the time of its first try. Otherwise it might need ever more slots. */
export function runHook(shard: Shard, work: Work, run: (nowMs: number) => void): void {
  const [job = newJob(shard, work, work.rule)] = shard.state.jobs.by('row', work.rule);
  if (job.id === NEW_JOB && shard.isComparing) return void gather(shard, { ...job, triesLeft: 1 }, []);
  if (lacksSlots(shard, job)) return;
  const runAndCollect = (): void => {
    const moved = shard.means.moved();
    run(job.isLate ? shard.nowMs : job.sinceMs);
    shard.means.collectDebts(moved);
  };
  const { isKept, players } = tryJob(shard, job, { run: runAndCollect });
  const fault = isKept ? undefined : crowdFault(shard, [...players]);
  if (fault !== undefined) throw fault;
  if (!isKept) return void gather(shard, { ...job, triesLeft: 1 }, [...new Set([...job.needs, ...players])]);
  for (const player of players) borrow(shard, player, KEEP_MS);
  remove(shard, job);
  if (job.sinceMs < shard.nowMs) runHook(shard, work, run);
}

/** Once the slots are here, the hook gets one more entry to run in. It doesn't if it throws, or was removed. */
export function pursueHook(shard: Shard, job: Job): void {
  if (lacksSlots(shard, job)) gather(shard, job, job.needs);
  else if (job.triesLeft === 0 && job.index < shard.step.index) remove(shard, job);
  else park(shard, job, { triesLeft: 0, index: shard.step.index, dueMs: shard.nowMs + 1 });
}

function lacksSlots(shard: Shard, { needs }: Job): boolean {
  return shard.isComparing || needs.some((player) => !shard.has(player));
}
