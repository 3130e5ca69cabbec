// Starts and ends the test players of `bluemarble up --players`, and tells the operator what they do.
//
// `run.ts` calls it. A world doesn't end with its test players.
import type { Child, ChildListener } from '../../adapters/node/processes/children.ts';
import type { ChildExit } from '../../adapters/node/processes/children.ts';
import type { CrowdResult } from '../../crowd/messages.ts';
import type { Clock } from '../../runtime/ports.ts';
import { CrowdProcess } from './crowd-process.ts';
import { formatDuration } from '../core/duration.ts';
import type { Show } from '../status/show.ts';

interface CrowdOptions {
  readonly folder: string;
  readonly players: number;
  readonly seed: number;
  readonly forMs: number | undefined;
}

interface CrowdPorts {
  readonly clock: Clock;
  readonly show: Show;
  isEnding(): boolean;
  start(words: readonly string[], listener: ChildListener): Child;
}

/** Returns `undefined` if no test players are wanted. */
export function letCrowdIn(
  { folder, players, seed, forMs }: CrowdOptions,
  { clock, show, isEnding, start }: CrowdPorts,
): CrowdProcess | undefined {
  if (players === 0) return undefined;
  const words = ['world', 'players', '--data', folder, '--players', String(players), '--seed', String(seed)];
  const crowd = new CrowdProcess(clock, (listener) => start(words, listener));
  show.event(`${players} test players are logging in`);
  void crowd.gathered.then((isDone) => {
    if (!isDone || isEnding()) return;
    show.event(`all test players are in${forMs === undefined ? '' : `: ${formatDuration(forMs)} begin now`}`);
  });
  void crowd.ended.then((how) => {
    if (!isEnding()) show.event(`${describeCrowdEnd(how)}. The world continues without them`);
  });
  return crowd;
}

/** Returns `undefined` if the test players ended without a result. */
export async function endCrowd(crowd: CrowdProcess, show: Show): Promise<CrowdResult | undefined> {
  show.progress('the test players finish their trades and count what they own');
  const result = await crowd.finish();
  if (result === undefined) show.progress(describeCrowdEnd(await crowd.ended));
  return result;
}

function describeCrowdEnd({ code, signal, tail }: ChildExit): string {
  const how = signal ?? (code === undefined ? 'never starting' : `exit code ${code}`);
  return `the test players ended by ${how}${tail === '' ? '' : `: ${tail}`}`;
}
