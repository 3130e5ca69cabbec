// Lets the erasures of a simulated world run to their end.
//
// `game.ts` waits for that while time passes. Nodes erase with promises, which run only between turns of virtual time.
// Without this wait, a long `pass` would leave an erasure at its first step.
import { erasures, erasuresStanding } from '../../system/erasures.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Infer } from '../../wire/schema.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { VirtualTime } from './virtual-time.ts';

const STANDING = { name: `${erasures.name}.standing`, shape: erasuresStanding };
/** After this time the test goes on, even if a log is still unreachable. */
const ERASE_MS_MAX = 5_000;
const LOOK_MS = 20;

export class ErasureWatch {
  readonly #cluster: Cluster;
  readonly #time: VirtualTime;
  /** The last erasure that the test has waited for. */
  #upTo = 0;

  constructor(cluster: Cluster, time: VirtualTime) {
    this.#cluster = cluster;
    this.#time = time;
  }

  /** Waits until all logs have applied the erasures that have begun since the last wait. */
  async finishNew(): Promise<void> {
    if ((this.#standing()?.last ?? 0) > this.#upTo) await this.finishAll();
  }

  /** The same, but also for erasures that a fault has held up. */
  async finishAll(): Promise<void> {
    if (!this.#isFinished()) {
      await this.#time.untilTrue(() => this.#isFinished(), ERASE_MS_MAX, LOOK_MS);
    }
    this.#upTo = this.#standing()?.last ?? this.#upTo;
  }

  #isFinished(): boolean {
    const { topology, plan } = this.#cluster.world;
    const { last = 0, logs = [] } = this.#standing() ?? {};
    const running = [...topology.groups, ...(plan.regions === undefined ? [] : topology.regions)];
    const numbers = [...running.map(({ number }) => number), ...(plan.hasStore === true ? [STORE] : [])];
    return numbers.every((number) => (logs.find(({ log }) => log === number)?.upTo ?? 0) >= last);
  }

  #standing(): Infer<typeof erasuresStanding.value> | undefined {
    const cluster = this.#cluster;
    const { number = 0 } = cluster.world.topology.groups.find(({ features }) => features.includes(erasures.name)) ?? {};
    const log = number === 0 ? undefined : cluster.globals.get(cluster.leaderOf(number) ?? 0)?.groups.get(number);
    return log && serviceValue(STANDING, log.read(serviceQuery(STANDING, {})));
  }
}
