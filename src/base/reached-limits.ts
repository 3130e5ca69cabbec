// Counts each time that a limit drops or cuts something, where no caller can be refused.
//
// Any room calls `noteLimit`, also during a rule. A node takes the counts for its log and `status`, and `simulate` for a
// warning. `services/monitoring/limit-reports.ts` has the sentences.
// Invariant: no decision reads the counts, so copies and replays decide alike.
import { ruleUnderWay } from './rule-guard.ts';

export type Limit =
  | 'near-players'
  | 'waiting-meetings'
  | 'edge-sight'
  | 'path-search'
  | 'failed-tiles'
  | 'abandoned-bags'
  | 'walk-length'
  | 'refusal-detail'
  | 'event-names'
  | 'latest-events'
  | 'waiting-pushes'
  | 'pending-moves'
  | 'unread-pushes'
  | 'name-lookups'
  | 'listed-holdings'
  | 'listed-rows'
  | 'link-queue'
  | 'relayed-pushes'
  | 'edge-players'
  | 'unended-holds'
  | 'shown-gold'
  | 'unfilled-stacks'
  | 'delayed-requests'
  | 'carried-items'
  | 'staff-players'
  | 'rate-limits'
  | 'split-cells'
  | 'removed-maps'
  | 'leftover-rows'
  | 'line-places'
  | 'unsent-mails'
  | 'zone-erasures'
  | 'slot-repairs'
  | 'doubled-items'
  | 'lost-guilds'
  | 'staff-name'
  | 'item-kind'
  | 'compared-results'
  | 'lost-write-notices'
  | 'departed-players'
  | 'moved-rows'
  | 'stored-reason'
  | 'chat-history'
  | 'ended-sagas'
  | 'open-effects'
  | 'effect-tries'
  | 'season-wait'
  | 'appointments'
  | 'staff-calls'
  | 'undo-drafts'
  | 'undo-refunds'
  | 'renewed-keys'
  | 'earlier-names'
  | 'devices'
  | 'cases'
  | 'evidence'
  | 'staff-looks';

export interface ReachedLimit {
  readonly limit: Limit;
  /** The rule or the feature that reached it. It's empty if that is unknown. */
  readonly at: string;
  readonly times: number;
}

/** It holds one number for each limit and rule, however long nobody takes them. */
const counts = new Map<Limit, Map<string, number>>();

/** `at` must be a name from the world's code, or name goods that a loss has cost. It's never a player's text. */
export function noteLimit(limit: Limit, at: string = ruleUnderWay()): void {
  const byRule = counts.get(limit) ?? new Map<string, number>();
  counts.set(limit, byRule.set(at, (byRule.get(at) ?? 0) + 1));
}

/** Returns the first `max` items, and notes the limit if there are more. */
export function firstWithin<Item>(items: readonly Item[], max: number, limit: Limit, at?: string): readonly Item[] {
  if (items.length <= max) return items;
  noteLimit(limit, at);
  return items.slice(0, max);
}

/** Returns the last `max` items, and notes the limit if there are more. */
export function lastWithin<Item>(items: readonly Item[], max: number, limit: Limit, at?: string): readonly Item[] {
  if (items.length <= max) return items;
  noteLimit(limit, at);
  return items.slice(items.length - max);
}

/** Returns the amount up to `max`, and notes the limit if it's larger. */
export function amountWithin(amount: number, max: number, limit: Limit): number {
  if (amount <= max) return amount;
  noteLimit(limit);
  return max;
}

/** Cuts a text that logs store, and notes the limit. It adds no dots, because old entries must replay alike. */
export function textWithin(text: string, max: number, limit: Limit): string {
  if (text.length > max) noteLimit(limit);
  return text.slice(0, max);
}

/** Returns the limits that this process has reached since the last call. */
export function takeReachedLimits(): readonly ReachedLimit[] {
  if (counts.size === 0) return [];
  const all = [...counts].flatMap(([limit, byRule]) => Array.from(byRule, ([at, times]) => ({ limit, at, times })));
  counts.clear();
  return all;
}
