// Records what a divided world did: the entries of all logs in one order, the queries between them, and players' calls.
//
// The hosts of simulated nodes wrap their state machines in it, and `twin-judge.ts` reads it after the run.
// An entry stands where its first copy applied it. Logs send only what they have applied, so each cause precedes its effect.
import { isEqual } from '../../base/bytes.ts';
import type { Outcome } from '../../base/errors.ts';
import type { AppliedEntry, StateMachine } from '../../protocols/state-machine.ts';
import { watchedMachine } from '../../runtime/watched-machine.ts';
import { decodeQuery } from '../../wire/calls/command.ts';
import { readable } from '../../world/core/replies.ts';

export interface RecordedEntry extends AppliedEntry {
  readonly log: number;
  readonly reply: Uint8Array;
  /** Players asked these queries of the state right after this entry. */
  readonly queries: { readonly request: Uint8Array; readonly timeMs: number }[];
}

/** A call as its player saw it. */
export interface RecordedCall {
  readonly player: number;
  readonly call: string;
  readonly args: unknown;
  outcome?: Outcome<unknown>;
}

export type Moment =
  | { readonly kind: 'entry'; readonly entry: RecordedEntry }
  | { readonly kind: 'asked' | 'answered'; readonly call: RecordedCall }
  /** Players have stopped at `stopped`. At each `rested`, the world has had time to finish their work. */
  | { readonly kind: 'stopped' | 'rested' };

export class PlayRecord {
  readonly #moments: Moment[] = [];
  /** A region's failover can put several entries at one index, one after the other. */
  readonly #entries = new Map<string, RecordedEntry[]>();

  /** Returns a machine that does the same, and records it. */
  watched(log: number, machine: StateMachine): StateMachine {
    let last: RecordedEntry | undefined;
    return watchedMachine(machine, {
      apply: (entry) => {
        const applied = machine.apply(entry);
        last = this.#find(log, entry) ?? this.#add(log, entry, applied.reply);
        return applied;
      },
      query: (request, index, timeMs) => {
        if (last?.index === index && (readable(request, decodeQuery)?.player ?? 0) > 0)
          last.queries.push({ request: Uint8Array.from(request), timeMs });
        return machine.query(request, index, timeMs);
      },
    });
  }

  /** Notes that a player calls. Pass the outcome to the result. */
  asks(call: RecordedCall): (outcome: Outcome<unknown>) => void {
    this.#moments.push({ kind: 'asked', call });
    return (outcome) => {
      call.outcome = outcome;
      this.#moments.push({ kind: 'answered', call });
    };
  }

  mark(kind: 'stopped' | 'rested'): void {
    this.#moments.push({ kind });
  }

  /** Returns the record without the entries that a failover has dropped. `logs` has the committed entries of each log. */
  committed(logs: Iterable<readonly [number, Iterable<AppliedEntry>]>): readonly Moment[] {
    const kept = new Set([...logs].flatMap(([log, entries]) => [...entries].map((entry) => this.#find(log, entry))));
    return this.#moments.filter((moment) => moment.kind !== 'entry' || kept.has(moment.entry));
  }

  #find(log: number, { index, timeMs, command }: AppliedEntry): RecordedEntry | undefined {
    return this.#entries
      .get(`${log} ${index}`)
      ?.find((each) => each.timeMs === timeMs && isEqual(each.command, command));
  }

  #add(log: number, { index, timeMs, command }: AppliedEntry, reply: Uint8Array): RecordedEntry {
    const entry = { log, index, timeMs, command: Uint8Array.from(command), reply, queries: [] };
    const key = `${log} ${index}`;
    this.#entries.set(key, [...(this.#entries.get(key) ?? []), entry]);
    this.#moments.push({ kind: 'entry', entry });
    return entry;
  }
}
