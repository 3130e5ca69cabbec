// A scenario: messages between processes that can be played with any injected faults, and all faults for it.
//
// `saga-scenario.ts` and `lock-scenario.ts` are some; `all.ts` lists them.
import type { Invariant } from '../../../src/sim/checks/violation.ts';

export interface Scenario {
  readonly name: string;
  /** What is broken when something is wrong in the end. */
  readonly invariant: Invariant;
  /** Who may die. */
  readonly parties: readonly string[];
  /** Of these, who may die between any two calls of its ports: shipped code runs there. */
  readonly shipped: readonly string[];
  play(faults: readonly InjectedFault[]): Played;
}

export interface Played {
  /** Messages that have arrived. */
  readonly steps: number;
  readonly hasDied: (party: string) => boolean;
  readonly wrong: string | undefined;
}

/** One run, and what came of it. */
export interface ScenarioRun {
  readonly scenario: Scenario;
  readonly faults: readonly InjectedFault[];
  readonly played: Played;
}

/** Which steps something happens at: every so many, from one on. */
export interface Steps {
  readonly from: number;
  readonly every: number;
}

const ALL_STEPS: Steps = { from: 1, every: 1 };
/** A scenario of up to this many steps gets every pair of faults. */
const WHOLLY_PAIRED_STEPS = 20;

/** Plays a scenario without fault, with each at each of these steps, and with each death between two calls. */
export function* walk(scenario: Scenario, steps: Steps = ALL_STEPS): Iterable<ScenarioRun> {
  const calm = run(scenario, []);
  yield calm;
  yield* further(calm, steps);
  for (const party of scenario.shipped) {
    for (let calls = 1; ; calls++) {
      const scenarioRun = run(scenario, [{ step: 0, kind: 'dies-within', party, calls }]);
      if (!scenarioRun.played.hasDied(party)) break;
      yield scenarioRun;
    }
  }
}

/** Plays pairs of faults. All pairs of a long scenario take hours, so `sample` picks the steps of its first fault. */
export function* walkByTwo(scenario: Scenario, sample: number): Iterable<ScenarioRun> {
  const calm = run(scenario, []);
  const every = Math.max(1, Math.ceil((calm.played.steps / WHOLLY_PAIRED_STEPS) ** 2));
  for (const first of further(calm, { from: 1 + (sample % every), every })) {
    yield* further(first, { from: (first.faults[0]?.step ?? 0) + 1, every: 1 });
  }
}

/** The same run with one more fault, at each of these steps. */
function* further({ scenario, faults, played }: ScenarioRun, { from, every }: Steps): Iterable<ScenarioRun> {
  for (let step = from; step <= played.steps; step += every) {
    for (const fault of faultsAt(step, scenario.parties)) yield run(scenario, [...faults, fault]);
  }
}

function run(scenario: Scenario, faults: readonly InjectedFault[]): ScenarioRun {
  return { scenario, faults, played: scenario.play(faults) };
}

/** A run with what is wrong in it, for a person. */
export function describeRun({ scenario, faults, played }: ScenarioRun): string {
  const name = [scenario.name, ...faults.map(describeFault)].join(', ');
  return `${name}: ${played.wrong ?? 'nothing is wrong'}`;
}

// A fault that is injected into a scenario, once, at one of its steps. A step is a message that arrives somewhere.

export type InjectedFault =
  /** The message is lost; it arrives when all is long over; twice at once; or once more when all is long over. */
  | { readonly step: number; readonly kind: 'lost' | 'late' | 'doubled' | 'late-again' }
  /** A process dies just before it, or just after. */
  | { readonly step: number; readonly kind: 'dies-before' | 'dies-after'; readonly party: string }
  /** The whole world ends just before it, and starts again with other code. */
  | { readonly step: number; readonly kind: 'new-code' }
  /** Instead of at a step: a process dies within one, at so many calls of its ports since it began. */
  | { readonly step: 0; readonly kind: 'dies-within'; readonly party: string; readonly calls: number };

/** All that can befall one step where these take part. */
function faultsAt(step: number, parties: readonly string[]): readonly InjectedFault[] {
  return [
    ...(['lost', 'late', 'doubled', 'late-again', 'new-code'] as const).map((kind) => ({ step, kind })),
    ...parties.flatMap((party) => (['dies-before', 'dies-after'] as const).map((kind) => ({ step, kind, party }))),
  ];
}

function describeFault(fault: InjectedFault): string {
  if (fault.kind === 'dies-within') return `${fault.party} dies at call ${fault.calls} of its ports`;
  const at = `step ${fault.step}`;
  return 'party' in fault ? `${fault.party} ${fault.kind.replace('-', ' ')} ${at}` : `${at}: ${fault.kind}`;
}
