// A placement group gets another witness, while the former one is cut off together with a primary.
//
// The former witness goes on hearing the primary, and the new one reports it as failed. Either may die at any step.
// Invariant: placement takes the primary for failed in the end, but never while its lease runs.
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { BEAT_MS } from '../../../src/protocols/liveness/detector.ts';
import { LEASE_MS } from '../../../src/protocols/liveness/lease.ts';
import { outcomeOf } from '../../../src/services/calls/group-calls.ts';
import type { RouteAnswer } from '../../../src/services/calls/route.ts';
import type { PlacementCalls } from '../../../src/services/placement/calls-to.ts';
import { Mandate } from '../../../src/services/placement/mandate.ts';
import { placement } from '../../../src/system/placement.ts';
import { serviceCommand, serviceQuery } from '../../../src/wire/calls/command.ts';
import { testify } from '../../../src/wire/topology/placement-groups.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { Placement } from '../../../src/world/placement/state.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [FORMER, NEW, PRIMARY] = [nodeId(1), nodeId(2), nodeId(3)];
/** The voters change at this time, and the former witness reaches the group no more. */
const CHANGE_MS = 500;
const RUN_MS = 20_000;
const FAILED = { node: PRIMARY, incarnation: 0, opinion: 'failed' } as const;

export const witnessScenario: Scenario = {
  name: 'a change of witnesses',
  invariant: 'STALE',
  parties: ['former witness', 'new witness', 'world'],
  shipped: [],
  play: (faults) => new WitnessChange(faults).play(),
};

class WitnessChange {
  readonly #harness: Harness;
  readonly #group: SteppedGroup;
  /** Each restart of the new witness begins its wait again, so two faults may outlast the run. */
  readonly #mustEnd: boolean;
  #leaseUntilMs = 0;
  #wrong: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
    this.#mustEnd = faults.length < 2;
    const here = { number: 1, name: 'world', otherRegions: [], homeOf: () => undefined };
    this.#group = new SteppedGroup(this.#harness, { here, features: [placement as Feature] });
    this.#harness.join('former witness', (life) => this.#startFormer(life));
    this.#harness.join('new witness', (life) => {
      life.clock.wakeAt(life.clock.monotonicMs() + CHANGE_MS, () => this.#startNew(life));
    });
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#look() || (!this.#mustEnd && this.#harness.queue.nowMs >= RUN_MS),
      state: () => 'the primary never counts as failed',
      wrong: () => this.#wrong,
    });
  }

  /** Returns whether the primary counts as failed. */
  #look(): boolean {
    const hasFailed = this.#group.parts.some(({ state }) => state instanceof Placement && state.hasFailed(PRIMARY));
    if (hasFailed && this.#harness.queue.nowMs < this.#leaseUntilMs)
      this.#wrong = 'the primary counts as failed while its lease runs';
    return hasFailed;
  }

  #startFormer(life: VirtualProcess): void {
    const { clock } = life;
    const isCutOff = (): boolean => this.#harness.queue.nowMs >= CHANGE_MS;
    const mandate = this.#startMandate(life, FORMER, { isCutOff, voters: () => (isCutOff() ? [] : [FORMER]) });
    const hear = (): void => {
      if (mandate.covers(1)) this.#leaseUntilMs = this.#harness.queue.nowMs + LEASE_MS;
      clock.wakeAt(clock.monotonicMs() + BEAT_MS, hear);
    };
    hear();
  }

  #startNew(life: VirtualProcess): void {
    const { clock } = life;
    this.#startMandate(life, NEW, { isCutOff: () => false, voters: () => [NEW] });
    const report = (): void => {
      const statement = { witness: NEW, number: 1, opinions: [FAILED] };
      this.#callsOf(life, () => false).serve('placement.testify', testify, statement, ({ kind }) => {
        if (kind !== 'done') clock.wakeAt(clock.monotonicMs() + BEAT_MS, report);
      });
    };
    report();
  }

  #startMandate(life: VirtualProcess, self: NodeId, o: { isCutOff(): boolean; voters(): readonly NodeId[] }): Mandate {
    const calls = this.#callsOf(life, () => o.isCutOff());
    const enlistment = { witness: self, version: self, wanted: [self], living: [FORMER, NEW] };
    const mandate = new Mandate(
      { self, clock: life.clock, calls, enlistment: () => enlistment, voters: () => o.voters(), changed() {} },
      false,
    );
    mandate.renew();
    return mandate;
  }

  #callsOf(life: VirtualProcess, isCutOff: () => boolean): PlacementCalls {
    return {
      serve: (name, shape, args, settle) => {
        const answer = (said: RouteAnswer): void => settle(outcomeOf(said, shape.value));
        if (isCutOff()) answer({ kind: 'uncertain' });
        else if (name === 'placement.panels') this.#group.query(life, serviceQuery({ name, shape }, args), answer);
        else this.#group.ask(life, serviceCommand({ name, shape }, args), answer);
      },
    };
  }
}
