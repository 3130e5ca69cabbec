// The interface through which operator commands change a world's members, leaders, primaries or logs.
//
// `run.ts` implements it for a running world, and `chaos/cluster.ts` for a fault test. `replacing.ts` and similar
// commands use it.
import type { NodeId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Operation } from '../../services/calls/operation.ts';
import type { TopologyChange } from '../../services/changes/changes.ts';
import type { EditResult } from '../../services/core/topology-edits.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import type { Statuses } from '../status/awaited-members.ts';
import type { WorkPurpose } from '../machines/machine-questions.ts';
import type { Machines } from '../machines/machines.ts';
import type { NodeControl, NodeProcess } from '../supervisor/node-process.ts';
import type { WorldView } from '../status/view.ts';
import type { LookOptions } from '../status/watch.ts';
import { pauseUntil } from '../core/waits.ts';
import type { World } from '../core/world-folder.ts';

export interface WorldHome {
  readonly folder: string;
  /** Returns the process of a node on this machine. */
  nodeControl(name: string): NodeProcess | undefined;
  world(): World;
  /** Saves a topology with the same nodes for their next start. `code` is their new code, if that changes. */
  publish(topology: Topology, code?: Pick<World, 'own' | 'stock' | 'published'>): void;
}

export interface ChangeableWorld {
  readonly clock: Clock;
  /** It's true after `up --keep-published`. */
  readonly keepsPublished?: boolean | undefined;
  topology(): Topology;
  /** Polls all nodes and machines. */
  view(options?: LookOptions): Promise<WorldView>;
  /** Returns the result of the latest poll, without sending requests. */
  latest?(): { readonly view: WorldView; readonly statuses: Statuses };
  /** Returns a group's voters and learners as its leader reports them, or `undefined` if it has no leader. */
  membersOf(group: string): readonly NodeId[] | undefined;
  nodeControl(name: string): NodeControl | undefined;
  /**
   * Saves the topology and sets the retired node's folder aside before it returns. If it throws, nothing has changed.
   * Resolves when all reachable machines have done the same.
   */
  adopt(topology: Topology, retired: NodePlan): void | Promise<void>;
  /** Changes the topology through a local node. Returns `undefined` if none runs. It's absent in a fault test. */
  changeTopology?(change: TopologyChange, by?: string): Promise<EditResult | undefined>;
  /** The other machines. It's absent in a world on one machine, and in a fault test. */
  readonly machines?: Pick<Machines, 'askOne' | 'lacking' | 'reports' | 'notifyAll'> | undefined;
  /** Names the operation in progress on another machine, according to the latest view. */
  inHandElsewhere?(): string | undefined;
  /** The folder and processes of the local nodes. It's absent if logs can't move, as in a fault test. */
  readonly home?: WorldHome;
  event(text: string): void;
  /** The same lock serves for as long as the world runs. */
  readonly inHand: OperationLock;
  /** Whether the world is shutting down. No change is started or awaited then. */
  isEnding(): boolean;
}

/** A lock that allows one operation at a time, such as a change of a group's members. */
export class OperationLock {
  #held: { readonly work: string; readonly purpose: WorkPurpose } | undefined;

  /** A clause that describes the operation in progress. */
  get work(): string | undefined {
    return this.#held?.work;
  }

  get purpose(): WorkPurpose | undefined {
    return this.#held?.purpose;
  }

  /** Takes the lock. Returns false, and changes nothing, if another operation holds it. */
  take(work: string, purpose: WorkPurpose = { kind: 'other' }): boolean {
    if (this.#held !== undefined) return false;
    this.#held = { work, purpose };
    return true;
  }

  release(): void {
    this.#held = undefined;
  }

  /** Runs `act` with the lock. Returns `undefined`, and does nothing, if another operation holds it. */
  async during<Result>(work: string, act: () => Promise<Result>): Promise<Result | undefined> {
    if (!this.take(work)) return undefined;
    try {
      return await act();
    } finally {
      this.release();
    }
  }
}

/** Polls until `holds` is true, the time is up or the world stops. Returns whether `holds` became true. */
export async function pollUntil(
  world: ChangeableWorld,
  durationMs: number,
  holds: () => boolean | Promise<boolean>,
): Promise<boolean> {
  let isHeld = false;
  await pauseUntil(world.clock, durationMs, async () => {
    isHeld = !world.isEnding() && (await holds());
    return isHeld || world.isEnding();
  });
  return isHeld;
}

export async function leaderOf(world: ChangeableWorld, group: string): Promise<string | undefined> {
  const { groups } = await world.view();
  return groups.find((each) => each.group === group)?.leader;
}

export function notify(world: ChangeableWorld, node: string, operation: Operation): void {
  world.nodeControl(node)?.notify(operation);
}
