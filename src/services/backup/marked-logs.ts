// Begins a moment on request, in the logs that a node leads, and cuts a stored log there.
//
// `bluemarble backup FOLDER` asks every node, and then cuts each log's files before that marker. No entry waits for it,
// and the continuous backup may be on or off.
import { momentAt, momentOfEntry, momentOfState } from '../../base/moment.ts';
import type { BackedLog } from '../../runtime/backed-log.ts';
import { listCheckpoints } from '../../runtime/checkpoints.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { Clock, ReadDisk } from '../../runtime/ports.ts';
import type { StoredState } from '../../runtime/stored-log.ts';

/** A log that takes longer has lost its majority, or its leader. The command then asks again. */
const MARKED_MS_MAX = 3_000;
const POLL_MS = 5;

export interface MarkedLogs {
  /** The cut at this moment has all entries that the node has appended so far. */
  readonly next: number;
  readonly hasStore: boolean;
  /** Each of these logs has the marker among its entries up to `committed`. */
  readonly logs: readonly { readonly log: number; readonly committed: number }[];
}

/** With the moment 0, it changes nothing, and only returns `next`. */
export async function markLogs(
  { clock, moment, hasStore }: { readonly clock: Clock; readonly moment: NodeMoment; readonly hasStore: boolean },
  logs: readonly BackedLog[],
  wanted: number,
): Promise<MarkedLogs> {
  moment.reach(wanted);
  const untilMs = clock.monotonicMs() + MARKED_MS_MAX;
  const mark = async (log: BackedLog): Promise<MarkedLogs['logs']> => {
    log.appendMarker();
    // A primary applies entries before their commit.
    for (let applied = Infinity; log.leads() && clock.monotonicMs() < untilMs; await pauseFor(clock, POLL_MS)) {
      if (log.state.moment >= wanted) applied = Math.min(applied, log.state.mark.index);
      if (log.committed() >= applied) return [{ log: log.number, committed: log.committed() }];
    }
    return [];
  };
  const marked = await Promise.all(logs.filter((log) => wanted > 0 && log.leads()).map(mark));
  return { next: Math.max(moment.now, momentAt(clock.wallMs())) + 1, hasStore, logs: marked.flat() };
}

/** Hides the log's checkpoints that include the moment's marker, so that a reader takes an earlier one. */
export function diskBefore(
  disk: ReadDisk,
  log: { readonly name: string; readonly world: string },
  moment: number,
): ReadDisk {
  const checkpoints = listCheckpoints(disk, log.name, log.world);
  const later = new Set(checkpoints.flatMap(({ name, mark }) => (momentOfState(mark) >= moment ? name : [])));
  const names = (): readonly string[] => disk.names().filter((name) => !later.has(name));
  return { names, path: (name) => disk.path(name), read: (name) => disk.read(name) };
}

/** Returns the log up to the moment's marker, or `undefined` if its committed entries lack that marker. */
export function cutBefore(
  { snapshot, entries }: StoredState,
  moment: number,
  committed: number,
): StoredState | undefined {
  const marker = entries.findIndex((entry) => momentOfEntry(entry) >= moment);
  return (entries[marker]?.index ?? Infinity) > committed ? undefined : { snapshot, entries: entries.slice(0, marker) };
}
