// Gives a simulated world the shards of releases before 0.3.0, which stored worlds keep until they switch.
import type { SimulateOptions } from '../../src/sim/simulate/index.ts';

export function olderShards(shards: number): SimulateOptions {
  return { shards, hasOlderShards: true } as SimulateOptions;
}
