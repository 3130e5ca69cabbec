// The proof that the net holds: every planted fault through the simulator, and a table of what found it.
//
// `bluemarble fault sim --planted` runs it, in a clone only: it changes the sources as they are written.
import { availableParallelism } from 'node:os';
import type { Terminal } from '../../src/adapters/node/terminal.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';
import { plantedFaults } from './all.ts';
import { faultWithin } from './cause.ts';
import type { SoughtFault } from './fault.ts';
import { recordedSeeds, recordPlan, recordSeed } from './recorded-seeds.ts';
import type { PlantedOptions } from '../../src/cli/sim.ts';
import { onAllCores } from '../../src/cli/all-cores.ts';
import type { PlantedTask, Sought, SoughtOrTrouble } from './worker.ts';

const EXIT_MISSED = 1;
/** Each fault loads the sources again, and a thread never frees a module. About 80 faults fill its heap. */
const FAULTS_PER_THREAD_MAX = 20;

export interface Found extends Sought {
  readonly fault: SoughtFault;
  /** A seed was recorded for it, and finds it no more. */
  readonly isStale: boolean;
}

/** Returns the exit code: 0 only if each one was found within so many runs. */
export async function runPlanted(options: PlantedOptions, terminal: Terminal): Promise<number> {
  const faults = chosen(options.names);
  const print = (text: string): void => (options.isJson ? terminal.note(text) : terminal.print(text));
  const recorded = recordedSeeds();
  print(`${line(['planted fault', 'worlds', 'seed', 'runs', 'by', 'steps'])}\n`);
  const report = (one: Found): void => {
    print(`${describe(one)}\n`);
    for (const run of one.discounted) print(`  not counted: ${run}\n`);
    if (options.records && one.plan !== undefined) recordPlan(one.fault.name, one.plan);
    if (options.records && one.by !== undefined) recordSeed(one.fault.name, one.by.seed);
  };
  const found = await seekPlanted(faults, { ...options, recorded }, report);
  const missed = found.filter(({ by }) => by === undefined);
  const stale = found.filter(({ isStale }) => isStale);
  print(`${found.length - missed.length} of ${found.length} planted faults were found\n`);
  if (stale.length > 0) print(`recorded seeds that find their fault no more: ${stale.length}\n`);
  if (options.isJson) {
    const rows = found.map(({ fault, by, runs, steps }) => {
      return { fault: fault.name, worlds: fault.worlds, found: by !== undefined, ...by, runs, steps };
    });
    terminal.print(`${JSON.stringify({ ok: missed.length === 0, faults: rows })}\n`);
  }
  return missed.length === 0 ? 0 : EXIT_MISSED;
}

/** Looks for each of the faults, and reports each as it is found or given up. */
export async function seekPlanted(
  faults: readonly SoughtFault[],
  o: { readonly seedsMax: number; readonly recorded: ReadonlyMap<string, number> },
  report: (found: Found) => void,
): Promise<readonly Found[]> {
  for (const fault of faults) {
    const other = faultWithin(fault, plantedFaults);
    if (other === undefined) continue;
    throw new StartError(
      `The planted fault ${fault.name} contains ${other.name}. Remove that change, or mark it with isSafeguard.`,
    );
  }
  const found: Found[] = [];
  const waiting = [...faults];
  while (waiting.length > 0) {
    const batch = waiting.splice(0, FAULTS_PER_THREAD_MAX * availableParallelism());
    await onAllCores<PlantedTask, SoughtOrTrouble>(
      new URL('worker.ts', import.meta.url),
      () => {
        const fault = batch.shift();
        return fault && { fault, seedsMax: o.seedsMax, recorded: o.recorded.get(fault.name) };
      },
      (task, result) => {
        if (result.kind === 'trouble') throw new StartError(result.sentence);
        const { fault, recorded } = task;
        const one = { ...result, fault, isStale: recorded !== undefined && result.by?.seed !== recorded };
        found.push(one);
        report(one);
      },
    );
  }
  return found;
}

function chosen(names: readonly string[]): readonly SoughtFault[] {
  if (names.length === 0) return plantedFaults;
  return names.map((wanted) => {
    const fault = plantedFaults.find(({ name }) => name === wanted);
    if (fault === undefined) throw new StartError(`there is no planted fault of the name ${wanted}`);
    return fault;
  });
}

function describe({ fault, by, runs, steps, isStale }: Found): string {
  const seed = `${by?.seed ?? ''}${isStale ? '*' : ''}`;
  const { name, worlds, what } = fault;
  return `${line([name, worlds, seed, `${runs}`, by?.invariant ?? 'NOT FOUND', `${steps}`])}  ${what}`;
}

function line([name = '', worlds = '', seed = '', runs = '', by = '', steps = '']: string[]): string {
  const head = `${name.padEnd(32)} ${worlds.padEnd(7)} ${seed.padStart(5)} ${runs.padStart(5)}`;
  return `${head}  ${by.padEnd(9)} ${steps.padStart(9)}`;
}
