// Estimates from a load test what 1,000 players online need.
//
// `load-lines.ts` prints it, and `world load --json` has it as `price`. It's pure.
// An idle world has a cost of its own. So the estimate adds to the last step what each further player has cost since the
// step before it.
import type { LoadStep } from './load-report.ts';

export const PRICED_PLAYERS = 1_000;
const MONTH_SECONDS: number = 30 * 86_400;

/** The players are online day and night. A figure is `null` if the system doesn't report it. */
export interface LoadPrice {
  readonly players: number;
  readonly cores: number;
  readonly memoryBytes: number;
  readonly diskBytesPerSecond: number | null;
  readonly auditLogBytesPerMonth: number | null;
  /** The servers send this much to players. */
  readonly trafficBytesPerMonth: number;
}

export function needsNoEstimate({ players }: LoadStep): boolean {
  return players >= PRICED_PLAYERS;
}

/** Returns `null` unless a step had enough players, or the last two steps show what further players cost. */
export function priceOf(steps: readonly LoadStep[]): LoadPrice | null {
  const large = steps.find(needsNoEstimate);
  const [before, last] = large === undefined ? steps.slice(-2) : [undefined, large];
  if (last === undefined) return null;
  // A young world still compiles its code, which can hide all that further players cost.
  if (before !== undefined && last.cores <= before.cores) return null;
  const estimate = (totalOf: (step: LoadStep) => number): number => {
    if (before === undefined) return (totalOf(last) * PRICED_PLAYERS) / last.players;
    // Noise can make a larger step seem cheaper.
    const further = Math.max(0, (totalOf(last) - totalOf(before)) / (last.players - before.players));
    return totalOf(last) + further * (PRICED_PLAYERS - last.players);
  };
  const bytesIn = (seconds: number, of: 'diskBytes' | 'auditLogBytes' | 'receivedBytes'): number | null => {
    if ([before, last].some((step) => step?.perPlayerSecond[of] === null)) return null;
    const rate = estimate(({ players, perPlayerSecond }) => players * (perPlayerSecond[of] ?? 0));
    // Players share the writes to a disk. But a new player causes as much audit log and traffic as the others do.
    const least = of === 'diskBytes' ? 0 : PRICED_PLAYERS * (last.perPlayerSecond[of] ?? 0);
    return seconds * Math.max(rate, least);
  };
  const fewer = steps.filter((step) => !needsNoEstimate(step));
  return {
    players: PRICED_PLAYERS,
    cores: estimate(({ cores }) => cores),
    // A collection can make a larger step seem smaller.
    memoryBytes: Math.max(
      estimate(({ memoryBytes }) => memoryBytes),
      ...fewer.map(({ memoryBytes }) => memoryBytes),
    ),
    diskBytesPerSecond: bytesIn(1, 'diskBytes'),
    auditLogBytesPerMonth: bytesIn(MONTH_SECONDS, 'auditLogBytes'),
    trafficBytesPerMonth: bytesIn(MONTH_SECONDS, 'receivedBytes') ?? 0,
  };
}
