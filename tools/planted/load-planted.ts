// Loads the simulator, and all that it runs, out of sources with one planted fault.
//
// `worker.ts` calls it.
import { readFileSync } from 'node:fs';
import { StartError } from '../../src/adapters/node/start-error.ts';
import type * as Faults from '../../src/sim/plan/faults.ts';
import type { PlantedFault } from './fault.ts';
import type * as Run from '../../src/sim/run.ts';
import type * as Steps from '../../test/sim/steps/all.ts';
import type * as Worlds from '../../src/sim/play/worlds.ts';
import type * as WildPlans from '../../src/sim/wilds/wild-plan.ts';
import { withChangedSources } from '../changed-sources.ts';

const SRC = 'src/';

export interface Simulator {
  readonly drawPlan: typeof Faults.drawPlan;
  readonly inShards: typeof Faults.inShards;
  readonly inWilds: typeof WildPlans.inWilds;
  readonly runPlan: typeof Run.runPlan;
  readonly stockWorld: typeof Worlds.stockWorld;
  readonly scenarios: typeof Steps.scenarios;
  readonly walkAll: typeof Steps.walkAll;
}

/** Throws `StartError` when a text to be changed does not stand exactly once. */
export async function loadPlanted(fault: PlantedFault): Promise<Simulator> {
  const used = new Set<string>();
  const textOf = (path: string): string | undefined => {
    if (!path.startsWith(SRC)) return undefined;
    const file = path.slice(SRC.length);
    used.add(file);
    return plantedText(file, fault);
  };
  const simulator = await withChangedSources({ mark: `planted=${fault.name}`, textOf }, (loadAgain) =>
    Promise.all([
      loadAgain<typeof Faults>(`${SRC}sim/plan/faults.ts`),
      loadAgain<typeof Run>(`${SRC}sim/run.ts`),
      loadAgain<typeof Worlds>(`${SRC}sim/play/worlds.ts`),
      loadAgain<typeof Steps>('test/sim/steps/all.ts'),
      loadAgain<typeof WildPlans>(`${SRC}sim/wilds/wild-plan.ts`),
    ]),
  );
  const unused = fault.changes.find(({ file }) => !used.has(file));
  if (unused !== undefined) throw stale(fault, unused.file, 'is not part of what is simulated');
  const [{ drawPlan, inShards }, { runPlan }, { stockWorld }, { scenarios, walkAll }, { inWilds }] = simulator;
  return { drawPlan, inShards, inWilds, runPlan, stockWorld, scenarios, walkAll };
}

/** The text of `file`, below `src`, with the fault in it. Throws `StartError` as `loadPlanted` does. */
export function plantedText(file: string, fault: PlantedFault): string {
  let text = readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8');
  for (const change of fault.changes) {
    if (change.file !== file) continue;
    const parts = text.split(change.from);
    if (parts.length !== 2) {
      throw stale(fault, file, `holds its text ${parts.length - 1} times instead of once`);
    }
    text = parts.join(change.to);
  }
  return text;
}

function stale(fault: PlantedFault, file: string, why: string): StartError {
  return new StartError(
    `the planted fault ${fault.name} does not fit the sources: src/${file} ${why}; ` +
      'change tools/planted so that it does',
  );
}
