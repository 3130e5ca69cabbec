// Carries erasures across a restore. The newest state of the accounts' log knows all of them, also those after the cut.
//
// `host/backup` appends entries to the cut of that log, so the restored world has them before it decides anything.
// Nodes then keep their ports closed until every log has erased these players.
import { invariant } from '../../base/errors.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import { erasures, erasuresStanding, REPEATED_MAX, WAIT_DAYS_MAX } from '../../system/erasures.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Feature } from '../../world/core/feature.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { logsOf } from '../changes/unfinished-changes.ts';
import { STORE_NAME } from '../topology/store-plan.ts';
import { homeIn } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';
import { AddedEntries, type PastLog, rowsIn } from './past-log.ts';

const DAY_MS = 86_400_000;
/** `bluemarble player erasures` shows this as the author. */
const BY = 'restore';
const STANDING = { name: `${erasures.name}.standing`, shape: erasuresStanding };

export interface KnownErasures {
  /** The players whose erasure has begun. */
  readonly begun: ReadonlySet<number>;
  /** The times at which the other erasures are due, by player. */
  readonly waiting: ReadonlyMap<number, number>;
}

interface ErasureRow {
  readonly player: number;
  readonly number: number;
  readonly dueAtMs: number;
}

export function erasureRowsIn(log: PastLog): readonly ErasureRow[] {
  return [...rowsIn<ErasureRow>(log, `${erasures.name}.erasures`)];
}

export function erasuresIn(log: PastLog): KnownErasures {
  const rows = erasureRowsIn(log);
  return {
    begun: new Set(rows.filter(({ number }) => number > 0).map(({ player }) => player)),
    waiting: new Map(rows.filter(({ number }) => number === 0).map(({ player, dueAtMs }) => [player, dueAtMs])),
  };
}

export interface RepeatedErasures {
  /** They follow the cut. */
  readonly entries: readonly Entry[];
  /** The number of erasures that are due after them. */
  readonly due: number;
  /** The number of those that hadn't begun at the cut. */
  readonly added: number;
}

/** Applies entries to `cut` that bring its erasures to `latest`. A waiting erasure may become due up to a day later. */
export function repeatErasures(cut: PastLog, latest: KnownErasures, nowMs: number): RepeatedErasures {
  const { end } = cut;
  const before = erasuresIn(cut);
  const laterMs = Math.max(nowMs, end.timeMs);
  const added = new AddedEntries(cut);
  const append = (call: string, args: object, timeMs: number): void => {
    const refusal = added.add(erasures as Feature, call, args, timeMs);
    // One call covers all characters of an account, so the calls for the others are refused.
    invariant([undefined, 'no-erasure', 'already-erased'].includes(refusal), `the log takes erasures.${call}`);
  };
  // A cancellation keeps the cut's time. Otherwise, the erasure could become due first.
  for (const [player, dueAtMs] of before.waiting)
    if (latest.waiting.get(player) !== dueAtMs) append('keep', { player }, end.timeMs);
  const players = [...latest.begun.difference(before.begun)];
  for (let from = 0; from < players.length; from += REPEATED_MAX)
    append('repeat', { players: players.slice(from, from + REPEATED_MAX), by: BY }, laterMs);
  for (const [player, dueAtMs] of latest.waiting) {
    if (before.waiting.get(player) === dueAtMs || latest.begun.has(player)) continue;
    const days = Math.min(WAIT_DAYS_MAX, Math.max(0, Math.ceil((dueAtMs - laterMs) / DAY_MS)));
    append('erase', { player, by: BY, days }, laterMs);
  }
  const { begun, waiting } = erasuresIn(cut);
  const due = begun.size + [...waiting.values()].filter((dueAtMs) => dueAtMs <= laterMs).length;
  return { entries: added.entries, due, added: due - before.begun.size };
}

/** Names the logs that haven't applied the world's first `count` erasures, as far as this node can learn. */
export async function unerasedLogs(count: number, route: AskingRoute, topology: Topology): Promise<readonly string[]> {
  const group = homeIn(topology, erasures.name);
  if (group === undefined) return [];
  const standing = await askService(route, { group, mode: 'query' }, STANDING, {});
  const through = standing.kind === 'done' ? standing.value.logs.filter(({ upTo }) => upTo >= count) : [];
  const done = new Set(through.map(({ log }) => log));
  // All other logs wait for the log of accounts.
  const isAwaited = (log: number): boolean => !done.has(log) && (log === group || done.has(group));
  const logs = [...logsOf(topology), { number: STORE, name: STORE_NAME }];
  return logs.filter(({ number }) => isAwaited(number)).map(({ name }) => name);
}
