// Changes the topology of a simulated world as its plan says, while faults come. Then it says what isn't finished.
//
// `run.ts` has one. It acts like a person at the command line: it repeats a change that got no answer, and tries another
// one after a refusal. The steps of a plan don't wait for each other, so their changes overlap.
import { Random } from '../../base/random.ts';
import { awaitedBy, type TopologyChange } from '../../services/changes/changes.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { unsettledTopology } from '../checks/settled-topology.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { topologyOfNodes } from '../cluster/shipped-node.ts';
import type { GrowthStep } from '../plan/plan.ts';
import { type Draw, drawChange, drawPreparations, undoingOf } from './drawn-changes.ts';
import type { Operator } from './operator.ts';
import { MACHINES_MIN } from '../../services/topology/network.ts';
import { hasOnlyCopy } from '../../services/topology/one-copy.ts';

/** Counts finished changes by kind. */
export type ChangeCounts = Readonly<Partial<Record<TopologyChange['kind'] | 'publish', number>>>;

const AGAIN_MS = 250;
/** After faults have ended, a step is given up at this many refusals. A new node has started by then. */
const CALM_REFUSALS_MAX = 4;

export class Growth {
  readonly #cluster: Cluster;
  readonly #operator: Operator;
  readonly #finished: { -readonly [Kind in keyof ChangeCounts]: number } = {};
  /** The changes that the log has, until they are finished or undone. */
  readonly #accepted = new Set<TopologyChange>();
  readonly #steps = new Set<string>();
  readonly #lost = new Set<number>();

  constructor(cluster: Cluster, operator: Operator) {
    this.#cluster = cluster;
    this.#operator = operator;
    cluster.watch(() => this.#countFinished());
  }

  get finished(): ChangeCounts {
    return this.#finished;
  }

  /** The nodes that were replaced, and whose disks are gone. */
  get lost(): ReadonlySet<number> {
    return this.#lost;
  }

  schedule(): void {
    const { plan, queue } = this.#cluster.world;
    for (const [at, step] of (plan.growth ?? []).entries()) {
      const due = new Promise<void>((resolve) => void queue.at(step.atMs * 1_000, resolve));
      this.#track(
        `step ${at + 1} (${step.kind})`,
        due.then(() => this.#take(step, at + 1)),
      );
    }
  }

  /** Replaces each node that stays down because its disk is damaged. A change may wait for such a node. */
  replaceDamaged(): void {
    for (const [id, { isRefused }] of this.#cluster.globals) {
      if (!isRefused || this.#lost.has(id)) continue;
      const change = { kind: 'replace-node', id, host: null } as const;
      this.#track(`the replacement of node ${id}`, this.#request(change, new Random(`replacement ${id}`)));
    }
  }

  /** Returns a clause about something that isn't finished, or `undefined` if all is. */
  unfinished(): string | undefined {
    this.#countFinished();
    const [[step], [change]] = [this.#steps, this.#accepted];
    if (step !== undefined) return `${step} has no answer`;
    if (change !== undefined) return String(awaitedBy(this.#topology, change, this.#operator.facts));
    return unsettledTopology(this.#cluster);
  }

  get #topology(): Topology {
    return topologyOfNodes(this.#cluster.world);
  }

  #track(name: string, work: Promise<unknown>): void {
    this.#steps.add(name);
    work.then(
      () => this.#steps.delete(name),
      (cause: unknown) => this.#cluster.world.verdicts.broken('DIE', `${name}: ${String(cause)}`),
    );
  }

  async #take({ kind, atMs, undoAfterMs }: GrowthStep, number: number): Promise<void> {
    const { plan, features } = this.#cluster.world;
    const random = new Random(`${kind} at ${atMs} of ${plan.seed}`);
    const map = random.pick([...(atlasOf(features)?.blueprints.keys() ?? [])]);
    const draw = (): Draw => ({ topology: this.#topology, random, number, motion: plan.motion, map });
    for (const first of drawPreparations(kind, draw())) await this.#request(first, random);
    if (kind === 'grow-to-three') return this.#spread(() => drawChange(kind, draw()), random);
    const change = await this.#insist(() => drawChange(kind, draw()), random);
    if (change === undefined || undoAfterMs === undefined) return;
    await this.#pause(undoAfterMs);
    const undoing = undoingOf(change, this.#topology);
    if (undoing !== undefined) await this.#request(undoing, random);
  }

  /** Repeats the change until no log has one copy. It changes nothing while a new node is down. */
  async #spread(draw: () => TopologyChange, random: Random): Promise<void> {
    const hasNodes = (): boolean => new Set(this.#topology.nodes.map(({ host }) => host)).size >= MACHINES_MIN;
    while (hasOnlyCopy(this.#topology) && hasNodes()) {
      await this.#request(draw(), random);
      await this.#pause(AGAIN_MS);
    }
  }

  /** Returns the change that the log has accepted, or `undefined` if the operator has given up. */
  async #insist(draw: () => TopologyChange, random: Random): Promise<TopologyChange | undefined> {
    for (let refusals = 0; refusals < CALM_REFUSALS_MAX; refusals += Number(this.#cluster.world.network.isCalm)) {
      const change = draw();
      if (await this.#request(change, random)) return change;
      // Another try would destroy a second disk.
      if (change.kind === 'replace-node') break;
      await this.#pause(AGAIN_MS);
    }
    return undefined;
  }

  /** Repeats the change until a node answers. Returns whether it was accepted. */
  async #request(change: TopologyChange, random: Random): Promise<boolean> {
    const { note } = this.#cluster.world;
    if (change.kind === 'replace-node') {
      while (!this.#canSpare(change.id)) await this.#pause(AGAIN_MS);
      this.#loseMachine(change.id);
    }
    for (let tries = 0; ; tries++) {
      const result = await this.#operator.request(change, random.pick(this.#operator.askable));
      if (result.kind === 'unavailable') {
        await this.#pause(AGAIN_MS);
        continue;
      }
      note?.(0, `${describeChange(change)}: ${result.kind === 'done' ? 'accepted' : result.sentence}`);
      if (result.kind === 'done' && (result.isChanged || tries > 0)) this.#accepted.add(change);
      return result.kind === 'done';
    }
  }

  /**
   * A region whose copies are mostly blank waits for a forced promotion, which this operator never makes.
   * `test/services/placement/blank-copies.test.ts` has that case.
   */
  #canSpare(node: number): boolean {
    const { histories } = this.#cluster.world.regionInvariants;
    return this.#topology.regions.every(({ number }) => histories.get(number)?.canSpare(node) !== false);
  }

  #loseMachine(node: number): void {
    this.#lost.add(node);
    this.#cluster.remove(node, true);
    this.#cluster.world.storeInvariants?.loses(node, false);
  }

  #countFinished(): void {
    for (const change of this.#accepted) {
      const awaited = awaitedBy(this.#topology, change, this.#operator.facts);
      const isUndone = typeof awaited === 'string';
      if (!isUndone && awaited.length > 0) continue;
      this.#accepted.delete(change);
      if (!isUndone) this.#finished[change.kind] = (this.#finished[change.kind] ?? 0) + 1;
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#cluster.world.queue.after(ms * 1_000, resolve));
  }
}

function describeChange({ kind, ...options }: TopologyChange): string {
  const given = Object.entries(options).filter(([, value]) => value !== null);
  return `${kind} ${JSON.stringify(Object.fromEntries(given))}`;
}
