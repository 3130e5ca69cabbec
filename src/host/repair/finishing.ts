// Drives replacements forward until the world matches its topology, even if processes restart meanwhile.
//
// Each supervisor has one, and calls `goOn` after every poll. Running nodes receive the new topology, and each group's
// leader then exchanges the member. Every message may be sent twice, and by several supervisors. Nodes of earlier
// releases learn a topology only by restarting. They restart one at a time, and only when every group and region can
// spare them.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { isInLog } from '../../services/topology/growth.ts';
import { ageOf } from '../../services/topology/topology.ts';
import {
  exchangesIn,
  type Statuses,
  takeOversIn,
  nodesWithOldTopology,
  nodesNeedingRestart,
} from '../status/awaited-members.ts';
import { type ChangeableWorld, notify, pollUntil } from './changeable-world.ts';
import type { WorldView } from '../status/view.ts';

/** A node is ready within seconds, but a copy may be slow to catch up. */
const STEADY_MS_MAX = 60_000;

export interface FinishableWorld extends ChangeableWorld {
  /** Returns the result of the latest poll, without sending requests. */
  latest(): { readonly view: WorldView; readonly statuses: Statuses };
  /** Whether this supervisor does the work that only one supervisor may do. */
  isFirst(): boolean;
}

export class ReplacementDriver {
  readonly #world: FinishableWorld;
  /** The restarted nodes of earlier releases, each with the age of the topology that it restarted for. */
  readonly #restarted = new Set<string>();

  constructor(world: FinishableWorld) {
    this.#world = world;
  }

  /** Takes the steps that are due according to the latest poll. */
  goOn(): void {
    const world = this.#world;
    if (world.isEnding()) return;
    const topology = world.topology();
    const { statuses } = world.latest();
    for (const name of nodesWithOldTopology(topology, statuses))
      world.nodeControl(name)?.notify({ kind: 'topology', topology });
    for (const { group, node, lost } of takeOversIn(topology, statuses))
      notify(world, node, { kind: 'take-over', group, nodes: lost });
    const running = [...statuses.values()].map(({ node }) => node);
    const exchanges = exchangesIn(topology, {
      membersOf: (group) => world.membersOf(group),
      isUp: (node) => running.includes(node),
    });
    // In a world with a map, each leader exchanges its members by itself.
    for (const { group, next } of isInLog(topology) ? [] : exchanges)
      if (next !== undefined) this.#exchange(group, next);
    void this.#restartOne();
  }

  /** A leader that doesn't know the new node can't reach it. Leadership then moves to a member that knows it. */
  #exchange(group: string, next: readonly NodeId[]): void {
    const world = this.#world;
    const { statuses } = world.latest();
    const unaware = nodesNeedingRestart(world.topology(), statuses);
    const members = [...statuses].flatMap(([name, { groups, node }]) => {
      const role = groups.find((each) => each.group === group)?.role;
      return role === undefined ? [] : [{ name, node, role, isAware: !unaware.includes(name) }];
    });
    const leader = members.find(({ role }) => role === 'leader');
    if (leader?.isAware === true) return notify(world, leader.name, { kind: 'reconfigure', group, nodes: next });
    const heir = members.find(({ isAware, role }) => isAware && role === 'follower');
    if (leader !== undefined && heir !== undefined)
      notify(world, leader.name, { kind: 'transfer', group, nodes: [heir.node] });
  }

  async #restartOne(): Promise<void> {
    const world = this.#world;
    const { statuses, view } = world.latest();
    const topology = world.topology();
    const keyOf = (name: string): string => `${name} ${ageOf(topology)}`;
    const isNext = (name: string): boolean => !this.#restarted.has(keyOf(name)) && canSpare(view, name);
    const name = nodesNeedingRestart(topology, statuses).find(isNext);
    if (name === undefined || !world.isFirst() || world.inHandElsewhere?.() !== undefined) return;
    await world.inHand.during(`${name} starts again to learn of a replaced node`, async () => {
      this.#restarted.add(keyOf(name));
      await world.nodeControl(name)?.restart();
      await pollUntil(world, STEADY_MS_MAX, async () => isSteadyAfter(await world.view(), name));
    });
  }
}

/** Whether each of the node's groups keeps a majority without it, and each of its regions a healthy copy. */
export function canSpare({ groups, nodes, regions }: WorldView, name: string): boolean {
  // A new member doesn't vote before it's ready, even though its leader sends it everything.
  const others = nodes.filter((node) => node.name !== name && node.condition === 'up').map((node) => node.name);
  const areLeft = groups.every(({ members }) => {
    const left = members.filter((member) => others.includes(member.name) && member.lag !== undefined);
    return !members.some((member) => member.name === name) || left.length >= majority(members.length);
  });
  return (
    areLeft &&
    regions.every(({ copies }) => {
      return !copies.some((copy) => copy.name === name) || copies.some((copy) => copy.name !== name && copy.isHealthy);
    })
  );
}

/**
 * Whether a rolling restart may go on to the next node. This node must be up and caught up, and no running node may be
 * suspected. A ready node may still be suspected by the failure detectors, or have lagging copies. The next restart
 * would then leave a region with no copy to hand over to.
 */
export function isSteadyAfter({ nodes, groups, regions }: WorldView, name: string): boolean {
  const node = nodes.find((each) => each.name === name);
  if (node?.condition !== 'up' || (node.kind === 'region' && node.standing !== 'trusted')) return false;
  const isDoubted = nodes.some(
    ({ condition, standing }) => condition === 'up' && (standing === 'suspected' || standing === 'failed'),
  );
  const isFollowing = groups.every(({ leader, members }) => {
    return leader !== undefined && members.every((each) => each.name !== name || each.lag !== undefined);
  });
  const isHolding = regions.every(({ isSought, copies }) => {
    return copies.every((copy) => copy.name !== name || (copy.isHealthy && !isSought));
  });
  return !isDoubted && isFollowing && isHolding;
}
