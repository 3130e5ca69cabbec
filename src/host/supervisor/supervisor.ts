// The processes of a world on this machine: started together, ended in order.
//
// `up.ts` owns it. Region nodes end before global ones, so that no player's call finds its group gone;
// leadership is handed over by the nodes themselves. Before the first one ends all know that the world
// does: the witnesses call nobody failed then, and each region has its primary again at the next start.
import type { Child, ChildListener } from '../../adapters/node/processes/children.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { REPLAY_ADVICE } from '../../runtime/outcomes/checked-log.ts';
import type { Clock } from '../../runtime/ports.ts';
import { isDrained, isSpare } from '../../services/changes/unfinished-changes.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { FOREIGN_DATA_ADVICE, NodeProcess, type ProcessEvent } from './node-process.ts';
import type { NodeFacts } from '../status/view.ts';
import { canHoldGroups } from '../../wire/topology/node-kinds.ts';

/** By default, a start fails if its nodes aren't ready by then. */
const START_MS_MAX = 60_000;
/** A node that ends by itself so often before it was ever ready will not get ready. */
const START_EXITS_MAX = 3;

export interface SupervisorOptions {
  /** As it is now: members that are given up are in no group any more. */
  readonly topology: Topology;
  /** The nodes that run on this machine, where the world has others; else all. */
  readonly here?: readonly string[] | undefined;
  readonly clock: Clock;
  /** A long replay may need more time than the default. */
  readonly startMs?: number | undefined;
  start(node: NodePlan, listener: ChildListener): Child;
  notify(event: ProcessEvent): void;
  /** Whether nodes have hung in a rule. The start doesn't give up on them then, so that an operator can skip it. */
  awaitsOperator?(): boolean;
  /** Too few members of a group can run without these: gives them up where that is accepted, and returns whether it did. */
  giveUp?(names: readonly string[]): boolean;
}

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #nodeControls = new Map<string, NodeProcess>();
  /** The node that each process runs. A successor has the same name and another ID. */
  readonly #plans = new Map<string, NodePlan>();
  #isStopped = false;
  #whyWaiting: string | undefined;
  #checkStart: (fault?: string) => void = () => {};
  #cancelStart: () => void = () => {};

  constructor(options: SupervisorOptions) {
    this.#options = options;
    const { topology, here } = options;
    const plans = topology.nodes.filter((node) => (here?.includes(node.name) ?? true) && !isDrained(topology, node));
    for (const plan of plans) this.#keep(plan);
  }

  get facts(): readonly NodeFacts[] {
    return [...this.#nodeControls.values()].map((nodeControl) => nodeControl.facts);
  }

  /** Says why no node gets ready, if the nodes have reported that. */
  get whyWaiting(): string | undefined {
    return this.#whyWaiting;
  }

  nodeControl(name: string): NodeProcess | undefined {
    return this.#nodeControls.get(name);
  }

  /**
   * Starts every node and resolves when all are ready. Rejects with `StartError` as soon as one can
   * not get ready; the others go on until `stop` or `abort`. A member that said why it can't run is
   * done without where each of its groups has a majority of others: only in a world that runs can an
   * operator replace it.
   */
  start(): Promise<void> {
    const { clock, startMs = START_MS_MAX } = this.#options;
    return new Promise((resolve, reject) => {
      const settle = (fault: string | undefined): void => {
        this.#endStart();
        if (fault === undefined) resolve();
        else reject(new StartError(fault));
      };
      // Nodes of one machine wait for those of the others, for as long as their operator needs.
      if (this.#options.here === undefined) {
        this.#cancelStart = clock.wakeAt(clock.monotonicMs() + startMs, () => {
          if (this.#options.awaitsOperator?.() !== true) settle(this.#lateness(startMs));
        });
      }
      this.#checkStart = (fault = this.#startFault()) => {
        if (fault !== undefined) settle(fault);
        else if (this.#areOthersUp()) settle(undefined);
      };
      for (const nodeControl of this.#nodeControls.values()) nodeControl.start();
    });
  }

  /** Makes `start` reject with this sentence, unless it has ended. */
  failStart(sentence: string): void {
    this.#checkStart(sentence);
  }

  /** Stops and forgets every node that isn't among these. Resolves when they are gone. */
  async keepOnly(plans: readonly NodePlan[]): Promise<void> {
    const ids = new Set(plans.map(({ id }) => id));
    const leaving = [...this.#plans.values()].filter(({ id }) => !ids.has(id));
    await Promise.all(leaving.map(({ name }) => this.#nodeControls.get(name)?.stop()));
    for (const { name } of leaving) {
      // An operator may have restarted it meanwhile.
      this.#nodeControls.get(name)?.abort();
      this.#nodeControls.delete(name);
      this.#plans.delete(name);
    }
    this.#checkStart();
  }

  /** Starts those of these nodes that it doesn't have yet. */
  add(plans: readonly NodePlan[]): void {
    if (this.#isStopped) return;
    for (const plan of plans) if (!this.#plans.has(plan.name)) this.#keep(plan).start();
  }

  /** Lets all nodes know that the whole world ends. */
  async forewarn(): Promise<void> {
    await Promise.all([...this.#nodeControls.values()].map((nodeControl) => nodeControl.forewarn()));
  }

  /**
   * Ends all nodes in order. Resolves when all are gone; a start that goes on is never settled. Where the world has
   * other machines it goes on there, and is left in their hands.
   */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#endStart();
    if (this.#options.here === undefined) await this.forewarn();
    for (const kind of ['region', 'global'] as const) {
      const plans = [...this.#plans.values()].filter((plan) => plan.kind === kind);
      await Promise.all(plans.map(({ name }) => this.#nodeControls.get(name)?.stop()));
    }
  }

  /** Ends all nodes at once. */
  abort(): void {
    this.#isStopped = true;
    for (const nodeControl of this.#nodeControls.values()) nodeControl.abort();
  }

  #keep(plan: NodePlan): NodeProcess {
    const options = this.#options;
    const nodeControl = new NodeProcess({
      name: plan.name,
      clock: options.clock,
      start: (listener) => options.start(plan, listener),
      notify: (event) => {
        // All nodes report the same wait, again and again.
        if (event.kind === 'waiting' && event.words === this.#whyWaiting) return;
        if (event.kind === 'waiting') this.#whyWaiting = event.words;
        if (event.kind === 'ready') this.#whyWaiting = undefined;
        options.notify(event);
        this.#checkStart();
      },
    });
    this.#nodeControls.set(plan.name, nodeControl);
    this.#plans.set(plan.name, plan);
    return nodeControl;
  }

  /** A start doesn't fail for a spare node, because only a running world can drain it. */
  #isSpare(name: string): boolean {
    const plan = this.#plans.get(name);
    return plan !== undefined && isSpare(this.#options.topology, plan);
  }

  #endStart(): void {
    this.#checkStart = () => {};
    this.#cancelStart();
  }

  #startFault(): string | undefined {
    for (const nodeControl of this.#nodeControls.values()) {
      const { name, condition, cause } = nodeControl.facts;
      if (this.#isSpare(name)) continue;
      if (condition === 'failed' && !this.#canDoWithout(name) && !this.#isGivenUp(name)) {
        const isDataWhole = [REPLAY_ADVICE, FOREIGN_DATA_ADVICE].some((advice) => cause?.endsWith(advice));
        return `${name} can't run: ${cause}${isDataWhole ? '' : this.#wayOn()}`;
      }
      const { failuresInRow: failures } = nodeControl;
      if (condition === 'restarting' && failures >= START_EXITS_MAX && this.#options.awaitsOperator?.() !== true) {
        return `${name} failed at ${failures} starts: ${cause}`;
      }
    }
    return undefined;
  }

  #areOthersUp(): boolean {
    return this.facts.every(({ name, condition }) => {
      return condition === 'up' || condition === 'failed' || (condition === 'restarting' && this.#isSpare(name));
    });
  }

  #canDoWithout(name: string): boolean {
    const failed = this.#failedMembers();
    return failed.includes(name) && this.#leftWithout(failed).every(({ left, size }) => 2 * left > size);
  }

  #isGivenUp(name: string): boolean {
    const failed = this.#failedMembers();
    return failed.includes(name) && this.#hasSurvivors(failed) && this.#options.giveUp?.(failed) === true;
  }

  #wayOn(): string {
    const failed = this.#failedMembers();
    if (this.#options.giveUp === undefined || failed.length < 2 || !this.#hasSurvivors(failed)) return '';
    return (
      `\nToo few members are left without ${failed.join(' and ')}. Put their data back, and nothing is lost. If it is gone for ` +
      `good, \`bluemarble up --accept-loss ${failed.join(',')}\` continues with the others. Data that only those had is lost.`
    );
  }

  #failedMembers(): readonly string[] {
    const { nodes } = this.#options.topology;
    const members = nodes.filter(canHoldGroups).map(({ name }) => name);
    return this.facts.flatMap(({ condition, name }) =>
      condition === 'failed' && members.includes(name) ? [name] : [],
    );
  }

  #hasSurvivors(failed: readonly string[]): boolean {
    return this.#leftWithout(failed).every(({ left }) => left > 0);
  }

  /** Of each group. */
  #leftWithout(failed: readonly string[]): readonly { readonly left: number; readonly size: number }[] {
    const { groups, nodes } = this.#options.topology;
    const ids = nodes.filter(({ name }) => !failed.includes(name)).map(({ id }) => id);
    return groups.map(({ members }) => ({
      left: members.filter((node) => ids.includes(node)).length,
      size: members.length,
    }));
  }

  #lateness(startMs: number): string {
    const late = this.facts.filter(({ condition }) => condition !== 'up').map(({ name }) => name);
    return (
      `Not ready after ${startMs / 1_000} s: ${late.join(', ')}. See log.jsonl in the folder of each node. ` +
      (this.#whyWaiting ??
        'If they are still replaying their logs, give `bluemarble up` a longer --start-limit, such as 30m.')
    );
  }
}
