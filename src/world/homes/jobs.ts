// Takes a job one step further: decides it here, sends it to another shard, or lets it wait for slots.
//
// 1. The log that got the work keeps its job until the answer is back. Only the first job of a line is under way.
// 2. Work that was sent away is never given up, so it's decided once.
// 3. If a visit fails, the hub gathers for the job.
// 4. Work with `perRealm` goes to its player's home, and waits there for lent slots.
import { InvalidInputError, invariant } from '../../base/errors.ts';
import type { CountedSlot, JobAnswer, Work } from '../../wire/economy/home-letters.ts';
import { SHARD_AWAY } from '../../wire/economy/homes.ts';
import { openEvent } from '../../wire/events/events.ts';
import { ACROSS_SHARDS } from '../findings/rule-reach.ts';
import { ALWAYS_EVENTS_MAX } from '../core/outboxes.ts';
import { refused } from '../shards/state.ts';
import { firstIn, type Job } from './home-state.ts';
import { AWAY_MS, COMPARING_LOOK_MS, post, reach } from './letters.ts';
import { isCall, isBehind, NEW_JOB, park, timerBefore, waitingTimers } from './lines.ts';
import { borrow, isMoving, lend, notePartners, noteWanted, OVERDUE_MS, sendAway } from './loans.ts';
import type { Shard } from './shard.ts';
import { pledgeAlong } from './pledges.ts';
import { isShown, raiseStakes, redeemShown, seeksPledge } from './shown-slots.ts';
import { countSent } from './slots.ts';
import { NO_REPLY, type Try, tryJob } from './tries.ts';
import { isRevised } from '../core/revision.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { followsLateDraw, underNewRules, withDraw } from './draws.ts';
import { awaitsHold, spreadsDoubt } from './doubts.ts';
import { isRealmsOrder } from './kept-bags.ts';
import { isMarked, lateLineOf } from './online-marks.ts';

/** With this many jobs, a log refuses calls that would have to wait. With half as many, it stops taking events. */
export const JOBS_MAX = 65_536;
/** The hub borrows at most this many slots for one job, because one entry asks for all of them. */
const LOANS_MAX = 32_768;
/** A waiting job checks this often whether a shard is away. */
const CHECK_MS = 1_000;
/** Work with `perRealm` looks again this soon, if no arriving slot will wake it. */
export const SOON_MS = 100;
/** The hub keeps slots this long after a call on shared rows. The next bid on a lot then finds the last bidder. */
export const KEEP_MS = 500;

export interface Outcome extends Pick<JobAnswer, 'result' | 'reply'> {
  /** The rule has touched these players. */
  readonly players?: ReadonlySet<number>;
  /** A visit that was in vain has drawn random numbers. */
  readonly hasDrawn?: boolean;
  /** The hub has refused the work, and no try of it counts. */
  readonly isRefused?: boolean;
}

export const UNDONE: Outcome = { result: 'undone', reply: NO_REPLY };
export const LACKING: Outcome = { result: 'lacking', reply: NO_REPLY };

/** Other code may read a call's arguments in another way. Its caller must then ask again. */
export function isOutdated(shard: Shard, work: Work): boolean {
  return isCall(work) && work.rules !== shard.rules;
}

/** Returns `undefined` while the job waits. `run` runs the rule of new work. */
export function pursue(shard: Shard, job: Job, run?: () => void): Outcome | undefined {
  const { work } = job;
  if (job.sentTo !== 0) return awaitAnswer(shard, job);
  if (mustAskAgain(shard, job)) return UNDONE;
  const isRefused = job.id === NEW_JOB && isCall(work) && shard.state.jobs.size >= JOBS_MAX;
  if (isBehind(shard, job)) return isRefused ? UNDONE : waitInLine(shard, job, run);
  if (followsLateHandler(shard, job)) return void park(shard, job, lateIn(job, work.player));
  if (shard.isComparing) return void park(shard, job, { dueMs: shard.nowMs + COMPARING_LOOK_MS });
  if (!shard.canDecide) return void park(shard, job, { dueMs: 0 });
  if (shard.perRealm.has(work.rule) && !shard.isResident(work.player)) return isRefused ? UNDONE : sendHome(shard, job);
  if (shard.isHub && !job.needs.every((player) => shard.has(player) || isShown(shard, job, player)))
    return gather(shard, job, job.needs);
  const tried = tryJob(shard, job, { run });
  if (tried.isKept) return decided(shard, tried);
  return isRefused ? UNDONE : seekMissing(shard, withDraw(shard, job, tried.hasDrawn), tried);
}

function followsLateHandler({ state }: Shard, { work, sender, isLate }: Job): boolean {
  return isMarked(work) && sender === 0 && !isLate && firstIn(state.jobs, lateLineOf(work)) !== undefined;
}

function mustAskAgain(shard: Shard, job: Job): boolean {
  const { work, sender } = job;
  if (isOutdated(shard, work) || followsLateDraw(shard, job)) return true;
  return sender === 0 && work.player > 0 && isRefusable(job) && awaitsHold(shard, work.player);
}

/** Lets a job wait for what its try has lacked, or sends it there. */
function seekMissing(shard: Shard, job: Job, tried: Try): Outcome | undefined {
  if (spreadsDoubt(shard, tried.players))
    return isRefusable(job) ? UNDONE : void park(shard, job, { dueMs: shard.nowMs + CHECK_MS });
  const timer = timerBefore(shard, job, tried);
  const needs = shard.isHub ? [...new Set([...job.needs, ...tried.players])] : [];
  const fault = crowdFault(shard, needs);
  if (fault !== undefined) return refuse(shard, job, fault);
  if (timer !== undefined) return void park(shard, job, { awaitedJob: timer.id, needs });
  const pledged = [...tried.absent].filter((player) => shard.state.pledged.has(player));
  if (pledged.length > 0) return awaitStakes(shard, job, pledged);
  for (const player of raiseStakes(shard, job, tried.shown)) borrow(shard, player);
  if (shard.perRealm.has(job.work.rule)) return awaitResidents(shard, job, tried);
  const host = hostFor(shard, tried);
  if (host !== undefined && reach(shard, host) !== 'away') return sendOff(shard, job, tried, host);
  return shard.isHub ? gather(shard, job, needs) : sendOff(shard, job, tried, shard.hub);
}

/** Work waits at home for pledged slots. Once those are freed, it lacks the stake itself, and the hub is away. */
function awaitStakes(shard: Shard, job: Job, needs: readonly number[]): Outcome | undefined {
  const { kind, player, feature } = job.work;
  // The returning rows are due by themselves, and would run a waiting timer twice.
  const isReplaced = kind === 'timer' && shard.hasStaked(player, feature);
  const isFreed = needs.some((each) => shard.state.pledged.get(each)?.isFreed === true);
  if (isReplaced || isFreed || hasWaitedTooLong(shard, job)) return giveUp(shard, job, { needs });
  const all = kind === 'timer' ? [...new Set([...job.needs, ...needs])] : needs;
  return void park(shard, job, { needs: all, dueMs: shard.nowMs + CHECK_MS });
}

/** Only the hub knows each player's home, so the work goes by way of it. */
function sendHome(shard: Shard, job: Job): Outcome | undefined {
  const { kind, player } = job.work;
  // The row is due again once its slot is home.
  if (kind === 'timer') return UNDONE;
  if (!shard.isHub) return job.sender === 0 ? sendOff(shard, job, { players: new Set() }, shard.hub) : LACKING;
  const loan = shard.state.loans.get(player);
  // A new home knows nothing of the player until their slot has arrived.
  if (loan !== undefined && isMoving(shard, loan)) return lookAgain(shard, job);
  return sendOff(
    shard,
    job.needs.length > 0 ? park(shard, job, { needs: [] }) : job,
    { players: new Set() },
    shard.homeOf(player),
  );
}

function awaitResidents(shard: Shard, job: Job, { absent }: Try): Outcome | undefined {
  const { nowMs, state } = shard;
  const lacking = [...absent].filter((player) => !shard.has(player));
  if (lacking.length === 0) return lookAgain(shard, job);
  // A slot with an outdated layout must pass the hub.
  for (const player of lacking) if (shard.holds(player)) noteWanted(shard, player);
  const isStranded = lacking.some((player) => reach(shard, state.away.get(player)?.log ?? shard.hub) === 'away');
  const needs = [...new Set([...lacking, job.work.player])];
  if (isStranded || nowMs - job.sinceMs >= OVERDUE_MS) return giveUp(shard, job, { needs });
  return void park(shard, job, { needs, dueMs: nowMs + CHECK_MS });
}

function lookAgain(shard: Shard, job: Job): Outcome | undefined {
  const { nowMs } = shard;
  if (nowMs - job.sinceMs >= CHECK_MS) return giveUp(shard, job, { needs: [], dueMs: nowMs + CHECK_MS });
  return void park(shard, job, { needs: [], dueMs: nowMs + SOON_MS });
}

/** Pursues a job that has waited. If that throws, as with a full list of skipped events, the other jobs go on. */
export function resume(shard: Shard, job: Job): Outcome | undefined {
  if (job.dueMs && shard.nowMs - job.dueMs >= AWAY_MS / 2) {
    restartWaits(shard, job);
    // The answer gets its time again, or the player's later work would overtake this job at once.
    if (job.sentTo !== 0) return void park(shard, job, { dueMs: shard.nowMs + AWAY_MS });
  }
  const takeBack = shard.means.mark();
  try {
    return pursue(shard, job.sentTo === 0 ? underNewRules(shard, job) : job);
  } catch (cause) {
    takeBack();
    shard.means.failed(job.work.rule, cause);
    return giveUp(shard, job, { needs: [], dueMs: shard.nowMs + OVERDUE_MS });
  }
}

/** A job that runs this late shows that its own log was down. That time must not count against other shards. */
function restartWaits({ state: { peers, loans, away }, nowMs, hub }: Shard, { needs }: Job): void {
  for (const { log, pingedMs } of Array.from(peers))
    if (pingedMs !== null && pingedMs < nowMs) peers.update(log, { pingedMs: nowMs });
  for (const player of needs) {
    if (loans.get(player)?.isHere === false) loans.update(player, { sinceMs: nowMs });
    if ((away.get(player)?.log ?? hub) !== hub) away.update(player, { sinceMs: nowMs });
  }
}

/** Returns the fault of a rule that needs more slots than the hub can borrow at once. */
export function crowdFault(shard: Shard, needs: readonly number[]): Error | undefined {
  if (needs.length <= LOANS_MAX || needs.filter((player) => !shard.isResident(player)).length <= LOANS_MAX)
    return undefined;
  return new InvalidInputError(`it uses over ${LOANS_MAX} players of other shards: use a timer row for each player`);
}

/** The work ends like a rule that has thrown. */
function refuse(shard: Shard, job: Job, fault: Error): Outcome | undefined {
  const { kind, rule, feature: taker, origin, body } = job.work;
  shard.means.failed(rule, fault);
  if (kind === 'timer') return giveUp(shard, job, {});
  if (kind === 'event') shard.events.state.skipped.keep({ event: openEvent(body).name, origin, body, taker });
  return { result: 'decided', reply: refused(ACROSS_SHARDS, fault.message), isRefused: true };
}

function decided(shard: Shard, { job: { work }, reply, players, cause: shared, usesSharedTable, shown }: Try): Outcome {
  redeemShown(shard, shown, players);
  const cause = shared ?? (shard.isHub && players.size > 1 ? severalHomes(shard, players) : undefined);
  if (shard.isHub && cause !== undefined && shard.guarded(work.feature) !== undefined) {
    const { inHub } = shard.state;
    inHub.put({ rule: work.rule, cause, count: (inHub.get(work.rule)?.count ?? 0) + 1 });
    if (usesSharedTable && work.kind !== 'timer' && !isRealmsOrder(shard, work))
      for (const player of players) if (!shown.has(player)) borrow(shard, player, KEEP_MS);
  }
  notePartners(shard, players);
  return { result: 'decided', reply, players };
}

/** Returns a cause for `status` if the hub has gathered these players from different homes. */
function severalHomes(shard: Shard, players: ReadonlySet<number>): string | undefined {
  const homes = new Set(Array.from(players, (player) => shard.homeOf(player)));
  return homes.size > 1 ? 'players of several shards' : undefined;
}

/** The hub asks early for the slots of events and timers, so that a long line doesn't wait for each in turn. */
function waitInLine(shard: Shard, job: Job, run: (() => void) | undefined): undefined {
  // The job in front may wait for the same slot, in its player's home.
  if (job.isLate && shard.isHub && isRevised(shard.here, 'late-lines')) return void park(shard, job, { needs: [] });
  if (job.id !== NEW_JOB || !shard.isHub || job.work.player !== 0 || !shard.canDecide) return void park(shard, job, {});
  const { players, absent } = tryJob(shard, job, { run, isEarly: true });
  if (players.size > LOANS_MAX) return void park(shard, job, {});
  for (const player of absent) borrow(shard, player);
  return void park(shard, job, { needs: [...players] });
}

/** Has the hub borrow slots for a job. */
export function gather(shard: Shard, job: Job, needs: readonly number[]): Outcome | undefined {
  const overdue = needs.filter((player) => !seeksPledge(shard, job, player, needs.length) && !borrow(shard, player));
  if (overdue.length > 0 || hasWaitedTooLong(shard, job)) return giveUp(shard, job, { needs: overdue });
  return void park(shard, job, { needs, dueMs: shard.nowMs + CHECK_MS });
}

/** Returns the one other home that seems to have all that the rule lacks. */
function hostFor(shard: Shard, { job, players, absent, cause }: Try): number | undefined {
  const { player: caller, kind } = job.work;
  if (cause !== undefined || job.triesLeft === 0 || job.sender !== 0 || caller === 0 || kind === 'timer')
    return undefined;
  const bringsSlot = players.has(caller) && !absent.has(caller);
  // The hub's own slots stay there, and a slot that the hub wants goes nowhere else.
  if (bringsSlot && (shard.isHub || shard.state.wanted.has(caller))) return undefined;
  if (bringsSlot && waitingTimers(shard, caller).length > 0) return undefined;
  if (players.size - absent.size > Number(bringsSlot)) return undefined;
  const [host, ...others] = new Set(Array.from(absent, (player) => shard.homeOf(player)));
  return others.length === 0 && host !== shard.number && host !== shard.hub ? host : undefined;
}

function sendOff(shard: Shard, job: Job, { players }: Pick<Try, 'players'>, to: number): Outcome | undefined {
  const { nowMs, state, hub } = shard;
  const { work } = job;
  const { player } = work;
  invariant(job.sentTo === 0, 'work is under way to one log at most');
  invariant(!isBehind(shard, job), 'only the first job of a line is under way');
  if (state.pledged.has(player) && (players.has(player) || work.kind === 'timer'))
    return awaitStakes(shard, job, [player]);
  const reached = reach(shard, to);
  const visit = players.has(player) ? state.away.get(player) : undefined;
  const isVisiting = visit !== undefined && visit.log !== hub;
  if (isVisiting || reached !== 'fresh') {
    const awaited = isVisiting ? { needs: [player] } : { awaitedLog: to };
    const isAway = isVisiting ? nowMs - visit.sinceMs >= AWAY_MS : reached === 'away';
    if (isAway || hasWaitedTooLong(shard, job)) return giveUp(shard, job, awaited);
    return void park(shard, job, { ...awaited, dueMs: nowMs + CHECK_MS });
  }
  if (isCall(work) && !shard.events.state.outboxes.hasRoom(to, ALWAYS_EVENTS_MAX)) return UNDONE;
  if (work.kind === 'timer' && shard.holds(player)) {
    park(shard, job, {});
    return void lend(shard, player);
  }
  const { id } = park(shard, job, { sentTo: to, sinceMs: nowMs, dueMs: nowMs + CHECK_MS, needs: [] });
  const isNeeded = players.has(player) || (to === hub && state.needCaller.has(work.rule));
  const goesAlong = isNeeded && !shard.isHub && shard.holds(player) && !state.pledged.has(player);
  if (goesAlong && to === hub && !pledgeAlong(shard, work)) lend(shard, player);
  const guest = goesAlong && to !== hub ? sendOnVisit(shard, player, to) : null;
  return void post(shard, to, { kind: 'job', body: { job: id, work, guest } });
}

function sendOnVisit(shard: Shard, player: number, to: number): CountedSlot {
  invariant(!shard.state.wanted.has(player), 'a slot that the hub wants goes nowhere else');
  invariant(waitingTimers(shard, player).length === 0, 'a slot stays with its waiting timers');
  return countSent(shard, to, sendAway(shard, player, to));
}

/** The player's later work goes on without an answer that is overdue. */
function awaitAnswer(shard: Shard, job: Job): undefined {
  const isOverdue = reach(shard, job.sentTo) === 'away' || shard.nowMs - job.sinceMs > OVERDUE_MS + CHECK_MS;
  return void park(shard, job, isOverdue ? lateIn(job, job.work.player) : { dueMs: shard.nowMs + CHECK_MS });
}

function hasWaitedTooLong({ nowMs }: Shard, job: Job): boolean {
  return isRefusable(job) && nowMs - job.sinceMs >= OVERDUE_MS;
}

function isRefusable({ work, draw }: Job): boolean {
  return (isCall(work) || work.kind === 'request') && draw === null;
}

/** A shard is away. Timers rest, and most calls are refused. Other work leaves its line until the shard is back. */
function giveUp(shard: Shard, job: Job, awaited: Partial<Job>): Outcome | undefined {
  const { work } = job;
  invariant(job.sentTo === 0, 'work that was sent away is never given up');
  if (isCall(work) && work.player === 0 && hasSpends(shard, work))
    return { result: 'decided', reply: refused(SHARD_AWAY) };
  if (work.kind === 'timer') {
    const part = shard.guarded(work.feature);
    part?.feature.timers?.rest(part.state, work.body, shard.nowMs);
  }
  if (isRefusable(job) || work.kind === 'timer') return UNDONE;
  return void park(shard, job, { ...awaited, ...lateIn(job, work.player || (awaited.needs?.[0] ?? 0)) });
}

/** A refusal is final for its command ID. So only a studio's calls with `spends` get it, whose sagas expect it. */
function hasSpends(shard: Shard, { feature, rule }: Work): boolean {
  const known = shard.guarded(feature)?.feature;
  return (
    known !== undefined && isOwnFeature(known) && known.commands[rule.slice(feature.length + 1)]?.travels !== undefined
  );
}

/** Late work keeps its order for each player. A player's `joined` and `left` stay in their own line. */
function lateIn({ line, isLate, work }: Job, player: number): Partial<Job> {
  if (isMarked(work) && line !== '') return { isLate: true, line: lateLineOf(work) };
  return { isLate: true, line: isLate || work.kind === 'handler' ? line : `late ${line} ${player}` };
}
