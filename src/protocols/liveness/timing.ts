// How often nodes send heartbeats, how long a lease lasts, and how patient witnesses are.
//
// Witnesses across the planet must allow for long round trips. Witnesses within one site needn't.
// Invariant: a witness waits longer than a lease before it reports a node as failed.
import { BEAT_MS, DETECTOR_LIMITS, type DetectorLimits } from './detector.ts';
import { LEASE_MS } from './lease.ts';

export interface Timing {
  readonly beatMs: number;
  readonly leaseMs: number;
  readonly detector: DetectorLimits;
}

export const WORLD_TIMING: Timing = { beatMs: BEAT_MS, leaseMs: LEASE_MS, detector: DETECTOR_LIMITS };

const SITE_BEAT_MS = 125;

/** Heartbeats are so frequent that lost ones cause no failover, and neither does a pause of less than a second. */
export const SITE_TIMING: Timing = {
  beatMs: SITE_BEAT_MS,
  leaseMs: 750,
  detector: { ...DETECTOR_LIMITS, beatMs: SITE_BEAT_MS, suspectMs: 875, failMs: 1_125, gapMs: 625 },
};
