// Finds the part of a log that a replay needs, on the disks of the log's copies.
//
// It only reads, so nodes may be running. `call-sources.ts` hands it this machine's disks, then fetched ones.
import { following, readCheckpoint } from '../../runtime/checkpoints.ts';
import type { ReadDisk } from '../../runtime/ports.ts';
import {
  endOfState,
  type RegionName,
  type StoredCopy,
  storedCopy,
  type StoredState,
} from '../../runtime/stored-log.ts';

/** A replay needs a state of entry `from` or an earlier one, and then all entries up to `to`. */
export interface WantedSpan {
  readonly from: number;
  readonly to: number;
}

export interface DiskHistory {
  /** It ends with entry `to`. */
  readonly history: StoredState | undefined;
  /** The last entry that any of the disks has. */
  readonly last: number;
}

/** Without a span, it finds the newest state. */
export function historyOnDisks(disks: readonly ReadDisk[], log: RegionName, span?: WantedSpan): DiskHistory {
  const copies = disks.flatMap((disk) => {
    const copy = storedCopy(disk, log);
    const end = copy.recovered && (copy.recovered.entries.at(-1) ?? copy.recovered.snapshot);
    return end === undefined ? [] : [{ copy, end }];
  });
  // A copy that ends in an earlier term may hold entries that the log has given up.
  const term = Math.max(0, ...copies.map(({ end }) => end.term));
  const current = copies.filter(({ end }) => end.term === term);
  const last = Math.max(0, ...current.map(({ end }) => end.index));
  if (span === undefined && last === 0) return { history: undefined, last };
  const histories = current.values().map(({ copy }) => historyIn(copy, log.world, span ?? { from: last, to: last }));
  return { history: histories.find((history) => history !== undefined), last };
}

function historyIn({ disk, files, recovered }: StoredCopy, world: string, span: WantedSpan): StoredState | undefined {
  if (recovered === undefined) return undefined;
  for (const { name, mark } of files.toReversed()) {
    if (mark === undefined || mark.index > span.from) continue;
    const entries = following(recovered, mark);
    const end = recovered.entries.at(-1) ?? recovered.snapshot;
    if (entries.length > 0 || (mark.index === end.index && mark.term === end.term))
      return cutTo({ snapshot: readCheckpoint(disk, name, world), entries }, span);
  }
  return recovered.snapshot.index === 0 ? cutTo({ snapshot: undefined, entries: recovered.entries }, span) : undefined;
}

/** Returns `undefined` unless the stored part of a log covers the span. */
export function cutTo(stored: StoredState | undefined, { from, to }: WantedSpan): StoredState | undefined {
  if (stored === undefined || (stored.snapshot?.index ?? 0) > from || endOfState(stored).index < to) return undefined;
  return { snapshot: stored.snapshot, entries: stored.entries.filter(({ index }) => index <= to) };
}
