// Hands regions from the placement of `world` to that of their site, as the topology wants it.
//
// The leader of `world` does it, in steps that are safe to repeat:
// 1. It waits until the site's witnesses hear most of the region's copies.
// 2. `world` appoints the region once more, and lets go of it in the same entry. That election ends the old lease, and
//    the new primary takes its lease from the site's witnesses.
// 3. The site's group takes the region's record, with its epoch. If it follows a lost group, it elects in a far later epoch.
// 4. The topology records the site. A new site's leases count only from then on, when nobody can give its group up.
// Invariant: at most one group has the region's record among its regions, so no epoch is given twice.
import type { Outcome } from '../../base/errors.ts';
import { majority } from '../../base/quorum.ts';
import type { Group } from '../../runtime/group.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { handRegion, readChanges, recallRegion, takeRegion } from '../../wire/topology/placement-groups.ts';
import type { SoughtRegion } from '../../wire/topology/placement.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { groupOfSite } from '../topology/sites.ts';
import type { GroupPlan, RegionPlan, Topology } from '../topology/topology.ts';
import { callsTo } from './calls-to.ts';
import { withElectionAfter } from '../../world/placement/recall.ts';
import { placedRegion } from '../../world/placement/state.ts';

/** No group holds this many elections for a region before the topology records its site. */
const EPOCHS_PER_GROUP = 10_000;

interface SiteMoveParts {
  readonly groups: ReadonlyMap<number, Group>;
  readonly calls: Pick<GroupCalls, 'find' | 'ask'>;
}

export class SiteMoves implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #parts: SiteMoveParts;

  constructor(setting: NodeSetting, parts: SiteMoveParts) {
    this.#setting = setting;
    this.#parts = parts;
  }

  tasks(): readonly Task[] {
    const { topology } = this.#setting;
    const moving = topology.regions.filter(({ wantedSite }) => wantedSite !== undefined);
    const [[first], world] = [moving, groupOfSite(topology, undefined)];
    if (first === undefined || world === undefined) return [];
    // This node may be elected before the change is finished.
    if (this.#parts.groups.get(world.number)?.status().role !== 'leader') return [{ about: 'site', isIdle: true }];
    const waiting =
      `site ${first.wantedSite} hasn't taken over region ${first.name} yet. It needs most of the site's witnesses and ` +
      "most of the region's copies. Start the nodes that `bluemarble status` lists as down";
    const moves = moving.map((region): Task => {
      const site = groupOfSite(topology, region.wantedSite);
      return { about: `site of ${region.name}`, step: site && (() => this.#move(region, world, site)) };
    });
    return [{ about: 'site', waiting, progress: moving.length }, ...moves];
  }

  async #move(plan: RegionPlan, world: GroupPlan, site: GroupPlan): Promise<void> {
    if (!(await this.#hearsCopies(site, plan))) return;
    const handed = await this.#ask(world, 'hand', handRegion, { region: plan.number, to: site.number });
    if (handed.kind !== 'done' || handed.value === null) return;
    const first = await this.#firstTaker(world, plan.number);
    if (first === undefined || (await this.#ask(site, 'take', takeRegion, handed.value)).kind !== 'done') return;
    if (first < site.number && !(await this.#skipLostEpochs(site, handed.value, first))) return;
    // An operator may have given this group up meanwhile.
    await this.#setting.topologyLog.change((now) =>
      groupOfSite(now, site.site)?.number === site.number ? withArrived(now, plan.number) : now,
    );
  }

  /** Returns the group to which `world` first handed the region. */
  async #firstTaker(world: GroupPlan, number: number): Promise<number | undefined> {
    for (let after = 0; ;) {
      const outcome = await this.#ask(world, 'since', readChanges, { after });
      if (outcome.kind !== 'done') return undefined;
      const found = outcome.value.regions.find(({ region }) => region.number === number);
      if (found !== undefined || outcome.value.isLast) return found?.handedTo ?? undefined;
      after = outcome.value.upTo;
    }
  }

  /**
   * A lost group may have given later epochs. Restarted copies can't name those appointments, yet refuse older ones.
   * Each new group has a higher number, so it gets epochs of its own. Returns whether the group has answered.
   */
  async #skipLostEpochs(site: GroupPlan, region: SoughtRegion, first: number): Promise<boolean> {
    const epoch = region.epoch + (site.number - first) * EPOCHS_PER_GROUP;
    const { kind } = await this.#ask(site, 'recall', recallRegion, withElectionAfter(placedRegion(region), epoch));
    return kind === 'done' || kind === 'rejected';
  }

  async #hearsCopies(site: GroupPlan, { copies }: RegionPlan): Promise<boolean> {
    const outcome = await this.#ask(site, 'since', readChanges, { after: 0 });
    if (outcome.kind !== 'done') return false;
    const { nodes, panel } = outcome.value;
    const heard = (nodes ?? []).filter(({ node, incarnation, suspectedBy }) => {
      return copies.includes(node) && incarnation > 0 && suspectedBy < majority(panel.witnesses.length);
    });
    return heard.length >= majority(copies.length);
  }

  #ask<Args, Value>(group: GroupPlan, call: string, shape: Shape<Args, Value>, args: Args): Promise<Outcome<Value>> {
    return new Promise((resolve) => {
      if (this.#setting.reconciler.isStopped) resolve({ kind: 'uncertain' });
      else callsTo(this.#parts.calls, group.number).serve(`placement.${call}`, shape, args, resolve);
    });
  }
}

function withArrived(topology: Topology, number: number): Topology {
  const arrived = (region: RegionPlan): RegionPlan => {
    const { wantedSite, ...rest } = region;
    return region.number === number && wantedSite !== undefined ? { ...rest, site: wantedSite } : region;
  };
  return { ...topology, regions: topology.regions.map(arrived) };
}
