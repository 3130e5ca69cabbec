// Finds out whether the archive has entries that the world has lost by a restore or an accepted loss.
//
// `projector.ts` asks before it enters a log. Such an archive would skip new entries that have the positions of lost
// ones, and then mix two histories. A log's time never runs backwards. So the archive has another history if the audit
// log has a later line at or before the archive's position, or passes that position without a line. The archive
// may also stand at a checkpoint's mark, which is no line. That raises no alarm if the mark is clearly older than the
// backup. After a loss nobody knows how old it must be, so the alarm may be false. A rebuild ends it.
import type { AuditLogReader } from '../../adapters/node/audit/audit-log-file.ts';
import { readJson } from '../../adapters/node/files/process-files.ts';
import type { ArchivedLog } from '../../runtime/ports.ts';
import type { Rewind } from '../../services/topology/rewind.ts';
import { parseTopology } from '../../services/topology/topology.ts';
import { TOPOLOGY_FILE } from '../core/world-folder.ts';

/** How many entries before the archive's position are read first, and by how much that grows while none is found. */
const WINDOW = 1_024;
const WINDOW_GROWTH = 32;

/** An entry may get its time before a backup's pause, and be decided after it. Clocks of machines differ, too. */
const UNDECIDED_MS_MAX = 10_000;

type Reader = Pick<AuditLogReader, 'after'>;

export class LostHistory {
  readonly #readers: readonly { readonly reader: Reader; readonly readUpTo: Map<string, number> }[];
  readonly #rewind: () => Rewind | undefined;
  /** By log: the position and time at which the archive was found to have lost entries. */
  readonly #found = new Map<string, ArchivedLog>();

  /** Nobody else may use `readers`, since each remembers where it stands. */
  constructor(readers: readonly Reader[], rewind: () => Rewind | undefined) {
    this.#readers = readers.map((reader) => ({ reader, readUpTo: new Map() }));
    this.#rewind = rewind;
  }

  /** Returns why nothing more may be entered, or `undefined`. */
  faultIn(log: string, standing: ArchivedLog): string | undefined {
    const { place, atMs } = standing;
    const rewind = this.#rewind();
    if (place === 0 || rewind === undefined || atMs >= rewind.atMs) return undefined;
    const asked = { ...standing, mayBeMark: isInBackup(atMs, rewind) };
    const known = this.#found.get(log);
    const isKnown = known?.place === place && known.atMs === atMs;
    if (!isKnown && !this.#readers.some((each) => hasOtherLines(each, log, asked))) return undefined;
    this.#found.set(log, standing);
    return (
      `it has entries of ${log} that this world has lost, and takes no more. Copy it if you need those entries, ` +
      'then run `bluemarble world archive --rebuild`, or name an empty database'
    );
  }
}

/** Reads it from the file, because a running world may accept a loss. */
export function rewindIn(worldFolder: string): Rewind | undefined {
  const file = readJson(worldFolder, TOPOLOGY_FILE);
  return file.kind === 'json' ? parseTopology(file.value).rewind : undefined;
}

/** Whether the backup surely has an entry of this time. An earlier rewind may have lost one from before it. */
function isInBackup(atMs: number, { kept }: Rewind): boolean {
  if (kept === null || atMs > kept.toMs - UNDECIDED_MS_MAX) return false;
  return kept.signedFor === null || (kept.fromMs > 0 && atMs >= kept.fromMs);
}

function hasOtherLines(
  { reader, readUpTo }: { readonly reader: Reader; readonly readUpTo: Map<string, number> },
  log: string,
  { place, atMs, mayBeMark }: ArchivedLog & { readonly mayBeMark: boolean },
): boolean {
  let from = readUpTo.get(log) ?? startBefore(reader, log, place);
  while (from < place) {
    const page = reader.after(log, from);
    if (page.kind === 'end') break;
    if (page.kind === 'lines') {
      const lines = [...page.lines, { order: page.upTo, atMs: page.atMs }];
      if (lines.some((line) => line.order <= place && line.atMs > atMs)) return true;
      if (!mayBeMark && page.upTo > place && !lines.some((line) => line.order === place)) return true;
    }
    from = Math.max(from + 1, page.upTo);
  }
  readUpTo.set(log, from);
  return false;
}

/** The audit log may end long before the archive's position. */
function startBefore(reader: Reader, log: string, place: number): number {
  let window = WINDOW;
  while (window < place && reader.after(log, place - window).kind === 'end') window *= WINDOW_GROWTH;
  return Math.max(0, place - window);
}
