// Finds out which audit files an archive has whole, so that they may be trimmed.
//
// `world archive --trim` and each node's own trimming ask here.
import { type FullAuditFile, linesBeyond } from '../../adapters/node/audit/audit-log-file.ts';
import type { Archive, ArchivedLog, ArchiveGap, EngineAnswer } from '../../runtime/ports.ts';
import { COVERED, FOLLOWS, RESUMED } from '../../wire/staff/audit-log.ts';

/** A database that fails over may lose its last rows, and then needs their lines again. */
const SURE_AFTER_MS: number = 24 * 60 * 60 * 1_000;

/** Returns a test for files. The test may read a whole file, so a node's loop must not run it. */
export async function askWhatIsArchived(
  archive: Archive,
  nowMs: number,
): Promise<EngineAnswer<(file: FullAuditFile) => boolean>> {
  const places = await archive.places();
  if (places.kind !== 'done') return places;
  const gaps = await archive.gaps();
  if (gaps.kind !== 'done') return gaps;
  const value = (file: FullAuditFile): boolean =>
    isSafelyArchived(file, places.value.get(file.log), nowMs) && !gaps.value.some((gap) => fillsGap(file, gap));
  return { kind: 'done', value };
}

/** Returns whether the archive has passed this file, and won't ask for it again. */
export function isSafelyArchived(
  { upTo, writtenAtMs }: FullAuditFile,
  standing: Pick<ArchivedLog, 'place'> | undefined,
  nowMs: number,
): boolean {
  return standing !== undefined && upTo <= standing.place && nowMs - writtenAtMs >= SURE_AFTER_MS;
}

/** Returns whether the file has lines that the archive has skipped. */
function fillsGap(file: FullAuditFile, gap: ArchiveGap): boolean {
  if (file.log !== gap.log || file.upTo <= gap.after || file.from > gap.upTo) return false;
  for (const { order, call } of linesBeyond(file, gap.after)) {
    if (order > gap.upTo) return false;
    if (call !== COVERED && call !== RESUMED && call !== FOLLOWS) return true;
  }
  return false;
}
