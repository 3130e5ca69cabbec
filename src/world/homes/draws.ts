// Keeps the random numbers of work that needs a shard which is away.
//
// A draw may decide which shards a rule needs. If the log refused such work, only its other outcomes would ever count.
// 1. A player's call or request that has drawn waits for the shard. Meanwhile the player can't run that rule again.
// 2. A timer that rests keeps its seed.
// 3. A call that has drawn outlives a publish, unless that changes its arguments or its answer.
import { octetText } from '../../base/bytes.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { firstDue, type Job } from './home-state.ts';
import type { Shard } from './shard.ts';
import { formOf, isDescribed } from '../../wire/schema.ts';
import { describedVersion } from '../core/feature-versions.ts';

/** With this many late jobs, a log refuses calls that have drawn, too. Other work needs the remaining room. */
const LATE_JOBS_MAX = 16_384;
/** A resting timer is due again long before this, unless its row has changed or left. */
const SEED_MS = 300_000;

/** Returns the job after a try that didn't count. */
export function withDraw(shard: Shard, job: Job, hasDrawn: boolean): Job {
  if (!hasDrawn || job.draw !== null || shard.state.jobs.count('isLate', true) >= LATE_JOBS_MAX) return job;
  return { ...job, draw: drawOf(job.work), form: job.work.rules === shard.rules ? formOfCall(shard, job.work) : 0 };
}

/** Returns the job as work for the log's present code, if it has drawn and that code reads it alike. */
export function underNewRules(shard: Shard, job: Job): Job {
  const { work, draw, form } = job;
  if (draw === null || work.rules === shard.rules || form === 0 || form !== formOfCall(shard, work)) return job;
  return { ...job, work: { ...work, rules: shard.rules } };
}

function formOfCall(shard: Shard, { kind, feature, rule }: Work): number {
  const call = shard.guarded(feature)?.feature.commands[rule.slice(feature.length + 1)];
  if (call === undefined || kind === 'request' || !isDescribed(call.args) || !isDescribed(call.value)) return 0;
  return describedVersion(JSON.stringify([formOf(call.args), formOf(call.value)]));
}

/** Returns whether an earlier run of this rule for this player has drawn, and waits for a shard. */
export function followsLateDraw({ state: { jobs } }: Shard, job: Job): boolean {
  const draw = jobs.size > 0 && job.draw === null ? drawOf(job.work) : null;
  return draw !== null && jobs.by('draw', draw).some(({ isLate }) => isLate);
}

export function keepSeed({ state, nowMs }: Shard, timer: Work): void {
  state.seeds.put({ timer: nameOf(timer), seed: timer.seed, secret: timer.secret, dueMs: nowMs + SEED_MS });
}

/** Returns a timer's work with the seed from before its rest. */
export function withKeptSeed({ state: { seeds } }: Shard, timer: Work): Work {
  const kept = seeds.size > 0 ? seeds.get(nameOf(timer)) : undefined;
  if (kept === undefined) return timer;
  seeds.delete(kept.timer);
  return { ...timer, seed: kept.seed, secret: kept.secret };
}

export function forgetSeeds(shard: Shard): void {
  const { seeds } = shard.state;
  for (let row; (row = firstDue(seeds, shard.nowMs)) && shard.takesStep();) seeds.delete(row.timer);
}

/** Only players' sessions have draws here. Events always wait, and staff and sagas expect a refusal. */
function drawOf({ rule, player, session }: Work): string | null {
  return player > 0 && session > 0 ? `${rule} ${player}` : null;
}

function nameOf({ rule, body }: Work): string {
  return `${rule} ${octetText(body)}`;
}
