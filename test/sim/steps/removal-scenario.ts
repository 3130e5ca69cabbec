// One copy of a convergent set adds a member, and another removes it. Each sends its delta until the other confirms it.
//
// A late or repeated delta must not bring the member back. Seeded worlds seldom deliver one after the removal.
import { ORSet, type State } from '../../../src/protocols/crdt/index.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const MEMBER = 'Ada';
const REPEAT_US = 100_000;

export const removalScenario: Scenario = {
  name: 'a member that one copy adds and another removes',
  invariant: 'CONVERGE',
  parties: [],
  shipped: [],
  play,
};

function play(faults: readonly InjectedFault[]): Played {
  const harness = new Harness(faults);
  const copies = { adder: new ORSet(), remover: new ORSet() };
  const [arrived, confirmed] = [new Set<State>(), new Set<State>()];
  const spread = (delta: State, to: keyof typeof copies, onFirstArrival?: () => void): void => {
    if (confirmed.has(delta)) return;
    harness.queue.after(REPEAT_US, () => spread(delta, to, onFirstArrival));
    harness.send(to, () => {
      copies[to].state.join(delta);
      if (!arrived.has(delta)) onFirstArrival?.();
      arrived.add(delta);
      harness.send(to === 'adder' ? 'remover' : 'adder', () => confirmed.add(delta));
    });
  };
  for (const name of Object.keys(copies)) harness.join(name, () => {}, true);
  spread(copies.adder.add(1, MEMBER), 'remover', () => spread(copies.remover.remove(2, MEMBER), 'adder'));
  // A copy skips a delta without news. So this one has both a new member and the first one.
  copies.adder.add(1, 'Ben');
  spread(copies.adder.state.since(copies.remover.state.context), 'remover');
  return harness.play({
    isOver: () => confirmed.size === 3,
    state: () => `${confirmed.size} deltas are confirmed`,
    wrong: () => (Object.values(copies).some((set) => set.has(MEMBER)) ? 'the removed member is back' : undefined),
  });
}
