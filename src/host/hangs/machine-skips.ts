// Performs the steps of a skip on one machine: it checks the copies, stops their nodes, stores the skip and starts them.
//
// `skipping.ts` sends each step to all machines. A machine that missed a skip takes it once most copies have it.
// Invariant: a node that was stopped for a skip stays down until the skip is stored or given up.
import { isAcrossRestore } from '../../services/topology/lineage.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { type Skip, skipSchema } from '../../wire/status/hangs.ts';
import { list, object, oneOf, type Schema } from '../../wire/schema.ts';
import type { NodeFacts } from '../../wire/status/world-view.ts';
import { retryIfFileVanishes } from '../checkpoints/restoring.ts';
import { codeFolder } from '../core/kept-code.ts';
import { keepSkips, keptSkips, missingSkips, SKIPS_MAX } from '../core/kept-skips.ts';
import { trustedReports } from '../machines/certificate-rights.ts';
import type { MachineReport } from '../machines/machine-questions.ts';
import type { NodeProcess } from '../supervisor/node-process.ts';
import { hasFinished, holderNames } from './finished-entries.ts';
import { acceptAhead } from './node-skips.ts';
import { storedSkips } from './stored-skips.ts';

const STEPS = ['check', 'stop', 'store', 'give-up'] as const;

export interface SkipStep {
  readonly kind: 'skip-step';
  readonly step: (typeof STEPS)[number];
  readonly skips: readonly Skip[];
}

export const skipStep: Schema<SkipStep> = object({
  kind: oneOf(['skip-step']),
  step: oneOf(STEPS),
  skips: list(skipSchema, SKIPS_MAX),
});

export interface SkipStepAnswer {
  readonly kind: 'skip-step';
  /** All nodes of the machine. */
  readonly nodes: readonly string[];
  /** For each skip, the nodes that have finished its entry. It's empty in the last step. */
  readonly finished: readonly (readonly string[])[];
}

export interface MachineSkipsOptions {
  readonly folder: string;
  topology(): Topology;
  readonly hangs: { readonly facts: readonly Pick<NodeFacts, 'name' | 'hang'>[]; forget(name: string): void };
  /** Returns `undefined` in a world that doesn't run. */
  nodeControl(name: string): Pick<NodeProcess, 'facts' | 'kill' | 'stop' | 'start' | 'notify'> | undefined;
  isEnding?(): boolean;
}

export class MachineSkips {
  readonly #o: MachineSkipsOptions;
  /** The rule for which each node was stopped. */
  readonly #stopped = new Map<string, string>();
  #unfinished: readonly Skip[] = [];
  #all: readonly Skip[];
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: MachineSkipsOptions) {
    this.#o = options;
    this.#all = keptSkips(codeFolder(options.folder));
  }

  /** The skips that this machine has stored. */
  get all(): readonly Skip[] {
    return this.#all;
  }

  /** Steps run one after the other, and each is safe to repeat. Rejects with `StartError` if the disk refuses. */
  perform(step: SkipStep): Promise<SkipStepAnswer> {
    const performed = this.#last.then(() => this.#perform(step));
    this.#last = performed.catch(() => undefined);
    return performed;
  }

  /** The skips that too few copies had at the latest `catchUp`, and that a reachable copy lacked. */
  get unfinished(): readonly Skip[] {
    return this.#unfinished;
  }

  /** Adds to each node's facts the skip that it waits for. */
  withUnfinished<Facts extends Pick<NodeFacts, 'name' | 'unfinishedSkip'>>(nodes: readonly Facts[]): readonly Facts[] {
    return nodes.map((facts) => {
      const isHeld = (skip: Skip): boolean => holderNames(this.#o.topology(), skip).includes(facts.name);
      const unfinishedSkip = this.#stopped.get(facts.name) ?? this.#unfinished.find(isHeld)?.rule;
      return unfinishedSkip === undefined ? facts : { ...facts, unfinishedSkip };
    });
  }

  /** Takes the skips that most copies have. If fewer have one, the others may have finished its entry since. */
  async catchUp(reports: ReadonlyMap<string, MachineReport> | undefined): Promise<void> {
    const mine = this.#o.topology();
    const ours = [...trustedReports(mine, reports).values()].filter(({ topology }) => !isAcrossRestore(mine, topology));
    const { decided, unfinished } = storedSkips(mine, [{ nodes: this.#o.hangs.facts, skips: this.#all }, ...ours]);
    this.#unfinished = unfinished;
    const skips = missingSkips(this.#all, decided);
    if (skips.length > 0) await this.perform({ kind: 'skip-step', step: 'store', skips });
  }

  async #perform({ step, skips }: SkipStep): Promise<SkipStepAnswer> {
    const nodes = this.#o.hangs.facts.map(({ name }) => name);
    const added = missingSkips(this.#all, skips);
    if (step === 'stop' || step === 'store') await this.#stop(added);
    if (step === 'check' || step === 'stop') {
      // A copy that has the skip already has passed the entry without running the rule.
      const finished = skips.map((skip) => (added.includes(skip) ? this.#finishedAt(nodes, skip) : []));
      return { kind: 'skip-step', nodes, finished };
    }
    if (step === 'store') this.#store(nodes, added);
    for (const [name, rule] of this.#stopped) {
      // The node may wait for the skip of another rule.
      if (step === 'store' && !skips.some((skip) => skip.rule === rule)) continue;
      if (this.#o.isEnding?.() !== true) this.#o.nodeControl(name)?.start();
      this.#stopped.delete(name);
    }
    return { kind: 'skip-step', nodes, finished: [] };
  }

  async #stop(skips: readonly Skip[]): Promise<void> {
    const holders = skips.flatMap((skip) => holderNames(this.#o.topology(), skip));
    const stopping = this.#o.hangs.facts.map(async ({ name, hang }) => {
      const control = this.#o.nodeControl(name);
      const isHanging = skips.some(({ rule }) => rule === hang?.rule);
      if (control === undefined || (!isHanging && !holders.includes(name))) return;
      // An operator may have stopped the node for another reason.
      if (isHanging || control.facts.condition !== 'down') this.#stopped.set(name, skips[0]?.rule ?? '');
      await (hang === undefined ? control.stop() : control.kill());
    });
    await Promise.all(stopping);
  }

  #finishedAt(nodes: readonly string[], skip: Skip): readonly string[] {
    const topology = this.#o.topology();
    return holderNames(topology, skip)
      .filter((name) => nodes.includes(name))
      .filter((name) => retryIfFileVanishes(() => hasFinished(`${this.#o.folder}/${name}`, topology, skip)));
  }

  #store(nodes: readonly string[], skips: readonly Skip[]): void {
    const { folder, hangs } = this.#o;
    keepSkips(codeFolder(folder), skips);
    for (const skip of skips) {
      const finished = this.#finishedAt(nodes, skip);
      for (const name of holderNames(this.#o.topology(), skip))
        if (nodes.includes(name) && !finished.includes(name)) acceptAhead(`${folder}/${name}`, skip);
    }
    this.#all = keptSkips(codeFolder(folder));
    this.#unfinished = missingSkips(skips, this.#unfinished);
    for (const { name, hang } of hangs.facts) {
      if (this.#stopped.has(name) || skips.some(({ rule }) => rule === hang?.rule)) hangs.forget(name);
      this.#o.nodeControl(name)?.notify({ kind: 'skips' });
    }
  }
}
