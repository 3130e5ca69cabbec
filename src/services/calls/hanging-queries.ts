// Remembers which members have left a query unanswered, so that it doesn't hang the others too.
//
// `route.ts` has one. A slow built-in function in a studio's query can stop a node until its supervisor skips that query.
// The route can't tell that from a failed machine, so it asks the next leader, but with a time limit. That limit
// doesn't help if the query ends its process. So after a second silence, the caller's repeats go only to the members
// that are already silent.
// The suspicion ends once one of those members speaks: it has restarted with the skip, or it never hung.
import type { NodeId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { decodeQuery } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';

const SILENCED_MAX = 2;
/** A supervisor skips a hanging query after five seconds. Members that are still silent after this time may be gone. */
export const SUSPECTED_MS = 10_000;
/** A client that kept asking would soon move to another gateway, which suspects nothing. This pause outlasts the hang. */
export const SUSPECT_RETRY_MS = 7_000;
/** This is as many as a route has open asks. Beyond it, the oldest suspicion ends. */
const SUSPECTS_MAX = 20_000;

interface AskedQuery {
  readonly group: number;
  readonly body: Uint8Array;
}

interface Suspect {
  /** These members got the query, and have been silent since. */
  readonly silenced: readonly NodeId[];
  readonly untilMs: number;
}

export class HangingQueries {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By log, player and call, the oldest first. A client's retry is a new ask, and a skip ignores the arguments too. */
  readonly #suspects = new Map<string, Suspect>();
  /** Each member that a suspect may name. Most answers come from others, and cost one look-up. */
  readonly #silent = new Set<NodeId>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** A member that should have run the query hasn't answered. */
  unanswered(query: AskedQuery, member: NodeId): void {
    const key = keyOf(query);
    const silenced = this.#silencedBy(key);
    if (silenced.includes(member)) return;
    this.#suspects.delete(key);
    this.#suspects.set(key, { silenced: [...silenced, member], untilMs: this.#clock.monotonicMs() + SUSPECTED_MS });
    this.#silent.add(member);
  }

  spoke(member: NodeId): void {
    if (!this.#silent.delete(member)) return;
    for (const [key, { silenced, untilMs }] of this.#suspects) {
      const others = silenced.filter((each) => each !== member);
      if (others.length === 0) this.#suspects.delete(key);
      else this.#suspects.set(key, { silenced: others, untilMs });
    }
  }

  /** Returns whether the query may have stopped another member. A repeat at the same member can't stop a second one. */
  isSuspected(query: AskedQuery, asked: NodeId): boolean {
    return this.#suspects.size > 0 && this.#silencedBy(keyOf(query)).some((member) => member !== asked);
  }

  /** Returns the only members that may get this query, or `undefined` if all may. */
  confinedTo(query: AskedQuery): readonly NodeId[] | undefined {
    if (this.#suspects.size === 0) return undefined;
    const silenced = this.#silencedBy(keyOf(query));
    return silenced.length >= SILENCED_MAX ? silenced : undefined;
  }

  #silencedBy(key: string): readonly NodeId[] {
    const nowMs = this.#clock.monotonicMs();
    for (const [oldest, { untilMs }] of this.#suspects) {
      if (untilMs > nowMs && this.#suspects.size < SUSPECTS_MAX) break;
      this.#suspects.delete(oldest);
    }
    return this.#suspects.get(key)?.silenced ?? [];
  }
}

function keyOf({ group, body }: AskedQuery): string {
  const { player, call } = callerOf(decodeQuery(body));
  return `${group} ${player} ${call}`;
}
