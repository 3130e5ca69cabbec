// The operator of `fault chaos --grow`: makes the planned changes while faults strike, and kills nodes in their middle.
//
// `run.ts` starts it beside the nemesis. Changes take the way of the operator's commands, through the control socket.
// Faults make commands fail, so the operator repeats each one until it's finished. That must be safe.
import { askControl } from '../adapters/node/processes/control.ts';
import { Random } from '../base/random.ts';
import { pause } from '../crowd/insist.ts';
import { formatDuration } from '../host/core/duration.ts';
import { makeChange } from '../host/growth/change-command.ts';
import type { Answer } from '../host/supervisor/questions.ts';
import type { Clock } from '../runtime/ports.ts';
import { worldGroupOf } from '../services/topology/sites.ts';
import { check, type Check } from './check.ts';
import type { Cluster } from './cluster.ts';
import type { GrowthPlan, GrowthStep } from './growth-plan.ts';
import { PATIENCE_MS } from './patience.ts';

/** Players first get something that they could lose. */
const FIRST_MS = 2_000;
/** The operator waits so long for a change, and then runs its command again. */
const WAIT_MS = 5_000;
const AGAIN_MS = 500;
const KILL_AFTER_MS_MAX = 1_000;
const DOWN_MS: readonly [number, number] = [200, 3_000];

/** One change as it went. */
export interface MadeChange {
  readonly kind: GrowthStep['change']['kind'];
  readonly words: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** The nodes that the operator killed meanwhile. */
  readonly killed: readonly string[];
  /** What the command said last, if the change was never finished. */
  readonly failure: string | undefined;
}

export interface GrowthOptions {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly seed: number;
  /** The changes are spread over this span, and take longer where they must. */
  readonly forMs: number;
  sinceBeginMs(): number;
  readonly ending: AbortSignal;
  notify(words: string): void;
}

/** Stops at the first change that isn't finished, because later ones build on it. */
export async function growWorld({ steps }: GrowthPlan, o: GrowthOptions): Promise<readonly MadeChange[]> {
  const random = new Random(o.seed).split('kills during growth');
  const everyMs = Math.max(0, o.forMs - FIRST_MS) / steps.length;
  const made: MadeChange[] = [];
  for (const [place, next] of steps.entries()) {
    await pause(FIRST_MS + place * everyMs - o.sinceBeginMs(), o.ending);
    if (o.ending.aborted) break;
    const step = next(o.cluster.world.topology);
    const [{ words, change }, fromMs] = [step, o.sinceBeginMs()];
    o.notify(`${words} (change ${place + 1} of ${steps.length})`);
    const killing = killWorker(step, random.split(String(place)), o);
    const failure = await repeatUntilFinished(step, o);
    const one = { kind: change.kind, words, fromMs, toMs: o.sinceBeginMs(), killed: await killing, failure };
    if (failure !== undefined && o.ending.aborted) break;
    made.push(one);
    o.notify(describeChange(one));
    if (failure !== undefined) break;
  }
  return made;
}

export function growthCheck(made: readonly MadeChange[], planned: number): Check {
  const name = 'every change of the topology was finished';
  const failed = made.filter(({ failure }) => failure !== undefined);
  if (failed.length > 0) return check(name, failed.map(describeChange));
  if (made.length < planned) return { name, result: 'unknown', sentences: [`${made.length} of ${planned} were made`] };
  return { name, result: 'held', sentences: made.map(describeChange) };
}

/** Returns the last failure if the change is still unfinished long after the faults have ended. */
async function repeatUntilFinished(step: GrowthStep, o: GrowthOptions): Promise<string | undefined> {
  const untilMs = Math.max(o.forMs, o.sinceBeginMs()) + PATIENCE_MS;
  let shown: string | undefined;
  for (;;) {
    const failure = await runOnce(step, o);
    if (failure === undefined || o.ending.aborted || o.sinceBeginMs() >= untilMs) return failure;
    if (failure !== shown) o.notify(`${step.words}: ${failure}`);
    shown = failure;
    await pause(AGAIN_MS, o.ending);
  }
}

/** Returns what the command says, unless the change is finished. */
async function runOnce({ change }: GrowthStep, { cluster, clock }: GrowthOptions): Promise<string | undefined> {
  const { folder } = cluster.world;
  if (change.kind === 'move') {
    const reply = await askControl(folder, change);
    const answer = reply.kind === 'answered' ? (reply.answer as Answer) : undefined;
    if (answer?.kind === 'acted') return answer.deeds.find(({ done }) => !done)?.text;
    return answer?.kind === 'refused' ? answer.sentence : "The supervisor doesn't answer.";
  }
  const placed = change.kind === 'add-nodes' ? { ...change, ...cluster.addressFor(change.nodes[0] ?? '') } : change;
  const ports = { clock, terminal: { note: () => {} } };
  const { report } = await makeChange(placed, { folder, isJson: false, waitMs: WAIT_MS, finished: '' }, ports);
  return report.state === 'finished' ? undefined : report.text;
}

/** The schedule knows only the first nodes and logs. These kills also reach the new ones. */
async function killWorker({ workers }: GrowthStep, random: Random, o: GrowthOptions): Promise<readonly string[]> {
  if (random.chance(1, 3)) return [];
  const { cluster } = o;
  const who = random.pick([...workers, `leader:${worldGroupOf(cluster.world.topology)?.name}`]) ?? '';
  await pause(random.integer(0, KILL_AFTER_MS_MAX), o.ending);
  const [victim] = await cluster.select([who]);
  if (victim === undefined) return [];
  o.notify(`kills ${victim}${victim === who ? '' : ` (${who})`} during the change`);
  await cluster.supervisor.nodeControl(victim)?.kill();
  await pause(random.integer(...DOWN_MS), o.ending);
  cluster.startNode(victim);
  return [victim];
}

function describeChange({ words, fromMs, toMs, killed, failure }: MadeChange): string {
  const took = `${formatDuration(toMs - fromMs)}${killed.length === 0 ? '' : `, and ${killed.join(' ')} was killed`}`;
  return failure === undefined ? `${words} took ${took}` : `${words} isn't finished after ${took}: ${failure}`;
}
