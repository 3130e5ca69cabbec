// One group as shipped, asked as gateways and services ask, with the answers decoded.
import { ByteWriter } from '../../src/base/bytes.ts';
import type { Notice, StateMachine } from '../../src/protocols/state-machine.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import {
  type CommandEnvelope,
  decodeReply,
  encodeCommand,
  encodeQuery,
  type Reply,
} from '../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import type { Feature, Surroundings } from '../../src/world/core/feature.ts';
import { createGroupMachine } from '../../src/world/group-machine.ts';
import { type NamedCall, namedCalls } from '../../src/world/core/named-calls.ts';

export const START_MS = 1_700_000_000_000;
export const SESSION_END_MS: number = START_MS + 86_400_000;

/** A reply with its value decoded. */
export type Answer =
  | { readonly kind: 'done'; readonly order: number; readonly value: unknown }
  | Extract<Reply, { kind: 'rejected' }>;

export class AskedGroup {
  readonly features: readonly Feature[];
  machine: StateMachine;
  timeMs: number = START_MS;
  index = 0;
  /** Of the last command. */
  notices: readonly Notice[] = [];
  /** What each call was answered: `done`, or why it was refused. */
  readonly reasons = new Map<string, Set<string>>();
  readonly #numbers = new Map<number, number>();
  readonly #calls: ReadonlyMap<string, NamedCall>;
  readonly #newMachine: () => StateMachine;

  constructor(
    features: readonly Feature[],
    here?: Surroundings,
    machineOf: typeof createGroupMachine = createGroupMachine,
  ) {
    this.features = features;
    this.#calls = new Map(namedCalls(features).map((call) => [call.name, call]));
    this.#newMachine = () => machineOf(features, here);
    this.machine = this.#newMachine();
  }

  /** A player asks their next command, from this place if the region knows it. */
  ask(player: number, call: string, args: unknown = null, at?: Place): Answer {
    return this.answer(call, this.apply(this.command(player, call, args, at && { at })));
  }

  /** One of our own services asks. */
  serve(call: string, args: unknown): Answer {
    return this.answer(call, this.apply(serviceCommand(call, this.argsOf(call, args))));
  }

  /** Player 0 is an operator. */
  query(player: number, call: string, args: unknown = null): Answer {
    const request = encodeQuery({ player, call, args: this.argsOf(call, args) });
    return this.answer(call, this.machine.query(request, this.index, this.timeMs));
  }

  /** The bytes of a player's next command, with everything before it answered unless said. */
  command(player: number, call: string, args: unknown, session: Partial<CommandEnvelope> = {}): Uint8Array {
    const number = session.number ?? (this.#numbers.get(player) ?? 0) + 1;
    this.#numbers.set(player, Math.max(number, this.#numbers.get(player) ?? 0));
    return encodeCommand({
      session: 1_000 + player,
      sessionExpiresAtMs: SESSION_END_MS,
      number,
      answeredBelow: number,
      player,
      call,
      args: args instanceof Uint8Array ? args : this.argsOf(call, args),
      ...session,
    });
  }

  apply(command: Uint8Array): Uint8Array {
    this.index += 1;
    const applied = this.machine.apply({ index: this.index, timeMs: this.timeMs, command });
    this.notices = applied.notices;
    return applied.reply;
  }

  answer(call: string, reply: Uint8Array): Answer {
    const decoded = decodeReply(reply);
    this.reasons.set(
      call,
      (this.reasons.get(call) ?? new Set()).add(decoded.kind === 'rejected' ? decoded.reason : 'done'),
    );
    if (decoded.kind === 'rejected') return decoded;
    const { value } = this.#callOf(call);
    return { ...decoded, value: decodeWith(value, decoded.value) };
  }

  argsOf(call: string, args: unknown): Uint8Array {
    return encodeWith(this.#callOf(call).args, args);
  }

  /** Goes on as another process would, that was given a snapshot. */
  restart(): void {
    const snapshot = this.machine.snapshot();
    this.restore(snapshot);
  }

  restore(snapshot: Uint8Array): void {
    this.machine = this.#newMachine();
    this.machine.restore(snapshot);
  }

  #callOf(name: string): NamedCall {
    const found = this.#calls.get(name);
    if (found === undefined) throw new Error(`the test asks ${name}, which there is not`);
    return found;
  }
}

export function serviceCommand(call: string, args: Uint8Array): Uint8Array {
  const none = { session: 0, sessionExpiresAtMs: 0, number: 0, answeredBelow: 0, player: 0 };
  return encodeCommand({ ...none, call, args });
}

/** The reason of a refusal; `done` otherwise. */
export function reasonOf(answer: Answer): string {
  return answer.kind === 'rejected' ? answer.reason : 'done';
}

/** Varints one after the other: arguments that no schema would have encoded. */
export function varints(...values: readonly number[]): Uint8Array {
  const writer = new ByteWriter();
  for (const value of values) writer.varint(value);
  return writer.finish();
}
