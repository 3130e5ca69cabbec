// Decides whether a planted fault itself has caused a failed run.
//
// `worker.ts` asks before it counts a fault as found. Runs are deterministic, so it plays the same run without the fault.
import { StartError } from '../../src/adapters/node/start-error.ts';
import { runPlan } from '../../src/sim/run.ts';
import { stockWorld } from '../../src/sim/play/worlds.ts';
import { scenarios } from '../../test/sim/steps/all.ts';
import type { PlantedFault } from './fault.ts';
import { loadPlanted, type Simulator } from './load-planted.ts';

/** Planted text isn't type-checked. After a rename it may crash, and any run would seem to find it. */
const BROKEN_TEXT =
  /ReferenceError|is not defined|is not a function|is not a constructor|Cannot read properties of undefined/;

/** A process can load each set of sources only once, and a fault may need several runs. */
const withoutSafeguards = new Map<string, Simulator>();

export type Cause = 'the fault' | 'the unchanged code' | 'the missing safeguards';

/**
 * `what` is the run's violation, and `fails` plays the whole run again on other sources. Throws `StartError` if the
 * planted text can't run.
 */
export async function causeOf(
  fault: PlantedFault,
  what: string,
  fails: (sources: Pick<Simulator, 'runPlan' | 'stockWorld' | 'scenarios'>) => Promise<boolean> | boolean,
): Promise<Cause> {
  if (await fails({ runPlan, stockWorld, scenarios })) return 'the unchanged code';
  if (BROKEN_TEXT.test(what)) {
    throw new StartError(`The planted fault ${fault.name} only crashes: ${what}. Correct its text in tools/planted.`);
  }
  const changes = fault.changes.filter(({ isSafeguard }) => isSafeguard === true);
  if (changes.length === 0) return 'the fault';
  const name = `${fault.name}-safeguards`;
  const unguarded = withoutSafeguards.get(name) ?? (await loadPlanted({ ...fault, name, changes }));
  withoutSafeguards.set(name, unguarded);
  return (await fails(unguarded)) ? 'the missing safeguards' : 'the fault';
}

/**
 * Returns a smaller fault whose changes are all among this fault's own. A run that finds it would count for both.
 * Two faults may make the same change to shared code, and search it in different kinds of world.
 */
export function faultWithin(fault: PlantedFault, all: readonly PlantedFault[]): PlantedFault | undefined {
  const own = fault.changes.filter(({ isSafeguard }) => isSafeguard !== true);
  return all.find(
    ({ name, changes }) =>
      name !== fault.name &&
      changes.length < own.length &&
      changes.every(({ file, from, to }) =>
        own.some((each) => each.file === file && each.from === from && each.to === to),
      ),
  );
}
