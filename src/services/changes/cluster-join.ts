// How a new node joins the cluster: the other nodes must know it before it takes part in their groups.
//
// `global-node.ts` owns one, and `region-node.ts` reads refusals with it. A new node sends the others the nodes that it
// knows, itself included, and repeats that until enough of them have answered. After that, and after every restart, it takes
// part at once. It asks again for each group that it gets later. A node answers only if `asks` says so, so two nodes never answer each other for ever.
import { CorruptionError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import type { NodePorts, NodeSetting } from '../core/node-role.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import { nodePlan } from '../topology/topology.ts';

const ASK_EVERY_MS = 250;

/** The groups that a node opens only after their members have confirmed it. */
export interface AwaitedGroups {
  readonly awaited: readonly unknown[];
  /** Opens those that are confirmed by now. */
  adopt(): void;
}

export class ClusterJoin {
  readonly #groups: AwaitedGroups;
  /** The nodes that this one has shared a group with, as of the last topology. */
  #others: readonly NodeId[];
  #isAsking = false;
  readonly #ports: NodePorts;
  readonly #sender: BatchedSender;
  /** For the operator who reads why this node must not go on. */
  readonly #name: string;
  #whenSettled: (() => void) | undefined;
  #isOver = false;

  constructor(setting: NodeSetting, sender: BatchedSender, groups: AwaitedGroups) {
    const { topology, node, ports } = setting;
    this.#groups = groups;
    this.#others = ports.incarnations.others;
    this.#ports = ports;
    this.#sender = sender;
    this.#name = nodePlan(topology, node).name;
  }

  /** Calls `speak` once, as soon as this node may take part: at once unless it is new. */
  start(speak: () => void): void {
    if (this.#ports.incarnations.own.isSettled) speak();
    else this.#whenSettled = speak;
    this.#ask();
  }

  /** The node has a later topology. It swaps what it knows with each new fellow member. */
  adopt(): void {
    const { others } = this.#ports.incarnations;
    for (const other of others) if (!this.#others.includes(other)) this.#notify(other, true);
    this.#others = others;
    if (!this.#isAsking) this.#ask();
  }

  get #isWaiting(): boolean {
    return this.#whenSettled !== undefined || this.#groups.awaited.length > 0;
  }

  stop(): void {
    this.#isOver = true;
    this.#whenSettled = undefined;
  }

  up(node: NodeId): void {
    if (this.#ports.incarnations.others.includes(node)) this.#notify(node, this.#isWaiting);
  }

  received(from: NodeId, { asks, known }: Extract<PeerMessage, { kind: 'incarnations' }>): void {
    const { incarnations } = this.#ports;
    const heard = incarnations.hear(from, known);
    if (heard === 'stranger') {
      this.stop();
      this.#ports.fail(new CorruptionError(strangerSentence(this.#name)));
      return;
    }
    if (asks) this.#notify(from, false);
    this.#groups.adopt();
    if (heard !== 'settled') return;
    this.#whenSettled?.();
    this.#whenSettled = undefined;
    for (const other of incarnations.others) this.#notify(other, false);
  }

  #ask(): void {
    this.#isAsking = !this.#isOver && this.#isWaiting;
    if (!this.#isAsking) return;
    const { clock, incarnations } = this.#ports;
    for (const other of new Set([...incarnations.others, ...incarnations.tieBreakers])) this.#notify(other, true);
    clock.wakeAt(clock.monotonicMs() + ASK_EVERY_MS, () => this.#ask());
  }

  #notify(to: NodeId, asks: boolean): void {
    const { incarnations } = this.#ports;
    if (this.#isOver) return;
    const known = incarnations.describe();
    this.#sender.send(to, encodePeerMessage({ kind: 'incarnations', asks, known }));
  }
}

/** A region node needs no join. But it stops if its folder is older than the backup from which the world was restored. */
export function hearRefusal(
  { topology, node, ports }: NodeSetting,
  from: NodeId,
  { known }: Extract<PeerMessage, { kind: 'incarnations' }>,
): void {
  if (!ports.incarnations.isRefused(from, known)) return;
  const { name } = nodePlan(topology, node);
  ports.fail(
    new CorruptionError(
      `The world began again from a backup, and this data folder of ${name} is older: begin on this machine from the same ` +
        'backup, or remove the folder, and the others fill a new one.',
    ),
  );
}

function strangerSentence(name: string): string {
  return (
    `${name} has lost the data of its folder, so the other nodes refuse it. Put the folder back, or run ` +
    `\`bluemarble node replace ${name}\` for a new start with the data of the others.`
  );
}
