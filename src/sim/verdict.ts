// Describes what one simulated run reports: its marks while it runs, and its verdict.
import type { EconomyActivity } from '../world/checks/economy-activity.ts';
import type { Subject } from './checks/unchecked.ts';
import type { Invariant } from './checks/violation.ts';
import type { ClusterLook } from './cluster/levels.ts';
import type { ChangeCounts } from './nemesis/growth.ts';

export interface Verdict {
  readonly result: 'ok' | 'safety' | 'liveness';
  readonly invariant: Invariant | undefined;
  readonly what: string;
  readonly steps: number;
  readonly virtualMs: number;
  /** Equal for equal seeds, on every machine. */
  readonly digest: string;
  readonly decided: number;
  /** Counts by feature the calls that it decided itself. Calls that the log refused earlier don't count. */
  readonly decidedOf: Readonly<Record<string, number>>;
  /** Lists the subjects whose checks had something to check in this run. */
  readonly exercised: readonly Subject[];
  /** Counts the changes of the topology and the publishes that were finished. */
  readonly changes: ChangeCounts;
  readonly unavailable: number;
  readonly uncertain: number;
  /** Counts what happened in a world with a catalogue or with requests. */
  readonly economy?: EconomyActivity;
  /** After a lost site, the oldest lost call was made this long before the loss: in that realm, and in the others. */
  readonly lostPlayMs?: { readonly there: number; readonly elsewhere: number };
}

/** Told of everything worth a mark in a timeline; lane 0 is the whole world. `look`: what it is like at that moment. */
export type Note = (atMs: number, lane: number, what: string, look: () => ClusterLook) => void;
