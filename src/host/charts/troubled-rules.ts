// Merges the errors and slow calls of all nodes into one list of rules. It's pure.
//
// `chart-reader.ts` calls it. Every copy of a log runs each entry, so one entry counts once, however many nodes name it.
import type { Rewind } from '../../services/topology/rewind.ts';
import { DAY_MS } from '../../wire/accounts/attendance-calls.ts';
import type { TroubledRule } from '../../wire/staff/charts.ts';
import { type Incident, INCIDENTS_MAX, type RuleIncidents } from '../../wire/status/incidents.ts';

export function troubledRulesOf(seen: readonly RuleIncidents[], fromDay: number): readonly TroubledRule[] {
  return Map.groupBy(seen, ({ kind, rule }) => `${kind} ${rule}`)
    .values()
    .flatMap((alike) => {
      const [{ kind, rule, error } = alike[0] as RuleIncidents] = alike.toSorted((a, b) => lastOf(b) - lastOf(a));
      const latest = latestOf(alike, fromDay * DAY_MS);
      const days = daysOf(alike).filter(({ day }) => day >= fromDay);
      if (latest[0] === undefined) return [];
      const count = days.reduce((sum, day) => sum + day.count, 0);
      const players = new Set(latest.flatMap(({ player }) => (player > 0 ? [player] : []))).size;
      const longestMs = kind === 'slow' ? Math.max(...latest.map(({ tookMs = 0 }) => tookMs)) : undefined;
      return [{ kind, rule, count, days, players, lastAtMs: latest[0].atMs, longestMs, error, latest }];
    })
    .toArray()
    .toSorted((one, other) => other.lastAtMs - one.lastAtMs);
}

/** After a restore or a loss, the number of a lost entry names another call. */
export function withoutLostReplays(
  seen: readonly RuleIncidents[],
  rewind: Rewind | undefined,
): readonly RuleIncidents[] {
  if (rewind === undefined) return seen;
  const mayBeLost = ({ atMs }: Incident): boolean => atMs < rewind.atMs && atMs > (rewind.kept?.toMs ?? 0);
  return seen.map((each) => ({
    ...each,
    latest: each.latest.map((incident) => (mayBeLost(incident) ? { ...incident, replay: undefined } : incident)),
  }));
}

/** Leaves out all that could tell of a player. */
export function withoutPlayers({ error: _, latest, ...rule }: TroubledRule): TroubledRule {
  return { ...rule, latest: latest.map((incident) => ({ ...incident, player: 0 })) };
}

function lastOf({ latest }: RuleIncidents): number {
  return latest.at(-1)?.atMs ?? 0;
}

/** Of the copies that ran one entry, the slowest counts. */
function latestOf(alike: readonly RuleIncidents[], fromMs: number): readonly Incident[] {
  const incidents = new Map<unknown, Incident>();
  for (const { isEntry, log, latest } of alike) {
    for (const incident of latest.filter(({ atMs }) => atMs >= fromMs)) {
      const { atMs, player, replay, tookMs = 0 } = incident;
      const key = isEntry ? `${log} ${replay} ${atMs} ${player}` : incident;
      if (tookMs >= (incidents.get(key)?.tookMs ?? 0)) incidents.set(key, incident);
    }
  }
  return [...incidents.values()].toSorted((one, other) => other.atMs - one.atMs).slice(0, INCIDENTS_MAX);
}

/** A copy may have missed entries, so the highest count of a log is the best. Nodes share no queries. */
function daysOf(alike: readonly RuleIncidents[]): TroubledRule['days'] {
  const counts = new Map<number, Map<unknown, number>>();
  for (const each of alike) {
    const source = each.isEntry ? each.log : each;
    for (const [day, count] of each.days) {
      const sources = counts.get(day) ?? new Map<unknown, number>();
      counts.set(day, sources.set(source, Math.max(count, sources.get(source) ?? 0)));
    }
  }
  return Array.from(counts, ([day, sources]) => {
    return { day, count: sources.values().reduce((sum, count) => sum + count, 0) };
  }).toSorted((one, other) => one.day - other.day);
}
