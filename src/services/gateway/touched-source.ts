// Finds the watched results that are out of date, for a feature that reports its changes player by player.
//
// `live-queries.ts` hands in the log's answers to `$touched`. Each result remembers up to which entry it was checked.
// The next question starts at the lowest of these. So a result that arrives late misses no change.
import { playerPart, type TouchedResult } from '../../wire/clients/live-queries.ts';
import { LiveSource, type SeenQuery } from './live-source.ts';

export class TouchedSource extends LiveSource {
  /** Returns the entry after which the log should report changes. */
  get checkedUpTo(): number {
    let lowest = Number.MAX_SAFE_INTEGER;
    for (const { seen } of this.queries)
      if (seen !== undefined && seen.untilMs > 0) lowest = Math.min(lowest, seen.order);
    return lowest;
  }

  /** Takes the log's answer, which covers the entries after `after` and up to `order`. */
  touched({ knownAfter, players }: TouchedResult, { after, order }: { after: number; order: number }): void {
    const orders = new Map(players.map((each) => [playerPart(each.player), each.order]));
    // A log that was restored has other entries at the same positions.
    const isRewound = after !== Number.MAX_SAFE_INTEGER && order < after;
    for (const { seen } of this.queries) {
      if (seen === undefined || seen.order < after) continue;
      const isTouched = seen.reads?.some((part) => (orders.get(part) ?? 0) > seen.order) ?? orders.size > 0;
      if (isTouched || isRewound || knownAfter > seen.order) seen.untilMs = 0;
      else seen.order = Math.max(seen.order, order);
    }
  }

  override isStale({ seen }: SeenQuery, nowMs: number): boolean {
    return seen === undefined || (nowMs >= seen.restsUntilMs && seen.untilMs <= nowMs);
  }
}
