// Removes drained nodes from the map, so that a drain ends without its command or any supervisor.
//
// `node.ts` has one. Only the leader of the group with the map acts. A new leader starts the waiting time again.
// It has a timer only while a node is draining.
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock, Entropy } from '../../runtime/ports.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';
import { withoutDrained } from './drained-nodes.ts';
import { isDrained } from './unfinished-changes.ts';
import type { TopologyLog } from './topology-log.ts';
import { newSalt } from '../topology/salts.ts';

const LOOK_MS = 500;
/** The removal closes the node's links. Before that, its supervisor stops it, and it sends its players elsewhere. */
const LEAVE_MS = 3_000;

export interface DrainFinisherOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly map: Pick<TopologyLog, 'change' | 'watch'>;
  topology(): Topology;
  leads(group: string): boolean;
}

export class DrainFinisher {
  readonly #o: DrainFinisherOptions;
  #drainedSinceMs: ReadonlyMap<NodeId, number> = new Map();
  #cancelLook: (() => void) | undefined;
  #isChanging = false;
  #isStopped = false;

  constructor(options: DrainFinisherOptions) {
    this.#o = options;
  }

  start(): void {
    this.#o.map.watch(() => this.#lookLater());
    this.#lookLater();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelLook?.();
  }

  #lookLater(): void {
    const { clock, self } = this.#o;
    const topology = this.#o.topology();
    if (this.#isStopped || this.#cancelLook !== undefined) return;
    if (!topology.nodes.some(({ isDraining }) => isDraining === true)) return;
    if (worldGroupOf(topology)?.members.includes(self) !== true) return;
    this.#cancelLook = clock.wakeAt(nextTickMs(clock.monotonicMs(), LOOK_MS), () => {
      this.#cancelLook = undefined;
      this.#look();
      this.#lookLater();
    });
  }

  #look(): void {
    const { clock, map } = this.#o;
    const [topology, nowMs] = [this.#o.topology(), clock.monotonicMs()];
    const isLeader = this.#o.leads(worldGroupOf(topology)?.name ?? '');
    const drained = isLeader ? topology.nodes.filter((node) => isDrained(topology, node)) : [];
    this.#drainedSinceMs = new Map(drained.map(({ id }) => [id, this.#drainedSinceMs.get(id) ?? nowMs]));
    const leaving = [...this.#drainedSinceMs].flatMap(([id, sinceMs]) => (nowMs - sinceMs >= LEAVE_MS ? [id] : []));
    if (this.#isChanging || leaving.length === 0) return;
    this.#isChanging = true;
    const salt = newSalt(this.#o.entropy);
    void map.change((now) => withoutDrained(now, leaving, salt)).finally(() => (this.#isChanging = false));
  }
}
