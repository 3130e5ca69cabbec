// The clock that everything at a node goes by: its own, unless those of the other nodes say that it is wrong.
//
// `node.ts` puts it in front of the machine's clock, and hands in what the others say and who is linked.
// `protocols/common-time` judges. The first words over a new link ask for the time, so that whoever is elected
// over it has been told.
import { nextTickMs } from '../../base/ticks.ts';
import type { NodeId } from '../../base/id.ts';
import { CommonTime } from '../../protocols/common-time.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';

/** A jump of the own clock shows without asking; this is how late one of another node may be noticed. */
const ASK_EVERY_MS = 5_000;
/** Applies while no answer has counted, because nothing corrects the own clock until then. */
const ASK_AGAIN_MS = 250;
const TROUBLE = 'clock';

export interface CommonClockOptions {
  /** The machine's clock. */
  readonly own: Clock;
  readonly peers: Peers;
  /** The nodes to ask, as they are at each moment. A sparse world asks only a few. */
  readonly others: readonly NodeId[];
  readonly troubles: Troubles;
  /** Gets each answer first. It returns `true` for a node that it asks itself, which then counts only among `others`. */
  readonly takes?: (from: NodeId, answer: Extract<PeerMessage, { kind: 'clock' }>) => boolean;
}

export class CommonClock {
  readonly clock: Clock;
  readonly #o: CommonClockOptions;
  readonly #time = new CommonTime();
  #askedMs = Number.NEGATIVE_INFINITY;
  #cancel: () => void = () => {};

  constructor(options: CommonClockOptions) {
    this.#o = options;
    const { own } = options;
    this.clock = {
      monotonicMs: () => own.monotonicMs(),
      wallMs: () => this.#time.wallMs(own.wallMs(), own.monotonicMs()),
      wakeAt: (atMs, wake) => own.wakeAt(atMs, wake),
      defer: (run) => own.defer(run),
    };
  }

  /** It's true once another node's clock was read, or if there is no other node to ask. */
  get isChecked(): boolean {
    return !this.#time.isAlone || this.#o.others.length === 0 || this.#o.own.isShared === true;
  }

  start(): void {
    const { own } = this.#o;
    this.#cancel = own.wakeAt(nextTickMs(own.monotonicMs(), ASK_EVERY_MS), () => {
      this.#judge();
      this.#ask(this.#o.others);
      this.start();
    });
  }

  stop(): void {
    this.#cancel();
  }

  up(node: NodeId): void {
    this.#ask([node]);
  }

  /** Another node has sent something. If a stall has spoilt all answers so far, this node asks again. */
  askIfAlone(): void {
    if (this.#time.isAlone && this.#o.own.monotonicMs() - this.#askedMs >= ASK_AGAIN_MS) this.#ask(this.#o.others);
  }

  /** Whether the message was about clocks, and is done with. */
  received(from: NodeId, message: PeerMessage): boolean {
    const { own, peers } = this.#o;
    if (message.kind === 'clock') {
      const isForeign = this.#o.takes?.(from, message) === true && !this.#o.others.includes(from);
      if (!isForeign && own.isShared !== true) this.#time.heard(from, message, own.monotonicMs());
    } else if (message.kind !== 'clock-asked') return false;
    else {
      const { askedMs } = message;
      peers.send(from, encodePeerMessage({ kind: 'clock', askedMs, wallMs: Math.max(0, own.wallMs()) }));
      peers.flush();
    }
    return true;
  }

  #ask(nodes: readonly NodeId[]): void {
    const { own, peers } = this.#o;
    if (own.isShared === true) return;
    this.#askedMs = own.monotonicMs();
    const frame = encodePeerMessage({ kind: 'clock-asked', askedMs: this.#askedMs });
    for (const node of nodes) peers.send(node, frame);
    peers.flush();
  }

  #judge(): void {
    const { own, troubles } = this.#o;
    const error = this.#time.error(own.wallMs(), own.monotonicMs());
    if (error === undefined) return troubles.end(TROUBLE);
    const { aheadMs, isCertain } = error;
    const by = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
    const text = isCertain
      ? `the clock of this machine is ${by} most others. Sync it with NTP. Until then, this node uses the other nodes' time`
      : `the clock of this machine is ${by} another one, and no majority agrees. Sync all machines with NTP. ` +
        'Until then, the world uses the earlier time';
    troubles.report(TROUBLE, text);
  }
}
