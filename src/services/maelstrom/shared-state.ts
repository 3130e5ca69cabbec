// One feature that all nodes of a Maelstrom run hold together, and how each of them asks it.
//
// Workloads call `command` and `query`; a carrier (`shared-group.ts`, `shared-store.ts`) brings the calls to
// whoever decides them. Commands carry a session of this process's life, so that a carrier may repeat them
// and they are still applied once.
// Invariant: no command leaves whose number lies beyond the session's window; a refusal for that reason
// would say nothing about an attempt that is still under way.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import type { Logger, PeerListener } from '../../runtime/ports.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { encodeCommand, encodeQuery } from '../../wire/calls/command.ts';
import { decodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import { encodeWith, type Schema } from '../../wire/schema.ts';
import { outcomeOf } from '../calls/group-calls.ts';
import type { RouteAnswer } from '../calls/route.ts';
import type { MaelstromPorts, Members } from './workload.ts';

/** Sessions of different nodes are never the same: the node's number is the remainder. */
const SESSION_STEP = 1_024;
/** A run never lasts as long. */
const SESSION_MS: number = 30 * 86_400_000;
/** Commands from the oldest open one on; the window of whoever applies them is somewhat longer. */
const WINDOW = 200;
const BUSY_RETRY_MS = 100;

export type Mode = 'command' | 'query';

/** What brings commands and queries to where they are decided. */
export interface Carrier {
  /** Calls `answer` once, within few seconds, and never before this returns unless too many wait. */
  ask(mode: Mode, body: Uint8Array, answer: (answer: RouteAnswer) => void): void;
  /** Leaves in order. */
  stop(): Promise<void>;
}

type Settle<Value> = (outcome: Outcome<Value>) => void;

export class SharedState {
  readonly #carrier: Carrier;
  readonly #self: number;
  readonly #session: number;
  readonly #sessionExpiresAtMs: number;
  /** Numbers of the commands that wait for their end, ascending. */
  readonly #open = new Set<number>();
  #nextNumber = 1;

  constructor(carrier: Carrier, { self }: Members, { clock }: MaelstromPorts, random: Random) {
    this.#carrier = carrier;
    this.#self = self;
    this.#session = random.split('session').uint32() * SESSION_STEP + self;
    this.#sessionExpiresAtMs = clock.wallMs() + SESSION_MS;
  }

  /** Settles once. The shape is that of the call; so it is with `query`. */
  command<Args, Value>(call: string, shape: Shape<Args, Value>, args: Args, settle: Settle<Value>): void {
    const number = this.#nextNumber;
    const answeredBelow = this.#open.values().next().value ?? number;
    if (number - answeredBelow >= WINDOW) {
      settle({ kind: 'unavailable', retryAfterMs: BUSY_RETRY_MS });
      return;
    }
    this.#nextNumber += 1;
    this.#open.add(number);
    const body = encodeCommand({
      session: this.#session,
      sessionExpiresAtMs: this.#sessionExpiresAtMs,
      number,
      answeredBelow,
      player: this.#self,
      call,
      args: encodeWith(shape.args, args),
    });
    this.#ask('command', body, shape.value, (outcome) => {
      this.#open.delete(number);
      settle(outcome);
    });
  }

  query<Args, Value>(call: string, shape: Shape<Args, Value>, args: Args, settle: Settle<Value>): void {
    const body = encodeQuery({ player: this.#self, call, args: encodeWith(shape.args, args) });
    this.#ask('query', body, shape.value, settle);
  }

  stop(): Promise<void> {
    return this.#carrier.stop();
  }

  #ask<Value>(mode: Mode, body: Uint8Array, value: Schema<Value>, settle: Settle<Value>): void {
    this.#carrier.ask(mode, body, (answer) => settle(outcomeOf(answer, value)));
  }
}

/** What can't be read is logged and not heard: the network is the harness's, and may carry anything. */
export function hearing(logger: Logger, hear: (from: NodeId, message: PeerMessage) => void): PeerListener['received'] {
  return (from, frame) => {
    let message: PeerMessage;
    try {
      message = decodePeerMessage(frame);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      logger.log('warn', 'unreadable-peer-message', { from, cause: cause.message });
      return;
    }
    hear(from, message);
  };
}
