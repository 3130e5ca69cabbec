// Splits and merges the zones of a region by their load, after `bluemarble region zone auto on`.
//
// The reconciler runs it on the region's primary. It writes the same goals as an operator, and `tile-mover.ts` does the
// rest. A new primary begins to count again, so a failover only delays a change.
// Invariant: it neither splits nor merges a zone that an operator has made.
import { nextTickMs } from '../../base/ticks.ts';
import { findingsIn } from '../../world/findings/findings.ts';
import { SPLIT_SERIALS, splitNonce } from '../changes/split-nonce.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';
import { movingZones, withZoneMerged, withZoneSplit } from '../changes/zone-edits.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { isOfRules } from '../core/open-rules.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { TopologyEdit } from '../core/topology-edits.ts';
import { freeNodes, usableNodes } from '../topology/free-nodes.ts';
import { findRegion, holdersOf, isZone, zonesOf } from '../topology/growth.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { nodesOfRealm, realmOfLog } from '../topology/realms.ts';
import type { NodePlan, RegionPlan, Topology } from '../topology/topology.ts';
import { BUSY_LOAD, CALM_LOAD, LoadTrend, type LogLoad, SAMPLE_MS } from './load-trend.ts';
import type { NodeLoad, NodeLoads } from './node-loads.ts';

const AUTHOR = 'zones-by-load';
/** After a split that found nothing to move, its log rests for this long. */
const REST_MS = 600_000;
const INDIVISIBLE = "its players can't be divided further. Give its node a faster core";

export interface ZoneBalancerOptions {
  readonly loads: Pick<NodeLoads, 'of'>;
  /** Returns the logs of which this node has a copy. */
  held(): Iterable<number>;
  leads(log: number): boolean;
}

export class ZoneBalancer implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #o: ZoneBalancerOptions;
  readonly #led = new Map<number, RegionBalance>();

  constructor(setting: NodeSetting, options: ZoneBalancerOptions) {
    [this.#setting, this.#o] = [setting, options];
  }

  /** Each copy has a task, so that its reconciler notices a promotion. */
  tasks(): readonly Task[] {
    const { topology } = this.#setting;
    const isOn = topology.zonesByLoad === true;
    for (const log of this.#led.keys()) if (!isOn || !this.#o.leads(log)) this.#led.delete(log);
    return [...(isOn ? this.#o.held() : [])].flatMap((log): Task | [] => {
      const plan = findRegion(topology, log);
      if (plan === undefined || isZone(plan) || (realmOfLog(topology, log)?.state ?? 'open') !== 'open') return [];
      const task = { about: `zones of ${plan.name}`, isIdle: true };
      if (!this.#o.leads(log)) return task;
      const balance = this.#led.get(log) ?? new RegionBalance(this.#setting, this.#o.loads);
      this.#led.set(log, balance);
      return { ...task, step: () => balance.step(plan), waiting: balance.waiting };
    });
  }
}

/** One region at one sample. */
interface Look {
  readonly topology: Topology;
  readonly region: RegionPlan;
  readonly nodes: readonly NodeLoad[];
  readonly logs: readonly LogLoad[];
}

class RegionBalance {
  /** Says why a busy log gets no help. */
  waiting: string | undefined;
  readonly #setting: NodeSetting;
  readonly #loads: ZoneBalancerOptions['loads'];
  readonly #trend = new LoadTrend();
  /** By log, after a split that moved nothing. */
  readonly #restsUntilMs = new Map<number, number>();
  #lastSplit: { readonly from: number; readonly nonce: number } | undefined;
  #layout = '';
  #tickMs = 0;

  constructor(setting: NodeSetting, loads: ZoneBalancerOptions['loads']) {
    [this.#setting, this.#loads] = [setting, loads];
  }

  async step(region: RegionPlan): Promise<void> {
    const { topology } = this.#setting;
    const tickMs = nextTickMs(this.#nowMs, SAMPLE_MS);
    if (tickMs === this.#tickMs) return;
    this.#tickMs = tickMs;
    this.waiting = movingZones(topology, region.number).length > 0 ? undefined : await this.#balance(topology, region);
  }

  async #balance(topology: Topology, region: RegionPlan): Promise<string | undefined> {
    this.#noteLayout(topology, region);
    const plans = [region, ...zonesOf(topology, region.number).filter(({ isSpare }) => isSpare !== true)];
    const nodes = await this.#loads.of(nodesFor(topology, region, plans));
    const logs = nodes.flatMap((node) => node.logs).filter(({ log }) => plans.some(({ number }) => number === log));
    const look = { topology, region, nodes, logs };
    const sharesLoad = atlasOf(featuresNow(this.#setting))?.channels !== undefined;
    const { busy, calm } = this.#trend.sample({ region: region.number, logs, sharesLoad }, this.#nowMs);
    let waiting: string | undefined;
    for (const plan of busy.flatMap(({ log }) => findRegion(topology, log) ?? [])) {
      const source = this.#sourceFor(plan, look);
      const why = typeof source === 'string' ? source : await this.#split(source, look);
      if (why === undefined) return undefined;
      waiting ??= `${plan.name} uses at least ${100 * BUSY_LOAD} % of a core, but ${why}`;
    }
    const zone = calm.map(({ log }) => findRegion(topology, log)).find((plan) => plan?.isByLoad === true);
    if (zone !== undefined) await this.#change('merge-zone', region, (now) => withZoneMerged(now, zone.name));
    return waiting;
  }

  #noteLayout(topology: Topology, region: RegionPlan): void {
    const [layout, last] = [layoutOf(topology, region), this.#lastSplit];
    if (layout === this.#layout) return;
    [this.#layout, this.#lastSplit] = [layout, undefined];
    this.#trend.restart();
    if (last && zonesOf(topology, region.number).some(({ nonce, isSpare }) => nonce === last.nonce && isSpare === true))
      this.#restsUntilMs.set(last.from, this.#nowMs + REST_MS);
  }

  /** Returns the log whose split relieves the busy one, or a clause that says why there is none. */
  #sourceFor(busy: RegionPlan, { region, logs }: Look): RegionPlan | string {
    if (!isZone(busy)) return busy;
    const atlas = atlasOf(featuresNow(this.#setting));
    // An equal share doesn't help against one crowded map among calm logs.
    if (atlas?.channels !== undefined)
      return logs.reduce((sum, { load }) => sum + load, 0) >= CALM_LOAD * logs.length ? region : INDIVISIBLE;
    if (atlas !== undefined) return "a zone with maps can't be split. Give the busy maps `channels`";
    return busy.isByLoad === true ? busy : `an operator has made it. Run \`bluemarble region zone split ${busy.name}\``;
  }

  /** Returns a clause if no split has begun. */
  async #split(source: RegionPlan, { topology, region, nodes }: Look): Promise<string | undefined> {
    if (this.#nowMs < (this.#restsUntilMs.get(source.number) ?? 0)) return INDIVISIBLE;
    if (findingsIn(featuresNow(this.#setting)).some(({ breaksIn }) => breaksIn === 'zones'))
      return 'zones would break some rules. Correct the findings in `bluemarble status`';
    const calm = nodes.flatMap(({ node, load }) => (load < CALM_LOAD ? node.name : []));
    const [home] = freeNodes(topology, region, calm);
    const site = region.site === undefined ? '' : ` --site ${region.site}`;
    if (home === undefined) return `no node is free. Run \`bluemarble node add NAME${site} --kind region\``;
    // This goal differs from any operator's, so their split of the same node doesn't count as a repeat.
    const nonce = splitNonce({ from: AUTHOR, around: null, map: null }, (topology.revision ?? 0) % SPLIT_SERIALS);
    const split = { from: source.name, on: home.name, around: null, nonce, isByLoad: true };
    const facts = { code: this.#setting, running: nodes.map(({ node }) => node.name) };
    this.#lastSplit = { from: source.number, nonce };
    return this.#change('split-zone', region, (now) => withZoneSplit(now, split, facts));
  }

  /** The edit sees the latest topology, which an operator or another primary may have changed since the samples. */
  async #change(change: string, region: RegionPlan, edit: TopologyEdit): Promise<string | undefined> {
    const { topologyLog, troubles } = this.#setting;
    const checked: TopologyEdit = (now) => {
      if (now.zonesByLoad !== true || layoutOf(now, region) !== this.#layout) return now;
      return troubles.list().some(isOfRules) ? "A publish isn't finished." : edit(now);
    };
    const result = await topologyLog.change(checked, { by: AUTHOR, change });
    if (result.kind === 'refused') return `it can't be split now. ${result.sentence.replace(/\.$/, '')}`;
    if (result.kind !== 'done') return "the group world doesn't answer. The split begins when it does";
    this.#trend.restart();
    return undefined;
  }

  /** It's the world's time, which a test can let pass. */
  get #nowMs(): number {
    return this.#setting.ports.clock.wallMs();
  }
}

/** Returns a text that changes with each split or merge. */
function layoutOf(topology: Topology, region: RegionPlan): string {
  return JSON.stringify(zonesOf(topology, region.number).map((zone) => [zone.nonce, zone.isSpare, zone.isMerging]));
}

/** Returns the nodes that have these logs, or could get a further one. */
function nodesFor(topology: Topology, region: RegionPlan, plans: readonly RegionPlan[]): readonly NodePlan[] {
  const all = nodesOfRealm(topology, realmOfLog(topology, region.number));
  const names = all.map(({ name }) => name);
  const ids = new Set([...plans.flatMap(holdersOf), ...usableNodes(topology, region, names).map(({ id }) => id)]);
  return all.filter(({ id }) => ids.has(id));
}
