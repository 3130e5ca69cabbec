// Copies of convergent features without disks and links: asked one by one, and told of each other when a test says so.
import type { Notice } from '../../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand, encodeQuery } from '../../src/wire/calls/command.ts';
import { deliverEvents, encodeEvent, type EventBatch, type EventShape } from '../../src/wire/events/events.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import type { Caller, Feature } from '../../src/world/core/feature.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import { type OutboxTask, pendingTasks, settleTasks } from '../../src/world/convergent/outbox-tasks.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import { callName, type NamedCall, namedCalls } from '../../src/world/core/named-calls.ts';
import { type Answer, serviceCommand, SESSION_END_MS, START_MS } from './asked-group.ts';
import { NOWHERE } from './entry-context.ts';

export class AskedCopies {
  readonly copies: readonly ConvergentStates[];
  timeMs: number = START_MS;
  /** Of all copies, in the order in which they were told. */
  readonly notices: Notice[] = [];
  /** What each call was answered: `done`, or why it was refused. */
  readonly reasons = new Map<string, Set<string>>();
  readonly #calls: ReadonlyMap<string, NamedCall>;
  #index = 0;
  #number = 0;

  constructor(features: readonly ConvergentFeature[], count: number = 2) {
    this.#calls = new Map(namedCalls(features).map((call) => [call.name, call]));
    this.copies = Array.from({ length: count }, (_, place) => {
      const failed = ({ cause }: { readonly cause: unknown }): never => {
        throw cause;
      };
      const copy = new ConvergentStates({ features, here: NOWHERE, failed });
      copy.did({ kind: 'life', replica: place + 1 });
      return copy;
    });
  }

  /** A player asks one copy, counted from 0. */
  ask(copy: number, player: number, call: string, args: unknown = null): Answer {
    const { args: schema, mode } = this.#callOf(call);
    const bytes = encodeWith(schema, args);
    if (mode === 'query') {
      const request = encodeQuery({ player, call, args: bytes });
      return this.#answer(call, this.#of(copy).query(request, this.#index, this.timeMs));
    }
    const number = (this.#number += 1);
    const session = { session: 1_000 + player, sessionExpiresAtMs: SESSION_END_MS, number, answeredBelow: number };
    return this.#decide(copy, call, encodeCommand({ ...session, player, call, args: bytes }));
  }

  /** The value of a query, or of a command that is done. */
  value(copy: number, player: number, call: string, args: unknown = null): unknown {
    const answer = this.ask(copy, player, call, args);
    if (answer.kind === 'rejected') throw new Error(`${call} was refused as ${answer.reason}`);
    return answer.value;
  }

  /** A log emits an event, and this copy hears of it. */
  emit<Args>(copy: number, event: EventShape<Args>, args: Args, origin: number = 101): void {
    this.deliver(copy, { origin, events: [{ number: 1, body: encodeEvent(event, args) }] });
  }

  /** As our own services do. */
  deliver(copy: number, batch: Omit<EventBatch, 'to'>): void {
    this.#apply(copy, serviceCommand('events.deliver', encodeWith(deliverEvents.args, batch)));
  }

  /** What a copy wants of logs. */
  errands(copy: number): readonly OutboxTask[] {
    const args = encodeWith(pendingTasks.args, { after: '' });
    const request = encodeQuery({ player: 0, call: 'errands.pending', args });
    const reply = decodeReply(this.#of(copy).query(request, this.#index, this.timeMs));
    return reply.kind === 'done' ? decodeWith(pendingTasks.value, reply.value).errands : [];
  }

  /** Nobody does it any more, as far as this copy knows. */
  settle(copy: number, errand: string): void {
    this.#apply(copy, serviceCommand('errands.settle', encodeWith(settleTasks.args, [errand])));
  }

  /** One copy hears all that another has, and it alone. */
  notify(from: number, to: number): void {
    const [teller, hearer] = [this.#of(from), this.#of(to)];
    for (const update of teller.since(hearer.seen())) hearer.take(update);
  }

  /** All copies know the same. */
  join(): void {
    for (let from = 0; from < this.copies.length; from++) this.notify(from, 0);
    for (let to = 1; to < this.copies.length; to++) this.notify(0, to);
  }

  #decide(copy: number, call: string, command: Uint8Array): Answer {
    return this.#answer(call, this.#apply(copy, command));
  }

  #apply(copy: number, command: Uint8Array): Uint8Array {
    this.#index += 1;
    const { reply, notices } = this.#of(copy).decide(command, { index: this.#index, timeMs: this.timeMs });
    this.notices.push(...notices);
    return reply;
  }

  #answer(call: string, reply: Uint8Array): Answer {
    const decoded = decodeReply(reply);
    const reasons = this.reasons.get(call) ?? new Set();
    this.reasons.set(call, reasons.add(decoded.kind === 'rejected' ? decoded.reason : 'done'));
    if (decoded.kind === 'rejected') return decoded;
    return { ...decoded, value: decodeWith(this.#callOf(call).value, decoded.value) };
  }

  #callOf(name: string): NamedCall {
    const call = this.#calls.get(name);
    if (call === undefined) throw new Error(`the test asks ${name}, which there is not`);
    return call;
  }

  #of(copy: number): ConvergentStates {
    const found = this.copies[copy];
    if (found === undefined) throw new Error(`there is no copy ${copy}`);
    return found;
  }
}

/** Of each call that players ask: that it can be done, and each reason for which it may be refused. */
export function answersOf(
  { name, commands, queries }: Pick<Feature, 'name' | 'commands' | 'queries'>,
  caller: Caller = 'player',
): ReadonlyMap<string, ReadonlySet<string>> {
  const asked = Object.entries({ ...commands, ...queries }).filter(
    ([call, { by }]) => by === caller && !call.startsWith('$'),
  );
  return new Map(asked.map(([call, { refusals }]) => [callName({ name }, call), new Set(['done', ...refusals])]));
}
