// Says whether this node, or one that it talks to, is short of memory.
//
// `node.ts` has one. The leaders of logs record its answer, and each player's share of storage is then small.
// A follower dies of its leader's entries, and a log grows by other logs' events. So a node tells all linked nodes.
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock, HeapUse } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import { SHORT_SHARE_BYTES } from '../../world/tables/player-shares.ts';
import { CLOSED_MS, LOOK_EVERY_MS, RUNBOOK } from './player-room.ts';

export const SHORT_PERCENT = 70;
/** The shortage ends below this. The gap keeps the logs from changing their marks all the time. */
export const ENOUGH_PERCENT = 60;
/** Players can fill a small heap within seconds. So from this use on, the node looks more often. */
const ALERT_PERCENT = 30;
const ALERT_EVERY_MS = 250;
const ABOUT = 'memory';
const TROUBLE = `The heap is nearly full. Players who have lately stored over ${SHORT_SHARE_BYTES / 1e3} kB get storage-used-up, until it's under ${ENOUGH_PERCENT} % again. ${RUNBOOK}`;

export interface MemoryWatchOptions {
  readonly clock: Clock;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  readonly machine: { heap?(): HeapUse };
  readonly toLinkedNodes: (frame: Uint8Array) => void;
}

export class MemoryWatch {
  /** Logs read it before each command. */
  isShort = false;
  readonly #o: MemoryWatchOptions;
  #isOwnShort = false;
  #heardUntilMs = -Infinity;
  #tellAtMs = -Infinity;
  #cancel: (() => void) | undefined;

  constructor(options: MemoryWatchOptions) {
    this.#o = options;
  }

  /** Looks at the heap now, and from then on. */
  start(): void {
    const { clock, machine, troubles, toLinkedNodes } = this.#o;
    const heap = machine.heap?.();
    if (heap === undefined) return;
    const [percent, nowMs] = [(100 * heap.liveBytes) / heap.limitBytes, clock.monotonicMs()];
    this.#isOwnShort = percent >= (this.#isOwnShort ? ENOUGH_PERCENT : SHORT_PERCENT);
    this.isShort = this.#isOwnShort || nowMs < this.#heardUntilMs;
    if (!this.#isOwnShort) troubles.end(ABOUT);
    else if (nowMs >= this.#tellAtMs) {
      this.#tellAtMs = nowMs + LOOK_EVERY_MS;
      troubles.report(ABOUT, TROUBLE);
      toLinkedNodes(encodePeerMessage({ kind: 'short-of-memory' }));
    }
    const everyMs = percent >= ALERT_PERCENT ? ALERT_EVERY_MS : LOOK_EVERY_MS;
    this.#cancel = clock.wakeAt(nextTickMs(nowMs, everyMs), () => this.start());
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Another node has said that it's short of memory. */
  heardShort(): void {
    this.#heardUntilMs = this.#o.clock.monotonicMs() + CLOSED_MS;
    this.isShort = true;
  }
}
