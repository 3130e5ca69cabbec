// Says how often a backup stores objects, in play and at rest, and how many requests that makes.
//
// Nodes follow these times. `status` and `backup --to` show the estimate.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import { type BackupPlan, DEFAULT_LOSS_MS } from '../topology/backup-plan.ts';

const HOUR_MS = 3_600_000;
const MONTH_MS: number = 720 * HOUR_MS;
/** A resting world still stores a moment this often, which names its new bases. */
export const REST_MS_MAX = 900_000;
/** A reader fetches at most this many bundles besides the index. */
export const INDEX_EVERY_BUNDLES = 30;
/** A rider's index costs as much as three shared uploads, so it comes more rarely. */
export const INDEX_EVERY_PARCELS = 150;
export const BASE_EVERY_MS: number = HOUR_MS;
const SWEEP_EVERY_MS = 600_000;

export interface Pace {
  /** In play, each node makes a bundle this often. */
  readonly bundleMs: number;
  /** A rest ends after this time. */
  readonly restMs: number;
  readonly sweepMs: number;
  readonly sweepAtRestMs: number;
}

/** The rest of the allowed loss is for the next marker, its way to all nodes, and the upload. */
export function paceOf({ keepMs, lossMs = DEFAULT_LOSS_MS }: BackupPlan): Pace {
  const within = (ms: number): number => Math.min(ms, keepMs / 4);
  const moments = 1 + Math.floor(within(lossMs - DEFAULT_LOSS_MS) / MOMENT_EVERY_MS);
  return {
    bundleMs: moments * MOMENT_EVERY_MS,
    restMs: within(REST_MS_MAX),
    sweepMs: within(SWEEP_EVERY_MS),
    sweepAtRestMs: within(HOUR_MS),
  };
}

export interface WorldSize {
  /** Counts the nodes that hold a log. */
  readonly nodes: number;
  /** Counts those of them that store bundles: one for each machine, once the upgrade is finished. */
  readonly carriers: number;
  /** Counts the groups, regions and zones. */
  readonly logs: number;
  readonly storeCopies: number;
}

/** Estimates the PUT and LIST requests of 30 days. It takes each state to fit one object. */
export function monthlyWrites(plan: BackupPlan, size: WorldSize): { readonly idle: number; readonly inPlay: number } {
  const { bundleMs, restMs, sweepMs, sweepAtRestMs } = paceOf(plan);
  const { nodes, carriers, logs, storeCopies } = size;
  // An index comes with its spare and a check. A base comes with a listing and a piece of its audit log.
  const round = carriers * (1 + 3 / INDEX_EVERY_BUNDLES) + ((nodes - carriers) * 3) / INDEX_EVERY_PARCELS;
  const bases = (3 * logs + storeCopies) / Math.min(BASE_EVERY_MS, plan.keepMs / 2);
  const sweep = 4 + 3 * nodes;
  const monthly = (perMs: number): number => Number((perMs * MONTH_MS).toPrecision(2));
  return {
    // The end of a rest takes two moments and a note.
    idle: monthly((2 * round + 1) / restMs + bases + sweep / sweepAtRestMs),
    inPlay: monthly(round / bundleMs + bases + sweep / sweepMs),
  };
}
