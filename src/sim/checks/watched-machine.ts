// A state machine whose replies and states are compared with those of the other copies.
//
// The checkers of groups and of regions hand them to the shipped drivers.
import { crc32c } from '../../base/crc32c.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import { isHashPlace } from '../../runtime/checkpoint-walk.ts';
import { watchedMachine } from '../../runtime/watched-machine.ts';
import { SIM_HASHED_BYTES } from '../machine/rotten-memory.ts';
import type { LogHistory } from './log-history.ts';

export interface Compared {
  readonly node: number;
  readonly history: LogHistory;
  /** Copies compare their whole states after each entry with such a number, or more rarely if they're large, */
  readonly every: number;
  /** and after each entry while these have fewer bytes, so that the first one that parts copies is found. */
  readonly smallBytes: number;
  /** Before an entry is applied, and when one was for the first time anywhere. */
  readonly applies?: () => void;
  readonly isFirst?: (index: number) => void;
  readonly asked?: (request: Uint8Array) => void;
}

/** A copy's machine: what it replies and becomes is held against the other copies of its log. */
export function comparedMachine(
  machine: StateMachine,
  { node, history, every, smallBytes, ...on }: Compared,
): StateMachine {
  // All copies know it from the same places, so that they look at the same entries.
  let bytes = 0;
  const places = { stateHashEvery: every, hashedBytesPerEntry: SIM_HASHED_BYTES };
  return watchedMachine(machine, {
    apply: (entry) => {
      on.applies?.();
      const applied = machine.apply(entry);
      if (history.applies(node, entry, applied)) on.isFirst?.(entry.index);
      if (isHashPlace(entry.index, bytes, places) || bytes < smallBytes) {
        const state = machine.snapshot();
        bytes = state.length;
        history.hashes(node, entry.index, crc32c(state));
      }
      return applied;
    },
    query: (request, index, timeMs) => {
      on.asked?.(request);
      return machine.query(request, index, timeMs);
    },
  });
}
