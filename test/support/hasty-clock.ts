// A clock for tests of commands that retry: every deadline has passed at the next look, so they try only once.
import { systemClock } from '../../src/adapters/node/clock.ts';
import type { Clock } from '../../src/runtime/ports.ts';

let nowMs = 0;

export const HASTY: Clock = { ...systemClock, monotonicMs: () => (nowMs += 1_000_000) };
