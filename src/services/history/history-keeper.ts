// Keeps each log's audit history on the nodes that hold the log.
//
// `node.ts` has one. It has a timer only while something is left to do, and sends nothing during an upgrade.
// 1. A holder fills its gaps from the other holders, and from former ones.
// 2. A former holder removes its files once all holders have their lines, because it hears of no more erasures.
// 3. A drain ends only when most holders have the lines. If the node is silent, one holder must have a whole history.
// 4. Operators give members up without a log entry, so the leader of the topology's group records that afterwards.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { AuditHistory } from '../../runtime/ports.ts';
import { type AuditExtent, offeredFor } from '../../wire/staff/audit-spans.ts';
import type { CopyStatus } from '../../wire/status/status.ts';
import type { NodeRequests } from '../links/node-requests.ts';
import { confirmedOf, type LogPlan, logsOf } from '../changes/unfinished-changes.ts';
import type { NodeRole, NodeSetting } from '../core/node-role.ts';
import { holdersOf } from '../topology/growth.ts';
import { worldGroupOf } from '../topology/sites.ts';
import { findNode, lostIn, type NodePlan, type Topology } from '../topology/topology.ts';
import { HistoryExchange, type HistoryReport } from './history-exchange.ts';

const TROUBLE = 'audit history';
/** A question about this name only shows whether a node answers. */
const NO_LOG = '';
/** The pause doubles while work is left, because nobody may have the missing lines. */
const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 60_000;
/** Applies while an operator waits for a drain or an upgrade. */
const AWAITED_MS_MAX = 1_000;

export class HistoryKeeper {
  readonly #setting: NodeSetting;
  readonly #role: Pick<NodeRole, 'groupStatuses' | 'copyStatuses'>;
  readonly #files: AuditHistory;
  readonly #exchange: HistoryExchange;
  /** By log: the former holders that have compared their history with this node's. */
  readonly #formers = new Map<string, Set<NodeId>>();
  /** The logs that have no gap here, until the next snapshot. */
  #whole = new Set<string>();
  #pauseMs = PAUSE_MS_MIN;
  #cancel = (): void => {};
  #isWorking = false;
  #isWoken = false;
  #isStopped = false;

  constructor(
    setting: NodeSetting,
    role: Pick<NodeRole, 'groupStatuses' | 'copyStatuses'>,
    files: AuditHistory,
    requests: NodeRequests,
  ) {
    this.#setting = setting;
    this.#role = role;
    this.#files = files;
    this.#exchange = new HistoryExchange({
      files,
      requests,
      appliedIn: (log) => this.#appliedIn(log) ?? 0,
      compared: (log, node) => this.#noteFormer(log, node),
    });
    files.watch(() => {
      this.#whole = new Set();
      this.#wake();
    });
    setting.topologyLog.watch(() => this.#wake());
    this.#wake();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  #wake(): void {
    if (this.#isWoken) return;
    [this.#isWoken, this.#pauseMs] = [true, PAUSE_MS_MIN];
    if (!this.#isWorking) this.#workLater();
  }

  #workLater(): void {
    const { ports, topology } = this.#setting;
    this.#cancel();
    if (this.#isStopped) return;
    this.#cancel = ports.clock.wakeAt(ports.clock.monotonicMs() + this.#pauseMs, () => void this.#work());
    const isAwaited = topology.nodes.some(({ handsOver }) => handsOver !== undefined);
    this.#pauseMs = Math.min(2 * this.#pauseMs, isAwaited ? AWAITED_MS_MAX : PAUSE_MS_MAX);
  }

  async #work(): Promise<void> {
    [this.#isWorking, this.#isWoken] = [true, false];
    const problems: string[] = [];
    let isDone = true;
    const steps = [
      () => this.#recordLosses(),
      () => this.#fillGaps(problems),
      () => this.#handOver(),
      () => this.#releaseSilent(problems),
    ];
    for (const step of steps) {
      const failed = (cause: unknown): void =>
        void problems.push(`can't copy the audit history, and tries again: ${String(cause)}`);
      if ((await step().catch(failed)) !== true) isDone = false;
    }
    if (problems.length === 0) this.#setting.troubles.end(TROUBLE);
    else this.#setting.troubles.report(TROUBLE, problems.join('; '));
    this.#isWorking = false;
    if (!isDone || this.#isWoken) this.#workLater();
  }

  /** Like the other steps, it returns whether nothing is left to do. */
  async #recordLosses(): Promise<boolean> {
    const { topology, topologyLog } = this.#setting;
    if (lostIn(topology).every(({ isGivenUp }) => isGivenUp === true)) return true;
    const role = this.#roleInWorldGroup();
    if (role !== 'leader') return role === undefined;
    return (await topologyLog.change(withLossesMarked, { by: 'operator', change: 'accept-loss' })).kind === 'done';
  }

  async #fillGaps(problems: string[]): Promise<boolean> {
    const [held, whole] = [this.#logsAt(this.#setting.node), this.#whole];
    for (const plan of held.filter(({ name }) => !whole.has(name))) {
      const { name } = plan;
      if (isWhole(await this.#files.extent(name))) {
        whole.add(name);
        continue;
      }
      const others = new Set([...holdersOf(plan), ...(this.#formers.get(name) ?? [])]);
      if (others.size === 1) problems.push(lostLinesIn(name));
      const reports = await this.#reports(
        name,
        [...others].filter((node) => node !== this.#setting.node),
      );
      while (!this.#isStopped && (await this.#exchange.copySome(name, reports))) this.#wake();
    }
    return held.every(({ name }) => whole.has(name));
  }

  async #handOver(): Promise<boolean> {
    const { node, topology } = this.#setting;
    const own = findNode(topology, node);
    const [stored, held] = [this.#files.logs(), this.#logsAt(node)];
    let isDone = true;
    for (const plan of logsOf(topology).filter((each) => stored.includes(each.name) && !held.includes(each))) {
      const [mine, holders] = [await this.#files.extent(plan.name), confirmedOf(plan)];
      const reports = await this.#reports(plan.name, holders);
      const needed = own?.isDraining === true ? majority(holders.length) : holders.length;
      // The node may still run the log, or have got it back meanwhile.
      const hasLeft =
        this.#appliedIn(plan.name) === undefined && this.#logsAt(node).every(({ name }) => name !== plan.name);
      if (!hasLeft || reports.length < needed || !reports.every((report) => hasAllOf(mine, report))) isDone = false;
      else if (own?.isDraining !== true && !this.#isStopped) this.#files.remove(plan.name);
    }
    if (own?.handsOver === undefined || held.length > 0) return isDone;
    return isDone && this.#release(own);
  }

  /** The leader of the topology's group acts for draining nodes that don't answer. */
  async #releaseSilent(problems: string[]): Promise<boolean> {
    const { topology } = this.#setting;
    const role = this.#roleInWorldGroup();
    const leaving = topology.nodes.filter(
      ({ id, handsOver }) => handsOver !== undefined && this.#logsAt(id).length === 0,
    );
    if (role !== 'leader') return role === undefined || leaving.length === 0;
    const answering = await this.#reports(
      NO_LOG,
      leaving.map(({ id }) => id),
    );
    for (const node of leaving.filter(({ id }) => answering.every((report) => report.node !== id))) {
      const lacking: string[] = [];
      for (const plan of logsOf(topology).filter(({ number }) => node.handsOver?.includes(number))) {
        const reports = await this.#reports(plan.name, confirmedOf(plan));
        if (!reports.some(({ applied, extent }) => applied > 0 && isWhole(extent))) lacking.push(plan.name);
      }
      if (lacking.length === 0) await this.#release(node);
      else
        problems.push(
          `the drain waits for ${node.name}, which may have the only audit history of ${lacking.join(', ')}. Start it. If its disk is lost, run \`bluemarble node replace ${node.name}\``,
        );
    }
    return leaving.length === 0;
  }

  async #release({ id }: NodePlan): Promise<boolean> {
    const released = ({ handsOver: _, ...plan }: NodePlan): NodePlan => plan;
    const result = await this.#setting.topologyLog.change((now) => {
      if (logsOf(now).some((plan) => holdersOf(plan).includes(id))) return now;
      return { ...now, nodes: now.nodes.map((plan) => (plan.id === id ? released(plan) : plan)) };
    });
    return result.kind === 'done';
  }

  #reports(log: string, nodes: readonly NodeId[]): Promise<readonly HistoryReport[]> {
    const { topology, ports, node: self } = this.#setting;
    const isThere = (node: NodeId): boolean =>
      node === self || (findNode(topology, node) !== undefined && ports.peers.connected(node));
    return this.#exchange.reports(log, this.#isStopped ? [] : nodes.filter(isThere));
  }

  #noteFormer(log: string, node: NodeId): void {
    const plan = this.#logsAt(this.#setting.node).find(({ name }) => name === log);
    if (plan === undefined || this.#whole.has(log) || holdersOf(plan).includes(node)) return;
    this.#formers.set(log, (this.#formers.get(log) ?? new Set<NodeId>()).add(node));
    this.#wake();
  }

  #roleInWorldGroup(): string | undefined {
    return this.#role.groupStatuses().find(({ group }) => group === worldGroupOf(this.#setting.topology)?.name)?.role;
  }

  #logsAt(node: NodeId): readonly LogPlan[] {
    return logsOf(this.#setting.topology).filter((plan) => holdersOf(plan).includes(node));
  }

  /** Returns `undefined` if the log isn't open here. */
  #appliedIn(log: string): number | undefined {
    const copy = this.#role.copyStatuses().find(({ region }) => region === log);
    if (copy === undefined) return this.#role.groupStatuses().find(({ group }) => group === log)?.applied;
    return auditedUpTo(copy);
  }
}

/** Returns how far a region's copy has passed its lines to the audit log. It passes only committed lines. */
export function auditedUpTo({ role, applied, committed, checkpoint }: CopyStatus): number {
  const isWriting = (role === 'primary' || role === 'replica') && committed >= checkpoint;
  return isWriting ? Math.min(applied, committed) : 0;
}

function lostLinesIn(log: string): string {
  return (
    `its disk has lost a part of the audit log of ${log}, and no other node has a copy. Players lose nothing, but ` +
    'staff can\'t trace or undo that part. See "The only audit log is damaged" in docs/operate/runbook.md'
  );
}

function withLossesMarked(now: Topology): Topology {
  const lost = lostIn(now);
  return { ...now, nodes: now.nodes.map((node) => (lost.includes(node) ? { ...node, isGivenUp: true } : node)) };
}

function isWhole({ gaps }: AuditExtent): boolean {
  return gaps.every(({ isTrimmed }) => isTrimmed);
}

function hasAllOf(mine: AuditExtent, { applied, extent }: HistoryReport): boolean {
  return applied >= mine.end && extent.gaps.every((gap) => offeredFor(gap, mine).length === 0);
}
