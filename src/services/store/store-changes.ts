// Brings the CRDT store to the nodes that the topology wants, one node at a time.
//
// The reconciler runs it. The store has no leader, so each copy takes its own steps and records them in the topology.
// 1. A new copy is a learner until it has exchanged its state with all copies. Then it adds itself to `store`.
// 2. A leaving copy takes no more calls, exchanges its state with all copies, and then removes itself.
// 3. After either step, every copy exchanges its state with all again, and confirms that. Only then comes the next step.
// Invariant: two copies never count by lists that differ in more than one node, so their majorities overlap.
import type { NodeId } from '../../base/id.ts';
import { copiesTask } from '../changes/awaited-copies.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Topology } from '../topology/topology.ts';
import { leavingCopy, STORE_NAME } from '../topology/store-plan.ts';

/** `undo` takes back a new copy that isn't wanted any more. It has taken no call yet, so it may be dead. */
type StoreStep = 'join' | 'leave' | 'confirm' | 'undo' | 'finish';

export interface StoreChangesOptions {
  /** Exchanges the state of this node's copy with all copies. */
  exchange(done: (isExchanged: boolean) => void): void;
}

export class StoreChanges implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #o: StoreChangesOptions;
  /** Describes the step that is due. An exchange counts only while this object is the same. */
  #due = { text: '' };

  constructor(setting: NodeSetting, options: StoreChangesOptions) {
    this.#setting = setting;
    this.#o = options;
  }

  /** Call this with each later topology, because it may end the step that is under way. */
  adopt(): void {
    const { topology, node: self } = this.#setting;
    const text = `${stepOf(topology, self)} ${topology.store?.join()}`;
    if (text !== this.#due.text) this.#due = { text };
  }

  tasks(): readonly Task[] {
    const { topology, node: self } = this.#setting;
    const { store = [], storeWanted, storeChange } = topology;
    if ((storeWanted ?? storeChange) === undefined) return [];
    const awaited = store.includes(self) ? this.#awaited() : [];
    const task = copiesTask(topology, STORE_NAME, awaited, (node) => `node replace ${node}`);
    const step = stepOf(topology, self);
    return [{ ...task, progress: store.join(), step: step && (() => this.#take(step)) }];
  }

  async #take(step: StoreStep): Promise<void> {
    const { topologyLog, node: self } = this.#setting;
    const due = this.#due;
    const needsExchange = step !== 'undo' && step !== 'finish';
    if (needsExchange && !(await new Promise<boolean>((resolve) => this.#o.exchange(resolve)))) return;
    await topologyLog.change((now) => (this.#due === due ? after(step, now, self) : now));
  }

  /** Every step needs all copies, so one that is unreachable comes first. */
  #awaited(): readonly NodeId[] {
    const { ports, node: self, topology } = this.#setting;
    const { store = [], storeWanted = store, storeChange } = topology;
    const away = store.filter((node) => node !== self && !ports.peers.connected(node));
    if (away.length > 0) return away;
    const leaving = leavingCopy(topology);
    return (
      storeChange?.awaited ?? (leaving === undefined ? storeWanted.filter((node) => !store.includes(node)) : [leaving])
    );
  }
}

function stepOf(topology: Topology, self: NodeId): StoreStep | undefined {
  const { store = [], storeWanted, storeChange } = topology;
  const goal = storeWanted ?? store;
  if (!store.includes(self)) return goal.includes(self) && storeChange === undefined ? 'join' : undefined;
  if (storeChange !== undefined) {
    if (store.includes(storeChange.node) && !goal.includes(storeChange.node)) return 'undo';
    return storeChange.awaited.includes(self) ? 'confirm' : undefined;
  }
  if (leavingCopy(topology) === self) return 'leave';
  const hasArrived = storeWanted?.length === store.length && store.every((node) => goal.includes(node));
  return hasArrived ? 'finish' : undefined;
}

/** Returns the topology with the step recorded. */
function after(step: StoreStep, now: Topology, self: NodeId): Topology {
  const { storeChange, ...settled } = now;
  const { storeWanted: _, ...arrived } = settled;
  const { store = [] } = now;
  if (step === 'finish') return arrived;
  const node = step === 'undo' ? (storeChange?.node ?? self) : self;
  if (step !== 'confirm') {
    const next = step === 'join' ? [...store, node] : store.filter((other) => other !== node);
    return { ...now, store: next, storeChange: { node, awaited: next } };
  }
  const awaited = storeChange?.awaited.filter((other) => other !== self) ?? [];
  return storeChange === undefined || awaited.length === 0
    ? settled
    : { ...now, storeChange: { ...storeChange, awaited } };
}
