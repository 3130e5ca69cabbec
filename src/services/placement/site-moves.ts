// Hands regions from the placement of `world` to that of their site, as the map wants it.
//
// The leader of `world` does it, in steps that are safe to repeat:
// 1. It waits until the site's witnesses hear most of the region's copies.
// 2. `world` appoints the region once more, and lets go of it in the same entry. That election ends the old lease, and
//    the new primary takes its lease from the site's witnesses.
// 3. The site's group takes the region's record, with its epoch.
// 4. The map records the site.
// Invariant: at most one group has the region's record among its regions, so no epoch is given twice.
import type { Outcome } from '../../base/errors.ts';
import { majority } from '../../base/quorum.ts';
import type { Group } from '../../runtime/group.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { handRegion, readChanges, takeRegion } from '../../wire/topology/placement-groups.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { NodeSetting } from '../node-role.ts';
import { groupOfSite } from '../topology/sites.ts';
import type { GroupPlan, RegionPlan, Topology } from '../topology/topology.ts';
import { callsTo } from './calls-to.ts';

const LOOK_MS = 200;
/** A hand-over usually takes a second. */
const STUCK_MS = 15_000;
/** So many regions pause at the same time. */
const AT_ONCE_MAX = 16;
const TROUBLE = 'site';

interface SiteMoveParts {
  readonly groups: ReadonlyMap<number, Group>;
  readonly calls: Pick<GroupCalls, 'find' | 'ask'>;
}

export class SiteMoves {
  readonly #setting: NodeSetting;
  readonly #parts: SiteMoveParts;
  /** The regions with a step under way. */
  readonly #moving = new Set<number>();
  /** Counts the looks, so that each region gets its turn. */
  #turn = 0;
  #progress = { left: 0, sinceMs: 0 };
  #cancel: (() => void) | undefined;
  #isStopped = false;

  constructor(setting: NodeSetting, parts: SiteMoveParts) {
    this.#setting = setting;
    this.#parts = parts;
  }

  /** Looks after the regions that the map wants in a site. Without any, it needs no timer. */
  adopt(): void {
    const { topology, doors, troubles } = this.#setting;
    if (this.#cancel !== undefined || this.#isStopped) return;
    if (topology.regions.every(({ wantedSite }) => wantedSite === undefined)) return troubles.end(TROUBLE);
    this.#cancel = doors.clock.wakeAt(doors.clock.monotonicMs() + LOOK_MS, () => {
      this.#cancel = undefined;
      this.#look();
      this.adopt();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  #look(): void {
    const { topology, doors } = this.#setting;
    const world = groupOfSite(topology, undefined);
    const leads = world !== undefined && this.#parts.groups.get(world.number)?.status().role === 'leader';
    const waiting = leads ? topology.regions.filter(({ wantedSite }) => wantedSite !== undefined) : [];
    this.#report(waiting);
    for (let tried = 0; tried < waiting.length && this.#moving.size < AT_ONCE_MAX; tried++) {
      const region = waiting[this.#turn++ % waiting.length];
      const site = groupOfSite(topology, region?.wantedSite);
      if (region === undefined || site === undefined || world === undefined || this.#moving.has(region.number))
        continue;
      this.#moving.add(region.number);
      this.#move(region, world, site)
        .catch((cause: unknown) => doors.fail(cause))
        .finally(() => this.#moving.delete(region.number));
    }
  }

  async #move(plan: RegionPlan, world: GroupPlan, site: GroupPlan): Promise<void> {
    if (!(await this.#hearsCopies(site, plan))) return;
    const handed = await this.#ask(world, 'hand', handRegion, { region: plan.number, to: site.number });
    if (handed.kind !== 'done' || handed.value === null) return;
    if ((await this.#ask(site, 'take', takeRegion, handed.value)).kind !== 'done') return;
    await this.#setting.map?.change((now) => withArrived(now, plan.number));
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
      if (this.#isStopped) resolve({ kind: 'uncertain' });
      else callsTo(this.#parts.calls, group.number).serve(`placement.${call}`, shape, args, resolve);
    });
  }

  #report(waiting: readonly RegionPlan[]): void {
    const { doors, troubles } = this.#setting;
    const nowMs = doors.clock.monotonicMs();
    if (waiting.length !== this.#progress.left) this.#progress = { left: waiting.length, sinceMs: nowMs };
    const [first] = waiting;
    if (first === undefined || nowMs - this.#progress.sinceMs < STUCK_MS) return troubles.end(TROUBLE);
    troubles.report(
      TROUBLE,
      `site ${first.wantedSite} hasn't taken over region ${first.name} yet. It needs most of the site's witnesses and ` +
        "most of the region's copies. Start the nodes that `bluemarble status` lists as down",
    );
  }
}

function withArrived(topology: Topology, number: number): Topology {
  const arrived = (region: RegionPlan): RegionPlan => {
    const { wantedSite, ...rest } = region;
    return region.number === number && wantedSite !== undefined ? { ...rest, site: wantedSite } : region;
  };
  return { ...topology, regions: topology.regions.map(arrived) };
}
