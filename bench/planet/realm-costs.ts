// Compares what a player costs their realm in worlds of different sizes.
//
// It leaves out the first realm, whose nodes also run the worldwide logs. It subtracts no idle work, because that may
// grow with the world too.
import { realmOfLog, realmOfSite } from '../../src/services/topology/realms.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import type { Row } from '../spread.ts';
import { sumOf } from './log-counts.ts';
import { shown, type Stretch } from './report.ts';

const JUDGED = ['entries', 'queries', 'messages'];
const CHANGE_MAX = 0.1;
/** Rarer kinds of messages get no row. */
const SHOWN_MIN = 0.01;

/** Has each count for a player's second, by name. */
export type Costs = ReadonlyMap<string, number>;

export interface SizedCosts {
  readonly realms: number;
  /** Has the costs of each run. */
  readonly runs: readonly Costs[];
}

/** `players` play in each realm. */
export function realmCosts(topology: Topology, { work, inRealms, seconds }: Stretch, players: number): Costs {
  const isAdded = (log: number): boolean => {
    const site = topology.groups.find(({ number }) => number === log)?.site;
    return typeof (site === undefined ? realmOfLog(topology, log) : realmOfSite(topology, site))?.site === 'string';
  };
  const logs = [...work].flatMap(([log, counts]) => (isAdded(log) ? counts : []));
  const totals: [string, number][] = [
    ['entries', sumOf(logs.map(({ entries }) => sumOf(entries.values())))],
    ['queries', sumOf(logs.map(({ queries }) => queries))],
    ['messages', sumOf(inRealms.values())],
    ...[...inRealms].sort(([, one], [, other]) => other - one),
  ];
  const playerSeconds = ((topology.realms?.length ?? 1) - 1) * players * seconds;
  return new Map(totals.map(([name, total]) => [name, total / playerSeconds]));
}

export function costRows(sizes: readonly SizedCosts[]): Row[] {
  const names = new Set(sizes.flatMap(({ runs }) => runs.flatMap((costs) => [...costs.keys()])));
  return [...names]
    .filter((name) => sizes.some((size) => meanOf(size, name) >= SHOWN_MIN))
    .map((name) => ({
      count: JUDGED.includes(name) ? name : `messages: ${name}`,
      ...Object.fromEntries(sizes.map((size) => [`${size.realms} realms`, shown(meanOf(size, name))])),
    }));
}

/** Returns a sentence for each count that is more than a tenth off that of the first size. */
export function changedCosts([first, ...others]: readonly SizedCosts[]): readonly string[] {
  if (first === undefined) return [];
  return others.flatMap((size) =>
    JUDGED.flatMap((name) => {
      const change = meanOf(size, name) / meanOf(first, name) - 1;
      if (Math.abs(change) <= CHANGE_MAX) return [];
      return `a realm's ${name} change by ${Math.round(change * 100)} % from ${first.realms} to ${size.realms} realms`;
    }),
  );
}

function meanOf({ runs }: SizedCosts, name: string): number {
  return sumOf(runs.map((costs) => costs.get(name) ?? 0)) / runs.length;
}
