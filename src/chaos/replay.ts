// A log fed through fresh state machines, to be compared with what its copies answered.
//
// `own-truth.ts` calls it when a drill is over. One machine takes the log from its first entry to its last. A
// second one is saved and loaded again and again on its way, as copies are that crash and come back: what a
// feature forgets in between shows although no node of the drill happened to need a checkpoint.
import { isEqual } from '../base/bytes.ts';
import type { LateAnswer, StateMachine } from '../protocols/state-machine.ts';
import type { TapRecord } from '../wire/status/tap.ts';
import type { FeatureVersions } from '../world/core/feature-versions.ts';
import type { VersionedMachine } from '../world/group-machine.ts';

/** How often the second machine is saved and loaded, at even distances. */
const LOADS = 32;

/** Asks the state by this time of the log. */
export type QueryAt = (request: Uint8Array, timeMs: number) => Uint8Array;

export interface ReplayOptions {
  /** A new one each time it is called. */
  readonly machine: () => Pick<VersionedMachine, 'machine' | 'featureVersions'>;
  /** From the first on. */
  readonly entries: readonly TapRecord[];
  /** Called with the state as it is once the entry is applied, and the rules that are in force then. */
  readonly applied: (query: QueryAt, index: number, rules: FeatureVersions) => void;
  /** Called for each answer that the entry at `index` gives to an earlier command. */
  readonly answeredLate?: (late: LateAnswer, index: number) => void;
}

export interface Replayed {
  /** The first entry that is answered otherwise by a machine of the same features. */
  readonly wrong: Wrong | undefined;
  /** The first one that is, once the state was saved and loaded. */
  readonly forgotten: Wrong | undefined;
  /** Why a state could not be taken over from its bytes, or was another one afterwards. */
  readonly unloadable: string | undefined;
}

export interface Wrong {
  readonly entry: TapRecord;
  readonly reply: Uint8Array;
  /** Where it was saved and loaded last. */
  readonly loadedAt: number;
}

/** Whatever a feature throws here it would throw on each node: it is handed on. */
export function replay({ machine: make, entries, applied, answeredLate }: ReplayOptions): Replayed {
  const { machine, featureVersions } = make();
  let wrong: Wrong | undefined;
  for (const entry of entries) {
    wrong ??= misapplied(machine, entry, 0, answeredLate);
    applied((request, timeMs) => machine.query(request, entry.index, timeMs), entry.index, featureVersions());
  }
  if (wrong !== undefined) return { wrong, forgotten: undefined, unloadable: undefined };
  return { wrong, ...replayWithLoads(() => make().machine, entries) };
}

function replayWithLoads(
  make: () => StateMachine,
  entries: readonly TapRecord[],
): Pick<Replayed, 'forgotten' | 'unloadable'> {
  const distance = Math.ceil(entries.length / LOADS);
  let machine = make();
  let loadedAt = 0;
  for (const [at, entry] of entries.entries()) {
    const forgotten = misapplied(machine, entry, loadedAt);
    if (forgotten !== undefined) return { forgotten, unloadable: undefined };
    if (at % distance !== 0) continue;
    loadedAt = entry.index;
    const saved = machine.snapshot();
    machine = make();
    const unloadable = notTaken(machine, saved);
    if (unloadable === undefined) continue;
    return { forgotten: undefined, unloadable: `the state after ${loadedAt} ${unloadable}` };
  }
  return { forgotten: undefined, unloadable: undefined };
}

function misapplied(
  machine: StateMachine,
  entry: TapRecord,
  loadedAt: number,
  answeredLate?: ReplayOptions['answeredLate'],
): Wrong | undefined {
  const { index, timeMs, applied } = entry;
  if (applied === undefined) return undefined;
  const { reply, late = [] } = machine.apply({ index, timeMs, command: applied.command });
  for (const each of late) answeredLate?.(each, index);
  return isEqual(reply, applied.reply) ? undefined : { entry, reply, loadedAt };
}

function notTaken(machine: StateMachine, saved: Uint8Array): string | undefined {
  try {
    machine.restore(saved);
  } catch (cause) {
    return `can't be loaded: ${cause instanceof Error ? cause.message : String(cause)}`;
  }
  return isEqual(machine.snapshot(), saved) ? undefined : 'is other bytes once it was saved and loaded';
}
