// A state machine with a check around some of its methods. All other methods go straight to the machine.
//
// The check of outcomes uses it, and so do the simulator's checkers.
import { restoredInSlices, slicesOf, type StateMachine } from '../protocols/state-machine.ts';

export function watchedMachine(
  machine: StateMachine,
  watch: Pick<StateMachine, 'apply'> & Partial<Pick<StateMachine, 'query'>>,
): StateMachine {
  return {
    dueMs: (lastMs) => machine.dueMs?.(lastMs),
    opening: () => machine.opening?.(),
    mustWait: (request, kind) => machine.mustWait?.(request, kind) ?? false,
    query: (request, index, timeMs) => machine.query(request, index, timeMs),
    snapshot: () => machine.snapshot(),
    slices: () => slicesOf(machine),
    restore: (snapshot) => machine.restore(snapshot),
    restoreInSlices: (snapshot) => restoredInSlices(machine, snapshot),
    ...watch,
  };
}
