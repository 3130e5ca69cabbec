// Ends the locks whose outcome a loss has taken. Any other lock lasts until its outcome.
//
// `$orders` and `$replies` call it after a restore or an accepted loss. Neither says which outcomes are lost. So the
// log sends a probe behind them (`world/rewinds/outcome-probes.ts`), and only that probe's last lap ends a lock.
import { SHARDS } from '../../wire/economy/journeys.ts';
import { GOODS, ORDERS } from '../../wire/economy/orders.ts';
import { REQUESTS } from '../../wire/events/requests.ts';
import type { EntryContext, EventTaker } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { isRevised } from '../../world/core/revision.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import { learnedShards } from '../../world/homes/routes-feature.ts';
import { probeTaker, sendProbe, type Stop } from '../../world/rewinds/outcome-probes.ts';
import { HOPS_MAX } from '../../world/zones/waiting-events.ts';
import type { Zone } from '../../world/zones/zone.ts';
import { type Keeping, type PendingRows, PROBE_AFTER_MS, type WithPending } from './pending-rows.ts';

/** An order and its outcome wait in fewer places than this, until they're back in their region. */
const ECONOMY_LAPS = 12;
/** On each hop between zones, an outcome waits in a log's list, and then in its outbox. */
const ZONE_LAPS: number = 2 * HOPS_MAX;

export function doubtOutcomes({ pending }: WithPending, context: EntryContext): void {
  const { here, nowMs } = context;
  // The region's other logs may have locks of a record that this log has lost.
  const mayHaveLocks = pending.records.size > 0 || zoneOf(pending.feature, context) !== undefined;
  if (mayHaveLocks && isRevised(here, 'rows-taken-back')) pending.noteLoss(here.number, nowMs);
}

/** Returns a taker whose event counts as lost if an operator drops it. */
export function lostIfDropped<State extends WithPending>(taking: EventTaker<State>): EventTaker<State> {
  return { ...taking, dropped: (state, _args, context) => doubtOutcomes(state, context) };
}

/** Ends the pauses that are due, and sends a probe if a doubted row is. */
export function expirePending(pending: PendingRows, context: EntryContext): void {
  const [{ feature }, { here, nowMs }] = [pending, context];
  if (!pending.expire(nowMs)) return;
  const laps = ECONOMY_LAPS + (zoneOf(feature, context) === undefined ? 0 : ZONE_LAPS);
  // This time is well after the loss, and well before the probe, even if the logs' clocks differ.
  const upToMs = nowMs - PROBE_AFTER_MS / 2;
  sendProbe({ upToMs, stops: [{ log: here.number, feature }], lapsLeft: laps }, context);
}

/** Takes a probe in a region's log or a zone. */
export function regionProbeTaker<State extends WithPending>(feature: Keeping): EventTaker<State> {
  return probeTaker<State>(feature, {
    held(_state, _probe, context) {
      const { letters = [], waiting = [], backlog = [] } = zoneOf(feature, context)?.state ?? {};
      return [...letters, ...[...waiting].filter(({ taker }) => taker === feature), ...backlog].map(({ id }) => id);
    },
    visit({ pending }, { upToMs, lapsLeft }, context) {
      // A later loss may have brought work back behind the probe. That loss gets its own.
      if ((pending.lossMs ?? 0) > upToMs) return undefined;
      // A row that is between two logs in the last lap must cause another probe.
      if (lapsLeft > 0) pending.doubt(upToMs, context.nowMs);
      else pending.giveUp(upToMs);
      return [...regionStops(feature, context), ...economyStops(feature, context)];
    },
  });
}

/** Returns `undefined` unless the feature runs in zones. */
function zoneOf(feature: Keeping, context: EntryContext): Zone | undefined {
  const zone = zoneHooksOf(context)?.zone as Zone | undefined;
  return zone?.zoned.some((part) => part.feature.name === feature) === true ? zone : undefined;
}

/** The region's log knows each zone that has ever run a rule, and so each spare one. */
function regionStops(feature: Keeping, context: EntryContext): readonly Stop[] {
  const zone = zoneOf(feature, context);
  const logs = zone === undefined ? [] : [zone.region, ...Array.from(zone.state.peers, ({ log }) => log)];
  return logs.map((log) => ({ log, feature }));
}

/** Lists the shards to which this log sends its work. */
function economyStops(feature: Keeping, context: EntryContext): readonly Stop[] {
  const { here } = context;
  const at = (taker: Stop['feature'], logs: readonly (number | undefined)[]): readonly Stop[] =>
    logs.filter((log) => log !== undefined).map((log) => ({ log, feature: taker }));
  if (feature === ORDERS) return at(GOODS, [here.realm?.shard ?? here.homeOf(GOODS)]);
  const homes = here.realm === undefined ? learnedShards(runningFeaturesOf(context)) : [here.realm.shard];
  return [...at(REQUESTS, [here.homeOf(REQUESTS)]), ...at(SHARDS, homes ?? [])];
}
