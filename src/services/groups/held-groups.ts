// Opens the groups that the topology gives to this node, and closes those that it takes away.
//
// `global-node.ts` has one.
// 1. A node opens a group of which it has no entry only after enough other nodes have written its folder down.
// 2. A node deletes a group's data only after the latest topology has confirmed that the node has left.
// 3. It keeps its term, its vote and the length that its log had. If it returns, it doesn't vote before it has as much again.
import type { Recovered } from '../../protocols/raft/messages.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import type { GroupLoop } from '../../runtime/group-loop.ts';
import type { Auditor } from '../counts/auditor.ts';
import type { ExternalLogGroups } from './external-log-groups.ts';
import { MovingLogs } from './moving-logs.ts';
import type { GlobalProbe } from './global-probe.ts';
import type { NodeSetting, Storage } from '../core/node-role.ts';
import { Timers } from '../core/timers.ts';
import { groupsInEtcd } from '../topology/etcd-logs.ts';
import { holdersOf } from '../topology/growth.ts';
import { isNewGroup } from '../topology/sites.ts';
import type { GroupPlan } from '../topology/topology.ts';
import { GroupOpener } from './group-opener.ts';

const AGAIN_MS = 1_000;
const POLL_MS = 10;

export interface HeldGroupsOptions {
  readonly storage: Storage;
  readonly groupLoop: GroupLoop;
  readonly logged: ExternalLogGroups;
  readonly auditor: Auditor;
  readonly probe: GlobalProbe;
  /** A group was opened or closed after the start. */
  changed(): void;
}

export class HeldGroups {
  readonly moving: MovingLogs;
  readonly #setting: NodeSetting;
  readonly #o: HeldGroupsOptions;
  readonly #opener: GroupOpener;
  readonly partsOf: GroupOpener['partsOf'] = (number) => this.#opener.partsOf(number);
  readonly #timers: Timers;
  /** What the journal had of each group at the start, or when the node left it. */
  readonly #stored: Map<number, Recovered>;
  /** Ends the counting of each open group. */
  readonly #uncount = new Map<number, () => void>();
  /** Groups whose data is being deleted. They can't open meanwhile. */
  #leaving: readonly number[] = [];
  #isSweeping = false;
  /** A process may have ended between deleting a group's entries and deleting its checkpoints. */
  #mayHaveLeftovers: boolean;

  constructor(setting: NodeSetting, options: HeldGroupsOptions) {
    const { clock, openLog } = setting.ports;
    this.#setting = setting;
    this.#o = options;
    this.#timers = new Timers(clock);
    this.#stored = new Map(options.storage.recovered);
    this.#opener = new GroupOpener(setting, options);
    this.moving = new MovingLogs({
      ...options,
      clock,
      openLog,
      membersOf: (plan) => (setting.topology.groups.find(({ number }) => number === plan.number) ?? plan).members,
      backedMoment: () => setting.topology.backup && setting.moment,
      open: (plan, home, recovered = this.#stored) => this.#opener.open(plan, home, recovered),
    });
    const isSaved = ({ name }: GroupPlan): boolean => options.storage.checkpoints.oldestMs(name) !== undefined;
    const saved = groupsInEtcd(setting.topology).filter(isSaved);
    const found = [...this.#stored.keys(), ...saved.map(({ number }) => number)];
    this.#mayHaveLeftovers = found.some((number) => !this.#holds(number));
    this.#openNew();
  }

  get groups(): ReadonlyMap<number, OperatedGroup> {
    return this.moving.groups;
  }

  /** The groups that this node is to hold, and hasn't opened yet. */
  get awaited(): readonly GroupPlan[] {
    return this.#setting.topology.groups.filter(({ number }) => !this.groups.has(number) && this.#holds(number));
  }

  /** The node has started, its topology has changed, or another node has confirmed its folder. */
  adopt(): void {
    if (this.#timers.isStopped) return;
    if (this.#openNew()) this.#o.changed();
    if (this.#isSweeping || !this.#hasLeftovers) return;
    this.#isSweeping = true;
    this.#sweep().catch((cause: unknown) => this.#setting.ports.fail(cause));
  }

  stop(): void {
    this.#timers.stop();
  }

  #holds(number: number): boolean {
    const { topology, node } = this.#setting;
    return topology.groups.some((plan) => plan.number === number && holdersOf(plan).includes(node));
  }

  /** Returns whether it opened any. */
  #openNew(): boolean {
    const due = this.awaited.filter((plan) => !this.#leaving.includes(plan.number) && this.#mayOpen(plan));
    for (const plan of due) {
      this.moving.add(plan);
      const first = this.moving.groupOf(plan);
      const group = (): OperatedGroup => this.groups.get(plan.number) ?? first;
      this.#uncount.set(
        plan.number,
        this.#o.auditor.add(group, () => this.#opener.partsOf(plan.number)),
      );
    }
    return due.length > 0;
  }

  #mayOpen(plan: GroupPlan): boolean {
    const { topology, ports, node } = this.#setting;
    if (plan.log === 'etcd') return true;
    // A new node says nothing in any group until all of them have confirmed it (`cluster-join.ts`).
    if (!ports.incarnations.own.isSettled && plan.founders?.includes(node) !== false && !isNewGroup(topology, plan))
      return true;
    // Nobody is left to confirm the last member of a new group, and nobody else can lead it.
    const isLast = plan.members.every((member) => member === node || topology.lost?.includes(member) === true);
    if (isLast && isNewGroup(topology, plan)) return true;
    return this.#isStored(plan.number) || ports.incarnations.isConfirmedIn(plan);
  }

  #isStored(number: number): boolean {
    const recovered = this.#stored.get(number);
    return recovered !== undefined && (recovered.entries.length > 0 || recovered.snapshot.index > 0);
  }

  /** The groups that this node has left, and still has open or on its disk. */
  get #left(): readonly number[] {
    const stored = [...this.#stored.keys()].filter((number) => !this.groups.has(number) && this.#isStored(number));
    const { groupLoop, logged } = this.#o;
    const open = [...this.groups.keys()].filter(
      (number) => (groupLoop.get(number) ?? logged.get(number)) !== undefined,
    );
    return [...open, ...stored].filter((number) => !this.#holds(number));
  }

  get #hasLeftovers(): boolean {
    return this.#mayHaveLeftovers || this.#left.length > 0;
  }

  async #sweep(): Promise<void> {
    await this.#pause(POLL_MS);
    while (this.#hasLeftovers) {
      const latest = await this.#setting.topologyLog.change((now) => now);
      if (latest.kind === 'done' && !this.#timers.isStopped) await this.#deleteLeft();
      else await this.#pause(AGAIN_MS);
    }
    this.#isSweeping = false;
  }

  /** The journal goes first, because it can't be read without the checkpoint at which it begins. */
  async #deleteLeft(): Promise<void> {
    const { journal, checkpoints } = this.#o.storage;
    this.#leaving = this.#left;
    await Promise.all(this.#leaving.map((number) => this.#close(number)));
    // A stopped node's pause never ends, so nothing is written to a journal that is closed.
    await this.#pause(POLL_MS);
    for (const number of this.#leaving) this.#stored.set(number, journal.forget(number));
    await new Promise<void>((resolve) => journal.flush(resolve));
    await this.#pause(POLL_MS);
    const isKept = ({ number, log }: GroupPlan): boolean =>
      (log === 'etcd' && this.#holds(number)) || this.groups.has(number) || this.#isStored(number);
    checkpoints.removeExcept(this.#setting.topology.groups.filter(isKept).map(({ name }) => name));
    [this.#leaving, this.#mayHaveLeftovers] = [[], false];
    if (this.#openNew()) this.#o.changed();
  }

  async #close(number: number): Promise<void> {
    const { groupLoop, logged } = this.#o;
    const [embedded, external] = [groupLoop.get(number), logged.get(number)];
    const group = embedded ?? external;
    if (group === undefined) return;
    if (external !== undefined) await external.leave();
    this.#uncount.get(number)?.();
    this.#uncount.delete(number);
    this.moving.remove(group);
    this.#o.changed();
    if (embedded === undefined) logged.remove(number);
    else await groupLoop.remove(embedded);
    while (group.isSaving) await this.#pause(POLL_MS);
    this.#opener.close(number);
    this.#setting.ports.logger.log('info', 'group-closed', { group: group.name });
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#timers.after(ms, resolve));
  }
}
