// `bluemarble down`: ends the world in a folder from another terminal, whoever is left of it.
//
// The supervisor ends it as at Ctrl-C. Nodes without one are ended here in the same order: region nodes
// first, so that no player's call finds its group gone.
import { signalProcess } from '../../adapters/node/processes/children.ts';
import { supervisorOf } from '../../adapters/node/processes/control.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { openOthers } from '../machines/far-world.ts';
import { printResult } from '../core/lines.ts';
import { GRACE_MS } from '../supervisor/node-process.ts';
import { pauseUntil } from '../core/waits.ts';
import { findWorld, livingNodes, type World } from '../core/world-folder.ts';

/** Test players settle and count for up to forty seconds, and copies are compared then. */
const SUPERVISOR_MS_MAX = 60_000;
/** The process outlives its socket for a moment. A script's signal would then change its exit code. */
const EXIT_MS_MAX = 3_000;
/** A machine that missed the poll may only be busy, and nobody tells it later that the world has stopped. */
const BUSY_MACHINE_MS_MAX = 10_000;

export interface DownOptions extends AskOptions {
  /** Of a world on several machines all of them, not this one alone. */
  readonly isEverywhere: boolean;
}

/** Resolves when nothing of it runs any more; 0 also where nothing did: scripts need not ask first. */
export async function endWorld(
  { folder, isJson, isEverywhere }: DownOptions,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  if (isEverywhere) return endEverywhere(folder, isJson, terminal);
  const world = findWorld(folder);
  const supervisor = await supervisorOf(folder);
  const isThere = supervisor !== undefined || (world !== undefined && livingNodes(world).length > 0);
  if (supervisor !== undefined) await endSupervisor(folder, supervisor, { terminal, clock });
  if (world !== undefined) await endNodes(world, clock);
  const text = isThere
    ? `The world in ${folder} has stopped.`
    : `No world runs in ${folder}. If yours is in another folder, name it with --data.`;
  printResult(terminal, isJson, { ended: isThere, text }, [text]);
  return 0;
}

/** Nodes hear of it first, so that no region looks for another primary, and each has its own at the next start. */
async function endEverywhere(folder: string, isJson: boolean, terminal: Terminal): Promise<number> {
  const others = await openOthers(folder, []);
  if (others === undefined) throw new StartError(`The world in ${folder} runs on one machine: leave --all out.`);
  const { machines, caller } = others;
  await machines.notifyAll({ kind: 'world-ends', isOver: false });
  const silent = await machines.notifyAll({ kind: 'world-ends', isOver: true }, BUSY_MACHINE_MS_MAX);
  caller.close();
  const isWhole = silent.length === 0;
  const text = isWhole
    ? 'The world stops on all machines.'
    : `The other machines stop. No supervisor answers on ${silent.join(', ')}: run \`bluemarble down\` there.`;
  printResult(terminal, isJson, { ended: isWhole, text }, [text]);
  return isWhole ? 0 : EXIT_NOT_DONE;
}

async function endSupervisor(folder: string, pid: number, { terminal, clock }: CommandPorts): Promise<void> {
  terminal.note(`stopping the world in ${folder}\n`);
  signalProcess(pid, 'SIGTERM');
  // A paused process can't hear the first signal.
  signalProcess(pid, 'SIGCONT');
  const isGone = async (): Promise<boolean> => (await supervisorOf(folder)) === undefined;
  if (await pauseUntil(clock, SUPERVISOR_MS_MAX, isGone))
    return void (await pauseUntil(clock, EXIT_MS_MAX, () => !signalProcess(pid, 0)));
  terminal.note(`its supervisor (process ${pid}) doesn't react: killing it\n`);
  signalProcess(pid, 'SIGKILL');
}

async function endNodes(world: World, clock: Clock): Promise<void> {
  for (const kind of ['region', 'global'] as const) {
    const left = (): readonly number[] =>
      livingNodes(world)
        .filter((node) => node.kind === kind)
        .map(({ pid }) => pid);
    for (const pid of left()) {
      signalProcess(pid, 'SIGTERM');
      signalProcess(pid, 'SIGCONT');
    }
    if (await pauseUntil(clock, GRACE_MS, () => left().length === 0)) continue;
    for (const pid of left()) signalProcess(pid, 'SIGKILL');
    await pauseUntil(clock, GRACE_MS, () => left().length === 0);
  }
}
