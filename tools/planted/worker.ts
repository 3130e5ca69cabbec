// Looks for planted faults, one after the other, in a worker thread: `search.ts` hands them over.
import { parentPort } from 'node:worker_threads';
import { troubleOf } from '../../src/cli/all-cores.ts';
import { ignoreKilledPromises } from '../../src/cli/killed-promises.ts';
import { withGrowth } from '../../src/sim/plan/growth-plan.ts';
import type { Plan } from '../../src/sim/plan/plan.ts';
import { scenarios } from '../../test/sim/steps/all.ts';
import type { ScenarioRun } from '../../test/sim/steps/scenario.ts';
import { causeOf } from './cause.ts';
import type { SoughtFault } from './fault.ts';
import { loadPlanted, type Simulator } from './load-planted.ts';
import { plansOf, withRecordedPlan } from './recorded-seeds.ts';

/** Looks for a seed that finds the fault, the recorded one first. */
export interface PlantedTask {
  readonly fault: SoughtFault;
  readonly seedsMax: number;
  readonly recorded: number | undefined;
}

export interface Sought {
  /** What broke in which run; `undefined` when none of them found it. */
  readonly by: { readonly seed: number; readonly invariant: string; readonly what: string } | undefined;
  /** The plan that found it, unless a scenario did. */
  readonly plan?: Plan;
  /** Names the runs that failed for another cause than the fault. */
  readonly discounted: readonly string[];
  readonly runs: number;
  /** In all of these runs together. */
  readonly steps: number;
}

export type SoughtOrTrouble =
  | ({ readonly kind: 'sought' } & Sought)
  | { readonly kind: 'trouble'; readonly sentence: string };

/** For each set of sources, this says which plans have failed. */
const verdicts = new WeakMap<Simulator['runPlan'], Map<string, boolean>>();

if (parentPort !== null) ignoreKilledPromises();
parentPort?.on('message', (task: PlantedTask) => void perform(task).then((result) => parentPort?.postMessage(result)));

async function perform(task: PlantedTask): Promise<SoughtOrTrouble> {
  try {
    return { kind: 'sought', ...(await seek(task)) };
  } catch (cause) {
    return { kind: 'trouble', sentence: troubleOf(undefined, cause) };
  }
}

async function seek({ fault, ...o }: PlantedTask): Promise<Sought> {
  const { drawPlan, inShards, inWilds, runPlan, stockWorld, walkAll } = await loadPlanted(fault);
  if (fault.worlds === 'steps') return seekInSteps(fault, walkAll(undefined, o.recorded));
  const { topology } = stockWorld;
  const codeChanges = fault.worlds === 'new-code' ? 'always' : 'never';
  const stores = fault.worlds === 'stores' ? 'always' : 'never';
  const draw = (seed: number): Plan => {
    const plan = drawPlan({ seed, topology, codeChanges, stores });
    const grown = fault.step && withGrowth(plan, stockWorld);
    if (grown?.growth?.some(({ kind }) => kind === fault.step) === true) return grown;
    if (fault.worlds === 'wilds') return inWilds(plan, topology);
    return fault.worlds === 'shards' && plan.regions !== undefined ? inShards(plan) : plan;
  };
  let [runs, steps] = [0, 0];
  const discounted: string[] = [];
  for (const plan of withRecordedPlan(fault.name, plansOf(draw, { ...o, worlds: fault.worlds }))) {
    const { invariant, what, ...verdict } = await runPlan(plan, stockWorld);
    runs += 1;
    steps += verdict.steps;
    if (invariant === undefined) continue;
    const cause = await causeOf(fault, what, (other) => fails(other, plan));
    if (cause === 'the fault') return { by: { seed: plan.seed, invariant, what }, plan, runs, steps, discounted };
    discounted.push(`seed ${plan.seed} fails with ${cause} alone`);
  }
  return { by: undefined, runs, steps, discounted };
}

/** One plan finds many faults, and its run without them costs most. So each set of sources plays it only once. */
async function fails({ runPlan, stockWorld }: Pick<Simulator, 'runPlan' | 'stockWorld'>, plan: Plan): Promise<boolean> {
  const [known, key] = [verdicts.get(runPlan) ?? new Map<string, boolean>(), JSON.stringify(plan)];
  const hasFailed = known.get(key) ?? (await runPlan(plan, stockWorld)).result !== 'ok';
  verdicts.set(runPlan, known.set(key, hasFailed));
  return hasFailed;
}

/** A scenario has no seed, so the result names its place in the list of scenarios. */
async function seekInSteps(fault: SoughtFault, walked: Iterable<ScenarioRun>): Promise<Sought> {
  let [runs, steps] = [0, 0];
  const discounted = new Set<string>();
  for (const { scenario, faults, played } of walked) {
    runs += 1;
    steps += played.steps;
    if (played.wrong === undefined) continue;
    const seed = scenarios.findIndex(({ name }) => name === scenario.name);
    const by = { seed, invariant: scenario.invariant, what: played.wrong };
    const cause = await causeOf(fault, by.what, (other) => other.scenarios[seed]?.play(faults).wrong !== undefined);
    if (cause === 'the fault') return { by, runs, steps, discounted: [...discounted] };
    discounted.add(`"${scenario.name}" fails with ${cause} alone`);
  }
  return { by: undefined, runs, steps, discounted: [...discounted] };
}
