// Sends a region's things to gateways, a few messages at a time.
//
// `sights.ts` has one for each region whose primary is here. Full cells may be larger than a link's queue. Sent at
// once, they would never arrive whole, and the link would drop the messages of logs too.
import type { NodeId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { thingsMessages } from '../../wire/space/cell-parts.ts';
import type { SpaceMessage } from '../../wire/space/space.ts';
import type { CellNews } from '../../wire/space/things.ts';

/** A gateway gets this many messages at once, which is 2 MiB at most. The next ones follow after a pause. */
const BURST_MESSAGES = 8;
const PAUSE_MS = 50;
/** Behind this many messages, no more news waits. The gateway notices the gap, and asks for those cells again. */
const WAITING_MAX = 4_096;

type Send = (gateway: NodeId, message: SpaceMessage) => void;

export class ThingsOutbox {
  readonly #clock: Clock;
  readonly #send: Send;
  readonly #waiting = new Map<NodeId, SpaceMessage[]>();
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, send: Send) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Whether messages wait for this gateway. The versions that it reports are then out of date. */
  isBusy(gateway: NodeId): boolean {
    return this.#waiting.has(gateway);
  }

  add(gateway: NodeId, cells: readonly CellNews[]): void {
    const waiting = this.#waiting.get(gateway);
    if (waiting === undefined) this.#sendSome(gateway, [...thingsMessages(cells)]);
    else if (waiting.length < WAITING_MAX) for (const message of thingsMessages(cells)) waiting.push(message);
  }

  stop(): void {
    this.#cancel?.();
  }

  #sendSome(gateway: NodeId, messages: SpaceMessage[]): void {
    for (const message of messages.splice(0, BURST_MESSAGES)) this.#send(gateway, message);
    if (messages.length === 0) return void this.#waiting.delete(gateway);
    this.#waiting.set(gateway, messages);
    this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs() + PAUSE_MS, () => {
      this.#cancel = undefined;
      for (const [to, rest] of this.#waiting) this.#sendSome(to, rest);
    });
  }
}
