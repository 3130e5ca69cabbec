// Finds out whether the archive has entries that the world has lost by a restore or an accepted loss.
//
// `projector.ts` asks before it enters a log. Such an archive would skip new entries that have the positions of lost
// ones, and then mix two histories. A log's time never runs backwards. So the archive has another history if the audit
// log has a later line at or before the archive's position, or passes that position without a line. If the archive
// only stands at another member's mark, that is a false alarm, which a rebuild ends.
import type { AuditLogReader } from '../../adapters/node/audit-log-file.ts';
import { readJson } from '../../adapters/node/process-files.ts';
import type { ArchivedLog } from '../../runtime/ports.ts';
import { parseTopology } from '../../services/topology/topology.ts';
import { TOPOLOGY_FILE } from '../world-folder.ts';

/** How many entries before the archive's position are read first, and by how much that grows while none is found. */
const WINDOW = 1_024;
const WINDOW_GROWTH = 32;

type Reader = Pick<AuditLogReader, 'after'>;

export class LostHistory {
  readonly #readers: readonly { readonly reader: Reader; readonly readUpTo: Map<string, number> }[];
  readonly #rewoundAtMs: () => number | undefined;
  /** By log: the position and time at which the archive was found to have lost entries. */
  readonly #found = new Map<string, ArchivedLog>();

  /** Nobody else may use `readers`, since each remembers where it stands. */
  constructor(readers: readonly Reader[], rewoundAtMs: () => number | undefined) {
    this.#readers = readers.map((reader) => ({ reader, readUpTo: new Map() }));
    this.#rewoundAtMs = rewoundAtMs;
  }

  /** Returns why nothing more may be entered, or `undefined`. */
  faultIn(log: string, standing: ArchivedLog): string | undefined {
    const { place, atMs } = standing;
    if (place === 0 || atMs >= (this.#rewoundAtMs() ?? 0)) return undefined;
    const known = this.#found.get(log);
    const isKnown = known?.place === place && known.atMs === atMs;
    if (!isKnown && !this.#readers.some((each) => hasOtherLines(each, log, standing))) return undefined;
    this.#found.set(log, standing);
    return (
      `it has entries of ${log} that this world has lost, and takes no more. Copy it if you need those entries, ` +
      'then run `bluemarble archive --rebuild`, or name an empty database'
    );
  }
}

/** Reads it from the file, because a running world may accept a loss. */
export function rewoundAtMsIn(worldFolder: string): number | undefined {
  const file = readJson(worldFolder, TOPOLOGY_FILE);
  return file.kind === 'json' ? parseTopology(file.value).rewind?.atMs : undefined;
}

function hasOtherLines(
  { reader, readUpTo }: { readonly reader: Reader; readonly readUpTo: Map<string, number> },
  log: string,
  { place, atMs }: ArchivedLog,
): boolean {
  let from = readUpTo.get(log) ?? startBefore(reader, log, place);
  while (from < place) {
    const page = reader.after(log, from);
    if (page.kind === 'end') break;
    if (page.kind === 'lines') {
      const lines = [...page.lines, { order: page.upTo, atMs: page.atMs }];
      if (lines.some((line) => line.order <= place && line.atMs > atMs)) return true;
      if (page.upTo > place && !lines.some((line) => line.order === place)) return true;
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
