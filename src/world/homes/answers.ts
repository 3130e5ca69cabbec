// Ends a job, and gives its outcome to whoever waits for it: a session, a region or another shard.
import { invariant } from '../../base/errors.ts';
import { decodeReply, encodeReply } from '../../wire/calls/command.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { homeFound } from '../../wire/economy/homes.ts';
import { carryReply } from '../../wire/economy/journeys.ts';
import { nestedContextOf } from '../core/nested-context.ts';
import { answered } from '../shards/events.ts';
import { refused } from '../shards/state.ts';
import type { Job } from './home-state.ts';
import { isOutdated, type Outcome } from './jobs.ts';
import { post } from './letters.ts';
import { isCall, NEW_JOB, remove } from './lines.ts';
import type { Shard } from './shard.ts';
import { noteReceipts } from './receipts.ts';
import { keepSeed } from './draws.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';

/** An answer names the homes of this many touched players, so that the next call can visit. */
const HOMES_MAX = 2;
/** Gateways show this as `unavailable`, and the client may repeat the command under its number. */
const ASK_AGAIN = refused('too-many-outstanding');

export function finish(shard: Shard, job: Job, outcome: Outcome): void {
  const { work } = job;
  invariant(
    outcome.result !== 'undone' || isCall(work) || work.kind === 'request' || work.kind === 'timer',
    'only work that somebody repeats is undone',
  );
  remove(shard, job);
  if (outcome.result === 'decided') noteReceipts(shard, job, outcome.players);
  if (job.sender !== 0) return answerShard(shard, job, outcome);
  invariant(
    outcome.result === 'decided' || outcome.result === 'undone',
    "a log keeps its own job until it's decided or undone",
  );
  if (work.kind === 'timer' && outcome.result === 'undone') keepSeed(shard, work);
  if (isCall(work)) answerSession(shard, job, outcome);
  if (work.kind === 'request') answerRegion(shard, work, outcome);
  if (work.serial > 0 && work.player > 0 && !shard.isResident(work.player)) {
    const { player, serial, origin } = work;
    shard.means
      .context()
      .emit(homeFound, { player, log: shard.homeOf(player), serial }, { to: origin, keep: 'latest' });
  }
}

function answerShard(shard: Shard, { sender, sendersJob, work }: Job, outcome: Outcome): void {
  const { result, reply, players, hasDrawn = false } = outcome;
  const named = new Set([work.player, ...(players?.values().take(HOMES_MAX) ?? [])]);
  const known = [...named].filter((player) => (shard.isHub ? shard.shards.isKnown(player) : shard.isResident(player)));
  const homes = known.filter((player) => !isBagNumber(player)).map((player) => ({ player, log: shard.homeOf(player) }));
  const neededCaller = players?.has(work.player) === true;
  post(shard, sender, { kind: 'answer', body: { job: sendersJob, result, reply, neededCaller, hasDrawn, homes } });
}

function answerSession(shard: Shard, { id, index, work }: Job, { result, reply }: Outcome): void {
  const { means, step } = shard;
  const { session, number, player, rule: call, kind } = work;
  const isUndone = result === 'undone';
  const decoded = isUndone ? undefined : decodeReply(reply);
  if (decoded?.kind === 'rejected' && decoded.reason === 'faulty-call') means.countFault({ player, call });
  // A call that hasn't waited is answered by its own entry.
  if (id === NEW_JOB) return isUndone ? means.undo() : undefined;
  // A repeat compares the reply's position with the last change of this log's rules. So it must be one of this log.
  const own = decoded && encodeReply({ ...decoded, order: isOutdated(shard, work) ? index : step.index });
  const late = own === undefined ? ASK_AGAIN : kind === 'carried' ? carryReply(own) : own;
  means.answerLate({ session, number, reply: late, isUndone });
}

function answerRegion({ means }: Shard, { session, number, player, origin }: Work, { result, reply }: Outcome): void {
  const isUndone = result === 'undone';
  // A publish has removed all requests. The log keeps this one as a skipped event.
  if (!isUndone && reply.length === 0) return;
  const answer = { entry: origin, session, number, player, reply, isUndone, isAll: true, partner: 0 };
  nestedContextOf(means.context()).emitSurely(answered, answer, origin);
}
