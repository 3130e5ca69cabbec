// Moves lines from the audit log of members into the archive, each log in order and each line once.
//
// `archiving.ts` runs one for a node, `command.ts` one for all audit logs of a machine. It remembers nothing that matters: the
// archive says up to where it has each log, and moves that place in the transaction that enters the lines. So several
// may work on one log; whoever comes second finds it elsewhere and looks again.
import type { AuditLogPage, AuditLogReader } from '../../adapters/node/audit/audit-log-file.ts';
import type { Archive, ArchivedLog, EngineAnswer } from '../../runtime/ports.ts';
import { type AuditLine, markOf, RESUMED } from '../../wire/staff/audit-log.ts';
import { erasedBy } from '../../wire/personal.ts';
import type { LostHistory } from './lost-history.ts';

/** A transaction of so many lines, or a page of a few more, costs little for each. */
const LINES_AT_ONCE = 10_000;

export interface LogProgress {
  readonly log: string;
  /** Up to where the archive has it, and the log's time there. */
  readonly place: number;
  readonly atMs: number;
  /** There was more when this was reported. */
  readonly isBehind: boolean;
  /** The log's time at the first line that the archive does not have. Absent while it has all. */
  readonly nextAtMs?: number;
}

export interface ProjectorOptions {
  readonly archive: Pick<Archive, 'places' | 'take' | 'erase'>;
  readonly readers: readonly Pick<AuditLogReader, 'logs' | 'after'>[];
  /** Whether a log is ours to enter now; others are only looked at. */
  readonly isOurs: (log: string, standing: ArchivedLog) => boolean;
  /** Whether lines may be left out that no member here has: others may still have them. */
  readonly mayPassGap: (log: string, standing: ArchivedLog) => boolean;
  readonly lostHistory?: Pick<LostHistory, 'faultIn'>;
  readonly notify?: (progress: LogProgress) => void;
}

/** What lies before the first line. */
export const BEGINNING: ArchivedLog = { place: 0, atMs: 0 };

interface ReadLines {
  readonly upTo: number;
  readonly atMs: number;
  readonly lines: readonly AuditLine[];
  readonly hasGap: boolean;
}

/** The lines before the next one that erases players: that one is entered as the first of its batch, when the archive has all before it. */
function upToErasure(found: ReadLines): ReadLines {
  const next = found.lines.findIndex((line, place) => place > 0 && erasedBy(line).length > 0);
  const last = found.lines[next - 1];
  return last === undefined
    ? found
    : { ...found, lines: found.lines.slice(0, next), upTo: last.order, atMs: last.atMs };
}

export class Projector {
  readonly #o: ProjectorOptions;

  constructor(options: ProjectorOptions) {
    this.#o = options;
  }

  /** Enters what there is, of all logs; how each stands then. */
  async round(): Promise<EngineAnswer<readonly LogProgress[]>> {
    const places = await this.#o.archive.places();
    if (places.kind !== 'done') return places;
    const progress: LogProgress[] = [];
    for (const log of new Set(this.#o.readers.flatMap((reader) => reader.logs()))) {
      const entered = await this.#enter(log, places.value.get(log) ?? BEGINNING);
      if (entered.kind !== 'done') return entered;
      progress.push(entered.value);
    }
    return { kind: 'done', value: progress };
  }

  async #enter(log: string, from: ArchivedLog): Promise<EngineAnswer<LogProgress>> {
    let standing = from;
    for (;;) {
      const found = linesAfter(this.#o.readers, log, standing.place);
      // After the read, so that the check sees every line that would be entered.
      const why = standing === from ? this.#o.lostHistory?.faultIn(log, from) : undefined;
      if (why !== undefined) return { kind: 'unavailable', why };
      const isBehind = found !== undefined;
      const next = isBehind ? { nextAtMs: found.lines[0]?.atMs ?? found.atMs } : {};
      const progress = { log, ...standing, isBehind, ...next };
      this.#o.notify?.(progress);
      if (!isBehind || !this.#o.isOurs(log, standing)) return { kind: 'done', value: progress };
      if (found.hasGap && !this.#o.mayPassGap(log, standing)) return { kind: 'done', value: progress };
      const some = upToErasure(found);
      const players = some.lines.slice(0, 1).flatMap(erasedBy);
      // First, since nobody comes back to a line that is entered.
      const erased = players.length === 0 ? undefined : await this.#o.archive.erase(log, players);
      if (erased !== undefined && erased.kind !== 'done') return erased;
      const taken = await this.#o.archive.take({ log, after: standing.place, ...some });
      if (taken.kind !== 'done') return taken;
      // Another process was quicker: the next round sees how far it is.
      if (!taken.value) return { kind: 'done', value: progress };
      standing = { place: some.upTo, atMs: some.atMs };
    }
  }
}

/** Reads from whichever member has the next lines. Returns `undefined` if none has more. */
export function linesAfter(readers: ProjectorOptions['readers'], log: string, place: number): ReadLines | undefined {
  let gap: Extract<AuditLogPage, { kind: 'gap' }> | undefined;
  for (const reader of readers) {
    const page = reader.after(log, place);
    if (page.kind === 'lines') return lengthened(reader, log, page);
    if (page.kind === 'gap' && (gap === undefined || page.upTo < gap.upTo)) gap = page;
  }
  if (gap === undefined) return undefined;
  const { upTo, atMs, facts } = gap;
  // Where the audit log begins late, it says how all was then.
  return { upTo, atMs, lines: facts === undefined ? [] : [{ ...markOf(RESUMED, upTo, atMs), facts }], hasGap: true };
}

function lengthened(
  reader: Pick<AuditLogReader, 'after'>,
  log: string,
  first: Extract<AuditLogPage, { kind: 'lines' }>,
): ReadLines {
  const lines = [...first.lines];
  let last = first;
  while (lines.length < LINES_AT_ONCE) {
    const next = reader.after(log, last.upTo);
    if (next.kind !== 'lines') break;
    lines.push(...next.lines);
    last = next;
  }
  return { upTo: last.upTo, atMs: last.atMs, lines, hasGap: false };
}
