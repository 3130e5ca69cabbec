// Keeps waiting jobs in their lines, and wakes each when it may go on.
//
// Three kinds of line keep an order: a player's calls and events, one log's events to the hub, and a feature's timers.
// A rule also waits for the due timers of the features that it touches. No step here looks at all jobs.
import { invariant } from '../../base/errors.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { firstIn, frontOf, type Job, nextSerial, placeIn } from './home-state.ts';
import type { Shard } from './shard.ts';
import { type Needs, timerLine } from './slot-watch.ts';
import { realmsIn } from '../realms/realms-feature.ts';
import { linesOfOrder } from './order-lines.ts';

/** A new job has this ID until it's stored, so it comes after all others. */
export const NEW_JOB: number = Number.MAX_SAFE_INTEGER;

/** The timers of all owned rows count under this name. */
export const OWNED_TIMERS = '$owned';

/** A job visits again only if its visit has crossed its partner's. */
const VISITS_MAX = 3;
/** An event passes at most this many waiting calls of its player. */
const PASSED_CALLS_MAX = 32;

export function newJob({ step }: Shard, work: Work, row: string | null = null): Job {
  return {
    id: NEW_JOB,
    work,
    line: lineOf(work),
    place: null,
    sender: 0,
    sendersJob: 0,
    index: step.index,
    sinceMs: step.timeMs,
    dueMs: null,
    // A slot stays with its waiting timers, or takes them along.
    needs: work.kind === 'timer' && work.player > 0 ? [work.player] : [],
    awaitedLog: null,
    awaitedJob: null,
    sentTo: 0,
    triesLeft: VISITS_MAX,
    isLate: false,
    timerOf: work.kind !== 'timer' ? null : work.player === 0 ? work.feature : OWNED_TIMERS,
    row,
    draw: null,
    form: 0,
  };
}

function lineOf({ kind, player, feature, origin }: Work): string {
  if (kind === 'timer' || kind === 'hook') return timerLine(feature, player);
  if (kind === 'handler') return `visitor ${player}`;
  if (player > 0) return playerLine(player);
  // Services wait for each answer, so their calls need no line.
  return kind === 'event' ? logLine(origin) : '';
}

export function logLine(origin: number): string {
  return `log ${origin}`;
}

export function playerLine(player: number): string {
  return `player ${player}`;
}

export function isCall({ kind }: Work): boolean {
  return kind === 'call' || kind === 'carried';
}

export function isBehind(shard: Shard, { id, line, work }: Job): boolean {
  const { jobs } = shard.state;
  if (line === '' || jobs.size === 0) return false;
  const heads = !isCall(work) && letsEventsPass(shard, line) ? firstEventIn(jobs, line) : headsOf(jobs, line);
  return heads.some((first) => first.id < id);
}

/** With realms, a player's loot doesn't wait while their call crosses the ocean. No log has answered that call yet. */
function letsEventsPass({ here }: Shard, line: string): boolean {
  return line.startsWith('player ') && realmsIn(here).length > 0;
}

/** Returns the first event or request of a line, or the first call that they can't pass. */
function firstEventIn(jobs: Shard['state']['jobs'], line: string): readonly Job[] {
  const front = frontOf<Job>(jobs, line, PASSED_CALLS_MAX + 1);
  return [front.find(({ work }) => !isCall(work)) ?? front[PASSED_CALLS_MAX] ?? []].flat();
}

/** Returns the first job of a line. A realm's order stands in several lines. */
function headsOf(jobs: Shard['state']['jobs'], line: string): readonly Job[] {
  const lines = linesOfOrder(line);
  if (lines.length === 0) return [firstIn(jobs, line) ?? []].flat();
  const waiting = lines.map((each) => jobs.by('ordering', each)).filter(({ length }) => length > 0);
  return waiting.map((all) => all.reduce((first, job) => (job.id < first.id ? job : first)));
}

/** Lists the timers of a player's rows that wait in this log. */
export function waitingTimers({ state: { jobs } }: Shard, player: number): readonly Job[] {
  return jobs.by('needing', player).filter(({ work }) => work.kind === 'timer' && work.player === player);
}

/** Returns a due timer that must run before the job: an older one of a touched feature, or one of its rows or owners. */
export function timerBefore({ state: { jobs } }: Shard, { id, work }: Job, { timers }: Needs): Job | undefined {
  if (timers === undefined || work.kind === 'timer' || work.kind === 'hook') return undefined;
  for (const line of timers.lines) {
    const first = firstIn(jobs, line);
    if (first !== undefined && (first.id < id || first.work.player > 0)) return first;
  }
  for (const row of timers.rows) {
    const [timer] = jobs.by('row', row);
    if (timer !== undefined && !timer.isLate) return timer;
  }
  return undefined;
}

/** Stores a job. It then waits only for what `changes` names, and for the slots that it needs. */
export function park(shard: Shard, job: Job, changes: Partial<Job>): Job {
  invariant(job.id === NEW_JOB || shard.state.jobs.has(job.id), 'a job that has ended never waits again');
  const id = job.id === NEW_JOB ? nextSerial(shard.state, shard.nowMs) : job.id;
  const { line = job.line, needs = job.needs } = changes;
  const place = line === '' ? null : placeIn(line, id);
  const stored = shard.state.jobs.put({
    ...job,
    dueMs: null,
    awaitedLog: null,
    awaitedJob: null,
    ...changes,
    id,
    place,
  });
  if (line !== job.line) wakeFollowers(shard, job);
  if (needs !== job.needs) release(shard, job.needs);
  return stored;
}

export function remove(shard: Shard, job: Job): void {
  if (job.id === NEW_JOB) return;
  invariant(shard.state.jobs.has(job.id), 'a job ends once');
  shard.state.jobs.delete(job.id);
  wakeFollowers(shard, job);
  release(shard, job.needs);
}

export function wakeAll(shard: Shard, index: 'needing' | 'awaitedLog' | 'awaitedJob', value: number): void {
  for (const job of shard.state.jobs.by(index, value)) wake(shard, job);
}

function wakeFollowers(shard: Shard, { id, line }: Job): void {
  for (const next of headsOf(shard.state.jobs, line)) wake(shard, next);
  if (letsEventsPass(shard, line)) for (const next of firstEventIn(shard.state.jobs, line)) wake(shard, next);
  wakeAll(shard, 'awaitedJob', id);
}

/** Woken jobs have the same time, so the oldest runs first. */
function wake({ state }: Shard, { id }: Job): void {
  state.jobs.update(id, { dueMs: 0 });
}

/** The end of the entry returns these slots, unless another job needs them. */
function release({ state: { loans, pledges }, nowMs }: Shard, players: readonly number[]): void {
  for (const player of players) {
    if (pledges.has(player)) pledges.update(player, { dueMs: nowMs });
    const loan = loans.get(player);
    if (loan?.isHere === true && loan.dueMs === null) loans.update(player, { dueMs: nowMs });
  }
}
