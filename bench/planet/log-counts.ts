// Counts the entries, queries and messages of each log.
import type { NodeId } from '../../src/base/id.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { decodeCommand } from '../../src/wire/calls/command.ts';
import { decodePeerMessage, type PeerMessage } from '../../src/wire/peers/peer.ts';

/** Stands for the messages that name no log, such as pushes and the heartbeats of nodes. */
export const NO_LOG = 0;

export interface Work {
  /** By the name of the call. An entry counts once, however many copies apply it. */
  readonly entries: Map<string, number>;
  /** The queries that any copy ran, including those of nodes. */
  queries: number;
  /** The messages between nodes: replication, asks and their answers, news and the space. */
  messages: number;
}

export interface Counted {
  readonly work: ReadonlyMap<number, Work>;
  /** The messages that the nodes of added realms sent or got, by kind. One between two realms counts for both. */
  readonly inRealms: ReadonlyMap<string, number>;
}

export class LogCounts {
  readonly #realmOf: (node: NodeId) => string | undefined;
  #inRealms = new Map<string, number>();
  #work = new Map<number, Work>();
  readonly #lastIndex = new Map<number, number>();
  /** An answer names only its ask, so this has the log of each open ask. */
  readonly #asked = new Map<string, number>();

  /** `realmOf` returns `undefined` for the first realm. */
  constructor(realmOf: (node: NodeId) => string | undefined) {
    this.#realmOf = realmOf;
  }

  /** Returns the counts since the last call. */
  take(): Counted {
    const counted = { work: this.#work, inRealms: this.#inRealms };
    [this.#work, this.#inRealms] = [new Map(), new Map()];
    return counted;
  }

  watch(log: number, machine: StateMachine): StateMachine {
    const [apply, query] = [machine.apply.bind(machine), machine.query.bind(machine)];
    machine.apply = (entry) => {
      if (entry.index > (this.#lastIndex.get(log) ?? 0)) {
        this.#lastIndex.set(log, entry.index);
        const [{ entries }, call] = [this.#of(log), callIn(entry.command)];
        entries.set(call, (entries.get(call) ?? 0) + 1);
      }
      return apply(entry);
    };
    machine.query = (...words) => {
      this.#of(log).queries += 1;
      return query(...words);
    };
    return machine;
  }

  sent(from: NodeId, to: NodeId, frame: Uint8Array): void {
    const message = decodePeerMessage(frame);
    if (message.kind === 'ask') this.#asked.set(`${from} ${to} ${message.number}`, message.group);
    const ask = message.kind === 'answer' ? `${to} ${from} ${message.number}` : '';
    this.#of(this.#asked.get(ask) ?? logNamedBy(message)).messages += 1;
    this.#asked.delete(ask);
    const realms = new Set([this.#realmOf(from), this.#realmOf(to)]);
    const kind = realms.size === 1 ? message.kind : `${message.kind} across realms`;
    realms.delete(undefined);
    this.#inRealms.set(kind, (this.#inRealms.get(kind) ?? 0) + realms.size);
  }

  #of(log: number): Work {
    const work = this.#work.get(log) ?? { entries: new Map(), queries: 0, messages: 0 };
    this.#work.set(log, work);
    return work;
  }
}

export function sumOf(counts: Iterable<number>): number {
  return [...counts].reduce((sum, count) => sum + count, 0);
}

/** An entry without a command only moves the log's time on, so that timers run. */
function callIn(command: Uint8Array): string {
  return command.length === 0 ? 'time' : decodeCommand(command).call;
}

function logNamedBy(message: PeerMessage): number {
  if ('group' in message) return message.group;
  if ('log' in message) return message.log;
  return message.kind === 'region' || message.kind === 'space' ? message.region : NO_LOG;
}
