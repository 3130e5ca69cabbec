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

/** A node fails after four missed heartbeats and a half, as in `WORLD_TIMING`. So lost messages do no more harm. */
export const SITE_TIMING: Timing = {
  beatMs: 250,
  leaseMs: 750,
  detector: { ...DETECTOR_LIMITS, suspectMs: 875, failMs: 1_125, gapMs: 625 },
};
