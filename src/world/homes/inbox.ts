// Reads the letters of other shards, and hosts their visits.
//
// 1. A shard reads a letter of other code only once both logs run the same code. So rows are converted forwards only.
// 2. A visit never waits. Its slot goes back in the same entry.
import { invariant } from '../../base/errors.ts';
import { decodeLetter, type JobAnswer, type Letter, type LetterBody } from '../../wire/economy/home-letters.ts';
import { CHANGES_MAX } from '../tables/undo-log.ts';
import { finish } from './answers.ts';
import { firstDue, firstIn, type Job, type Peer } from './home-state.ts';
import { JOBS_MAX, LACKING, type Outcome, SOON_MS, UNDONE } from './jobs.ts';
import { post } from './letters.ts';
import { isCall, newJob, park, wakeAll } from './lines.ts';
import { followMove, forgetResident, noteWanted, postSlot, receive } from './loans.ts';
import { noteOldCopy, OLD_COPY_MS } from './moved-slots.ts';
import type { Shard } from './shard.ts';
import { countTaken, dueOwners, putSlot, takeSlot } from './slots.ts';
import { NO_REPLY, type Try, tryJob } from './tries.ts';
import { bookArrival } from './books.ts';
import { answerSearch, takeMissing } from './losses.ts';
import { repeatMoves, takeClaim } from './lost-moves.ts';
import { underNewRules, withDraw } from './draws.ts';
import { compare, reportLost, takeDeal, termsOf, withPartners } from './deals.ts';
import { doubt } from './doubts.ts';
import { noteOrder } from './kept-bags.ts';
import { grantStake, takeStakeBack } from './pledges.ts';
import { takePledge } from './shown-slots.ts';

/** A letter waits for its sender's time, so that a player's time never goes back. It doesn't wait for a wrong clock. */
export const SKEW_MS_MAX = 500;
const AGAIN_MS_MAX = 500;

export function readLetters(shard: Shard): void {
  for (let peer; (peer = firstDue(shard.state.peers, shard.nowMs)) && shard.canDecide && shard.takesStep();)
    readNext(shard, peer);
}

function readNext(shard: Shard, { log, rules, heardMs, pingedMs }: Peer): void {
  const { nowMs, state } = shard;
  const next = firstIn(state.letters, log);
  if (next === undefined || (next.rules !== shard.rules && rules !== shard.rules))
    return void state.peers.update(log, { dueMs: null });
  if (next.sentMs > nowMs && next.sentMs - nowMs <= SKEW_MS_MAX)
    return void state.peers.update(log, { dueMs: next.sentMs });
  const letter = decodeLetter(next.bytes);
  if (!bookArrival(shard, letter)) return void (shard.effort = Infinity);
  state.letters.delete(next.place);
  if (nowMs - heardMs >= OLD_COPY_MS) noteOldCopy(shard);
  state.peers.update(log, { heardMs: nowMs, pingedMs: null });
  if (pingedMs !== null) wakeAll(shard, 'awaitedLog', log);
  read(shard, log, letter);
}

function read(shard: Shard, origin: number, { kind, body }: Letter): void {
  switch (kind) {
    case 'ping':
      return post(shard, origin, { kind: 'pong', body: null });
    case 'pong':
      return;
    case 'want':
      return noteWanted(shard, body);
    case 'stake':
      return grantStake(shard, body) ? undefined : noteWanted(shard, body.player);
    case 'pledge':
      return takePledge(shard, origin, body);
    case 'redeem':
      return takeStakeBack(shard, origin, body);
    case 'slot':
      takeDeal(shard, origin, body.deal);
      return receive(shard, origin, countTaken(shard, origin, body), body.deal);
    case 'moved':
      takeDeal(shard, origin, body.deal);
      return shard.isHub
        ? followMove(shard, origin, body.player, body.log)
        : forgetResident(shard, body.player, body.log);
    case 'claim':
      takeDeal(shard, origin, body.deal);
      return takeClaim(shard, origin, body);
    case 'job':
      return takeJob(shard, origin, body);
    case 'overdue':
      return answerSearch(shard, origin, body);
    case 'missing':
      return takeMissing(shard, origin, body);
    case 'count':
      return compare(shard, origin, body);
    case 'rewound':
      return compare(shard, origin, body, body.loans);
    case 'gap':
      return repeatMoves(shard, origin, reportLost(shard, origin, 'made', body));
    case 'lost':
      return body.forEach((deal) => doubt(shard, deal));
    case 'answer':
      return takeAnswer(shard, origin, body);
  }
}

function takeJob(shard: Shard, sender: number, { job: sendersJob, work, guest }: LetterBody<'job'>): void {
  const made = newJob(shard, work);
  // The sender keeps the order of its jobs. A timer's line also holds back the hub's other work.
  const job = { ...made, sender, sendersJob, line: work.kind === 'timer' ? made.line : '' };
  const mayWait = shard.isHub || (guest === null && shard.perRealm.has(work.rule));
  if (!mayWait) return finish(shard, job, host(shard, job, guest));
  if (isCall(work) && shard.state.jobs.size >= JOBS_MAX) return finish(shard, job, UNDONE);
  noteOrder(shard, work, sender);
  park(shard, job, { dueMs: 0, needs: shard.has(work.player) ? [work.player] : job.needs });
}

function host(shard: Shard, job: Job, guest: LetterBody<'job'>['guest']): Outcome {
  invariant(!shard.isHub && shard.guest === 0, 'a home hosts one visit at a time, and the hub hosts none');
  let slot = guest && countTaken(shard, job.sender, guest);
  let outcome = LACKING;
  const waiting = shard.state.jobs.size;
  const isAlike = job.work.rules === shard.rules && (slot === null || slot.layout === shard.layout);
  if (isAlike && (slot === null || (!shard.holds(slot.player) && putSlot(shard, slot) === undefined))) {
    shard.guest = slot?.player ?? 0;
    if (dueOwners(shard).length === 0 && !shard.isComparing) outcome = tryVisit(shard, job);
    slot &&= takeSlot(shard, slot.player, slot.ticket);
    shard.guest = 0;
  }
  invariant(shard.state.jobs.size === waiting, 'a visit never waits');
  if (guest !== null && slot !== null)
    postSlot(shard, job.sender, slot, termsOf(guest.slot, slot, withPartners([], slot.player, outcome.players)));
  return outcome;
}

/** The guest's slot must leave in this entry. So the hub gets the work that throws, or leaves no room for that. */
function tryVisit(shard: Shard, job: Job): Outcome {
  const takeBack = shard.means.mark();
  try {
    const tried = tryJob(shard, job);
    if (shard.means.changed() <= CHANGES_MAX / 2) return outcomeOf(shard, tried);
  } catch {
    // The hub reports the exception, if its own try has one too.
  }
  takeBack();
  return LACKING;
}

function outcomeOf(shard: Shard, { isKept, reply, players, absent, cause, hasDrawn }: Try): Outcome {
  if (isKept) return { result: 'decided', reply, players };
  const isCrossed =
    cause === undefined && absent.size > 0 && absent.values().every((player) => shard.isVisiting(player));
  return { result: isCrossed ? 'crossed' : 'lacking', reply: NO_REPLY, hasDrawn };
}

function takeAnswer(shard: Shard, origin: number, answer: JobAnswer): void {
  const { jobs, needCaller } = shard.state;
  const sent = jobs.get(answer.job);
  // A log that an operator has rescued may have lost the job.
  if (sent?.sentTo !== origin) return;
  const job = withDraw(shard, sent, answer.hasDrawn);
  for (const { player, log } of shard.isHub ? [] : answer.homes)
    if (log !== shard.number && shard.homeOf(player) !== log) shard.shards.wasMetIn(player, log);
  if (answer.neededCaller && !needCaller.has(job.work.rule)) needCaller.insert({ rule: job.work.rule });
  const outlivesPublish = answer.result === 'undone' && underNewRules(shard, job) !== job;
  // After a loss, the hub may name a wrong home for a while.
  const dueMs = shard.perRealm.has(job.work.rule) ? shard.nowMs + SOON_MS : 0;
  if (answer.result === 'lacking' || outlivesPublish) park(shard, job, { sentTo: 0, triesLeft: 0, dueMs });
  else if (answer.result === 'crossed') visitAgain(shard, job, origin);
  else finish(shard, job, answer);
}

/** The shard with the higher number waits for a round trip, so that the two visits don't cross again. */
function visitAgain(shard: Shard, job: Job, partner: number): void {
  const { nowMs, number } = shard;
  const waitMs = number < partner ? 0 : Math.min(1 + nowMs - job.sinceMs, AGAIN_MS_MAX);
  park(shard, job, { sentTo: 0, triesLeft: job.triesLeft - 1, dueMs: nowMs + waitMs });
}
