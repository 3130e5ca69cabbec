// Logs of a test, and the events that go between them when the test says so.
import { decodeReply, encodeQuery } from '../../src/wire/calls/command.ts';
import {
  deliverEvents,
  type EventBatch,
  pendingEvents,
  trimEvents,
  type EventCursor,
} from '../../src/wire/events/events.ts';
import type { Shape } from '../../src/wire/calls/call-shape.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { type AskedGroup, serviceCommand } from './asked-group.ts';

const BATCHES_MAX = 1_000;

export class LogLinks {
  readonly #byNumber: ReadonlyMap<number, AskedGroup>;

  constructor(byNumber: ReadonlyMap<number, AskedGroup>) {
    this.#byNumber = byNumber;
  }

  log(number: number): AskedGroup {
    const log = this.#byNumber.get(number);
    if (log === undefined) throw new Error(`the test has no log ${number}`);
    return log;
  }

  get logs(): readonly AskedGroup[] {
    return [...this.#byNumber.values()];
  }

  /** What one log has for another, if anything. */
  pending(from: number, to: number, committed?: number): EventBatch | undefined {
    const log = this.log(from);
    const wanted = { committed: committed ?? log.index, busy: [], taken: [] };
    const args = encodeWith(pendingEvents.args, wanted);
    const request = encodeQuery({ player: 0, call: 'events.pending', args });
    const reply = log.machine.query(request, log.index, log.timeMs);
    return valueOf(pendingEvents, reply).find((batch) => batch.to === to);
  }

  /** Brings a batch to its destination, which says up to where it has taken. */
  deliver({ origin, to, events }: EventBatch, call = 'events.deliver'): EventCursor {
    return this.take(this.log(to), call, encodeWith(deliverEvents.args, { origin, events }));
  }

  protected take(log: AskedGroup, call: string, args: Uint8Array): EventCursor {
    const upTo = valueOf(deliverEvents, log.apply(serviceCommand(call, args)));
    this.applied(log);
    return upTo;
  }

  /** A log has taken events. */
  protected applied(_log: AskedGroup): void {}

  acknowledge(origin: number, to: number, { upTo }: EventCursor): void {
    const command = serviceCommand('events.trim', encodeWith(trimEvents.args, { to, upTo }));
    valueOf(trimEvents, this.log(origin).apply(command));
  }

  /** Everything that one log has for another arrives and is acknowledged. */
  send(from: number, to: number): void {
    let batches = 0;
    for (let batch = this.pending(from, to); batch !== undefined; batch = this.pending(from, to)) {
      if (++batches > BATCHES_MAX) throw new Error(`log ${from} does not get rid of its events for ${to}`);
      this.acknowledge(from, to, this.deliver(batch));
    }
  }

  /** Everything goes everywhere until nothing waits. */
  settle(): void {
    for (let round = 0; round < 4; round++) this.settleOnce();
  }

  /** What every log has for every other now. */
  settleOnce(): void {
    for (const from of this.#byNumber.keys()) {
      for (const to of this.#byNumber.keys()) this.send(from, to);
    }
  }

  /** Time goes on for all of them. */
  wait(ms: number): void {
    for (const log of this.logs) log.timeMs += ms;
  }
}

function valueOf<Value>(shape: Shape<unknown, Value>, reply: Uint8Array): Value {
  const decoded = decodeReply(reply);
  if (decoded.kind === 'rejected') throw new Error(`refused: ${decoded.reason}`);
  return decodeWith(shape.value, decoded.value);
}
