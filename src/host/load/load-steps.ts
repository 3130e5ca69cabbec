// Runs a load test: it adds bots in steps, lets them warm up, and measures each step.
//
// `bluemarble world load` and the benchmark of a whole game call it. The bots and the servers have stopped when it
// returns.
import type { Clock } from '../../runtime/ports.ts';
import { spanOf } from '../core/duration.ts';
import { count, grouped, milliseconds } from '../core/lines.ts';
import { waitFor } from '../core/waits.ts';
import { BotsProcess, type BotsStart } from './bots-process.ts';
import { LoadError, type LoadReport, type LoadStep, problemsOf, type ServersSample, stepOf } from './load-report.ts';

const PROGRESS_EVERY_BOTS = 100;

/** The servers under load. */
export interface LoadedServers {
  /** Resolves with the addresses for players once the servers are ready. */
  ready(): Promise<readonly string[]>;
  sample(): Promise<ServersSample>;
  /** Returns the problems that the servers' own checks found. */
  stop(): Promise<readonly string[]>;
}

export interface LoadPlan extends Omit<BotsStart, 'gateways'> {
  /** The players of each step, in rising order. */
  readonly players: readonly number[];
  readonly warmUpMs: number;
  readonly forMs: number;
  readonly p99MsMax?: number | undefined;
}

export interface LoadPorts {
  readonly clock: Clock;
  progress(text: string): void;
  /** Ends the test early. The report then has the finished steps. */
  readonly stopped?: Promise<void>;
}

/** Throws `StartError` if the servers or the bots need a change first. */
export async function runLoadSteps(servers: LoadedServers, plan: LoadPlan, ports: LoadPorts): Promise<LoadReport> {
  const steps: LoadStep[] = [];
  const problems: string[] = [];
  let checked: string | null = null;
  let bots: BotsProcess | undefined;
  const unlessStopped = <Result>(work: Promise<Result>): Promise<Result> =>
    ports.stopped === undefined ? work : Promise.race([work, ports.stopped.then(throwStopped)]);
  try {
    bots = new BotsProcess({ ...plan, gateways: await unlessStopped(servers.ready()) }, ports.clock);
    for (const players of plan.players) {
      const step = await unlessStopped(runStep(players, { servers, bots }, plan, ports));
      steps.push(step);
      problems.push(...problemsOf(step, plan.p99MsMax));
      if (problems.length > 0) break;
    }
    checked = await unlessStopped(bots.ask({ kind: 'check' }));
  } catch (cause) {
    if (!(cause instanceof LoadError)) throw cause;
    problems.push(cause.message);
  } finally {
    if (bots !== undefined) ports.progress('stopping the bots and the world');
    await bots?.stop();
    problems.push(...(await servers.stop()));
  }
  return { steps, checked, problems };
}

function throwStopped(): never {
  throw new LoadError('The test was stopped before its end.');
}

async function runStep(
  players: number,
  { servers, bots }: { readonly servers: LoadedServers; readonly bots: BotsProcess },
  { warmUpMs, forMs }: LoadPlan,
  { clock, progress }: LoadPorts,
): Promise<LoadStep> {
  const say = (text: string): void => progress(`${count(players, 'player')}: ${text}`);
  const play = (what: string, durationMs: number): Promise<void> => {
    say(`${what} for ${spanOf(durationMs)}`);
    const wait = waitFor(clock, durationMs);
    return Promise.race([wait.over, bots.failure]).finally(wait.cut);
  };
  say('logging in');
  await bots.ask({ kind: 'enter', players }, (entered) => {
    if (entered % PROGRESS_EVERY_BOTS === 0 && entered < players) say(`${grouped(entered)} are in`);
  });
  await play('warming up', warmUpMs);
  const [before] = await Promise.all([servers.sample(), bots.ask({ kind: 'begin' })]);
  await play('measuring', forMs);
  const [after, played] = await Promise.all([servers.sample(), bots.ask({ kind: 'end' })]);
  const step = stepOf(players, played, before, after);
  say(`${count(step.done, 'call')} done, p99 ${milliseconds(step.p99Ms ?? 0)} ms, ${step.cores.toFixed(2)} cores`);
  return step;
}
