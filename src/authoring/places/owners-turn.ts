// Runs a player's timer with `locates` in the log whose primary sees that player.
//
// `turns.ts` asks in a log with zones. On maps, no primary sees beyond its own maps. So while a player's rows lie in
// another log, or the player changes logs, the timer would take them for offline.
import type { NearPlayer } from '../../wire/space/turns.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { visitorsIn } from '../../world/visits/region-visits.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { mustLocate } from './looks.ts';
import type { DueRun } from '../core/plan.ts';
import type { Row } from '../core/rows.ts';
import { ground } from '../zones/rule-ground.ts';
import { zonedRulesOf } from '../zones/zoned-rules.ts';

export function withOwnerSeen<Rule extends DueRun & { readonly table: string }>(
  { call, reading }: FeatureState,
  rule: Rule,
  located: readonly NearPlayer[] | undefined,
  entry: EntryContext,
): Rule {
  if (rule.locates === undefined) return rule;
  const mustWait = (row: Row): boolean => {
    const owner = zonedRulesOf(call)?.ownerOf(rule.table, row);
    if (owner === undefined || visitorsIn(runningFeaturesOf(entry))?.players.has(owner) !== true) return false;
    if (!ground.startAtPlayer(owner)) return false;
    if (ground.followPlayer()) return true;
    if (located?.some(({ player }) => player === owner) === true) return false;
    const isMissed = mustLocate(rule.at, rule, { ...reading, now: entry.nowMs }, row).includes(owner);
    if (isMissed) ground.wait();
    return isMissed;
  };
  const run: DueRun['run'] = (context, row, player) =>
    mustWait(row as Row) ? undefined : rule.run(context, row, player);
  return { ...rule, run };
}
