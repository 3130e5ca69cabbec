// Runs a job's rule once under the guard, and keeps the result or takes it back.
//
// 1. A try that lacked something leaves no row, push, event, number or fault.
// 2. All tries of a job draw the same random numbers.
import { invariant } from '../../base/errors.ts';
import { octetText } from '../../base/bytes.ts';
import { outputMark, undoOutput } from '../../base/rule-output.ts';
import { visitor } from '../../wire/accounts/visit-calls.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { encodeWith } from '../../wire/schema.ts';
import { refusal } from '../core/replies.ts';
import { spreadsDoubt } from './doubts.ts';
import { runsAtHome } from './home-features.ts';
import type { Job } from './home-state.ts';
import { timerBefore } from './lines.ts';
import type { Shard } from './shard.ts';
import { type Shown, withShownSlots } from './shown-slots.ts';
import { Needs, timerLine } from './slot-watch.ts';
import { isMarked, takesTurn } from './online-marks.ts';

export const NO_REPLY: Uint8Array = new Uint8Array(0);

/** Holds what one try has needed, and what came of it. */
export class Try extends Needs {
  readonly job: Job;
  /** The try only finds out which slots the job will need. */
  readonly isEarly: boolean;
  reply: Uint8Array = NO_REPLY;
  isKept = false;
  /** A random number may have decided which shards the rule needs. */
  hasDrawn = false;
  /** Says what the rule has done to the slots that are pledged for it. */
  readonly shown: Map<number, Shown> = new Map();

  constructor(job: Job, isEarly: boolean) {
    super();
    this.job = job;
    this.isEarly = isEarly;
    this.isTimed = job.work.kind === 'timer' || job.work.kind === 'hook';
  }
}

export interface TryOptions {
  /** Runs the rule, if the caller has it at hand. */
  readonly run?: (() => void) | undefined;
  readonly isEarly?: boolean;
}

export function tryJob(shard: Shard, job: Job, { run, isEarly = false }: TryOptions = {}): Try {
  const { means, watch } = shard;
  const { work } = job;
  invariant(job.sentTo === 0, 'a log runs no work that it has sent away');
  const tried = new Try(job, isEarly);
  const feature = shard.guarded(work.feature)?.feature;
  if (feature === undefined || !runsAtHome(feature)) {
    tried.cause = work.feature;
    if (!shard.isHub) return tried;
  }
  if (shard.state.jobs.size > 0) tried.timers = { lines: new Set([timerLine(work.feature, 0)]), rows: new Set() };
  const takeBack = means.mark();
  const changed = means.changed();
  const printed = outputMark;
  // A player may use the number of an undone call again. They must not change their bet and keep its draws.
  const name = work.session === 0 ? work.seed : `${work.seed} ${work.rule} ${octetText(work.body)}`;
  // A home's try that needs the hub already goes there, whatever it draws next.
  const onDraw = (): void => void (tried.hasDrawn ||= shard.isHub || tried.cause === undefined);
  const seed = { onDraw, secret: work.secret ?? shard.step.secret, name };
  try {
    withShownSlots(shard, job, tried.shown, () =>
      means.seeded(seed, () => watch.during(tried, work.player, run ?? (() => runWork(shard, work, tried)))),
    );
  } catch (cause) {
    if (!isDoomed(shard, tried)) throw cause;
  }
  noteStakes(shard, tried);
  tried.isKept = !isDoomed(shard, tried);
  if (tried.isKept) return tried;
  takeBack();
  invariant(means.changed() <= changed, "a try that doesn't count leaves no row or event");
  undoOutput(printed);
  return tried;
}

/** A stake must cover a run in the hub. At home, a staked feature's rules wait, because they may use its held goods. */
function noteStakes(shard: Shard, { job: { work }, shown, players, absent }: Try): void {
  for (const [player, { kind }] of shown) {
    players.add(player);
    if (kind !== 'covered') absent.add(player);
  }
  if (shard.state.pledged.size === 0) return;
  const features = [work.feature, work.rule.split('.')[0]];
  for (const player of players) if (features.some((name) => shard.hasStaked(player, name))) absent.add(player);
}

/** Returns whether a run with these needs will be taken back. */
export function isDoomed(shard: Shard, needs: Needs): boolean {
  if (shard.watch.lacks(needs)) return true;
  return (
    needs instanceof Try &&
    (needs.isEarly || spreadsDoubt(shard, needs.players) || timerBefore(shard, needs.job, needs) !== undefined)
  );
}

function runWork(shard: Shard, work: Work, tried: Try): void {
  const { means, events, watch } = shard;
  const { kind, rule: call, player, session, number, body, origin } = work;
  const part = shard.guarded(work.feature);
  if (kind === 'event' || kind === 'request') {
    events.feature.takeAgain(events.state, { taker: work.feature, body, origin }, means.context());
  } else if (kind === 'timer') {
    if (player > 0 && watch.touches(player)) return;
    part?.feature.timers?.run(part.state, body, means.context() as never);
    means.timePassed();
  } else if (part === undefined) {
    tried.reply = refusal('unknown-call', shard.step.index);
  } else if (kind === 'handler') {
    if (isMarked(work) && !takesTurn(shard, work)) return;
    means.answer({
      session: 0,
      number: 0,
      player: 0,
      call,
      args: body.length > 0 ? body : encodeWith(visitor, { player }),
    });
  } else {
    tried.reply = means.answer({ session, number, player, call, args: body });
  }
}
