// Gives the backup a time that one realm's clocks can't move.
//
// A realm's nodes compare their clocks with each other, so they all follow a jump at their site. Moments only rise, and
// every frame spreads them, so that jump would date the whole world's backup wrongly. `node.ts` puts this clock between.
// 1. It follows a jump only once a node of another realm shows the same time.
// 2. A starting node has no earlier time to keep. If all other realms disagree with it, the earlier time counts.
// 3. It asks other realms only while it's in doubt. In a world of one realm, it's the common clock.
import type { NodeId } from '../../base/id.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import { nodesOfRealm, realmOfNode } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';

/** Clocks that differ by less agree. An answer that took longer says too little. */
const JUMP_MS_MAX = 4_000;
/** A starting node waits this long for another realm, which may be cut off. */
const FIRST_WAIT_MS = 5_000;
const ASK_EVERY_MS = 500;
const [REALMS_ASKED_MAX, NODES_ASKED_MAX] = [3, 2];
const TROUBLE = 'realm-clock';

export interface SteadyClockOptions {
  readonly self: NodeId;
  /** The common clock of this realm's nodes. */
  readonly common: Clock;
  readonly machine: Pick<Clock, 'wallMs'>;
  readonly peers: Pick<Peers, 'send' | 'flush'>;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  topology(): Topology;
}

export class SteadyClock {
  readonly clock: Clock;
  readonly #o: SteadyClockOptions;
  /** The trusted time is this far ahead of the monotonic clock. It's `undefined` until the first check has ended. */
  #offsetMs: number | undefined;
  /** Has the offsets of other realms' clocks, since the last time without a doubt. */
  readonly #readings = new Map<NodeId, number>();
  #firstAskedMs: number | undefined;
  #askedMs = Number.NEGATIVE_INFINITY;
  #witnesses: { readonly topology: Topology; readonly nodes: readonly NodeId[] } | undefined;

  constructor(options: SteadyClockOptions) {
    this.#o = options;
    this.clock = { ...options.common, wallMs: () => this.#wallMs() };
  }

  /** Compares the clocks, and returns whether the time can be trusted. Call it often while the backup is on. */
  check(): boolean {
    const { common, machine, troubles } = this.#o;
    const nowMs = common.monotonicMs();
    const ownMs = common.wallMs() - nowMs;
    const others = [...this.#readings.values()];
    const agrees = (offsetMs: number = Infinity): boolean => Math.abs(offsetMs - ownMs) <= JUMP_MS_MAX;
    // The common clock may have followed another realm, whose answer then proves nothing.
    const isConfirmed = agrees(machine.wallMs() - nowMs) && others.some((offsetMs) => agrees(offsetMs));
    if (this.#asked.length === 0 || agrees(this.#offsetMs) || isConfirmed) {
      this.#offsetMs = ownMs;
      this.#readings.clear();
      troubles.end(TROUBLE);
      return true;
    }
    this.#firstAskedMs ??= nowMs;
    if (this.#offsetMs === undefined && nowMs - this.#firstAskedMs >= FIRST_WAIT_MS)
      this.#offsetMs = others.length === 0 ? ownMs : Math.min(ownMs, Math.max(...others));
    if (this.#offsetMs !== undefined && this.#offsetMs !== ownMs)
      troubles.report(TROUBLE, differs(ownMs - this.#offsetMs));
    this.#ask(nowMs);
    return this.#offsetMs !== undefined;
  }

  /** Takes a node's answer, and returns whether this clock asks that node. */
  heard(node: NodeId, { askedMs, wallMs }: { readonly askedMs: number; readonly wallMs: number }): boolean {
    if (this.#firstAskedMs === undefined || !this.#asked.includes(node)) return false;
    const roundTripMs = this.#o.common.monotonicMs() - askedMs;
    if (roundTripMs >= 0 && roundTripMs <= JUMP_MS_MAX) this.#readings.set(node, wallMs - askedMs - (roundTripMs >> 1));
    return true;
  }

  #wallMs(): number {
    const { common } = this.#o;
    const ownMs = common.wallMs();
    if (this.#asked.length === 0 || this.#offsetMs === undefined) return ownMs;
    const keptMs = Math.floor(common.monotonicMs() + this.#offsetMs);
    return Math.abs(ownMs - keptMs) > JUMP_MS_MAX ? keptMs : ownMs;
  }

  get #asked(): readonly NodeId[] {
    const topology = this.#o.topology();
    if (this.#witnesses?.topology === topology) return this.#witnesses.nodes;
    this.#witnesses = { topology, nodes: witnessesOf(topology, this.#o.self) };
    if (topology.backup === undefined) {
      // Nobody checks until the next backup begins, so the kept time would be stale by then.
      [this.#offsetMs, this.#firstAskedMs] = [undefined, undefined];
      this.#o.troubles.end(TROUBLE);
    }
    return this.#witnesses.nodes;
  }

  #ask(nowMs: number): void {
    if (nowMs - this.#askedMs < ASK_EVERY_MS) return;
    this.#askedMs = nowMs;
    const frame = encodePeerMessage({ kind: 'clock-asked', askedMs: nowMs });
    for (const node of this.#asked) this.#o.peers.send(node, frame);
    this.#o.peers.flush();
  }
}

/** Returns a few nodes of a few other realms, or none while the backup is off. */
function witnessesOf(topology: Topology, self: NodeId): readonly NodeId[] {
  const { realms = [], lost = [], backup } = topology;
  const own = realmOfNode(topology, self);
  const others = realms.filter((realm) => backup !== undefined && realm !== own && realm.state !== 'merged');
  return others.slice(0, REALMS_ASKED_MAX).flatMap((realm) =>
    nodesOfRealm(topology, realm)
      .flatMap(({ id, isGateway }) => (isGateway === true || lost.includes(id) ? [] : id))
      .slice(0, NODES_ASKED_MAX),
  );
}

function differs(aheadMs: number): string {
  const by = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead' : 'behind'}`;
  return `this realm's clocks are ${by}, and no other realm agrees. Sync all machines with NTP. The backup ignores these clocks`;
}
