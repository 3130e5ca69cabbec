// Looks for planted faults, one after the other, in a worker thread: `search.ts` hands them over.
import { parentPort } from 'node:worker_threads';
import { troubleOf } from '../../src/cli/all-cores.ts';
import { loadWorld } from '../../src/cli/world-file.ts';
import type { Plan } from '../../src/sim/plan/plan.ts';
import type { ScenarioRun } from '../../test/sim/steps/scenario.ts';
import type { SoughtFault } from './fault.ts';
import { loadPlanted } from './load-planted.ts';
import { plansOf } from './recorded-seeds.ts';

/** Looks for a seed that finds the fault, the recorded one first. */
export interface PlantedTask {
  readonly fault: SoughtFault;
  readonly seedsMax: number;
  readonly recorded: number | undefined;
}

export interface Sought {
  /** What broke in which run; `undefined` when none of them found it. */
  readonly by: { readonly seed: number; readonly invariant: string } | undefined;
  readonly runs: number;
  /** In all of these runs together. */
  readonly steps: number;
}

export type SoughtOrTrouble =
  | ({ readonly kind: 'sought' } & Sought)
  | { readonly kind: 'trouble'; readonly sentence: string };

parentPort?.on('message', (task: PlantedTask) => void perform(task).then((result) => parentPort?.postMessage(result)));

async function perform(task: PlantedTask): Promise<SoughtOrTrouble> {
  try {
    return { kind: 'sought', ...(await seek(task)) };
  } catch (cause) {
    return { kind: 'trouble', sentence: troubleOf(undefined, cause) };
  }
}

/** What breaks without the fault as well has not found it. */
async function seek({ fault, ...o }: PlantedTask): Promise<Sought> {
  const { drawPlan, inShards, inWilds, runPlan, stockWorld, walkAll } = await loadPlanted(fault);
  if (fault.worlds === 'steps') return seekInSteps(walkAll(undefined, o.recorded));
  const shipped = await import('../../src/sim/run.ts');
  const shippedWorld = await loadWorld({ worldFile: undefined, beforeFile: undefined });
  const { topology } = stockWorld;
  const codeChanges = fault.worlds === 'new-code' ? 'always' : 'never';
  const stores = fault.worlds === 'stores' ? 'always' : 'never';
  const draw = (seed: number): Plan => {
    const plan = drawPlan({ seed, topology, codeChanges, stores });
    if (fault.worlds === 'wilds') return inWilds(plan, topology);
    return fault.worlds === 'shards' && plan.regions !== undefined ? inShards(plan) : plan;
  };
  let runs = 0;
  let steps = 0;
  for (const plan of plansOf(draw, { ...o, worlds: fault.worlds })) {
    const verdict = await runPlan(plan, stockWorld);
    runs += 1;
    steps += verdict.steps;
    const { invariant, virtualMs } = verdict;
    if (invariant === undefined) continue;
    if ((await shipped.runPlan(plan, shippedWorld, undefined, virtualMs + 1)).result !== 'ok') continue;
    return { by: { seed: plan.seed, invariant }, runs, steps };
  }
  return { by: undefined, runs, steps };
}

/** A scenario has no seed, so the result names its place in the list of scenarios. */
async function seekInSteps(walked: Iterable<ScenarioRun>): Promise<Sought> {
  const { scenarios } = await import('../../test/sim/steps/all.ts');
  let [runs, steps] = [0, 0];
  for (const { scenario, faults, played } of walked) {
    runs += 1;
    steps += played.steps;
    if (played.wrong === undefined) continue;
    const seed = scenarios.findIndex(({ name }) => name === scenario.name);
    if (scenarios[seed]?.play(faults).wrong === undefined)
      return { by: { seed, invariant: scenario.invariant }, runs, steps };
  }
  return { by: undefined, runs, steps };
}
