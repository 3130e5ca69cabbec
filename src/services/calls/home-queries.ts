// Takes a player's query to the shard that has what it reads: a home, or the hub.
//
// Sessions and staff ask through it, and `live-queries.ts` moves watches by the same steps. A query changes nothing,
// so it may go to any shard, whatever the session's token says.
import type { Outcome } from '../../base/errors.ts';
import { GATHERED, type QueryWay, wayOf } from '../../wire/economy/query-ways.ts';
import type { GroupCall, GroupCalls } from './group-calls.ts';
import { SUSPECT_RETRY_MS } from './hanging-queries.ts';

/** After so many steps behind a moving slot, the hub gathers it. */
const STEPS_MAX = 6;

export interface QueryPlace {
  readonly log: number;
  /** Counts the logs that the query has passed since its last answer. */
  readonly steps: number;
  /** A home has found that only the hub can answer. */
  readonly mustGather?: boolean;
  /** A home has named this log. Only the hub knows where each player lives. */
  readonly isGuess?: boolean;
  /** This log hasn't answered. */
  readonly silent?: number | undefined;
}

export interface HomeQuery {
  readonly call: GroupCall;
  readonly body: Uint8Array;
  /** Names the player's likely home. */
  readonly home: number;
  settle(outcome: Outcome<unknown>): void;
}

export class HomeQueries {
  /** These calls have lately needed shared tables, so they begin in the hub. */
  readonly #shared = new Set<string>();

  ask(calls: Pick<GroupCalls, 'ask'>, query: HomeQuery, place: QueryPlace = this.first(query.call, query.home)): void {
    const { call, body, home } = query;
    const settle = (outcome: Outcome<unknown>): void => {
      const way = wayOf(outcome);
      const next = way === undefined ? this.around(call, home, place, outcome) : this.next(call, place, way);
      if (next === undefined) {
        if (outcome.kind === 'done' && place.silent === home) this.#shared.add(call.name);
        else if (outcome.kind === 'done' && place.silent === hubOf(call)) this.#shared.delete(call.name);
        return query.settle(outcome);
      }
      if (next.log === next.silent || place.mustGather === true)
        return query.settle({ kind: 'unavailable', retryAfterMs: 100 });
      this.ask(calls, query, next.steps < STEPS_MAX ? next : { ...next, log: hubOf(call), mustGather: true });
    };
    const bound = place.mustGather === true ? GATHERED : undefined;
    calls.ask({ call, value: call.value, body, log: place.log, bound, settle });
  }

  first(call: GroupCall, home: number): QueryPlace {
    return { log: call.inHomes === 'runs' && !this.#shared.has(call.name) ? home : hubOf(call), steps: 0 };
  }

  /** Returns where to ask after a shard has said what the query lacks. */
  next(call: GroupCall, place: QueryPlace, { log, lacks }: QueryWay): QueryPlace {
    const hub = hubOf(call);
    const passed = { steps: place.steps + 1, silent: place.silent };
    if (lacks === 'realm') {
      this.#shared.delete(call.name);
      return { ...passed, log };
    }
    if (log === place.log || place.mustGather === true) return { ...place, ...passed };
    if (lacks === 'shared') this.#shared.add(call.name);
    if (lacks !== 'slot') return { ...passed, log: hub, mustGather: true };
    if (place.log !== hub) return { ...passed, log: place.isGuess === true ? hub : log, isGuess: true };
    this.#shared.delete(call.name);
    return { ...passed, log };
  }

  /** Returns another log to try if this one is unavailable. The query may not need it at all. */
  around(call: GroupCall, home: number, place: QueryPlace, outcome: Outcome<unknown>): QueryPlace | undefined {
    // A query that may have stopped two nodes must reach no further one.
    if (outcome.kind !== 'unavailable' || outcome.retryAfterMs === SUSPECT_RETRY_MS) return undefined;
    if (call.inHomes !== 'runs' || place.silent !== undefined || (place.steps > 0 && !place.isGuess)) return undefined;
    const log = place.log === hubOf(call) ? home : hubOf(call);
    return log === place.log ? undefined : { log, steps: place.steps + 1, silent: place.log };
  }
}

function hubOf({ group = 0 }: GroupCall): number {
  return group;
}
